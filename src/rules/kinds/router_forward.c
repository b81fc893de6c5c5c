/* router_forward.c: the rules of a router's port forwards and floating addresses. */
#include <stdlib.h>
#include <string.h>

#include "intent/kinds/encryption.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/guest_route.h"
#include "intent/kinds/router_balancer.h"
#include "intent/kinds/router_host_ports.h"
#include "rules/kinds/tenant.h"

#define FORWARD_AT(index) what("/spec/forwards/%zu", index)

static const char *protocol_of(const struct router_forward *f)
{
    return f->type == FORWARD_TCP ? "TCP" : "UDP";
}

static bool has_range(const struct value *entry, enum forward_type type)
{
    struct router_forward f = {0};
    return router_forward_ports(entry, type, &f) && forward_is_range(&f);
}

const char *outside_address_fault(
    const struct router_exit *x, const struct ip *address, uint8_t family)
{
    const struct prefix *own = family == 4 ? &x->address4 : &x->address6;
    if (x->type == EXIT_HOST)
        return address->family
                   ? "the exit host has no outside addresses, so only ports can be forwarded; an "
                     "inside address needs a load balancer, with targets and the scope inside"
                   : NULL;
    if (address->family && address->family != family)
        return "the outside address and the guest's are of different IP families";
    if (!own->ip.family)
        return "the router has no outside address of that IP family";
    if (address->family && prefix_is_edge(own, address))
        return "the outside address is not a host address";
    return NULL;
}

/* Why the entry cannot work; NULL: it can. */
static const char *entry_fault(const struct router_exit *x, const struct value *entry)
{
    const char *address = value_get_text(entry, "address"),
               *family = value_get_text(entry, "family");
    bool has_port = value_get(entry, "tcp") || value_get(entry, "udp");
    struct ip outside = {0};
    struct router_forward f = {0};
    if (!router_forward_target(entry, &f) || (address && ip_parse(address, &outside) < 0))
        return "the entry is malformed";
    if (has_balancer_member(entry))
        return "scope, affinity, draining and health checks belong to a load balancer; write "
               "targets instead of to";
    const struct ip to = f.to;
    if (family && strcmp(family, to.family == 4 ? "ipv4" : "ipv6") != 0)
        return "the guest's address is not of the given IP family";
    const struct prefix *own = to.family == 4 ? &x->address4 : &x->address6;
    if (!has_port && !address)
        return "the entry has neither a port nor an outside address";
    if (!has_port && f.to_port)
        return "a floating address forwards all ports, so its target has no port";
    if (f.to_port && (has_range(entry, FORWARD_TCP) || has_range(entry, FORWARD_UDP)))
        return "each port of a range leads to the same port of the guest, so its target has no "
               "port";
    const char *fault = outside_address_fault(x, &outside, to.family);
    if (fault)
        return fault;
    if (!has_port && ip_cmp(&outside, &own->ip) == 0)
        return "the router's own address cannot be a floating address";
    return NULL;
}

static bool collide(const struct router_forward *a, const struct router_forward *b)
{
    bool a_floats = a->type == FORWARD_ADDRESS, b_floats = b->type == FORWARD_ADDRESS;
    if (a_floats && b_floats && ip_cmp(&a->to, &b->to) == 0 && ifname_same(a->to_name, b->to_name))
        return true;
    return ip_cmp(&a->address, &b->address) == 0 && a->to.family == b->to.family &&
           (a_floats || b_floats || forward_ports_overlap(a, b));
}

static void refuse_collision(
    struct rules *r, const struct router_forward *first, const struct router_forward *second)
{
    rule_refuse(r, FORWARD_AT(second->index), ERR_FIELD_CONFLICT,
        what("forwards %zu and %zu of %s conflict", first->index + 1, second->index + 1,
            TITLE_OF(r->o)),
        why("a port or floating address belongs to one entry, and a guest has one floating "
            "address; the entries are %s and %s",
            FORWARD_TEXT(first), FORWARD_TEXT(second)),
        first->is_balanced && second->is_balanced
            ? fix("choose another port or address; add-target adds a target to a load balancer")
            : fix("remove one of the two entries, or choose another port or address"));
}

static void check_collisions(struct rules *r)
{
    struct {
        struct router_forward *v;
        size_t n, cap;
    } seen = {0};
    struct router_balancer b;
    struct router_forward f;
    for (size_t i = 0; router_each_forward(r->o, &i, &f);)
        VEC_PUSH(&seen, f);
    for (size_t i = 0; router_each_balancer(r->o, &i, &b);)
        VEC_PUSH(&seen, balancer_listener(&b));
    for (size_t i = 0; i < seen.n; i++) {
        size_t k = 0;
        while (k < i && !collide(&seen.v[k], &seen.v[i]))
            k++;
        if (k < i && seen.v[k].index < seen.v[i].index)
            refuse_collision(r, &seen.v[k], &seen.v[i]);
        else if (k < i)
            refuse_collision(r, &seen.v[i], &seen.v[k]);
    }
    free(seen.v);
}

