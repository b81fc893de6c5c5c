/* trace_exit.c: the steps of a trace through a router's exit, in both directions. */
#include <stdlib.h>
#include <string.h>

#include "agent/trace/trace_walk.h"
#include "base/mem.h"
#include "intent/kinds/router_announce.h"
#include "intent/kinds/router_exit.h"
#include "schema/action.h"

static enum forward_type forward_type_of(const struct walk *w)
{
    return !w->port ? FORWARD_ADDRESS : w->q->protocol == TRACE_TCP ? FORWARD_TCP : FORWARD_UDP;
}

static const char *target_text(const struct ip *ip, uint16_t port, struct err_text *ret)
{
    char text[IP_PORT_TEXT];
    if (!ip->family)
        return err_text_format(ret, "port %u of the host", port);
    return err_text_format(ret, "%s", ip_port_format(ip, port, 0, text));
}

static struct value *exit_step(struct walk *w, const struct object *router, const char *node)
{
    struct value *step = walk_step(w, node, "exit", router->name, NULL);
    if (node)
        walk_check(w, step, "exit", router);
    return step;
}

/* false: the router has no exit for the packet's family. */
static bool exit_exists(struct walk *w, const struct object *router, const char *node)
{
    if (exit_has_family(w->in, router, w->q->family))
        return true;
    struct value *step = walk_router(w, router, node, NULL);
    const struct object *project = project_find(w->in, object_project(router));
    const char *exit = project ? value_get_text(project->spec, "exit") : "host";
    if (router_exit_of(router).type == EXIT_NONE)
        step_drop(step, what("router %s has no exit", router->name),
            why("its guests reach only each other, and cannot be reached from outside"),
            exit && strcmp(exit, "none") != 0
                ? offer(fix("give the router an exit"),
                      action_set("add-exit", router, "exit", value_text(exit)))
                : fix("the operator must give the project an exit first"));
    else
        step_drop(step,
            what("the exit of router %s has no IPv%u address", router->name, w->q->family),
            why("an exit carries only the IP families for which it has an address"),
            offer(fix("give the router such an address and a gateway on its exit switch"),
                action_show(router)));
    return false;
}

/* The exit node that the guests of `node` use. NULL: none is active. */
static const char *exit_node_for(struct walk *w, const struct object *router, const char *node)
{
    if (router_exit_of(router).nodes_n == 0)
        return node;
    const char *active = w->cluster->exit_node(w->cluster->ctx, router);
    struct value *step = walk_router(
        w, router, node, active ? what("the active exit node is %s", active) : NULL);
    value_set_text(value_get(step, "check"), "type", "exit-node");
    if (!active)
        step_drop(step, what("router %s has no active exit node", router->name),
            why("its exit nodes are down, have no link, or are still electing one"),
            offer(fix("check the router on its exit nodes"), action_show(router)));
    return active;
}

/* Translates the destination, and continues to the guest. */
static void walk_forward(
    struct walk *w, struct value *step, const struct object *router, const struct router_forward *f)
{
    struct err_text outside, inside;
    uint16_t port = forward_guest_port(f, w->port);
    value_set_text(step, "note",
        what("forward %zu translates %s to %s", f->index + 1,
            target_text(&w->dst, w->port, &outside), target_text(&f->to, port, &inside)));
    value_set_int(step, "forward", (int64_t)f->index);
    w->dst = f->to;
    w->port = port;
    if (!w->q->to.port || w->q->to.router != router)
        w->q->to = trace_end_in(w->in, router, &f->to);
    if (w->q->to.network)
        walk_inside(w, value_get_text(step, "node"), NULL);
    else
        step_drop(step, what("%s is in no subnet of router %s", IP_OF(&f->to), router->name), NULL,
            offer(fix("correct the forward"), action_show(router)));
}

/* --- outwards --------------------------------------------------------------------------------- */

static const struct object *destination_host(const struct walk *w)
{
    if (trace_is_guest(&w->q->from))
        return trace_node_with(w->in, &w->dst, w->exit_node);
    const char *name = trace_host_with(w->in, w->q, &w->dst, w->exit_node);
    return name ? intent_node(w->in, name) : NULL;
}

/* The router that publishes the packet's port on this host, or else on another; NULL: none. In a
 * project only this host counts, so that a trace does not reveal the addresses of the others. */
