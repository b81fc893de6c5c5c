/* ledger.c: who holds what and who was removed, as the slots so far decided. Knows neither objects
 * nor how a slot comes about (ledger_propose.c, ballot.c). */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/yield.h"
#include "intent/ledger/ledger_inner.h"

static void decision_free(void *p)
{
    struct decision *d = p;
    free(d->refusal.claim.key);
    free(d);
}

static void removal_free(void *p)
{
    struct removed *r = p;
    free(r->is.limits);
    free(r);
}

static struct decision *decision_copy(const struct decision *d)
{
    struct decision *copy = mem_dup(d, sizeof(*d));
    copy->refusal.claim.key = d->granted
                                  ? NULL
                                  : mem_strdup(d->refusal.claim.key ? d->refusal.claim.key : "");
    return copy;
}

static const struct removed *ledger_removal(const struct ledger *l, const node_id *node)
{
    return cow_map_get(&l->removed, node->b, sizeof(node->b));
}

static void ledger_remove(struct ledger *l, const struct removal *r, uint64_t slot)
{
    if (ledger_removal(l, &r->node))
        return; /* the first one set the limits */
    struct removed *own = MEM_NEW(struct removed);
    *own = (struct removed){.is = *r, .slot = slot};
    own->is.limits = r->limits_n ? mem_dup(r->limits, r->limits_n * sizeof(*r->limits)) : NULL;
    own->is.limits_cap = r->limits_n;
    cow_map_set(&l->removals, &l->removed.n, sizeof(size_t), own);
    cow_map_set(&l->removed, r->node.b, sizeof(r->node.b), own);
}

struct ledger *ledger_new(void)
{
    static const struct cow_type decision = {NULL, decision_free}, removal = {NULL, removal_free},
                                 unowned = {NULL, NULL};
    struct ledger *l = MEM_NEW(struct ledger);
    uint64_t seed; /* keys are names that others chose; nothing that comes out depends on it */
    crypto_random(&seed, sizeof(seed));
    ledger_claims_init(l, seed);
    l->decisions = COW_MAP_INIT(&decision, seed);
    l->removed = COW_MAP_INIT(&removal, seed);
    l->removals = l->left_out = COW_MAP_INIT(&unowned, seed);
    return l;
}

void ledger_free(struct ledger *l)
{
    if (!l)
        return;
    ledger_claims_done(l);
    cow_map_done(&l->decisions);
    cow_map_done(&l->removed);
    cow_map_done(&l->removals);
    cow_map_done(&l->left_out);
    free(l->terms.v);
    vni_set_done(&l->foreign);
    vni_set_done(&l->used);
    vni_set_done(&l->unconfirmed);
    free(l);
}

static void decision_free_yielding(void *p)
{
    yield();
    decision_free(p);
}

void ledger_free_big(struct ledger *l)
{
    static const struct cow_type yielding = {NULL, decision_free_yielding};
    l->decisions.type = &yielding;
    ledger_free(l);
}

/* Without claims. */
static struct ledger *fork_begin(const struct ledger *l)
{
    struct ledger *f = MEM_NEW(struct ledger);
    f->last = l->last;
    if (l->terms.n)
        VEC_PUSH(&f->terms, *ledger_term(l));
    memcpy(f->last_hash, l->last_hash, sizeof(f->last_hash));
    f->decisions = cow_map_fork(&l->decisions);
    f->removed = cow_map_fork(&l->removed);
    f->removals = cow_map_fork(&l->removals);
    f->left_out = cow_map_fork(&l->left_out);
    vni_set_copy(&f->foreign, &l->foreign);
    f->has_ranges = l->has_ranges;
    return f;
}

struct ledger *ledger_fork(const struct ledger *l)
{
    struct ledger *f = fork_begin(l);
    ledger_claims_fork(f, l);
    vni_set_copy(&f->used, &l->used);
    vni_set_copy(&f->unconfirmed, &l->unconfirmed);
    memcpy(f->recent, l->recent, sizeof(f->recent));
    f->recent_n = l->recent_n;
    return f;
}

void ledger_part_add(struct ledger *f, const struct ledger *l, const struct map *objects)
{
    const void *id;
    for (size_t i = 0; map_each(objects, &i, &id, NULL, NULL);) {
        const struct holdings *held = holdings_get(&l->by_owner, id, ID_BYTES);
        for (size_t k = 0; k < held->n; k++)
            if (!held->v[k]->reserve)
                ledger_take(f, &held->v[k]->claim);
    }
}

struct ledger *ledger_part(const struct ledger *l, const struct map *objects)
{
    struct ledger *f = fork_begin(l);
    ledger_claims_init(f, l->by_key.seed);
    ledger_part_add(f, l, objects);
    return f;
}

void ledger_set_foreign(struct ledger *l, struct vni_set *taken)
{
    vni_set_done(&l->foreign);
    l->foreign = *taken;
    *taken = (struct vni_set){0};
}

