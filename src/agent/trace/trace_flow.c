/* trace_flow.c: see trace/trace_flow.h. */
#include "agent/trace/trace_flow.h"

#include <string.h>

#include "agent/trace/trace_walk.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/router_forward.h"

/* --- writing ---------------------------------------------------------------------------------- */

static void set_object(struct value *v, const char *member, const struct object *o)
{
    value_set_text(v, member, o ? ID_TEXT(&o->id) : NULL);
}

/* `end` NULL: outside. */
static struct value *end_value(const struct trace_end *end, const struct ip *ip, uint16_t number)
{
    struct value *v = value_map();
    value_set_text(v, "address", ip->family ? IP_OF(ip) : NULL);
    value_set_int(v, "number", number);
    if (end) {
        set_object(v, "network", end->network);
        set_object(v, "port", end->port);
        value_set_text(v, "node", end->node);
        if (end->is_portless)
            value_set_bool(v, "portless", true);
    }
    return v;
}

static struct value *flow_value(
    const struct walk *w, const struct object *router, struct value *client, struct value *server)
{
    struct value *v = value_map();
    set_object(v, "router", router);
    value_set(v, "client", client);
    value_set(v, "server", server);
    value_set_int(v, "family", w->q->family);
    value_set_int(v, "protocol", w->q->protocol);
    return v;
}

/* Gives the flow, which it frees, to one step of each node: the first after port and filters. */
static void attach(const struct walk *w, size_t first, size_t end, struct value *flow)
{
    struct map nodes = MAP_INIT;
    for (size_t i = first; i < end; i++) {
        struct value *check = value_get(w->steps->v[i], "check");
        const char *node = value_get_text(w->steps->v[i], "node");
        if (check && node && !NAME_IS(value_get_text(check, "type"), "port", "guest", "filter") &&
            !map_set_str(&nodes, node, check))
            value_set(check, "flow", value_clone(flow));
    }
    map_done(&nodes);
    value_free(flow);
}

static void add_forward(const struct walk *w, const struct trace_end *asked, struct value *flow)
{
    int64_t index = -1;
    struct router_forward f;
    if (w->published_port) {
        value_set(flow, "published", end_value(NULL, &w->published, w->published_port));
        return;
    }
    for (size_t i = 0; i < w->steps->n; i++)
        index = value_get_int(w->steps->v[i], "forward", index);
    for (size_t i = 0; index >= 0 && router_each_listener(w->q->to.router, &i, &f);)
        if (f.index == (size_t)index && (!f.is_balanced || w->is_outside) &&
            (f.type == FORWARD_ADDRESS || (f.type == FORWARD_TCP) == (w->q->protocol == TRACE_TCP)))
            value_set(flow, "published",
                end_value(NULL, asked->router ? &f.address : &asked->ip,
                    f.is_balanced ? f.port : forward_outside_port(&f, w->port)));
}

/* A router answers a ping to its outside address. For its own guests it does so as their gateway.
 */
static void attach_router_ping(const struct walk *w)
{
    const struct object *router = trace_is_ping(w->q) ? trace_router_with(w->in, &w->dst) : NULL;
    const struct trace_end gateway = {.network = w->q->from.network};
    if (trace_sees(w->q->project, router))
        attach(w, w->outside_at, w->steps->n,
            flow_value(w, router, end_value(w->is_outside ? NULL : &w->q->from, &w->src, 0),
                end_value(w->is_outside ? NULL : &gateway, &w->dst, 0)));
}

/* Lets the first node that routes the packet look for another program's NAT. */
static void attach_destination(const struct walk *w, const struct trace_end *asked)
{
    for (size_t i = 0; w->q->port && asked->ip.family && i < w->steps->n; i++) {
        struct value *check = value_get(w->steps->v[i], "check");
        if (!check || !NAME_IS(value_get_text(check, "type"), "gateway", "exit"))
            continue;
        struct value *v = value_set(check, "destination", end_value(NULL, &asked->ip, w->q->port));
        value_set_int(v, "protocol", w->q->protocol);
        return;
    }
}

void walk_flows(struct walk *w, const struct trace_end *asked)
{
    const struct trace_end *from = &w->q->from, *to = &w->q->to;
    const struct trace_end host = {.network = to->network};
    const struct trace_end *client = w->is_from_host ? &host : w->is_outside ? NULL : from;
    if (w->is_outside && trace_is_guest(from) && from->network)
        attach(w, 0, w->outside_at,
            flow_value(w, from->router, end_value(from, &from->ip, 0),
                end_value(NULL, &asked->ip, w->q->port)));
    if (!w->has_arrived) {
        attach_destination(w, asked);
        attach_router_ping(w);
    }
    if (!w->has_arrived || !to->network)
        return;
    struct value *flow = flow_value(w, to->router,
        end_value(client, w->is_outside ? &w->src : &from->ip, 0), end_value(to, &w->dst, w->port));
    add_forward(w, asked, flow);
    attach(w, w->outside_at, w->steps->n, flow);
}

/* --- reading ---------------------------------------------------------------------------------- */

/* An absent member is NULL. */
static bool read_object(const struct flow_site *site, const struct value *v, const char *member,
    unsigned kinds, const struct object **ret)
{
    *ret = trace_object(site->in, value_get_text(v, member));
    return *ret ? (kinds & 1U << (*ret)->kind) != 0 : !value_get(v, member);
}

static bool read_address(const struct value *v, uint8_t family, struct endpoint_address *ret)
{
    const char *text = value_get_text(v, "address");
    ret->port = (uint16_t)value_get_int(v, "number", 0);
    return !text || (ip_parse(text, &ret->ip) == 0 && ret->ip.family == family);
}

static bool read_end(
    const struct flow_site *site, const struct value *v, uint8_t family, struct flow_end *ret)
{
    const char *node = value_get_text(v, "node");
    const struct object *port;
    if (!read_object(site, v, "network", K(SWITCH) | K(OVERLAY), &ret->network) ||
        !read_object(site, v, "port", K(PORT), &port))
        return false;
    ret->port = port ? port->name : NULL;
    if (ret->network && (port || value_get_bool(v, "portless", false)))
        ret->place = node && strcmp(node, site->node) == 0 ? FLOW_HERE : FLOW_ELSEWHERE;
    else
        ret->place = ret->network ? FLOW_GATEWAY : FLOW_OUTSIDE;
    return read_address(v, family, &ret->address);
}

bool trace_flow_read(const struct flow_site *site, const struct value *v, struct guest_flow *ret)
{
    uint8_t family = value_get_int(v, "family", 0) == 6 ? 6 : 4;
    *ret = (struct guest_flow){.family = family,
        .protocol = (uint8_t)value_get_int(v, "protocol", 0),
        .is_forwarded = value_get(v, "published") != NULL};
    if (!read_object(site, v, "router", K(ROUTER), &ret->router) ||
        !read_end(site, value_get(v, "client"), family, &ret->client) ||
        !read_end(site, value_get(v, "server"), family, &ret->server) ||
        !read_address(value_get(v, "published"), family, &ret->published))
        return false;
    ret->exits_here = ret->router && flow_exits_here(site, ret->router, family);
    return ret->client.place != FLOW_GATEWAY ||
           (!ret->router && switch_has_subnet(ret->client.network) &&
               ret->server.network == ret->client.network && ret->server.place != FLOW_GATEWAY);
}
