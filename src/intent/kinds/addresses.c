/* addresses.c: reads the fields address, peer, gateway, gateway6 and onlink. */
#include "intent/kinds/addresses.h"

#include "base/mem.h"

static const struct value *list_of(const struct object *o, const char *field, const char *node)
{
    const struct field *f = schema_field(schema_kinds[o->kind].fields, field);
    bool is_host = (K_ADDRESSED | K(OVERLAY)) & 1u << o->kind; /* not a guest's, or a tenant's */
    return is_host && f != NULL && f->flags & FIELD_LIST ? object_value(o, field, node) : NULL;
}

static bool nth_peer(const struct value *peers, uint8_t family, size_t n, struct ip *ret)
{
    struct ip ip;
    for (size_t i = 0; peers != NULL && i < peers->n; i++) {
        if (ip_parse(peers->v[i]->s, &ip) == 0 && ip.family == family && n-- == 0) {
            *ret = ip;
            return true;
        }
    }
    return false;
}

/* How many of the first `end` addresses are of this family. */
static size_t count_family(const struct value *addresses, size_t end, uint8_t family)
{
    struct prefix p;
    size_t n = 0;
    for (size_t i = 0; i < end; i++)
        n += prefix_parse(addresses->v[i]->s, &p) == 0 && p.ip.family == family;
    return n;
}

bool addresses_each(
    const struct object *o, const char *node, size_t *cursor, struct static_address *ret)
{
    const struct value *list = list_of(o, o->kind == KIND_OVERLAY ? "assigned" : "address", node);
    const struct value *peers = list_of(o, "peer", node);
    while (list != NULL && *cursor < list->n) {
        size_t i = (*cursor)++;
        *ret = (struct static_address){0};
        if (prefix_parse(list->v[i]->s, &ret->prefix) != 0)
            continue;
        uint8_t family = ret->prefix.ip.family;
        if (peers != NULL)
            (void)nth_peer(peers, family, count_family(list, i, family), &ret->peer);
        return true;
    }
    return false;
}

bool addresses_spare_peer(const struct object *o, const char *node, struct ip *ret)
{
    const struct value *list = list_of(o, "address", node), *peers = list_of(o, "peer", node);
    size_t n = list != NULL ? list->n : 0;
    return peers != NULL && (nth_peer(peers, 4, count_family(list, n, 4), ret) ||
                                nth_peer(peers, 6, count_family(list, n, 6), ret));
}

bool addresses_has_host_prefix(const struct object *o, const char *node, const struct ip *ip)
{
    struct static_address a;
    for (size_t i = 0; addresses_each(o, node, &i, &a);)
        if (ip_cmp(&a.prefix.ip, ip) == 0)
            return a.prefix.len == ip_bits(ip);
    return false;
}

bool addresses_each_gateway(
    const struct object *o, const char *node, size_t *cursor, struct static_gateway *ret)
{
    static const char *const fields[] = {"gateway", "gateway6"};
    while (K_WITH_GATEWAY & 1u << o->kind && *cursor < ARRAY_LEN(fields)) {
        ret->field = fields[(*cursor)++];
        const char *text = object_text(o, ret->field, node);
        if (text != NULL && ip_parse(text, &ret->ip) == 0)
            return true;
    }
    return false;
}

bool addresses_gateway_is_onlink(const struct object *o, const char *node, const struct ip *gateway)
{
    struct static_address a;
    bool onlink = object_is(o, "onlink", node);
    for (size_t i = 0; addresses_each(o, node, &i, &a);) {
        if (a.peer.family == 0 && prefix_contains(&a.prefix, gateway))
            return false;
        onlink |= a.prefix.ip.family == gateway->family &&
                  (a.peer.family != 0 || a.prefix.len == ip_bits(gateway));
    }
    return onlink && !ip_is_link_local(gateway);
}

uint32_t addresses_gateway_metric(const struct object *o, const char *node)
{
    uint64_t given = object_uint(o, "gateway_metric", node);
    bool tagged = schema_field(schema_kinds[o->kind].fields, "tag") != NULL;
    return (uint32_t)(given ? given : GATEWAY_METRIC + (tagged ? object_uint(o, "tag", node) : 0));
}

bool addresses_has_default_route(
    const struct object *o, const char *node, unsigned family, uint64_t metric)
{
    struct static_gateway g;
    for (size_t i = 0; addresses_each_gateway(o, node, &i, &g);)
        if (g.ip.family == family)
            return addresses_gateway_metric(o, node) == metric;
    return false;
}
