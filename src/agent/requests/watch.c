/* watch.c: delivers events to the clients that watch them.
 *
 * A sink may end its watch during delivery (its reader is too slow or has disconnected), so ended
 * watches are freed only when the list is not being iterated. */
#include "agent/requests/watch.h"

#include <stdlib.h>
#include <string.h>

#include "agent/cluster/change_log.h"
#include "agent/cluster/members.h"
#include "agent/requests/event_log.h"
#include "agent/requests/reply.h"
#include "api/method.h"
#include "base/mem.h"

enum {
    RESUME_MS = 5 * 60 * 1000, /* events are logged this long after their last watch has ended */
    TYPES = __builtin_popcount(AGENT_WATCH_ALL),
};

struct watch {
    struct agent_task task; /* must be first */
    struct agent_watch_ask ask;
    bool over; /* freed once the list is no longer being iterated */
};

struct watches {
    struct watch **v;
    size_t n, cap;
    unsigned walking;
    struct event_log log;
    struct {
        uint64_t from; /* the log has all events of the type after this number */
        time_ms until; /* logged until then without a watch; 0: none has ended */
    } logged[TYPES];
};

static void sweep(struct agent *a)
{
    struct watches *l = a->watches;
    size_t kept = 0;
    for (size_t i = 0; i < l->n; i++) {
        for (unsigned t = 0; l->v[i]->over && t < TYPES; t++)
            if (l->v[i]->ask.types & 1u << t)
                l->logged[t].until = agent_now(a) + RESUME_MS;
        if (l->v[i]->over)
            free(l->v[i]);
        else
            l->v[kept++] = l->v[i];
    }
    l->n = kept;
}

static void watch_end(struct watch *w, const struct err *e)
{
    w->over = true;
    sink_fail(&w->task.sink, e);
}

static void watch_tell(struct watch *w, struct value *event)
{
    if (w->task.sink.event(w->task.sink.ctx, event) || w->over)
        return;
    struct err e;
    err_set(&e, ERR_LIMIT, what("this watch was read too slowly"),
        why("the queue of events is full"),
        fix("resume the watch after the last event that you have read"));
    watch_end(w, &e);
}

static struct value *event_new(const struct agent *a, const char *type)
{
    char at[TIME_TEXT];
    struct value *v = value_map();
    value_set_text(v, "type", type);
    value_set_text(v, "at", time_wall_format(agent_wall(a), at));
    return v;
}

static bool wants(const struct watch *w, unsigned type, int kind)
{
    return !w->over && w->ask.types & type && (kind < 0 || w->ask.kinds & 1u << kind);
}

/* Takes ownership of the event. kind < 0: it concerns no object kind. */
static void tell_all(struct agent *a, enum agent_watch_types type, int kind, struct value *event)
{
    struct watches *l = a->watches;
    event_log_add(&l->log, type, kind, event);
    l->walking++;
    for (size_t i = 0; i < l->n; i++)
        if (wants(l->v[i], type, kind))
            watch_tell(l->v[i], value_clone(event));
    value_free(event);
    if (--l->walking == 0)
        sweep(a);
}

static bool is_watched(const struct agent *a, enum agent_watch_types type)
{
    for (size_t i = 0; i < a->watches->n; i++)
        if (a->watches->v[i]->ask.types & type)
            return true;
    time_ms until = a->watches->logged[__builtin_ctz(type)].until;
    return until && agent_now(a) < until;
}

/* Begins to log the types that are not logged yet, and finds the number after which the watch
 * starts. Errors: ERR_STALE. */
static int find_start(
    struct agent *a, const struct agent_watch_ask *ask, uint64_t *ret, struct err *e)
{
    struct watches *l = a->watches;
    uint64_t oldest = 0;
    if (!l->log.instance)
        l->log.instance = map_hash(
            (uint64_t)agent_wall(a) ^ a->epoch << 44, a->identity.self.b, ID_BYTES);
    for (unsigned t = 0; t < TYPES; t++) {
        if (!(ask->types & 1u << t))
            continue;
        if (!is_watched(a, 1u << t))
            l->logged[t].from = ++l->log.number;
        oldest = l->logged[t].from > oldest ? l->logged[t].from : oldest;
    }
    *ret = l->log.number;
    if (!ask->after || (event_log_find(&l->log, ask->after, ret) && *ret >= oldest))
        return 0;
    int r = err_set(e, ERR_STALE, what("the watch cannot be resumed"),
        why("the cursor is too old, from another node, or from before a restart of kard"),
        fix("start a new watch, and list the objects to catch up"));
    err_at(e, "/after");
    err_detail(e, "cursor-expired");
    return r;
}

static void watch_begin(struct agent *a, struct watch *w, uint64_t start)
{
    const struct event_log *log = &a->watches->log;
    struct value *v = event_new(a, "watching");
    value_set(v, "cursor", event_log_cursor(log, start));
    watch_tell(w, v);
    for (const struct logged_event *x = log->first; x; x = x->next)
        if (x->number > start && wants(w, x->type, x->kind) &&
            value_from_json(x->json, x->json_n, &v, NULL) == 0)
            watch_tell(w, v);
}

