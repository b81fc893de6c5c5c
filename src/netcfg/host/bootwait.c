/* bootwait.c: compares what an interface has with what it had before the reboot. */
#include "netcfg/host/bootwait.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "schema/value.h"

enum { MASTERS_MAX = 4 }; /* a NIC in a bond in a bond in a switch */

void bootwaits_done(struct bootwaits *l)
{
    free(l->v);
    *l = (struct bootwaits){0};
}

struct bootwait *bootwaits_find(const struct bootwaits *l, const char *name)
{
    for (size_t i = 0; l != NULL && i < l->n; i++)
        if (ifname_is_of(l->v[i].name, name))
            return &l->v[i];
    return NULL;
}

bool bootwaits_is_late(const struct bootwaits *l, const char *name)
{
    const struct bootwait *w = bootwaits_find(l, name);
    return w != NULL && w->late;
}

/* On an adopted interface the manager's own client still hears the server. */
bool bootwaits_need_lease(const struct bootwaits *l, const char *link)
{
    for (size_t i = 0; l != NULL && i < l->n; i++) {
        const struct bootwait *w = &l->v[i];
        if (w->fallback[0] && ifname_is_of(w->carrier, link) && !ifname_is_of(w->name, link))
            return true;
    }
    return false;
}

/* --- summaries -------------------------------------------------------------------------------- */

static void count_address(struct bootwait_config *c, const struct netaddr *a)
{
    bool v6 = a->prefix.ip.family == 6;
    c->addresses[v6]++;
    c->dynamic[v6] |= a->dynamic || a->leased;
}

static void count_route(struct bootwait_config *c, const struct netroute *r)
{
    c->routes++;
    c->gateway[r->dst.ip.family == 6] |= r->dst.len == 0;
}

