/* recovery.c: see rollback/recovery.h. META "restored" stays until the node has caught up. It holds
 * the id of the boot in which the kernel was built from the restored database, or "-". */
#include "agent/rollback/recovery.h"

#include <string.h>

#include "agent/cluster/catch_up.h"
#include "agent/cluster/confirmation.h"
#include "agent/cluster/members.h"
#include "agent/cluster/record.h"
#include "agent/cluster/stream.h"
#include "agent/converge/converge.h"
#include "agent/requests/remedies.h"
#include "agent/rollback/kept.h"
#include "schema/action.h"
#include "schema/err_value.h"

enum { LOOK_MS = 100 };

struct recovery {
    enum { WAITS_NOT, WAITS_JOINING, WAITS_RESTORED } waits;
    bool marked;     /* the store has META "restored" */
    bool built_here; /* with the id of this boot */
    time_ms look_at;
};

static int recovery_load(struct agent *a, struct err *e)
{
    struct buf boot = BUF_INIT;
    int r = a->store->ops->get(
        a->store, STORE_META, META_RESTORED, strlen(META_RESTORED), &boot, e);
    a->recovery->marked = r == 0;
    a->recovery->built_here = r == 0 && !a->opt.restored &&
                              strcmp(buf_cstr(&boot), agent_boot(a)) == 0;
    a->opt.restored |= r == 0;
    buf_done(&boot);
    return r == -ERR_NOT_FOUND ? 0 : r;
}

bool recovery_is_marked(const struct agent *a)
{
    return a->recovery->marked;
}

bool recovery_is_waiting(const struct agent *a)
{
    return a->recovery->waits != WAITS_NOT && a->founded && !a->removed;
}

/* --- inspecting the kernel -------------------------------------------------------------------- */

static bool is_configured(const struct netstate *s)
{
    bool is = false;
    for (size_t i = 0; i < s->links.n; i++)
        is |= s->links.v[i].ours;
    for (size_t i = 0; i < s->addrs.n; i++)
        is |= s->addrs.v[i].proto == NET_PROTO;
    for (size_t i = 0; i < s->routes.n; i++)
        is |= s->routes.v[i].proto == NET_PROTO;
    for (size_t i = 0; i < s->discards.n; i++)
        is |= s->discards.v[i].proto == NET_PROTO;
    for (size_t i = 0; i < s->rules.n; i++)
        is |= s->rules.v[i].proto == NET_PROTO;
    return is;
}

/* A change is stored before it is applied, so such a link shows that the database is old. */
static bool has_unknown_link(const struct agent *a, const struct netstate *s)
{
    for (size_t i = 0; s && i < s->links.n; i++) {
        const struct netif *l = &s->links.v[i];
        if (l->ours && l->kind != LINK_WIREGUARD && !ID_IS_ZERO(&l->owner) &&
            !intent_entry(a->intent, &l->owner) && !kept_has(a, &l->owner))
            return true;
    }
    return false;
}

static void recovery_start(struct agent *a, struct startup *s)
{
    const struct netstate *actual = s->actual;
    struct recovery *x = a->recovery;
    struct store_batch b = {0};
    if (!a->founded)
        return;
    if (!is_configured(actual)) {
        if (x->marked && agent_boot(a)[0])
            meta_put(&b, META_RESTORED, agent_boot(a), strlen(agent_boot(a)));
        converge_store_note(a, &b);
    } else if (a->join.told) {
        x->waits = WAITS_JOINING;
    } else if ((a->opt.restored && !x->built_here) ||
               (members_count(a->members) > 1 && has_unknown_link(a, actual))) {
        x->waits = WAITS_RESTORED;
        agent_log(a, LOG_NOTE,
            "the database may be older than the running network, which is left unchanged until "
            "this node has caught up");
    }
    s->skip_undo |= recovery_is_waiting(a);
}

void recovery_join(struct agent *a, bool caught_up)
{
    a->recovery->waits = caught_up ? WAITS_NOT : WAITS_JOINING;
}

/* --- ending the wait -------------------------------------------------------------------------- */

