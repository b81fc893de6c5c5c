/* link_effect.c: see converge/link_effect.h. */
#include "agent/converge/link_effect.h"

#include <string.h>

#include "agent/converge/converge_inner.h"
#include "agent/converge/management.h"
#include "agent/converge/used_prefixes.h"
#include "base/mem.h"
#include "netcfg/host/adopt.h"
#include "netcfg/host/guest.h"
#include "netcfg/kinds/conntrack_zones.h"
#include "netcfg/kinds/switch_guests.h"
#include "netcfg/nftables/part.h"
#include "netcfg/render/host_forwarding.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/altname.h"

/* Such notes depend only on links that their object names. */
static bool is_settled(const struct agent *a, const struct render_note *n)
{
    if (n->outcome != RENDER_WAITING)
        return n->outcome != RENDER_BLOCKED && n->outcome != RENDER_CONFLICTED;
    const struct object *o = intent_get(a->intent, &n->object);
    return o && (o->kind == KIND_PORT || K_TUNNELS & 1u << o->kind);
}

bool link_effects_are_known(struct agent *a)
{
    const struct render_notes *notes = converge_notes(a);
    if (!a->founded || a->removed || a->amended || a->converge->stale ||
        components_report(a, COND_AWAITS_MANAGER))
        return false;
    for (size_t i = 0; i < notes->n; i++)
        if (!is_settled(a, &notes->v[i]))
            return false;
    return true;
}

/* --- names ------------------------------------------------------------------------------------ */

static bool is_listed(const struct netif *l, const struct value *names)
{
    for (size_t i = 0; names && i < names->n; i++)
        if (value_is(names->v[i], VALUE_TEXT) && netif_is_named(l, names->v[i]->s))
            return true;
    return false;
}

/* By the node, or by an object other than `port`. */
static bool is_named(struct agent *a, const struct netif *l, const object_id *port)
{
    const struct object *node = intent_node(a->intent, a->node);
    const struct object *except = port ? intent_get(a->intent, port) : NULL;
    const char *management = management_named(a);
    if (except && except->kind != KIND_PORT)
        return true;
    if (!node || is_listed(l, value_get(node->spec, "roles")) ||
        (management && netif_is_named(l, management)) ||
        is_listed(l, converge_host(a, converge_last_actual(a)).taken))
        return true;
    for (size_t i = 0; i < ALTNAMES_KEPT && l->altnames[i][0]; i++)
        if (intent_names_link(a->intent, a->node, l->altnames[i], NULL))
            return true;
    char key[IFNAME_BYTES];
    return intent_names_link(a->intent, a->node, l->name, except) ||
           (guest_mac_key(l, key) && intent_names_link(a->intent, a->node, key, except));
}

/* In the part that was read, or else among all links. */
static const struct netif *find(const struct agent *a, const struct netstate *s, const char *name)
{
    const struct netif *l = netstate_link(s, name);
    return l ? l : netstate_link(converge_last_actual(a), name);
}

/* --- links ------------------------------------------------------------------------------------ */

static bool leads_to_guest(const struct netif *l)
{
    return l->kind == LINK_TAP || l->kind == LINK_VETH;
}

/* A NIC, bond, VLAN, tunnel or VRF has a cable, tag, VNI or table that matters without a name. */
static bool is_plain(const struct netif *l)
{
    return leads_to_guest(l) || l->kind == LINK_BRIDGE || l->kind == LINK_DUMMY ||
           l->kind == LINK_IFB || (l->kind == LINK_OTHER && l->kind_text[0]);
}

/* The owner of the veth whose peer this is; else NULL. */
static const object_id *peer_owner(
    const struct agent *a, const struct netstate *s, const struct netif *l)
{
    const struct netif *peer = find(a, s, netif_name(l, NA_VETH_PEER));
    return peer && peer->ours ? &peer->owner : NULL;
}

/* A bridge is never the port of a bridge, so the recursion ends there. */
static bool is_unrelated(struct agent *a, const struct netstate *s, const struct netif *l)
{
    const char *master = netif_name(l, NA_MASTER);
    if (l->ours || netmark_alias(l->alias) || netif_is_stand_in(l) || !is_plain(l) ||
        netstate_link(converge_desired(a), l->name) || is_named(a, l, peer_owner(a, s, l)))
        return false;
    const struct netif *bridge = master[0] && l->kind != LINK_BRIDGE ? find(a, s, master) : NULL;
    return !master[0] || (bridge && bridge->kind == LINK_BRIDGE && is_unrelated(a, s, bridge));
}

