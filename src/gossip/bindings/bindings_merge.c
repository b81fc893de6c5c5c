/* bindings_merge.c: the adverts of each address, and which of them wins (RFC 7432 §15). */
#include <stdlib.h>

#include "base/mem.h"
#include "gossip/bindings/bindings_inner.h"

static const struct ip no_ip;

static bool mac_eq(const struct mac *a, const struct mac *b)
{
    return memcmp(a->b, b->b, sizeof(a->b)) == 0;
}

/* --- addresses -------------------------------------------------------------------------------- */

static struct address **bucket_of(
    const struct overlay *o, const struct mac *mac, const struct ip *ip)
{
    uint64_t seed = o->all->opt.seed;
    uint64_t h = ip->family ? map_hash(seed, ip, sizeof(*ip)) : map_hash(seed, mac, sizeof(*mac));
    return &o->buckets[h & (o->buckets_n - 1)];
}

struct address *address_find(const struct overlay *o, const struct mac *mac, const struct ip *ip)
{
    for (struct address *a = o->buckets_n ? *bucket_of(o, mac, ip) : NULL; a; a = a->chain)
        if (memcmp(&a->ip, ip, sizeof(*ip)) == 0 && (ip->family || mac_eq(&a->mac, mac)))
            return a;
    return NULL;
}

static void bucket_add(struct address *a)
{
    struct address **at = bucket_of(a->overlay, &a->mac, &a->ip);
    a->chain = *at;
    *at = a;
}

static void buckets_grow(struct overlay *o)
{
    struct address **old = o->buckets;
    size_t n = o->buckets_n;
    o->buckets_n = n ? 2 * n : 16;
    o->buckets = mem_alloc(o->buckets_n * sizeof(*o->buckets));
    for (size_t i = 0; i < n; i++)
        for (struct address *a = old[i], *next; a; a = next) {
            next = a->chain;
            bucket_add(a);
        }
    free(old);
}

static struct address *address_get(struct overlay *o, const struct mac *mac, const struct ip *ip)
{
    struct address *a = address_find(o, mac, ip);
    if (a)
        return a;
    if (o->addresses_n++ == o->buckets_n)
        buckets_grow(o);
    a = MEM_NEW(struct address);
    *a = (struct address){.overlay = o, .mac = *mac, .ip = *ip};
    bucket_add(a);
    return a;
}

void address_queue(struct address *a)
{
    struct bindings *b = a->overlay->all;
    if (a->queued)
        return;
    a->queued = true;
    a->prev = b->changed_last;
    a->next = NULL;
    *(a->prev ? &a->prev->next : &b->changed) = a;
    b->changed_last = a;
}

static void queue_remove(struct address *a)
{
    struct bindings *b = a->overlay->all;
    if (!a->queued)
        return;
    a->queued = false;
    *(a->prev ? &a->prev->next : &b->changed) = a->next;
    *(a->next ? &a->next->prev : &b->changed_last) = a->prev;
}

/* Frees it unless it is needed. One that came and went unreported is not reported at all. */
static void address_release(struct address *a)
{
    if (!a->adverts && !a->known)
        queue_remove(a);
    if (a->adverts || a->ips || a->queued)
        return;
    struct address **at = bucket_of(a->overlay, &a->mac, &a->ip);
    while (*at != a)
        at = &(*at)->chain;
    *at = a->chain;
    a->overlay->addresses_n--;
    free(a);
}

void address_unqueue(struct address *a)
{
    queue_remove(a);
    a->known = a->adverts != NULL;
    address_release(a);
}

uint32_t address_tick(time_ms now)
{
    return (uint32_t)(now / BINDINGS_TICK_MS) + 1;
}

struct advert *address_advert(const struct address *a, const struct table *t)
{
    struct advert *v = a ? a->adverts : NULL;
    while (v && v->table != t)
        v = v->sibling;
    return v;
}

static bool advert_beats(const struct advert *x, const struct advert *y)
{
    if ((x->state == ADVERT_FROZEN) != (y->state == ADVERT_FROZEN))
        return y->state == ADVERT_FROZEN;
    if (x->moves != y->moves)
        return x->moves > y->moves;
    return ID_CMP(&x->table->origin->id, &y->table->origin->id) < 0;
}

