/* trace_filter.c: the steps of a trace at a port's guard and firewalls. */
#include <string.h>

#include "agent/requests/remedies.h"
#include "agent/trace/trace_walk.h"
#include "intent/kinds/firewall.h"
#include "intent/kinds/firewall_verdict.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router.h"
#include "intent/kinds/router_balancer.h"
#include "intent/words.h"
#include "schema/action.h"

static struct value *show_drops(const struct object *port)
{
    return action_param(action_show(port), "drops", value_bool(true));
}

/* --- the guard -------------------------------------------------------------------------------- */

enum { DHCP_CLIENT_PORT = 68, DHCP6_CLIENT_PORT = 546 };

static bool is_in_overlay(const struct trace_end *end)
{
    return end->network && end->network->kind == KIND_OVERLAY;
}

static bool is_in_subnet(const struct trace_end *end)
{
    struct prefix subnet;
    return is_in_overlay(end) && overlay_subnet(end->network, end->ip.family, &subnet) &&
           prefix_contains(&subnet, &end->ip);
}

static bool is_gateway(const struct trace_end *end)
{
    struct prefix gateway;
    return end->router && overlay_gateway(end->network, end->ip.family, &gateway) &&
           ip_cmp(&gateway.ip, &end->ip) == 0;
}

static bool is_balancer(const struct trace_end *end)
{
    return router_has_inside_address(end->router, &end->ip);
}

static bool is_used_by_another(const struct walk *w, const struct trace_end *end)
{
    const struct trace_cluster *c = w->cluster;
    const struct mac *holder = end->router && c->address_holder
                                   ? c->address_holder(c->ctx, end->network, &end->ip)
                                   : NULL;
    struct mac own;
    return holder && port_guest_mac(end->port, &own) && memcmp(holder, &own, sizeof(own)) != 0;
}

/* As netcfg/kinds/port_guard.c. Guests choose private IPv6 addresses, so with a router any that is
 * free in the subnet is admitted. */
static bool guard_admits(const struct walk *w, const struct trace_end *end)
{
    struct prefix subnet;
    struct ip own;
    if (end->route.len > 0)
        return true;
    if (end->ip.family && (!end->is_borrowed || trace_port_shares(end->port, &end->ip)))
        return true;
    if (end->router)
        return end->ip.family == 6 && is_in_subnet(end) && !is_gateway(end) && !is_balancer(end) &&
               !trace_end_in(w->in, end->router, &end->ip).port && !is_used_by_another(w, end);
    return !port_ipv4(end->port, &own) && !port_ipv6(w->in, end->port, &own) &&
           !(is_in_overlay(end) && overlay_subnet(end->network, 4, &subnet));
}

static void guard_drop(const struct walk *w, struct value *step, const struct trace_end *end)
{
    const struct object *port = end->port;
    if (!end->ip.family) {
        step_drop(step, what("port %s lists no IPv%u address", port->name, w->q->family),
            why("its guard admits only the addresses that the port lists"),
            offer(fix("give the port such an address, or write a shared one as PORT@ADDRESS"),
                action_show(port)));
        return;
    }
    const struct object *owner = trace_port_with(w->in, end->network, &end->ip);
    bool is_used = is_used_by_another(w, end);
    bool can_share = !owner && !is_used && !is_gateway(end) && !is_balancer(end) &&
                     is_in_subnet(end);
    step_drop(step, what("the guard of port %s drops packets from %s", port->name, IP_OF(&end->ip)),
        owner              ? why("that address belongs to port %s", owner->name)
        : is_gateway(end)  ? why("that address belongs to the gateway")
        : is_balancer(end) ? why("that address belongs to a load balancer")
        : is_used          ? why("another guest uses that address")
                           : why("the guest may use only the port's own and shared addresses%s",
                        end->router ? ", and those behind its routes" : ""),
        can_share
            ? offer(fix("use the port's own address, or add this one to its shared addresses"),
                  remedy_share(port, &end->ip), show_drops(port))
            : offer(fix("use the port's own address"), action_show(port), show_drops(port)));
}

