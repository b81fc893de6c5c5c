/* api_overlay.c: what the two ends of a tunnel ask each other. */
#include "api/methods.h"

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
