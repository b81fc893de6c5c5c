/* converge.c: drives the reconciler, and carries out its actions on the kernel.
 *
 *     new intent   ──► admit, render ──► RE_DESIRED ──┐
 *     kernel event ──► relevant? RE_KERNEL_CHANGED ───┤
 *     timer        ──► RE_TIMER ──────────────────────┼──► reconcile_step ──► actions
 *     dump, results, journal durable ─────────────────┘         │
 *            ▲                                                  │
 *            └── RA_DUMP, RA_APPLY (a slice each), RA_JOURNAL ◄─┘
 *
 * Dumps and operations are queued in `due`, and run one per call of `work`, so that the event loop
 * stays responsive. All other actions run at once, in order. */
#include "agent/converge/converge.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/confirmation.h"
#include "agent/converge/converge_inner.h"
#include "agent/converge/devices.h"
#include "agent/converge/hostrows.h"
#include "agent/converge/incremental.h"
#include "agent/converge/pause.h"
#include "agent/converge/preflight_incoming.h"
#include "agent/converge/rebuild.h"
#include "agent/converge/repair_log.h"
#include "agent/state.h"
#include "base/be64.h"
#include "base/mem.h"
#include "base/point.h"
#include "base/yield.h"
#include "intent/kinds/vale.h"
#include "netcfg/nftables/part.h"
#include "netcfg/state/link_title.h"
#include "rules/admission.h"
#include "schema/codec/pack.h"
#include "schema/value.h"

enum {
    LONG_SLICED_PLAN_MS = 100,
    SLICE_PAUSE_MS = 4, /* lets the components after this one work */
};

/* --- the reconciler's actions ----------------------------------------------------------------- */

static void notify_state(struct agent *a, const struct reconcile_action *x)
{
    const struct object *o = intent_get(a->intent, &x->object);
    if (o && x->reason)
        err_use_link_titles(x->reason, converge_desired(a));
    if (o)
        components_notify(a,
            (struct delta){INPUT_RECONCILED, .object = o, .state = x->state, .reason = x->reason});
}

static void act(struct agent *a, const struct reconcile_action *x)
{
    struct converge *g = a->converge;
    switch (x->type) {
    case RA_DUMP:
    case RA_APPLY:
        VEC_PUSH(&g->due, *x);
        break;
    case RA_JOURNAL:
        components_notify(a, (struct delta){INPUT_PLAN, .plan = converge_pending(a)});
        journal_write(a, x->plan, x->loans);
        break;
    case RA_JOURNAL_CLEAR:
        journal_clear(a, x->loans);
        break;
    case RA_TIMER:
        g->timer = x->at;
        break;
    case RA_STATUS:
        notify_state(a, x);
        break;
    case RA_DRIFT:
        repair_log_add(a, &x->object, x->reason); /* stored with the journal of its plan */
        break;
    case RA_CONVERGED:
        break; /* INPUT_IDLE is used instead: it is also sent after failures */
    }
}

void converge_feed(struct agent *a, struct reconcile_event *ev)
{
    struct reconcile_actions acts = {0};
    reconcile_step(a->converge->reconcile, ev, agent_now(a), &acts);
    a->converge->quiet = false;
    for (size_t i = 0; i < acts.n; i++) {
        yield();
        act(a, &acts.v[i]);
    }
    reconcile_actions_done(&acts);
}

/* --- desired ---------------------------------------------------------------------------------- */

void converge_inputs(struct agent *a, const struct netstate *actual, struct buf *ret)
{
    struct render_host host = converge_host(a, actual);
    render_inputs(&host, reconcile_desired(a->converge->reconcile), ret);
}

/* FULL_NONE: the last render is still valid. Then only kar's own links have changed, and a repair
 * need not render 2,000 objects twice. */
static enum render_reason reason_to_render(struct agent *a, const struct netstate *actual)
{
    const struct converge *g = a->converge;
    struct buf now = BUF_INIT;
    if (g->stale || g->rendered_live || incremental_is_live(a))
        return g->stale ? g->stale : FULL_LIVE_STATE;
    converge_inputs(a, actual, &now);
    bool same = now.n > 0 && g->inputs.n == now.n && memcmp(g->inputs.p, now.p, now.n) == 0;
    buf_done(&now);
    return same ? FULL_NONE : FULL_HOST;
}

/* The desired state also depends on the kernel: an underlay's MTU, or whether a parent exists. So a
 * dump in which such inputs differ causes a new render. The reconciler ignores an equal result. */
