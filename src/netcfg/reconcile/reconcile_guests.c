/* reconcile_guests.c: keeps the ports that other programs attached to kar's bridges (guest.h).
 *
 * They are not in the desired state, so they are recorded from every dump. A recreated bridge gets
 * back those that were not attached elsewhere meanwhile. A port of a bridge with VLAN filtering
 * gets VLAN 1 untagged, as on any other bridge; only once, so that it can be removed. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/host/guest.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/reconcile/reconcile_cycle.h"
#include "netcfg/reconcile/reconcile_parts.h"

enum {
    VLAN_NATIVE = 1,
    /* Deleting a bridge removes its ports' VLANs and detaches them up to 0.4 s before it
     * disappears. Such a recent loss is therefore not taken for intentional. */
    LEFT_MS = 2000,
    /* If a deletion is undone within this time, the ports return to the new bridge of that name. */
    UNDO_MS = 600000,
};

struct guest_port {
    uint32_t index; /* unlike a name, it is not reused */
    char name[IFNAME_BYTES], bridge[IFNAME_BYTES];
    object_id owner;            /* of the bridge */
    time_ms left_at;            /* detached since then; 0: attached */
    time_ms unwanted_at;        /* when its bridge left the desired state, or 0 */
    time_ms bare_at;            /* when it lost its VLANs, or 0 */
    bool had_vlans;             /* ever; later changes of them are intentional */
    size_t vlans_from, vlans_n; /* in guest_ports.vlans: as they were in the bridge */
};

static int by_index(const void *a_, const void *b_)
{
    const struct guest_port *a = a_, *b = b_;
    return a->index < b->index ? -1 : a->index > b->index;
}

static const struct guest_port *find(const struct guest_ports *g, uint32_t index)
{
    const struct guest_port key = {.index = index};
    return g->n > 0 ? bsearch(&key, g->v, g->n, sizeof(*g->v), by_index) : NULL;
}

/* Whether a detached port stays recorded: its bridge is being deleted, or may return. */
static bool waits(const struct guest_port *p, const struct netstate *actual, time_ms now)
{
    bool there = netstate_link(actual, p->bridge) != NULL;
    return p->left_at == 0 ||
           (there ? now < p->left_at + LEFT_MS : !p->unwanted_at || now < p->unwanted_at + UNDO_MS);
}

static void keep_vlans(
    struct guest_ports *now, struct guest_port *p, const struct netvlan *v, size_t from, size_t n)
{
    p->vlans_from = now->vlans.n;
    p->vlans_n = n;
    for (size_t i = 0; i < n; i++)
        VEC_PUSH(&now->vlans, v[from + i]);
}

static void keep_in(struct guest_ports *now, const struct netif *port, const char *bridge,
    const struct guest_port *was, const struct guest_ports *g, const struct netstate *actual,
    time_ms at)
{
    struct guest_port p = {.index = port->index, .owner = netstate_link(actual, bridge)->owner};
    size_t from = netrows_first(
               actual->vlans.v, actual->vlans.n, sizeof(*actual->vlans.v), port->name),
           to = from;
    bool stays = was != NULL && strcmp(was->bridge, bridge) == 0;
    memcpy(p.name, port->name, sizeof(p.name));
    memcpy(p.bridge, bridge, strlen(bridge));
    while (to < actual->vlans.n && strcmp(actual->vlans.v[to].link, port->name) == 0)
        to++;
    p.had_vlans = to > from || (stays && was->had_vlans);
    if (to == from && p.had_vlans)
        p.bare_at = was->bare_at != 0 ? was->bare_at : at;
    p.had_vlans |= guest_gets_vlans(port, actual);
    if (p.bare_at != 0 && at < p.bare_at + LEFT_MS)
        keep_vlans(now, &p, g->vlans.v, was->vlans_from, was->vlans_n);
    else
        keep_vlans(now, &p, actual->vlans.v, from, to - from);
    VEC_PUSH(now, p);
}

static void keep_out(struct guest_ports *now, const struct netif *port,
    const struct guest_port *was, const struct guest_ports *g, bool wanted, time_ms at)
{
    struct guest_port p = *was;
    p.left_at = was->left_at != 0 ? was->left_at : at;
    p.unwanted_at = was->unwanted_at != 0 || wanted ? was->unwanted_at : at;
    memcpy(p.name, port->name, sizeof(p.name));
    bool bare = p.bare_at != 0 && p.left_at >= p.bare_at + LEFT_MS;
    keep_vlans(now, &p, g->vlans.v, was->vlans_from, bare ? 0 : was->vlans_n);
    VEC_PUSH(now, p);
}

