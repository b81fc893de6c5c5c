/* api_object.c: the objects, as they are wanted and as they are. */
#include <stdlib.h>

#include "api/methods.h"
#include "api/project_methods.h"
#include "api/selector_param.h"
#include "schema/action.h"
#include "schema/label_selector.h"
#include "schema/object.h"

static const struct method_param list_params[] = {
    {"kind", VALUE_TEXT, false, 1, OBJECT_NAME_MAX, "only objects of this kind"},
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "only objects that are configured on this node"},
    {"everywhere", VALUE_BOOL, false, 0, 0, "with kind: include the live state of the other nodes"},
    {"source", VALUE_TEXT, false, 1, SOURCE_MAX, "only objects with this source"},
    {"where", VALUE_MAP, false, 0, 16,
        "with kind: only objects whose fields have or contain these values"},
    PARAM_OF_SELECTOR,
    {"limit", VALUE_INT, false, 1, 10000, "size of a page; pages are ordered by ID"},
    {"after", VALUE_TEXT, false, 0, 0, "the member next of the previous page"},
    {"live", VALUE_BOOL, false, 0, 0, "false: omit the live state and counters, which is faster"},
    PARAMS_OF_FRESHNESS,
    PARAM_PROJECT,
    {NULL},
};

static const struct method_param show_params[] = {
    {"kind", VALUE_TEXT, true, 1, OBJECT_NAME_MAX, "kind of the object"},
    {"name", VALUE_TEXT, true, 1, OBJECT_NAME_MAX, "name of the object"},
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX,
        "the object's node, if the name exists on several nodes"},
    {"live", VALUE_BOOL, false, 0, 0, "false: omit the live state and counters, which is faster"},
    {"drops", VALUE_BOOL, false, 0, 0,
        "of a port: list its recent drops instead of its live state"},
    PARAMS_OF_FRESHNESS,
    PARAM_PROJECT,
    {NULL},
};

bool api_selector(struct api_call *call, struct value *params)
{
    const char *text = value_get_text(params, "selector");
    char *selector = NULL;
    struct err e = {0};
    int r = text ? label_selector_parse(text, "selector", &selector, &e) : 0;
    if (r < 0) {
        err_at(&e, "/selector");
        api_fail(call, &e);
        return false;
    }
    value_set_text(params, "selector", selector);
    free(selector);
    return true;
}

static bool kind_is_allowed(struct api_call *call, const struct kind_info *kind)
{
    struct err e;
    if (!kind || !api_project(call) || (K_IN_PROJECT | K(PROJECT)) & 1u << kind->kind)
        return true;
    err_set(&e, ERR_DENIED, what("a project cannot see objects of the kind %s", kind->name),
        why("a project has routers, overlays, firewalls and ports"), fix("ask the operator"));
    err_at(&e, "/kind");
    err_detail(&e, "project");
    api_fail(call, &e);
    return false;
}

static void run_list(struct api_call *call, struct value *params)
{
    const struct kind_info *kind;
    if (!api_kind(call, params, "kind", &kind) || !kind_is_allowed(call, kind) ||
        !api_selector(call, params))
        return;
    struct agent_api *a = api_agent(call);
    struct value *v = NULL;
    struct err e = {0};
    const char *node = value_get_text(params, "node");
    const struct value *where = value_get(params, "where");
    struct agent_list_ask ask = {.kind = kind,
        .node = node,
        .source = value_get_text(params, "source"),
        .where = value_is(where, VALUE_MAP) ? where : NULL,
        .selector = value_get_text(params, "selector"),
        .limit = (unsigned)value_get_int(params, "limit", 0),
        /* The live state costs a read of the whole kernel. */
        .without_live = !value_get_bool(params, "live", true) || api_project(call),
        .project = api_project(call) ? api_project(call)->name : NULL};
    object_id after;
    if (!api_object_id(call, params, "after", &after, &ask.after))
        return;
    int r = a->object_list(a->ctx, &ask, &v, &e);
    if (r == 0 && kind && !node && !ask.without_live &&
        value_get_bool(params, "everywhere", false) && !api_peer(call)->is_node) {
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
            a->object_show(a->ctx, kind, name, node, false, &v, NULL) < 0)
            continue;
        value_free(v);
        bool makes_it = kind->kind == KIND_OVERLAY && asked->kind == KIND_SWITCH;
        struct err as = *e;
        err_set(e, as.code, as.what,
            why("%s %s %s", kind->name, name,
                makes_it ? "creates the switch with that name" : "has that name"),
            offer(fix("look it up as kind %s", kind->name),
                action_param(action_param(action_call(NULL, "object.show", "kind", kind->name),
                                 "name", value_text(name)),
                    "node", node ? value_text(node) : NULL)));
        err_detail(e, as.detail);
        return;
    }
}

