/* plan_make.c: desired and actual side by side: which links stay, come and go.
 *
 * Both lists are sorted by name, so one pass pairs them; the other files walk the verdicts. A plan
 * that changes nothing is one comparison of each row. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/yield.h"
#include "intent/kinds/encryption.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/state/netattr.h"
#include "netcfg/state/veth.h"

uint64_t netattr_recreate_bits(void)
{
    uint64_t bits = 0;
    for (enum netattr a = 0; a < NA_COUNT; a++) {
        if (netattrs[a].flags & NETATTR_RECREATE)
            bits |= 1ULL << a;
    }
    return bits;
}

/* Whether an attribute that the kernel does not report counts as different. */
static bool unknown_differs(const struct netif *wanted, const struct netif *actual, enum netattr a)
{
    bool joins = netattrs[a].place == AT_PORT && !netif_has(actual, NA_PORT_LEARNING);
    if (netattrs[a].flags & NETATTR_OPTIONAL && !joins)
        return false; /* this kernel lacks it: render said so where it matters */
    if (a == NA_VETH_PEER || a == NA_VETH_PEER_MAC)
        return false; /* the far end moved into a guest's namespace, as it should */
    if (netattrs[a].place == AT_PORT)
        return netif_name(wanted, NA_MASTER)[0] != '\0';
    if (netattrs[a].place == AT_AF6) /* no IPv6, so nothing to set */
        return netif_uint(netif_has(wanted, NA_MTU) ? wanted : actual, NA_MTU) >= IPV6_MTU_MIN;
    return true;
}

uint64_t netif_diff(const struct netif *wanted, const struct netif *actual)
{
    /* A tunnel cannot be told to have none of these: it has them unless they are left out. */
    const uint64_t optional = 1ULL << NA_VX_REMOTE | 1ULL << NA_VX_SOURCE_PORTS;
    uint64_t bits = netif_has(wanted, NA_VX_ID) ? actual->set & ~wanted->set & optional : 0;
    for (uint64_t left = wanted->set & ~wanted->kept; left != 0; left &= left - 1) {
        enum netattr a = (enum netattr)__builtin_ctzll(left);
        bool differs = netif_has(actual, a) ? !netattr_equal(a, &wanted->attr[a], &actual->attr[a])
                                            : unknown_differs(wanted, actual, a);
        if (differs)
            bits |= 1ULL << a;
    }
    return bits;
}

static void block_note(struct planner *p, uint32_t want, const char *text, const char *name)
{
    struct plan_block b = {.object = p->want->links.v[want].owner};
    snprintf(b.text, sizeof(b.text), "%s %s", name, text);
    VEC_PUSH(&p->out->blocked, b);
}

/* What would have been made anew stays as it is. */
static void block(struct planner *p, uint32_t want, const char *text, const char *name)
{
    block_note(p, want, text, name);
    if (p->want_fate[want] == WANT_RECREATE && p->stands_on[want] == LINK_NONE)
        p->have_fate[p->have_of[want]] = HAVE_KEEP;
    p->want_fate[want] = WANT_BLOCKED;
    p->disturbed = true;
}

/* --- pairs ----------------------------------------------------------------- */

static void pair(struct planner *p, uint32_t w, uint32_t h, uint64_t recreate_bits)
{
    const struct netif *wanted = &p->want->links.v[w], *actual = &p->have->links.v[h];
    p->have_of[w] = h;
    p->want_of[h] = w;
    if (wanted->borrowed && actual->ours) {
        p->want_fate[w] = WANT_ABSENT;
        p->have_fate[h] = HAVE_DELETE;
        p->doomed = true;
        return;
    }
    p->diff[w] = netif_diff(wanted, actual);
    bool differs = wanted->kind != actual->kind || (p->diff[w] & recreate_bits) != 0;
    bool foreign = !actual->ours && !veth_awaits_tag_in(p->have, actual->name, &wanted->owner);
    if (!wanted->borrowed && foreign && (!netif_is_adopted(wanted) || differs)) {
        p->have_of[w] = LINK_NONE;
        p->want_of[h] = LINK_NONE;
        block(p, w, "is the name of an interface that kar does not manage", wanted->name);
        return;
    }
    bool evicts = wanted->evicts && !ID_EQ(&wanted->owner, &actual->owner) &&
                  !netif_is_adopted(wanted) && !netif_is_adopted(actual);
    bool recreate = !wanted->borrowed && (differs || evicts || wanted->rebuilds);
    p->want_fate[w] = recreate ? WANT_RECREATE : WANT_KEEP;
    p->have_fate[h] = recreate ? HAVE_RECREATE : HAVE_KEEP;
    p->doomed |= recreate;
}

