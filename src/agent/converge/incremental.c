/* incremental.c: see converge/incremental.h. Keeps a copy of a scope from before its change. */
#include "agent/converge/incremental.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/changed_objects.h"
#include "agent/cluster/confirmation.h"
#include "agent/converge/converge.h"
#include "agent/converge/converge_inner.h"
#include "agent/converge/scope_render.h"
#include "base/mem.h"
#include "intent/ledger/port_address.h"
#include "intent/scope.h"
#include "rules/admission.h"

struct incremental {
    struct change_scope scope;
    struct intent *before;     /* the scope before the change; NULL: none was noted */
    struct ledger *ledger;     /* the claims of `before` */
    bool elsewhere;            /* a change can affect this node only through rejected objects */
    enum render_reason beyond; /* why the changes need a full render */
    struct map freed;          /* objects whose claims the ledger has released */
    struct buf inputs;         /* the host's inputs to the render (render_inputs) */
    bool live;                 /* the render also depends on the state of kar's own links */
    struct after {             /* the scope after the change */
        struct intent *in;     /* NULL: none */
        struct verdicts verdicts;
        struct netstate desired; /* rendered from `in` */
        struct render_notes notes;
    } after;
    bool others_changed; /* a read during this change found changes that reach beyond its scope */
    bool compares;       /* a change took the incremental path since the last comparison */
    struct changed_objects changed;
};

void incremental_make(struct agent *a)
{
    a->converge->incremental = MEM_NEW(struct incremental);
}

static void after_done(struct after *x)
{
    intent_free(x->in);
    admission_done(&x->verdicts);
    netstate_done(&x->desired);
    render_notes_done(&x->notes);
    *x = (struct after){0};
}

static void forget(struct incremental *n)
{
    intent_free(n->before);
    ledger_free(n->ledger);
    change_scope_done(&n->scope);
    map_done(&n->freed);
    n->freed = MAP_INIT;
    n->before = NULL;
    n->ledger = NULL;
    n->elsewhere = false;
    n->beyond = FULL_NONE;
}

void incremental_done(struct agent *a)
{
    forget(a->converge->incremental);
    after_done(&a->converge->incremental->after);
    buf_done(&a->converge->incremental->inputs);
    changed_objects_done(&a->converge->incremental->changed);
    free(a->converge->incremental);
}

/* --- noting changes --------------------------------------------------------------------------- */

void incremental_invalidate(struct agent *a, enum render_reason reason)
{
    if (!a->converge->incremental->beyond)
        a->converge->incremental->beyond = reason;
}

/* Whether the changed objects are and were only on other nodes, without effect on this one. */
static bool is_elsewhere(const struct agent *a, const struct change *c)
{
    for (size_t i = 0; i < c->ops_n; i++) {
        const struct op *op = &c->ops[i];
        const struct entry *e = intent_entry(a->intent, &op->object->id);
        if (op->type == OP_PUT ? !intent_is_elsewhere(a->intent, op->object, a->node) : !e)
            return false;
        for (size_t k = 0; e && k < e->revs_n; k++)
            if (e->revs[k]->type == OP_PUT &&
                !intent_is_elsewhere(a->intent, e->revs[k]->object, a->node))
                return false;
    }
    return true;
}

/* Whether the change is already noted. It is seen again with the ledger entry that grants it. */
static bool is_noted(const struct incremental *n, const struct change *c)
{
    size_t i = 0;
    while (n->before && i < c->ops_n && i < n->scope.changed_n &&
           ID_EQ(&c->ops[i].object->id, &n->scope.changed[i]))
        i++;
    return n->before && i == c->ops_n;
}

static void note(struct agent *a, const struct change *c)
{
    struct incremental *n = a->converge->incremental;
    if (n->beyond || is_noted(n, c))
        return;
    if (is_elsewhere(a, c)) {
        n->elsewhere = true;
        return;
    }
    n->beyond = n->before ? FULL_BATCH
                          : render_reason_of(
                                change_scope_find(a->intent, a->ledger, c, a->node, &n->scope));
    if (!n->beyond) {
        n->before = intent_of_scope(a->intent, &n->scope);
        n->ledger = ledger_part(a->ledger, &n->scope.ids);
    }
}