/* An object outside the project gets the answer of one that does not exist. */
static int show_in_project(struct api_call *call, const struct kind_info *kind, const char *name,
    const char *node, bool live, struct value **ret, struct err *e)
{
    struct agent_api *a = api_agent(call);
    const struct intent *in = a->intent(a->ctx);
    const struct object *project = project_with_id(in, &api_project(call)->id);
    char full[QUALIFIED_BYTES];
    int r = 0;
    if (project && kind->kind != KIND_PROJECT) {
        struct project p = project_open(in, project);
        const char *stored = project_lookup_name(&p, kind->kind, name, node, full);
        project_close(&p);
        r = a->object_show(a->ctx, kind, stored, node, live, ret, e);
        const char *owner = value_get_text(value_get(*ret, "spec"), "project");
        if (r < 0 || (owner && strcmp(owner, api_project(call)->name) == 0))
            return r;
        value_free(*ret);
    } else if (project && strcmp(name, project->name) == 0) {
        return a->object_show(a->ctx, kind, name, NULL, false, ret, e);
    }
    r = err_set(e, ERR_NOT_FOUND, what("there is no %s %s", kind->name, name), NULL,
        offer(fix("check the name"), action_list(kind->kind, NULL)));
    err_at(e, "/name");
    err_detail(e, DETAIL_ABSENT);
    return r;
}

static void run_show(struct api_call *call, struct value *params)
{
    const struct kind_info *kind;
    if (!api_kind(call, params, "kind", &kind) || !kind_is_allowed(call, kind))
        return;
    struct agent_api *a = api_agent(call);
    struct value *v = NULL;
    struct err e = {0};
    const char *name = value_get_text(params, "name"), *node = value_get_text(params, "node");
    bool drops = value_get_bool(params, "drops", false);
    bool live = !drops && value_get_bool(params, "live", true);
    if (drops && kind->kind != KIND_PORT) {
        err_set(&e, ERR_FIELD_CONFLICT, what("kind %s has no list of drops", kind->name),
            why("drops are recorded for each port"), fix("omit drops, or show a port"));
        err_at(&e, "/drops");
        api_fail(call, &e);
        return;
    }
    int r = api_project(call) ? show_in_project(call, kind, name, node, live, &v, &e)
                              : a->object_show(a->ctx, kind, name, node, live, &v, &e);
    if (r == -ERR_NOT_FOUND && !api_project(call))
        hint_kind(a, kind, name, node, &e);
    if (r == 0 && drops) {
        struct agent_sink sink = api_sink(call);
        api_wait(call, a->port_drops(a->ctx, v, node, api_peer(call)->is_node, &sink));
        return;
    }
    if (r == 0 && live && (!node || api_project(call)) && kind->is_interface &&
        !api_peer(call)->is_node) {
        struct agent_sink sink = api_sink(call);
        api_wait(call, a->object_elsewhere(a->ctx, v, &sink));
        return;
    }
    api_answer(call, r, v, &e);
}

const struct method method_object_list = {
    .name = "object.list",
    .at = AT_NODE_REACHED,
    .help = "list objects with their states",
    .params = list_params,
    .run = run_list,
};

const struct method method_object_show = {
    .name = "object.show",
    .at = AT_NODE_REACHED,
    .help = "show one object with its history and live state",
    .params = show_params,
    .run = run_show,
};
