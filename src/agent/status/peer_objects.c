/* peer_objects.c: see status/peer_objects.h. */
#include "agent/status/peer_objects.h"

#include <string.h>

#include "agent/cluster/change_log.h"
#include "agent/requests/watch.h"
#include "agent/status/frontier.h"
#include "agent/status/object_state.h"
#include "schema/err_value.h"

enum { ANNOUNCED_CHANGES_MAX = 256 }; /* watchers get no events for objects of earlier ones */

size_t peer_objects_unlisted(const struct cluster_member *m)
{
    const struct value *counts = value_get(m->fact, "counts");
    size_t all = 0, listed = heard_objects_exceptions(m->objects);
    for (size_t i = 0; value_is(counts, VALUE_MAP) && i < counts->n; i++)
        if (value_is(counts->v[i], VALUE_INT) &&
            object_state_from_text(counts->keys[i]) != OBJ_ACTIVE)
            all += (size_t)(counts->v[i]->i & INT32_MAX);
    return all > listed ? all - listed : 0;
}

/* A legacy list has no frontier. It has the exceptions first, and then active objects. */
struct peer_object peer_object_of(
    const struct agent *a, const struct cluster_member *m, const struct object *o)
{
    struct peer_object x = {REPORT_KNOWN, OBJ_STATES, {.cause = NULL}};
    if (m->fact && heard_objects_find(m->objects, &o->id, &x.heard))
        x.state = object_state_from_text(x.heard.cause->state);
    else if (!value_get(m->fact, "more") && !frontier_has_object(a, m, o))
        x.report = REPORT_AWAITED;
    else if (peer_objects_unlisted(m) > 0 || heard_objects_are_malformed(m->objects))
        x.report = REPORT_CUT;
    else
        x.state = OBJ_ACTIVE;
    return x;
}

enum err_code peer_object_code(const struct peer_object *x)
{
    struct value *reason = x->heard.cause ? heard_cause_reason(x->heard.cause, "") : NULL;
    const char *text = value_get_text(reason, "code");
    enum err_code code = text ? err_code_from_text(text) : ERR_OK;
    value_free(reason);
    return code;
}

static const char *state_text(const struct peer_object *x)
{
    if (x->report == REPORT_CUT)
        return "unknown";
    if (x->report == REPORT_AWAITED)
        return object_state_text(OBJ_PENDING);
    return x->heard.cause ? x->heard.cause->state : object_state_text(x->state);
}

static struct value *reason_value(
    const struct cluster_member *m, const struct object *o, const struct peer_object *x)
{
    struct err e;
    if (x->report != REPORT_CUT)
        return x->heard.cause ? heard_cause_reason(x->heard.cause, o->name) : NULL;
    err_set(&e, ERR_LIMIT, what("%s has not published the state of this object", m->name),
        why("%zu of its objects are not active, and do not fit its published status",
            peer_objects_unlisted(m)),
        fix("show the object, which asks %s itself", m->name));
    return err_to_value(&e);
}

/* An active object has no published time; that of its last change is the best estimate. */
struct value *peer_object_value(
    const struct agent *a, const struct cluster_member *m, const struct object *o)
{
    struct peer_object x = peer_object_of(a, m, o);
    struct value *v = value_map();
    time_ms changed = hlc_wall(intent_entry(a->intent, &o->id)->revs[0]->hlc);
    value_set_text(v, "state", state_text(&x));
    value_set(v, "reason", reason_value(m, o, &x));
    if (x.report != REPORT_CUT)
        value_set(v, "since", time_value(x.heard.cause ? x.heard.since : changed));
    return v;
}

/* --- watch events ----------------------------------------------------------------------------- */

struct announcing {
    struct agent *agent;
    const struct cluster_member *after, *before;
    struct map seen; /* the set of object IDs */
};

static void announce(struct announcing *x, const object_id *id)
{
    struct agent *a = x->agent;
    const struct object *o = intent_get(a->intent, id);
    if (!o || schema_kinds[o->kind].is_managed || !intent_on_node(a->intent, o, x->after->name) ||
        map_set(&x->seen, id->b, ID_BYTES, x))
        return;
    struct peer_object is = peer_object_of(a, x->after, o), was = peer_object_of(a, x->before, o);
    if (is.report != REPORT_KNOWN || strcmp(state_text(&is), state_text(&was)) == 0)
        return;
    struct value *reason = reason_value(x->after, o, &is);
    watch_object_at(a, o, x->after->name, state_text(&is), reason);
    value_free(reason);
}

static void announce_listed(struct announcing *x, struct heard_objects *objects)
{
    const struct heard_cause *c;
    for (size_t i = 0; (c = heard_objects_cause(objects, i)); i++) {
        for (size_t k = 0; k < c->n; k++) {
            struct heard_object listed = heard_cause_object(c, k);
            announce(x, &listed.id);
        }
    }
}

/* The objects that the frontier has passed are found by their changes, so that the cost does not
 * depend on the number of objects. The last rows of the history are the newest. */
static void announce_passed(struct announcing *x)
{
    const struct history *h = x->agent->history;
    const struct value *is = value_get(x->after->fact, "frontier");
    const struct value *was = value_get(x->before->fact, "frontier");
    if (value_equal(is, was))
        return;
    for (size_t i = h->n > ANNOUNCED_CHANGES_MAX ? h->n - ANNOUNCED_CHANGES_MAX : 0; i < h->n;
         i++) {
        const struct history_row *row = &h->v[i];
        if (frontier_has_change(was, &row->origin, row->hlc) ||
            !frontier_has_change(is, &row->origin, row->hlc))
            continue;
        for (size_t k = 0; k < row->objects_n; k++)
            announce(x, &row->objects[k]);
    }
}

void peer_objects_announce(
    struct agent *a, const struct cluster_member *m, const struct cluster_member *before)
{
    struct announcing x = {a, m, before, MAP_INIT};
    if (m->objects != before->objects) {
        announce_listed(&x, m->objects);
        announce_listed(&x, before->objects);
    }
    announce_passed(&x);
    map_done(&x.seen);
}
