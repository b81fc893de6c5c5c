/* router_balancer.c: the rules of a router's load balancers. */
#include "intent/kinds/router_balancer.h"

#include <string.h>

#include "intent/kinds/guest_port.h"
#include "intent/kinds/guest_route.h"
#include "intent/kinds/router_forward.h"
#include "rules/kinds/tenant.h"
#include "schema/target.h"

/* --- one entry --- */

bool has_balancer_member(const struct value *entry)
{
    static const char *const members[] = {
        "scope", "check", "check_port", "check_path", "affinity", "draining"};
    for (size_t i = 0; i < ARRAY_LEN(members); i++)
        if (value_get(entry, members[i]))
            return true;
    return false;
}

/* The path goes into an HTTP request line as it is. */
static bool is_request_target(const char *path)
{
    for (const unsigned char *p = (const unsigned char *)path; *p; p++)
        if (*p <= ' ' || *p > '~')
            return false;
    return path[0] == '/';
}

static const char *check_fault(const struct value *entry)
{
    const char *check = value_get_text(entry, "check"), *path = value_get_text(entry, "check_path");
    if (path && !is_request_target(path))
        return "check_path must start with /, and have only ASCII characters without spaces; "
               "write others as %20";
    if (path && check && strcmp(check, "http") != 0)
        return "check_path needs the check http";
    if (check && value_get(entry, "check_port") &&
        (strcmp(check, "ping") == 0 || strcmp(check, "none") == 0))
        return "check_port needs the check tcp, udp or http";
    return NULL;
}

static bool target_parse(const char *text, uint16_t port, struct router_forward *ret)
{
    *ret = (struct router_forward){0};
    return target_name_parse(text, port, ret->to_name, &ret->to_port) ||
           ip_port_parse(text, port, &ret->to, &ret->to_port) == 0;
}

/* `web1` and `web1:80` are the same target of port 80. */
static bool is_among(const char *target, const struct value *list, size_t n, uint16_t port)
{
    struct router_forward x, y;
    target_parse(target, port, &x);
    for (size_t i = 0; i < n; i++) {
        target_parse(list->v[i]->s, port, &y);
        if (x.to_port == y.to_port && ip_cmp(&x.to, &y.to) == 0 &&
            ifname_same(x.to_name, y.to_name))
            return true;
    }
    return false;
}

static const char *lists_fault(const struct value *entry, uint16_t port)
{
    const struct value *targets = value_get(entry, "targets");
    const struct value *draining = value_get(entry, "draining");
    for (size_t i = 0; i < targets->n; i++)
        if (is_among(targets->v[i]->s, targets, i, port))
            return "a target is listed twice; without a port it has that of the load balancer";
    if (draining && draining->n > targets->n)
        return "draining has more entries than targets";
    for (size_t i = 0; draining && i < draining->n; i++)
        if (!is_among(draining->v[i]->s, targets, targets->n, port))
            return "draining has an entry that is not among the targets";
    return NULL;
}

static const char *ports_fault(const struct value *entry)
{
    if (!value_get(entry, "tcp") && !value_get(entry, "udp"))
        return "a load balancer needs a TCP or UDP port";
    for (enum forward_type type = FORWARD_TCP; type <= FORWARD_UDP; type++) {
        struct router_forward f = {0};
        if (!router_forward_ports(entry, type, &f))
            continue;
        if (forward_is_range(&f))
            return "a load balancer has single ports, not ranges";
        const char *fault = lists_fault(entry, f.port);
        if (fault)
            return fault;
    }
    return NULL;
}

/* The family of the address, of the member `family` and of the targets; 0: they differ. */
static uint8_t common_family(const struct value *entry, const struct ip *address)
{
    const struct value *targets = value_get(entry, "targets");
    const char *given = value_get_text(entry, "family");
    uint8_t family = !given ? address->family : strcmp(given, "ipv6") == 0 ? 6 : 4;
    struct router_forward f;
    if (address->family && address->family != family)
        return 0;
    for (size_t i = 0; i < targets->n; i++) {
        if (!target_parse(targets->v[i]->s, 1, &f) || f.to_name[0])
            continue;
        if (family && family != f.to.family)
            return 0;
        family = f.to.family;
    }
    return family ? family : 4;
}

static bool is_unicast(const struct ip *ip)
{
    return !guest_route_fault(&(struct prefix){*ip, (uint8_t)ip_bits(ip)});
}

static bool has_only_unicast_targets(const struct value *targets)
{
    struct router_forward f;
    for (size_t i = 0; i < targets->n; i++)
        if (target_parse(targets->v[i]->s, 1, &f) && !f.to_name[0] && !is_unicast(&f.to))
            return false;
    return true;
}

const char *balancer_entry_fault(const struct object *router, const struct value *entry)
{
    const struct router_exit x = router_exit_of(router);
    const char *text = value_get_text(entry, "address"), *fault;
    struct ip address = {0};
    if (value_get(entry, "to"))
        return "the entry has both to and targets; a load balancer has only targets";
    if (value_get(entry, "targets")->n > BALANCER_TARGETS_MAX)
        return "a load balancer has at most 64 targets";
    if (text && ip_parse(text, &address) < 0)
        return "the entry is malformed";
    if ((fault = ports_fault(entry)) || (fault = check_fault(entry)))
        return fault;
    uint8_t family = common_family(entry, &address);
    if (!family)
        return "the address and the targets of a load balancer must be of one IP family";
    if ((text && !is_unicast(&address)) || !has_only_unicast_targets(value_get(entry, "targets")))
        return "the address or a target is a loopback, link-local, multicast or reserved address";
    if (!balancer_entry_is_outside(router, entry))
        return text ? NULL : "an inside load balancer needs an address";
    if (x.type == EXIT_NONE)
        return "the router has no exit, so a load balancer needs an inside address";
    return outside_address_fault(&x, &address, family);
}

