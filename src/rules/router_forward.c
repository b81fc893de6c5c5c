/* router_forward.c: the rules of a router's port forwards and floating addresses. */
#include <stdlib.h>
#include <string.h>

#include "intent/kinds/encryption.h"
#include "intent/kinds/router.h"
#include "intent/kinds/router_exit.h"
#include "rules/tenant.h"

#define FORWARD_AT(index) what("/spec/forwards/%zu", index)

static const char *protocol_of(const struct router_forward *f)
{
    return f->type == FORWARD_TCP ? "TCP" : "UDP";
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
    const struct ip to = f.to;
    if (family && strcmp(family, to.family == 4 ? "ipv4" : "ipv6") != 0)
        return "the guest's address is not of the given IP family";
    const struct prefix *own = to.family == 4 ? &x->address4 : &x->address6;
    if (!has_port && !address)
        return "the entry has neither a port nor an outside address";
    if (!has_port && f.to_port)
        return "a floating address forwards all ports, so its target has no port";
    if (x->type == EXIT_HOST)
        return address ? "the exit host has no outside addresses, so only ports can be forwarded"
                       : NULL;
    if (address && outside.family != to.family)
        return "the outside address and the guest's are of different IP families";
    if (!own->ip.family)
        return "the router has no outside address of that IP family";
    if (address && (ip_cmp(&outside, to.family == 4 ? &x->gateway4 : &x->gateway6) == 0 ||
                       prefix_is_edge(own, &outside)))
        return "the outside address is that of the gateway, or not a host address";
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
           (a_floats || b_floats || (a->type == b->type && a->port == b->port));
}

static void check_collisions(struct rules *r)
{
    struct {
        struct router_forward *v;
        size_t n, cap;
    } seen = {0};
    struct router_forward f;
    for (size_t i = 0; router_each_forward(r->o, &i, &f);) {
        size_t k = 0;
        while (k < seen.n && !collide(&seen.v[k], &f))
            k++;
        if (k < seen.n)
            rule_refuse(r, FORWARD_AT(f.index), ERR_FIELD_CONFLICT,
                what("forwards %zu and %zu of %s conflict", seen.v[k].index + 1, f.index + 1,
                    TITLE_OF(r->o)),
                why("an outside port or floating address leads to one guest, and a guest has one "
                    "floating address; the second entry is %s",
                    FORWARD_TEXT(&f)),
                fix("remove one of the two entries, or choose another port or address"));
        VEC_PUSH(&seen, f);
    }
    free(seen.v);
}

static void check_target(struct rules *r, const struct router_forward *f)
{
    const struct object *overlay = router_overlay_of(r->in, r->o, &f->to);
    struct prefix gateway, subnet;
    char text[IP_TEXT];
    ip_format(&f->to, text);
    if (!overlay)
        rule_warn(r, FORWARD_AT(f->index), ERR_REF_UNKNOWN,
            what("%s is in no subnet of %s", text, TITLE_OF(r->o)),
            why("the forward has no effect until an overlay of the router has that address"),
            offer(fix("use the address of a guest"), action_list(KIND_PORT, NULL)));
    else if ((overlay_gateway(overlay, f->to.family, &gateway) &&
                 ip_cmp(&gateway.ip, &f->to) == 0) ||
             (overlay_subnet(overlay, f->to.family, &subnet) && prefix_is_edge(&subnet, &f->to)))
        rule_warn(r, FORWARD_AT(f->index), ERR_REF_UNKNOWN,
            what("a forward of %s leads to %s, which no guest can have", TITLE_OF(r->o), text),
            why("it is the gateway, network or broadcast address of %s", TITLE_OF(overlay)),
            offer(fix("use the address of a guest"), action_list(KIND_PORT, NULL)));
}

/* A router is often created before its overlays. */
static void check_targets(struct rules *r)
{
    struct router_forward f;
    if (!router_each_overlay(r->in, r->o, &(size_t){0}))
        return;
    for (size_t i = 0, last = SIZE_MAX; router_each_forward(r->o, &i, &f); last = f.index)
        if (f.index != last && !f.to_name[0])
            check_target(r, &f);
}

