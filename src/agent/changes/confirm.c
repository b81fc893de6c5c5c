/* confirm.c: see changes/confirm.h. Owns the timer and the changes that are steps. */
#include "agent/changes/confirm.h"

#include <stdlib.h>

#include "agent/change_log.h"
#include "agent/changes/affected_nodes.h"
#include "agent/changes/job.h"
#include "agent/changes/put_back.h"
#include "agent/members.h"
#include "agent/reply.h"
#include "base/mem.h"

/* --- the request ------------------------------------------------------------------------------ */

static void check_version(const struct member *m, struct errs *ret_old)
{
    if (m->fact && !value_get_bool(m->fact, "confirms", false))
        err_set(errs_add(ret_old), ERR_KERNEL_LACKS,
            what("kard on %s cannot put a change back by itself", m->name),
            why("its version knows no confirmation time: once cut off, it stays cut off"),
            fix("upgrade kar on %s, or accept that with --force", m->name));
}

/* Object id → VNI, of the overlays that the change deletes. */
static struct value *deleted_vnis(const struct agent *a, const struct change *c)
{
    struct value *vnis = value_map();
    for (size_t i = 0; i < c->ops_n; i++) {
        const object_id *id = &c->ops[i].object->id;
        if (c->ops[i].type == OP_DELETE && ledger_vni(a->ledger, id))
            value_set_int(vnis, ID_TEXT(id), ledger_vni(a->ledger, id));
    }
    return vnis;
}

struct value *confirm_request(
    const struct agent *a, const struct draft *d, int64_t for_s, struct errs *ret_old)
{
    struct node_names names = {0};
    struct value *v = value_map();
    struct value *nodes = value_set(v, "nodes", value_list());
    struct value *away = value_set(v, "away", value_list());
    value_set_text(v, "action", confirm_action_text(CONFIRM_REQUEST));
    value_set_int(v, "at", agent_wall(a));
    value_set_int(v, "for_s", for_s);
    value_set(v, "vnis", deleted_vnis(a, d->change));
    value_add(nodes, value_text(ID_TEXT(&a->is.self)));
    touched_others(a, d->change, d->after, &names);
    for (size_t i = 0; i < names.n; i++) {
        const struct member *m = members_named(a->members, names.v[i]);
        if (!m)
            continue;
        value_add(nodes, value_text(ID_TEXT(&m->is.id)));
        if (!member_is_reached(m))
            value_add(away, value_text(ID_TEXT(&m->is.id)));
        check_version(m, ret_old);
    }
    node_names_done(&names);
    return v;
}

/* --- steps ------------------------------------------------------------------------------------ */

struct step { /* what is asked for, until its turn comes */
    change_id of;
    enum confirm_action action;
    int64_t for_s;
    bool force, expired;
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
            why("it was made without a confirmation time, or refused"),
            fix("karctl status shows what waits"));
    if (state == CONFIRM_CONFIRMED)
        return err_set(e, ERR_STALE, what("change %.8s is confirmed already", id),
            why("its countdown has ended"), fix("to take it back: karctl undo %.8s", id));
    bool over = confirmation_until(x) <= agent_now(a);
    if (state == CONFIRM_PUT_BACK || (over && s->action != CONFIRM_BACK && !s->force))
        return err_set(e, ERR_STALE,
            what("change %.8s %s put back", id, state == CONFIRM_PUT_BACK ? "was" : "is being"),
            why("it was not confirmed in time"), fix("make the change again"));
    if (s->expired && !over)
        return err_set(e, ERR_STALE, what("change %.8s was prolonged", id), NULL, NULL);
    if (s->action == CONFIRM_PROLONG && x->for_s + s->for_s > CONFIRM_S_MAX)
        return err_set(e, ERR_LIMIT, what("change %.8s cannot wait that long", id),
            why("a change waits %d hours at most", CONFIRM_S_MAX / 3600),
            fix("karctl confirm, or: karctl confirm --put-back"));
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
        return err_text_format(ret, "change %.8s waits %lld s longer", id, (long long)s->for_s);
    return err_text_format(
        ret, "change %.8s is put back%s", id, s->expired ? ": not confirmed in time" : "");
}

static int step_make(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    const struct step *s = ctx;
    const struct confirmation *x = confirmation_find(a, &s->of);
    struct err_text text;
    (void)b;
    int r = step_check(a, s, x, e);
    if (r == 0 && s->action == CONFIRM_BACK)
        r = put_back_operations(a, x, d->change, e);
    if (r < 0)
        return r;
    struct value *mark = confirm_mark(d->change, s->action, &s->of);
    if (s->action == CONFIRM_PROLONG)
        value_set_int(mark, "for_s", x->for_s + s->for_s);
    if (s->expired)
        value_set_bool(mark, "expired", true);
    d->provisional = true; /* the ledger may be out of reach */
    r = draft_managed(a, d, s->author, step_text(s, &text), e);
    if (r == 0 && s->action == CONFIRM_BACK)
        draft_managed_docs(a, d);
    return r;
}

