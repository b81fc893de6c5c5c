/* api_vale.c: the fast switches of all nodes. */
#include "api/methods.h"
#include "api/selector_param.h"
#include "schema/object.h"

static const struct method_param list_params[] = {
    {"name", VALUE_TEXT, false, 1, OBJECT_NAME_MAX, "only this fast switch"},
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "only entries of this node"},
    PARAM_OF_SELECTOR,
    {NULL},
};

static const struct method_param macs_params[] = {
    {"name", VALUE_TEXT, false, 1, OBJECT_NAME_MAX, "only this fast switch"},
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "only entries of this node"},
    {"limit", VALUE_INT, false, 1, API_MACS_MAX, "maximum number of entries; default: 1000"},
    {NULL},
};

static void run(struct api_call *call, struct value *params, enum agent_vale_question question)
{
    if (!api_selector(call, params))
        return;
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    struct agent_vale_ask ask = {
        .question = question,
        .name = value_get_text(params, "name"),
        .node = value_get_text(params, "node"),
        .selector = value_get_text(params, "selector"),
        .limit = (unsigned)value_get_int(params, "limit", API_MACS_OTHERWISE),
        .here = api_peer(call)->is_node,
    };
    api_wait(call, a->vale_survey(a->ctx, &ask, &sink));
}

static void run_list(struct api_call *call, struct value *params)
{
    run(call, params, ASK_VALE_LIST);
}

static void run_macs(struct api_call *call, struct value *params)
{
    run(call, params, ASK_VALE_MACS);
}

static void run_stats(struct api_call *call, struct value *params)
{
    run(call, params, ASK_VALE_STATS);
}

const struct method method_vale_list = {
    .name = "vale.list",
    .help = "list fast switches with labels, rates and totals",
    .params = list_params,
    .run = run_list,
};

const struct method method_vale_macs = {
    .name = "vale.macs",
    .help = "list the MAC tables of fast switches",
    .params = macs_params,
    .run = run_macs,
};

const struct method method_vale_stats = {
    .name = "vale.stats",
    .help = "show the counters and rates of the ports of fast switches",
    .params = list_params,
    .run = run_stats,
};
