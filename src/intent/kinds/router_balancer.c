/* router_balancer.c: see intent/kinds/router_balancer.h. */
#include "intent/kinds/router_balancer.h"

#include <string.h>

#include "base/name.h"
#include "schema/target.h"

/* The cursors of router_each_forward are below this. */
enum { FORWARD_CURSORS = 2 * ROUTER_FORWARDS_MAX + 1 };

static bool member_is(const struct value *entry, const char *name, const char *text)
{
    const char *is = value_get_text(entry, name);
    return is && strcmp(is, text) == 0;
}

bool forward_entry_is_balancer(const struct value *entry)
{
    return value_get(entry, "targets") != NULL;
}

static struct prefix exit_address(const struct object *router, uint8_t family)
{
    const struct router_exit x = router_exit_of(router);
    if (x.type != EXIT_SWITCH)
        return (struct prefix){0};
    return family == 4 ? x.address4 : x.address6;
}

bool balancer_entry_is_outside(const struct object *router, const struct value *entry)
{
    const char *address = value_get_text(entry, "address");
    struct ip ip;
    if (value_get(entry, "scope"))
        return member_is(entry, "scope", "outside");
    if (!address || ip_parse(address, &ip) < 0)
        return true;
    const struct prefix own = exit_address(router, ip.family);
    return own.ip.family != 0 && prefix_contains(&own, &ip);
}

bool router_has_balancers(const struct object *router)
{
    return router_each_balancer(router, &(size_t){0}, &(struct router_balancer){0});
}

static uint8_t family_of(const struct value *entry, const struct value *targets)
{
    struct ip ip;
    uint16_t port;
    if (value_get(entry, "family"))
        return member_is(entry, "family", "ipv6") ? 6 : 4;
    for (size_t i = 0; i < targets->n; i++)
        if (value_is(targets->v[i], VALUE_TEXT) &&
            ip_port_parse(targets->v[i]->s, 1, &ip, &port) == 0)
            return ip.family;
    return 4;
}

/* An entry with both protocols has one check, so that they agree about each target. */
static enum check_type check_of(const struct value *entry)
{
    static const char *const names[] = {[CHECK_NONE] = "none",
        [CHECK_TCP] = "tcp",
        [CHECK_UDP] = "udp",
        [CHECK_HTTP] = "http",
        [CHECK_PING] = "ping"};
    for (enum check_type t = CHECK_NONE; t <= CHECK_PING; t++)
        if (member_is(entry, "check", names[t]))
            return t;
    if (value_get(entry, "check_path"))
        return CHECK_HTTP;
    return value_get(entry, "tcp") || value_get(entry, "check_port") ? CHECK_TCP : CHECK_UDP;
}

static bool balancer_parse(
    const struct object *router, const struct value *entry, struct router_balancer *b)
{
    const char *address = value_get_text(entry, "address");
    const char *path = value_get_text(entry, "check_path");
    const struct value *check_port = value_get(entry, "check_port");
    struct router_forward ports = {0};
    b->targets = value_get(entry, "targets");
    if (!value_is(b->targets, VALUE_LIST) || !router_forward_ports(entry, b->type, &ports) ||
        ports.port != ports.port_last || (address && ip_parse(address, &b->address) < 0))
        return false;
    b->port = ports.port;
    b->draining = value_get(entry, "draining");
    b->family = address ? b->address.family : family_of(entry, b->targets);
    b->is_outside = balancer_entry_is_outside(router, entry);
    if (!address)
        b->address = exit_address(router, b->family).ip;
    b->is_sticky = member_is(entry, "affinity", "client");
    b->check = check_of(entry);
    b->check_port = value_is(check_port, VALUE_INT) ? (uint16_t)check_port->i : 0;
    b->check_path = path ? path : "/";
    return address || b->is_outside;
}

bool router_each_balancer(const struct object *router, size_t *cursor, struct router_balancer *ret)
{
    const struct value *list = value_get(router->spec, "forwards");
    while (
        value_is(list, VALUE_LIST) && *cursor / 2 < list->n && *cursor / 2 < ROUTER_FORWARDS_MAX) {
        struct router_balancer b = {
            .type = *cursor % 2 ? FORWARD_UDP : FORWARD_TCP, .index = *cursor / 2};
        ++*cursor;
        if (balancer_parse(router, list->v[b.index], &b)) {
            *ret = b;
            return true;
        }
    }
    return false;
}