static const struct object *router_publishing(const struct walk *w, const struct object *host)
{
    const struct object *router, *found = NULL;
    struct router_balancer b;
    struct router_forward f;
    for (size_t i = 0; (router = intent_each(w->in, KIND_ROUTER, &i));)
        if (exit_uses_host(w->in, router, host->name) && walk_finds_balancer(w, router, true, &b) &&
            walk_balancer_is_on(w, router, &b, host->name))
            return router;
    for (size_t i = 0; (router = intent_each(w->in, KIND_ROUTER, &i));)
        if (router_exit_of(router).type == EXIT_HOST &&
            (!found || exit_uses_host(w->in, router, host->name)) &&
            exit_forward_of(w->in, router, &w->dst, forward_type_of(w), w->port, &f) &&
            (!w->q->project || (exit_uses_host(w->in, router, host->name) &&
                                   exit_forward_is_on(w->in, router, &f, host->name))))
            found = router;
    return found;
}

bool walk_router_publishes(const struct walk *w, const char *node)
{
    const struct object *host = intent_node(w->in, node);
    const struct object *router = host ? router_publishing(w, host) : NULL;
    return router && exit_uses_host(w->in, router, node);
}

/* A host takes its own published ports before the filter for guests applies. */
static bool is_published_on(const struct walk *w, const struct router_exit *x, const char *node)
{
    const struct object *host = destination_host(w);
    return x->type == EXIT_HOST && host && strcmp(host->name, node) == 0 &&
           router_publishing(w, host);
}

/* A project learns that the address is blocked, as a packet would show, but not whose it is. */
static void drop_for_project(const struct walk *w, struct value *step)
{
    step_drop(step, what("the exit blocks %s", IP_OF(&w->dst)),
        why("guests cannot reach the hosts, their networks or reserved addresses"),
        fix("use another address of the service, or ask the operator"));
}

static void drop_blocked(const struct walk *w, struct value *step, const struct blocked_prefix *b)
{
    if (w->q->project) {
        drop_for_project(w, step);
        return;
    }
    char prefix[PREFIX_TEXT];
    const struct object *node = destination_host(w);
    prefix_format(&b->prefix, prefix);
    step_drop(step, what("the exit blocks %s", IP_OF(&w->dst)),
        node ? why("it is an address of node %s, and guests must not reach the hosts", node->name)
        : b->reason == BLOCKED_RESERVED
            ? why("%s is a reserved range", prefix)
            : why("%s is an underlay, where a guest could send into other tenants", prefix),
        node && router_publishing(w, node)
            ? fix("use the address of the forward's target; a port of a host is open only to "
                  "guests whose packets leave by that host")
            : fix("run the service in a guest, or at an address outside the hosts and their "
                  "underlay"));
}

static void drop_host_network(
    const struct walk *w, struct value *step, const struct blocked_prefix *b)
{
    const struct object *router = w->q->from.router;
    if (w->q->project) {
        drop_for_project(w, step);
        return;
    }
    step_drop(step, what("router %s blocks the hosts' networks", router->name),
        why("%s is in %s, a subnet of node %s", IP_OF(&w->dst),
            prefix_format(&b->prefix, (char[PREFIX_TEXT]){0}), b->object->name),
        offer(fix("set host_networks to allow, and restrict the guests with a firewall"),
            action_show(router)));
}

static void leave(struct walk *w, struct value *step, const struct object *router, const char *node)
{
    const struct router_exit x = router_exit_of(router);
    const struct prefix *own = w->q->family == 4 ? &x.address4 : &x.address6;
    const struct ip guest = w->src;
    w->src = exit_source_of(w->in, router, &guest);
    value_set_text(step, "note",
        ip_cmp(&w->src, &guest) == 0
            ? "routes without NAT"
            : what("translates the source to %s",
                  w->src.family ? IP_OF(&w->src) : "an address of the host"));
    if (x.type == EXIT_HOST) {
        value_set_text(value_get(step, "check"), "address", IP_OF(&w->dst));
        walk_outside(w);
        return;
    }
    if (!prefix_contains(own, &w->dst) && !(w->q->family == 4 ? x.gateway4 : x.gateway6).family) {
        step_drop(step, what("router %s has no IPv%u gateway", router->name, w->q->family),
            why("%s is not in the subnet of its outside address", IP_OF(&w->dst)),
            offer(fix("give the router the next hop on its exit switch"), action_show(router)));
        return;
    }
    const struct object *network = intent_find(w->in, KIND_SWITCH, x.switch_name, node, NULL);
    if (network && !walk_uplink(w, network, node, true) && !w->q->to.port &&
        !trace_sees(w->q->project, trace_router_with(w->in, &w->dst)))
        step_doubt(w->steps->v[w->steps->n - 1],
            "whether a guest or the host forwards the packet; the switch has no uplink");
    walk_outside(w);
}

