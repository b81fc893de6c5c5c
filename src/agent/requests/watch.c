/* watch.c: delivers events to the clients that watch them.
 *
 * The operator and each watched project have an audience of their own, with its watches and its
 * log. A project's events are therefore numbered, logged and delivered apart from all others.
 *
 * A sink may end its watch during delivery (its reader is too slow or has disconnected), so ended
 * watches are freed only when the list is not being iterated. */
#include "agent/requests/watch.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/change_log.h"
#include "agent/cluster/members.h"
#include "agent/requests/event_log.h"
#include "agent/requests/reply.h"
#include "api/method.h"
#include "base/mem.h"
#include "intent/project/project.h"

enum {
    RESUME_MS = 5 * 60 * 1000, /* events are logged this long after their last watch has ended */
    TYPES = __builtin_popcount(AGENT_WATCH_ALL),
    PROJECT_TYPES = AGENT_WATCH_OBJECT | AGENT_WATCH_CHANGE,
    PROJECT_WATCHES_MAX = 32,
    /* Of all projects together. Beyond it, a project still gets its first watch. */
    SHARED_WATCHES_MAX = 1024,
    PROJECT_LOG_BYTES = 32 << 10, /* about 150 events */
};

struct watch {
    struct agent_task task; /* must be first */
    struct agent_watch_ask ask;
    struct audience *audience;
    bool over; /* freed once the list is no longer being iterated */
};

struct audience {
    object_id project; /* zero: the operator */
    struct watch **v;
    size_t n, cap;
    unsigned walking;
    struct event_log log;
    struct {
        uint64_t from; /* the log has all events of the type after this number */
        time_ms until; /* logged until then without a watch; 0: none has ended */
    } logged[TYPES];
};

struct former_member { /* an object before an operation */
    char project[PROJECT_NAME_BYTES], name[LONG_NAME_BYTES];
};

struct watches {
    struct audience of_operator;
    struct map of_projects; /* struct audience, by the name of the project */
    struct map former;      /* struct former_member, by revision, until its change is announced */
};