static void pair_all(struct planner *p)
{
    uint64_t recreate_bits = netattr_recreate_bits();
    uint32_t w = 0, h = 0;
    uint32_t wn = (uint32_t)p->want->links.n, hn = (uint32_t)p->have->links.n;
    while (w < wn || h < hn) {
        int c = w == wn ? 1 : h == hn ? -1 : netif_cmp(&p->want->links.v[w], &p->have->links.v[h]);
        if (c == 0) {
            pair(p, w++, h++, recreate_bits);
        } else if (c < 0) {
            p->have_of[w] = LINK_NONE;
            p->want_fate[w] = p->want->links.v[w].borrowed ? WANT_ABSENT : WANT_CREATE;
            w++;
        } else {
            bool ours = p->have->links.v[h].ours;
            bool adopted = netif_is_adopted(&p->have->links.v[h]);
            p->want_of[h] = LINK_NONE;
            p->have_fate[h] = adopted ? HAVE_RELEASE : ours ? HAVE_DELETE : HAVE_FOREIGN;
            p->doomed |= ours && !adopted;
            h++;
        }
    }
}

/* The link of an object whose new name is somebody else's stays under the old one. */
static void blocked_stay(struct planner *p)
{
    for (uint32_t w = 0; p->out->blocked.n > 0 && w < p->want->links.n; w++) {
        const struct netif *wanted = &p->want->links.v[w];
        for (uint32_t h = 0; p->want_fate[w] == WANT_BLOCKED && h < p->have->links.n; h++) {
            const struct netif *l = &p->have->links.v[h];
            bool goes = p->have_fate[h] == HAVE_DELETE || p->have_fate[h] == HAVE_RELEASE;
            if (goes && ID_EQ(&l->owner, &wanted->owner) && strcmp(l->role, wanted->role) == 0)
                p->have_fate[h] = HAVE_FOREIGN;
        }
    }
}

/* --- what goes with others ------------------------------------------------- */

/* The link below, or the other end, that takes this one with it when it goes. */
static uint32_t taken_by(const struct planner *p, const struct netif *l)
{
    static const enum netattr by[] = {NA_PARENT, NA_VETH_PEER};
    for (size_t i = 0; i < ARRAY_LEN(by); i++) {
        uint32_t h = plan_link_index(p->have, netif_name(l, by[i]));
        if (h != LINK_NONE && have_is_doomed(p, h))
            return h;
    }
    return LINK_NONE;
}

/* Links on top of one that goes are gone too (the kernel's doing): those wanted are made anew,
 * unless they were only to stay as they are. */
static void doom_spread(struct planner *p)
{
    for (bool again = p->doomed; again;) {
        again = false;
        for (uint32_t h = 0; h < p->have->links.n; h++) {
            uint32_t by = have_is_doomed(p, h) ? LINK_NONE : taken_by(p, &p->have->links.v[h]);
            if (by == LINK_NONE)
                continue;
            again = true;
            uint32_t w = p->want_of[h];
            bool ours = p->have->links.v[h].ours;
            bool anew = ours && (w == LINK_NONE || p->want->links.v[w].set != 0);
            p->have_fate[h] = anew ? HAVE_RECREATE : ours ? HAVE_DELETE : HAVE_GONE;
            if (w != LINK_NONE) {
                p->want_fate[w] = anew ? WANT_RECREATE : WANT_ABSENT;
                p->stands_on[w] = by;
            }
        }
    }
    for (uint32_t h = 0; p->doomed && h < p->have->links.n; h++) {
        uint32_t b = plan_link_index(p->have, netif_name(&p->have->links.v[h], NA_MASTER));
        if (b != LINK_NONE && have_is_doomed(p, b)) {
            p->lost[h] |= LOST_MASTER | LOST_VLANS;
            p->disturbed = true;
        }
    }
    p->disturbed |= p->doomed;
}

