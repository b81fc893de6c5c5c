/* own_reserve.c: see ledger/own_reserve.h. */
#include "agent/ledger/own_reserve.h"

#include <stdlib.h>
#include <string.h>

#include "agent/changed_objects.h"
#include "agent/cluster/change_log.h"
#include "agent/cluster/record.h"
#include "agent/cluster/stream.h"
#include "agent/cluster/voter_incarnation.h"
#include "base/mem.h"
#include "intent/kinds/router_balancer.h"

enum {
    POLL_MS = 1000,
    SAMPLE_MEMBERS = 16, /* of a large cluster, where hearing every member takes long */
};
/* One byte. 1: the node was restored, and not every member has been in sync with it since. */
static const char META_RESERVE[] = "reserve";

struct own_reserve {
    struct map spent; /* key of the claim → the id of the last change that lists it */
    struct reserve_reviews reviews;
    bool known;
    unsigned signs; /* bit mask: the signs of a restore seen in this run */
    bool restored, saved_restored, saving;
    time_ms poll_at;
};

static int own_reserve_load(struct agent *a, struct err *e)
{
    struct buf b = BUF_INIT;
    int r = a->store->ops->get(a->store, STORE_META, META_RESERVE, strlen(META_RESERVE), &b, e);
    a->reserve->restored = a->reserve->saved_restored = r == 0 && (b.n != 1 || b.p[0]);
    buf_done(&b);
    return r == -ERR_NOT_FOUND ? 0 : r;
}

static void own_reserve_done(struct agent *a)
{
    map_done_with(&a->reserve->spent, free);
    map_done(&a->reserve->reviews.overlays);
}

/* --- the overlays to review --- */

struct reserve_reviews *own_reserve_reviews(struct agent *a)
{
    return &a->reserve->reviews;
}

static void note_overlay(struct agent *a, const object_id *id)
{
    struct reserve_reviews *x = &a->reserve->reviews;
    x->all |= x->overlays.n >= CHANGED_OBJECTS_MAX;
    if (!x->all)
        map_set(&x->overlays, id->b, ID_BYTES, x);
}

/* An overlay of other nodes only matters while it has a reserve of this node, and only a change of
 * that overlay or of a node leads to that. */
static void note_network(struct agent *a, const char *name)
{
    const struct object *o = intent_find(a->intent, KIND_OVERLAY, name, a->node, NULL);
    if (o)
        note_overlay(a, &o->id);
}

static void note_balancers(struct agent *a, const struct object *router)
{
    const struct object *overlay;
    struct ip ip;
    for (size_t i = 0; router_each_inside_address(router, &i, &ip);)
        if (ip.family == 4 && (overlay = router_overlay_of(a->intent, router, &ip)))
            note_overlay(a, &overlay->id);
}

static void note_change(struct agent *a, const struct change *c)
{
    const struct value *listed = change_has_reserve(c) ? c->ops[0].reserve : NULL;
    struct port_claim claim;
    for (size_t i = 0; listed && i < listed->n; i++)
        note_network(a, listed->keys[i]);
    for (const struct op *op = c->ops; !a->reserve->reviews.all && op < ARRAY_END(c->ops, c->ops_n);
         op++) {
        if (op->object->kind == KIND_OVERLAY)
            note_overlay(a, &op->object->id);
        else if (op->type == OP_PUT && op->object->kind == KIND_ROUTER)
            note_balancers(a, op->object);
        else if (op->type == OP_PUT && port_each_claim(op->object, &(size_t){0}, &claim))
            note_network(a, claim.network);
    }
}

static void note_claims(struct agent *a, const struct claims *l)
{
    struct port_claim claim;
    for (const struct claim *c = l->v; !a->reserve->reviews.all && c < VEC_END(l); c++) {
        if (!port_claim_parse(c, &claim))
            continue;
        if (claim.use == ADDRESS_RESERVED && ID_EQ(&claim.node, &a->identity.self))
            note_overlay(a, &c->holder);
        else
            note_network(a, claim.network);
    }
}

void own_reserve_slot(struct agent *a, const struct slot *s, const struct change *c)
{
    a->reserve->reviews.all |= !s->granted; /* objects may return to older revisions */
    note_claims(a, &s->claims);
    note_claims(a, &s->freed);
    if (c)
        note_change(a, c);
}

/* --- spent addresses --- */

/* A compacted change leaves only its port, which keeps its address from being allocated again. */
static bool is_undecided(const struct agent *a, const change_id *id)
{
    const struct history_row *row = history_find(a->history, id);
    return row && !row->remnant && !ledger_decision(a->ledger, id);
}

void own_reserve_change(struct agent *a, const struct change *c)
{
    struct port_claim claim;
    note_change(a, c);
    if (!ID_EQ(&c->origin, &a->identity.self) || ledger_decision(a->ledger, &c->id))
        return;
    for (struct release_cursor i = {0}; change_each_release(c, &i, &claim);)
        free(map_set_str(
            &a->reserve->spent, PORT_CLAIM_KEY(&claim), mem_dup(&c->id, sizeof(c->id))));
}

bool own_reserve_has(struct agent *a, const struct port_claim *c)
{
    if (c->use != ADDRESS_RESERVED || !ID_EQ(&c->node, &a->identity.self))
        return false;
    const change_id *by = map_get_str(&a->reserve->spent, PORT_CLAIM_KEY(c));
    return !by || !is_undecided(a, by);
}

static void spent_prune(struct agent *a)
{
    const void *key;
    size_t n;
    void *by;
    for (size_t i = 0; map_each(&a->reserve->spent, &i, &key, &n, &by);)
        if (!is_undecided(a, by))
            free(map_remove(&a->reserve->spent, key, n));
}

/* --- restores --- */

static void note_restore(struct agent *a)
{
    struct own_reserve *x = a->reserve;
    unsigned signs = (a->opt.restored ? 1u : 0) | (a->store_is_old ? 2u : 0) |
                     (a->voter_incarnation->in_doubt ? 4u : 0);
    if (signs & ~x->signs) {
        x->restored = true;
        x->known = false;
    }
    x->signs |= signs;
}

bool own_reserve_is_known(struct agent *a)
{
    struct own_reserve *x = a->reserve;
    note_restore(a);
    if (x->known || !a->founded)
        return x->known;
    const struct stream_poll p = agent_stream_poll(a);
    x->known = p.same == p.others ||
               (!x->restored && p.same > 0 && (!p.differs || p.same >= SAMPLE_MEMBERS));
    x->restored &= !x->known;
    return x->known;
}

static void on_saved(void *ctx, int result, const struct err *e)
{
    struct own_reserve *x = ctx;
    (void)e;
    x->saving = false;
    x->saved_restored ^= result == 0;
}

static bool own_reserve_work(struct agent *a)
{
    struct own_reserve *x = a->reserve;
    struct store_batch b = {0};
    if (agent_now(a) < x->poll_at || !ledger_has_ranges(a->ledger) || a->stopping ||
        a->join.wiping || a->removed)
        return false;
    x->poll_at = agent_now(a) + POLL_MS;
    spent_prune(a);
    own_reserve_is_known(a);
    if (x->saving || x->restored == x->saved_restored)
        return false;
    x->saving = true;
    meta_put(&b, META_RESERVE, &(uint8_t){x->restored}, 1);
    a->store->ops->commit(a->store, &b, on_saved, x);
    return true;
}

const struct component reserve_component = {
    .state_bytes = sizeof(struct own_reserve),
    .load = own_reserve_load,
    .done = own_reserve_done,
    .runs = RUNS_ALWAYS,
    .work = own_reserve_work,
};