static void render_again(struct agent *a, const struct netstate *actual)
{
    struct netstate desired = {0};
    struct render_notes notes = {0};
    if (!a->founded && !a->former.node) { /* an empty desired state would delete everything */
        a->converge->stale = FULL_NONE;
        return;
    }
    components_notify(a, (struct delta){INPUT_RENDERING, .actual = actual});
    enum render_reason reason = confirmations_defer_rendering(a) ? FULL_NONE
                                                                 : reason_to_render(a, actual);
    if (!reason)
        return;
    a->converge->stats.renders.applied[reason]++;
    a->converge->stale = FULL_NONE;
    incremental_rendered_all(a);
    incoming_preflight_run(a, actual);
    converge_render(a, a->intent, a->ledger, a->verdicts, actual, &desired, &notes);
    components_notify(a, (struct delta){INPUT_RENDERED, .all = true, .actual = actual,
                             .desired = &desired, .notes = &notes});
    a->converge->rendered_live = rebuild_mark(a, &desired) || notes.live;
    converge_feed(
        a, &(struct reconcile_event){.type = RE_DESIRED, .state = &desired, .notes = &notes});
    buf_clear(&a->converge->inputs);
    converge_inputs(a, actual, &a->converge->inputs);
    netstate_done(&desired);
    render_notes_done(&notes);
}

/* --- the kernel ------------------------------------------------------------------------------- */

static void watch_devices(struct agent *a)
{
    devices_watch(a, intent_in_effect(a), converge_node(a));
}

static void drain_events(struct agent *a)
{
    watch_devices(a);
    if (a->kernel->ops->events(a->kernel) != 0)
        link_events_note(a);
}

static int look_at(struct agent *a, const struct link_names *names, struct netstate *ret,
    bool *ret_more, struct err *e)
{
    const char **v = mem_alloc((names->n + 1) * sizeof(*v));
    for (size_t i = 0; i < names->n; i++)
        v[i] = names->v[i];
    a->converge->stats.looks++;
    int r = a->kernel->ops->look(a->kernel, v, names->n, ret, ret_more, e);
    free(v);
    return r;
}

int converge_look(
    struct agent *a, const struct link_names *names, struct netstate *ret, bool *ret_more)
{
    struct err e = {0};
    int r = look_at(a, names, ret, ret_more, &e);
    if (r < 0)
        agent_log(a, LOG_ERROR, "cannot read the kernel's network state: %s (%s)", e.what, e.why);
    converge_disown(a, ret);
    return r;
}

int converge_look_stats(
    struct agent *a, const struct link_names *names, struct netstate *ret, struct err *e)
{
    const struct kernel_ops *ops = a->kernel->ops;
    int r = look_at(a, names, ret, &(bool){0}, e);
    for (size_t i = 0; r == 0 && ops->counters && i < ret->links.n; i++) {
        struct link_counters counted = {0};
        if (ops->counters(a->kernel, ret->links.v[i].index, &counted, NULL) == 0 && counted.n == 1)
            ret->links.v[i].stats = counted.v[0].stats;
        free(counted.v);
    }
    return r;
}

static int look(struct agent *a, struct netstate *ret, struct err *e)
{
    struct err unwanted = {0};
    e = e ? e : &unwanted;
    a->converge->stats.dumps++;
    int r = a->kernel->ops->dump(a->kernel, false, ret, e);
    if (r == 0)
        converge_disown(a, ret);
    if (r < 0)
        agent_log(a, LOG_ERROR, "cannot read the kernel's network state: %s (%s)", e->what, e->why);
    return r;
}

/* false: the kernel could not be read, and the dump has to be retried. */
static bool do_dump(struct agent *a)
{
    struct netstate actual = {0};
    struct err e = {0};
    int incremental = incremental_look(a);
    if (incremental != 0)
        return incremental > 0;
    drain_events(a); /* they predate this dump */
    if (look(a, &actual, &e) < 0)
        return false;
    link_events_dumped(a);
    components_notify(a, (struct delta){INPUT_KERNEL, .all = true,
                             .before = converge_last_actual(a), .actual = &actual});
    render_again(a, &actual);
    a->converge->fresh_actual = true;
    foreign_links_done(&a->converge->foreign_links);
    foreign_links_of(&actual, &a->converge->foreign_links);
    converge_feed(a, &(struct reconcile_event){.type = RE_ACTUAL, .state = &actual});
    netstate_done(&actual);
    return true;
}

