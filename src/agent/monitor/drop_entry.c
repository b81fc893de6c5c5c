/* drop_entry.c: see drop_entry.h. */
#include "agent/monitor/drop_entry.h"

#include <netinet/in.h>
#include <string.h>

#include "agent/requests/remedies.h"
#include "agent/trace/trace_ends.h"
#include "intent/kinds/firewall_verdict.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/guest_route.h"
#include "intent/kinds/router.h"
#include "intent/kinds/router_balancer.h"
#include "schema/action.h"
#include "schema/err_value.h"

static const struct cause {
    const char *text, *direction;
} causes[DROP_CAUSES] = {
    [DROP_CAUSE_IN] = {"firewall", "in"},
    [DROP_CAUSE_OUT] = {"firewall", "out"},
    [DROP_CAUSE_INVALID_IN] = {"invalid", "in"},
    [DROP_CAUSE_INVALID_OUT] = {"invalid", "out"},
    [DROP_CAUSE_ADDRESS] = {"address", "out"},
    [DROP_CAUSE_MAC] = {"mac", "out"},
};

const char *drop_cause_text(unsigned cause)
{
    return cause < DROP_CAUSES ? causes[cause].text : NULL;
}

const char *drop_direction_text(unsigned cause)
{
    return cause < DROP_CAUSES ? causes[cause].direction : NULL;
}

static bool is_icmp(const struct drop_entry *x)
{
    return x->protocol == IPPROTO_ICMP || x->protocol == IPPROTO_ICMPV6;
}

static bool has_port(const struct drop_entry *x)
{
    return x->protocol == IPPROTO_TCP || x->protocol == IPPROTO_UDP;
}

/* --- elements and values ---------------------------------------------------------------------- */

struct drop_entry drop_entry_of(const struct element_count *count)
{
    const struct netelement *e = &count->element;
    const time_ms timeout_ms = DROP_LOG_TIMEOUT_S * (time_ms)1000;
    struct drop_entry x = {.cause = element_field(e, 1).number & DROP_CAUSE_MASK,
        .packets = (int64_t)(count->packets & INT64_MAX),
        .age_ms = count->expires_ms < timeout_ms ? timeout_ms - count->expires_ms : 0};
    if (e->set == DROP_LOG_FRAMES) {
        x.service = (uint16_t)element_field(e, 2).number;
        x.mac = element_field(e, 3).mac;
    } else if (e->set == DROP_LOG_FLOWS4 || e->set == DROP_LOG_FLOWS6) {
        x.protocol = (uint8_t)element_field(e, 2).number;
        x.service = (uint16_t)(element_field(e, 3).number >> (is_icmp(&x) ? 8 : 0));
        x.ip = element_field(e, 4).ip;
    } else {
        x.ip = element_field(e, 2).ip;
    }
    return x;
}

/* The member that has `service`; NULL: the entry has none. */
static const char *service_member(const struct drop_entry *x)
{
    return !x->ip.family ? "ethertype" : has_port(x) ? "port" : is_icmp(x) ? "icmp_type" : NULL;
}

struct value *drop_entry_to_value(const struct drop_entry *x)
{
    struct value *v = value_map();
    char text[IP_TEXT];
    value_set_text(v, "node", x->node);
    value_set_text(v, "cause", drop_cause_text(x->cause));
    value_set_text(v, "direction", drop_direction_text(x->cause));
    if (x->ip.family)
        value_set_text(v, "address", ip_format(&x->ip, text));
    else
        value_set_text(v, "mac", mac_format(&x->mac, text));
    if (x->ip.family && x->cause != DROP_CAUSE_ADDRESS)
        value_set_int(v, "protocol", x->protocol);
    if (service_member(x))
        value_set_int(v, service_member(x), x->service);
    value_set_int(v, "packets", x->packets);
    value_set_int(v, "age_ms", x->age_ms);
    return v;
}

static bool has_text(const struct value *v, const char *member, const char *text)
{
    const char *its = value_get_text(v, member);
    return its && strcmp(its, text) == 0;
}

