/* exit_changes.c: see tenant/exit_changes.h. */
#include "agent/tenant/exit_changes.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "base/mem.h"
#include "netcfg/kernel/connection.h"
#include "netcfg/kinds/router.h"
#include "netcfg/kinds/router_exit.h"

enum { ANNOUNCEMENTS = 4, ANNOUNCE_EACH_MS = 1000 };

struct seen_exit {
    object_id router;
    uint16_t zone;
    uint64_t hash; /* of its struct exit_zone */
    bool present;  /* in the current scan */
    unsigned announcements;
};

struct exit_changes {
    struct map routers; /* object ID → struct seen_exit */
    time_ms announce_at;
};

struct exit_changes *exit_changes_new(void)
{
    struct exit_changes *all = MEM_NEW(struct exit_changes);
    all->announce_at = TIME_NEVER;
    return all;
}

void exit_changes_free(struct exit_changes *all)
{
    if (all)
        map_done_with(&all->routers, free);
    free(all);
}

/* --- announcements ---------------------------------------------------------------------------- */

static bool is_exit_address(const struct netaddr *a)
{
    return a->prefix.ip.family == 4 || !ip_is_link_local(&a->prefix.ip);
}

void exit_changes_announce(struct agent *a, struct exit_changes *all, const object_id *router)
{
    struct seen_exit *x = map_get(&all->routers, router->b, ID_BYTES);
    if (!x || !a->kernel->ops->announce)
        return;
    x->announcements = ANNOUNCEMENTS;
    all->announce_at = agent_now(a);
}

/* Addresses that this node is about to give up are not announced. */
static void announce(struct agent *a, struct seen_exit *x)
{
    const struct netstate *s = converge_last_actual(a);
    const struct netif *inner = netstate_exit_link(s, &x->router, EXIT_INNER);
    const struct netif *outer = netstate_exit_link(s, &x->router, EXIT_OUTER);
    x->announcements--;
    if (!inner || !outer || !netif_name(outer, NA_MASTER)[0])
        return;
    ROWS_OF_LINK(s->addrs, i, inner->name)
    if (is_exit_address(&s->addrs.v[i]) && netstate_addr(converge_desired(a), &s->addrs.v[i]))
        a->kernel->ops->announce(a->kernel, inner, &s->addrs.v[i].prefix.ip);
}

void exit_changes_work(struct agent *a, struct exit_changes *all)
{
    struct seen_exit *x;
    if (all->announce_at > agent_now(a))
        return;
    all->announce_at = TIME_NEVER;
    for (size_t i = 0; map_each(&all->routers, &i, NULL, NULL, (void **)&x);) {
        if (x->announcements > 0)
            announce(a, x);
        if (x->announcements > 0)
            all->announce_at = agent_now(a) + ANNOUNCE_EACH_MS;
    }
}

time_ms exit_changes_deadline(const struct exit_changes *all)
{
    return all->announce_at;
}

/* --- tracked connections ---------------------------------------------------------------------- */

static void addresses_read(const struct agent *a, const struct object *router, struct exit_zone *z)
{
    const struct netstate *s = converge_last_actual(a);
    char inner[IFNAME_BYTES];
    exit_link_name(&router->id, EXIT_INNER, inner);
    ROWS_OF_LINK(s->addrs, i, inner)
    if (is_exit_address(&s->addrs.v[i]))
        VEC_PUSH(&z->addresses, s->addrs.v[i].prefix);
    z->nat = z->addresses.n > 0 && router_exit_of(router).nat;
}

static void subnets_read(const struct agent *a, const struct object *router, struct exit_zone *z)
{
    const struct object *overlay;
    struct prefix subnet;
    for (size_t i = 0; (overlay = router_each_overlay(intent_in_effect(a), router, &i));)
        for (uint8_t family = 4; family <= 6; family += 2)
            if (overlay_subnet(overlay, family, &subnet))
                VEC_PUSH(&z->subnets, subnet);
}

static void zone_done(struct exit_zone *z)
{
    free(z->addresses.v);
    free(z->subnets.v);
}

/* A new subnet has no connections yet, so the subnets do not count. */
static uint64_t zone_hash(const struct exit_zone *z)
{
    uint64_t seed = (uint64_t)z->zone << 1 | z->nat;
    return z->addresses.n ? map_hash(seed, z->addresses.v, z->addresses.n * sizeof(struct prefix))
                          : seed;
}

static void router_look(
    struct agent *a, struct exit_changes *all, const struct object *o, struct stale_filter *changed)
{
    struct router_ids ids;
    if (router_exit_of(o).type == EXIT_NONE ||
        !netstate_router_ids(converge_last_actual(a), o, &ids))
        return;
    struct seen_exit *x = map_get(&all->routers, o->id.b, ID_BYTES);
    struct exit_zone z = {.zone = ids.zone};
    if (!x) {
        x = MEM_NEW(struct seen_exit);
        map_set(&all->routers, o->id.b, ID_BYTES, x);
    }
    addresses_read(a, o, &z);
    bool differs = x->hash != zone_hash(&z);
    *x = (struct seen_exit){o->id, z.zone, zone_hash(&z), true, x->announcements};
    if (!differs) {
        zone_done(&z);
        return;
    }
    subnets_read(a, o, &z);
    VEC_PUSH(changed, z);
    exit_changes_announce(a, all, &o->id);
}

void exit_changes_look(struct agent *a, struct exit_changes *all)
{
    struct stale_filter changed = {0};
    const struct object *o;
    struct seen_exit *x;
    struct err e;
    for (size_t i = 0; (o = intent_each_on(intent_in_effect(a), a->node, KIND_ROUTER, &i));)
        router_look(a, all, o, &changed);
    for (size_t i = 0; map_each(&all->routers, &i, NULL, NULL, (void **)&x);) {
        if (x->present) {
            x->present = false;
            continue;
        }
        VEC_PUSH(&changed, ((struct exit_zone){.zone = x->zone}));
        free(map_remove(&all->routers, x->router.b, ID_BYTES));
    }
    exit_changes_work(a, all); /* first: reading the table of connections takes long */
    if (changed.n > 0 && a->kernel->ops->forget_connections &&
        a->kernel->ops->forget_connections(a->kernel, &changed, &e) < 0)
        agent_log(a, LOG_WARN, "%s (%s)", e.what, e.why);
    for (size_t i = 0; i < changed.n; i++)
        zone_done(&changed.v[i]);
    free(changed.v);
}