void walk_guard(struct walk *w, const struct trace_end *end)
{
    if (!end->port || !port_is_guarded(w->in, end->port))
        return;
    struct value *step = walk_step(w, end->node, "guard", end->port->name, NULL);
    walk_check(w, step, "filter", end->port);
    if (!guard_admits(w, end))
        guard_drop(w, step, end);
    else if (end == &w->q->from && w->q->protocol == TRACE_UDP &&
             w->port == (w->q->family == 4 ? DHCP_CLIENT_PORT : DHCP6_CLIENT_PORT))
        step_drop(step, what("the guard of port %s drops packets to DHCP clients", end->port->name),
            why("a guest must not act as a DHCP server"),
            offer(fix("turn the guard off if this guest is the network's DHCP server"),
                action_show(end->port)));
    else
        value_set_text(step, "note",
            what("the guest may use %s", end->ip.family ? IP_OF(&end->ip) : "any IP address"));
}

/* --- firewalls -------------------------------------------------------------------------------- */

static struct value *list_of(struct value *entry)
{
    struct value *list = value_list();
    value_add(list, entry);
    return list;
}

/* The narrowest rule that allows the packet. */
static struct value *rule_for(const struct walk *w, enum firewall_direction d)
{
    const struct ip *peer = d == FIREWALL_OUT ? &w->dst : &w->src;
    struct value *rule = value_map();
    if (w->port || trace_is_ping(w->q))
        value_set(rule, trace_protocol_name(w->q->protocol),
            w->port ? list_of(value_int(w->port)) : value_bool(true));
    else
        value_set(rule, "protocol", list_of(value_int(w->q->protocol)));
    if (peer->family)
        value_set(rule, firewall_peers_field(d), list_of(value_text(IP_OF(peer))));
    return rule;
}

/* `port` is the network of a guest that has none. */
static void firewall_drop(const struct walk *w, struct value *step, const struct object *port,
    const struct port_firewalls *l, enum firewall_direction d)
{
    const struct ip *peer = d == FIREWALL_OUT ? &w->dst : &w->src;
    struct value *allow = remedy_allow(l, d, rule_for(w, d));
    const char *kind = schema_kinds[port->kind].name;
    bool is_port = port->kind == KIND_PORT;
    struct err_text service;
    const struct fix *f = allow
                              ? offer(
                                    fix("add a rule; it applies to every %s that has the firewall",
                                        is_port ? "port" : "guest"),
                                    allow, is_port ? show_drops(port) : action_show(port))
                              : offer(fix("create that firewall, or remove it from the %s", kind),
                                    action_show(port));
    step_drop(step,
        what("no %s rule of %s %s allows %s%s", d == FIREWALL_OUT ? "outbound" : "inbound", kind,
            port->name, walk_service(w, &service),
            peer->family ? what(" %s %s", firewall_peers_field(d), IP_OF(peer)) : ""),
        l->is_missing
            ? why("the %s names a firewall that does not exist, and so allows nothing", kind)
            : why("%s %s with a firewall drops every connection that no rule allows",
                  port->kind == KIND_OVERLAY ? "an" : "a", kind),
        f);
}

static void note_rule(
    struct value *step, const struct firewall_verdict *v, enum firewall_direction d)
{
    struct firewall_rule rule;
    struct buf text = BUF_INIT;
    buf_printf(
        &text, "%s rule %zu allows ", d == FIREWALL_OUT ? "outbound" : "inbound", v->rule + 1);
    for (size_t i = 0; firewall_each_rule(v->firewall, d, &i, &rule);)
        if (rule.index == v->rule)
            firewall_rule_text(&rule, d, &text);
    value_set_text(step, "name", v->firewall->name);
    value_set_text(step, "note", buf_cstr(&text));
    struct value *which = value_set(step, "rule", value_map());
    value_set_text(which, "direction", firewall_direction_field(d));
    value_set_int(which, "index", (int64_t)v->rule);
    buf_done(&text);
}

