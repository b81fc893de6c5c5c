/* confirm.c: see changes/confirm.h. Runs the timers, and makes a change for each step. */
#include "agent/changes/confirm.h"

#include <stdlib.h>

#include "agent/changes/job.h"
#include "agent/cluster/change_log.h"
#include "agent/cluster/members.h"
#include "agent/cluster/self.h"
#include "agent/draft/confirm_request.h"
#include "agent/draft/put_back.h"
#include "agent/host.h"
#include "agent/requests/remedies.h"
#include "agent/requests/reply.h"
#include "agent/requests/watch.h"
#include "agent/rollback/deferral.h"
#include "base/mem.h"
#include "schema/action.h"
#include "schema/err_value.h"

/* --- steps ------------------------------------------------------------------------------------ */

struct step { /* the request, while its job is queued */
    change_id of;
    enum confirm_action action;
    int64_t for_s;
    bool force, expired, dry;
    char *author, *message;
};

static void step_free(void *ctx)
{
    struct step *s = ctx;
    free(s->author);
    free(s->message);
    free(s);
}

static int step_check(
    const struct agent *a, const struct step *s, const struct confirmation *x, struct err *e)
{
    const char *id = ID_TEXT(&s->of);
    enum confirm_state state = confirmation_state(a, x);
    if (state == CONFIRM_VOID)
        return err_set(e, ERR_NOT_FOUND, what("change %.8s does not wait for confirmation", id),
            why("the change was made without a rollback timer, or was rejected"),
            offer(fix("to revert the change, undo it; the status lists the changes that wait for "
                      "confirmation"),
                action_call(NULL, "history.show", "change", what("%.8s", id)), remedy_status()));
    if (state == CONFIRM_CONFIRMED)
        return err_set(e, ERR_STALE, what("change %.8s is already confirmed", id),
            why("the confirmation stopped the rollback timer"),
            offer(fix("to revert the change, undo it"),
                action_call("undo-confirmed", "change.undo", "change", what("%.8s", id))));
    bool over = confirmation_until(x) <= agent_now(a);
    bool too_late = over && s->action != CONFIRM_BACK && !s->force;
    int r = too_late && state == CONFIRM_WAITING ? confirmation_may_expire(a, x, e) : 0;
    if (r < 0)
        return r;
    if (state == CONFIRM_PUT_BACK || too_late)
        return err_set(e, ERR_STALE,
            what("change %.8s %s rolled back", id, state == CONFIRM_PUT_BACK ? "was" : "is being"),
            why("the change was not confirmed in time"), fix("make the change again"));
    if (s->expired && !over)
        return err_set(e, ERR_STALE, what("the timer of change %.8s was extended", id), NULL, NULL);
    if (s->action == CONFIRM_PROLONG && x->for_s + s->for_s > CONFIRM_S_MAX)
        return err_set(e, ERR_LIMIT,
            what("the timer of change %.8s cannot be extended that far", id),
            why("a change can wait for at most %d hours", CONFIRM_S_MAX / 3600),
            offer(fix("choose a shorter time, or confirm the change or roll it back"),
                confirm_offer_keep(&s->of), confirm_offer_back(&s->of)));
    return 0;
}

static const char *step_text(const struct step *s, struct err_text *ret)
{
    const char *id = ID_TEXT(&s->of);
    if (s->message)
        return s->message;
    if (s->action == CONFIRM_KEEP)
        return err_text_format(ret, "change %.8s is confirmed", id);
    if (s->action == CONFIRM_PROLONG)
        return err_text_format(
            ret, "the timer of change %.8s is extended by %lld s", id, (long long)s->for_s);
    return err_text_format(
        ret, "change %.8s is rolled back%s", id, s->expired ? ": not confirmed in time" : "");
}

/* Records the data that other nodes need to decide between this confirmation and a concurrent
 * rollback. */
