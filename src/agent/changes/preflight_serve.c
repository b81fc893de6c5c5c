/* preflight_serve.c: validates a draft on this node, for a local job or for another node.
 *
 *   request ──► has the requester's changes, and is idle ──► forks ──► live kernel ──► response
 *     │                     │ after 2 s: need not be idle
 *     └─ malformed          └─► still lacks them: ERR_BUSY
 *
 * Nothing is modified. The change is unsigned, and only its origin may request its validation. */
#include <stdlib.h>
#include <string.h>

#include "agent/changes/plan_summary.h"
#include "agent/changes/preflight.h"
#include "agent/cluster/change_log.h"
#include "agent/cluster/self.h"
#include "agent/converge/converge.h"
#include "agent/draft/checks/arp_check.h"
#include "agent/probe/reachability.h"
#include "agent/requests/reply.h"
#include "api/method.h"
#include "base/base64.h"
#include "base/mem.h"
#include "base/point.h"

/* --- local validation ------------------------------------------------------------------------- */

static void node_look(struct node_check *x)
{
    if (x->far || x->arp)
        return;
    x->over = true;
    if (x->done)
        x->done(x->ctx);
}

static void on_far_ends(void *ctx)
{
    struct node_check *x = ctx;
    x->far = NULL;
    node_look(x);
}

static void on_addresses(void *ctx)
{
    struct node_check *x = ctx;
    x->arp = NULL;
    node_look(x);
}

/* Probes whether the remote endpoints of new tunnels answer, and whether new addresses are in
 * use. */
static void packets_send(struct node_check *x)
{
    const struct change *c = x->draft->change;
    const struct netstate *actual;
    struct err e;
    if (converge_actual(x->agent, &actual, &e) < 0)
        return; /* a second read; draft_kernel reports failures of the first */
    x->far = far_check_start(x->agent, x->draft->after, c->ops, c->ops_n, actual, x->force,
        &x->errs, &x->warnings, on_far_ends, x);
    x->arp = arp_check_start(x->agent, x->draft, actual, &x->warnings, on_addresses, x);
}

void check_node_start(struct agent *a, struct draft *draft, bool force, struct node_check *x,
    void (*done)(void *ctx), void *ctx)
{
    *x = (struct node_check){.agent = a, .draft = draft, .force = force, .done = done, .ctx = ctx};
    draft->forced = force;
    if (draft_kernel(a, draft) == 0)
        packets_send(x);
    node_look(x);
}

void check_node_forget(struct node_check *x)
{
    far_check_forget(x->far);
    arp_check_forget(x->arp);
    errs_done(&x->errs);
    errs_done(&x->warnings);
    *x = (struct node_check){0};
}

/* --- recent changes --------------------------------------------------------------------------- */

void check_accepted(struct agent *a, const change_id *id)
{
    struct checking *g = a->checking;
    g->recent[g->recent_n++ % CHECK_RECENT_MAX] = *id;
}

/* --- one request ------------------------------------------------------------------------------ */

struct served_check {
    struct deferred_reply *deferred_reply;
    struct served_check *next, **link; /* of a->checking->served */
    change_id recent[CHECK_RECENT_MAX];
    size_t recent_n;
    uint64_t slot;
    bool force, summary, judging;
    time_ms until;
    uint64_t generation; /* of the agent, when `known` was last computed */
    bool known;          /* the requester's recent changes and ledger entries have arrived */
    struct draft draft;
    struct value *vms; /* of the ports that it asks about */
    struct node_check check;
};

static void served_free(struct served_check *x)
{
    struct agent *a = deferred_reply_agent(x->deferred_reply);
    *x->link = x->next;
    if (x->next)
        x->next->link = x->link;
    a->checking->served_n--;
    a->checking->judging -= x->judging;
    check_node_forget(&x->check);
    draft_done(&x->draft);
    value_free(x->vms);
    free(x);
}

static int parse_change(const struct value *texts, struct change **ret, struct err *e)
{
    struct buf bytes = BUF_INIT;
    int r = 0;
    for (size_t i = 0; r == 0 && i < texts->n; i++) {
        if (!value_is(texts->v[i], VALUE_TEXT) ||
            base64_decode(texts->v[i]->s, texts->v[i]->s_n, &bytes) < 0)
            r = err_set(
                e, ERR_SYNTAX, what("a part of the change is not valid base64"), NULL, NULL);
        else if (bytes.n > CHANGE_BYTES_MAX)
            r = err_set(e, ERR_LIMIT,
                what("the change is larger than %d MiB", CHANGE_BYTES_MAX >> 20), NULL, NULL);
    }
    if (r == 0)
        r = change_decode(bytes.p, bytes.n, ret, e);
    buf_done(&bytes);
    return r;
}

static int parse_recent(const struct value *list, struct served_check *x, struct err *e)
{
    for (size_t i = 0; list && i < list->n && i < CHECK_RECENT_MAX; i++) {
        change_id *id = &x->recent[x->recent_n++];
        if (!value_is(list->v[i], VALUE_TEXT) ||
            hex_decode(list->v[i]->s, id->b, sizeof(id->b)) < 0)
            return err_set(e, ERR_SYNTAX, what("recent contains an invalid change ID"), NULL, NULL);
    }
    return 0;
}