bool drop_entry_from_value(const struct value *v, struct drop_entry *ret)
{
    const char *ip = value_get_text(v, "address"), *mac = value_get_text(v, "mac");
    struct drop_entry x = {.protocol = (uint8_t)value_get_int(v, "protocol", 0),
        .packets = value_get_int(v, "packets", -1),
        .age_ms = value_get_int(v, "age_ms", -1)};
    for (unsigned c = 1; c < DROP_CAUSES; c++)
        if (has_text(v, "cause", causes[c].text) && has_text(v, "direction", causes[c].direction))
            x.cause = (uint8_t)c;
    if (ip ? ip_parse(ip, &x.ip) < 0 || x.cause == DROP_CAUSE_MAC
           : !mac || mac_parse(mac, &x.mac) < 0 || x.cause == DROP_CAUSE_ADDRESS)
        return false;
    if (!x.cause || x.packets < 0 || x.age_ms < 0 || x.age_ms > DROP_LOG_TIMEOUT_S * (time_ms)1000)
        return false;
    x.service = service_member(&x) ? (uint16_t)value_get_int(v, service_member(&x), 0) : 0;
    *ret = x;
    return true;
}

/* --- reasons ---------------------------------------------------------------------------------- */

static bool is_ping(const struct drop_entry *x)
{
    return x->protocol == IPPROTO_ICMP ? x->service == 8 || x->service == 0
                                       : is_icmp(x) && (x->service == 128 || x->service == 129);
}

static const char *service_text(const struct drop_entry *x, struct err_text *ret)
{
    if (x->cause == DROP_CAUSE_ADDRESS)
        return NULL;
    if (!x->ip.family)
        return err_text_format(ret, "ethertype 0x%04x", x->service);
    if (has_port(x))
        return err_text_format(ret, "%s/%u", trace_protocol_name(x->protocol), x->service);
    if (is_icmp(x))
        return is_ping(x) ? "ping" : err_text_format(ret, "icmp type %u", x->service);
    return err_text_format(ret, "protocol %u", x->protocol);
}

/* The narrowest rule that allows the packet; NULL: none does. */
static struct value *rule_for(const struct drop_entry *x, enum firewall_direction d)
{
    char text[IP_TEXT];
    if (has_port(x) ? x->service == 0 : is_icmp(x) ? !is_ping(x) : x->protocol == 0)
        return NULL;
    struct value *rule = value_map();
    if (is_ping(x))
        value_set_bool(rule, "icmp", true);
    else if (has_port(x))
        value_add(
            value_set(rule, trace_protocol_name(x->protocol), value_list()), value_int(x->service));
    else
        value_add(value_set(rule, "protocol", value_list()), value_int(x->protocol));
    value_add(value_set(rule, firewall_peers_field(d), value_list()),
        value_text(ip_format(&x->ip, text)));
    return rule;
}

static bool is_allowed(const struct intent *in, const struct object *port,
    const struct drop_entry *x, enum firewall_direction d)
{
    const struct ip own = {.family = x->ip.family};
    const struct firewall_packet packet = {.out = d == FIREWALL_OUT,
        .src = d == FIREWALL_OUT ? own : x->ip,
        .dst = d == FIREWALL_OUT ? x->ip : own,
        .protocol = x->protocol,
        .port = has_port(x) ? x->service : 0};
    const struct firewall_verdict v = firewall_verdict(in, port, &packet);
    return (!is_icmp(x) || is_ping(x)) && v.kind != FIREWALL_DROPPED && v.kind != FIREWALL_BUILT_IN;
}

static void explain_firewall(const struct intent *in, const struct object *port,
    const struct drop_entry *x, bool check_rules, struct err *e)
{
    const enum firewall_direction d = x->cause == DROP_CAUSE_IN ? FIREWALL_IN : FIREWALL_OUT;
    const struct port_firewalls l = port_firewalls_of(in, port);
    const char *text = what("no %s rule allowed it", d == FIREWALL_IN ? "inbound" : "outbound");
    if (check_rules && is_allowed(in, port, x, d)) {
        err_set(e, ERR_BLOCKED, what("%s, but it is allowed now", text), NULL, NULL);
        return;
    }
    struct value *action = remedy_allow(&l, d, rule_for(x, d));
    err_set(e, ERR_BLOCKED, text, NULL,
        action ? offer(fix("if you expect this traffic, add a rule; it applies to every port that "
                           "has the firewall"),
                     action)
               : NULL);
}

