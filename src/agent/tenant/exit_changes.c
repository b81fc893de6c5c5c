/* exit_changes.c: see tenant/exit_changes.h. */
#include "agent/tenant/exit_changes.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "base/mem.h"
#include "netcfg/kinds/router_exit.h"

enum { ANNOUNCEMENTS = 4, ANNOUNCE_EACH_MS = 1000 };

struct seen_exit {
    object_id router;
    uint64_t hash; /* of its addresses on this node */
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

void exit_changes_silence(struct exit_changes *all, const object_id *router)
{
    struct seen_exit *x = map_get(&all->routers, router->b, ID_BYTES);
    if (x)
        x->announcements = 0;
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

/* --- changes ---------------------------------------------------------------------------------- */

static uint64_t addresses_hash(const struct agent *a, const struct object *router)
{
    const struct netstate *s = converge_last_actual(a);
    char inner[IFNAME_BYTES];
    uint64_t hash = 0;
    exit_link_name(&router->id, EXIT_INNER, inner);
    ROWS_OF_LINK(s->addrs, i, inner)
    if (is_exit_address(&s->addrs.v[i]))
        hash = map_hash(hash, &s->addrs.v[i].prefix, sizeof(struct prefix));
    return hash;
}

static void router_look(struct agent *a, struct exit_changes *all, const struct object *o)
{
    struct seen_exit *x = map_get(&all->routers, o->id.b, ID_BYTES);
    if (!x) {
        x = MEM_NEW(struct seen_exit);
        map_set(&all->routers, o->id.b, ID_BYTES, x);
    }
    uint64_t before = x->hash;
    *x = (struct seen_exit){o->id, addresses_hash(a, o), true, x->announcements};
    if (x->hash != before)
        exit_changes_announce(a, all, &o->id);
}

void exit_changes_look(struct agent *a, struct exit_changes *all)
{
    const struct object *o;
    struct seen_exit *x;
    for (size_t i = 0; (o = intent_each_on(intent_in_effect(a), a->node, KIND_ROUTER, &i));)
        if (router_exit_of(o).type != EXIT_NONE)
            router_look(a, all, o);
    for (size_t i = 0; map_each(&all->routers, &i, NULL, NULL, (void **)&x);) {
        if (x->present)
            x->present = false;
        else
            free(map_remove(&all->routers, x->router.b, ID_BYTES));
    }
}
