/* leave.c: a node leaves its cluster.
 *
 * Unless it is forced, it first waits until another member has its operators' changes, and other
 * nodes have its exits. It then
 * commits its own removal like that of any node, waits until a member has it (at most
 * time_to_tell), announces its departure, and erases its store, intent and identity. A node that
 * another has removed keeps these for inspection until it is told to leave. Either way it gives up
 * its exits, and the host keeps its own network (rollback/kept.h).
 *
 * An acceptor stays until its removal is decided and a majority of its successors know that. So
 * does a node that may have been appointed an acceptor by a ledger entry that it has not
 * received. */
#include "agent/membership/leave.h"

#include <stdlib.h>
#include <string.h>

#include "agent/cluster/catch_up.h"
#include "agent/cluster/change_log.h"
#include "agent/cluster/members.h"
#include "agent/cluster/quorum.h"
#include "agent/cluster/record.h"
#include "agent/cluster/self.h"
#include "agent/cluster/stream.h"
#include "agent/converge/converge.h"
#include "agent/converge/pause.h"
#include "agent/membership/node.h"
#include "agent/membership/removal.h"
#include "agent/peers/protocol.h"
#include "agent/requests/reply.h"
#include "agent/rollback/kept.h"
#include "agent/rollback/lockout.h"
#include "agent/tenant/exits.h"
#include "base/mem.h"
#include "base/yield.h"
#include "rules/admission.h"
#include "schema/action.h"

/* Whether the ledger goes on without this node, as far as its own removal is concerned. */
static bool has_handed_over(const struct agent *a)
{
    const struct acceptors *successors = &a->join.successors;
    size_t know = 0;
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        know += m->knows_us_out && (!successors->n || acceptors_place(successors, &m->is.id) >= 0);
    }
    if (successors->n)
        return know >= acceptors_majority(successors);
    return know || !agent_is_acceptor(a) || members_count(a->members) <= 1;
}

/* Whether a ledger entry that has not arrived could appoint this node an acceptor. None does while
 * a member reads only format 1. */
static bool may_be_named(const struct agent *a)
{
    for (size_t i = 0; !ledger_term(a->ledger)->slot && i < a->members->n; i++)
        if (!a->members->v[i]->is.removed && a->members->v[i]->format == 1)
            return false;
    size_t members = 1;
    for (size_t i = 0; i < a->members->n; i++) /* also those whose removal is not decided */
        members += !a->members->v[i]->is.slot &&
                   !ID_EQ(&a->members->v[i]->is.id, &a->identity.self);
    return acceptors_wanted(members) > 1;
}

/* --- erasing ---------------------------------------------------------------------------------- */

struct wipe {
    struct store_batch *b;
    enum store_table table;
    bool keeps_host;
};

static bool wipe_record(void *ctx, const void *key, size_t key_n, const void *value, size_t value_n)
{
    (void)value, (void)value_n;
    const struct wipe *w = ctx;
    if (!w->keeps_host || !record_is_of_host(w->table, key, key_n))
        store_delete(w->b, w->table, key, key_n);
    return true;
}

/* The store is erased. Only the kernel and the components of the host keep their state. */
static void forget_cluster(struct agent *a)
{
    struct err e = {0};
    agent_log(a, LOG_INFO, "this node has left its cluster; the host's network is unchanged");
    yield_forbid();
    components_leave(a);
    yield_allow();
    if (converge_start(a, &e) < 0)
        agent_log(a, LOG_ERROR, "cannot read the kernel's network state: %s (%s)", e.what, e.why);
}

/* Leaving has failed. A member remains one, and may be asked to leave again. */
static void stay(struct agent *a)
{
    struct err e = {0};
    a->join.leaving = false;
    a->join.until = TIME_NEVER;
    if (agent_removal_load(a, &e) < 0)
        agent_log(a, LOG_ERROR, "cannot read whether this node was removed: %s", e.what);
    converge_reconfigure(a, FULL_MEMBERSHIP);
}

/* Whether a remaining member has received this node's removal. */
static bool is_heard(const struct agent *a)
{
    for (size_t i = 0; a->gossip && i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (m->knows_us_out ||
            (!m->is.removed && m->state == MEMBER_ALIVE && gossip_in_sync(a->gossip, &m->is.id)))
            return true;
    }
    return false;
}

static void on_wiped(void *ctx, int result, const struct err *e)
{
    struct deferred_reply *x = ctx;
    struct agent *a = deferred_reply_agent(x);
    a->join.wiping = false;
    struct err failed = {0};
    if (result < 0) {
        err_set(&failed, (enum err_code) - result,
            what("cannot erase the cluster's data from the database"),
            e ? why("%s", e->what) : NULL, fix("free up disk space, then leave again"));
        if (!a->closing)
            stay(a);
        deferred_reply_fail(x, &failed);
        return;
    }
    struct value *v = value_map();
    value_set_text(v, "left", a->node);
    if (!has_handed_over(a))
        value_set_bool(v, "not_handed_over", true);
    if (a->join.announces && !is_heard(a))
        value_set_bool(v, "not_announced", true);
    if (!a->closing)
        forget_cluster(a);
    value_set(v, "kept", kept_value(a));
    deferred_reply_done(x, v);
}