void walk_exit_out(struct walk *w)
{
    const struct trace_end *from = &w->q->from;
    const struct router_exit x = router_exit_of(from->router);
    struct blocked_prefix blocked;
    struct router_forward f;
    if (!exit_exists(w, from->router, from->node))
        return;
    const char *node = exit_node_for(w, from->router, from->node);
    if (!node)
        return;
    w->exit_node = node;
    if (strcmp(node, from->node) != 0) /* the router's own VNI takes the overlay's path */
        walk_tunnel(w, from->network, from->node, node, NULL);
    struct value *step = exit_step(w, from->router, node);
    if (trace_router_with(w->in, &w->dst) == from->router) {
        if (!exit_forward_of(w->in, from->router, &w->dst, forward_type_of(w), w->port, &f)) {
            walk_exit_in(w);
            return;
        }
        w->src = w->q->family == 4 ? x.address4.ip : x.address6.ip;
        walk_forward(w, step, from->router, &f);
    } else if (!is_published_on(w, &x, node) && exit_blocks(w->in, &w->dst, &blocked)) {
        drop_blocked(w, step, &blocked);
    } else if (exit_closes_host_networks(from->router) && !is_published_on(w, &x, node) &&
               !trace_router_with(w->in, &w->dst) &&
               exit_is_host_network(w->in, &w->dst, &blocked)) {
        drop_host_network(w, step, &blocked);
    } else {
        leave(w, step, from->router, node);
    }
}

/* --- inwards ---------------------------------------------------------------------------------- */

/* The forward that leads to the destination's own address and port. */
static bool forward_to(
    const struct walk *w, const struct object *router, struct router_forward *ret)
{
    for (size_t i = 0; router_each_open_forward(w->in, router, &i, ret);)
        if (ip_cmp(&ret->to, &w->dst) == 0 &&
            (ret->type == FORWARD_ADDRESS ||
                (ret->type == forward_type_of(w) && forward_outside_port(ret, w->port) != 0)))
            return true;
    return false;
}

static void drop_unforwarded(
    const struct walk *w, struct value *step, const struct object *router, bool is_inside)
{
    struct err_text service;
    struct value *action = NULL;
    if (is_inside && w->port) {
        struct value *list = value_list(), *f = value_add(list, value_map());
        value_set_int(f, trace_protocol_name(w->q->protocol), w->port);
        value_set_text(f, "to", IP_OF(&w->dst));
        action = action_document("add-forward", "add", KIND_ROUTER, router->name,
            nodes_is_local(&router->nodes) ? router->nodes.names[0] : NULL);
        action_field(action, "forwards", list);
    }
    step_drop(step,
        what("router %s has no forward for %s to %s", router->name, walk_service(w, &service),
            IP_OF(&w->dst)),
        why("a connection from outside reaches a guest only through a port forward or a floating "
            "address"),
        offer(fix("add a %s to the router", w->port ? "forward" : "floating address"), action,
            action_show(router)));
}

static void note_announcement(
    const struct walk *w, struct value *step, const struct object *router, const char *node)
{
    struct announcements l;
    struct value *check = value_get(step, "check");
    char text[PREFIX_TEXT];
    announcements_of(w->in, router, node, &l);
    for (const struct announcement *x = l.v; x < VEC_END(&l); x++) {
        if (!prefix_contains(&x->prefix, &w->dst))
            continue;
        value_set_text(
            step, "unchecked", what("whether FRR announces %s", prefix_format(&x->prefix, text)));
        if (check) {
            value_set_text(check, "announced_prefix", text);
            value_set_text(check, "announced_router", ID_TEXT(&router->id));
        }
    }
    free(l.v);
}

