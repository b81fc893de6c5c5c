/* bindings_local.c: the addresses that this node learns, restores, withdraws and freezes. */
#include "base/err.h"
#include "gossip/bindings/bindings_inner.h"

static const struct ip no_ip;

/* --- duplicates ------------------------------------------------------------------------------- */

/* Whether one more move makes it a duplicate. So does a counter that cannot grow. */
static bool moves_too_often(const struct address *a, time_ms now)
{
    uint32_t oldest = a->moved[BINDING_MOVES_MAX - 2];
    return a->moves == UINT32_MAX ||
           (oldest != 0 && address_tick(now) - oldest < BINDING_MOVES_MS / BINDINGS_TICK_MS);
}

static time_ms thaw_time(const struct address *a, time_ms now)
{
    time_ms age = (time_ms)(address_tick(now) - a->frozen_at) * BINDINGS_TICK_MS;
    return now - age + BINDING_FROZEN_MS;
}

static void thaw_schedule(struct overlay *o, time_ms at)
{
    o->thaw_at = at < o->thaw_at ? at : o->thaw_at;
    overlay_wake(o, at);
}

static void freeze(struct address *a, const struct mac *mac, uint32_t port, time_ms now)
{
    struct overlay *o = a->overlay;
    const struct advert *own = address_advert(a, &o->own);
    struct delta_entry x = {.moves = a->moves, .state = ADVERT_FROZEN, .mac = *mac, .ip = a->ip};
    if (own && a->winner == &o->own) {
        x.state = ADVERT_CONTESTED;
        x.mac = own->mac;
        port = own->port;
    }
    a->frozen_at = address_tick(now);
    o->all->stats.frozen++;
    thaw_schedule(o, now + BINDING_FROZEN_MS);
    advert_put(o, &o->own, &x, port, now);
}

static void thaw(struct advert *v, time_ms now)
{
    struct address *a = v->address;
    struct delta_entry x = advert_entry(v);
    memset(a->moved, 0, sizeof(a->moved));
    address_queue(a);
    x.state = ADVERT_ACTIVE;
    if (v->state == ADVERT_FROZEN)
        advert_remove(v, now);
    else
        advert_put(a->overlay, v->table, &x, v->port, now);
}

void overlay_thaw(struct overlay *o, bool all, time_ms now)
{
    if (o->thaw_at == TIME_NEVER)
        return;
    o->thaw_at = TIME_NEVER;
    /* A frozen MAC address has no local IP addresses, so a thaw frees no other advert. */
    for (struct advert *v = o->own.first, *next; v; v = next) {
        next = v->next;
        if (v->state == ADVERT_ACTIVE)
            continue;
        if (all || thaw_time(v->address, now) <= now)
            thaw(v, now);
        else
            thaw_schedule(o, thaw_time(v->address, now));
    }
}

size_t bindings_thaw(struct bindings *b, const object_id *overlay, time_ms now)
{
    struct overlay *o = bindings_overlay(b, overlay);
    size_t n = o ? o->status.duplicates : 0;
    if (n == 0)
        return 0;
    overlay_thaw(o, true, now);
    o->thaw_others = o->status.duplicates > 0;
    overlay_wake(o, now);
    return n;
}

/* --- learning --------------------------------------------------------------------------------- */

static bool has_room(struct bindings *b)
{
    b->stats.over_limit += b->self.adverts >= BINDINGS_NODE_MAX;
    return b->self.adverts < BINDINGS_NODE_MAX;
}

static int learn(
    struct overlay *o, const struct mac *mac, const struct ip *ip, uint32_t port, time_ms now)
{
    struct address *a = address_find(o, mac, ip);
    struct advert *own = address_advert(a, &o->own), *winner = address_winner(a);
    struct delta_entry x = {.moves = winner ? winner->moves : 1, .mac = *mac, .ip = *ip};
    bool same_mac = own && memcmp(&own->mac, mac, sizeof(*mac)) == 0;
    if (same_mac && own->port != port)
        advert_set_port(own, port);
    if (same_mac && own->state != ADVERT_FROZEN)
        return 0;
    if (own && own->state != ADVERT_ACTIVE)
        return -ERR_BUSY;
    if (!own && !has_room(o->all))
        return -ERR_LIMIT;
    /* An IP address that stays with its MAC address has not moved. */
    if (winner && (!ip->family || memcmp(&winner->mac, mac, sizeof(*mac)) != 0)) {
        if (winner->state != ADVERT_FROZEN && moves_too_often(a, now)) {
            freeze(a, mac, port, now);
            return -ERR_BUSY;
        }
        x.moves += x.moves < UINT32_MAX;
    }
    advert_put(o, &o->own, &x, port, now);
    return 0;
}

