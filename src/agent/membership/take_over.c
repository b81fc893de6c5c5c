/* take_over.c: an interface always has a program that configures it at boot.
 *
 *     take-over:  objects are applied ──► the manager is told
 *     release:    the manager's files are restored ──► objects are deleted ──► hand-back
 *
 * karctl takes these steps. Deleting an object may remove the address over which it was reached, so
 * the agent does the hand-back itself if karctl does not ask for it. */
#include "agent/membership/take_over.h"

#include <string.h>

#include "agent/cluster/confirmation.h"
#include "agent/cluster/self.h"
#include "agent/converge/converge.h"
#include "agent/host/dhcp.h"
#include "agent/host/root_helper.h"
#include "agent/overlay/vni_reuse.h"
#include "agent/requests/reply.h"
#include "agent/rollback/kept.h"
#include "agent/rollback/lockout.h"
#include "agent/rollback/recovery.h"
#include "agent/state.h"
#include "agent/status/object_state.h"
#include "intent/ifname.h"
#include "netcfg/host/maker.h"
#include "schema/action.h"

struct take_over {
    time_ms hand_back_at;
    struct deferred_reply *waiter; /* gets `result` when converge is idle; NULL: none */
    struct value *result;
};

enum { HAND_BACK_AFTER_MS = 60000, LINKS_MAX = 2048, MASTERS_MAX = 4 };

/* Accepts a contested object, since the manager itself may be the cause, and an unplugged cable. */
static int check_link(struct agent *a, const char *name, struct err *e)
{
    const struct netif *l = netstate_link(converge_desired(a), name);
    const struct object *o = ifname_nic(a->intent, a->node, name);
    struct object_status s;
    o = o || !l ? o : intent_get(a->intent, &l->owner);
    if (!l && (components_report(a, COND_AWAITS_MANAGER) || converge_render_is_due(a)))
        return err_set(e, ERR_BUSY, what("kar has not configured %s yet", name),
            why("after a boot it first waits for the host's network manager"),
            offer(fix("try again when the node has converged"),
                action_call(NULL, "status", NULL, NULL)));
    if (!l || !o)
        return err_set(e, ERR_NOT_FOUND, what("no object configures %s", name),
            why("the interface would stay down after a reboot"), fix("import the interface first"));
    object_status(a, o, &s);
    if (!object_state_is_settled(s.state) || object_state_cmp(s.state, OBJ_CONTESTED) > 0)
        return err_set(e, object_state_is_settled(s.state) ? ERR_BLOCKED : ERR_BUSY,
            what("the object of %s is %s", name, object_state_text(s.state)), s.reason.what,
            offer(fix("fix the object, then try again"), action_show(o)));
    const struct lease *lease = agent_dhcp_lease_of(a, o);
    if (object_is(o, "dhcp", a->node) && !(lease && lease->confirmed))
        return err_set(e, ERR_BUSY, what("kar has no DHCP lease for %s yet", name),
            why("the host would lose its address when the present lease expires"),
            fix("check that udhcpc is installed and that the DHCP server responds, then try "
                "again"));
    return 0;
}

/* kar alone will configure the links, so their configuration must be complete and permanent. */
static int check_ready(struct agent *a, const struct value *links, struct err *e)
{
    int r = agent_is_member(a, e);
    if (r < 0)
        return r;
    if (lockout_is_checking(a))
        return err_set(e, ERR_BUSY, what("this node is still verifying a risky change"),
            why("a rollback could leave the interfaces without any configuration"),
            fix("try again in a minute"));
    if (confirmation_waits_here(a))
        return err_set(e, ERR_BUSY, what("a change is waiting for its confirmation"),
            why("a rollback could leave the interfaces without any configuration"),
            offer(fix("confirm or roll back that change, then try again"),
                action_call(NULL, "status", NULL, NULL)));
    for (size_t i = 0; r == 0 && links && i < links->n; i++)
        r = check_link(a, links->v[i]->s, e);
    return r;
}

