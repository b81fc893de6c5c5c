/* plan_bond.c: settings of bonds that depend on each other or on the members. */
#include <string.h>

#include "netcfg/plan/plan_parts.h"
#include "netcfg/state/netattr.h"

static bool is_bond(const struct netif *l)
{
    return l->kind == LINK_BOND && !l->borrowed;
}

void plan_bonds_diff(struct planner *p)
{
    for (uint32_t w = 0; w < p->want->links.n; w++) {
        const struct netif *l = &p->want->links.v[w];
        if (!is_bond(l) || p->want_fate[w] != WANT_KEEP)
            continue;
        if (p->diff[w] >> NA_BOND_MIIMON & 1) /* the kernel counts delays in its intervals */
            p->diff[w] |= l->set & (1ULL << NA_BOND_UPDELAY | 1ULL << NA_BOND_DOWNDELAY);
        const struct netif *is = &p->have->links.v[p->have_of[w]];
        bool moves = (p->lost[p->have_of[w]] & LOST_MASTER) || (p->diff[w] >> NA_MASTER & 1);
        if (moves && is->member.is) /* a bond restores these on a member that leaves */
            p->diff[w] |= l->set & (1ULL << NA_MAC | 1ULL << NA_MTU);
    }
}

void plan_bond_inherit(const struct planner *p, uint32_t want, struct netif *created)
{
    if (!is_bond(created) || !netif_is_adopted(created) || p->want_fate[want] != WANT_RECREATE)
        return;
    const struct netif *was = &p->have->links.v[p->have_of[want]];
    for (enum netattr a = 0; was->kind == LINK_BOND && a < NA_COUNT; a++) {
        bool inherited = netattrs[a].kind == LINK_BOND || a == NA_MAC || a == NA_ADDRGENMODE;
        if (inherited && netif_has(was, a) && !netif_has(created, a)) {
            created->attr[a] = was->attr[a];
            created->set |= 1ULL << a;
        }
    }
    created->bond_options = was->bond_options;
}

static bool stays_in(const struct planner *p, uint32_t h, const char *bond)
{
    uint32_t w = p->want_of[h];
    return !have_is_doomed(p, h) && w != LINK_NONE &&
           strcmp(netif_name(&p->want->links.v[w], NA_MASTER), bond) == 0;
}

/* The kernel gives a bond a random MAC address when its last member leaves. */
static bool loses_all_members(const struct planner *p, const struct netif *bond)
{
    bool any = false;
    for (uint32_t h = 0; h < p->have->links.n; h++) {
        if (strcmp(netif_name(&p->have->links.v[h], NA_MASTER), bond->name) != 0)
            continue;
        if (stays_in(p, h, bond->name))
            return false;
        any = true;
    }
    return any;
}

/* The primary is named by its index, so it has to exist. */
static bool primary_is_new(const struct planner *p, const struct netif *bond)
{
    uint32_t w = plan_link_index(p->want, netif_name(bond, NA_BOND_PRIMARY));
    return w != LINK_NONE && want_will_be(p, w) &&
           (p->want_fate[w] != WANT_KEEP || (p->diff[w] >> NA_MASTER & 1));
}

void plan_bonds_finish(struct planner *p)
{
    char title[NETMARK_TITLE];
    for (uint32_t w = 0; p->out->n > 0 && w < p->want->links.n; w++) {
        const struct netif *l = &p->want->links.v[w];
        if (!is_bond(l) || !want_will_be(p, w))
            continue;
        if (p->want_fate[w] == WANT_KEEP && netif_has(l, NA_MAC) && loses_all_members(p, l))
            plan_add_link(p->out, KOP_LINK_SET, l, "%s: MAC address, after its members changed",
                netmark_title(l, title))
                ->link->set = 1ULL << NA_MAC;
        if (primary_is_new(p, l))
            plan_add_link(p->out, KOP_LINK_SET, l, "%s: primary %s", netmark_title(l, title),
                netif_name(l, NA_BOND_PRIMARY))
                ->link->set = 1ULL << NA_BOND_PRIMARY;
    }
}