static void on_flushed(void *ctx, int result, const struct err *failure)
{
    struct agent *a = deferred_reply_agent(ctx);
    struct store_batch b = {0};
    struct err e = failure ? *failure : (struct err){0};
    if (result == 0 && a->closing)
        result = err_set(&e, ERR_BUSY, what("the agent is shutting down"), NULL, NULL);
    for (int t = 0; result == 0 && t < STORE_TABLES; t++) {
        struct wipe w = {&b, (enum store_table)t, a->former.node != NULL};
        result = a->store->ops->each(a->store, w.table, NULL, 0, wipe_record, &w, &e);
    }
    if (result < 0) {
        store_batch_done(&b);
        on_wiped(ctx, result, &e);
        return;
    }
    agent_pause_put(a, &b);
    kept_put(a, &b);
    a->store->ops->commit(a->store, &b, on_wiped, ctx);
}

/* Completes `x` when the cluster's data is erased from the store. Records cannot be listed until
 * they are committed, so an empty commit first waits for those in progress. */
static void wipe(struct agent *a, struct deferred_reply *x)
{
    a->join.until = TIME_NEVER;
    a->join.deferred_reply = NULL;
    a->join.wiping = true;
    deferred_reply_is_committed(x);
    a->store->ops->commit(a->store, &(struct store_batch){0}, on_flushed, x);
}

/* --- leaving ---------------------------------------------------------------------------------- */

enum { HAND_OVER_MS = 7000 }; /* time for the others to replace a proposer that has died */

static void fail_hand_over(struct agent *a)
{
    struct deferred_reply *x = a->join.deferred_reply;
    struct err e;
    err_set(&e, ERR_UNREACHABLE,
        agent_is_acceptor(a) || a->removed
            ? what("%s is a voting node, and has not handed that role over yet", a->node)
            : what("%s may have been appointed a voting node, and is not released yet", a->node),
        why("too few other nodes have responded; the removal is stored and remains pending"),
        offer(fix("leave again when the other nodes are reachable; if you force it, they may lose "
                  "the quorum and have to remove %s as lost",
                  a->node),
            action_repeat("force")));
    a->join.deferred_reply = NULL;
    stay(a);
    deferred_reply_fail(x, &e);
}

static void removal_done(void *ctx, struct value *result)
{
    struct agent *a = ctx;
    value_free(result);
    a->join.leaving = true;
    a->join.began = a->join.until = agent_now(a);
    bool waits = may_be_named(a) && !(a->join.forced && !quorum_is_reached(a));
    if (!agent_is_acceptor(a) && !waits)
        agent_removal_own(a);
}

/* The record of the kept network is stored with the wipe. */
static void keep_network(struct agent *a)
{
    if (a->removed)
        return;
    kept_capture(a);
    a->removed = true;
    converge_reconfigure(a, FULL_MEMBERSHIP);
}

static void go_unannounced(struct agent *a)
{
    a->join.leaving = true;
    keep_network(a);
    a->join.until = agent_now(a);
    a->join.began = agent_now(a) - LEAVE_TELL_MS; /* skips the wait for other members */
}

static void removal_fail(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    struct agent *a = ctx;
    struct deferred_reply *x = a->join.deferred_reply;
    (void)warnings;
    /* The last acceptor of a ledger that the others have abandoned finds no successor. */
    if (x && a->join.forced && errs->v[0].code == ERR_IN_USE && quorum_is_split(a)) {
        go_unannounced(a);
        return;
    }
    a->join.deferred_reply = NULL;
    if (x)
        deferred_reply_fail(x, &errs->v[0]);
}

static void removal_begin(struct agent *a, const struct agent_node_ask *ask)
{
    struct agent_node_ask own = *ask;
    own.name = ID_TEXT(&a->identity.self); /* the name may mean another node */
    agent_node_remove(a, &own,
        &(struct agent_sink){
            .ctx = a, .event = sink_skips, .done = removal_done, .fail = removal_fail});
}

void agent_leave_done(struct agent *a)
{
    value_free(a->join.asked);
    a->join.asked = NULL;
}

