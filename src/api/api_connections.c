/* api_connections.c: the transfer of tracked connections, between nodes. */
#include "api/methods.h"

static const struct method_param fetch_params[] = {
    {"router", VALUE_TEXT, false, 32, 32, "the ID of a router: the connections through its exit"},
    {"port", VALUE_TEXT, false, 32, 32, "or that of a port: its guest's balanced connections"},
    {"transfer", VALUE_INT, true, 0, INT64_MAX, "the caller's number; a new one starts again"},
    {"last", VALUE_BOOL, false, 0, 0, "return no connections while this node still serves them"},
    {"term", VALUE_INT, false, 1, INT64_MAX / 2, "the caller has taken the exit, with this term"},
    {NULL},
};

static void run_fetch(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    const struct api_peer *peer = api_peer(call);
    struct value *result = NULL;
    struct err e;
    int r;
    if (!peer->is_node)
        r = err_set(&e, ERR_DENIED, what("tracked connections are only transferred between nodes"),
            NULL, fix("call node.drain, which moves a node's exits with their connections"));
    else if (value_get(params, "port"))
        r = a->port_connections(a->ctx, &peer->node, params, &result, &e);
    else
        r = a->exit_connections(a->ctx, &peer->node, params, &result, &e);
    if (r < 0)
        api_fail(call, &e);
    else
        api_reply(call, result);
}

const struct method method_connections_fetch = {
    .name = "connections.fetch",
    .help = "get the next page of the tracked connections that move to the calling node",
    .params = fetch_params,
    .run = run_fetch,
};