static void note_objects(struct agent *a, const struct change *c)
{
    for (const struct op *op = c->ops; op < c->ops + c->ops_n; op++)
        changed_objects_add(&a->converge->incremental->changed,
            (struct changed_object){op->object->id, op->object->kind});
}

void incremental_change(struct agent *a, const struct change *c)
{
    enum change_status is = ledger_change_status(a->ledger, c);
    note_objects(a, c);
    if (a->founded && (is == CHANGE_COMMITTED || is == CHANGE_PENDING))
        note(a, c);
    else
        incremental_invalidate(a, a->founded ? FULL_LEDGER : FULL_MEMBERSHIP);
}

void incremental_slot(struct agent *a, const struct slot *s, const struct change *c)
{
    if (c)
        note_objects(a, c);
    /* No verdict and nothing in the kernel depends on which port has claimed an address. */
    for (size_t i = 0; i < s->freed.n; i++)
        if (!port_claim_parse(&s->freed.v[i], &(struct port_claim){0}))
            map_set(&a->converge->incremental->freed, s->freed.v[i].holder.b, ID_BYTES, a);
    if (!a->founded || !s->granted || s->removals.n)
        incremental_invalidate(a, a->founded ? FULL_LEDGER : FULL_MEMBERSHIP);
    else if (!c || ledger_change_status(a->ledger, c) == CHANGE_COMMITTED)
        a->converge->incremental->elsewhere = true;
    else
        note(a, c);
}

static void inputs_read(struct agent *a, const struct netstate *part, struct buf *ret)
{
    buf_clear(ret);
    converge_inputs(a, part, ret);
}

/* Passes the scope to the reconciler. Takes ownership of `after`. */
static void begin(struct agent *a, struct intent *after, struct scope_render *v)
{
    struct incremental *n = a->converge->incremental;
    struct reconcile_incremental incremental = {.names = v->names,
        .is = v->desired,
        .actual = v->actual,
        .notes = v->notes_after,
        .objects = v->objects};
    link_scope_cut(converge_desired(a), &v->names, &incremental.was);
    inputs_read(a, &v->actual, &n->inputs);
    link_events_scope_begin(a, &incremental);
    n->compares = a->opt.compares;
    n->others_changed = false;
    n->live = v->notes_before.live || v->notes_after.live;
    a->converge->rendered_live |= v->notes_after.live;
    after_done(&n->after);
    n->after = (struct after){after, v->verdicts, v->after, v->notes_after};
    n->after.notes.v = mem_dup(v->notes_after.v, v->notes_after.n * sizeof(*v->notes_after.v));
    v->verdicts = (struct verdicts){0};
    v->after = (struct netstate){0};
    v->names = (struct link_names){0};
    v->desired = v->actual = (struct netstate){0};
    v->notes_after = (struct render_notes){0};
    v->objects = MAP_INIT;
    converge_feed(
        a, &(struct reconcile_event){.type = RE_INCREMENTAL, .incremental = &incremental});
    a->converge->stats.renders.applied[FULL_NONE]++;
    components_notify(a, (struct delta){INPUT_RENDERED, .actual = converge_last_actual(a),
                             .desired = converge_desired(a), .notes = converge_notes(a)});
}

/* Whether an object that has lost a claim still exists. Its deletion or edit may arrive later. */
static bool takes_away(const struct agent *a, const struct incremental *n)
{
    const void *id;
    bool takes = false;
    for (size_t i = 0; !takes && map_each(&n->freed, &i, &id, NULL, NULL);)
        takes = intent_get(a->intent, id) != NULL;
    return takes;
}

static enum render_reason noted_limit(const struct agent *a, const struct incremental *n)
{
    if (n->beyond)
        return n->beyond;
    if ((!n->before && !n->elsewhere) || takes_away(a, n))
        return FULL_LEDGER;
    /* The reason of a verdict may name an object of another node. */
    return n->elsewhere && a->verdicts->by_id.n ? FULL_NOT_ADMITTED : FULL_NONE;
}

/* The verdicts are renewed at once, so that states reflect the change before it is rendered. */
static void take_full_path(struct agent *a, enum render_reason reason)
{
    struct verdicts verdicts;
    admission_judge(a->intent, a->ledger, a->node, &verdicts);
    admission_done(a->verdicts);
    *a->verdicts = verdicts;
    a->converge->incremental->changed.all = true;
    converge_invalidate(a, reason);
}

