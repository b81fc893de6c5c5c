/* reconcile_held.c: objects that are left alone for a while, and the desired state without them. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/yield.h"
#include "netcfg/reconcile/reconcile_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netattr.h"

void held_done(struct held *h)
{
    map_done(&h->places);
    free(h->v);
    *h = (struct held){0};
}

struct held_one *held_find(const struct held *h, const object_id *object)
{
    uintptr_t place = (uintptr_t)map_get(&h->places, object->b, sizeof(object->b));
    return place > 0 ? &h->v[place - 1] : NULL;
}

static void set_place(struct held *h, size_t i)
{
    map_set(&h->places, h->v[i].object.b, ID_BYTES, (void *)(uintptr_t)(i + 1));
}

bool held_is(const struct held *h, const object_id *object)
{
    const struct held_one *o = held_find(h, object);
    return o != NULL && !o->trying;
}

struct held_one *held_add(
    struct held *h, const object_id *object, enum object_state state, time_ms now)
{
    struct held_one *o = held_find(h, object);
    if (o == NULL) {
        VEC_PUSH(h, ((struct held_one){.object = *object}));
        set_place(h, h->n - 1);
        o = &h->v[h->n - 1];
    }
    time_ms pause = RECONCILE_RETRY_MS_MIN;
    for (unsigned i = 0; i < o->tries && pause < RECONCILE_RETRY_MS_MAX; i++)
        pause *= 2;
    o->tries++;
    o->state = state;
    o->trying = false;
    o->retry_at = now + (pause < RECONCILE_RETRY_MS_MAX ? pause : RECONCILE_RETRY_MS_MAX);
    return o;
}

void held_release(struct held *h, time_ms now)
{
    for (size_t i = 0; i < h->n; i++)
        h->v[i].trying |= h->v[i].retry_at <= now;
}

void held_edited(struct held *h, const struct netstate *desired)
{
    for (size_t i = 0; i < h->n; i++) {
        struct held_one *o = &h->v[i];
        yield(); /* each looks through all that is wanted */
        uint64_t now = netstate_fingerprint(desired, &o->object);
        if (now == o->fingerprint)
            continue;
        o->fingerprint = now;
        o->trying = true;
        o->tries = 0;
    }
}

bool held_succeeded(struct held *h)
{
    size_t kept = 0;
    for (size_t i = 0; i < h->n; i++) {
        if (h->v[i].trying) {
            map_remove(&h->places, h->v[i].object.b, ID_BYTES);
            continue;
        }
        h->v[kept] = h->v[i];
        set_place(h, kept++);
    }
    bool any = kept < h->n;
    h->n = kept;
    return any;
}

void held_hasten(struct held *h, enum object_state state, time_ms now)
{
    for (size_t i = 0; i < h->n; i++) {
        if (h->v[i].state == state)
            h->v[i].retry_at = now;
    }
}

time_ms held_next(const struct held *h)
{
    time_ms next = TIME_NEVER;
    for (size_t i = 0; i < h->n; i++) {
        if (!h->v[i].trying && h->v[i].retry_at < next)
            next = h->v[i].retry_at;
    }
    return next;
}

/* --- the desired state without them ---------------------------------------- */

/* A link of a held object as it is found: nothing of it is decided. */
static void keep_link(struct netstate *s, const struct netif *actual)
{
    struct netif *l = netstate_add_link(s, actual->name, actual->kind);
    netif_mark(l, &actual->owner, actual->role, actual->alias);
}

/* Attributes of a foreign link stay as they are, so that nothing is given back meanwhile. */
static void keep_borrowed(struct netif *wanted, const struct netif *actual, uint64_t bits)
{
    for (bits &= wanted->set; bits != 0; bits &= bits - 1) {
        enum netattr a = (enum netattr)__builtin_ctzll(bits);
        if (actual != NULL && netif_has(actual, a))
            wanted->attr[a] = actual->attr[a];
        else
            wanted->set &= ~(1ULL << a);
    }
}

static void filter_links(const struct held *h, const struct netstate *desired,
    const struct netstate *actual, struct netstate *ret)
{
    for (size_t i = 0; i < desired->links.n; i++) {
        const struct netif *w = &desired->links.v[i];
        if (!w->borrowed && held_is(h, &w->owner))
            continue;
        struct netif copy = *w;
        const struct netif *master = netstate_link(desired, netif_name(w, NA_MASTER));
        uint64_t bits = w->borrowed && held_is(h, &w->owner) ? ~0ULL : 0;
        if (w->borrowed && master != NULL && held_is(h, &master->owner))
            bits |= 1ULL << NA_MASTER;
        keep_borrowed(&copy, netstate_link(actual, w->name), bits);
        *netstate_add_link(ret, copy.name, copy.kind) = copy;
    }
    for (size_t i = 0; i < actual->links.n; i++) {
        const struct netif *l = &actual->links.v[i];
        if (l->ours && held_is(h, &l->owner) && netstate_link(ret, l->name) == NULL)
            keep_link(ret, l);
    }
}