int converge_apply(struct agent *a, const struct plan *p, struct kop_result *ret_results)
{
    struct converge *g = a->converge;
    struct err e = {0};
    time_ms began = agent_now(a);
    components_notify(a, (struct delta){INPUT_OPERATIONS, .plan = p});
    int r = a->kernel->ops->apply(a->kernel, p->v, p->n, ret_results, &e);
    if (r < 0)
        agent_log(a, LOG_ERROR, "the netlink socket failed: %s (%s)", e.what, e.why);
    g->fresh_actual = false;
    g->applied_ms += agent_now(a) - began;
    g->stats.operations += p->n;
    g->stats.apply_ms += (uint64_t)(agent_now(a) - began);
    for (size_t i = 0; i < p->n; i++)
        g->stats.failures += r < 0 || ret_results[i].code < 0;
    return r;
}

static void do_apply(struct agent *a, const struct reconcile_action *x)
{
    struct kop_result *results = mem_alloc(x->n * sizeof(*results));
    time_ms began = agent_now(a);
    int r = converge_apply(a, &(struct plan){.v = x->plan->v + x->from, .n = x->n}, results);
    rebuild_applied(a, x->plan->v + x->from, x->n);
    POINT("plan-applied");
    converge_feed(
        a, &(struct reconcile_event){
               .type = RE_RESULTS, .code = r, .results = results, .took = agent_now(a) - began});
    free(results);
}

static bool may_be_slow(const struct kop *ops, size_t n)
{
    for (const struct kop *op = ops; op < ARRAY_END(ops, n); op++)
        if (kop_is_row(op) && kop_row_kind(op) == ROW_ELEMENT &&
            nft_set_of(&op->element)->flags & NFT_SWAPPABLE)
            return true;
    return false;
}

/* One slice of the kernel's work before this action. false: none was left. */
static bool do_slice(struct agent *a, const struct reconcile_action *x)
{
    struct converge *g = a->converge;
    const struct kop *ops = x->type == RA_APPLY ? x->plan->v + x->from : NULL;
    const size_t n = ops && may_be_slow(ops, x->n) ? x->n : 0;
    const time_ms began = agent_now(a);
    if (!a->kernel->ops->advance || (n == 0 && !g->is_advancing))
        return false;
    bool advanced = a->kernel->ops->advance(a->kernel, ops, n);
    g->is_advancing = advanced || n > 0;
    g->applied_ms += agent_now(a) - began;
    g->stats.apply_ms += (uint64_t)(agent_now(a) - began);
    return advanced;
}

static bool is_plan_long(const struct converge *g)
{
    return g->applied_ms >= (g->is_advancing ? LONG_SLICED_PLAN_MS : RECONCILE_SLICE_MS);
}

static bool do_due(struct agent *a)
{
    struct converge *g = a->converge;
    if (g->done == g->due.n || g->retry_at > agent_now(a))
        return false;
    struct reconcile_action x = g->due.v[g->done];
    g->retry_at = 0;
    if (is_plan_long(g) && (x.type == RA_APPLY || g->is_advancing) && failover_work(a))
        return true;
    if (do_slice(a, &x)) {
        g->resume_at = is_plan_long(g) ? agent_now(a) + SLICE_PAUSE_MS : 0;
        return true;
    }
    if (++g->done == g->due.n)
        g->done = g->due.n = 0;
    if (x.type == RA_APPLY) {
        do_apply(a, &x);
    } else if (!do_dump(a)) {
        g->retry_at = agent_now(a) + RECONCILE_RETRY_MS_MIN;
        VEC_PUSH(&g->due, x);
    }
    return true;
}

int converge_actual(struct agent *a, const struct netstate **ret, struct err *e)
{
    struct converge *g = a->converge;
    drain_events(a);
    link_events_work(a);
    if (g->fresh_actual) {
        *ret = reconcile_actual(g->reconcile);
        return 0;
    }
    struct netstate now = {0};
    int r = look(a, &now, e);
    if (r < 0)
        return r;
    netstate_done(&g->look);
    g->look = now;
    *ret = &g->look;
    return 0;
}

/* --- life cycle ------------------------------------------------------------------------------- */

void converge_kernel_changed(struct agent *a)
{
    a->converge->fresh_actual = false;
    converge_feed(a, &(struct reconcile_event){.type = RE_KERNEL_CHANGED});
}

void converge_look_again(struct agent *a, enum render_reason reason)
{
    converge_invalidate(a, reason);
    reconcile_widen(a->converge->reconcile);
    converge_kernel_changed(a);
}

