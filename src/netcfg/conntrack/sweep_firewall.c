/* sweep_firewall.c: the connections that a firewall must check again.
 *
 * The sweep only clears their admission. The kernel searches the rules at the next packet, in
 * either direction, because only it knows the port of every address. Clearing too many is harmless.
 */
#include <netinet/in.h>
#include <string.h>

#include "netcfg/conntrack/sweep_parts.h"
#include "netcfg/kinds/conntrack_zones.h"
#include "netcfg/nftables/part_firewall.h"
#include "netcfg/nftables/part_zones.h"
#include "netcfg/rows/row.h"

/* --- changes ---------------------------------------------------------------------------------- */

/* NULL: no guest can have connections through this interface. */
static const char *bridge_of(const struct netstate *s, const char *link)
{
    const struct netif *l = netstate_link(s, link);
    if (l != NULL && l->kind == LINK_BRIDGE)
        return l->name;
    return l != NULL && netif_name(l, NA_MASTER)[0] != '\0' ? netif_name(l, NA_MASTER) : NULL;
}

/* In the zones of all its VLANs. */
static void flag_in_bridge(struct sweep *s, const struct netstate *zones, const char *bridge,
    const struct ip *ip, unsigned flags)
{
    sweep_flag(s, conntrack_zone_of(zones, bridge, 0), ip, flags);
    ROWS_OF_LINK(zones->elements, i, bridge)
    {
        const struct netelement *e = &zones->elements.v[i];
        if (e->part == PART_ZONES && e->set == ZONES_OF_TAGS)
            sweep_flag(s, (uint16_t)element_data(e, 0).number, ip, flags);
    }
}

static bool is_owner(const struct netelement *e)
{
    return e->part == PART_FIREWALL && (e->set == FW_OWNERS4 || e->set == FW_OWNERS6);
}

static bool is_next_hop(const struct netstate *s, const char *bridge, const struct ip *ip)
{
    for (const struct netroute *r = s->routes.v; r < VEC_END(&s->routes); r++)
        if (ip_cmp(&r->via, ip) == 0 && strcmp(r->link, bridge) == 0)
            return true;
    return false;
}

/* A guest chooses IPv6 addresses itself, and IPv4 addresses if its port has none or has routes. */
static void flag_guest(struct sweep *s, const struct netstate *desired, const char *link,
    const char *bridge, unsigned flags)
{
    bool has_ipv4 = false, routes_ipv4 = false;
    ROWS_OF_LINK(desired->elements, i, link)
    {
        if (!is_owner(&desired->elements.v[i]))
            continue;
        const struct ip ip = element_field(&desired->elements.v[i], 1).ip;
        has_ipv4 |= ip.family == 4;
        routes_ipv4 |= ip.family == 4 && is_next_hop(desired, bridge, &ip);
        flag_in_bridge(s, desired, bridge, &ip, flags);
    }
    for (uint8_t family = has_ipv4 && !routes_ipv4 ? 6 : 4; family <= 6; family += 2)
        flag_in_bridge(s, desired, bridge, &(struct ip){family}, flags);
}

static bool was_filtered(const struct netstate *actual, const char *link)
{
    ROWS_OF_LINK(actual->elements, i, link)
    if (actual->elements.v[i].part == PART_FIREWALL && actual->elements.v[i].set == FW_IN_LINKS)
        return true;
    return false;
}

static bool is_address(const struct netelement *e)
{
    return e->part == PART_FIREWALL && (e->set == FW_ADDRESSES4 || e->set == FW_ADDRESSES6);
}

static void flag_address(struct sweep *s, const struct netelement *e, unsigned flags)
{
    const struct ip ip = element_field(e, 1).ip;
    sweep_flag(s, (uint16_t)element_field(e, 0).number, &ip, flags);
}

