/* objects_elsewhere.c: what an object is in the kernels of the other nodes that it stands on: each
 * is asked for its own part of `live`. */
#include <stdlib.h>
#include <string.h>

#include "agent/peers/survey.h"
#include "agent/query/firewall_counters.h"
#include "agent/query/objects.h"
#include "api/method.h"
#include "base/mem.h"
#include "base/yield.h"
#include "schema/action.h"

enum { SHOWN_FAR_MAX = 16 }; /* nodes: more do not fit a screen; --node shows each */

struct showing {
    struct value *object;
    struct node_names left_out;
};

static struct value *nothing_here(struct agent *a, const struct value *params)
{
    (void)a;
    (void)params;
    return NULL;
}

/* The node's own answer has what its published status may lack: the reason, and the time
 * at which an active object became so. */
static void take_status(struct value *published, const struct value *own)
{
    const struct value *reason = value_get(own, "reason");
    if (!published || !value_get_text(own, "state"))
        return;
    value_set_text(published, "state", value_get_text(own, "state"));
    value_set_text(published, "since", value_get_text(own, "since"));
    value_set(published, "reason", value_is(reason, VALUE_MAP) ? value_clone(reason) : NULL);
    value_set(published, "last_state", NULL);
}

static void take(void *ctx, const char *node, const struct value *said)
{
    struct showing *x = ctx;
    const struct value *there = value_get(value_get(said, "live"), node);
    struct value *live = value_get(x->object, "live");
    if (value_is(there, VALUE_MAP) && value_is(live, VALUE_MAP))
        value_set(live, node, value_clone(there));
    take_status(value_get(value_get(x->object, "status"), node),
        value_get(value_get(said, "status"), node));
    firewall_counters_merge(x->object, said);
}

static struct value *end(void *ctx, struct survey *s, struct err *e)
{
    struct showing *x = ctx;
    struct value *object = x->object, *silent = survey_silent(s);
    (void)e;
    for (size_t i = 0; i < x->left_out.n; i++) {
        struct err reason;
        err_set(&reason, ERR_LIMIT, what("%s was not queried", x->left_out.v[i]),
            why("at most %d nodes are queried at a time", SHOWN_FAR_MAX),
            offer(fix("show the object on that node"),
                action_param(action_param(action_call(NULL, "object.show", "kind",
                                              value_get_text(object, "kind")),
                                 "name", value_clone(value_get(object, "name"))),
                    "node", value_text(x->left_out.v[i]))));
        silent = silent ? silent : value_list();
        struct value *v = value_add(silent, value_map());
        value_set_text(v, "node", x->left_out.v[i]);
        value_set(v, "reason", err_to_value(&reason));
    }
    value_set(object, "silent", silent);
    x->object = NULL;
    return object;
}

static void showing_free(void *ctx)
{
    struct showing *x = ctx;
    value_free(x->object);
    node_names_done(&x->left_out);
    free(x);
}

static int name_cmp(const void *x, const void *y)
{
    return strverscmp(*(const char *const *)x, *(const char *const *)y);
}

struct agent_task *agent_object_elsewhere(
    void *ctx, struct value *object, const struct agent_sink *sink)
{
    static const struct survey_form form = {.method = "object.show",
        .here = nothing_here,
        .take = take,
        .end = end,
        .free = showing_free};
    struct agent *a = ctx;
    struct showing *x = MEM_NEW(struct showing);
    struct value *params = value_map();
    struct node_names nodes = {0}, asked = {0};
    const struct object *o;
    bool asks_all = value_get(object, "counters") != NULL; /* they are summed */
    object_id id;
    x->object = object;
    value_set_text(params, "kind", value_get_text(object, "kind"));
    value_set_text(params, "name", value_get_text(object, "id"));
    o = hex_decode(value_get_text(object, "id"), id.b, sizeof(id.b)) == 0
            ? intent_get(a->intent, &id)
            : NULL;
    survey_everyone(a, &nodes);
    if (nodes.n > 1)
        qsort(nodes.v, nodes.n, sizeof(*nodes.v), name_cmp);
    for (size_t i = 0; o && i < nodes.n; i++)
        if (strcmp(nodes.v[i], a->node) != 0 && intent_on_node(a->intent, o, nodes.v[i]))
            node_names_add(asks_all || asked.n < SHOWN_FAR_MAX ? &asked : &x->left_out, nodes.v[i]);
    struct agent_task *task = survey_start(a, &form, x, params, &asked, sink);
    node_names_done(&nodes);
    node_names_done(&asked);
    value_free(params);
    return task;
}

