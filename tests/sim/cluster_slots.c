/* cluster_slots.c: what must hold whenever any node applies a slot. ledger_apply is wrapped by the
 * linker. Who had to vote is followed here, apart from what the product thinks. */
#include "agent/cluster/members.h"
#include "agent/cluster/record.h"
#include "cluster.h"
#include "intent/ledger/claim_range.h"
#include "schema/pool.h"

static bool disk_has(const struct cnode *n, enum store_table table, const void *key, size_t key_n)
{
    struct buf b = BUF_INIT;
    int r = n->t.store_real->get(n->t.store, table, key, key_n, &b, NULL);
    buf_done(&b);
    return r == 0;
}

static void check_votes(
    struct cnode *n, const struct slot *s, const struct term *t, const uint8_t hash[HASH_BYTES])
{
    const struct agent *a = n->t.agent;
    const struct acceptors *l = s->line == t->line ? &t->acceptors : &s->acceptors;
    unsigned places = 0;
    for (unsigned i = 0; i < s->votes_n; i++) {
        const struct vote *v = &s->votes[i];
        if (v->place < l->n &&
            vote_verify(&a->identity.cluster, s->round, hash, &l->v[v->place].key, v->signature))
            places |= 1U << v->place;
    }
    if (l->n ? 2 * (unsigned)__builtin_popcount(places) <= l->n
             : !ID_EQ(&s->acceptor, &a->identity.cluster))
        cluster_fail(n->c, "%s applies slot %llu without a majority", n->name,
            (unsigned long long)s->number);
}

/* A clone that nobody has noticed yet may vote on both sides of a split. */
static bool has_vote_of_clone(const struct cluster *c, const struct slot *s, const struct term *t)
{
    for (const struct cnode *n = c->node; n < c->node + c->net.n; n++)
        for (unsigned i = 0; n->copy_of && i < s->votes_n; i++)
            if ((int)s->votes[i].place == acceptors_place(&t->acceptors, &n->copy_of->id))
                return true;
    return false;
}

static void check_once(struct cnode *n, const struct slot *s)
{
    struct cluster *c = n->c;
    const uint64_t place[] = {s->line, s->number};
    const struct term *before = map_get(&c->terms, s->prev, HASH_BYTES);
    struct term t = before ? *before : (struct term){0};
    const void *was = map_get(&c->decided, place, sizeof(place));
    uint8_t hash[HASH_BYTES];
    slot_hash(s, hash);
    check_votes(n, s, &t, hash);
    if (was && memcmp(was, hash, HASH_BYTES) != 0) {
        c->excused |= !c->failure[0] && has_vote_of_clone(c, s, &t);
        cluster_fail(c, "slot %llu was decided twice", (unsigned long long)s->number);
    }
    if (was)
        return;
    if (s->acceptors.n)
        t = (struct term){s->number, s->line, s->acceptors};
    map_set(&c->decided, place, sizeof(place), mem_dup(hash, HASH_BYTES));
    map_set(&c->terms, hash, HASH_BYTES, mem_dup(&t, sizeof(t)));
    if (c->trace)
        cluster_say(c, "    slot %llu by %s: change %.12s %s, round %llu, removes %zu, names %u",
            (unsigned long long)s->number, members_name(n->t.agent->members, &s->acceptor),
            ID_TEXT(&s->change), s->granted ? "granted" : "refused", (unsigned long long)s->round,
            s->removals.n, s->acceptors.n);
}

static void check_holders(struct cnode *n, const struct slot *s)
{
    for (size_t i = 0; s->granted && i < s->claims.n; i++) {
        const struct claim *x = &s->claims.v[i];
        const struct granted g = {strtoull(x->key, NULL, 10), x->holder};
        const object_id *owner = ledger_claim_owner(n->t.agent->ledger, x->type, x->key);
        if (!owner || !ID_EQ(owner, &x->holder))
            cluster_fail(n->c, "%s is granted while another object holds it", x->key);
        if (x->type == CLAIM_VNI)
            map_set(&n->c->granted, &g, sizeof(g), n->c);
    }
}

/* Each subnet and address that the slot grants, against all that are held. */
static void check_ranges(struct cnode *n, const struct slot *s)
{
    struct intent *nothing = intent_new();
    struct slot all = {0};
    struct claim_range a, b;
    ledger_free_orphans(n->t.agent->ledger, nothing, &all);
    for (const struct claim *x = s->claims.v; x && x < s->claims.v + s->claims.n; x++) {
        unsigned same = 0, overlapping = 0;
        if (!claim_range_parse(x->type, x->key, &a))
            continue;
        for (size_t i = 0; i < all.freed.n; i++) {
            const struct claim *y = &all.freed.v[i];
            same += strcmp(x->key, y->key) == 0;
            overlapping += y->type == x->type && claim_range_parse(y->type, y->key, &b) &&
                           strcmp(a.scope, b.scope) == 0 &&
                           prefixes_overlap(&a.prefix, &b.prefix) &&
                           (!strstr(x->key, " shared-") || !strstr(y->key, " shared-") ||
                               strcmp(x->key, y->key) == 0);
        }
        if (same != 1 || overlapping != 1)
            cluster_fail(n->c, "%s is granted while an overlapping claim is held", x->key);
    }
    slot_done(&all);
    intent_free(nothing);
}

int __real_ledger_apply(struct ledger *l, const struct slot *s, struct err *e);
int __wrap_ledger_apply(struct ledger *l, const struct slot *s, struct err *e);
int __wrap_ledger_apply(struct ledger *l, const struct slot *s, struct err *e)
{
    struct cnode *n = cnode_running();
    uint8_t key[SLOT_KEY_BYTES];
    int r = __real_ledger_apply(l, s, e);
    if (r < 0 || n->dead || !n->t.agent || l != n->t.agent->ledger)
        return r; /* a start, or a trial */
    slot_key(s->number, key);
    if (!disk_has(n, STORE_SLOTS, key, sizeof(key))) /* so no crash makes its ledger shorter */
        cluster_fail(n->c, "%s applies slot %llu before it is durable", n->name,
            (unsigned long long)s->number);
    check_once(n, s);
    check_holders(n, s);
    if (slot_format(s) == SLOT_FORMAT_RANGES)
        check_ranges(n, s);
    return r;
}
