/* ledger_claims.c: the claims that are held, and their indexes. All are copy-on-write, so that a
 * fork costs only what is changed afterwards. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/ledger/ledger_inner.h"
#include "intent/ledger/port_address.h"

struct claim_key claim_key(enum claim_type type, const char *key)
{
    struct claim_key k;
    size_t n = strnlen(key, CLAIM_KEY_MAX);
    bool exclusive = type == CLAIM_ADDRESS && !port_claim_key_is_shared(key);
    const char *user = exclusive ? memrchr(key, ' ', n) : NULL;
    n = user ? (size_t)(user - key) : n;
    k.b[0] = (char)type;
    memcpy(k.b + 1, key, n);
    k.b[1 + n] = 0;
    k.n = 1 + n;
    return k;
}

uint32_t claim_vni_number(const struct claim *c)
{
    char *end;
    if (c->type != CLAIM_VNI || c->key[0] < '1' || c->key[0] > '9')
        return 0;
    unsigned long n = strtoul(c->key, &end, 10);
    return *end == 0 && n <= VNI_MAX ? (uint32_t)n : 0;
}

/* --- lists of holdings --- */

static void *holdings_copy(const void *p)
{
    const struct holdings *from = p;
    const struct holdings copy = {mem_dup(from->v, from->n * sizeof(*from->v)), from->n, from->n};
    return mem_dup(&copy, sizeof(copy));
}

static void holdings_free(void *p)
{
    struct holdings *list = p;
    free(list->v);
    free(list);
}

const struct holdings *holdings_get(const struct cow_map *lists, const void *key, size_t n)
{
    static const struct holdings none;
    const struct holdings *list = cow_map_get(lists, key, n);
    return list ? list : &none;
}

void holdings_add(struct cow_map *lists, const void *key, size_t n, const struct holding *h)
{
    struct holdings *list = cow_map_edit(lists, key, n);
    if (list)
        VEC_PUSH(list, h);
    else
        cow_map_set(lists, key, n, holdings_copy(&(struct holdings){&h, 1, 1}));
}

void holdings_remove(struct cow_map *lists, const void *key, size_t n, const struct holding *h)
{
    struct holdings *list = cow_map_edit(lists, key, n);
    size_t at = 0;
    while (list->v[at] != h)
        at++;
    memmove(list->v + at, list->v + at + 1, (--list->n - at) * sizeof(*list->v));
    if (list->n == 0)
        cow_map_remove(lists, key, n);
}

/* --- subnets --- */

static void subnets_release(struct subnets *x)
{
    if (--x->refs > 0)
        return;
    free(x->index.v);
    free(x);
}

/* One block is copied, which costs about as much as an insertion into it. */
static struct subnet_index *subnets_edit(struct ledger *l)
{
    const struct subnet_index *from = &l->subnets->index;
    if (l->subnets->refs > 1) {
        const struct subnets copy = {
            1, {from->n ? mem_dup(from->v, from->n * sizeof(*from->v)) : NULL, from->n, from->n}};
        l->subnets->refs--;
        l->subnets = mem_dup(&copy, sizeof(copy));
    }
    return &l->subnets->index;
}

/* --- all claims --- */

static void holding_free(void *p)
{
    struct holding *h = p;
    free(h->claim.key);
    free(h->reserve);
    free(h);
}

static void *network_copy(const void *p)
{
    return mem_dup(p, sizeof(struct network_claims));
}

void ledger_claims_init(struct ledger *l, uint64_t seed)
{
    static const struct cow_type holding = {NULL, holding_free},
                                 list = {holdings_copy, holdings_free},
                                 network = {network_copy, free};
    l->by_key = COW_MAP_INIT(&holding, seed);
    l->by_owner = l->sharers = COW_MAP_INIT(&list, seed);
    l->networks = COW_MAP_INIT(&network, seed);
    l->released = MAP_INIT_SEEDED(seed);
    l->subnets = MEM_NEW(struct subnets);
    l->subnets->refs = 1;
}

void ledger_claims_done(struct ledger *l)
{
    cow_map_done(&l->by_key);
    cow_map_done(&l->by_owner);
    cow_map_done(&l->sharers);
    cow_map_done(&l->networks);
    map_done_with(&l->released, free);
    subnets_release(l->subnets);
    vni_set_done(&l->vnis);
}

void ledger_claims_fork(struct ledger *f, const struct ledger *l)
{
    f->by_key = cow_map_fork(&l->by_key);
    f->by_owner = cow_map_fork(&l->by_owner);
    f->sharers = cow_map_fork(&l->sharers);
    f->networks = cow_map_fork(&l->networks);
    f->released = MAP_INIT_SEEDED(l->released.seed);
    f->subnets = l->subnets;
    f->subnets->refs++;
    vni_set_copy(&f->vnis, &l->vnis);
}

const struct holding *ledger_holding(const struct ledger *l, enum claim_type type, const char *key)
{
    struct claim_key k = claim_key(type, key);
    return cow_map_get(&l->by_key, k.b, k.n);
}

const struct holdings *ledger_held(const struct ledger *l, const object_id *holder)
{
    return holdings_get(&l->by_owner, holder->b, ID_BYTES);
}

void ledger_take(struct ledger *l, const struct claim *c)
{
    struct claim_key k = claim_key(c->type, c->key);
    struct claim_range range;
    struct port_claim port;
    if (cow_map_get(&l->by_key, k.b, k.n))
        return;
    struct holding *h = MEM_NEW(struct holding);
    if (c->type == CLAIM_SUBNET && !(claim_range_parse(c->type, c->key, &range) &&
                                       subnet_index_add(subnets_edit(l), &range, h))) {
        free(h);
        return;
    }
    h->claim = (struct claim){c->type, mem_strdup(c->key), c->holder};
    h->vni = claim_vni_number(c);
    if (port_claim_parse(c, &port) && port.use == ADDRESS_RESERVED)
        h->reserve = mem_dup(&port, sizeof(port));
    cow_map_set(&l->by_key, k.b, k.n, h);
    holdings_add(&l->by_owner, c->holder.b, ID_BYTES, h);
    ledger_network_count(l, h, 1);
    if (h->vni)
        vni_set_take(&l->vnis, h->vni);
}

static void range_released(struct ledger *l, const struct claim *c, const struct claim_key *k)
{
    struct claim_range range;
    if (c->type == CLAIM_SUBNET && claim_range_parse(c->type, c->key, &range))
        subnet_index_remove(subnets_edit(l), &range);
    if (c->type != CLAIM_ADDRESS)
        return;
    if (l->released.n >= RELEASED_ADDRESSES_MAX) {
        map_done_with(&l->released, free);
        l->released = MAP_INIT_SEEDED(l->by_key.seed);
    }
    free(map_set(&l->released, k->b, k->n, mem_strdup(c->key)));
}

void ledger_give(struct ledger *l, const struct claim *c)
{
    struct claim_key k = claim_key(c->type, c->key);
    const struct holding *h = cow_map_get(&l->by_key, k.b, k.n);
    if (!h || !ID_EQ(&h->claim.holder, &c->holder))
        return;
    holdings_remove(&l->by_owner, c->holder.b, ID_BYTES, h);
    if (h->vni)
        vni_set_give(&l->vnis, h->vni);
    range_released(l, &h->claim, &k);
    ledger_network_count(l, h, -1);
    cow_map_remove(&l->by_key, k.b, k.n);
}