/* --- lists ------------------------------------------------------------------------------------ */

enum { LISTED_FAR_MAX = 32 }; /* nodes: each answers with all of its objects of the kind */

struct listing {
    struct value *answer;
    struct map live; /* object id → its `live` */
};

static void listing_take(void *ctx, const char *node, const struct value *said)
{
    const struct listing *x = ctx;
    const struct value *objects = value_get(said, "objects");
    for (size_t i = 0; value_is(objects, VALUE_LIST) && i < objects->n; i++) {
        yield();
        const char *id = value_get_text(objects->v[i], "id");
        const struct value *there = value_get(value_get(objects->v[i], "live"), node);
        struct value *live = id ? map_get_str(&x->live, id) : NULL;
        if (live && value_is(there, VALUE_MAP))
            value_set(live, node, value_clone(there));
    }
}

static struct value *listing_end(void *ctx, struct survey *s, struct err *e)
{
    struct listing *x = ctx;
    struct value *answer = x->answer;
    (void)e;
    value_set(answer, "silent", survey_silent(s));
    x->answer = NULL;
    return answer;
}

static void listing_free(void *ctx)
{
    struct listing *x = ctx;
    value_free_big(x->answer);
    map_done(&x->live);
    free(x);
}

/* The set of those `nodes` that have an object of the kind. It walks the objects once, where
 * intent_count_on would walk them for each node. */
static struct map nodes_with_kind(
    const struct intent *in, const struct node_names *nodes, enum kind kind)
{
    struct map found = MAP_INIT;
    const struct object *o;
    for (size_t i = 0; (o = intent_each(in, (int)kind, &i));) {
        bool is_list = o->nodes.type == NODES_LIST;
        for (size_t k = 0; k < (is_list ? o->nodes.n : nodes->n); k++) {
            const char *node = is_list ? o->nodes.names[k] : nodes->v[k];
            if (!map_get_str(&found, node) && intent_on_node(in, o, node))
                map_set_str(&found, node, (void *)o);
        }
    }
    return found;
}

struct agent_task *agent_list_elsewhere(
    void *ctx, const struct kind_info *kind, struct value *list, const struct agent_sink *sink)
{
    static const struct survey_form form = {.method = "object.list",
        .here = nothing_here,
        .take = listing_take,
        .end = listing_end,
        .free = listing_free};
    struct agent *a = ctx;
    struct listing *x = MEM_NEW(struct listing);
    const struct value *objects = value_get(list, "objects");
    struct value *params = value_map();
    struct node_names nodes = {0}, asked = {0};
    int64_t left_out = 0;
    x->answer = list;
    for (size_t i = 0; i < objects->n; i++) {
        yield();
        map_set_str(
            &x->live, value_get_text(objects->v[i], "id"), value_get(objects->v[i], "live"));
    }
    survey_everyone(a, &nodes);
    struct map with_kind = nodes_with_kind(a->intent, &nodes, kind->kind);
    qsort(nodes.v, nodes.n, sizeof(*nodes.v), name_cmp);
    for (size_t i = 0; !kind->is_managed && i < nodes.n; i++) {
        if (strcmp(nodes.v[i], a->node) == 0 || !map_get_str(&with_kind, nodes.v[i]))
            continue;
        if (asked.n < LISTED_FAR_MAX)
            node_names_add(&asked, nodes.v[i]);
        else
            left_out++;
    }
    map_done(&with_kind);
    if (left_out)
        value_set_int(list, "nodes_not_asked", left_out);
    value_set_text(params, "kind", kind->name);
    struct agent_task *task = survey_start(a, &form, x, params, &asked, sink);
    node_names_done(&nodes);
    node_names_done(&asked);
    value_free(params);
    return task;
}
