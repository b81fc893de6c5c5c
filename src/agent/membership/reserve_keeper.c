/* reserve_keeper.c: keeps this node's address reserves at their size (intent/ledger/reserve.h).
 *
 * It releases addresses that a port or a load balancer names or that a nearly full subnet needs,
 * and asks for a reserve where the node has none, as after a join. Both are changes of this node
 * without an object. */
#include <stdlib.h>

#include "agent/changes/job.h"
#include "agent/cluster/quorum.h"
#include "agent/cluster/self.h"
#include "agent/ledger/own_reserve.h"
#include "agent/requests/reply.h"
#include "agent/state.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/kinds/router_balancer.h"

enum {
    SOON_MS = 100,     /* delay that coalesces changes */
    STANDBY_MS = 1000, /* while there is no quorum, or the reserve is not known */
    RETRY_MS = 8000,   /* after a change that failed */
};

/* The inputs that decide whether the ledger can fill a reserve. */
struct request {
    uint32_t used, size, own, all;
};

struct reserve_keeper {
    bool busy; /* a job is under way */
    time_ms due, not_before;
    struct map asked; /* overlay id → its last request, which is not repeated */
};

static void reserve_keeper_init(struct agent *a)
{
    a->reserve_keeper->due = TIME_NEVER;
}

static void forget_requests(struct reserve_keeper *k)
{
    map_done_with(&k->asked, free);
    k->asked = MAP_INIT;
}

static void reserve_keeper_done(struct agent *a)
{
    forget_requests(a->reserve_keeper);
}

static void look_in(struct agent *a, time_ms ms)
{
    struct reserve_keeper *k = a->reserve_keeper;
    time_ms at = agent_now(a) + ms > k->not_before ? agent_now(a) + ms : k->not_before;
    k->due = at < k->due ? at : k->due;
}

static void on_change(struct agent *a, const struct delta *d)
{
    struct reserve_reviews *due = own_reserve_reviews(a);
    due->all |= d->input != INPUT_CONFIG;
    if (ledger_has_ranges(a->ledger) && (due->all || due->overlays.n))
        look_in(a, SOON_MS);
}

/* --- reviewing the reserves --- */

/* Returns whether the overlay's reserve needs a change. `c`: NULL, or the change to add that to. */
static bool review(struct agent *a, const struct object *o, struct change *c)
{
    struct guest_pool pool;
    struct port_claim claim;
    const bool serves = guest_pool_init(&pool, o) && intent_on_node(a->intent, o, a->node);
    struct request now = {.used = serves ? ledger_addresses_used(a->ledger, o->name) : 0};
    bool releases = false, orphans = false;
    now.size = serves ? reserve_size(a->intent, &pool, now.used) : 0;
    for (const void *i = NULL; ledger_each_reserved(a->ledger, &o->id, &i, &claim);) {
        now.all++;
        orphans |= ledger_removed_by(a->ledger, &claim.node) != 0;
        if (!ID_EQ(&claim.node, &a->identity.self))
            continue;
        bool keeps = !own_reserve_has(a, &claim) ||
                     (now.own < now.size && guest_pool_has(&pool, &claim.ip) &&
                         !router_has_inside_address(overlay_router(a->intent, o), &claim.ip) &&
                         !port_naming(a->intent, claim.network,
                             ip_format(&claim.ip, (char[IP_TEXT]){0}), NULL, NULL));
        now.own += keeps;
        releases |= !keeps;
        if (!keeps && c)
            reserve_release(c, claim.network, &claim.ip);
    }
    const struct request *last = map_get(&a->reserve_keeper->asked, o->id.b, ID_BYTES);
    bool lacks = serves && 2 * now.own < now.size && reserves_are_wanted(&pool, now.used) &&
                 now.used + (now.all + 1) * RESERVE_SHARE <= guest_pool_capacity(&pool);
    bool asks = serves && (lacks || orphans) && (!last || memcmp(last, &now, sizeof(now)) != 0);
    if (asks && c) {
        reserve_release(c, o->name, NULL);
        free(map_set(&a->reserve_keeper->asked, o->id.b, ID_BYTES, mem_dup(&now, sizeof(now))));
    }
    guest_pool_done(&pool);
    return releases || asks;
}