static bool rule_has_service(const struct walk *w, const struct firewall_rule *rule)
{
    struct uint_range range;
    uint8_t protocol;
    const struct value *ports = w->q->protocol == TRACE_TCP ? rule->tcp : rule->udp;
    for (size_t i = 0; w->port && ports && firewall_each_range(ports, &i, &range);)
        if (w->port >= range.first && w->port <= range.last)
            return true;
    for (size_t i = 0; firewall_each_protocol(rule, &i, &protocol);)
        if (protocol == w->q->protocol)
            return true;
    return rule->any_protocol || (trace_is_ping(w->q) && rule->icmp);
}

static bool depends_on_peer(
    const struct walk *w, const struct port_firewalls *l, enum firewall_direction d)
{
    struct firewall_rule rule;
    struct firewall_peer peer;
    for (size_t i = 0; i < l->n; i++)
        for (size_t k = 0, first = 0; firewall_each_rule(l->v[i], d, &k, &rule); first = 0)
            if (rule_has_service(w, &rule) && firewall_each_peer(w->in, &rule, &first, &peer))
                return true;
    return false;
}

static struct ip or_unspecified(const struct walk *w, const struct ip *ip)
{
    return ip->family ? *ip : (struct ip){.family = w->q->family};
}

/* A load balancer hides the client's MAC address. A target that reaches itself is admitted by its
 * own address or by the load balancer's. */
static struct firewall_verdict verdict_of(
    const struct walk *w, const struct object *port, const struct trace_end *other, bool out)
{
    const bool is_direct = ip_cmp(&w->src, &other->ip) == 0 && !w->balancer.family;
    struct firewall_packet packet = {.out = out,
        .src = or_unspecified(w, &w->src),
        .dst = or_unspecified(w, &w->dst),
        .protocol = w->q->protocol,
        .port = w->port,
        .peer = out || is_direct ? other->port : NULL};
    const struct firewall_verdict v = firewall_verdict(w->in, port, &packet);
    if (v.kind != FIREWALL_DROPPED || !w->balancer.family || ip_cmp(&w->src, &w->dst) != 0)
        return v;
    packet.src = w->balancer;
    return firewall_verdict(w->in, port, &packet);
}

void walk_firewall(struct walk *w, bool out)
{
    const struct trace_end *end = out ? &w->q->from : &w->q->to;
    const struct trace_end *other = out ? &w->q->to : &w->q->from;
    const enum firewall_direction d = out ? FIREWALL_OUT : FIREWALL_IN;
    const struct object *holder = end->port ? end->port : end->network;
    const struct port_firewalls l = guest_firewalls_of(w->in, holder);
    const struct firewall_verdict v = verdict_of(w, holder, other, out);
    struct words names = {{0}};
    if (v.kind == FIREWALL_NONE)
        return;
    for (size_t i = 0; i < l.n; i++)
        words_add(&names, l.v[i]->name);
    struct value *step = walk_step(
        w, end->node, "firewall", l.n ? words_text(&names) : holder->name, NULL);
    walk_check(w, step, "filter", holder);
    if (end->port && end->network)
        walk_check(w, step, "filter", end->network);
    for (size_t i = 0; i < l.n; i++)
        walk_check(w, step, "filter", l.v[i]);
    if (v.kind == FIREWALL_RULE)
        note_rule(step, &v, d);
    else if (v.kind == FIREWALL_BUILT_IN)
        value_set_text(step, "note",
            w->port ? "DHCP, and DNS to the gateway, always pass" : "IGMP always passes");
    else if (v.kind == FIREWALL_OUT_UNSET)
        value_set_text(step, "note", "no outbound rules, so everything may go out");
    else if (!(out ? w->dst : w->src).family && depends_on_peer(w, &l, d))
        step_doubt(step, other->port && !other->ip.family
                             ? "rules for certain addresses, because the other port lists none; "
                               "write it as PORT@ADDRESS"
                             : "rules for certain addresses, because the host chooses the source");
    else
        firewall_drop(w, step, holder, &l, d);
}
