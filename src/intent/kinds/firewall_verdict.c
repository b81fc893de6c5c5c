/* firewall_verdict.c: see intent/kinds/firewall_verdict.h. Follows netcfg/nftables/part_firewall.c.
 */
#include "intent/kinds/firewall_verdict.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/kinds/firewall_builtin.h"
#include "intent/kinds/firewall_table.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/guest_route.h"
#include "intent/kinds/router.h"

enum { TCP = 6, UDP = 17 };

struct question {
    const struct intent *in;
    const struct object *port;
    const struct firewall_packet *packet;
    const struct ip *peer;
    struct firewall_network network;
    const struct object *bridge; /* the guest's switch or overlay; may be NULL */
};

static bool is_gateway(const struct object *bridge, const struct ip *ip)
{
    const struct ip link_local = router_link_local();
    struct prefix gateway;
    return guest_server_address(bridge, ip->family, &gateway) &&
           (ip_cmp(&gateway.ip, ip) == 0 || ip_cmp(&link_local, ip) == 0);
}

/* The terms of intent/kinds/firewall_builtin.h, as conditions on the packet p. It is never ARP, ND
 * or MLD. Its source port is unknown: a guest is assumed to use a DHCP client's, and the first
 * packet of an inbound connection is no server's reply. */
/* clang-format off */
#define IS_ARP && false
#define IS_ND && false
#define IS_MLD && false
#define IS_IP(v) && p->dst.family == (v)
#define IPV4_PROTOCOL(n) IS_IP(4) && p->protocol == (n)
#define UDP_FROM(n) && p->protocol == UDP && p->out
#define UDP_TO(n) && p->protocol == UDP && p->port == (n)
#define TCP_OR_UDP_TO(n) && (p->protocol == TCP || p->protocol == UDP) && p->port == (n)
#define TO_MULTICAST4 IS_IP(4) && ip_is_multicast(&p->dst)
#define TO_BROADCAST4 && ip_cmp(&p->dst, &broadcast) == 0
#define PEER_IS_GATEWAY(d, v) IS_IP(v) && is_gateway(q->bridge, q->peer)
#define NOT_ROUTED(d) && !overlay_is_routed(q->bridge) && !switch_has_subnet(q->bridge)
#define INBOUND(terms, action, comment) (!p->out terms)
#define OUTBOUND(terms, action, comment) (p->out terms)
/* clang-format on */

static bool is_built_in(const struct question *q)
{
    static const struct ip broadcast = {4, {255, 255, 255, 255}};
    const struct firewall_packet *p = q->packet;
    const bool matched[] = {FIREWALL_BUILTIN_IN(INBOUND), FIREWALL_BUILTIN_OUT(OUTBOUND)};
    for (size_t i = 0; i < ARRAY_LEN(matched); i++)
        if (matched[i])
            return true;
    return false;
}

static bool has_firewall(
    const struct question *q, const struct object *port, const struct object *firewall)
{
    const struct port_firewalls l = port_firewalls_of(q->in, port);
    for (size_t i = 0; i < l.n; i++)
        if (ID_EQ(&l.v[i]->id, &firewall->id))
            return firewall_network_of_port(q->in, port).key == q->network.key;
    return false;
}

/* Within one switch a member is also recognised by its MAC address, unless it has
 * routes. */
static bool is_member(const struct question *q, const struct object *firewall)
{
    const struct object *port = q->packet->peer;
    struct ip ips[FIREWALL_MEMBER_IPS_MAX];
    struct mac mac;
    if (port && has_firewall(q, port, firewall) && port_guest_mac(port, &mac) &&
        firewall_overlay_of(q->in, port) == q->network.overlay && !port_has_routes(port))
        return true;
    for (size_t i = 0; (port = intent_each(q->in, KIND_PORT, &i));)
        for (size_t n = firewall_member_ips(q->in, port, ips); n > 0; n--)
            if (ip_cmp(&ips[n - 1], q->peer) == 0 && has_firewall(q, port, firewall))
                return true;
    return false;
}

static bool matches(const struct question *q, const struct firewall_match *m)
{
    const struct firewall_packet *p = q->packet;
    if ((m->protocol != 0 && m->protocol != p->protocol) || p->port < m->first || p->port > m->last)
        return false;
    if (m->type == MATCH_MEMBERS)
        return is_member(q, m->members);
    /* An unknown peer is given as 0.0.0.0 or ::, and may be one of a rule's exceptions. */
    if (m->prefix.len > 0 && ip_cmp(q->peer, &(struct ip){q->peer->family}) == 0)
        return false;
    return m->type == MATCH_ANY || prefix_contains(&m->prefix, q->peer);
}

static bool search(const struct question *q, const struct object *firewall,
    const struct firewall_network *network, size_t *ret_rule)
{
    struct firewall_table t = firewall_table_of(
        q->in, firewall, q->packet->out ? FIREWALL_OUT : FIREWALL_IN, network);
    size_t i = 0;
    while (i < t.n && !matches(q, &t.v[i]))
        i++;
    if (i < t.n)
        *ret_rule = t.v[i].rule;
    free(t.v);
    return i < t.n;
}

struct firewall_verdict firewall_verdict(
    const struct intent *in, const struct object *port, const struct firewall_packet *packet)
{
    const struct port_firewalls l = guest_firewalls_of(in, port);
    const struct question q = {in, port, packet, packet->out ? &packet->dst : &packet->src,
        firewall_network_of(in, port), port->kind == KIND_PORT ? port_network(in, port) : port};
    size_t rule;
    if (!l.filters_in)
        return (struct firewall_verdict){FIREWALL_NONE};
    if (packet->out && !l.filters_out)
        return (struct firewall_verdict){FIREWALL_OUT_UNSET};
    if (is_built_in(&q))
        return (struct firewall_verdict){FIREWALL_BUILT_IN};
    for (size_t i = 0; i < l.n; i++)
        if (search(&q, l.v[i], &q.network, &rule) || search(&q, l.v[i], NULL, &rule))
            return (struct firewall_verdict){FIREWALL_RULE, l.v[i], rule};
    return (struct firewall_verdict){FIREWALL_DROPPED};
}
