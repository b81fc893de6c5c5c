/* trace_switch.c: the steps of a trace through a switch that serves its guests. Follows
 * netcfg/nftables/part_nat.c and part_switch.c. */
#include <string.h>

#include "agent/trace/trace_portless.h"
#include "agent/trace/trace_walk.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/router_exit.h"
#include "schema/action.h"

enum { DNS_PORT = 53, DHCP_SERVER_PORT = 67 };

static struct value *switch_step(
    struct walk *w, const char *node, const struct object *o, const char *note)
{
    struct value *step = walk_step(w, node, "switch", o->name, note);
    walk_check(w, step, "gateway", o);
    return step;
}

/* Whether the address is one of this node, a gateway included. */
static bool host_has(const struct walk *w, const char *node, const struct ip *ip)
{
    const char *host = trace_host_with(w->in, w->q, ip, node);
    return (host && strcmp(host, node) == 0) ||
           trace_is_server_of(trace_switch_with(w->in, node, ip), ip);
}

/* --- forwards --------------------------------------------------------------------------------- */

static enum forward_type forward_type_of(const struct walk *w)
{
    return w->q->protocol == TRACE_TCP ? FORWARD_TCP : FORWARD_UDP;
}

/* The switch that forwards the packet's port of this node; NULL: none. */
static const struct object *switch_forwarding(
    const struct walk *w, const char *node, struct router_forward *ret)
{
    const struct object *o;
    for (size_t i = 0; w->port && (o = intent_each_on(w->in, node, KIND_SWITCH, &i));)
        if (switch_has_nat(o) &&
            exit_forward_of(w->in, o, &w->dst, forward_type_of(w), w->port, ret))
            return o;
    return NULL;
}

static bool forward_to(const struct walk *w, const struct object *o, struct router_forward *ret)
{
    for (size_t i = 0; w->port && router_each_open_forward(w->in, o, &i, ret);)
        if (ip_cmp(&ret->to, &w->dst) == 0 && ret->type == forward_type_of(w) &&
            forward_outside_port(ret, w->port) != 0)
            return true;
    return false;
}

/* Translates the destination, and continues to the guest. */
static void walk_forward(
    struct walk *w, const char *node, const struct object *o, const struct router_forward *f)
{
    const struct trace_end *from = &w->q->from;
    struct trace_end *to = &w->q->to;
    uint16_t port = forward_guest_port(f, w->port);
    struct prefix gateway;
    struct value *step = switch_step(w, node, o,
        what("forward %zu translates port %u of the host to %s", f->index + 1, w->port,
            ip_port_format(&f->to, port, 0, (char[IP_PORT_TEXT]){0})));
    value_set_int(step, "forward", (int64_t)f->index);
    w->published = w->dst;
    w->published_port = w->port;
    w->dst = f->to;
    w->port = port;
    *to = (struct trace_end){trace_port_with(w->in, o, &f->to), o, .ip = f->to};
    trace_portless_settle(w->in, w->q, to);
    to->is_portless = !to->port;
    const char *home = to->port ? w->cluster->guest_node(w->cluster->ctx, to->port) : to->node;
    to->node = node;
    if (home && strcmp(home, node) != 0) {
        step_drop(step, what("the target of the forward is on %s, not on %s", home, node),
            why("the forward of a switch leads only to the guests of the same node"),
            fix("connect to an address of %s", home));
        return;
    }
    /* With br_netfilter, a packet from the same switch is bridged, and keeps its source. */
    if (!w->is_outside && from->network == o) {
        w->src = (struct ip){0};
        if (object_bool(o, "isolate", NULL))
            step_doubt(step, "br_netfilter, with which the isolation of guests drops this packet");
        else if (ip_cmp(&from->ip, &f->to) == 0)
            step_doubt(step, "br_netfilter, with which a guest does not reach itself this way");
    } else if (!w->is_outside && switch_has_nat(from->network) &&
               overlay_gateway(o, w->q->family, &gateway)) {
        w->src = gateway.ip;
    }
    walk_arrive(w);
}

/* --- from a guest ----------------------------------------------------------------------------- */

