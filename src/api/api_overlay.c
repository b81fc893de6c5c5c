/* api_overlay.c: the methods of overlays. */
#include "api/methods.h"
#include "schema/object.h"

enum { OBJECTS_MAX = 4096 }; /* more than a node asks about at once: newer ones may ask for more */

static const struct method_param hold_params[] = {
    {"objects", VALUE_LIST, true, 1, OBJECTS_MAX,
        "IDs of point-to-point overlays between the two nodes"},
    {NULL},
};

static void run_hold(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    const struct api_peer *peer = api_peer(call);
    if (!peer->is_node) {
        struct err e;
        err_set(&e, ERR_DENIED, what("overlay.hold is only available between nodes"),
            why("the request commits the calling node to its tunnel endpoint"),
            fix("call object.show to see the state of both endpoints"));
        api_fail(call, &e);
        return;
    }
    struct agent_sink sink = api_sink(call);
    api_wait(call, a->overlay_hold(a->ctx, &peer->node, value_get(params, "objects"), &sink));
}

const struct method method_overlay_hold = {
    .name = "overlay.hold",
    .help = "agree on creating both endpoints of point-to-point tunnels",
    .params = hold_params,
    .run = run_hold,
};

static const struct method_param observe_params[] = {
    {"source", VALUE_TEXT, true, 1, IP_TEXT - 1,
        "address from which the calling node receives the packets of the called node"},
    {NULL},
};

static void run_observe(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    const struct api_peer *peer = api_peer(call);
    struct value *result = NULL;
    struct err e = {0};
    struct ip source;
    int r = 0;
    if (!peer->is_node)
        r = err_set(&e, ERR_DENIED, what("node.observe is only available between nodes"),
            why("the request compares the source addresses of two nodes' packets"),
            fix("call status to see whether NAT breaks a tunnel"));
    else if (ip_parse(value_get_text(params, "source"), &source) < 0)
        r = err_set(&e, ERR_SYNTAX, what("source is not an IP address"),
            why("the called node looks for this address on its host"),
            fix("send an IPv4 or IPv6 address without a port"));
    else
        result = a->node_observe(a->ctx, &peer->node, &source);
    api_answer(call, r, result, &e);
}

const struct method method_node_observe = {
    .name = "node.observe",
    .help = "find NAT between two nodes",
    .params = observe_params,
    .run = run_observe,
};

static const struct method_param unfreeze_params[] = {
    {"name", VALUE_TEXT, true, 1, OBJECT_NAME_MAX, "name of the overlay"},
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "any node of the overlay; default: this node"},
    {NULL},
};

static void run_unfreeze(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct value *result = NULL;
    struct err e = {0};
    int r = a->overlay_unfreeze(
        a->ctx, value_get_text(params, "name"), value_get_text(params, "node"), &result, &e);
    api_answer(call, r, result, &e);
}

const struct method method_overlay_unfreeze = {
    .name = "overlay.unfreeze",
    .writes = true,
    .at = AT_NODE,
    .help = "let the duplicate addresses of an overlay move again",
    .params = unfreeze_params,
    .run = run_unfreeze,
};