/* --- what cannot be made --------------------------------------------------- */

/* A bridge that somebody else made and that stays: ports of ours may join it. */
static bool is_foreign_bridge(const struct planner *p, const char *name)
{
    uint32_t h = plan_link_index(p->have, name);
    return h != LINK_NONE && p->have->links.v[h].kind == LINK_BRIDGE &&
           (p->have_fate[h] == HAVE_RELEASE ||
               (p->have_fate[h] == HAVE_FOREIGN && !p->have->links.v[h].ours));
}

/* Whether a wanted link will have below it what it names. */
static const char *missing_below(const struct planner *p, const struct netif *l)
{
    const char *parent = netif_name(l, NA_PARENT), *master = netif_name(l, NA_MASTER);
    if (parent[0] && !l->borrowed) {
        uint32_t w = plan_link_index(p->want, parent), h = plan_link_index(p->have, parent);
        bool will_be = w != LINK_NONE ? want_will_be(p, w)
                                      : h != LINK_NONE && !have_is_doomed(p, h);
        if (!will_be)
            return parent;
    }
    if (master[0]) {
        uint32_t w = plan_link_index(p->want, master);
        bool will_be = w != LINK_NONE ? !p->want->links.v[w].borrowed && want_will_be(p, w)
                                      : is_foreign_bridge(p, master);
        if (!will_be)
            return master;
    }
    return NULL;
}

/* What a link has only as a port of a bridge. */
static uint64_t port_bits(void)
{
    uint64_t bits = 0;
    for (enum netattr a = 0; a < NA_COUNT; a++)
        bits |= netattrs[a].place == AT_PORT ? 1ULL << a : 0;
    return bits;
}

static void block_spread(struct planner *p)
{
    for (bool again = true; again;) {
        again = false;
        for (uint32_t w = 0; w < p->want->links.n; w++) {
            uint8_t fate = p->want_fate[w];
            bool creates = fate == WANT_CREATE || fate == WANT_RECREATE;
            bool joins = fate == WANT_KEEP && ((p->diff[w] >> NA_MASTER) & 1);
            if (!creates && !joins)
                continue;
            const char *missing = missing_below(p, &p->want->links.v[w]);
            if (missing == NULL)
                continue;
            if (creates) {
                block(p, w, "is required as the parent or master, but is missing", missing);
                again = true;
            } else { /* stays as it is, outside */
                block_note(p, w, "is required as the master, but is missing", missing);
                p->diff[w] &= ~(1ULL << NA_MASTER | port_bits());
            }
        }
    }
}

/* --- clear tunnels of encrypted overlays ----------------------------------- */

bool plan_is_exposed(const struct planner *p, uint32_t have)
{
    uint32_t w = p->want_of[have];
    const struct netif *l = &p->have->links.v[have];
    return w != LINK_NONE && p->want->links.v[w].encrypted && l->ours &&
           strcmp(netif_name(l, NA_PARENT), WIREGUARD_LINK) != 0;
}

/* They go even if no encrypted tunnel can take their place. */
static void doom_exposed(struct planner *p)
{
    for (uint32_t h = 0; h < p->have->links.n; h++) {
        if (have_is_doomed(p, h) || !plan_is_exposed(p, h))
            continue;
        if (p->want_fate[p->want_of[h]] != WANT_BLOCKED)
            p->want_fate[p->want_of[h]] = WANT_ABSENT;
        p->have_fate[h] = HAVE_DELETE;
        p->doomed = p->disturbed = true;
    }
}

/* --- differences that follow from others ----------------------------------- */

static bool changes_vrf(const struct planner *p, uint32_t w)
{
    const struct netif *is = &p->have->links.v[p->have_of[w]];
    const struct netif *from = netstate_link(p->have, netif_name(is, NA_MASTER));
    const struct netif *to = netstate_link(p->want, netif_name(&p->want->links.v[w], NA_MASTER));
    return (from != NULL && from->kind == LINK_VRF) || (to != NULL && to->kind == LINK_VRF);
}