struct agent_task *agent_watch(
    void *ctx, const struct agent_watch_ask *ask, const struct agent_sink *sink)
{
    struct agent *a = ctx;
    struct err e;
    uint64_t start;
    if (a->watches->n >= AGENT_WATCHES_MAX) {
        err_set(&e, ERR_LIMIT, what("this agent already has %d watchers", AGENT_WATCHES_MAX), NULL,
            fix("end another watch first"));
        return sink_fail(sink, &e);
    }
    if (find_start(a, ask, &start, &e) < 0)
        return sink_fail(sink, &e);
    struct watch *w = MEM_NEW(struct watch);
    w->task = (struct agent_task){.type = TASK_WATCH, .sink = *sink, .heard = true};
    w->ask = (struct agent_watch_ask){.types = ask->types, .kinds = ask->kinds};
    VEC_PUSH(a->watches, w);
    a->watches->walking++;
    watch_begin(a, w, start);
    bool over = w->over;
    if (--a->watches->walking == 0)
        sweep(a);
    return over ? NULL : &w->task;
}

void watch_forget(struct agent *a, struct watch *w)
{
    w->over = true;
    if (a->watches->walking == 0)
        sweep(a);
}

static void watches_done(struct agent *a)
{
    struct err e;
    err_set(&e, ERR_UNREACHABLE, what("kard is shutting down"), NULL,
        fix("watch again when kard is running"));
    a->watches->walking++;
    for (size_t i = 0; i < a->watches->n; i++)
        if (!a->watches->v[i]->over)
            watch_end(a->watches->v[i], &e);
    a->watches->walking--;
    sweep(a);
    event_log_clear(&a->watches->log);
    free(a->watches->v);
    *a->watches = (struct watches){0};
}

/* --- events ----------------------------------------------------------------------------------- */

bool watch_wants_objects(const struct agent *a)
{
    return is_watched(a, AGENT_WATCH_OBJECT);
}

bool watch_wants_nics(const struct agent *a)
{
    return is_watched(a, AGENT_WATCH_NIC);
}

void watch_object_at(struct agent *a, const struct object *o, const char *node, const char *state,
    const struct value *reason)
{
    if (!is_watched(a, AGENT_WATCH_OBJECT))
        return;
    struct value *v = event_new(a, "object");
    value_set_text(v, "kind", schema_kinds[o->kind].name);
    value_set_text(v, "name", o->name);
    value_set_text(v, "id", ID_TEXT(&o->id));
    value_set_text(v, "node", node);
    value_set_text(v, "state", state);
    if (reason)
        value_set(v, "reason", err_value_expand(reason));
    tell_all(a, AGENT_WATCH_OBJECT, (int)o->kind, v);
}

void watch_object(
    struct agent *a, const struct object *o, const char *state, const struct err *reason)
{
    struct value *v = reason && is_watched(a, AGENT_WATCH_OBJECT) ? err_to_value(reason) : NULL;
    watch_object_at(a, o, a->node, state, v);
    value_free(v);
}

void watch_member(struct agent *a, const char *name, const char *state)
{
    if (!is_watched(a, AGENT_WATCH_MEMBER))
        return;
    struct value *v = event_new(a, "member");
    value_set_text(v, "name", name);
    value_set_text(v, "state", state);
    tell_all(a, AGENT_WATCH_MEMBER, -1, v);
}

void watch_change(struct agent *a, const struct change *c)
{
    if (is_watched(a, AGENT_WATCH_CHANGE)) {
        struct value *v = change_head(a, c);
        value_set_text(v, "type", "change");
        value_set(v, "docs", change_docs_short(c));
        tell_all(a, AGENT_WATCH_CHANGE, -1, v);
    }
    for (size_t i = 0; i < c->ops_n; i++)
        if (c->ops[i].type == OP_DELETE && !op_is_placeholder(&c->ops[i]))
            watch_object(a, c->ops[i].object, "deleted", NULL);
}

void watch_confirm(struct agent *a, struct value *confirm)
{
    if (!is_watched(a, AGENT_WATCH_CONFIRM)) {
        value_free(confirm);
        return;
    }
    value_set_text(confirm, "type", "confirm");
    value_set(confirm, "at", time_value(agent_wall(a)));
    tell_all(a, AGENT_WATCH_CONFIRM, -1, confirm);
}

void watch_drift(struct agent *a, const struct drift *d, bool standing)
{
    const struct kind_info *kind = schema_kind(d->kind);
    if (!is_watched(a, AGENT_WATCH_DRIFT))
        return;
    struct value *v = event_new(a, "drift");
    value_set_text(v, "node", a->node);
    if (kind) {
        value_set_text(v, "kind", d->kind);
        value_set_text(v, "name", d->name);
    }
    value_set_text(v, "text", d->said.what);
    value_set_bool(v, "standing", standing);
    tell_all(a, AGENT_WATCH_DRIFT, kind ? (int)kind->kind : -1, v);
}

void watch_nic(struct agent *a, const char *name, const char *state, bool link)
{
    if (!is_watched(a, AGENT_WATCH_NIC))
        return;
    struct value *v = event_new(a, "nic");
    value_set_text(v, "node", a->node[0] ? a->node : NULL);
    value_set_text(v, "name", name);
    value_set_text(v, "state", state);
    value_set_bool(v, "link", link);
    tell_all(a, AGENT_WATCH_NIC, -1, v);
}

static void on_change(struct agent *a, const struct delta *d)
{
    watch_member(a, d->member->name, "cloned");
}

const struct component watches_component = {
    .state_bytes = sizeof(struct watches),
    .stop = watches_done,
    .survives_leave = true,
    .inputs = INPUT_CLONED,
    .changed = on_change,
};
