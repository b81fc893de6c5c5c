/* api_alert.c: tests the alert hook. The hook itself is configured only in kard.yaml. */
#include "api/methods.h"
#include "schema/object.h"

static const struct method_param test_params[] = {
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "node whose hook is run; default: this node"},
    {NULL},
};

static void run_test(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    (void)params;
    api_wait(call, a->alert_test(a->ctx, &sink));
}

const struct method method_alert_test = {
    .name = "alert.test",
    .writes = true,
    .at = AT_NODE,
    .help = "send a test alert through a node's alert hook",
    .params = test_params,
    .run = run_test,
};
