/* api_object.c: the objects, as they are wanted and as they are. */
#include "api/methods.h"
#include "schema/object.h"

static const struct method_param list_params[] = {
    {"kind", VALUE_TEXT, false, 1, OBJECT_NAME_MAX, "only this kind"},
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "only what stands on this node"},
    {"everywhere", VALUE_BOOL, false, 0, 0,
        "with `kind`: ask the other nodes for their live state"},
    {NULL},
};

static const struct method_param show_params[] = {
    {"kind", VALUE_TEXT, true, 1, OBJECT_NAME_MAX, "the object's kind"},
    {"name", VALUE_TEXT, true, 1, OBJECT_NAME_MAX, "the object's name"},
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "which, where several nodes have one"},
    {NULL},
};

static void run_list(struct api_call *call, struct value *params)
{
    const struct kind_info *kind;
    if (!api_kind(call, params, "kind", &kind))
        return;
    struct agent_api *a = api_agent(call);
    struct value *v = NULL;
    struct err e = {0};
    const char *node = value_get_text(params, "node");
    int r = a->object_list(a->ctx, kind, node, &v, &e);
    if (r == 0 && kind && !node && value_get_bool(params, "everywhere", false) &&
        !api_peer(call)->is_node) {
        struct agent_sink sink = api_sink(call);
        api_wait(call, a->list_elsewhere(a->ctx, kind, v, &sink));
        return;
    }
    api_answer(call, r, v, &e);
}

/* One name space holds all interfaces: it may be that of another kind, as an overlay's switch has
 * the overlay's. */
static void hint_kind(struct agent_api *a, const struct kind_info *asked, const char *name,
    const char *node, struct err *e)
{
    for (int k = 0; k < KIND_COUNT; k++) {
        const struct kind_info *kind = &schema_kinds[k];
        struct value *v = NULL;
        if (kind == asked || !kind->is_interface || !asked->is_interface ||
            a->object_show(a->ctx, kind, name, node, &v, NULL) < 0)
            continue;
        value_free(v);
        bool makes_it = kind->kind == KIND_OVERLAY && asked->kind == KIND_SWITCH;
        struct err as = *e;
        err_set(e, as.code, as.what,
            why("%s %s %s", kind->name, name,
                makes_it ? "makes the switch of that name" : "has that name"),
            fix("karctl %s show %s", kind->name, name));
        return;
    }
}

static void run_show(struct api_call *call, struct value *params)
{
    const struct kind_info *kind;
    if (!api_kind(call, params, "kind", &kind))
        return;
    struct agent_api *a = api_agent(call);
    struct value *v = NULL;
    struct err e = {0};
    const char *name = value_get_text(params, "name"), *node = value_get_text(params, "node");
    int r = a->object_show(a->ctx, kind, name, node, &v, &e);
    if (r == -ERR_NOT_FOUND)
        hint_kind(a, kind, name, node, &e);
    if (r == 0 && !node && kind->is_interface && !api_peer(call)->is_node) {
        struct agent_sink sink = api_sink(call);
        api_wait(call, a->object_elsewhere(a->ctx, v, &sink));
        return;
    }
    api_answer(call, r, v, &e);
}

const struct method method_object_list = {
    .name = "object.list",
    .at = AT_NODE_REACHED,
    .help = "objects with their state",
    .params = list_params,
    .run = run_list,
};

const struct method method_object_show = {
    .name = "object.show",
    .at = AT_NODE_REACHED,
    .help = "one object with its history and what the kernel has",
    .params = show_params,
    .run = run_show,
};
