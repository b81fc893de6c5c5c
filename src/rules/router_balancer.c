/* router_balancer.c: the rules of a router's load balancers. */
#include "intent/kinds/router_balancer.h"

#include <string.h>

#include "intent/kinds/router_forward.h"
#include "rules/tenant.h"
#include "schema/target.h"

/* --- one entry --- */

bool has_balancer_member(const struct value *entry)
{
    static const char *const members[] = {"scope", "check", "check_port", "check_path", "affinity"};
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
static bool has_target_twice(const struct value *targets, uint16_t port)
{
    struct router_forward seen[BALANCER_TARGETS_MAX];
    for (size_t i = 0; i < targets->n; i++) {
        target_parse(targets->v[i]->s, port, &seen[i]);
        for (size_t k = 0; k < i; k++)
            if (seen[k].to_port == seen[i].to_port && ip_cmp(&seen[k].to, &seen[i].to) == 0 &&
                ifname_same(seen[k].to_name, seen[i].to_name))
                return true;
    }
    return false;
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
        if (has_target_twice(value_get(entry, "targets"), f.port))
            return "a target is listed twice; without a port it has that of the load balancer";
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
    if (!balancer_entry_is_outside(router, entry))
        return text ? NULL : "an inside load balancer needs an address";
    if (x.type == EXIT_NONE)
        return "the router has no exit, so a load balancer needs an inside address";
    return outside_address_fault(&x, &address, family);
}
