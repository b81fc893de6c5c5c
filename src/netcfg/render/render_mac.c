/* render_mac.c: the MAC addresses of bonds and switches.
 *
 * Upstream switches and DHCP servers know a host by the MAC address of its NIC. The choice depends
 * on the configuration and on where the host's addresses came from, not on the order in which
 * programs started:
 *
 *   bond    `mac`, else that of the first member that had host addresses, else the first member's
 *   switch  `mac`, else the uplink's while the host is on the switch, else a generated one; one of
 *           several uplinks is chosen like a member
 *
 * A running bond keeps its address while that belongs to a member, and an adopted interface keeps
 * its own. Neither keeps the address of an interface that it releases. */
#include <string.h>

#include "base/name.h"
#include "netcfg/render/render_parts.h"
#include "netcfg/state/bond_options.h"
#include "rules/kinds/bond.h"
#include "rules/kinds/vlan.h"

static bool same(const struct mac *a, const struct mac *b)
{
    return memcmp(a, b, sizeof(*a)) == 0;
}

static bool set_given(const struct renderer *r, const struct object *o, struct netif *l)
{
    const char *text = object_text(o, "mac", r->host->node);
    struct mac mac;
    if (text == NULL || mac_parse(text, &mac) != 0)
        return false;
    netif_set_mac(l, &mac);
    return true;
}

/* The object's interface, if it exists and is rendered rather than held. */
static struct netif *rendered(const struct renderer *r, const struct object *o)
{
    struct netif *l = render_find(r, o->name);
    return l != NULL && !l->borrowed && l->set != 0 && ID_EQ(&l->owner, &o->id) ? l : NULL;
}

static const struct netif *existing(const struct renderer *r, const struct netif *l)
{
    const struct netif *is = netstate_link(r->host->actual, l->name);
    if (is == NULL) /* it may be about to be renamed */
        is = netstate_link_of(r->host->actual, &l->owner, l->name);
    return is != NULL && is->kind == l->kind && netif_has(is, NA_MAC) ? is : NULL;
}

/* --- bonds --- */

struct candidates { /* among the NICs of a bond */
    const struct mac *current, *first, *of_host;
    enum host_claim { NO_ADDRESS, ADVERTISED, CONFIGURED } claim; /* of of_host */
    bool has_current, incomplete;
};

/* Any NIC that is up for a moment may get an address from a router advertisement. */
static void weigh(const struct renderer *r, const struct netif *member, struct candidates *c)
{
    for (size_t i = 0; i < r->out->addrs.n; i++) {
        const struct netaddr *a = &r->out->addrs.v[i];
        enum host_claim claim = a->dynamic && a->prefix.ip.family == 6 ? ADVERTISED : CONFIGURED;
        if (claim > c->claim && strcmp(a->home, member->name) == 0) {
            c->claim = claim;
            c->of_host = netif_own_mac(member);
        }
    }
    const struct bootwait *w = bootwaits_find(r->host->bootwaits, member->name);
    if (w != NULL && (w->fallback[0] || w->fallback[1]) && c->claim < CONFIGURED) {
        c->claim = CONFIGURED;
        c->of_host = netif_own_mac(member);
    }
}

static void gather(
    const struct renderer *r, const struct object *bond, unsigned depth, struct candidates *c)
{
    const struct value *members = object_value(bond, "members", r->host->node);
    for (size_t i = 0; members != NULL && i < members->n && depth < BONDS_NESTED_MAX; i++) {
        const char *name = render_ifname(r, members->v[i]->s);
        const struct object *inner = render_bond_named(r, name);
        const struct netif *nic = netstate_link(r->host->actual, name);
        if (inner != NULL) {
            if (nic != NULL)
                weigh(r, nic, c);
            gather(r, inner, depth + 1, c);
        } else if (nic == NULL || nic->ours || !netif_has(nic, NA_MAC)) {
            c->incomplete = true;
        } else {
            const struct mac *mac = netif_own_mac(nic);
            c->first = c->first != NULL ? c->first : mac;
            weigh(r, nic, c);
            c->has_current |= c->current != NULL && same(c->current, mac);
        }
    }
}

/* Whether a NIC of the host has the address as its own. A macvlan or VLAN only inherits one. */
static bool is_of_a_nic(const struct renderer *r, const struct mac *mac)
{
    for (size_t i = 0; i < r->host->actual->links.n; i++) {
        const struct netif *l = &r->host->actual->links.v[i];
        bool nic = l->kind == LINK_VETH || (l->kind == LINK_OTHER && l->kind_text[0] == '\0');
        if (nic && !l->ours && same(netif_own_mac(l), mac))
            return true;
    }
    return false;
}

static void choose_for_bond(struct renderer *r, const struct object *o, struct netif *l)
{
    const struct netif *is = existing(r, l);
    struct candidates c = {.current = is != NULL ? netif_own_mac(is) : NULL};
    gather(r, o, 0, &c);
    bool released = is != NULL && !c.has_current && is_of_a_nic(r, c.current);
    if (is != NULL && netif_is_adopted(l) && (!released || bond_follows_active_mac(is)))
        return;
    const struct mac *mac = c.first;
    if (c.of_host != NULL)
        mac = c.of_host;
    else if (is != NULL && !released && (c.has_current || c.incomplete))
        mac = c.current;
    struct mac generated = render_mac(r, &o->id, "bond");
    netif_set_mac(l, mac != NULL ? mac : &generated);
}