static int mark_keep(struct agent *a, const struct step *s, const struct confirmation *x,
    struct value *mark, struct err *e)
{
    struct change *c;
    int r = history_load(a, history_find(a->history, &x->change), &c, e);
    if (r < 0)
        return r;
    if (!s->force)
        value_set_bool(mark, "answered", true);
    if (confirmation_until(x) <= agent_now(a))
        value_set_bool(mark, "late", true);
    value_set(mark, "vnis", confirm_vnis(a, c, OP_PUT));
    change_free(c);
    return 0;
}

static int step_make(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    const struct step *s = ctx;
    const struct confirmation *x = confirmation_find(a, &s->of);
    struct words skipped = {0};
    struct err_text text, longer;
    (void)b;
    int r = step_check(a, s, x, e);
    if (r == 0 && s->action == CONFIRM_BACK)
        r = put_back_operations(a, x, confirmation_speaks_for_cluster(a), d->change, &skipped, e);
    if (r < 0)
        return r;
    struct value *mark = confirm_mark(d->change, s->action, &s->of);
    if (s->action == CONFIRM_KEEP && (r = mark_keep(a, s, x, mark, e)) < 0)
        return r;
    if (s->action == CONFIRM_PROLONG)
        value_set_int(mark, "for_s", x->for_s + s->for_s);
    if (s->expired)
        value_set_bool(mark, "expired", true);
    const char *message = step_text(s, &text);
    if (skipped.n) {
        const char *names = words_text(&skipped);
        message = err_text_format(&longer, "%.100s; not restored: %s", message, names);
        err_set(errs_add(&d->warnings), ERR_NAME_TAKEN, what("not restored: %s", names),
            why("another object now has a required name, VNI or tunnel, or the earlier revision is "
                "no longer available"),
            offer(fix("create these objects again; the history has their earlier settings"),
                action_call(NULL, "history.list", NULL, NULL)));
    }
    d->provisional = true; /* the quorum may be unreachable */
    r = draft_managed(a, d, s->author, message, e);
    if (r == 0 && s->action == CONFIRM_BACK && !s->dry)
        draft_managed_docs(a, d);
    return r;
}

/* The only waiting change; of several, the only one that this author made on this node. */
static int only_waiting(const struct agent *a, const char *author, change_id *ret, struct err *e)
{
    const struct confirmation *any = NULL, *own = NULL;
    struct words ids = {0};
    size_t n = 0, own_n = 0;
    for (size_t i = 0; i < a->confirmations->n; i++) {
        const struct confirmation *x = a->confirmations->v[i];
        if (confirmation_state(a, x) != CONFIRM_WAITING)
            continue;
        const struct history_row *row = history_find(a->history, &x->change);
        words_add(&ids, what("%.8s", ID_TEXT(&x->change)));
        any = x;
        n++;
        if (ID_EQ(&row->origin, &a->identity.self) && strcmp(row->author, author) == 0) {
            own = x;
            own_n++;
        }
    }
    if (!any)
        return err_set(e, ERR_NOT_FOUND, what("no change waits for confirmation"),
            why("no change was made with a rollback timer, or it is already confirmed or rolled "
                "back"),
            offer(fix("to revert an earlier change, undo it from the history"),
                action_call(NULL, "history.list", NULL, NULL)));
    if (n > 1 && own_n != 1)
        return err_set(e, ERR_USAGE, what("%zu changes wait for confirmation", n),
            why("their IDs are %s", words_text(&ids)),
            offer(fix("specify one of the changes by its ID"), remedy_status()));
    *ret = (own ? own : any)->change;
    return 0;
}

static int change_meant(
    struct agent *a, const struct agent_confirm_ask *ask, change_id *ret, struct err *e)
{
    const struct history_row *row = NULL;
    if (!ask->change)
        return only_waiting(a, ask->author, ret, e);
    int r = history_prefix(a, ask->change, &row, e);
    if (r == 0)
        *ret = row->id;
    return r;
}