/* --- the default scope --- */

static bool has_same_service(const struct value *a, const struct value *b)
{
    static const char *const protocols[] = {"tcp", "udp"};
    if (!value_equal(value_get(a, "address"), value_get(b, "address")))
        return false;
    for (size_t i = 0; i < ARRAY_LEN(protocols); i++)
        if (value_get(a, protocols[i]) &&
            value_equal(value_get(a, protocols[i]), value_get(b, protocols[i])))
            return true;
    return false;
}

static bool has_default_scope(const struct value *entry)
{
    return forward_entry_is_balancer(entry) && value_get_text(entry, "address") &&
           !value_get(entry, "scope");
}

void rule_balancer_scope(struct rules *r)
{
    const struct object *before = r->s->before, *after = r->s->after;
    const struct value *was = before ? value_get(before->spec, "forwards") : NULL;
    const struct value *is = after ? value_get(after->spec, "forwards") : NULL;
    for (size_t i = 0; was && is && i < is->n && i < ROUTER_FORWARDS_MAX; i++) {
        const struct value *entry = is->v[i];
        const bool is_outside = balancer_entry_is_outside(after, entry);
        if (!has_default_scope(entry) || is_outside == balancer_entry_is_outside(before, entry))
            continue;
        size_t k = 0;
        while (k < was->n && !(has_default_scope(was->v[k]) && has_same_service(was->v[k], entry)))
            k++;
        if (k < was->n)
            rule_refuse(r, what("/spec/forwards/%zu", i), ERR_FIELD_CONFLICT,
                what("the load balancer at %s would become an %s one",
                    value_get_text(entry, "address"), is_outside ? "outside" : "inside"),
                why("it has no scope, and its address would %s in the subnet of the router's "
                    "outside address",
                    is_outside ? "be" : "no longer be"),
                fix("give the entry the scope inside or outside, or another address"));
    }
}

/* --- inside addresses --- */

struct address_user {
    const struct object *overlay, *port; /* `port` NULL: the overlay itself uses the address */
};

static struct address_user port_use(
    const struct intent *in, const struct object *port, const struct ip *ip)
{
    if (forward_matches(in, &(struct router_forward){.to = *ip}, port))
        return (struct address_user){port_overlay(in, port), port};
    return (struct address_user){0};
}

static struct address_user network_use(
    const struct intent *in, const struct object *router, const struct ip *ip)
{
    const struct router_forward f = {.to = *ip};
    const struct object *overlay = forward_target_reserved_by(in, router, &f);
    const struct object *port = overlay ? NULL : forward_port(in, router, &f);
    return (struct address_user){port ? port_overlay(in, port) : overlay, port};
}

/* Of the objects that are involved, the last one of the change is refused. */
static bool answers_for(
    const struct rules *r, const struct object *router, const struct address_user *u)
{
    const struct object *involved[] = {router, u->overlay, u->port};
    bool is_involved = false;
    for (size_t i = 0; i < ARRAY_LEN(involved) && involved[i]; i++) {
        const struct subject *s = rules_subject(r, &involved[i]->id);
        if (s && s > r->s)
            return false;
        is_involved |= s == r->s;
    }
    return is_involved;
}

static void refuse_address(struct rules *r, const struct object *router, size_t index,
    const struct ip *ip, const struct address_user *u)
{
    const struct object *user = u->port ? u->port : u->overlay;
    struct err_text entry;
    const char *field = r->o == router ? err_text_format(&entry, "/spec/forwards/%zu", index)
                        : r->o->kind == KIND_OVERLAY      ? "/spec/subnet"
                        : value_get(r->o->spec, "shared") ? "/spec"
                                                          : "/spec/address";
    const char *use = !u->port ? "the gateway, network or broadcast address" : "an address";
    rule_refuse(r, field, ERR_ADDRESS_TAKEN,
        what("address %s is taken", ip_format(ip, (char[IP_TEXT]){0})),
        why("it cannot be both the address of a load balancer of %s and %s of %s", TITLE_OF(router),
            use, TITLE_OF(user)),
        offer(fix("choose another address; a load balancer's address belongs to no guest"),
            action_show(OTHER(r, r->o == router ? user : router))));
}

void rule_balancer_address(struct rules *r)
{
    const bool is_port = r->o->kind == KIND_PORT;
    const struct object *router = is_port                     ? port_router(r->in, r->o)
                                  : r->o->kind == KIND_ROUTER ? r->o
                                                              : overlay_router(r->in, r->o);
    struct map seen = MAP_INIT;
    struct ip ip;
    if (!router_each_inside_address(router, &(size_t){0}, &ip))
        return;
    for (size_t i = 0; router_each_inside_address(router, &i, &ip);) {
        const struct address_user u = is_port ? port_use(r->in, r->o, &ip)
                                              : network_use(r->in, router, &ip);
        if (u.overlay && answers_for(r, router, &u) && !map_set(&seen, &ip, sizeof(ip), r))
            refuse_address(r, router, i - 1, &ip, &u);
    }
    map_done(&seen);
}
