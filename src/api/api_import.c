/* api_import.c: the live network of a node as documents. */
#include "api/methods.h"
#include "schema/object.h"

static const struct method_param params[] = {
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "node to read; default: this node"},
    {"kept", VALUE_BOOL, false, 0, 0,
        "describe the network that is kept from a former cluster instead"},
    {"static_addresses", VALUE_LIST, false, 0, 0,
        "the addresses of host.take_over, which are not taken for floating ones"},
    {NULL},
};

static void run(struct api_call *call, struct value *given)
{
    struct agent_api *a = api_agent(call);
    struct value *v = NULL;
    struct err e = {0};
    int r = a->import(
        a->ctx, value_get_bool(given, "kept", false), value_get(given, "static_addresses"), &v, &e);
    api_answer(call, r, v, &e);
}

const struct method method_host_import = {
    .name = "host.import",
    .at = AT_NODE,
    .help = "describe a host's live interfaces, addresses and routes as documents",
    .params = params,
    .run = run,
};