/* The same for the overlays that changes have affected. Each stays due until it needs nothing. */
static bool review_due(struct agent *a, struct change *c)
{
    struct reserve_reviews *due = own_reserve_reviews(a);
    const struct object *o;
    const void *key;
    bool any = false;
    for (size_t i = 0; due->all && (o = intent_each(a->intent, KIND_OVERLAY, &i));)
        map_set(&due->overlays, o->id.b, ID_BYTES, due);
    due->all = false;
    for (size_t i = 0; (c || !any) && map_each(&due->overlays, &i, &key, NULL, NULL);) {
        const object_id id = *(const object_id *)key;
        yield();
        o = intent_get(a->intent, &id);
        if (!o)
            free(map_remove(&a->reserve_keeper->asked, id.b, ID_BYTES));
        if (o && o->kind == KIND_OVERLAY && ledger_vni(a->ledger, &id) && review(a, o, c))
            any = true;
        else
            map_remove(&due->overlays, id.b, ID_BYTES);
    }
    if (due->overlays.n == 0)
        map_done(&due->overlays);
    return any;
}

/* --- the change --- */

static int change_make(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    object_id id;
    (void)b, (void)ctx;
    a->opt.clock.random(a->opt.clock.ctx, &id, sizeof(id));
    reserve_add_placeholder(d->change, &id);
    if (!own_reserve_is_known(a) || !review_due(a, d->change))
        return err_set(e, ERR_STALE, what("the address reserve is up to date"), NULL, NULL);
    return draft_managed(a, d, "kard", "address reserve updated", e);
}

static void change_ended(struct agent *a, time_ms pause_ms)
{
    a->reserve_keeper->busy = false;
    a->reserve_keeper->not_before = agent_now(a) + pause_ms;
    a->reserve_keeper->due = a->reserve_keeper->not_before;
}

static void change_done(void *ctx, struct value *result)
{
    value_free(result);
    change_ended(ctx, SOON_MS);
}

static void change_failed(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    struct agent *a = ctx;
    bool failed = errs->v[0].code != ERR_STALE && !a->closing && !a->removed;
    (void)warnings;
    if (failed) {
        agent_log(a, LOG_WARN, "cannot update the address reserve yet: %s", errs->v[0].what);
        forget_requests(a->reserve_keeper);
        own_reserve_reviews(a)->all = true;
    }
    change_ended(a, failed ? RETRY_MS : SOON_MS);
}

static time_ms reserve_keeper_deadline(const struct agent *a)
{
    return a->reserve_keeper->busy ? TIME_NEVER : a->reserve_keeper->due;
}

static bool reserve_keeper_work(struct agent *a)
{
    struct reserve_keeper *k = a->reserve_keeper;
    if (reserve_keeper_deadline(a) > agent_now(a))
        return false;
    k->due = TIME_NEVER;
    if (!a->founded || a->removed || !review_due(a, NULL))
        return true;
    /* Without a quorum the reserve is all that this node has. */
    if (agent_is_member(a, NULL) < 0 || !quorum_is_reached(a) || !own_reserve_is_known(a)) {
        look_in(a, STANDBY_MS);
        return true;
    }
    k->busy = true;
    job_make(a, change_make, NULL, NULL,
        &(struct agent_sink){
            .ctx = a, .event = sink_skips, .done = change_done, .fail = change_failed});
    return true;
}

const struct component reserve_keeper_component = {
    .state_bytes = sizeof(struct reserve_keeper),
    .init = reserve_keeper_init,
    .done = reserve_keeper_done,
    .runs = RUNS_UNTIL_STOP,
    .work = reserve_keeper_work,
    .deadline = reserve_keeper_deadline,
    .inputs = INPUT_CONFIG | INPUT_NODES | INPUT_GOSSIP,
    .changed = on_change,
};
