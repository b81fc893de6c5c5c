/* api_switch.c: what switches have learned. */
#include "api/methods.h"
#include "schema/object.h"

static const struct method_param macs_params[] = {
    {"name", VALUE_TEXT, false, 1, OBJECT_NAME_MAX, "only entries of this switch or overlay"},
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "only entries of this node"},
    {"limit", VALUE_INT, false, 1, API_MACS_MAX, "maximum number of entries; default: 1000"},
    {NULL},
};

static void run_macs(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    struct agent_macs_ask ask = {
        .name = value_get_text(params, "name"),
        .node = value_get_text(params, "node"),
        .limit = (unsigned)value_get_int(params, "limit", API_MACS_OTHERWISE),
        .here = api_peer(call)->is_node,
    };
    api_wait(call, a->switch_macs(a->ctx, &ask, &sink));
}

const struct method method_switch_macs = {
    .name = "switch.macs",
    .help = "list the MAC tables of switches and overlays",
    .params = macs_params,
    .run = run_macs,
};
