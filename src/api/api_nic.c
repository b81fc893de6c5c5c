/* api_nic.c: the physical interfaces, found and never made. */
#include "api/methods.h"
#include "schema/object.h"

static const struct method_param list_params[] = {
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "node to query; default: this node"},
    {NULL},
};

static const struct method_param show_params[] = {
    {"name", VALUE_TEXT, true, 1, OBJECT_NAME_MAX, "name of the interface, or a role"},
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "node to query; default: this node"},
    {"stats", VALUE_BOOL, false, 0, 0,
        "require counters: fails with nic-inactive if the interface is inactive"},
    {NULL},
};

static void run_list(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct value *v = NULL;
    struct err e = {0};
    int r = a->nic_list(a->ctx, value_get_text(params, "node"), &v, &e);
    api_answer(call, r, v, &e);
}

static void run_show(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct value *v = NULL;
    struct err e = {0};
    int r = a->nic_show(a->ctx, value_get_text(params, "name"), value_get_text(params, "node"),
        value_get_bool(params, "stats", false), &v, &e);
    api_answer(call, r, v, &e);
}

const struct method method_nic_list = {
    .name = "nic.list",
    .at = AT_NODE,
    .help = "list a host's interfaces with link state, speed and addresses",
    .params = list_params,
    .run = run_list,
};

const struct method method_nic_show = {
    .name = "nic.show",
    .at = AT_NODE,
    .help = "show one of a host's interfaces",
    .params = show_params,
    .run = run_show,
};
