/* address_table.c: see intent/kinds/address_table.h. */
#include "intent/kinds/address_table.h"

#include <stdlib.h>

#include "base/map.h"
#include "base/mem.h"
#include "intent/kinds/router_balancer.h"
#include "schema/pool.h"

enum overlap address_uses_overlap(enum address_use a, enum address_use b)
{
    enum { Y = OVERLAP_ALLOWED, W = OVERLAP_WARNED, N = OVERLAP_REFUSED };
    /* Each row ends at its own column. Other rules refine three cells: two routes differ in their
     * prefix, two forwards of an address in their ports, and a load balancer in a subnet has an
     * address that neither the gateway nor a guest has. */
    /* clang-format off */
    static const uint8_t matrix[ADDRESS_USES][ADDRESS_USES] = {
        [ADDRESS_SUBNET]       = {N},
        [ADDRESS_EXIT_SUBNET]  = {N, Y},
        [ADDRESS_EXIT_GATEWAY] = {N, Y, Y},
        [ADDRESS_OUTSIDE]      = {W, Y, N, Y},
        [ADDRESS_GUEST_ROUTE]  = {N, N, N, N, Y},
        [ADDRESS_BALANCER]     = {Y, Y, N, N, N, Y},
        [ADDRESS_PEER_SUBNET]  = {N, N, N, N, N, N, N},
    };
    /* clang-format on */
    return a > b ? matrix[a][b] : matrix[b][a];
}

/* --- adding entries --- */

void address_table_add_subnets(struct address_table *t, const struct object *overlay)
{
    struct address_entry e = {.use = ADDRESS_SUBNET, .owner = overlay, .overlay = overlay};
    for (uint8_t family = 4; family <= 6; family += 2)
        if (overlay_subnet(overlay, family, &e.prefix))
            VEC_PUSH(t, e);
}

struct adding {
    struct address_table *table;
    const struct object *router;
    struct map seen[ADDRESS_USES];
};

static void add_address(struct adding *x, enum address_use use, const struct ip *ip, size_t forward)
{
    if (ip->family != 0 && !map_set(&x->seen[use], ip, sizeof(*ip), x))
        VEC_PUSH(x->table, ((struct address_entry){
                               {*ip, (uint8_t)ip_bits(ip)}, use, x->router, .forward = forward}));
}

static void add_exit(struct adding *x, const struct prefix *address, const struct ip *gateway)
{
    if (address->ip.family != 0)
        VEC_PUSH(x->table,
            ((struct address_entry){prefix_network(address), ADDRESS_EXIT_SUBNET, x->router}));
    add_address(x, ADDRESS_EXIT_GATEWAY, gateway, 0);
    add_address(x, ADDRESS_OUTSIDE, &address->ip, 0);
}

void address_table_add_router(struct address_table *t, const struct object *router)
{
    const struct router_exit exit = router_exit_of(router);
    struct adding x = {t, router};
    struct router_forward f;
    struct ip ip;
    add_exit(&x, &exit.address4, &exit.gateway4);
    add_exit(&x, &exit.address6, &exit.gateway6);
    for (size_t i = 0; exit.type == EXIT_SWITCH && router_each_listener(router, &i, &f);)
        add_address(&x, ADDRESS_OUTSIDE, &f.address, f.index + 1);
    for (size_t i = 0; router_each_inside_address(router, &i, &ip);)
        add_address(&x, ADDRESS_BALANCER, &ip, i);
    for (size_t i = 0; i < ADDRESS_USES; i++)
        map_done(&x.seen[i]);
}

/* --- searching --- */

const struct address_entry *address_table_rival(
    const struct address_table *t, const struct prefix *p, enum address_use use)
{
    for (const struct address_entry *e = t->v; e < VEC_END(t); e++)
        if (e->use <= use && address_uses_overlap(e->use, use) == OVERLAP_REFUSED &&
            prefixes_overlap(&e->prefix, p))
            return e;
    return NULL;
}

static bool is_active_in(const struct address_entry *e, unsigned uses)
{
    return !e->is_inactive && uses & 1u << e->use;
}

const struct address_entry *address_table_find(
    const struct address_table *t, const struct ip *ip, unsigned uses)
{
    const struct address_entry *found = NULL;
    for (const struct address_entry *e = t->v; e < VEC_END(t); e++)
        if (is_active_in(e, uses) && prefix_contains(&e->prefix, ip) &&
            (!found || e->prefix.len > found->prefix.len))
            found = e;
    return found;
}

/* A prefix comes before those that it contains. */
static int entry_cmp(const void *x, const void *y)
{
    const struct address_entry *a = x, *b = y;
    int c = ip_cmp(&a->prefix.ip, &b->prefix.ip);
    c = c != 0 ? c : a->prefix.len - b->prefix.len;
    c = c != 0 ? c : (int)a->use - (int)b->use;
    return c != 0 ? c : ID_CMP(&a->owner->id, &b->owner->id);
}

void address_table_keep_outermost(struct address_table *t, unsigned uses)
{
    size_t kept = 0;
    if (t->n > 1)
        qsort(t->v, t->n, sizeof(*t->v), entry_cmp);
    for (size_t i = 0; i < t->n; i++)
        if (is_active_in(&t->v[i], uses) &&
            (kept == 0 || !prefix_contains(&t->v[kept - 1].prefix, &t->v[i].prefix.ip)))
            t->v[kept++] = t->v[i];
    t->n = kept;
}
