/* vale.c: see query/vale.h.
 *
 * Only the nodes that have a vale are asked. Each answers with a map from the ids of its vales to
 * their part of `live`. Labels come from the intent, so they are known of silent nodes, too. */
#include "agent/query/vale.h"

#include <stdlib.h>
#include <string.h>

#include "agent/cluster/self.h"
#include "agent/guests/vale_driver.h"
#include "agent/peers/survey.h"
#include "agent/query/objects.h"
#include "agent/query/vale_live.h"
#include "agent/requests/reply.h"
#include "api/method.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "intent/kinds/vale.h"
#include "schema/action.h"
#include "schema/label_selector.h"
#include "vale/config.h"

struct inquiry {
    enum agent_vale_question question;
    size_t limit;
    struct value *objects; /* with a member of `live` for each node that is asked */
};

/* --- this node --- */

static struct value *macs_here(const struct agent *a, const struct object *o, size_t max)
{
    struct value *v = value_map(), *macs = value_set(v, "macs", value_list());
    struct err e;
    int n = a->opt.vale && !vale_is_netmap(o)
                ? a->opt.vale->macs(a->opt.vale->ctx, IFNAME_OF(o->name), max, macs, &e)
                : err_set(&e, ERR_KERNEL_LACKS,
                      what("the MAC table of vale %s is not available", o->name),
                      why("netmap does not expose its MAC table"), NULL);
    value_set(v, n < 0 ? "error" : "total", n < 0 ? err_to_value(&e) : value_int(n));
    return v;
}

/* With a `limit` the MAC tables are asked for. */
static struct value *vales_here(struct agent *a, const struct value *params)
{
    const char *name = value_get_text(params, "name");
    size_t room = (size_t)value_get_int(params, "limit", 0);
    struct value *v = value_map();
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(a->intent, a->node, KIND_VALE, &i));) {
        if (name && !ifname_same(name, o->name))
            continue;
        if (value_get(params, "limit")) {
            room -= value_get(value_set(v, ID_TEXT(&o->id), macs_here(a, o, room)), "macs")->n;
            continue;
        }
        struct value *object = object_with_status(a, o),
                     *live = value_set(object, "live", value_map());
        vale_live(a, o, live);
        struct value *here = value_set(v, ID_TEXT(&o->id), value_clone(value_get(live, a->node)));
        value_set(here, "status", value_clone(value_get(value_get(object, "status"), a->node)));
        value_free(object);
    }
    return v;
}

/* --- all nodes --- */

static void take(void *ctx, const char *node, const struct value *said)
{
    static const char *const members[] = {"attached", "macs", "total", "error"};
    const struct inquiry *q = ctx;
    for (size_t i = 0; i < q->objects->n; i++) {
        struct value *live = value_get(value_get(q->objects->v[i], "live"), node);
        const struct value *there = value_get(said, value_get_text(q->objects->v[i], "id"));
        if (!live)
            continue;
        const struct value *status = value_get(there, "status"); /* newer than what gossip told */
        if (value_get_text(status, "state"))
            value_set(value_get(q->objects->v[i], "status"), node, value_clone(status));
        vale_traffic_add(live, there);
        for (size_t k = 0; k < ARRAY_LEN(members); k++)
            if (value_get(there, members[k]))
                value_set(live, members[k], value_clone(value_get(there, members[k])));
    }
}

static void count(struct value *map, const char *member, int64_t n)
{
    value_set_int(map, member, value_get_int(map, member, 0) + n);
}

/* The last state of a node that does not answer may no longer be true. */
static void add_totals(
    struct value *totals, const struct value *object, const char *node, bool answered)
{
    const struct value *live = value_get(value_get(object, "live"), node);
    const char *state = value_get_text(value_get(value_get(object, "status"), node), "state");
    count(totals, "vales", live != NULL);
    count(totals, "active", answered && state && strcmp(state, object_state_text(OBJ_ACTIVE)) == 0);
    count(totals, "ports", live ? (int64_t)value_get(live, "ports")->n : 0);
    count(totals, "taps", value_get_int(live, "taps", 0));
    vale_traffic_add(totals, live);
}

static void add_rows(
    struct value *to, const struct value *object, const char *node, const char *member, size_t max)
{
    const struct value *rows = value_get(value_get(value_get(object, "live"), node), member);
    for (size_t i = 0; value_is(rows, VALUE_LIST) && i < rows->n && to->n < max; i++) {
        if (!value_is(rows->v[i], VALUE_MAP))
            continue;
        struct value *row = value_add(to, value_clone(rows->v[i]));
        value_set_text(row, "vale", value_get_text(object, "name"));
        value_set_text(row, "node", node);
    }
}