/* The exit step of a packet from outside, after the exit switch. NULL: the packet ends before. */
static struct value *enter(
    struct walk *w, const struct object *router, const struct trace_end *guest)
{
    const struct router_exit x = router_exit_of(router);
    size_t first = 0;
    const char *home = guest->port   ? w->cluster->guest_node(w->cluster->ctx, guest->port)
                       : guest->node ? guest->node
                                     : intent_each_node_of(w->in, router, &first);
    const char *node = exit_exists(w, router, home) ? exit_node_for(w, router, home) : NULL;
    if (!node)
        return NULL;
    const struct object *network = x.type == EXIT_SWITCH
                                       ? intent_find(w->in, KIND_SWITCH, x.switch_name, node, NULL)
                                       : NULL;
    if (network && w->q->from.router != router) {
        walk_uplink(w, network, node, false);
        note_announcement(w, w->steps->v[w->steps->n - 1], router, node);
    }
    return exit_step(w, router, node);
}

static void enter_to_guest(struct walk *w, const struct object *router)
{
    struct router_balancer b;
    struct router_forward f;
    struct value *step = enter(w, router, &w->q->to);
    if (!step)
        return;
    if (!router_exit_of(router).nat) {
        value_set_text(step, "note", "routes without NAT");
        walk_inside(w, value_get_text(step, "node"), NULL);
    } else if (forward_to(w, router, &f)) {
        w->dst = f.address;
        w->port = forward_outside_port(&f, w->port);
        walk_forward(w, step, router, &f);
    } else if (walk_finds_balancer_to(w, router, &b)) {
        walk_balancer(w, router, &b, value_get_text(step, "node"));
    } else {
        drop_unforwarded(w, step, router, true);
    }
}

/* true: the packet is for a forward whose named port is missing. */
static bool drop_closed(const struct walk *w, struct value *step, const struct object *router)
{
    struct router_forward f;
    for (size_t i = 0; router_each_forward(router, &i, &f);) {
        if (ip_cmp(&f.address, &w->dst) != 0 ||
            (f.type != FORWARD_ADDRESS && !forward_has_port(&f, forward_type_of(w), w->port)))
            continue;
        step_drop(step, what("forward %zu of router %s is closed", f.index + 1, router->name),
            why("the router has no port %s with an IPv%u address of its own", f.to_name,
                f.to.family),
            offer(fix("create the port, or correct the forward"), action_show(router)));
        return true;
    }
    return false;
}

static void enter_by_address(struct walk *w, const struct object *router, const struct object *host)
{
    struct router_forward f;
    struct router_balancer b;
    bool is_balanced = walk_finds_balancer(w, router, true, &b);
    bool found = !is_balanced &&
                 exit_forward_of(w->in, router, &w->dst, forward_type_of(w), w->port, &f);
    struct trace_end guest = found ? trace_end_in(w->in, router, &f.to)
                                   : (struct trace_end){.node = host ? host->name : NULL};
    struct value *step = enter(w, router, &guest);
    const char *node = value_get_text(step, "node");
    if (!step)
        return;
    if (host && node && strcmp(host->name, node) != 0)
        step_drop(step, what("the forward is open on %s, not on %s", node, host->name),
            why("with the exit host, a forward is open only where the guest's packets leave"),
            fix("connect to an address of %s", node));
    else if (is_balanced && node)
        walk_balancer(w, router, &b, node);
    else if (!found && trace_is_ping(w->q))
        value_set_text(step, "note", "the router itself answers the ping");
    else if (found)
        walk_forward(w, step, router, &f);
    else if (!drop_closed(w, step, router))
        drop_unforwarded(w, step, router, false);
}

bool walk_exit_in(struct walk *w)
{
    struct err_text service;
    const struct object *router = trace_router_with(w->in, &w->dst);
    const struct object *host = router ? NULL : destination_host(w);
    if (host)
        router = router_publishing(w, host);
    if (w->q->project && !trace_sees(w->q->project, router))
        router = host = NULL;
    if (w->q->to.router)
        enter_to_guest(w, w->q->to.router);
    else if (router)
        enter_by_address(w, router, host);
    else if (host)
        step_doubt(walk_step(w, host->name, "node", host->name,
                       what("no router forwards %s", walk_service(w, &service))),
            "the host's own services and firewall");
    return w->q->to.router || router || host;
}