static bool is_own(const struct intent *in, const struct object *port, const struct ip *ip)
{
    struct ip own;
    struct prefix route;
    for (size_t i = 0; port_each_route(port, &i, &route);)
        if (prefix_contains(&route, ip))
            return true;
    return trace_port_shares(port, ip) ||
           ((ip->family == 4 ? port_ipv4(port, &own) : port_ipv6(in, port, &own)) &&
               ip_cmp(&own, ip) == 0);
}

/* Why the port cannot list the address as shared; NULL: it can. */
static const char *misfit(const struct intent *in, const struct object *port, const struct ip *ip)
{
    const struct object *overlay = port_overlay(in, port);
    const struct ip none = {.family = ip->family}, link_local = router_link_local();
    const char *name = object_text(port, "switch", NULL);
    size_t first = 0;
    const char *node = intent_each_node_of(in, port, &first);
    const struct object *network = overlay || !name
                                       ? overlay
                                       : intent_find(in, KIND_SWITCH, name, node, NULL);
    struct prefix p;
    if (ip_cmp(ip, &none) == 0 || ip_is_multicast(ip) || ip_is_loopback(ip) || ip_is_mapped(ip))
        return "it is not a host address";
    if (overlay_is_routed(overlay) &&
        (ip_cmp(ip, &link_local) == 0 ||
            (overlay_gateway(overlay, ip->family, &p) && ip_cmp(ip, &p.ip) == 0)))
        return "it belongs to the gateway";
    if (router_has_inside_address(overlay_router(in, overlay), ip))
        return "it belongs to a load balancer";
    if (overlay && !(ip->family == 6 && ip_is_link_local(ip)) &&
        (overlay_subnet(overlay, ip->family, &p)
                ? !prefix_contains(&p, ip) || prefix_is_edge(&p, ip)
                : overlay_is_routed(overlay)))
        return "it is not a host address of the overlay's subnets";
    return network && trace_port_with(in, network, ip) ? "it belongs to another port" : NULL;
}

static void explain_address(
    const struct intent *in, const struct object *port, const struct ip *ip, struct err *e)
{
    const char *text = "the guard did not allow this source address", *because;
    if (is_own(in, port, ip) || !port_is_guarded(in, port))
        err_set(e, ERR_BLOCKED, what("%s, but it is allowed now", text), NULL, NULL);
    else if ((because = misfit(in, port, ip)) != NULL)
        err_set(e, ERR_BLOCKED, text, because,
            fix("use the port's own address in the guest%s",
                port_router(in, port) ? "; list the prefixes behind a guest in the port's routes"
                                      : ""));
    else
        err_set(e, ERR_BLOCKED, text, NULL,
            offer(fix("if the guest should use this address, add it to the port's shared ones"),
                remedy_share(port, ip)));
}

static void explain_mac(const struct object *port, const struct mac *mac, struct err *e)
{
    char text[MAC_TEXT];
    struct mac own;
    bool has_own = port_guest_mac(port, &own);
    if (has_own && memcmp(&own, mac, sizeof(own)) == 0)
        err_set(e, ERR_BLOCKED, "the guard did not allow a MAC address in it",
            why("ARP, neighbour discovery or DHCP named another MAC address, or the port had "
                "another one then"),
            NULL);
    else
        err_set(e, ERR_BLOCKED, "the guard did not allow this source MAC address",
            has_own ? why("the port's guest_mac is %s", mac_format(&own, text)) : NULL,
            fix("give the guest and the port's guest_mac the same MAC address; turn the guard off "
                "for a guest that bridges"));
}

void drop_entry_explain(const struct intent *in, const struct object *port,
    const struct drop_entry *x, bool check_rules, struct value *to)
{
    struct err_text service;
    struct err e;
    if (x->cause == DROP_CAUSE_MAC)
        explain_mac(port, &x->mac, &e);
    else if (x->cause == DROP_CAUSE_ADDRESS)
        explain_address(in, port, &x->ip, &e);
    else if (!x->ip.family)
        err_set(&e, ERR_BLOCKED, "firewalls pass only IP and ARP", NULL, NULL);
    else if (x->cause == DROP_CAUSE_IN || x->cause == DROP_CAUSE_OUT)
        explain_firewall(in, port, x, check_rules, &e);
    else
        err_set(&e, ERR_BLOCKED, "not valid for any tracked connection",
            why("no rule allows such packets, for example late ones of a closed connection"), NULL);
    value_set_text(to, "service", service_text(x, &service));
    value_set(to, "reason", err_to_value(&e));
}