/* Leaving erases the database, and ends a connectivity check without its rollback. */
static bool would_do_harm(const struct agent *a, struct err *ret)
{
    const struct history_row *row = agent_stream_unreplicated(a);
    if (row)
        err_set(ret, ERR_UNREACHABLE,
            what("no other node is known to have change %.8s of %s", ID_TEXT(&row->id), a->node),
            why("leaving erases this node's database, which may have the only copy"),
            offer(fix("leave again when another node is in sync, or export the configuration and "
                      "force it"),
                action_repeat("force")));
    else if (lockout_is_checking(a))
        err_set(ret, ERR_BUSY, what("%s is still checking a risky change", a->node),
            why("leaving would cancel its rollback, and the host could stay cut off"),
            offer(fix("leave when the check has ended, usually within a minute"),
                action_repeat("force")));
    return row || lockout_is_checking(a);
}

static void await_safety(struct agent *a)
{
    struct agent_join *j = &a->join;
    struct deferred_reply *x = j->deferred_reply;
    struct err e;
    bool harms = would_do_harm(a, &e);
    j->until = agent_now(a) + LEAVE_LOOK_MS;
    if ((exits_retire(a) || harms) && agent_now(a) < j->began + LEAVE_REPLICATE_MS)
        return;
    struct value *asked = j->asked;
    j->asked = NULL;
    j->until = TIME_NEVER;
    if (harms) {
        j->deferred_reply = NULL;
        deferred_reply_fail(x, &e);
    } else {
        removal_begin(a, &(struct agent_node_ask){.author = value_get_text(asked, "author"),
                             .message = value_get_text(asked, "message")});
    }
    value_free(asked);
}

/* After a change of address, the old TCP connection to a member has to time out first. */
static time_ms time_to_tell(const struct agent *a)
{
    for (size_t i = 0; a->join.announces && !a->join.forced && i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (!m->is.removed && m->state == MEMBER_ALIVE && !ID_EQ(&m->is.id, &a->identity.self))
            return LEAVE_TELL_ALIVE_MS;
    }
    return LEAVE_TELL_MS;
}

bool agent_leave_work(struct agent *a)
{
    struct agent_join *j = &a->join;
    if (j->until > agent_now(a) || !j->deferred_reply)
        return false;
    if (j->asked) {
        await_safety(a);
        return true;
    }
    bool handed = a->removed && (!j->successors.n || has_handed_over(a));
    if (!handed && !j->forced && agent_now(a) >= j->began + HAND_OVER_MS) {
        fail_hand_over(a);
        return true;
    }
    time_ms wait_ms = !handed ? HAND_OVER_MS : j->successors.n || is_heard(a) ? 0 : time_to_tell(a);
    if (agent_now(a) < j->began + wait_ms) {
        j->until = agent_now(a) + LEAVE_LOOK_MS;
        return true;
    }
    keep_network(a);
    (void)exits_withdraw(a);
    if (components_report(a, COND_COMMITTING)) {
        j->until = agent_now(a) + LEAVE_LOOK_MS;
        return true;
    }
    agent_gossip_event(a, &(struct gossip_event){.type = GE_LEAVE});
    wipe(a, j->deferred_reply);
    return true;
}

static int may_leave(
    const struct agent *a, const struct agent_node_ask *ask, bool alone, struct err *e)
{
    int r = agent_founded(a, e);
    if (r == 0 && (a->join.deferred_reply || a->join.leaving))
        r = err_set(e, ERR_BUSY, what("this node is already joining or leaving"), NULL, NULL);
    if (r < 0 || a->removed)
        return r;
    if (alone && !ask->force)
        return err_set(e, ERR_CONFIRM_NEEDED, what("%s is the only node of the cluster", a->node),
            why("leaving erases the only copy of the configuration"),
            offer(fix("export the configuration first if you want to keep it"),
                action_repeat("force")));

    return 0;
}

struct agent_task *agent_leave(
    void *ctx, const struct agent_node_ask *ask, const struct agent_sink *sink)
{
    struct agent *a = ctx;
    struct err e = {0};
    bool alone = members_count(a->members) <= 1;
    if (may_leave(a, ask, alone, &e) < 0)
        return sink_fail(sink, &e);
    struct deferred_reply *x = a->join.deferred_reply = deferred_reply_new(a, sink);
    a->join.forced = ask->force;
    a->join.announces = !alone && !a->removed;
    a->join.began = agent_now(a);
    /* An acceptor without a quorum cannot commit its removal, nor can a node without its data. */
    bool cannot_commit = agent_is_refilling(a) || (agent_is_acceptor(a) && !quorum_is_reached(a));
    if (alone || a->removed || (ask->force && cannot_commit)) {
        go_unannounced(a);
    } else if (!ask->force && (exits_retire(a) || would_do_harm(a, &e))) {
        a->join.asked = value_map();
        value_set_text(a->join.asked, "author", ask->author);
        value_set_text(a->join.asked, "message", ask->message);
        a->join.until = agent_now(a);
    } else {
        removal_begin(a, ask);
    }
    return a->join.deferred_reply ? deferred_reply_task(x) : NULL;
}