/* --- switches --- */

/* Of the NIC or bond at the bottom of an uplink; NULL: there is none, as under an overlay. */
static const struct mac *mac_beneath(const struct renderer *r, const char *name)
{
    const struct netif *l = render_find(r, name);
    for (unsigned i = 0; i < VLANS_STACKED_MAX && l && l->kind == LINK_VLAN && !l->borrowed; i++) {
        name = netif_name(l, NA_PARENT);
        l = render_find(r, name);
    }
    if (l != NULL && l->kind == LINK_BOND && netif_has(l, NA_MAC))
        return &l->attr[NA_MAC].mac;
    const struct netif *is = netstate_link(r->host->actual, name);
    bool usable = is != NULL && (!is->ours || is->kind == LINK_BOND) && netif_has(is, NA_MAC);
    return usable ? netif_own_mac(is) : NULL;
}

/* The interfaces that have addresses, or will have a lease. */
static void find_addressed(const struct renderer *r, struct map *ret)
{
    const struct object *o;
    for (size_t i = 0; i < r->out->addrs.n; i++)
        map_set_str(ret, r->out->addrs.v[i].link, ret);
    for (int k = 0; k < KIND_COUNT; k++)
        for (size_t i = 0;
             K_WITH_GATEWAY & 1u << k && (o = intent_each_on(r->in, r->host->node, k, &i)) != NULL;)
            if (object_is(o, "dhcp", r->host->node))
                map_set_str(ret, render_ip_link(r, render_ifname(r, IFNAME_OF(o->name))), ret);
}

/* Earlier versions left the generated address on a switch with `address` or `dhcp`. Its neighbours
 * and its DHCP server know that one, so it stays until the switch is created again. */
static bool runs_with_generated(
    const struct renderer *r, const struct netif *l, const struct netif *is, const char *uplink)
{
    const struct netif *port = netstate_link(r->host->actual, uplink);
    bool in_use = false;
    if (!same(&is->attr[NA_MAC].mac, &l->attr[NA_MAC].mac) || port == NULL ||
        strcmp(netif_name(port, NA_MASTER), is->name) != 0)
        return false;
    ROWS_OF_LINK(r->host->actual->addrs, i, is->name)
    {
        in_use |= netaddr_is_ours(&r->host->actual->addrs.v[i]);
    }
    return in_use;
}

/* The first uplink that had host addresses, else the first one; NULL: the bridge has none. */
static const char *main_uplink(const struct renderer *r, const char *bridge)
{
    const struct value *uplinks = map_get_str(&r->leads, bridge);
    struct candidates c = {0};
    size_t best = 0;
    for (size_t i = 0; uplinks != NULL && uplinks->n > 1 && i < uplinks->n; i++) {
        const struct netif *is = netstate_link(r->host->actual, uplinks->v[i]->s);
        const struct object *bond = render_bond_named(r, uplinks->v[i]->s);
        enum host_claim before = c.claim;
        if (is != NULL)
            weigh(r, is, &c);
        if (bond != NULL)
            gather(r, bond, 0, &c);
        best = c.claim > before ? i : best;
    }
    return uplinks != NULL ? uplinks->v[best]->s : NULL;
}

static void choose_for_switch(
    struct renderer *r, const struct object *o, struct netif *l, bool has_host)
{
    const char *uplink = main_uplink(r, l->name);
    bool adopted = netif_is_adopted(l);
    if (!adopted && (!has_host || uplink == NULL))
        return; /* render_bridge_common generated one */
    const struct netif *is = existing(r, l);
    if (is != NULL && (adopted || runs_with_generated(r, l, is, uplink)))
        return;
    const struct mac *mac = uplink != NULL ? mac_beneath(r, uplink) : NULL;
    struct mac generated = render_mac(r, &o->id, "sw");
    if (mac == NULL && is != NULL && !render_exists(r, uplink))
        mac = &is->attr[NA_MAC].mac; /* the NIC may come back */
    netif_set_mac(l, mac != NULL ? mac : &generated);
}

void render_macs(struct renderer *r)
{
    const struct object *o;
    struct netif *l;
    struct map addressed = MAP_INIT;
    for (size_t i = 0; (o = intent_each_on(r->in, r->host->node, KIND_BOND, &i)) != NULL;) {
        const struct uplink *u = render_uplink(r, o->name);
        bool is_member = u != NULL && u->bond; /* the kernel gives it its bond's */
        if (!is_member && (l = rendered(r, o)) != NULL && !set_given(r, o, l))
            choose_for_bond(r, o, l);
    }
    find_addressed(r, &addressed);
    render_boot_host_links(r, &addressed);
    for (size_t i = 0; (o = intent_each_on(r->in, r->host->node, KIND_SWITCH, &i)) != NULL;)
        if ((l = rendered(r, o)) != NULL && !set_given(r, o, l))
            choose_for_switch(r, o, l, map_get_str(&addressed, l->name) != NULL);
    map_done(&addressed);
}