static uint32_t larger(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

static void config_widen(struct bootwait_config *c, const struct bootwait_config *by)
{
    for (int f = 0; f < 2; f++) {
        c->addresses[f] = larger(c->addresses[f], by->addresses[f]);
        c->gateway[f] |= by->gateway[f];
        c->dynamic[f] |= by->dynamic[f];
    }
    c->routes = larger(c->routes, by->routes);
    c->up |= by->up;
    c->has_port |= by->has_port;
}

static bool config_covers(const struct bootwait_config *c, const struct bootwait_config *other)
{
    for (int f = 0; f < 2; f++)
        if (c->addresses[f] < other->addresses[f] || c->gateway[f] < other->gateway[f])
            return false;
    return c->routes >= other->routes && c->up >= other->up && c->has_port >= other->has_port;
}

static bool has_port(const struct netstate *s, const struct netif *master)
{
    for (size_t i = 0; master->kind != LINK_VLAN && i < s->links.n; i++) {
        const struct netif *l = &s->links.v[i];
        if (l->kind != LINK_TAP && strcmp(netif_name(l, NA_MASTER), master->name) == 0)
            return true;
    }
    return false;
}

static struct bootwait_config config_on(const struct netstate *s, const struct netif *l)
{
    struct bootwait_config c = {.up = netif_uint(l, NA_UP) != 0, .has_port = has_port(s, l)};
    ROWS_OF_LINK(s->addrs, i, l->name)
    if (netaddr_is_hosts(&s->addrs.v[i]))
        count_address(&c, &s->addrs.v[i]);
    for (size_t i = 0; i < s->routes.n; i++)
        if (strcmp(s->routes.v[i].link, l->name) == 0 && netroute_is_hosts(&s->routes.v[i]))
            count_route(&c, &s->routes.v[i]);
    return c;
}

static struct bootwait_config config_moved(const struct hostrows *h, const char *home)
{
    struct bootwait_config c = {0};
    for (size_t i = 0; i < h->addrs.n; i++)
        if (strcmp(h->addrs.v[i].home, home) == 0)
            count_address(&c, &h->addrs.v[i]);
    for (size_t i = 0; i < h->routes.n; i++)
        if (strcmp(h->routes.v[i].home, home) == 0)
            count_route(&c, &h->routes.v[i]);
    return c;
}

static const struct netif *carrier_of(const struct netstate *s, const struct netif *l)
{
    for (int i = 0; i < MASTERS_MAX; i++) {
        const struct netif *master = netstate_link(s, netif_name(l, NA_MASTER));
        if (master == NULL || !master->ours)
            break;
        l = master;
    }
    return l;
}

/* --- the wait --------------------------------------------------------------------------------- */

void bootwait_begin(struct bootwait *w, time_ms now, time_ms limit)
{
    w->waiting = true;
    w->fallback[0] = w->fallback[1] = false;
    w->changed = w->recheck = now;
    w->until = now + limit;
}

void bootwait_reset(struct bootwait *w)
{
    bool advertised = w->expected.dynamic[1]; /* no field asks for such an address */
    w->waiting = w->fallback[0] = false;
    w->fallback[1] = advertised;
    w->expected = (struct bootwait_config){.addresses[1] = advertised, .dynamic[1] = advertised};
}

static bool has_address(const struct bootwait_config *c)
{
    return c->addresses[0] + c->addresses[1] > 0;
}

/* A manager adds routes after their address, and the kernel needs the address on that interface. */
static bool got_first_address(const struct bootwait_config *before,
    const struct bootwait_config *after, const struct bootwait_config *away)
{
    for (int f = 0; f < 2; f++)
        if (after->addresses[f] > 0 && before->addresses[f] == 0 && away->addresses[f] == 0)
            return true;
    return false;
}

/* Outside a wait the record only grows: a manager that stops at shutdown must not erase it. */
bool bootwait_observe(
    struct bootwait *w, const struct netstate *actual, const struct hostrows *moved, time_ms now)
{
    const struct netif *l = netstate_link(actual, w->name);
    struct bootwait_config before = w->seen, after = {0}, away = config_moved(moved, w->name);
    struct bootwait_config own = {0};
    if (l != NULL) {
        own = after = config_on(actual, l);
        config_widen(&after, &away);
    }
    memcpy(w->carrier, l != NULL ? carrier_of(actual, l)->name : w->name, sizeof(w->carrier));
    const bool was_seen = w->exists, is_first = got_first_address(&w->own, &own, &away);
    w->own = own;
    w->exists = l != NULL;
    w->seen = after;
    if (!config_covers(&after, &before) || !config_covers(&before, &after))
        w->changed = now;
    bool is_attached = !w->adopted && strcmp(w->carrier, w->name) != 0;
    if (is_attached && w->waiting) {
        w->until = now; /* attached already: the manager cannot work on it any more */
    } else if (is_attached && is_first) {
        w->late = true;
        w->until = now + BOOTWAIT_LINGER_MS;
    } else if (was_seen && !w->adopted && is_first &&
               (!w->waiting || w->until < now + BOOTWAIT_LINGER_MS)) {
        bootwait_begin(w, now, BOOTWAIT_LINGER_MS);
        w->expected.gateway[own.addresses[0] == 0] = true;
    }
    if (w->waiting || w->late)
        return false;
    config_widen(&w->expected, &after);
    w->fallback[0] &= after.addresses[0] == 0;
    w->fallback[1] &= !after.dynamic[1];
    bool is_bare = !has_address(&after) && !netstate_address(actual, w->name).family;
    return w->adopted && ((before.up && !after.up) || (has_address(&before) && is_bare));
}

const char *bootwait_missing(const struct bootwait *w)
{
    static const char *const address[2][2] = {
        {"an IPv4 address", "a DHCP lease"}, {"an IPv6 address", "a dynamic IPv6 address"}};
    static const char *const gateway[2] = {"an IPv4 default route", "an IPv6 default route"};
    if (!w->exists)
        return "the interface";
    for (int f = 0; f < 2; f++)
        if (w->expected.addresses[f] > 0 && w->seen.addresses[f] == 0)
            return address[f][w->expected.dynamic[f]];
    for (int f = 0; f < 2; f++)
        if (w->expected.gateway[f] && !w->seen.gateway[f])
            return gateway[f];
    return w->seen.up ? NULL : "the link state UP";
}

static bool lacks_gateway(const struct bootwait_config *c)
{
    return (c->addresses[0] > 0 && !c->gateway[0]) || (c->addresses[1] > 0 && !c->gateway[1]);
}

time_ms bootwait_deadline(const struct bootwait *w)
{
    if (!w->waiting && !w->late)
        return TIME_NEVER;
    if (w->late ? lacks_gateway(&w->seen) : bootwait_missing(w) != NULL)
        return w->until;
    bool complete = config_covers(&w->seen, &w->expected);
    time_ms settled = w->changed + (complete ? BOOTWAIT_SETTLE_MS : BOOTWAIT_LINGER_MS);
    settled = settled > w->recheck ? settled : w->recheck;
    return settled < w->until ? settled : w->until;
}

bool bootwait_postpone(struct bootwait *w, time_ms now)
{
    w->recheck = now + BOOTWAIT_RECHECK_MS;
    return now < w->until && now < w->changed + BOOTWAIT_LINGER_MS;
}

/* The record starts over, so that what the manager no longer configures delays one boot only. A
 * dynamic address stays expected while it has a manager: its server may just be down. */
void bootwait_end(struct bootwait *w, const char *manager)
{
    bool unmanaged = w->manager[0] != '\0' && manager[0] == '\0' && w->exists;
    struct bootwait_config was = w->expected;
    w->abandoned = w->adopted && !w->exists && w->manager[0] == '\0';
    if (manager[0] != '\0' || bootwait_missing(w) != NULL)
        snprintf(w->manager, sizeof(w->manager), "%s", manager);
    w->waiting = false;
    w->expected = w->seen;
    for (int f = 0; f < 2; f++) {
        w->fallback[f] = was.dynamic[f] && w->seen.addresses[f] == 0 && !unmanaged;
        if (!w->fallback[f])
            continue;
        w->expected.addresses[f] = 1;
        w->expected.dynamic[f] = true;
        w->expected.gateway[f] |= was.gateway[f];
    }
}

/* --- stored form ------------------------------------------------------------------------------ */

static const char *const FAMILIES[2] = {"ipv4", "ipv6"};

struct value *bootwaits_to_value(const struct bootwaits *l)
{
    struct value *list = value_list();
    for (size_t i = 0; i < l->n; i++) {
        const struct bootwait *w = &l->v[i];
        struct value *v = value_map();
        value_add(list, v);
        value_set_text(v, "name", w->name);
        value_set_text(v, "manager", w->manager);
        value_set_bool(v, "adopted", w->adopted);
        value_set_bool(v, "abandoned", w->abandoned);
        value_set_bool(v, "waiting", w->waiting);
        value_set_bool(v, "has_port", w->expected.has_port);
        value_set_int(v, "routes", w->expected.routes);
        for (int f = 0; f < 2; f++) {
            struct value *family = value_set(v, FAMILIES[f], value_map());
            value_set_int(family, "addresses", w->expected.addresses[f]);
            value_set_bool(family, "gateway", w->expected.gateway[f]);
            value_set_bool(family, "dynamic", w->expected.dynamic[f]);
            value_set_bool(family, "fallback", w->fallback[f]);
        }
    }
    return list;
}

void bootwaits_from_value(const struct value *list, struct bootwaits *ret)
{
    *ret = (struct bootwaits){0};
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && i < BOOTWAIT_MAX; i++) {
        const struct value *v = list->v[i];
        const char *name = value_get_text(v, "name"), *manager = value_get_text(v, "manager");
        if (name == NULL || manager == NULL || strlen(name) > IFNAME_MAX)
            continue;
        struct bootwait w = {.adopted = value_get_bool(v, "adopted", false),
            .abandoned = value_get_bool(v, "abandoned", false),
            .waiting = value_get_bool(v, "waiting", false),
            .expected.has_port = value_get_bool(v, "has_port", false),
            .expected.routes = (uint32_t)value_get_int(v, "routes", 0)};
        snprintf(w.name, sizeof(w.name), "%s", name);
        snprintf(w.manager, sizeof(w.manager), "%s", manager);
        for (int f = 0; f < 2; f++) {
            const struct value *family = value_get(v, FAMILIES[f]);
            w.expected.addresses[f] = (uint32_t)value_get_int(family, "addresses", 0);
            w.expected.gateway[f] = value_get_bool(family, "gateway", false);
            w.expected.dynamic[f] = value_get_bool(family, "dynamic", false);
            w.fallback[f] = value_get_bool(family, "fallback", false);
        }
        VEC_PUSH(ret, w);
    }
}