/* The member that is in sync with this node may have been restored as well. */
static bool has_caught_up(struct agent *a)
{
    if (a->join.told || a->join.waiter || !agent_stream_was_in_sync(a) || catch_up_of(a).behind)
        return false;
    const struct stream_poll p = agent_stream_poll(a);
    return a->recovery->waits != WAITS_RESTORED || p.same == p.others ||
           !has_unknown_link(a, converge_last_actual(a));
}

static bool matches_kernel(const struct agent *a)
{
    return converge_at_rest(a) && converge_pending(a)->n == 0 &&
           !confirmations_defer_rendering(a) && !components_report(a, COND_BACK_END_DIFFERS);
}

static void end_wait(struct agent *a)
{
    if (a->recovery->waits == WAITS_NOT)
        return;
    a->recovery->waits = WAITS_NOT;
    converge_reconfigure(a, FULL_RECOVERY);
}

void recovery_finish(struct agent *a)
{
    struct store_batch b = {0};
    if (a->recovery->marked)
        store_delete(&b, STORE_META, META_RESTORED, strlen(META_RESTORED));
    converge_store_note(a, &b);
    a->recovery->marked = false;
    end_wait(a);
}

static bool recovery_work(struct agent *a)
{
    struct recovery *x = a->recovery;
    if ((!x->marked && !recovery_is_waiting(a)) || x->look_at > agent_now(a))
        return false;
    x->look_at = agent_now(a) + LOOK_MS;
    if (has_caught_up(a) || (x->waits == WAITS_NOT && members_count(a->members) <= 1))
        recovery_finish(a);
    else if (x->waits == WAITS_RESTORED && matches_kernel(a))
        end_wait(a);
    return true;
}

static time_ms recovery_deadline(const struct agent *a)
{
    return recovery_is_waiting(a) ? a->recovery->look_at : TIME_NEVER;
}

/* Whether the node waits because its database was restored, and the reason to show. */
static bool recovery_explain(const struct agent *a, struct err *ret_reason)
{
    if (!recovery_is_waiting(a) || a->recovery->waits != WAITS_RESTORED)
        return false;
    err_set(ret_reason, ERR_BUSY,
        what("the database of %s is older than its running network", a->node),
        why("applying it could unplug newer guests, so the kernel is left unchanged until the node "
            "has caught up with the others"),
        offer(fix("make the other nodes reachable; if none is left, check what would change, and "
                  "accept the database on %s",
                  a->node),
            action_call(NULL, "drift.list", "node", a->node)));
    err_detail(ret_reason, "restored");
    return true;
}

static bool recovery_pauses(const struct agent *a, struct err *ret_reason)
{
    if (recovery_is_waiting(a) && !recovery_explain(a, ret_reason))
        err_set(ret_reason, ERR_BUSY, what("this node is catching up with the cluster"), NULL,
            offer(fix("wait until this node has caught up"), remedy_status()));
    return recovery_is_waiting(a);
}

static struct value *recovery_value(const struct agent *a)
{
    struct err e;
    return recovery_explain(a, &e) ? err_to_value(&e) : NULL;
}

static void recovery_checks(const struct agent *a, struct checks *l)
{
    struct err e;
    if (recovery_explain(a, &e))
        checks_add_err(l, "restored", CHECK_WARN, &e);
}

METRIC(awaiting_sync, gauge, "", "1 while a restored or joining node leaves its kernel unchanged.");

static void sample(struct agent *a, struct exposition *x)
{
    exposition_add(x, M_awaiting_sync, recovery_is_waiting(a), NULL);
}

const struct component recovery_component = {
    .state_bytes = sizeof(struct recovery),
    .load = recovery_load,
    .start = recovery_start,
    .runs = RUNS_PAUSED | RUNS_REMOVED,
    .work = recovery_work,
    .deadline = recovery_deadline,
    .pauses = recovery_pauses,
    .status = {"restored", recovery_value},
    .doctor = recovery_checks,
    .metrics = METRIC_LIST(M_awaiting_sync),
    .sample = sample,
};