static void diff_complete(struct planner *p)
{
    uint64_t ports = port_bits();
    for (uint32_t w = 0; w < p->want->links.n; w++) {
        const struct netif *l = &p->want->links.v[w];
        if (p->want_fate[w] != WANT_KEEP)
            continue;
        uint8_t *lost = &p->lost[p->have_of[w]];
        if ((*lost & LOST_MASTER) && netif_name(l, NA_MASTER)[0] && missing_below(p, l) == NULL)
            p->diff[w] |= 1ULL << NA_MASTER;
        else if (*lost & LOST_MASTER)
            p->diff[w] &= ~(1ULL << NA_MASTER); /* the kernel lets it go */
        if ((p->diff[w] >> NA_MASTER) & 1) {    /* a new port starts from the defaults */
            p->diff[w] |= l->set & ports;
            *lost |= LOST_VLANS;
            p->disturbed = true;
        }
        if ((*lost & LOST_VLANS) && changes_vrf(p, w))
            *lost |= LOST_CYCLED | LOST_ADDR4 | LOST_ADDR6;
    }
}

/* --- the whole ------------------------------------------------------------- */

static void planner_init(struct planner *p)
{
    size_t wn = p->want->links.n + 1, hn = p->have->links.n + 1;
    p->have_of = mem_alloc(wn * sizeof(*p->have_of));
    p->want_of = mem_alloc(hn * sizeof(*p->want_of));
    p->want_fate = mem_alloc(wn);
    p->have_fate = mem_alloc(hn);
    p->lost = mem_alloc(hn);
    p->addr_deleted = mem_alloc(p->have->addrs.n + 1);
    p->diff = mem_alloc(wn * sizeof(*p->diff));
    p->storey = mem_alloc(wn);
    p->stands_on = mem_alloc(wn * sizeof(*p->stands_on));
    memset(p->stands_on, 0xff, wn * sizeof(*p->stands_on)); /* LINK_NONE */
}

static void planner_done(struct planner *p)
{
    free(p->have_of);
    free(p->want_of);
    free(p->want_fate);
    free(p->have_fate);
    free(p->lost);
    free(p->addr_deleted);
    free(p->diff);
    free(p->storey);
    free(p->stands_on);
}

void plan_make(const struct netstate *desired, const struct netstate *actual,
    const struct borrowed *borrowed, struct plan *ret)
{
    struct netstate work = {0};
    struct plan out = {0};
    yield();
    bool renamed = plan_rename(desired, actual, &work, &out);
    struct planner p = {
        .want = desired, .have = renamed ? &work : actual, .loans = borrowed, .out = &out};
    planner_init(&p);
    pair_all(&p);
    yield();
    blocked_stay(&p);
    block_spread(&p);
    doom_exposed(&p);
    doom_spread(&p);
    block_spread(&p); /* what went with others took more */
    doom_exposed(&p);
    diff_complete(&p);
    plan_bonds_diff(&p);
    yield();

    plan_hostrows_home(&p);
    plan_rows_delete(&p);
    plan_sysctls_save(&p);
    plan_links_delete(&p);
    plan_links_release(&p);
    plan_uplinks_detach(&p);
    plan_loans_return(&p);
    plan_rows_independent(&p);
    plan_links_add(&p);
    plan_bonds_finish(&p);
    size_t first_row = out.n;
    plan_sysctls_copy(&p);
    plan_rows_add(&p);
    plan_hostrows_again(&p);
    if (renamed)
        plan_hostrows_renamed(&p, actual);
    plan_hostrows_order(&out, first_row);
    plan_links_up(&p);
    plan_hostrows_leave(&p);
    plan_taken(&p);
    plan_join_vlans(&out, 0);
    plan_handovers(&p);

    for (size_t i = 0; i < out.n; i++)
        out.disruptive |= out.v[i].disruptive;
    planner_done(&p);
    netstate_done(&work);
    *ret = out;
}