void sweep_firewall_added(struct sweep *s, const struct netelement *e,
    const struct netstate *actual, const struct netstate *desired)
{
    const char *bridge = bridge_of(e->set == FW_ARRIVED ? desired : actual, e->link);
    if (is_address(e))
        flag_address(s, e, SWEEP_NEW);
    if (bridge == NULL)
        return;
    if (e->set == FW_ARRIVED)
        flag_guest(s, desired, e->link, bridge, SWEEP_ARRIVED);
    if ((e->set == FW_IN_LINKS || is_owner(e)) && !was_filtered(actual, e->link) &&
        !was_filtered(actual, bridge))
        flag_guest(s, desired, e->link, bridge, SWEEP_FILTERED);
    if (e->set == FW_OUT_LINKS)
        flag_in_bridge(s, desired, bridge, NULL, SWEEP_RESTRICTED);
}

static void rule_removed(struct sweep *s, const struct netelement *e)
{
    const struct datum ports = element_field(e, 2);
    for (uint32_t port = ports.number; port <= ports.last_number && port <= UINT16_MAX; port++)
        s->services[port / 8] |= (uint8_t)(1U << port % 8);
    s->due = s->lost_rules = true;
}

static void member_removed(struct sweep *s, const struct netelement *e)
{
    const struct datum member = element_field(e, 1);
    bool deleted = e->set >= FW_MEMBER_MACS ? map_get(&s->deleted, &member.mac, sizeof(member.mac))
                                            : map_get(&s->deleted, &member.ip, sizeof(member.ip));
    if (!deleted)
        s->due = s->all_in_doubt = true;
}

static void list_removed(struct sweep *s, const struct kop *op, const struct netstate *actual)
{
    const char *bridge = bridge_of(actual, op->element.link);
    if (map_get(&s->deleted, &op->object, sizeof(op->object)) != NULL)
        return;
    if (bridge != NULL)
        flag_in_bridge(s, actual, bridge, NULL, SWEEP_RESTRICTED);
    else /* its guest may come back with its connections */
        s->due = s->all_in_doubt = true;
}

void sweep_firewall_removed(struct sweep *s, const struct kop *op, const struct netstate *actual)
{
    const struct netelement *e = &op->element;
    if (e->set >= FW_RULES_ANY && e->set <= FW_RULES_MEMBERS)
        rule_removed(s, e);
    else if (e->set >= FW_MEMBERS4 && e->set <= FW_ROUTED_MACS)
        member_removed(s, e);
    else if (e->set == FW_LISTS)
        list_removed(s, op, actual);
}

/* Otherwise only connections of new addresses can change, as after the creation of a port. */
static bool concerns_old_addresses(const struct sweep *s)
{
    return s->everything || s->all_in_doubt || s->lost_rules ||
           s->any_flags & (SWEEP_FILTERED | SWEEP_ARRIVED | SWEEP_RESTRICTED);
}

void sweep_firewall_prepare(struct sweep *s, const struct netstate *actual)
{
    if (!concerns_old_addresses(s)) {
        sweep_list_new(s);
        return;
    }
    for (const struct netelement *e = actual->elements.v; e < VEC_END(&actual->elements); e++)
        if (is_address(e))
            flag_address(s, e, SWEEP_LISTED);
    for (const struct netelement *e = actual->elements.v; e < VEC_END(&actual->elements); e++)
        if (e->part == PART_ZONES && e->set == ZONES_TRACKED)
            flag_in_bridge(s, actual, e->link, NULL, SWEEP_LISTED);
}

/* --- connections ------------------------------------------------------------------------------ */

struct end_bits {
    uint32_t admitted, inbound, outbound, undecided;
};

static bool lost_a_rule(const struct sweep *s, uint16_t port)
{
    return (s->services[port / 8] >> port % 8 & 1) != 0;
}

/* Either port may be the one that rules name. */
static bool is_in_doubt(const struct sweep *s, const struct connection *c)
{
    return s->all_in_doubt || sweep_flags(s, c->zone, NULL) & SWEEP_RESTRICTED ||
           lost_a_rule(s, c->server.port) || lost_a_rule(s, c->destination.port) ||
           lost_a_rule(s, c->client.port);
}