struct agent_task *agent_confirm(
    void *ctx, const struct agent_confirm_ask *ask, const struct agent_sink *sink)
{
    struct agent *a = ctx;
    struct step s = {.action = ask->action, .for_s = ask->for_s, .force = ask->force};
    struct err e = {0};
    if (agent_is_member(a, &e) < 0 || change_meant(a, ask, &s.of, &e) < 0)
        return sink_fail(sink, &e);
    s.author = mem_strdup(ask->author);
    s.message = ask->message && ask->message[0] ? mem_strdup(ask->message) : NULL;
    struct step *queued = mem_dup(&s, sizeof(s));
    queued->dry = ask->dry;
    if (ask->dry)
        return job_with_summaries(job_plan(a, step_make, queued, step_free, sink), ask->details);
    if (s.action == CONFIRM_BACK || s.force)
        return job_make_awaited(a, step_make, queued, step_free, ask->timeout_ms, sink);
    /* Every node that runs the timer has to answer first (changes/preflight.c). */
    struct agent_node_ask how = {.yes = true, .wait = true, .timeout_ms = ask->timeout_ms};
    return job_make_judged(a, step_make, queued, step_free, &how, sink);
}

/* --- automatic steps -------------------------------------------------------------------------- */

static const char AUTHOR[] = "kard";

/* The nodes take turns, twice as many each time, so that a connected cluster makes one change and
 * not one for each node. */
static time_ms turn_ms(size_t place)
{
    time_ms ms = CONFIRM_TURN_MS;
    for (; place > 0; place /= 2)
        ms += CONFIRM_TURN_MS;
    return ms;
}

/* For work that another node has left undone, the reachable members take turns by their ids. */
static time_ms standby_ms(const struct agent *a)
{
    size_t place = 0;
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        place += member_is_reached(m) && ID_CMP(&m->is.id, &a->identity.self) < 0;
    }
    return CONFIRM_STANDBY_MS + turn_ms(place);
}

/* The affected nodes come first. A restarted node first waits for the changes that it has
 * missed. */
static time_ms put_back_at(const struct agent *a, const struct confirmation *x)
{
    const struct value *nodes = value_get(x->request, "nodes");
    int place = confirmation_place(x, "nodes", &a->identity.self);
    time_ms at = confirmation_until(x);
    if (members_count(a->members) == 1)
        return at;
    time_ms listen = at < a->started ? x->for_s * 1000 : 0;
    listen = listen < CONFIRM_LISTEN_MS_MIN ? CONFIRM_LISTEN_MS_MIN : listen;
    listen = listen > CONFIRM_LISTEN_MS ? CONFIRM_LISTEN_MS : listen;
    if (place >= 0)
        at += turn_ms((size_t)place);
    else
        at += turn_ms(value_is(nodes, VALUE_LIST) ? nodes->n : 0) + standby_ms(a);
    return x->stored && at < a->started + listen ? a->started + listen : at;
}

/* If the ledger refuses a rollback, the change is in effect again. Its timer then expires at once,
 * and the turns start over. */
static void expire_if_refused(struct agent *a, struct confirmation *x)
{
    size_t refusals = confirmation_refusals(a, x);
    if (refusals > x->refusals)
        x->began = agent_now(a) - x->for_s * 1000;
    x->refusals = refusals;
}

/* A rollback that cannot be stored must still reconnect the host. */
static void put_back_in_kernel(struct agent *a)
{
    for (size_t i = 0; i < a->confirmations->n; i++) {
        const struct confirmation *x = a->confirmations->v[i];
        struct err ignored;
        if (confirmation_state(a, x) != CONFIRM_WAITING || put_back_at(a, x) > agent_now(a) ||
            confirmation_may_expire(a, x, &ignored) < 0)
            continue;
        struct change *c = change_new();
        if (put_back_operations(a, x, true, c, NULL, &ignored) == 0)
            deferral_revert(a, c);
        change_free(c);
    }
}

static void own_done(void *ctx, struct value *result)
{
    struct agent *a = ctx;
    value_free(result);
    a->confirmations->working = false;
    a->confirmations->look_at = agent_now(a);
}