static void sweep(struct agent *a, struct audience *l)
{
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
static void tell(
    struct agent *a, struct audience *l, enum agent_watch_types type, int kind, struct value *event)
{
    event_log_add(
        &l->log, type, kind, event, ID_IS_ZERO(&l->project) ? EVENT_LOG_BYTES : PROJECT_LOG_BYTES);
    l->walking++;
    for (size_t i = 0; i < l->n; i++)
        if (wants(l->v[i], type, kind))
            watch_tell(l->v[i], value_clone(event));
    value_free(event);
    if (--l->walking == 0)
        sweep(a, l);
}

static void tell_operator(
    struct agent *a, enum agent_watch_types type, int kind, struct value *event)
{
    tell(a, &a->watches->of_operator, type, kind, event);
}

static bool is_logged(const struct agent *a, const struct audience *l, enum agent_watch_types type)
{
    for (size_t i = 0; i < l->n; i++)
        if (l->v[i]->ask.types & type)
            return true;
    time_ms until = l->logged[__builtin_ctz(type)].until;
    return until && agent_now(a) < until;
}

static bool is_watched(const struct agent *a, enum agent_watch_types type)
{
    return is_logged(a, &a->watches->of_operator, type);
}

/* NULL: `project` is NULL, or nobody watches this type in it. */
static struct audience *audience_of(
    const struct agent *a, const char *project, enum agent_watch_types type)
{
    struct audience *l = project ? map_get_str(&a->watches->of_projects, project) : NULL;
    return l && is_logged(a, l, type) ? l : NULL;
}

static void audience_end(struct agent *a, struct audience *l, const struct err *e)
{
    l->walking++;
    for (size_t i = 0; i < l->n; i++)
        if (!l->v[i]->over)
            watch_end(l->v[i], e);
    sweep(a, l);
    event_log_clear(&l->log);
    free(l->v);
    *l = (struct audience){0};
}

static int refuse_deleted(struct err *e)
{
    return err_set(e, ERR_DENIED, what("the project no longer exists"), NULL, NULL);
}

/* Ends the audiences of projects that are deleted or no longer watched; with `why_all`, of all. */
static void projects_prune(struct agent *a, const struct err *why_all)
{
    struct map *all = &a->watches->of_projects;
    const void *name;
    size_t n;
    void *found;
    struct err deleted;
    refuse_deleted(&deleted);
    for (size_t i = 0; map_each(all, &i, &name, &n, &found);) {
        struct audience *l = found;
        bool is_used = l->n || is_logged(a, l, AGENT_WATCH_OBJECT) ||
                       is_logged(a, l, AGENT_WATCH_CHANGE);
        if (!why_all && is_used && project_with_id(a->intent, &l->project))
            continue;
        audience_end(a, l, why_all ? why_all : &deleted);
        free(map_remove(all, name, n));
    }
}

static size_t projects_watches(const struct agent *a)
{
    size_t sum = 0;
    void *l;
    for (size_t i = 0; map_each(&a->watches->of_projects, &i, NULL, NULL, &l);)
        sum += ((const struct audience *)l)->n;
    return sum;
}

/* Finds the audience for a new watch. Errors: ERR_LIMIT, ERR_DENIED. */
static int audience_admit(
    struct agent *a, const object_id *id, struct audience **ret, struct err *e)
{
    struct audience *l = *ret = &a->watches->of_operator;
    if (ID_IS_ZERO(id) && l->n >= AGENT_WATCHES_MAX)
        return err_set(e, ERR_LIMIT, what("this agent already has %d watchers", AGENT_WATCHES_MAX),
            NULL, fix("end another watch first"));
    if (ID_IS_ZERO(id))
        return 0;
    const struct object *project = project_with_id(a->intent, id);
    if (!project)
        return refuse_deleted(e);
    projects_prune(a, NULL);
    if (!(l = map_get_str(&a->watches->of_projects, project->name))) {
        l = MEM_NEW(struct audience);
        l->project = *id;
        map_set_str(&a->watches->of_projects, project->name, l);
    }
    *ret = l;
    if (l->n >= PROJECT_WATCHES_MAX || (l->n > 0 && projects_watches(a) >= SHARED_WATCHES_MAX))
        return err_set(e, ERR_LIMIT, what("the project has too many watches on this node"),
            why("a project has at most %d, and fewer while the node is busy", PROJECT_WATCHES_MAX),
            fix("end another watch, or close a tab of the web UI"));
    return 0;
}

/* Begins to log the types that are not logged yet, and finds the number after which the watch
 * starts. Errors: ERR_STALE. */
static int find_start(struct agent *a, struct audience *l, const struct agent_watch_ask *ask,
    uint64_t *ret, struct err *e)
{
    uint64_t oldest = 0;
    if (!l->log.instance)
        l->log.instance = map_hash(
            map_hash((uint64_t)agent_wall(a) ^ a->epoch << 44, l->project.b, ID_BYTES),
            a->identity.self.b, ID_BYTES);
    for (unsigned t = 0; t < TYPES; t++) {
        if (!(ask->types & 1u << t))
            continue;
        if (!is_logged(a, l, 1u << t))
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
    const struct event_log *log = &w->audience->log;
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
    struct agent_watch_ask allowed = *ask;
    struct audience *l;
    allowed.types &= ID_IS_ZERO(&ask->project) ? AGENT_WATCH_ALL : PROJECT_TYPES;
    if (audience_admit(a, &ask->project, &l, &e) < 0 || find_start(a, l, &allowed, &start, &e) < 0)
        return sink_fail(sink, &e);
    struct watch *w = MEM_NEW(struct watch);
    w->task = (struct agent_task){.type = TASK_WATCH, .sink = *sink, .heard = true};
    w->ask = (struct agent_watch_ask){.types = allowed.types, .kinds = ask->kinds};
    w->audience = l;
    VEC_PUSH(l, w);
    l->walking++;
    watch_begin(a, w, start);
    bool over = w->over;
    if (--l->walking == 0)
        sweep(a, l);
    return over ? NULL : &w->task;
}

void watch_forget(struct agent *a, struct watch *w)
{
    w->over = true;
    if (w->audience->walking == 0)
        sweep(a, w->audience);
}

static void watches_reset(struct agent *a)
{
    struct err e;
    err_set(&e, ERR_UNREACHABLE, what("this node has left the cluster"), NULL,
        fix("watch on another node"));
    projects_prune(a, &e);
}

static void watches_done(struct agent *a)
{
    struct err e;
    err_set(&e, ERR_UNREACHABLE, what("kard is shutting down"), NULL,
        fix("watch again when kard is running"));
    audience_end(a, &a->watches->of_operator, &e);
    projects_prune(a, &e);
    map_done(&a->watches->of_projects);
    map_done_with(&a->watches->former, free);
    *a->watches = (struct watches){0};
}

/* --- events ----------------------------------------------------------------------------------- */

bool watch_wants_objects(const struct agent *a)
{
    return is_watched(a, AGENT_WATCH_OBJECT) || a->watches->of_projects.n > 0;
}

bool watch_wants_nics(const struct agent *a)
{
    return is_watched(a, AGENT_WATCH_NIC);
}

/* The project that sees an object: its own, or itself. NULL: none, or the object is a deletion. */
static const char *project_seeing(const struct object *o)
{
    return !o || !o->spec ? NULL : o->kind == KIND_PROJECT ? o->name : object_project(o);
}

static struct value *object_event(const struct agent *a, const struct object *o, const char *node,
    const char *state, const struct value *reason)
{
    struct value *v = event_new(a, "object");
    value_set_text(v, "kind", schema_kinds[o->kind].name);
    value_set_text(v, "name", o->name);
    value_set_text(v, "id", ID_TEXT(&o->id));
    value_set_text(v, "node", node);
    value_set_text(v, "state", state);
    if (reason)
        value_set(v, "reason", err_value_expand(reason));
    return v;
}

void watch_object_at(struct agent *a, const struct object *o, const char *node, const char *state,
    const struct value *reason)
{
    struct audience *l = audience_of(a, project_seeing(o), AGENT_WATCH_OBJECT);
    if (is_watched(a, AGENT_WATCH_OBJECT))
        tell_operator(a, AGENT_WATCH_OBJECT, (int)o->kind, object_event(a, o, node, state, reason));
    if (l)
        tell(a, l, AGENT_WATCH_OBJECT, (int)o->kind, object_event(a, o, node, state, reason));
}

void watch_object(
    struct agent *a, const struct object *o, const char *state, const struct err *reason)
{
    struct value *v = reason && watch_wants_objects(a) ? err_to_value(reason) : NULL;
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
    tell_operator(a, AGENT_WATCH_MEMBER, -1, v);
}

void watch_change_begins(struct agent *a, const struct change *c)
{
    for (size_t i = 0; a->watches->of_projects.n > 0 && i < c->ops_n; i++) {
        const struct object *o = intent_get(a->intent, &c->ops[i].object->id);
        if (!project_seeing(o))
            continue;
        struct former_member *was = MEM_NEW(struct former_member);
        snprintf(was->project, sizeof(was->project), "%s", project_seeing(o));
        snprintf(was->name, sizeof(was->name), "%s", o->name);
        free(map_set(&a->watches->former, &c->ops[i].rev, sizeof(c->ops[i].rev), was));
    }
}

/* Adds an operation to the documents that `project` (may be NULL) sees of a change. */
static void add_doc(const struct agent *a, struct map *docs, const char *project,
    const struct op *op, const char *verb, const char *name)
{
    if (!project || !map_get_str(&a->watches->of_projects, project))
        return;
    if (!map_get_str(docs, project))
        map_set_str(docs, project, value_list());
    struct value *doc = value_add(map_get_str(docs, project), change_doc_short(op));
    value_set_text(doc, "op", verb);
    value_set_text(doc, "name", name);
}

static void tell_project(struct agent *a, struct audience *l, const char *project,
    const struct change *c, const struct value *docs)
{
    if (is_logged(a, l, AGENT_WATCH_CHANGE)) {
        struct value *v = change_head(a, c);
        value_set_text(v, "type", "change");
        value_set(v, "docs", value_clone(docs));
        if (!project_is_author(project, c->author))
            value_set_text(v, "message", "");
        tell(a, l, AGENT_WATCH_CHANGE, -1, v);
    }
    for (size_t i = 0; i < docs->n && is_logged(a, l, AGENT_WATCH_OBJECT); i++) {
        const struct value *doc = docs->v[i];
        if (strcmp(value_get_text(doc, "op"), "delete") != 0)
            continue;
        struct value *v = event_new(a, "object");
        value_set_text(v, "kind", value_get_text(doc, "kind"));
        value_set_text(v, "name", value_get_text(doc, "name"));
        value_set_text(v, "id", value_get_text(doc, "id"));
        value_set_text(v, "node", a->node);
        value_set_text(v, "state", "deleted");
        tell(a, l, AGENT_WATCH_OBJECT, (int)schema_kind(value_get_text(doc, "kind"))->kind, v);
    }
}

/* For a project, an object that enters it is created, and one that leaves it is deleted. */
static void tell_projects(struct agent *a, const struct change *c)
{
    const bool is_pending = ledger_change_status(a->ledger, c) == CHANGE_PENDING;
    struct map docs = MAP_INIT;
    const void *key;
    size_t n;
    void *list;
    for (const struct op *op = c->ops; op < ARRAY_END(c->ops, c->ops_n); op++) {
        struct former_member *was = map_remove(&a->watches->former, &op->rev, sizeof(op->rev));
        const char *is = project_seeing(op->object);
        bool stays = was && is && strcmp(was->project, is) == 0;
        add_doc(a, &docs, is, op, stays ? "set" : "create", op->object->name);
        /* A concurrent edit may have kept the object in the project. */
        if (was && !stays &&
            (is_pending || !object_is_in(intent_get(a->intent, &op->object->id), was->project)))
            add_doc(a, &docs, was->project, op, "delete", was->name);
        free(was);
    }
    for (size_t i = 0; map_each(&docs, &i, &key, &n, &list);) {
        char project[PROJECT_NAME_BYTES];
        snprintf(project, sizeof(project), "%.*s", (int)n, (const char *)key);
        tell_project(a, map_get_str(&a->watches->of_projects, project), project, c, list);
        value_free(list);
    }
    map_done(&docs);
}

void watch_change(struct agent *a, const struct change *c)
{
    if (a->watches->of_projects.n > 0 || a->watches->former.n > 0)
        tell_projects(a, c);
    if (is_watched(a, AGENT_WATCH_CHANGE)) {
        struct value *v = change_head(a, c);
        value_set_text(v, "type", "change");
        value_set(v, "docs", change_docs_short(c));
        tell_operator(a, AGENT_WATCH_CHANGE, -1, v);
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
    tell_operator(a, AGENT_WATCH_CONFIRM, -1, confirm);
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
    tell_operator(a, AGENT_WATCH_DRIFT, kind ? (int)kind->kind : -1, v);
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
    tell_operator(a, AGENT_WATCH_NIC, -1, v);
}

static void on_change(struct agent *a, const struct delta *d)
{
    bool may_delete = d->all;
    for (size_t i = 0; i < d->objects_n; i++)
        may_delete |= d->objects[i].kind == KIND_PROJECT;
    if (d->input == INPUT_CLONED)
        watch_member(a, d->member->name, "cloned");
    else if (may_delete)
        projects_prune(a, NULL);
}

const struct component watches_component = {
    .state_bytes = sizeof(struct watches),
    .stop = watches_done,
    .survives_leave = true,
    .reset = watches_reset,
    .inputs = INPUT_CLONED | INPUT_CONFIG,
    .changed = on_change,
};