/* In zone 0, an unlisted address is usually the host's or its peer's. */
static unsigned flags_of(const struct sweep *s, const struct connection *c, const struct ip *ip)
{
    unsigned flags = sweep_flags(s, c->zone, ip);
    if (flags & SWEEP_LISTED || (c->zone == 0 && !(c->labels & FW_BITS)))
        return flags;
    return sweep_flags(s, c->zone, &(struct ip){ip->family});
}

static bool is_reversed(const struct connection *c)
{
    return c->mid_stream && c->client.port < FW_EPHEMERAL_PORT &&
           c->server.port >= FW_EPHEMERAL_PORT;
}

/* Peers such as those of WireGuard or NTP both open the flow, so it also is an outbound one. */
static bool is_symmetric(const struct connection *c)
{
    return c->protocol == IPPROTO_UDP && c->client.port == c->server.port;
}

static void visit_end(
    const struct sweep *s, const struct connection *c, bool is_client, struct connection_edit *edit)
{
    static const struct end_bits client = {
        FW_CLIENT_ADMITTED, FW_CLIENT_INBOUND, FW_CLIENT_OUTBOUND};
    static const struct end_bits server = {
        FW_SERVER_ADMITTED, FW_SERVER_INBOUND, FW_SERVER_OUTBOUND, FW_SERVER_UNDECIDED};
    const struct end_bits *bit = is_client ? &client : &server;
    unsigned flags = flags_of(s, c, is_client ? &c->client.ip : &c->server.ip);
    uint32_t rules = c->labels & (bit->inbound | bit->outbound);
    if (rules == 0)
        rules = c->labels & bit->undecided;
    bool admitted = (c->labels & bit->admitted) != 0;
    bool adopted = c->answered && flags & (SWEEP_FILTERED | SWEEP_ARRIVED);
    bool in_doubt = is_in_doubt(s, c) || s->everything;
    /* The connection may have run untracked, or on another node. */
    if (adopted || (s->after_gap && (c->zone != 0 || c->labels & FW_BITS)))
        edit->skip_window_check = c->protocol == IPPROTO_TCP && !c->mid_stream;
    /* Until an address is listed, any port's firewall can label a flooded copy of its packets. */
    bool inherited = rules != 0 && flags & SWEEP_NEW;
    if (!adopted && !inherited && !(admitted && in_doubt))
        return;
    /* A reply that left before this sweep has been taken for a new outbound connection. */
    if (rules == 0 || inherited || (flags & SWEEP_FILTERED && flags & SWEEP_LISTED))
        rules = is_client != is_reversed(c) ? bit->outbound : bit->inbound;
    if (is_symmetric(c))
        rules = rules == bit->undecided ? bit->outbound : rules & ~bit->inbound;
    edit->labels &= ~(bit->admitted | bit->inbound | bit->outbound | bit->undecided);
    edit->labels |= rules;
    if (adopted && rules != (is_client ? bit->outbound : bit->inbound))
        edit->labels |= HAS_ROOM_BIT;
}

/* Takes over the rules by which version 0.5 admitted a connection. They are searched again. */
static void convert_mark(const struct connection *c, struct connection_edit *edit)
{
    const uint32_t old = labels_in_old_mark(c->mark);
    if (old & FW_CLIENT_ADMITTED && !(c->labels & FW_CLIENT_BITS))
        edit->labels |= old & (FW_CLIENT_INBOUND | FW_CLIENT_OUTBOUND);
    if (old & FW_SERVER_ADMITTED && !(c->labels & FW_SERVER_BITS))
        edit->labels |= old & (FW_SERVER_INBOUND | FW_SERVER_OUTBOUND);
    if ((edit->labels ^ c->labels) & (FW_CLIENT_INBOUND | FW_SERVER_OUTBOUND))
        edit->labels |= HAS_ROOM_BIT;
}

/* The zones of other programs are left alone. */
void sweep_firewall_visit(
    const struct sweep *s, const struct connection *c, struct connection_edit *edit)
{
    if (c->expected || !(sweep_flags(s, c->zone, NULL) & SWEEP_LISTED))
        return;
    visit_end(s, c, true, edit);
    visit_end(s, c, false, edit);
    if (s->after_upgrade)
        convert_mark(c, edit);
}