static void walk_to_server(struct walk *w)
{
    const struct trace_end *from = &w->q->from;
    const struct object *o = from->network;
    bool is_served = w->port == DNS_PORT ||
                     (w->port == DHCP_SERVER_PORT && w->q->protocol == TRACE_UDP);
    struct err_text service;
    struct value *step = switch_step(w, from->node, o,
        what("%s is %s", IP_OF(&w->dst),
            switch_has_subnet(o) ? "the host, as the gateway" : "its DHCP server"));
    w->q->to = (struct trace_end){.network = o, .ip = w->dst};
    w->has_arrived = true;
    if (!switch_has_subnet(o) && !is_served)
        step_drop(step, what("the DHCP server does not accept %s", walk_service(w, &service)),
            why("it answers only DHCP and DNS; guests cannot reach services of the host there"),
            fix("use an address that the host has in the guests' network"));
    else if (!switch_has_subnet(o) && guest_vlan(o) && walk_access_vlan(from) != guest_vlan(o))
        step_doubt(step, what("whether the guest sends in VLAN %u of the server", guest_vlan(o)));
    else if (!is_served && !trace_is_ping(w->q))
        value_set_text(step, "unchecked", "whether a service of the host listens there");
}

static void walk_to_host(struct walk *w)
{
    const struct trace_end *from = &w->q->from;
    struct prefix gateway;
    if (trace_is_server_of(from->network, &w->dst)) {
        walk_to_server(w);
        return;
    }
    (void)overlay_gateway(from->network, w->q->family, &gateway);
    step_drop(switch_step(w, from->node, from->network, NULL),
        what("%s is another address of the host", IP_OF(&w->dst)),
        why("the guests of switch %s reach the host only at its gateway address",
            from->network->name),
        fix("connect to %s", IP_OF(&gateway.ip)));
}

static void walk_nat(struct walk *w)
{
    static const struct prefix link_local = {{4, {169, 254}}, 16};
    const struct trace_end *from = &w->q->from;
    const struct object *o = from->network;
    struct value *step = switch_step(w, from->node, o, NULL);
    if (!switch_has_nat(o)) {
        step_drop(step, what("switch %s has no NAT", o->name),
            why("its guests reach only each other, and the host at its gateway address"),
            offer(fix("turn NAT on"), action_set("add-nat", o, "nat", value_bool(true))));
        return;
    }
    if (prefix_contains(&link_local, &w->dst)) {
        step_drop(step, what("switch %s blocks %s", o->name, IP_OF(&w->dst)),
            why("guests must not reach link-local services of the host, such as a cloud's "
                "metadata"),
            fix("use another address of the service"));
        return;
    }
    const struct object *node = trace_node_with(w->in, &w->dst, NULL);
    if (node && !object_bool(o, "reach_nodes", NULL)) {
        step_drop(step,
            what("switch %s blocks %s, an address of %s", o->name, IP_OF(&w->dst), node->name),
            why("that node would take the guest for %s itself, whose address it trusts",
                from->node),
            offer(fix("let the guests reach the other nodes, if they may"),
                action_set("reach-nodes", o, "reach_nodes", value_bool(true))));
        return;
    }
    value_set_text(value_get(step, "check"), "address", IP_OF(&w->dst));
    if (trace_switch_with(w->in, from->node, &w->dst)) {
        step_doubt(step, "the other switch of this host, which nat_interfaces lists");
        return;
    }
    value_set_text(step, "note", "translates the source to an address of the host");
    w->src = (struct ip){0};
    w->exit_node = from->node;
    walk_outside(w);
}

/* false: the step that it has added ends the trace. */
static bool has_addresses(struct walk *w)
{
    const struct trace_end *from = &w->q->from;
    const struct object *o = from->network;
    struct prefix subnet;
    if (!overlay_subnet(o, w->q->family, &subnet))
        step_drop(switch_step(w, from->node, o, NULL),
            what("switch %s has no IPv%u subnet", o->name, w->q->family),
            why("the host is its gateway only for the IP families of its subnets"),
            offer(fix("use the other IP family, or add such a subnet"), action_show(o)));
    else if (!w->dst.family)
        step_doubt(switch_step(w, from->node, o, NULL),
            "the route to the destination, whose address is not known; write PORT@ADDRESS");
    else if (w->src.family && !prefix_contains(&subnet, &w->src))
        step_doubt(switch_step(w, from->node, o, NULL),
            what("whether the host routes %s to this switch; else it drops the packet",
                IP_OF(&w->src)));
    else
        return true;
    return false;
}

bool walk_from_switch(struct walk *w)
{
    const struct trace_end *from = &w->q->from, *to = &w->q->to;
    const struct object *o = from->network, *other;
    struct router_forward f;
    if (switch_has_service_link(o) && trace_is_server_of(o, &w->dst)) {
        walk_to_server(w);
        return true;
    }
    if (!switch_has_subnet(o) || (to->network == o && trace_is_guest(to)))
        return false;
    if (!has_addresses(w))
        return true;
    if (!host_has(w, from->node, &w->dst))
        walk_nat(w);
    else if ((other = switch_forwarding(w, from->node, &f)))
        walk_forward(w, from->node, other, &f);
    else if (switch_has_nat(o) && walk_router_publishes(w, from->node))
        step_doubt(switch_step(w, from->node, o, NULL),
            "the router that forwards this port of the host; trace from an outside address");
    else
        walk_to_host(w);
    return true;
}