void rule_router_forwards(struct rules *r)
{
    const struct value *list = object_value(r->o, "forwards", NULL);
    const struct router_exit x = router_exit_of(r->o);
    bool is_valid = true;
    if (!list || x.type == EXIT_NONE)
        return;
    if (list->n > ROUTER_FORWARDS_MAX) {
        rule_refuse(r, "/spec/forwards", ERR_LIMIT,
            what("%s has too many forwards", TITLE_OF(r->o)),
            why("it has %zu, and the limit is %d", list->n, ROUTER_FORWARDS_MAX),
            fix("use floating addresses for guests with many ports"));
        return;
    }
    for (size_t i = 0; i < list->n; i++) {
        const char *fault = entry_fault(&x, list->v[i]);
        is_valid &= !fault;
        if (fault)
            rule_refuse(r, FORWARD_AT(i), ERR_FIELD_CONFLICT,
                what("forward %zu of %s is invalid", i + 1, TITLE_OF(r->o)), fault,
                offer(fix("correct the entry"), action_explain(KIND_ROUTER, "forwards")));
    }
    if (!is_valid)
        return;
    check_collisions(r);
    check_targets(r);
}

/* --- ports of the host --- */

/* What the nodes use the port for; NULL: nothing that kar knows of. */
static const char *host_service(const struct intent *in, const struct router_forward *f)
{
    enum { CLUSTER_PORT = 8747, WEB_PORT = 8748 };
    const struct object *o;
    struct ip ip;
    uint16_t port;
    if (f->port == CLUSTER_PORT)
        return "cluster traffic";
    for (size_t i = 0; (o = intent_each(in, KIND_NODE, &i));) {
        const struct value *at = object_value(o, "addresses", NULL);
        for (size_t k = 0; at && k < at->n; k++)
            if (ip_port_parse(at->v[k]->s, CLUSTER_PORT, &ip, &port) == 0 && port == f->port)
                return "cluster traffic";
    }
    if (f->type == FORWARD_TCP)
        return f->port == WEB_PORT ? "the web UI" : NULL;
    if (f->port == WIREGUARD_PORT)
        return "encrypted overlays";
    for (size_t i = 0; (o = intent_each(in, KIND_OVERLAY, &i));)
        if (object_uint(o, "port", NULL) == f->port)
            return "tunnels";
    return NULL;
}

static bool share_a_host(const struct intent *in, const struct object *a, const struct object *b)
{
    const char *node;
    for (size_t i = 0; (node = intent_each_node_of(in, a, &i));)
        if (exit_uses_host(in, a, node) && exit_uses_host(in, b, node))
            return true;
    return false;
}

static uint32_t port_key(const struct router_forward *f)
{
    return (uint32_t)f->port << 16 | (uint32_t)f->type << 8 | f->to.family;
}

/* port_key → the router that forwards it on a host of the subject. */
static void index_rivals(const struct rules *r, struct map *ret)
{
    const struct object *o;
    struct router_forward f;
    for (size_t i = 0; (o = intent_each(r->in, KIND_ROUTER, &i));) {
        const struct subject *s = rules_subject(r, &o->id);
        if ((s && s >= r->s) || !value_get(o->spec, "forwards") || !share_a_host(r->in, r->o, o))
            continue;
        for (size_t k = 0; router_each_forward(o, &k, &f);)
            map_set(ret, &(uint32_t){port_key(&f)}, sizeof(uint32_t), (void *)o);
    }
}

void rule_router_host_ports(struct rules *r)
{
    enum { SSH_PORT = 22 };
    struct map rivals = MAP_INIT;
    struct router_forward f;
    if (router_exit_of(r->o).type != EXIT_HOST || !value_get(r->o->spec, "forwards"))
        return;
    index_rivals(r, &rivals);
    for (size_t i = 0; router_each_forward(r->o, &i, &f);) {
        const struct object *rival = map_get(&rivals, &(uint32_t){port_key(&f)}, sizeof(uint32_t));
        const char *service = host_service(r->in, &f);
        if (f.type != FORWARD_ADDRESS && (rival || service))
            rule_refuse(r, FORWARD_AT(f.index), ERR_ADDRESS_TAKEN,
                what("%s port %u of the hosts is taken", protocol_of(&f), f.port),
                rival ? why("the port is forwarded by %s", TITLE_OF(rival))
                      : why("the nodes use the port for %s", service),
                fix("choose another outside port"));
        else if (f.type == FORWARD_TCP && f.port == SSH_PORT)
            rule_warn(r, FORWARD_AT(f.index), ERR_IN_USE,
                what("%s takes over the SSH port of a host", TITLE_OF(r->o)),
                why("new connections to TCP port 22 of that node would reach the guest"),
                offer(fix("choose another outside port, such as 2222"), action_repeat("yes")));
    }
    map_done(&rivals);
}