static void own_failed(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    struct agent *a = ctx;
    bool overtaken = errs->v[0].code == ERR_STALE;
    (void)warnings;
    if (!overtaken && !a->closing && !a->stopping)
        agent_log(a, LOG_ERROR, "cannot roll back an unconfirmed change: %s (%s)", errs->v[0].what,
            errs->v[0].why);
    a->confirmations->working = false;
    a->confirmations->unstored = errs->v[0].code == ERR_STORE_FULL ||
                                 errs->v[0].code == ERR_STORE_IO;
    a->confirmations->look_at = agent_now(a) + (overtaken ? 1 : CONFIRM_RETRY_MS);
}

static void own_start(struct agent *a, job_make_fn make, struct step *s)
{
    struct agent_sink sink = {.ctx = a, .event = sink_skips, .done = own_done, .fail = own_failed};
    a->confirmations->working = true;
    a->confirmations->stalled_at = agent_now(a) + CONFIRM_RETRY_MS;
    job_make(a, make, s, s ? step_free : NULL, &sink);
}

static int merge_draft(struct agent *a, struct draft *d, bool any_turn, struct err *e)
{
    const struct confirmation *x = put_back_merge(a, any_turn, d->change);
    if (!x)
        return 0;
    const char *id = ID_TEXT(&x->change);
    const char *message =
        confirmation_needs_reapply(a, x)
            ? what("change %.8s is reapplied: a node that missed its confirmation rolled it back",
                  id)
            : what("several nodes rolled back change %.8s; their edits are merged", id);
    struct value *mark = confirm_mark(d->change, CONFIRM_MERGE, &x->change);
    if (confirmation_state(a, x) == CONFIRM_PUT_BACK)
        value_set_bool(mark, "rolled_back", true);
    d->provisional = true;
    return draft_managed(a, d, AUTHOR, message, e);
}

static int merge_own_make(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    (void)b, (void)ctx;
    return merge_draft(a, d, false, e);
}

static int merge_any_make(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    (void)b, (void)ctx;
    return merge_draft(a, d, true, e);
}

static bool merge_is_due(struct agent *a, bool any_turn)
{
    struct change *c = change_new();
    bool due = put_back_merge(a, any_turn, c) != NULL;
    change_free(c);
    return due;
}

static void look_by(struct confirmations *l, time_ms at)
{
    l->look_at = at < l->look_at ? at : l->look_at;
}

/* The node whose turn it is merges at once; any other if that has not happened after a while. */
static void merge_work(struct agent *a)
{
    struct confirmations *l = a->confirmations;
    time_ms now = agent_now(a);
    if (!merge_is_due(a, true)) {
        l->repair_since = TIME_NEVER;
        return;
    }
    if (l->repair_since == TIME_NEVER)
        l->repair_since = now;
    bool own = merge_is_due(a, false);
    if (own || (now >= l->repair_since + standby_ms(a) && confirmation_speaks_for_cluster(a))) {
        l->repair_since = TIME_NEVER;
        own_start(a, own ? merge_own_make : merge_any_make, NULL);
    } else {
        look_by(l, now + CONFIRM_TURN_MS);
    }
}

static void tell(struct agent *a, struct confirmation *x, enum confirm_state state)
{
    if (state != CONFIRM_VOID && (state != x->told || x->for_s != x->told_for_s))
        watch_confirm(a, confirmation_value(a, x));
    x->told = state;
    x->told_for_s = x->for_s;
}

static void on_change(struct agent *a, const struct delta *d)
{
    (void)d;
    if (a->confirmations->n)
        a->confirmations->look_at = agent_now(a);
}

static time_ms confirm_deadline(const struct agent *a)
{
    const struct confirmations *l = a->confirmations;
    if (a->stopping)
        return TIME_NEVER;
    return l->unstored ? agent_now(a) : l->working ? l->stalled_at : l->look_at;
}