/* The IP addresses of a MAC address that came to this node, or to another port of it. */
static void ips_follow(struct address *holder, uint32_t port, time_ms now)
{
    struct overlay *o = holder->overlay;
    size_t adopted = 0;
    for (struct advert *v = holder->ips; v; v = v->ip_next) {
        if (v->table == &o->own)
            advert_set_port(v, port);
        else if (adopted < BINDINGS_ADOPT_MAX && v == address_winner(v->address) &&
                 !address_advert(v->address, &o->own))
            adopted += learn(o, &v->mac, &v->address->ip, port, now) == 0;
    }
}

int bindings_learn(struct bindings *b, const object_id *overlay, const struct mac *mac,
    const struct ip *ip, uint32_t port, time_ms now)
{
    struct overlay *o = bindings_overlay(b, overlay);
    if (!o)
        return -ERR_NOT_FOUND;
    if (!binding_is_valid(mac, ip ? ip : &no_ip))
        return -ERR_SYNTAX;
    const struct advert *own = address_advert(address_find(o, mac, &no_ip), &o->own);
    if (!own || own->port != port || own->state != ADVERT_ACTIVE) {
        int r = learn(o, mac, &no_ip, port, now);
        if (r < 0)
            return r;
        ips_follow(address_find(o, mac, &no_ip), port, now);
    }
    return ip && ip->family ? learn(o, mac, ip, port, now) : 0;
}

void bindings_withdraw(struct bindings *b, const object_id *overlay, const struct mac *mac,
    const struct ip *ip, time_ms now)
{
    struct overlay *o = bindings_overlay(b, overlay);
    struct advert *own = o ? address_advert(address_find(o, mac, ip ? ip : &no_ip), &o->own) : NULL;
    if (own && memcmp(&own->mac, mac, sizeof(*mac)) == 0)
        advert_remove(own, now);
}

struct binding_count bindings_of_port(
    const struct bindings *b, const object_id *overlay, uint32_t port)
{
    const struct overlay *o = bindings_overlay(b, overlay);
    const struct binding_count *count = o ? map_get(&o->ports, &port, sizeof(port)) : NULL;
    return count ? *count : (struct binding_count){0};
}

void bindings_withdraw_port(
    struct bindings *b, const object_id *overlay, uint32_t port, time_ms now)
{
    struct overlay *o = bindings_overlay(b, overlay);
    if (!o || !map_get(&o->ports, &port, sizeof(port)))
        return;
    /* IP addresses first, so that no removal frees a second advert. */
    for (int ips = 1; ips >= 0; ips--)
        for (struct advert *v = o->own.first, *next; v; v = next) {
            next = v->next;
            if (v->port == port && (v->address->ip.family != 0) == ips)
                advert_remove(v, now);
        }
}

/* --- after a start ---------------------------------------------------------------------------- */

static struct table *restored_table(struct overlay *o, const struct binding *x)
{
    if (!x->ip.family)
        return x->local ? &o->own : overlay_table(o, &x->node);
    const struct advert *holder = address_winner(address_find(o, &x->mac, &no_ip));
    return holder ? holder->table : NULL;
}

bool bindings_restore(struct bindings *b, const struct binding *x, time_ms now)
{
    struct overlay *o = bindings_overlay(b, &x->overlay);
    if (!o || !binding_is_valid(&x->mac, &x->ip))
        return false;
    struct table *t = restored_table(o, x);
    struct address *a = address_find(o, &x->mac, &x->ip);
    uint32_t port = x->port;
    if (address_winner(a)) { /* the kernel's entry may differ from it */
        a->known = true;
        address_queue(a);
        return true;
    }
    if (!t || (t == &o->own ? !has_room(b) : t->run != 0 || b->copies_n >= BINDINGS_MAX))
        return false;
    if (x->ip.family)
        port = address_winner(address_find(o, &x->mac, &no_ip))->port;
    struct delta_entry entry = {.mac = x->mac, .ip = x->ip};
    advert_put(o, t, &entry, port, now);
    address_unqueue(address_find(o, &x->mac, &x->ip));
    o->restored |= t == &o->own;
    return true;
}