static void take_scope(struct agent *a, struct scope_render *v)
{
    struct changed_objects *changed = &a->converge->incremental->changed;
    admission_renew(a->verdicts, &v->objects, &v->verdicts);
    for (size_t i = 0; i < changed->n; i++)
        changed->v[i].here = map_get(&v->objects, changed->v[i].id.b, ID_BYTES) != NULL;
}

void agent_intent_changed(struct agent *a)
{
    struct incremental *n = a->converge->incremental;
    struct scope_render scope = {0};
    bool was_amended = a->amended != NULL;
    a->generation++;
    converge_amend(a);
    if (was_amended || a->amended || confirmations_defer_rendering(a))
        incremental_invalidate(a, FULL_ROLLBACK);
    enum render_reason reason = noted_limit(a, n);
    struct intent *after = !reason && n->before ? intent_of_scope(a->intent, &n->scope) : NULL;
    if (after)
        reason = scope_render_open(a, n->before, n->ledger, after, a->ledger, true, &scope);
    forget(n);
    if (reason)
        take_full_path(a, reason);
    else if (after)
        take_scope(a, &scope);
    converge_wake(a);
    components_notify_objects(a, INPUT_CONFIG, &n->changed);
    if (after && !converge_render_is_due(a)) /* a component may have requested one just now */
        begin(a, after, &scope);
    else
        intent_free(after);
    scope_render_done(&scope);
}

void converge_reconfigure(struct agent *a, enum render_reason reason)
{
    incremental_invalidate(a, reason);
    agent_intent_changed(a);
}

/* --- the kernel ------------------------------------------------------------------------------- */

/* Whether the host's render inputs have changed since the render. */
static bool host_moved(struct agent *a, const struct netstate *part)
{
    struct incremental *n = a->converge->incremental;
    struct buf now = BUF_INIT;
    inputs_read(a, part, &now);
    bool same = now.n == n->inputs.n && memcmp(now.p, n->inputs.p, now.n) == 0;
    buf_done(&now);
    return !same;
}

/* Whether the scope still renders to the same result with the links' current state. */
static bool wants_the_same(struct agent *a, const struct netstate *part)
{
    const struct after *was = &a->converge->incremental->after;
    struct netstate desired;
    struct render_notes notes;
    converge_render_scope(a, was->in, a->ledger, &was->verdicts, part, &desired, &notes);
    link_scope_drop_host_rows(&desired);
    bool same = netstate_equal(&desired, &was->desired) && render_notes_equal(&notes, &was->notes);
    netstate_done(&desired);
    render_notes_done(&notes);
    return same;
}

/* more: objects outside the scope may be affected, so a full dump follows this change. */
static void answer(struct agent *a, struct netstate *part, bool more)
{
    struct converge *g = a->converge;
    components_notify(a, (struct delta){INPUT_KERNEL,
                             .before = reconcile_actual_in_scope(g->reconcile), .actual = part});
    foreign_links_renew(&g->foreign_links, reconcile_names(g->reconcile), part);
    g->fresh_actual = !more && !g->link_events.due;
    if (more)
        converge_feed(a, &(struct reconcile_event){.type = RE_KERNEL_CHANGED});
    converge_feed(a, &(struct reconcile_event){.type = RE_ACTUAL, .state = part});
}

int incremental_look(struct agent *a)
{
    struct incremental *n = a->converge->incremental;
    struct netstate part = {0};
    bool more = false;
    if (!reconcile_names(a->converge->reconcile))
        return 0;
    int r = converge_look(a, reconcile_names(a->converge->reconcile), &part, &more);
    bool moved = r == 0 && host_moved(a, &part);
    bool incremental = r == 0 && ((!moved && !n->live) || wants_the_same(a, &part));
    if (r == 0)
        link_events_scope_read(a, more);
    n->others_changed |= moved && link_events_scope_leaks(a, &part);
    if (incremental)
        answer(a, &part, n->others_changed);
    else if (r == 0)
        reconcile_widen(a->converge->reconcile);
    netstate_done(&part);
    return r < 0 ? r : incremental;
}

/* --- for tests -------------------------------------------------------------------------------- */

static void differs(const struct agent *a, const char *what_)
{
    fprintf(stderr, "%s: the incremental and the full path differ in their %s\n", a->node, what_);
    abort();
}