int converge_start(struct agent *a, struct err *e)
{
    struct converge *g = a->converge;
    struct netstate actual = {0};
    struct startup startup = {&actual};
    converge_amend(a); /* kept objects may tune NICs */
    watch_devices(a);
    int r = look(a, &actual, e);
    if (r < 0)
        return r;
    struct borrowed loans = {0};
    forwarding_upgrade(a, &actual);
    borrowed_copy(&loans, &g->loans);
    if (a->founded) {
        admission_judge(a->intent, a->ledger, a->node, a->verdicts);
        incoming_preflight_start(a);
    }
    FOR_COMPONENTS (a, c, start)
        c->start(a, &startup);
    converge_amend(a);
    agent_pause_look(a);
    converge_feed(a, &(struct reconcile_event){.type = RE_START,
                         .undo = g->has_undo && !startup.skip_undo ? &g->undo : NULL,
                         .borrowed = &loans});
    converge_invalidate(a, FULL_START);
    render_again(a, &actual);
    borrowed_done(&loans);
    netstate_done(&actual);
    return 0;
}

static void converge_init(struct agent *a)
{
    *a->converge = (struct converge){
        .reconcile = reconcile_new(), .timer = TIME_NEVER, .clear_at = TIME_NEVER};
    incremental_make(a);
}

static void converge_done(struct agent *a)
{
    struct converge *g = a->converge;
    incremental_done(a);
    failover_forget(a);
    link_events_done(&g->link_events);
    reconcile_free(g->reconcile);
    free(g->due.v);
    borrowed_done(&g->loans);
    borrowed_done(&g->loans_new);
    borrowed_done(&g->loans_over);
    hostrows_done(&g->hostrows);
    hostrows_done(&g->hostrows_new);
    plan_done(&g->undo);
    map_done(&g->rebuilds);
    netstate_done(&g->look);
    foreign_links_done(&g->foreign_links);
    buf_done(&g->inputs);
}

/* Without a kept network, overridden settings stay as they are, and the next cluster takes them
 * for the host's own. */
static void converge_reset(struct agent *a)
{
    struct converge *g = a->converge;
    struct borrowed loans = {0};
    struct hostrows moved = {0};
    if (a->former.node) {
        borrowed_copy(&loans, &g->loans);
        hostrows_merge(&moved, &g->hostrows);
    }
    converge_done(a);
    converge_init(a);
    g->loans = loans;
    g->hostrows = moved;
    g->restored = true;
}

static bool converge_work(struct agent *a)
{
    struct converge *g = a->converge;
    if (a->removed && !converge_is_active(a)) {
        drain_events(a); /* or they would wake the loop again at once */
        g->quiet = g->restored = true;
        return false;
    }
    if (g->resume_at > agent_now(a))
        return false;
    if (do_due(a))
        return true;
    if (g->due.n == 0) { /* otherwise a read follows anyway */
        drain_events(a);
        if (link_events_work(a) && g->link_events.due)
            return true;
    }
    if (incremental_work(a))
        return true;
    if (g->stale && !confirmations_defer_rendering(a)) {
        const struct netstate *actual;
        struct err e = {0};
        reconcile_widen(g->reconcile); /* a full render ends the incremental path */
        if (converge_actual(a, &actual, &e) == 0) {
            render_again(a, actual);
            return true;
        }
        g->stale = FULL_NONE; /* already logged; the next kernel event renders again */
        buf_clear(&g->inputs);
    }
    if (journal_work(a))
        return true;
    if (g->timer <= agent_now(a)) {
        g->timer = TIME_NEVER;
        converge_feed(a, &(struct reconcile_event){.type = RE_TIMER});
        return true;
    }
    if (!g->quiet && converge_is_quiet(a) && g->rebuilds.n) {
        rebuild_rest(a);
        return true;
    }
    if (!g->quiet && converge_is_quiet(a)) {
        hostrows_rest(a);
        failover_forget(a);
        g->applied_ms = 0;
        netstate_done(&g->look); /* reconcile has a newer one */
        incremental_compare(a);
        g->quiet = true;
        g->restored = true;
        components_notify(a, (struct delta){INPUT_IDLE});
        return !g->quiet;
    }
    if (g->quiet)
        incremental_compare(a);
    return false;
}

static time_ms converge_deadline(const struct agent *a)
{
    const struct converge *g = a->converge;
    if (a->removed && !converge_is_active(a))
        return TIME_NEVER;
    if (g->resume_at > agent_now(a))
        return g->resume_at;
    time_ms next = g->clear_at < g->timer ? g->clear_at : g->timer;
    return g->due.n && g->retry_at < next ? g->retry_at : next;
}

static bool reports(const struct agent *a, enum condition c)
{
    return c == COND_COMMITTING && a->converge->waiting > 0;
}

const struct component converge_component = {
    .state_bytes = sizeof(struct converge),
    .init = converge_init,
    .load = journal_load,
    .done = converge_done,
    .survives_leave = true,
    .reset = converge_reset,
    .runs = RUNS_ALWAYS,
    .work = converge_work,
    .deadline = converge_deadline,
    .reports = reports,
};