static bool is_routed(const struct guest_routes *routes, const struct ip *ip)
{
    for (const struct guest_route *x = routes->v; x < VEC_END(routes); x++)
        if (prefix_contains(&x->prefix, ip))
            return true;
    return false;
}

static void check_target(struct rules *r, const struct router_forward *f)
{
    const struct object *overlay = router_overlay_of(r->in, r->o, &f->to);
    char text[IP_TEXT];
    ip_format(&f->to, text);
    if (router_has_inside_address(r->o, &f->to))
        rule_warn(r, FORWARD_AT(f->index), ERR_REF_UNKNOWN,
            what("a forward of %s leads to %s, which no guest can have", TITLE_OF(r->o), text),
            why("it is the address of a load balancer, and a connection is translated only once"),
            fix("use the targets of that load balancer"));
    else if (!overlay)
        rule_warn(r, FORWARD_AT(f->index), ERR_REF_UNKNOWN,
            what("%s is in no subnet of %s", text, TITLE_OF(r->o)),
            why("the forward has no effect until an overlay of the router has that address"),
            offer(fix("use the address of a guest"), action_list(KIND_PORT, NULL)));
    else if (forward_target_reserved_by(r->in, r->o, f))
        rule_warn(r, FORWARD_AT(f->index), ERR_REF_UNKNOWN,
            what("a forward of %s leads to %s, which no guest can have", TITLE_OF(r->o), text),
            why("it is the gateway, network or broadcast address of %s", TITLE_OF(overlay)),
            offer(fix("use the address of a guest"), action_list(KIND_PORT, NULL)));
}

/* An entry with both protocols is checked once. A router is often created before its overlays. */
static void check_targets(struct rules *r)
{
    struct router_forward f, first = {.index = SIZE_MAX};
    if (!router_each_overlay(r->in, r->o, &(size_t){0}))
        return;
    struct guest_routes routes;
    guest_routes_of(r->in, router_has_balancers(r->o) ? r->o : NULL, &routes);
    for (size_t i = 0; router_each_target(r->o, &i, &f);) {
        first = f.index == first.index ? first : f;
        if (f.type != first.type)
            continue;
        if (!f.to_name[0] && !(f.is_balanced && is_routed(&routes, &f.to)))
            check_target(r, &f);
    }
    guest_routes_done(&routes);
}

static size_t balancer_entries(const struct value *list)
{
    size_t n = 0;
    for (size_t i = 0; i < list->n; i++)
        n += forward_entry_is_balancer(list->v[i]);
    return n;
}

bool router_has_plain_forwards(const struct object *router)
{
    const struct value *list = value_get(router->spec, "forwards");
    return list && balancer_entries(list) < list->n;
}

void rule_router_forwards(struct rules *r)
{
    const struct value *list = object_value(r->o, "forwards", NULL);
    bool is_valid = true;
    if (!list || (r->o->kind != KIND_ROUTER && !switch_has_nat(r->o)))
        return;
    const struct router_exit x = router_exit_of(r->o);
    if (list->n > ROUTER_FORWARDS_MAX) {
        rule_refuse(r, "/spec/forwards", ERR_LIMIT,
            what("%s has too many forwards", TITLE_OF(r->o)),
            why("it has %zu, and the limit is %d", list->n, ROUTER_FORWARDS_MAX),
            fix("use port ranges or floating addresses for guests with many ports"));
        return;
    }
    if (balancer_entries(list) > ROUTER_BALANCERS_MAX) {
        rule_refuse(r, "/spec/forwards", ERR_LIMIT,
            what("%s has too many load balancers", TITLE_OF(r->o)),
            why("it has %zu, and the limit is %d", balancer_entries(list), ROUTER_BALANCERS_MAX),
            fix("remove some of them, or use a second router"));
        return;
    }
    for (size_t i = 0; i < list->n; i++) {
        const struct value *entry = list->v[i];
        const char *fault = forward_entry_is_balancer(entry) ? balancer_entry_fault(r->o, entry)
                            : x.type == EXIT_NONE            ? NULL
                                                             : entry_fault(&x, entry);
        is_valid &= !fault;
        if (fault)
            rule_refuse(r, FORWARD_AT(i), ERR_FIELD_CONFLICT,
                what("forward %zu of %s is invalid", i + 1, TITLE_OF(r->o)), fault,
                offer(fix("correct the entry"), action_explain(r->o->kind, "forwards")));
    }
    if (!is_valid || (x.type == EXIT_NONE && router_has_plain_forwards(r->o)))
        return;
    check_collisions(r);
    if (r->o->kind == KIND_ROUTER)
        check_targets(r);
}

/* --- ports of the host --- */