/* kar attached it for an object, so it is not reattached after that object has released it. */
static bool is_lent(const struct borrowed *loans, const struct netif *port)
{
    const struct loan *l = borrowed_find(loans, port->name, NA_MASTER);
    return l != NULL && strcmp(l->prior.s, netif_name(port, NA_MASTER)) != 0;
}

void guest_ports_note(struct guest_ports *g, const struct netstate *actual,
    const struct netstate *desired, const struct borrowed *loans, time_ms at)
{
    struct guest_ports now = {0};
    for (size_t i = 0; i < actual->links.n; i++) {
        const struct netif *l = &actual->links.v[i];
        const struct netif *b = guest_bridge(l, actual, desired);
        const struct guest_port *was = !l->ours ? find(g, l->index) : NULL;
        if (b != NULL && is_lent(loans, l))
            continue;
        if (b != NULL)
            keep_in(&now, l, b->name, was, g, actual, at);
        else if (was != NULL && !netif_name(l, NA_MASTER)[0] && waits(was, actual, at))
            keep_out(&now, l, was, g, netstate_link(desired, was->bridge) != NULL, at);
    }
    if (now.n > 1)
        qsort(now.v, now.n, sizeof(*now.v), by_index);
    guest_ports_done(g);
    *g = now;
}

static void add_vlan(
    const struct guest_port *port, const struct netif *bridge, struct netvlan v, struct plan *out)
{
    char title[NETMARK_TITLE];
    memcpy(v.link, port->name, sizeof(v.link));
    plan_add(out, KOP_VLAN_ADD, &(object_id){{0}}, "%s: VLANs of its guest %s",
        netmark_title(bridge, title), port->name)
        ->vlan = v;
}

static bool is_made(const struct plan *p, const char *bridge)
{
    for (size_t i = 0; i < p->n; i++)
        if (p->v[i].type == KOP_LINK_CREATE && p->v[i].link->kind == LINK_BRIDGE &&
            strcmp(p->v[i].link->name, bridge) == 0)
            return true;
    return false;
}

static void put_back(const struct guest_port *port, const struct netif *bridge, struct plan *out)
{
    char title[NETMARK_TITLE];
    struct netif back = {.kind = LINK_OTHER};
    memcpy(back.name, port->name, sizeof(back.name));
    netif_set_name(&back, NA_MASTER, bridge->name);
    plan_add_link(out, KOP_LINK_SET, &back, "%s: its guest %s is reattached",
        netmark_title(bridge, title), port->name);
}

/* The operations have no owner, so that their failure does not fail the switch. */
void guest_ports_plan(
    const struct guest_ports *g, const struct netstate *desired, struct plan *plan)
{
    static const struct netvlan native = {.vid = VLAN_NATIVE, .pvid = true, .untagged = true};
    size_t links = plan->n; /* a guest's own operations create no bridge */
    for (size_t i = 0; i < g->n; i++) {
        const struct guest_port *p = &g->v[i];
        const struct netif *bridge = netstate_link(desired, p->bridge);
        bool anew = links > 0 && is_made(plan, p->bridge);
        if (bridge == NULL || !bridge->ours || (!anew && p->left_at != 0))
            continue;
        if (anew && bridge->evicts && !ID_EQ(&bridge->owner, &p->owner))
            continue;
        if (anew)
            put_back(p, bridge, plan);
        if (netif_uint(bridge, NA_BR_VLAN_FILTERING) == 0)
            continue;
        for (size_t v = 0; anew && v < p->vlans_n; v++)
            add_vlan(p, bridge, g->vlans.v[p->vlans_from + v], plan);
        if (p->had_vlans || netif_is_adopted(bridge)) /* which has its own default VLAN */
            continue;
        add_vlan(p, bridge, native, plan);
        plan->v[plan->n - 1].is_default = true;
    }
    plan_join_vlans(plan, links);
}

bool reconcile_each_guest(
    const struct reconcile *r, size_t *cursor, time_ms now, struct reconcile_guest *ret)
{
    while (*cursor < r->guests.n) {
        const struct guest_port *p = &r->guests.v[(*cursor)++];
        *ret = (struct reconcile_guest){p->name, p->bridge, p->owner};
        if (!p->unwanted_at || now < p->unwanted_at + UNDO_MS)
            return true;
    }
    return false;
}

void guest_ports_done(struct guest_ports *g)
{
    free(g->v);
    free(g->vlans.v);
    *g = (struct guest_ports){0};
}
