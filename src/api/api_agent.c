/* api_agent.c: who answers here. */
#include "api/methods.h"
#include "api/project_methods.h"

static const struct method_param info_params[] = {PARAM_PROJECT, {NULL}};

static void run_info(struct api_call *call, struct value *params)
{
    (void)params;
    struct agent_api *a = api_agent(call);
    struct value *v = NULL;
    struct err e = {0};
    int r = a->info(a->ctx, &v, &e);
    if (r == 0 && api_project(call))
        value_set_text(v, "project", api_project(call)->name);
    api_answer(call, r, v, &e);
}

const struct method method_agent_info = {
    .name = "agent.info",
    .quick = true,
    .help = "show the version, node, cluster and kernel of this agent",
    .params = info_params,
    .run = run_info,
};
