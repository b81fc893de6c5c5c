/* floating.c: see host/floating.h. */
#include "netcfg/host/floating.h"

#include <linux/rtnetlink.h>
#include <string.h>

static void add_from(struct map *set, const char *text)
{
    static char present;
    for (struct ip ip; ip_scan(&text, &ip);)
        map_set(set, &ip, sizeof(ip), &present);
}

struct map declared_addresses(const struct host_files *files, const struct value *more)
{
    struct map set = MAP_INIT;
    for (size_t i = 0; i < files->n; i++)
        if (strstr(files->v[i].path, "/network/") != NULL) /* ifupdown's and networkd's */
            add_from(&set, files->v[i].text);
    for (size_t i = 0; more != NULL && i < more->n; i++)
        if (value_is(more->v[i], VALUE_TEXT))
            add_from(&set, more->v[i]->s);
    return set;
}

bool address_is_declared(const struct map *declared, const struct ip *ip)
{
    return map_get(declared, ip, sizeof(*ip)) != NULL;
}

static bool has_subnet(const struct netaddr *a)
{
    return a->prefix.len < ip_bits(&a->prefix.ip) || a->peer.family != 0;
}

enum address_origin address_origin(
    const struct map *declared, const struct netstate *s, const struct netaddr *a)
{
    bool beside_subnet = false;
    if (a->proto == RTPROT_KEEPALIVED)
        return ADDRESS_FLOATING;
    if (address_is_declared(declared, &a->prefix.ip) || netaddr_is_ours(a) ||
        a->proto == NET_PROTO_ADOPTED)
        return ADDRESS_STATIC;
    ROWS_OF_LINK(s->addrs, i, a->link)
    {
        const struct netaddr *other = &s->addrs.v[i];
        if (ip_is_link_local(&other->prefix.ip))
            continue;
        if (address_is_declared(declared, &other->prefix.ip))
            return ADDRESS_FLOATING;
        beside_subnet |= other->prefix.ip.family == a->prefix.ip.family && has_subnet(other);
    }
    if (beside_subnet && !has_subnet(a))
        return ADDRESS_PROBABLY_FLOATING;
    return a->secondary ? ADDRESS_PROBABLY_STATIC : ADDRESS_STATIC;
}

struct ip host_underlay_address(
    const struct netstate *s, const char *link, const struct ip *current)
{
    const struct netif *l = netstate_link(s, link);
    const struct map none = MAP_INIT;
    struct ip best = netstate_address(s, link);
    enum address_origin best_origin = ADDRESS_FLOATING;
    if (!best.family && l)
        best = netstate_address(s, link = netif_name(l, NA_MASTER));
    ROWS_OF_LINK(s->addrs, i, link)
    {
        const struct netaddr *a = &s->addrs.v[i];
        if (!netaddr_is_static(a))
            continue;
        if (ip_cmp(&a->prefix.ip, current) == 0)
            return *current;
        enum address_origin origin = address_origin(&none, s, a);
        if (a->prefix.ip.family == best.family && origin < best_origin) {
            best = a->prefix.ip;
            best_origin = origin;
        }
    }
    return best;
}
