/* api_topology.c: the cabling of the cluster's hosts. */
#include "api/methods.h"
#include "schema/object.h"

static const struct method_param params_of_topology[] = {
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "only this node, and what it is connected to"},
    {NULL},
};

static void run_topology(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    api_wait(
        call, a->topology(a->ctx, value_get_text(params, "node"), api_peer(call)->is_node, &sink));
}

const struct method method_topology = {
    .name = "topology",
    .help = "show the cabling of the nodes, and differences in it",
    .params = params_of_topology,
    .run = run_topology,
};