static int change_meant(struct agent *a, const char *prefix, change_id *ret, struct err *e)
{
    const struct confirmation *x = confirmation_waiting(a);
    const struct history_row *row = NULL;
    if (!prefix && !x)
        return err_set(e, ERR_NOT_FOUND, what("no change waits for confirmation"),
            why("none was made with --confirm, or it is confirmed or put back already"),
            fix("karctl history shows what became of it"));
    int r = prefix ? history_prefix(a->history, prefix, &row, e) : 0;
    if (r == 0)
        *ret = prefix ? row->id : x->change;
    return r;
}

struct agent_task *agent_confirm(
    void *ctx, const struct agent_confirm_ask *ask, const struct agent_sink *sink)
{
    struct agent *a = ctx;
    struct step s = {.action = ask->action, .for_s = ask->for_s, .force = ask->force};
    struct err e = {0};
    if (agent_is_member(a, &e) < 0 || change_meant(a, ask->change, &s.of, &e) < 0)
        return sink_fail(sink, &e);
    s.author = mem_strdup(ask->author);
    s.message = ask->message && ask->message[0] ? mem_strdup(ask->message) : NULL;
    struct step *queued = mem_dup(&s, sizeof(s));
    if (s.action == CONFIRM_BACK || s.force)
        return job_make_awaited(a, step_make, queued, step_free, ask->timeout_ms, sink);
    /* Every node that counts down has to answer first (changes/preflight.c). */
    struct agent_node_ask how = {.yes = true, .wait = true, .timeout_ms = ask->timeout_ms};
    return job_make_judged(a, step_make, queued, step_free, &how, sink);
}

/* --- what this node does by itself ------------------------------------------------------------ */

static const char AUTHOR[] = "kard";

/* The nodes take turns, twice as many each time, so that a connected cluster makes one change and
 * not one for each node. After a start the node first listens for what it has missed. */
static time_ms put_back_at(const struct agent *a, const struct confirmation *x)
{
    int place = confirmation_place(x, "nodes", &a->is.self);
    time_ms at = confirmation_until(x);
    if (place < 0)
        return TIME_NEVER;
    if (members_count(a->members) == 1)
        return at;
    time_ms listen = at < a->started ? x->for_s * 1000 : 0;
    listen = listen < CONFIRM_LISTEN_MS_MIN ? CONFIRM_LISTEN_MS_MIN : listen;
    listen = listen > CONFIRM_LISTEN_MS ? CONFIRM_LISTEN_MS : listen;
    for (at += CONFIRM_TURN_MS; place > 0; place /= 2)
        at += CONFIRM_TURN_MS;
    return x->stored && at < a->started + listen ? a->started + listen : at;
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
        agent_log(a, LOG_ERROR, "cannot put back an unconfirmed change: %s (%s)", errs->v[0].what,
            errs->v[0].why);
    a->confirmations->working = false;
    a->confirmations->look_at = agent_now(a) + (overtaken ? 1 : CONFIRM_RETRY_MS);
}

static void own_start(struct agent *a, job_make_fn make, struct step *s)
{
    struct agent_sink sink = {.ctx = a, .event = sink_skips, .done = own_done, .fail = own_failed};
    a->confirmations->working = true;
    job_make(a, make, s, s ? step_free : NULL, &sink);
}

static int merge_make(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    const struct confirmation *x = put_back_merge(a, d->change);
    (void)b, (void)ctx;
    if (!x)
        return 0;
    confirm_mark(d->change, CONFIRM_MERGE, &x->change);
    d->provisional = true;
    return draft_managed(a, d, AUTHOR,
        what("several nodes put change %.8s back: their edits are merged", ID_TEXT(&x->change)), e);
}

static bool merge_is_due(const struct agent *a)
{
    struct change *c = change_new();
    bool due = put_back_merge(a, c) != NULL;
    change_free(c);
    return due;
}

static void tell(struct agent *a, struct confirmation *x, enum confirm_state state)
{
    if (state != CONFIRM_VOID && (state != x->told || x->for_s != x->told_for_s))
        watch_confirm(a, confirmation_value(a, x));
    x->told = state;
    x->told_for_s = x->for_s;
}

void confirm_hears(struct agent *a, const struct agent_event *ev)
{
    (void)ev;
    if (a->confirmations->n)
        a->confirmations->look_at = agent_now(a);
}

time_ms confirm_deadline(const struct agent *a)
{
    return a->confirmations->working || a->stopping ? TIME_NEVER : a->confirmations->look_at;
}

bool confirm_work(struct agent *a)
{
    struct confirmations *l = a->confirmations;
    const struct confirmation *next = NULL;
    if (confirm_deadline(a) > agent_now(a))
        return false;
    l->look_at = TIME_NEVER;
    for (size_t i = 0; !a->removed && i < l->n; i++) {
        enum confirm_state state = confirmation_state(a, l->v[i]);
        time_ms at = state == CONFIRM_WAITING ? put_back_at(a, l->v[i]) : TIME_NEVER;
        tell(a, l->v[i], state);
        if (at < l->look_at) {
            l->look_at = at;
            next = l->v[i];
        }
    }
    if (next && l->look_at <= agent_now(a)) {
        struct step s = {next->change, CONFIRM_BACK, .expired = true, .author = mem_strdup(AUTHOR)};
        own_start(a, step_make, mem_dup(&s, sizeof(s)));
    } else if (!a->removed && merge_is_due(a)) {
        own_start(a, merge_make, NULL);
    }
    return true;
}