bool ledger_is_foreign(const struct ledger *l, uint32_t vni)
{
    return vni_set_has(&l->foreign, vni);
}

void ledger_set_unconfirmed(struct ledger *l, struct vni_set *taken)
{
    vni_set_done(&l->unconfirmed);
    l->unconfirmed = *taken;
    *taken = (struct vni_set){0};
}

const struct vni_set *ledger_used_vnis(const struct ledger *l)
{
    return &l->used;
}

void ledger_add_used_vnis(struct ledger *l, const struct vni_set *used)
{
    vni_set_join(&l->used, used);
}

uint64_t ledger_last(const struct ledger *l)
{
    return l->last;
}

/* --- what the slots say --- */

static int slot_follows(const struct ledger *l, const struct slot *s, struct err *e)
{
    if (s->number != l->last + 1)
        return err_set(e, ERR_CHAIN,
            what("ledger entry %llu does not follow entry %llu", (unsigned long long)s->number,
                (unsigned long long)l->last),
            why("ledger entries are numbered consecutively"), NULL);
    if (memcmp(s->prev, l->last_hash, sizeof(s->prev)) != 0)
        return err_set(e, ERR_CHAIN,
            what("ledger entry %llu does not follow the previous entry",
                (unsigned long long)s->number),
            why("the ledger's hash chain is broken"), NULL);
    return 0;
}

static void ledger_note(struct ledger *l, const struct slot *s)
{
    const struct decision d = {s->number, s->granted, s->refusal};
    cow_map_set(&l->decisions, s->change.b, HASH_BYTES, decision_copy(&d));
}

void ledger_effects(struct ledger *l, const struct slot *s)
{
    l->has_ranges |= slot_format(s) == SLOT_FORMAT_RANGES;
    if (s->acceptors.n)
        VEC_PUSH(&l->terms, ((struct term){s->number, s->line, s->acceptors}));
    if (!s->voted || !ID_IS_ZERO(&s->change))
        ledger_note(l, s);
    if (!s->granted)
        return;
    for (size_t i = 0; i < s->freed.n; i++)
        ledger_give(l, &s->freed.v[i]);
    for (size_t i = 0; i < s->claims.n; i++) {
        uint32_t vni = claim_vni_number(&s->claims.v[i]);
        ledger_take(l, &s->claims.v[i]);
        if (vni) {
            vni_set_take(&l->used, vni);
            l->recent[l->recent_n++ % RECENT_VNIS] = vni;
        }
    }
    for (size_t i = 0; i < s->removals.n; i++)
        ledger_remove(l, &s->removals.v[i], s->number);
}

int ledger_apply(struct ledger *l, const struct slot *s, struct err *e)
{
    int r = slot_follows(l, s, e);
    if (r < 0)
        return r;
    l->last = s->number;
    slot_hash(s, l->last_hash);
    l->last_proposer = s->acceptor;
    ledger_effects(l, s);
    return 0;
}

void ledger_forget(struct ledger *l, const change_id *change)
{
    cow_map_remove(&l->decisions, change->b, sizeof(change->b));
}

const struct decision *ledger_decision(const struct ledger *l, const change_id *change)
{
    return cow_map_get(&l->decisions, change->b, sizeof(change->b));
}

bool ledger_removed(const struct ledger *l, const node_id *node, struct key_public *ret_key)
{
    const struct removed *r = ledger_removal(l, node);
    if (r && ret_key)
        *ret_key = r->is.key;
    return r != NULL;
}

const struct removal *ledger_removal_of(const struct ledger *l, const node_id *node)
{
    const struct removed *r = ledger_removal(l, node);
    return r ? &r->is : NULL;
}

static uint64_t left_out_by(const struct ledger *l, const node_id *node)
{
    return (uintptr_t)cow_map_get(&l->left_out, node->b, sizeof(node->b));
}

uint64_t ledger_removed_by(const struct ledger *l, const node_id *node)
{
    const struct removed *r = ledger_removal(l, node);
    return r ? r->slot : left_out_by(l, node);
}

bool ledger_leave_out(struct ledger *l, const node_id *node, uint64_t slot)
{
    if (left_out_by(l, node) == slot)
        return false;
    if (slot)
        cow_map_set(&l->left_out, node->b, sizeof(node->b), (void *)(uintptr_t)slot);
    else
        cow_map_remove(&l->left_out, node->b, sizeof(node->b));
    return true;
}

bool ledger_removed_each(const struct ledger *l, size_t *cursor, node_id *ret_node)
{
    const struct removed *r = cow_map_get(&l->removals, cursor, sizeof(*cursor));
    if (!r)
        return false;
    ++*cursor;
    *ret_node = r->is.node;
    return true;
}