void walk_isolation(struct walk *w, struct value *step)
{
    const struct object *o = w->q->from.network;
    if (o->kind == KIND_SWITCH && object_bool(o, "isolate", NULL))
        step_drop(step, what("switch %s isolates its guests", o->name),
            why("it drops all frames between the guests of one node"),
            offer(fix("turn the isolation off, and restrict the guests with a firewall"),
                action_set("end-isolation", o, "isolate", NULL)));
}

/* --- to a guest ------------------------------------------------------------------------------- */

static void drop_unforwarded(const struct walk *w, struct value *step, const struct object *o)
{
    struct router_forward f;
    struct err_text service;
    if (w->q->project) {
        step_drop(step, what("the exit blocks %s", IP_OF(&w->dst)),
            why("guests cannot reach the hosts, their networks or reserved addresses"),
            fix("use another address of the service, or ask the operator"));
    } else if (!switch_has_nat(o)) {
        step_drop(step, what("switch %s is a host-only network", o->name),
            why("only the host and the other guests of the switch reach its guests"),
            offer(fix("turn NAT on, and add a forward"), action_show(o)));
    } else if (forward_to(w, o, &f)) {
        step_drop(step, what("%s is behind the NAT of switch %s", IP_OF(&w->dst), o->name),
            why("a connection from outside reaches a guest only through a port forward"),
            fix("connect to port %u of the host", forward_outside_port(&f, w->port)));
    } else {
        struct value *action = NULL;
        if (w->port && w->dst.family) {
            struct value *list = value_list(), *entry = value_add(list, value_map());
            value_set_int(entry, trace_protocol_name(w->q->protocol), w->port);
            value_set_text(entry, "to", IP_OF(&w->dst));
            action = action_field(action_document("add-forward", "add", KIND_SWITCH, o->name,
                                      nodes_is_local(&o->nodes) ? o->nodes.names[0] : NULL),
                "forwards", list);
        }
        step_drop(step,
            what(
                "switch %s has no forward for %s to the guest", o->name, walk_service(w, &service)),
            why("a connection from outside reaches a guest only through a port forward"),
            w->port ? offer(fix("add a forward, and connect to that port of the host"), action)
                    : offer(fix("use TCP or UDP, and add a forward"), action_show(o)));
    }
}

/* Whether the packet comes from this node itself. */
static bool is_from_host(const struct walk *w, const char *node)
{
    return !trace_is_guest(&w->q->from) && host_has(w, node, &w->src);
}

static void walk_to_subnet(struct walk *w, const char *node, const struct object *o)
{
    const struct trace_end *to = &w->q->to;
    struct router_forward f;
    if (trace_is_guest(to) && is_from_host(w, node)) {
        struct value *step = switch_step(w, node, o, "the host is its gateway");
        if (!switch_has_nat(o) && !trace_is_server_of(o, &w->src))
            step_drop(step, what("the replies to %s are dropped", IP_OF(&w->src)),
                why("the guests of switch %s reach the host only at its gateway address", o->name),
                fix("connect from the gateway address, which the host does by default"));
        w->is_from_host = true;
        walk_arrive(w);
    } else if (to->is_named && !trace_is_guest(&w->q->from) && switch_has_nat(o) &&
               forward_to(w, o, &f)) {
        w->port = forward_outside_port(&f, w->port);
        w->dst = (struct ip){0};
        walk_forward(w, node, o, &f);
    } else if (trace_is_server_of(o, &w->dst)) {
        step_doubt(switch_step(w, node, o, NULL), "the host's own services and firewall");
    } else {
        drop_unforwarded(w, switch_step(w, node, o, NULL), o);
    }
}

bool walk_into_switch(struct walk *w)
{
    const struct trace_end *from = &w->q->from, *to = &w->q->to;
    const struct object *o;
    struct router_forward f;
    if (switch_has_subnet(to->network)) {
        walk_to_subnet(w, to->node, to->network);
        return true;
    }
    if (trace_is_guest(to) || to->router)
        return false;
    if (from->router && w->exit_node && router_exit_of(from->router).type == EXIT_HOST &&
        (o = trace_switch_with(w->in, w->exit_node, &w->dst))) {
        drop_unforwarded(w, switch_step(w, w->exit_node, o, NULL), o);
        return true;
    }
    const char *node = trace_host_with(w->in, w->q, &w->dst, w->exit_node);
    if (!node || w->q->project || !(o = switch_forwarding(w, node, &f)))
        return false;
    w->is_from_host = is_from_host(w, node);
    walk_forward(w, node, o, &f);
    return true;
}