/* The kernel gives one to every link that is up. */
static bool is_link_local(const struct netaddr *x)
{
    return x->prefix.ip.family == 6 && ip_is_link_local(&x->prefix.ip) && !netaddr_is_ours(x);
}

static bool has_route(const struct netstate *s, const char *link)
{
    const char *its;
    for (size_t i = 0; i < s->routes.n; i++)
        for (size_t k = 0; (its = row_link(ROW_ROUTE, &s->routes.v[i], k)); k++)
            if (strcmp(its, link) == 0)
                return true;
    return false;
}

static bool carries_ip(const struct netstate *s, const char *link)
{
    ROWS_OF_LINK(s->addrs, i, link)
    if (!is_link_local(&s->addrs.v[i]))
        return true;
    return has_route(s, link);
}

/* Of a port, or attached to a switch by another program. */
static bool is_guests(struct agent *a, const struct netstate *s, const struct netif *l)
{
    const struct netif *wanted = netstate_link(converge_desired(a), l->name);
    const struct netif *bridge = find(a, s, netif_name(l, NA_MASTER));
    if (!leads_to_guest(l) || carries_ip(s, l->name))
        return false;
    if (wanted)
        return !is_named(a, l, &wanted->owner);
    return !l->ours && bridge && bridge->ours && bridge->kind == LINK_BRIDGE &&
           !is_named(a, l, NULL);
}

/* Routers and firewalls take all bridges and addresses of the host into account. */
static bool has_tenants(const struct agent *a)
{
    return converge_desired(a)->vrf_rules.n > 0 || conntrack_is_used(converge_desired(a));
}

static bool follows_addresses(const struct agent *a)
{
    return has_tenants(a) || host_forwarding_follows_addresses(
                                 converge_desired(a), converge_last_actual(a), converge_loans(a));
}

/* NAT guests may use the published ports at its addresses. */
static bool is_nat_exit(const struct agent *a, const struct netstate *s, const char *link)
{
    const char *its;
    if (!(netstate_parts(converge_desired(a)) & 1U << PART_NAT))
        return false;
    for (const struct netroute *r = s->routes.v; r < VEC_END(&s->routes); r++)
        for (size_t k = 0; route_leads_outside(s, r) && (its = row_link(ROW_ROUTE, r, k)); k++)
            if (strcmp(its, link) == 0)
                return true;
    return false;
}

bool link_is_private(
    struct agent *a, const struct netstate *s, const struct netif *l, const object_id *port)
{
    if (!leads_to_guest(l) || carries_ip(s, l->name))
        return false;
    if (!port)
        return is_unrelated(a, s, l);
    return !guest_bridge(l, s, converge_desired(a)) && !is_named(a, l, port);
}

/* --- changes of links ------------------------------------------------------------------------- */

static void copy_attribute(struct netif *to, const struct netif *from, enum netattr attr)
{
    to->attr[attr] = from->attr[attr];
    to->set = (to->set & ~(1ULL << attr)) | (from->set & 1ULL << attr);
}

static bool is_same_in_bond(const struct netif *was, const struct netif *is)
{
    const struct bond_member *x = &was->member, *y = &is->member;
    return x->is == y->is && x->backup == y->backup && x->link == y->link &&
           x->aggregator == y->aggregator && x->actor == y->actor && x->partner == y->partner &&
           memcmp(&x->own_mac, &y->own_mac, sizeof(struct mac)) == 0 &&
           memcmp(&was->lacp, &is->lacp, sizeof(is->lacp)) == 0;
}

/* Also in the members that netif_same ignores, if a render or a health check reads them. */
static bool is_same(const struct netif *was, const struct netif *is)
{
    return was && is && netif_same(was, is) && is_same_in_bond(was, is) &&
           memcmp(was->altnames, is->altnames, sizeof(is->altnames)) == 0 &&
           memcmp(&was->permanent_mac, &is->permanent_mac, sizeof(struct mac)) == 0 &&
           strcmp(was->pci, is->pci) == 0;
}

/* Whether they differ only in what a guest changes by using its link. */
static bool is_same_but_for_guest(const struct netif *was, const struct netif *is)
{
    struct netif l = *is;
    l.carrier = was->carrier;
    l.peer_index = was->peer_index;
    copy_attribute(&l, was, NA_VETH_PEER);
    copy_attribute(&l, was, NA_VETH_PEER_MAC);
    copy_attribute(&l, was, NA_TUN_VNET_HDR);
    return is_same(was, &l);
}