static bool has_address_of_others(const struct netstate *s, const struct netif *l)
{
    for (int depth = 0; l && depth < MASTERS_MAX; depth++) {
        ROWS_OF_LINK(s->addrs, i, l->name)
        {
            if (!netaddr_is_ours(&s->addrs.v[i]) && !ip_is_link_local(&s->addrs.v[i].prefix.ip))
                return true;
        }
        l = netstate_link(s, netif_name(l, NA_MASTER));
    }
    return false;
}

/* Adds the uplinks and bond members that kar already uses, and that have nothing to import. */
static void add_attached(struct agent *a, struct buf *request)
{
    const struct netstate *desired = converge_desired(a), *actual = converge_last_actual(a);
    struct host_files files = {0};
    struct made made;
    if (a->opt.host->files)
        a->opt.host->files(a->opt.host->ctx, &files);
    for (size_t i = 0; desired && actual && i < desired->links.n; i++) {
        const struct netif *want = &desired->links.v[i], *l = netstate_link(actual, want->name);
        if (!l || !want->borrowed || !netif_name(want, NA_MASTER)[0] || !ifname_valid(l->name) ||
            has_address_of_others(actual, l))
            continue;
        maker_find(&files, l, &made);
        if (made.only_sets)
            buf_printf(request, " link=%s", l->name);
    }
    host_files_done(&files);
}

static int add_links(const struct value *links, struct buf *request, struct err *e)
{
    if (links && links->n > LINKS_MAX)
        return err_set(e, ERR_LIMIT, what("there are too many interfaces"),
            why("the limit is %d", LINKS_MAX), NULL);
    for (size_t i = 0; links && i < links->n; i++) {
        if (!value_is(links->v[i], VALUE_TEXT) || !ifname_valid(links->v[i]->s))
            return err_set(e, ERR_NAME_INVALID, what("item %zu is not an interface name", i + 1),
                NULL, offer(fix("check the name of the interface"), action_nics(NULL)));
        buf_printf(request, " link=%s", links->v[i]->s);
    }
    return 0;
}

/* The caller gets the result once the kernel has converged. */
static void on_answer(struct agent *a, void *ctx, const struct value *result, const struct err *e)
{
    if (e) {
        deferred_reply_fail(ctx, e);
    } else if (converge_at_rest(a) || a->take_over->waiter) {
        deferred_reply_done(ctx, value_clone(result));
    } else {
        a->take_over->waiter = ctx;
        a->take_over->result = value_clone(result);
    }
}

static void take_over_stop(struct agent *a)
{
    struct deferred_reply *waiter = a->take_over->waiter;
    a->take_over->waiter = NULL;
    if (waiter)
        deferred_reply_done(waiter, a->take_over->result);
}

struct agent_task *agent_take_over(void *ctx, enum agent_take_over_step step,
    const struct value *links, const struct agent_sink *sink)
{
    static const char *const verbs[] = {
        [STEP_CHECK] = "take-over-check",
        [STEP_TAKE_OVER] = "take-over",
        [STEP_RELEASE] = "release",
        [STEP_HAND_BACK] = "hand-back",
    };
    struct agent *a = ctx;
    struct buf request = BUF_INIT;
    struct err e = {0};
    buf_add_str(&request, verbs[step]);
    int r = add_links(links, &request, &e);
    if (r == 0 && (step == STEP_TAKE_OVER || step == STEP_RELEASE) && agent_paused(a) &&
        !converge_is_alone(a))
        r = err_set(&e, ERR_PAUSED, what("this node is paused"), agent_paused(a)->what,
            &agent_paused(a)->fix);
    if (r == 0 && step == STEP_CHECK && links)
        add_attached(a, &request);
    if (r == 0 && step == STEP_TAKE_OVER)
        r = check_ready(a, links, &e);
    struct deferred_reply *deferred_reply = deferred_reply_new(a, sink);
    if (r == 0)
        r = helper_ask(a, buf_cstr(&request), on_answer, deferred_reply, &e);
    buf_done(&request);
    if (r < 0) {
        deferred_reply_fail(deferred_reply, &e);
        return NULL;
    }
    if (step == STEP_RELEASE)
        a->take_over->hand_back_at = agent_now(a) + HAND_BACK_AFTER_MS;
    return deferred_reply_task(deferred_reply);
}