static void compare_states(const struct agent *a, const struct netstate *whole,
    const struct netstate *parts, const char *what_)
{
    struct plan plan;
    char text[KOP_TEXT];
    if (netstate_equal(whole, parts))
        return;
    plan_make(whole, parts, NULL, &plan);
    for (size_t i = 0; i < plan.n; i++)
        fprintf(stderr, "  %s (%s)\n", kop_format(&plan.v[i], text), plan.v[i].reason);
    differs(a, what_);
}

static void show_verdicts(const struct agent *a, const struct verdicts *v, const char *of)
{
    const void *id;
    void *p;
    for (size_t i = 0; map_each(&v->by_id, &i, &id, NULL, &p);) {
        const struct verdict *x = p;
        const struct object *o = intent_get(a->intent, id);
        fprintf(
            stderr, "  %s: %s: %s (%s)\n", of, o ? o->name : "?", x->reason.what, x->reason.why);
    }
}

static void compare_verdicts(const struct agent *a, const struct verdicts *whole)
{
    const void *id;
    void *p;
    if (whole->by_id.n != a->verdicts->by_id.n) {
        show_verdicts(a, whole, "full");
        show_verdicts(a, a->verdicts, "incremental");
        differs(a, "verdicts");
    }
    for (size_t i = 0; map_each(&whole->by_id, &i, &id, NULL, &p);) {
        const struct verdict *x = p, *y = map_get(&a->verdicts->by_id, id, ID_BYTES);
        if (!y || x->type != y->type || strcmp(x->reason.what, y->reason.what) != 0 ||
            strcmp(x->reason.why, y->reason.why) != 0)
            differs(a, "verdicts");
    }
}

/* The text of a note that repeats a verdict may be outdated; object_status shows the verdict's. */
static char *note_text(const struct agent *a, const struct render_note *n)
{
    bool has_verdict = admission_verdict(a->verdicts, &n->object) != NULL;
    return mem_printf("%s %d %d %s (%s)", ID_TEXT(&n->object), (int)n->outcome, (int)n->reason.code,
        has_verdict ? "" : n->reason.what, has_verdict ? "" : n->reason.why);
}

/* In any order: the incremental path appends the notes of its scope. */
static void compare_notes(const struct agent *a, const struct render_notes *full)
{
    const struct render_notes *incremental = converge_notes(a);
    struct map texts = MAP_INIT;
    if (full->n != incremental->n)
        differs(a, "number of notes");
    for (size_t i = 0; i < incremental->n; i++) {
        char *text = note_text(a, &incremental->v[i]);
        map_set_str(&texts, text, &incremental->v[i]);
        free(text);
    }
    for (size_t i = 0; i < full->n; i++) {
        char *text = note_text(a, &full->v[i]);
        if (!map_get_str(&texts, text)) {
            fprintf(stderr, "  only in the full render: %s\n", text);
            differs(a, "notes");
        }
        free(text);
    }
    map_done(&texts);
}

static void compare_render(struct agent *a, const struct netstate *actual)
{
    struct netstate desired;
    struct render_notes notes;
    struct verdicts verdicts;
    admission_judge(a->intent, a->ledger, a->node, &verdicts);
    compare_verdicts(a, &verdicts);
    converge_render(a, a->intent, a->ledger, &verdicts, actual, &desired, &notes);
    compare_states(a, &desired, converge_desired(a), "desired links");
    compare_notes(a, &notes);
    admission_done(&verdicts);
    netstate_done(&desired);
    render_notes_done(&notes);
}

void incremental_request_comparison(struct agent *a)
{
    a->converge->incremental->compares = true;
}

void incremental_compare(struct agent *a)
{
    struct incremental *n = a->converge->incremental;
    struct netstate dumped = {0};
    struct err e;
    if (!n->compares || !reconcile_is_still(a->converge->reconcile) ||
        components_report(a, COND_RENDER_PENDING))
        return;
    n->compares = false;
    /* Other programs may change a real kernel at any time, so a new dump of it proves nothing. */
    if (a->kernel->ops->fd(a->kernel) >= 0) {
        compare_render(a, converge_last_actual(a));
    } else if (a->kernel->ops->dump(a->kernel, false, &dumped, &e) == 0) {
        converge_disown(a, &dumped);
        compare_render(a, &dumped);
        compare_states(a, &dumped, converge_last_actual(a), "actual links");
        netstate_done(&dumped);
    }
}