static int may_ask(
    const struct agent *a, const struct agent_check_ask *ask, const struct change *c, struct err *e)
{
    if (ID_EQ(&c->origin, ask->from) && ID_EQ(&c->cluster, &a->identity.cluster))
        return 0;
    return err_set(
        e, ERR_DENIED, what("only the origin of a change may request its validation"), NULL, NULL);
}

struct agent_task *agent_change_check(
    void *ctx, const struct agent_check_ask *ask, const struct agent_sink *sink)
{
    struct agent *a = ctx;
    struct checking *g = a->checking;
    struct served_check *x = MEM_NEW(struct served_check);
    struct err e = {0};
    int r = agent_is_member(a, &e);
    if (r == 0 && g->served_n >= CHECK_SERVED_MAX)
        r = err_set(&e, ERR_BUSY,
            what("%s is already validating %d changes", a->node, CHECK_SERVED_MAX), NULL,
            fix("try again in a moment"));
    if (r == 0)
        r = parse_recent(ask->recent, x, &e);
    if (r == 0)
        r = parse_change(ask->change, &x->draft.change, &e);
    if (r == 0)
        r = may_ask(a, ask, x->draft.change, &e);
    if (r < 0) {
        change_free(x->draft.change);
        free(x);
        return sink_fail(sink, &e);
    }
    x->slot = ask->slot;
    x->vms = guests_here(a, ask->ports);
    x->force = ask->force;
    x->summary = ask->summary;
    x->until = agent_now(a) + CHECK_KNOWN_MS;
    x->generation = a->generation - 1;
    x->deferred_reply = deferred_reply_new(a, sink);
    for (x->link = &g->served; *x->link;) /* append */
        x->link = &(*x->link)->next;
    *x->link = x;
    g->served_n++;
    POINT("check-heard");
    return deferred_reply_task(x->deferred_reply);
}

/* --- validation ------------------------------------------------------------------------------- */

static bool knows_all(const struct agent *a, struct served_check *x)
{
    if (x->known || x->generation == a->generation)
        return x->known;
    x->generation = a->generation;
    for (size_t i = 0; i < x->recent_n; i++)
        if (!history_find(a->history, &x->recent[i]))
            return false;
    return x->known = ledger_last(a->ledger) >= x->slot;
}

static void on_judged(void *ctx)
{
    struct served_check *x = ctx;
    struct draft *d = &x->draft;
    struct value *v = value_map();
    for (size_t i = 0; i < x->check.errs.n; i++)
        *errs_add(&d->errs) = x->check.errs.v[i];
    for (size_t i = 0; i < x->check.warnings.n; i++)
        *errs_add(&d->warnings) = x->check.warnings.v[i];
    value_set(v, "vms", x->vms->n ? value_clone(x->vms) : NULL);
    if (x->summary)
        plan_summarize(d->node);
    value_set(v, "node", d->node ? value_clone(d->node) : value_map());
    value_set(v, "errors", errs_to_value(&d->errs));
    value_set(v, "warnings", errs_to_value(&d->warnings));
    struct deferred_reply *deferred_reply = x->deferred_reply;
    served_free(x);
    deferred_reply_done(deferred_reply, v);
    POINT("check-answered");
}

static void judge(struct agent *a, struct served_check *x)
{
    struct err e;
    if (!x->known) {
        struct deferred_reply *deferred_reply = x->deferred_reply;
        err_set(&e, ERR_BUSY, what("%s has not received the preceding changes yet", a->node),
            why("the node waited %d s for them", CHECK_KNOWN_MS / 1000),
            fix("try again in a moment"));
        served_free(x);
        deferred_reply_fail(deferred_reply, &e);
        return;
    }
    x->judging = true;
    a->checking->judging++;
    if (draft_take(a, &x->draft) < 0)
        on_judged(x);
    else
        check_node_start(a, &x->draft, x->force, &x->check, on_judged, x);
}

/* Waits for converge: a VLAN that has just arrived must exist before a tunnel over it is
 * validated. */
static bool is_due(const struct agent *a, struct served_check *x)
{
    bool known = knows_all(a, x), over = x->until <= agent_now(a);
    if (x->judging || (known && a->checking->judging >= CHECK_JUDGING_MAX))
        return false;
    return over || (known && converge_at_rest(a));
}

static bool check_serve_work(struct agent *a)
{
    for (struct served_check *x = a->checking->served; x; x = x->next) {
        if (!is_due(a, x))
            continue;
        judge(a, x);
        return true;
    }
    return false;
}

/* An overdue request that waits because of CHECK_JUDGING_MAX needs no timer. */
static time_ms check_serve_deadline(const struct agent *a)
{
    time_ms at = TIME_NEVER, now = agent_now(a);
    for (const struct served_check *x = a->checking->served; x; x = x->next)
        if (!x->judging && x->until > now && x->until < at)
            at = x->until;
    return at;
}

/* requests/reply.c answers their deferred replies. */
static void check_serve_done(struct agent *a)
{
    while (a->checking->served)
        served_free(a->checking->served);
}

const struct component checking_component = {
    .state_bytes = sizeof(struct checking),
    .stop = check_serve_done,
    .done = checking_done,
    .runs = RUNS_ALWAYS,
    .work = check_serve_work,
    .deadline = check_serve_deadline,
};
