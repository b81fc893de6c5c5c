/* advertised.c: see netcfg/host/advertised.h. */
#include "netcfg/host/advertised.h"

#include <linux/rtnetlink.h>
#include <string.h>

#include "base/mem.h"

enum {
    SLAAC_PREFIX_BITS = 64,
    KERNEL_PREFIX_METRIC = 256,
    ROUTER_LIFETIME_DEFAULT_S = 1800 /* RFC 4861, 6.2.1 */
};

bool ip_is_eui64(const struct ip *ip)
{
    return ip->b[11] == 0xff && ip->b[12] == 0xfe;
}

bool netaddr_is_advertised(const struct netaddr *a)
{
    return a->prefix.ip.family == 6 && a->dynamic;
}

/* The kernel marks on-link prefixes as its own. */
bool netroute_is_advertised(const struct netroute *r)
{
    return r->dst.ip.family == 6 && (r->proto == RTPROT_RA || r->proto == NET_PROTO_INTERIM ||
                                        (r->proto == RTPROT_KERNEL && r->expires_s != 0));
}

void advertised_make_interim(struct netroute *r)
{
    if (r->proto != NET_PROTO_INTERIM)
        r->metric += 1 + (uint32_t)r->order;
    r->proto = NET_PROTO_INTERIM;
    r->expires_s = r->expires_s != 0 ? r->expires_s : ROUTER_LIFETIME_DEFAULT_S;
    r->nexthop = 0;
    r->more_n = 0;
    r->src = (struct ip){0};
    r->message.n = 0;
}

static bool is_learned(const struct netroute *r, const struct netroute *interim)
{
    return r->proto != NET_PROTO_INTERIM && r->proto != NET_PROTO && r->table == interim->table &&
           strcmp(r->link, interim->link) == 0 && ip_cmp(&r->via, &interim->via) == 0;
}

/* The kernel's prefix route for a permanent address is in no state. */
static bool is_static_prefix(const struct netstate *s, const struct netroute *r)
{
    ROWS_OF_LINK(s->addrs, i, r->link)
    {
        const struct netaddr *a = &s->addrs.v[i];
        if (!a->dynamic && a->prefix.len == r->dst.len && prefix_contains(&r->dst, &a->prefix.ip))
            return r->via.family == 0 && r->metric == KERNEL_PREFIX_METRIC + 1;
    }
    return false;
}

bool advertised_is_superseded(const struct netstate *s, const struct netroute *r)
{
    const struct netroute *first = r, *end = VEC_END(&s->routes);
    if (r->proto != NET_PROTO_INTERIM)
        return false;
    while (first > s->routes.v && prefix_cmp(&first[-1].dst, &r->dst) == 0)
        first--;
    for (; first < end && prefix_cmp(&first->dst, &r->dst) == 0; first++)
        if (is_learned(first, r))
            return true;
    return is_static_prefix(s, r);
}

static bool is_from_mac(const struct ip *ip, const struct netif *l)
{
    const uint8_t *mac = l->attr[NA_MAC].mac.b;
    const uint8_t id[] = {mac[0] ^ 2, mac[1], mac[2], 0xff, 0xfe, mac[3], mac[4], mac[5]};
    return netif_has(l, NA_MAC) ? memcmp(ip->b + 8, id, sizeof(id)) == 0 : ip_is_eui64(ip);
}

/* A token keeps an address whose identifier the new link would not derive: a stable-privacy one,
 * or one from another MAC address. */
void advertised_settings(
    const struct netstate *desired, const struct netif *l, struct netsysctl *ret)
{
    bool from_mac = false;
    for (size_t i = 0; i < desired->routes.n; i++) {
        const struct netroute *r = &desired->routes.v[i];
        if (strcmp(r->link, l->name) != 0 || r->via.family == 0 || !netroute_is_advertised(r))
            continue;
        ret->advertised = true;
        if (r->dst.len == 0 && ret->metric == 0)
            ret->metric = r->metric - (r->proto == NET_PROTO_INTERIM ? 1 + (uint32_t)r->order : 0);
    }
    ROWS_OF_LINK(desired->addrs, i, l->name)
    {
        const struct netaddr *a = &desired->addrs.v[i];
        if (!netaddr_is_advertised(a) || a->prefix.len != SLAAC_PREFIX_BITS || a->temporary)
            continue;
        ret->advertised |= a->proto == ADDR_PROTO_ADVERTISED;
        from_mac |= is_from_mac(&a->prefix.ip, l);
        if (ret->token.family == 0) {
            ret->token = a->prefix.ip;
            memset(ret->token.b, 0, SLAAC_PREFIX_BITS / 8);
        }
    }
    if (from_mac || !ret->advertised)
        ret->token = (struct ip){0};
}
