/* api_nic.c: the physical interfaces, found and never made. */
#include "api/methods.h"
#include "api/selector_param.h"
#include "schema/label_selector.h"
#include "schema/object.h"

static const struct method_param list_params[] = {
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "node to query; default: this node"},
    PARAM_OF_SELECTOR,
    {NULL},
};

static const struct method_param show_params[] = {
    {"name", VALUE_TEXT, true, 1, OBJECT_NAME_MAX, "name of the interface, or a role"},
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "node to query; default: this node"},
    {"stats", VALUE_BOOL, false, 0, 0,
        "require counters: fails with nic-inactive if the interface is inactive"},
    {NULL},
};

/* The labels of an interface are those of its nic object. */
static void keep_selected(struct value *result, const char *selector)
{
    const struct value *all = value_get(result, "nics");
    struct value *kept = value_list();
    for (size_t i = 0; value_is(all, VALUE_LIST) && i < all->n; i++) {
        const struct value *spec = value_get(value_get(all->v[i], "settings"), "spec");
        if (label_selector_match(selector, value_get(spec, "labels")))
            value_add(kept, value_clone(all->v[i]));
    }
    value_set(result, "nics", kept);
}

static void run_list(struct api_call *call, struct value *params)
{
    if (!api_selector(call, params))
        return;
    struct agent_api *a = api_agent(call);
    struct value *v = NULL;
    struct err e = {0};
    int r = a->nic_list(a->ctx, value_get_text(params, "node"), &v, &e);
    if (r == 0 && value_get_text(params, "selector"))
        keep_selected(v, value_get_text(params, "selector"));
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