struct advert *address_winner(const struct address *a)
{
    struct advert *best = NULL;
    for (struct advert *v = a ? a->adverts : NULL; v; v = v->sibling)
        if (!best || advert_beats(v, best))
            best = v;
    return best;
}

/* The advert that makes the address a duplicate, or NULL. */
static const struct advert *address_other(const struct address *a, const struct advert *winner)
{
    const struct advert *best = NULL;
    for (const struct advert *v = a->adverts; v; v = v->sibling)
        if (v->state == (v == winner ? ADVERT_CONTESTED : ADVERT_FROZEN) &&
            (!best || advert_beats(v, best)))
            best = v;
    return best;
}

void address_describe(const struct address *a, struct binding *ret)
{
    const struct advert *winner = address_winner(a), *other = address_other(a, winner);
    const struct advert *own = address_advert(a, &a->overlay->own);
    *ret = (struct binding){.overlay = a->overlay->id, .mac = a->mac, .ip = a->ip, .gone = !winner};
    if (!winner)
        return;
    ret->node = winner->table->origin->id;
    ret->moves = winner->moves;
    ret->local = winner == own;
    ret->frozen_here = own && own->state != ADVERT_ACTIVE;
    ret->port = own && (ret->local || ret->frozen_here) ? own->port : 0;
    ret->duplicate = other != NULL;
    if (other)
        ret->other = other->table->origin->id;
    if (other && other != winner)
        ret->other_mac = other->mac;
}

/* --- adverts ---------------------------------------------------------------------------------- */

static bool is_own(const struct advert *v)
{
    return v->table == &v->address->overlay->own;
}

static size_t *count_of(struct binding_count *count, const struct address *a)
{
    return a->ip.family ? &count->ips : &count->macs;
}

static void port_count(const struct advert *v, int by)
{
    struct overlay *o = v->address->overlay;
    struct binding_count *count = map_get(&o->ports, &v->port, sizeof(v->port));
    if (!count) {
        count = MEM_NEW(struct binding_count);
        map_set(&o->ports, &v->port, sizeof(v->port), count);
    }
    *count_of(count, v->address) += (size_t)by;
    *count_of(&o->status.local, v->address) += (size_t)by;
    if (count->macs + count->ips == 0)
        free(map_remove(&o->ports, &v->port, sizeof(v->port)));
}

void advert_set_port(struct advert *v, uint32_t port)
{
    port_count(v, -1);
    v->port = port;
    port_count(v, 1);
}

struct delta_entry advert_entry(const struct advert *v)
{
    return (struct delta_entry){v->version, v->moves, v->state, v->mac, v->address->ip};
}

static void advert_link(
    struct address *a, struct table *t, const struct delta_entry *x, uint32_t port)
{
    struct overlay *o = a->overlay;
    struct advert *v = MEM_NEW(struct advert);
    *v = (struct advert){.prev = t->last,
        .sibling = a->adverts,
        .address = a,
        .table = t,
        .version = x->version,
        .moves = x->moves,
        .port = port,
        .generation = t->generation,
        .mac = x->mac,
        .state = x->state};
    *(t->last ? &t->last->next : &t->first) = v;
    t->last = a->adverts = v;
    t->n++;
    t->origin->adverts++;
    if (a->ip.family) {
        v->ip_link = &address_get(o, &v->mac, &no_ip)->ips;
        v->ip_next = *v->ip_link;
        if (v->ip_next)
            v->ip_next->ip_link = &v->ip_next;
        *v->ip_link = v;
    }
    if (!is_own(v)) {
        o->all->copies_n++;
        return;
    }
    v->version = overlay_stamp(o);
    a->known = true;
    port_count(v, 1);
}

/* Frees it; its address stays. */
static void advert_unlink(struct advert *v)
{
    struct table *t = v->table;
    struct overlay *o = v->address->overlay;
    struct advert **at = &v->address->adverts;
    while (*at != v)
        at = &(*at)->sibling;
    *at = v->sibling;
    *(v->prev ? &v->prev->next : &t->first) = v->next;
    *(v->next ? &v->next->prev : &t->last) = v->prev;
    t->n--;
    t->origin->adverts--;
    if (v->ip_link) {
        *v->ip_link = v->ip_next;
        if (v->ip_next)
            v->ip_next->ip_link = v->ip_link;
        address_release(address_find(o, &v->mac, &no_ip));
    }
    if (is_own(v))
        port_count(v, -1);
    else
        o->all->copies_n--;
    free(v);
}