uint64_t removal_limit(const struct removal *r, uint64_t stream)
{
    size_t low = 0, high = r->limits_n;
    while (low < high) {
        size_t at = low + (high - low) / 2;
        if (r->limits[at].stream < stream)
            low = at + 1;
        else
            high = at;
    }
    return low < r->limits_n && r->limits[low].stream == stream ? r->limits[low].seq : 0;
}

uint64_t ledger_stream_limit(const struct ledger *l, const node_id *origin, uint64_t stream)
{
    const struct removal *r = ledger_removal_of(l, origin);
    if (left_out_by(l, origin))
        return 0;
    return r ? removal_limit(r, stream) : UINT64_MAX;
}

uint32_t ledger_vni(const struct ledger *l, const object_id *overlay)
{
    const struct holdings *held = ledger_held(l, overlay);
    for (size_t i = 0; i < held->n; i++)
        if (held->v[i]->vni)
            return held->v[i]->vni;
    return 0;
}

uint32_t ledger_vni_of(const struct ledger *l, const struct object *overlay)
{
    const struct value *vni = object_value(overlay, "vni", NULL);
    return value_is(vni, VALUE_INT) ? (uint32_t)vni->i : ledger_vni(l, &overlay->id);
}

/* The removal of a node is the ledger's to decide, whatever the change says of itself: one member
 * that errs would take another out, and nobody could say when, or what of it counts. */
bool change_removes(const struct change *c)
{
    bool removes = false;
    for (size_t i = 0; i < c->ops_n && !removes; i++)
        removes = c->ops[i].type == OP_DELETE && c->ops[i].object->kind == KIND_NODE;
    return removes;
}

enum change_status ledger_change_status(const struct ledger *l, const struct change *c)
{
    /* No removal takes a remnant back: what it superseded is gone. */
    if (!c->notes && c->seq > ledger_stream_limit(l, &c->origin, c->stream))
        return CHANGE_DISCARDED;
    const struct decision *d = ledger_decision(l, &c->id);
    if (d)
        return d->granted ? CHANGE_COMMITTED : CHANGE_REFUSED;
    bool waits = c->ops_n && c->ops[0].claims == OP_CLAIMS_WAITS;
    return waits || change_removes(c) ? CHANGE_PENDING : CHANGE_COMMITTED;
}

bool ledger_holds(const struct ledger *l, const object_id *object)
{
    return ledger_held(l, object)->n > 0;
}

const object_id *ledger_claim_owner(const struct ledger *l, enum claim_type type, const char *key)
{
    const struct holding *h = ledger_holding(l, type, key);
    return h ? &h->claim.holder : NULL;
}

const struct claim *ledger_claim_rival(
    const struct ledger *l, enum claim_type type, const char *key, const object_id *except)
{
    const struct holding *h = type == CLAIM_SUBNET ? NULL : ledger_holding(l, type, key);
    struct claim_range range;
    size_t at = 0;
    if (type == CLAIM_SUBNET && claim_range_parse(type, key, &range))
        do
            h = subnet_index_overlap(&l->subnets->index, &range, &at);
        while (h && except && ID_EQ(&h->claim.holder, except));
    return h && !(except && ID_EQ(&h->claim.holder, except)) ? &h->claim : NULL;
}

const char *ledger_last_address_claim(const struct ledger *l, const char *key)
{
    struct claim_key k = claim_key(CLAIM_ADDRESS, key);
    const struct holding *h = cow_map_get(&l->by_key, k.b, k.n);
    return h ? h->claim.key : map_get(&l->released, k.b, k.n);
}

struct range_holder {
    const struct ledger *l;
    const object_id *id;
};

static bool range_is_held(void *ctx, enum claim_type type, const char *key)
{
    const struct range_holder *x = ctx;
    const struct holding *h = ledger_holding(x->l, type, key);
    return h && ID_EQ(&h->claim.holder, x->id) && strcmp(h->claim.key, key) == 0;
}

bool ledger_holds_ranges(const struct ledger *l, const struct object *o)
{
    return object_ranges_each(o, range_is_held, &(struct range_holder){l, &o->id});
}

bool ledger_has_ranges(const struct ledger *l)
{
    return l->has_ranges;
}

const object_id *ledger_vni_owner(const struct ledger *l, uint32_t vni)
{
    char key[16];
    snprintf(key, sizeof(key), "%u", vni);
    return ledger_claim_owner(l, CLAIM_VNI, key);
}

bool ledger_permits_vni(
    const struct ledger *l, const struct intent *in, const object_id *overlay, uint32_t vni)
{
    const object_id *holder = ledger_vni_owner(l, vni);
    if (holder)
        return ID_EQ(holder, overlay);
    const struct object *o = intent_get(in, overlay);
    const struct revision *r = o ? intent_entry(in, overlay)->revs[0] : NULL;
    return r && r->claims == OP_CLAIMS_PROVISIONAL && !ledger_decision(l, &r->change) &&
           value_get_int(o->spec, "vni", 0) == vni;
}