/* A switch without an uplink has a carrier while one of its guests has. */
static bool is_guest_change(
    struct agent *a, const struct netstate *after, const struct netif *was, const struct netif *is)
{
    const struct netif *wanted = is ? netstate_link(converge_desired(a), is->name) : NULL;
    if (!was || !is || !is_same_but_for_guest(was, is) || (wanted && netif_diff(wanted, is)))
        return false;
    return is->ours && is->kind == LINK_BRIDGE ? !carries_ip(after, is->name)
                                               : is_guests(a, after, is);
}

static bool row_is_used(struct agent *a, enum row_kind k, const void *row)
{
    const struct netaddr *address = row;
    const struct netroute *route = row;
    if (k == ROW_ROUTE)
        return route->proto == NET_PROTO || route->more_n > 0 || route_is_used(a, &route->dst);
    struct prefix subnet = netaddr_subnet(address);
    return !is_link_local(address) && (netaddr_is_ours(address) || subnet_is_used(a, &subnet) ||
                                          subnet_is_used(a, &address->prefix));
}

/* The state of a link also decides whether its addresses and routes work. */
static bool is_unused(struct agent *a, const struct netstate *s, const struct netif *l)
{
    if (!l)
        return true;
    if (!is_unrelated(a, s, l))
        return false;
    ROWS_OF_LINK(s->addrs, i, l->name)
    if (row_is_used(a, ROW_ADDR, &s->addrs.v[i]))
        return false;
    for (const struct netroute *r = s->routes.v; r < VEC_END(&s->routes); r++)
        if ((r->more_n > 0 || strcmp(r->link, l->name) == 0) && row_is_used(a, ROW_ROUTE, r))
            return false;
    return true;
}

static bool keeps_its_place(const struct netif *was, const struct netif *is)
{
    return was && is && was->index == is->index &&
           strcmp(netif_name(was, NA_MASTER), netif_name(is, NA_MASTER)) == 0;
}

static enum link_effect effect_of_link(
    struct agent *a, const struct netstate *before, const struct netstate *after, const char *name)
{
    const struct netif *was = netstate_link(before, name), *is = netstate_link(after, name);
    if (is_same(was, is))
        return EFFECT_NONE;
    if (is_guest_change(a, after, was, is))
        return EFFECT_GUEST;
    bool of_guests = (!was || leads_to_guest(was)) && (!is || leads_to_guest(is));
    if (!keeps_its_place(was, is) && !of_guests && has_tenants(a))
        return EFFECT_RELEVANT;
    return is_unused(a, before, was) && is_unused(a, after, is) ? EFFECT_NONE : EFFECT_RELEVANT;
}

/* --- changes of rows -------------------------------------------------------------------------- */

static bool row_is_relevant(
    struct agent *a, const struct netstate *s, enum row_kind k, const struct row_head *row)
{
    const struct netif *l = netstate_link(s, row->link);
    if (!l)
        return true;
    if (k == ROW_ADDR && is_link_local((const struct netaddr *)row))
        return is_unrelated(a, s, l) ? adopt_may_be_uplink(l) && follows_addresses(a)
                                     : l->ours || !is_guests(a, s, l);
    if (!is_unrelated(a, s, l))
        return true;
    if (k == ROW_ADDR || k == ROW_ROUTE)
        return (k == ROW_ADDR && (follows_addresses(a) || is_nat_exit(a, s, l->name))) ||
               row_is_used(a, k, row);
    return k == ROW_ENTRY ? ((const struct netentry *)row)->type != ENTRY_NEIGHBOUR : k != ROW_VLAN;
}

/* Whether `s` has a relevant row that `other` lacks. */
static bool has_relevant_row(
    struct agent *a, const struct netstate *s, const struct netstate *other)
{
    for (enum row_kind k = 0; k < ROW_KINDS; k++) {
        for (size_t i = 0; i < s->rows[k].n; i++) {
            const struct row_head *row = row_at(s, k, i), *same = rows_find(other, k, row);
            if (!(same && row_same(k, row, same)) && row_is_relevant(a, s, k, row))
                return true;
        }
    }
    return false;
}

enum link_effect link_effect_of(
    struct agent *a, const struct netstate *before, const struct netstate *after)
{
    enum link_effect most = EFFECT_NONE;
    for (size_t i = 0; i < before->links.n + after->links.n && most != EFFECT_RELEVANT; i++) {
        bool is_old = i < before->links.n;
        const char *name = (is_old ? &before->links.v[i] : &after->links.v[i - before->links.n])
                               ->name;
        if (!is_old && netstate_link(before, name))
            continue;
        enum link_effect its = effect_of_link(a, before, after, name);
        most = its > most ? its : most;
    }
    if (most == EFFECT_RELEVANT || has_relevant_row(a, before, after) ||
        has_relevant_row(a, after, before))
        return EFFECT_RELEVANT;
    return most;
}