bool router_each_inside_address(const struct object *router, size_t *cursor, struct ip *ret)
{
    const struct value *list = router ? value_get(router->spec, "forwards") : NULL;
    while (value_is(list, VALUE_LIST) && *cursor < list->n && *cursor < ROUTER_FORWARDS_MAX) {
        const struct value *entry = list->v[(*cursor)++];
        if (forward_entry_is_balancer(entry) && value_get_text(entry, "address") &&
            !balancer_entry_is_outside(router, entry) &&
            ip_parse(value_get_text(entry, "address"), ret) == 0)
            return true;
    }
    return false;
}

bool router_has_inside_address(const struct object *router, const struct ip *ip)
{
    struct ip own;
    for (size_t i = 0; router_each_inside_address(router, &i, &own);)
        if (ip_cmp(&own, ip) == 0)
            return true;
    return false;
}

struct router_forward balancer_listener(const struct router_balancer *b)
{
    return (struct router_forward){.type = b->type,
        .address = b->address,
        .port = b->port,
        .port_last = b->port,
        .to = {.family = b->family},
        .to_port = b->port,
        .index = b->index,
        .is_balanced = true};
}

bool balancer_each_target(
    const struct router_balancer *b, size_t *cursor, struct router_forward *ret)
{
    while (*cursor < b->targets->n && *cursor < BALANCER_TARGETS_MAX) {
        const struct value *to = b->targets->v[(*cursor)++];
        struct router_forward f = balancer_listener(b);
        if (value_is(to, VALUE_TEXT) &&
            (target_name_parse(to->s, b->port, f.to_name, &f.to_port) ||
                (ip_port_parse(to->s, b->port, &f.to, &f.to_port) == 0 &&
                    f.to.family == b->family))) {
            f.has_own_port = f.to_name[0] || f.to.family == 4 ? strchr(to->s, ':') != NULL
                                                              : strstr(to->s, "]:") != NULL;
            *ret = f;
            return true;
        }
    }
    return false;
}

bool balancer_drains(const struct router_balancer *b, const struct router_forward *target)
{
    struct router_balancer listed = *b;
    struct router_forward f;
    listed.targets = b->draining;
    for (size_t i = 0; value_is(b->draining, VALUE_LIST) && balancer_each_target(&listed, &i, &f);)
        if (f.to_port == target->to_port &&
            (f.to_name[0] || target->to_name[0] ? ifname_same(f.to_name, target->to_name)
                                                : ip_cmp(&f.to, &target->to) == 0))
            return true;
    return false;
}

bool balancer_is_per_node(const struct object *router, const struct router_balancer *b)
{
    return b->address.family == 0 && router_exit_of(router).nodes_n == 0;
}

/* After the forwards, the cursor combines that of the balancers with that of the targets. */
bool router_each_target(const struct object *router, size_t *cursor, struct router_forward *ret)
{
    enum { STRIDE = BALANCER_TARGETS_MAX + 1 };
    struct router_balancer b;
    if (*cursor < FORWARD_CURSORS && router_each_forward(router, cursor, ret))
        return true;
    size_t at = *cursor < FORWARD_CURSORS ? 0 : *cursor - FORWARD_CURSORS, target = at % STRIDE;
    for (size_t next = at / STRIDE; router_each_balancer(router, &next, &b); target = 0)
        if (balancer_each_target(&b, &target, ret)) {
            *cursor = FORWARD_CURSORS + (next - 1) * STRIDE + target;
            return true;
        }
    return false;
}

bool router_each_listener(const struct object *router, size_t *cursor, struct router_forward *ret)
{
    struct router_balancer b;
    if (*cursor < FORWARD_CURSORS && router_each_forward(router, cursor, ret))
        return true;
    size_t next = *cursor < FORWARD_CURSORS ? 0 : *cursor - FORWARD_CURSORS;
    while (router_each_balancer(router, &next, &b))
        if (b.is_outside) {
            *ret = balancer_listener(&b);
            *cursor = FORWARD_CURSORS + next;
            return true;
        }
    return false;
}