static void tombstone_add(struct overlay *o, struct delta_entry x)
{
    enum { HALF = BINDINGS_TOMBSTONES_MAX / 2 };
    if (o->tombstones.n == BINDINGS_TOMBSTONES_MAX) {
        o->own.floor = o->tombstones.v[HALF - 1].version;
        memcpy(o->tombstones.v, o->tombstones.v + HALF, HALF * sizeof(x));
        o->tombstones.n = HALF;
    }
    x.state = ADVERT_WITHDRAWN;
    x.version = overlay_stamp(o);
    VEC_PUSH(&o->tombstones, x);
}

static void own_withdraw(struct advert *v, time_ms now)
{
    for (struct advert *ip = v->address->ips, *next; ip; ip = next) {
        next = ip->ip_next;
        if (is_own(ip))
            advert_remove(ip, now);
    }
    tombstone_add(v->address->overlay, advert_entry(v));
    advert_unlink(v);
}

/* --- the merge -------------------------------------------------------------------------------- */

/* A frozen local advert takes over when no other is left; an active one yields to a winner that
 * contradicts it. Two nodes may both say that a MAC address has an IP address. */
static void own_review(struct address *a, time_ms now)
{
    struct advert *own = address_advert(a, &a->overlay->own), *winner = address_winner(a);
    if (!own)
        return;
    if (own->state == ADVERT_FROZEN && winner->state == ADVERT_FROZEN) {
        struct delta_entry x = advert_entry(own);
        uint32_t port = own->port;
        x.state = ADVERT_ACTIVE;
        advert_unlink(own);
        advert_link(a, &a->overlay->own, &x, port);
    } else if (own->state != ADVERT_FROZEN && winner != own &&
               (!a->ip.family || !mac_eq(&own->mac, &winner->mac))) {
        own_withdraw(own, now);
        address_queue(a); /* also if it never won: the caller has an entry to replace */
    }
}

static void address_merge(struct address *a, time_ms now)
{
    struct bindings_status *status = &a->overlay->status;
    own_review(a, now);
    const struct advert *winner = address_winner(a), *other = address_other(a, winner);
    const struct table *at = winner ? winner->table : NULL, *also = other ? other->table : NULL;
    bool rebound = winner && !mac_eq(&winner->mac, &a->mac);
    if (at != a->winner || also != a->other || rebound)
        address_queue(a);
    if (winner && a->winner && winner->moves > a->moves &&
        (a->ip.family ? rebound : at != a->winner)) {
        memmove(a->moved + 1, a->moved, sizeof(a->moved) - sizeof(a->moved[0]));
        a->moved[0] = address_tick(now);
        status->moves++;
    }
    *count_of(&status->all, a) += (size_t)((at != NULL) - (a->winner != NULL));
    status->duplicates += (size_t)((also != NULL) - (a->other != NULL));
    a->winner = at;
    a->other = also;
    if (winner) {
        a->mac = winner->mac;
        a->moves = winner->moves;
    }
    address_release(a);
}

void advert_put(
    struct overlay *o, struct table *t, const struct delta_entry *x, uint32_t port, time_ms now)
{
    struct address *a = address_get(o, &x->mac, &x->ip);
    struct advert *old = address_advert(a, t);
    if (old)
        advert_unlink(old);
    advert_link(a, t, x, port);
    address_merge(a, now);
}

void advert_remove(struct advert *v, time_ms now)
{
    struct address *a = v->address;
    if (is_own(v))
        own_withdraw(v, now);
    else
        advert_unlink(v);
    address_merge(a, now);
}

void table_sweep(struct table *t, time_ms now)
{
    while (t->first && t->first->generation != t->generation)
        advert_remove(t->first, now);
}

void overlay_clear(struct overlay *o)
{
    for (size_t i = 0; i < o->buckets_n; i++)
        for (struct address *a = o->buckets[i], *chain; a; a = chain) {
            chain = a->chain;
            for (struct advert *v = a->adverts, *sibling; v; v = sibling) {
                sibling = v->sibling;
                v->table->origin->adverts--;
                o->all->copies_n -= !is_own(v);
                free(v);
            }
            queue_remove(a);
            free(a);
        }
    free(o->buckets);
    free(o->tombstones.v);
    map_done_with(&o->ports, free);
}