/* Returns a change that this node has to roll back now; NULL: none. */
static const struct confirmation *timers_look(struct agent *a)
{
    struct confirmations *l = a->confirmations;
    const struct confirmation *due = NULL;
    time_ms now = agent_now(a);
    bool reapplies = false;
    l->caught_up = l->caught_up || confirmation_in_sync(a);
    for (size_t i = 0; i < l->n; i++) {
        struct confirmation *x = l->v[i];
        enum confirm_state state = confirmation_state(a, x);
        struct err ignored;
        reapplies |= confirmation_needs_reapply(a, x);
        tell(a, x, state);
        if (state != CONFIRM_WAITING)
            continue;
        expire_if_refused(a, x);
        time_ms at = put_back_at(a, x);
        if (at > now)
            look_by(l, at);
        else if (confirmation_may_expire(a, x, &ignored) < 0)
            look_by(l, now + CONFIRM_TURN_MS);
        else if (!due || confirmation_until(x) < confirmation_until(due))
            due = x;
        if (a->opt.restored && !l->caught_up)
            look_by(l, now + CONFIRM_TURN_MS);
    }
    if (!reapplies)
        l->defer_until = 0;
    else if (l->defer_until > now)
        look_by(l, l->defer_until);
    return due;
}

static bool confirm_work(struct agent *a)
{
    struct confirmations *l = a->confirmations;
    if (confirm_deadline(a) > agent_now(a))
        return false;
    if (l->unstored || l->working) {
        if (l->unstored || components_report(a, COND_COMMITTING))
            put_back_in_kernel(a);
        l->unstored = false;
        l->stalled_at = agent_now(a) + CONFIRM_RETRY_MS;
        return true;
    }
    a->confirmations->look_at = TIME_NEVER;
    if (a->removed)
        return true;
    const struct confirmation *due = timers_look(a);
    if (due) {
        struct step s = {due->change, CONFIRM_BACK, .expired = true, .author = mem_strdup(AUTHOR)};
        own_start(a, step_make, mem_dup(&s, sizeof(s)));
    } else {
        merge_work(a);
    }
    return true;
}

static bool is_in_effect(const struct agent *a, const struct confirm_step *s)
{
    const struct history_row *row = history_find(a->history, &s->change);
    for (size_t i = 0; i < row->objects_n; i++) {
        const struct entry *entry = intent_entry(a->intent, &row->objects[i]);
        if (entry && entry->revs_n && ID_EQ(&entry->revs[0]->change, &s->change))
            return true;
    }
    return false;
}

/* A compacted confirmation cannot override the rollback of a node that was absent. */
static bool has_late_rollback(const struct agent *a, const struct confirmation *x, struct err *ret)
{
    const struct confirm_step *back = confirmation_step(a, x, CONFIRM_BACK);
    const struct history_row *request = history_find(a->history, &x->change);
    if (!back || !back->expired || !request || !request->remnant || !is_in_effect(a, back))
        return false;
    err_set(ret, ERR_STALE,
        what("%s has rolled back change %.8s, which may have been confirmed",
            members_name(a->members, &back->origin), ID_TEXT(&x->change)),
        why("the history was compacted before the rollback reached the other nodes"),
        offer(fix("undo the rollback if the change is wanted"),
            action_call(NULL, "change.undo", "change", what("%.8s", ID_TEXT(&back->change)))));
    return true;
}

static struct value *late_rollback_value(const struct agent *a)
{
    struct err e;
    for (size_t i = 0; i < a->confirmations->n; i++)
        if (has_late_rollback(a, a->confirmations->v[i], &e))
            return err_to_value(&e);
    return NULL;
}

static void confirm_checks(const struct agent *a, struct checks *l)
{
    struct err e;
    for (size_t i = 0; i < a->confirmations->n; i++)
        if (has_late_rollback(a, a->confirmations->v[i], &e))
            checks_add_err(l, "late rollback", CHECK_WARN, &e);
}

const struct component confirmations_component = {
    .state_bytes = sizeof(struct confirmations),
    .init = confirmations_init,
    .done = confirmations_clear,
    .runs = RUNS_ALWAYS,
    .work = confirm_work,
    .deadline = confirm_deadline,
    .inputs = INPUT_CONFIG,
    .changed = on_change,
    .status = {"late_rollback", late_rollback_value},
    .doctor = confirm_checks,
};