static bool takes(const struct router_forward *f, uint16_t port, uint16_t *ret)
{
    *ret = port;
    return forward_has_port(f, f->type, port);
}

/* What the nodes use one of the ports for, and which; NULL: nothing that kar knows of. */
static const char *host_service(
    const struct intent *in, const struct router_forward *f, uint16_t *ret_port)
{
    enum { CLUSTER_PORT = 8747, WEB_PORT = 8748 };
    const struct object *o;
    struct ip ip;
    uint16_t port;
    if (takes(f, CLUSTER_PORT, ret_port))
        return "cluster traffic";
    for (size_t i = 0; (o = intent_each(in, KIND_NODE, &i));) {
        const struct value *at = object_value(o, "addresses", NULL);
        for (size_t k = 0; at && k < at->n; k++)
            if (ip_port_parse(at->v[k]->s, CLUSTER_PORT, &ip, &port) == 0 &&
                takes(f, port, ret_port))
                return "cluster traffic";
    }
    if (f->type == FORWARD_TCP)
        return takes(f, WEB_PORT, ret_port) ? "the web UI" : NULL;
    if (takes(f, WIREGUARD_PORT, ret_port))
        return "encrypted overlays";
    for (size_t i = 0; (o = intent_each(in, KIND_OVERLAY, &i));)
        if (takes(f, (uint16_t)object_uint(o, "port", NULL), ret_port))
            return "tunnels";
    return NULL;
}

/* The forwards of the other routers on a host of the subject, each with its router. */
static void index_rivals(const struct rules *r, struct host_port_index *ret)
{
    const struct object *o;
    struct router_forward f;
    for (struct host_port_cursor i = {0}; (o = host_port_users_each(r->in, &i));) {
        const struct subject *s = rules_subject(r, &o->id);
        if ((s && s >= r->s) || !routers_share_host(r->in, r->o, o))
            continue;
        for (size_t k = 0; router_each_listener(o, &k, &f);)
            host_port_index_add(ret, &f, o);
    }
    host_port_index_sort(ret);
}

static uint16_t first_common_port(const struct router_forward *f, const struct object *rival)
{
    struct router_forward other;
    for (size_t i = 0; router_each_listener(rival, &i, &other);)
        if (other.to.family == f->to.family && forward_ports_overlap(f, &other))
            return other.port > f->port ? other.port : f->port;
    return f->port;
}

static void check_host_port(
    struct rules *r, const struct router_forward *f, const struct object *rival)
{
    enum { SSH_PORT = 22 };
    uint16_t port = rival ? first_common_port(f, rival) : 0;
    const char *service = rival ? NULL : host_service(r->in, f, &port);
    if (rival || service)
        rule_refuse(r, FORWARD_AT(f->index), ERR_ADDRESS_TAKEN,
            what("%s port %u of the hosts is taken", protocol_of(f), port),
            rival ? why("the port is forwarded by %s", TITLE_OF(rival))
                  : why("the nodes use the port for %s", service),
            forward_is_range(f)
                ? fix("choose another range than %u-%u, or split it", f->port, f->port_last)
                : fix("choose another outside port"));
    else if (forward_has_port(f, FORWARD_TCP, SSH_PORT))
        rule_warn(r, FORWARD_AT(f->index), ERR_IN_USE,
            what("%s takes over the SSH port of a host", TITLE_OF(r->o)),
            why("new connections to TCP port 22 of that node would reach the guest"),
            offer(forward_is_range(f) ? fix("choose a range without port 22")
                                      : fix("choose another outside port, such as 2222"),
                action_repeat("yes")));
}

void rule_router_host_ports(struct rules *r)
{
    struct host_port_index rivals = {0};
    struct router_forward f;
    if (!router_forwards_host_ports(r->o))
        return;
    index_rivals(r, &rivals);
    for (size_t i = 0; router_each_listener(r->o, &i, &f);)
        if (f.type != FORWARD_ADDRESS)
            check_host_port(r, &f, host_port_index_find(&rivals, &f));
    free(rivals.v);
}

/* A router of the same change is refused by its own rule. */
void rule_tunnel_port_forwarded(struct rules *r)
{
    const struct object *before = r->s->before, *after = r->s->after;
    uint16_t port = after ? (uint16_t)object_uint(after, "port", NULL) : 0;
    if (port == 0 || (before && object_uint(before, "port", NULL) == port))
        return;
    const struct object *router = router_forwarding_udp(r->in, port);
    if (router && !rules_subject(r, &router->id))
        rule_refuse(r, "/spec/port", ERR_ADDRESS_TAKEN,
            what("UDP port %u of the hosts is taken", port),
            why("the port is forwarded by %s, whose guest would get the tunnel's packets",
                TITLE_OF(router)),
            offer(fix("remove the port from that forward, or choose another port for the tunnel"),
                action_show(router)));
}
