/* api_take_over.c: whether this host's other network managers leave interfaces to kar. */
#include "api/methods.h"

static const struct method_param take_over_params[] = {
    {"links", VALUE_LIST, false, 0, 0, "names of interfaces that objects configure"},
    {"dry_run", VALUE_BOOL, false, 0, 0, "report the effect and change nothing"},
    {NULL},
};

static const struct method_param release_params[] = {
    {"links", VALUE_LIST, false, 0, 0, "names of interfaces; default: all that were taken over"},
    {NULL},
};

static const struct method_param no_params[] = {{NULL}};

static void run_step(
    struct api_call *call, const struct value *params, enum agent_take_over_step step)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    api_wait(call, a->take_over(a->ctx, step, value_get(params, "links"), &sink));
}

static void run_take_over(struct api_call *call, struct value *params)
{
    run_step(call, params, value_get_bool(params, "dry_run", false) ? STEP_CHECK : STEP_TAKE_OVER);
}

static void run_release(struct api_call *call, struct value *params)
{
    run_step(call, params, STEP_RELEASE);
}

static void run_hand_back(struct api_call *call, struct value *params)
{
    run_step(call, params, STEP_HAND_BACK);
}

const struct method method_host_take_over = {
    .name = "host.take_over",
    .writes = true,
    .help = "stop this host's other network managers from configuring interfaces",
    .params = take_over_params,
    .run = run_take_over,
};

const struct method method_host_release = {
    .name = "host.release",
    .writes = true,
    .help = "restore the configuration files of the other network managers",
    .params = release_params,
    .run = run_release,
};

const struct method method_host_hand_back = {
    .name = "host.hand_back",
    .writes = true,
    .help = "make the other network managers configure the released interfaces again",
    .params = no_params,
    .run = run_hand_back,
};