/* Whether the rows of this link are those of the actual state: it is of a held object. */
static bool rows_stay(const struct held *h, const struct netstate *s, const char *link)
{
    const struct netif *l = netstate_link(s, link);
    return l != NULL && !l->borrowed && (l->ours || !ID_IS_ZERO(&l->owner)) &&
           held_is(h, &l->owner);
}

/* Rows of held objects as they are, the others as they are wanted. Set elements also stay where
 * their link is another program's, or does not exist. */
static void filter_rows(const struct held *h, enum row_kind k, const struct netstate *desired,
    const struct netstate *actual, struct netstate *ret)
{
    struct map stay = MAP_INIT;
    for (size_t i = 0; k == ROW_ELEMENT && i < desired->elements.n; i++)
        if (held_is(h, &desired->elements.v[i].owner))
            map_set_str(&stay, desired->elements.v[i].link, &stay);
    for (size_t i = 0; i < desired->rows[k].n; i++) {
        const struct row_head *row = row_at(desired, k, i);
        if (!held_is(h, &row->owner) && !rows_stay(h, actual, row->link) &&
            map_get_str(&stay, row->link) == NULL)
            rows_push(ret, k, row);
    }
    for (size_t i = 0; i < actual->rows[k].n; i++) {
        const struct row_head *row = row_at(actual, k, i);
        if (rows_stay(h, actual, row->link) || map_get_str(&stay, row->link) != NULL)
            rows_push(ret, k, row);
    }
    map_done(&stay);
}

bool held_filter(const struct held *h, const struct netstate *desired,
    const struct netstate *actual, struct netstate *ret)
{
    bool any = false;
    for (size_t i = 0; i < h->n; i++)
        any |= !h->v[i].trying;
    if (!any)
        return false;
    *ret = (struct netstate){0};
    filter_links(h, desired, actual, ret);
    for (enum row_kind k = 0; k < ROW_KINDS; k++)
        filter_rows(h, k, desired, actual, ret);
    netstate_sort(ret);
    return true;
}

/* --- fingerprint ----------------------------------------------------------- */

/* FNV-1a: two wishes of one object are told apart, no enemy chooses them. */
static uint64_t mix(uint64_t hash, const void *p_, size_t n)
{
    const uint8_t *p = p_;
    for (size_t i = 0; i < n; i++)
        hash = (hash ^ p[i]) * 0x100000001b3u;
    return hash;
}

static uint64_t mix_link(uint64_t hash, const struct netif *l)
{
    char text[NETATTR_TEXT];
    hash = mix(hash, l->name, sizeof(l->name));
    hash = mix(hash, &l->kind, sizeof(l->kind));
    hash = mix(hash, &l->encrypted, sizeof(l->encrypted));
    hash = mix(hash, &l->set, sizeof(l->set));
    for (enum netattr a = 0; a < NA_COUNT; a++) {
        if (netif_has(l, a)) {
            netattr_format(a, &l->attr[a], text);
            hash = mix(hash, text, strlen(text) + 1);
        }
    }
    return hash;
}

/* By its text, which omits values that change on their own, such as lifetimes. */
static uint64_t mix_row(uint64_t hash, enum row_kind k, const void *row)
{
    struct kop op = {.type = kop_row_type(k, true)};
    char text[KOP_TEXT];
    memcpy(&op.row, row, row_bytes(k));
    kop_format(&op, text);
    return mix(hash, text, strlen(text) + 1);
}

uint64_t netstate_fingerprint(const struct netstate *s, const object_id *object)
{
    uint64_t hash = 0xcbf29ce484222325u;
    for (size_t i = 0; i < s->links.n; i++) {
        if (ID_EQ(&s->links.v[i].owner, object))
            hash = mix_link(hash, &s->links.v[i]);
    }
    for (enum row_kind k = 0; k < ROW_KINDS; k++)
        for (size_t i = 0; i < s->rows[k].n; i++)
            if (ID_EQ(&row_at(s, k, i)->owner, object))
                hash = mix_row(hash, k, row_at(s, k, i));
    return hash;
}