static void on_released(void *ctx, int result, const struct err *e)
{
    struct agent *a = deferred_reply_agent(ctx);
    struct value *v = value_map();
    value_set(v, "kept", kept_value(a));
    on_answer(a, ctx, v, result < 0 ? e : NULL);
    value_free(v);
}

struct agent_task *agent_release_kept(
    void *ctx, const struct value *objects, const struct agent_sink *sink)
{
    struct agent *a = ctx;
    struct store_batch b = {0};
    struct err e = {0};
    if (a->kept->objects.n == 0) {
        sink->done(sink->ctx, value_map());
        return NULL;
    }
    if (helper_taken(a) || a->join.leaving) {
        err_set(&e, ERR_IN_USE, what("the host would have no network after a reboot"),
            why("kar has taken over interfaces, so the host's network manager no longer configures "
                "them"),
            fix("return these interfaces to the network manager first"));
        err_detail(&e, "taken-over-unused");
        if (a->join.leaving)
            err_set(&e, ERR_BUSY, what("this node is leaving its cluster"), NULL,
                fix("try again in a moment"));
        return sink_fail(sink, &e);
    }
    struct deferred_reply *reply = deferred_reply_new(a, sink);
    kept_release(a, objects, &b);
    deferred_reply_is_committed(reply);
    a->store->ops->commit(a->store, &b, on_released, reply);
    return deferred_reply_task(reply);
}

static void on_handed_back(
    struct agent *a, void *ctx, const struct value *result, const struct err *e)
{
    (void)ctx, (void)result;
    if (e && e->code != ERR_UNREACHABLE)
        agent_log(a, LOG_WARN,
            "released interfaces were not returned to the network manager: %s (%s)", e->what,
            e->why);
}

/* The hand-back completes a release whose caller went away, or that a crash interrupted:
 * hand_back_at is 0 after a start. With nothing released, the helper does nothing. */
static time_ms take_over_deadline(const struct agent *a)
{
    return helper_is_attached(a) && converge_at_rest(a) ? a->take_over->hand_back_at : TIME_NEVER;
}

static bool take_over_work(struct agent *a)
{
    time_ms due = take_over_deadline(a);
    if (converge_at_rest(a))
        take_over_stop(a);
    if (due == TIME_NEVER || due > agent_now(a))
        return false;
    a->take_over->hand_back_at = helper_ask(a, "hand-back", on_handed_back, NULL, NULL) < 0
                                     ? agent_now(a) + HAND_BACK_AFTER_MS
                                     : TIME_NEVER;
    return true;
}

int agent_accept_restore(void *ctx, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    int r = agent_is_member(a, e);
    if (r < 0)
        return r;
    *ret = value_map();
    bool tunnels_waited = vni_reuse_accept_restore(a);
    value_set_bool(
        *ret, "accepted", recovery_is_waiting(a) || recovery_is_marked(a) || tunnels_waited);
    recovery_finish(a);
    return 0;
}

/* Leaving ends all deferred replies. */
static void take_over_reset(struct agent *a)
{
    take_over_stop(a);
    helper_forget(a, on_answer);
}

const struct component take_over_component = {
    .state_bytes = sizeof(struct take_over),
    .stop = take_over_stop,
    .survives_leave = true,
    .reset = take_over_reset,
    .runs = RUNS_ALWAYS,
    .work = take_over_work,
    .deadline = take_over_deadline,
};