static void add_macs(struct value *answer, const struct value *object, const char *node, size_t max)
{
    const struct value *live = value_get(value_get(object, "live"), node);
    int64_t total = value_get_int(live, "total", 0);
    add_rows(value_get(answer, "macs"), object, node, "macs", max);
    count(answer, "total", total > 0 && total < INT32_MAX ? total : 0);
    if (!value_get(live, "error"))
        return;
    struct value *silent = value_get(answer, "silent");
    struct value *v = value_add(
        silent ? silent : value_set(answer, "silent", value_list()), value_map());
    value_set_text(v, "node", node);
    value_set(v, "reason", value_clone(value_get(live, "error")));
}

static struct value *end(void *ctx, struct survey *s, struct err *e)
{
    const struct inquiry *q = ctx;
    struct value *v = value_map(), *totals = NULL, *ports = NULL;
    (void)e;
    if (q->question == ASK_VALE_MACS) {
        value_set(v, "macs", value_list());
        count(v, "total", 0);
    } else {
        totals = value_set(v, "totals", value_map());
        add_totals(totals, NULL, "", false);
    }
    if (q->question == ASK_VALE_STATS)
        ports = value_set(v, "ports", value_list());
    if (q->question == ASK_VALE_LIST)
        value_set(v, "objects", value_clone(q->objects));
    value_set(v, "silent", survey_silent(s));
    for (size_t i = 0; i < q->objects->n; i++) {
        const struct value *object = q->objects->v[i], *live = value_get(object, "live");
        for (size_t k = 0; k < live->n; k++) {
            if (totals)
                add_totals(totals, object, live->keys[k], !survey_is_silent(s, live->keys[k]));
            else
                add_macs(v, object, live->keys[k], q->limit);
            if (ports)
                add_rows(ports, object, live->keys[k], "attached", ports->n + VALE_PORTS_MAX);
        }
    }
    return v;
}

static void inquiry_free(void *ctx)
{
    struct inquiry *q = ctx;
    value_free(q->objects);
    free(q);
}

/* The vales that are meant, and the nodes to ask about them. */
static struct value *vales_meant(
    struct agent *a, const struct agent_vale_ask *ask, struct node_names *ret_nodes)
{
    const struct object *only = ask->node ? intent_node(a->intent, ask->node) : NULL, *o, *node;
    struct value *objects = value_list();
    for (size_t i = 0; (o = intent_each(a->intent, KIND_VALE, &i));) {
        if ((ask->name && !ifname_same(ask->name, o->name)) ||
            !label_selector_match(ask->selector, value_get(o->spec, "labels")) ||
            (only && !intent_on_node(a->intent, o, only->name)))
            continue;
        struct value *live = value_set(
            value_add(objects, object_with_status(a, o)), "live", value_map());
        for (size_t k = 0; (node = intent_each(a->intent, KIND_NODE, &k));) {
            if ((only && node != only) || !intent_on_node(a->intent, o, node->name))
                continue;
            vale_describe(a->intent, o, node->name, value_set(live, node->name, value_map()));
            if (!node_names_have(ret_nodes, node->name))
                node_names_add(ret_nodes, node->name);
        }
    }
    return objects;
}

static struct agent_task *ask_nodes(struct agent *a, const struct agent_vale_ask *ask,
    const struct value *params, const struct agent_sink *sink)
{
    static const struct survey_form list = {"vale.list", vales_here, take, end, inquiry_free};
    static const struct survey_form macs = {"vale.macs", vales_here, take, end, inquiry_free};
    struct node_names nodes = {0};
    struct inquiry *q = MEM_NEW(struct inquiry);
    *q = (struct inquiry){ask->question, ask->limit, vales_meant(a, ask, &nodes)};
    if (ask->name && !ask->selector && q->objects->n == 0) {
        struct err e;
        err_set(&e, ERR_NOT_FOUND,
            what("there is no vale %s%s%s", ask->name, ask->node ? " on " : "",
                ask->node ? ask->node : ""),
            NULL, offer(fix("check the name"), action_list(KIND_VALE, NULL)));
        inquiry_free(q);
        return sink_fail(sink, &e);
    }
    struct agent_task *task = survey_start(
        a, ask->question == ASK_VALE_MACS ? &macs : &list, q, params, &nodes, sink);
    node_names_done(&nodes);
    return task;
}

struct agent_task *agent_vale_survey(
    void *ctx, const struct agent_vale_ask *ask, const struct agent_sink *sink)
{
    struct agent *a = ctx;
    struct agent_task *task = NULL;
    struct err e;
    if (agent_founded(a, &e) < 0 || agent_node_known(a, ask->node, &e) < 0)
        return sink_fail(sink, &e);
    struct value *params = value_map();
    value_set_text(params, "name", ask->name);
    if (ask->question == ASK_VALE_MACS)
        value_set_int(params, "limit", ask->limit);
    if (ask->here)
        sink->done(sink->ctx, vales_here(a, params));
    else
        task = ask_nodes(a, ask, params, sink);
    value_free(params);
    return task;
}
