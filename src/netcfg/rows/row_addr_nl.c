/* row_addr_nl.c: IP addresses over rtnetlink. */
#include <arpa/inet.h>
#include <errno.h>
#include <string.h>

#include "netcfg/netlink/kernel_nl_row.h"

enum { ADDR_ATTR_MAX = 16 };

/* --- reading ---------------------------------------------------------------------------------- */

/* The kernel says "no end" as the largest number. */
static void take_lifetime(struct netaddr *a, const struct nlattr *info)
{
    struct ifa_cacheinfo c;
    if (!a->dynamic || info == NULL || nla_len(info) < (int)sizeof(c))
        return;
    memcpy(&c, nla_data(info), sizeof(c));
    a->valid_s = c.ifa_valid == UINT32_MAX ? 0 : c.ifa_valid;
    a->preferred_s = c.ifa_prefered == UINT32_MAX ? 0 : c.ifa_prefered;
}

static bool addr_decode(struct nlmsghdr *h, void *cached)
{
    struct addr_row *ret = cached;
    struct nlattr *tb[ADDR_ATTR_MAX + 1];
    uint64_t u = 0;
    if (nlmsg_parse(h, sizeof(struct ifaddrmsg), tb, ADDR_ATTR_MAX, NULL) < 0)
        return false;
    const struct ifaddrmsg *ifa = nlmsg_data(h);
    const struct nlattr *ip = tb[IFA_LOCAL] ? tb[IFA_LOCAL] : tb[IFA_ADDRESS];
    if (!take_ip(ip, &ret->addr.prefix.ip) || ifa->ifa_prefixlen > ip_bits(&ret->addr.prefix.ip))
        return false;
    struct ip peer = {0};
    if (take_ip(tb[IFA_ADDRESS], &peer) && ip_cmp(&peer, &ret->addr.prefix.ip) != 0 &&
        peer.family == ret->addr.prefix.ip.family)
        ret->addr.peer = peer;
    ret->index = ifa->ifa_index;
    ret->addr.prefix.len = ifa->ifa_prefixlen;
    if (take_uint(tb[IFA_PROTO], 1, &u))
        ret->addr.proto = (uint8_t)u;
    u = ifa->ifa_flags;
    (void)take_uint(tb[IFA_FLAGS], 4, &u);
    ret->addr.no_prefix_route = (u & IFA_F_NOPREFIXROUTE) != 0;
    ret->addr.dynamic = (u & IFA_F_PERMANENT) == 0;
    ret->addr.secondary = ifa->ifa_family == AF_INET && (u & IFA_F_SECONDARY) != 0;
    take_lifetime(&ret->addr, tb[IFA_CACHEINFO]);
    return true;
}

static int addrs_dump(struct kernel_nl *k, uint32_t of, struct err *e)
{
    int r = 0;
    for (int six = 0; six <= (k->features.has[KF_IPV6] ? 1 : 0) && r == 0; six++) {
        struct ifaddrmsg ifa = {.ifa_family = six ? AF_INET6 : AF_INET, .ifa_index = of};
        struct nl_msg *m = message_new(RTM_GETADDR, 0);
        nlmsg_append(m, &ifa, sizeof(ifa), NLMSG_ALIGNTO);
        r = rows_ask(k, ROW_ADDR, of, m, e);
    }
    return r;
}

static bool addr_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    struct addr_row row = {0};
    if (h->nlmsg_type == RTM_DELADDR && addr_decode(h, &row))
        routes_address_deleted(c, &row);
    return kernel_cache_row_event(c, ROW_ADDR, h);
}

/* --- changes ---------------------------------------------------------------------------------- */

/* An address of the host's that moves was checked for duplicates where it was, and keeps what is
 * left of its lifetime. */
static void fill_carried(struct nl_msg *m, const struct netaddr *a)
{
    const uint32_t end = UINT32_MAX;
    if (a->home[0] && a->prefix.ip.family == 6)
        nla_put_u32(m, IFA_FLAGS, IFA_F_NODAD);
    if (a->dynamic && a->valid_s != 0) {
        struct ifa_cacheinfo life = {
            .ifa_valid = a->valid_s, .ifa_prefered = a->preferred_s ? a->preferred_s : end};
        if (life.ifa_prefered > life.ifa_valid)
            life.ifa_prefered = life.ifa_valid;
        nla_put(m, IFA_CACHEINFO, sizeof(life), &life);
    }
}

static int addr_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    const struct netaddr *a = &op->addr;
    bool add = op->type == KOP_ADDR_ADD;
    uint32_t index = row_link_index(op, &results[i]);
    if (index == 0)
        return 0;
    struct nl_msg *m = add ? message_new(RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL)
                           : message_new(RTM_DELADDR, 0);
    struct ifaddrmsg ifa = {.ifa_family = a->prefix.ip.family == 4 ? AF_INET : AF_INET6,
        .ifa_prefixlen = a->prefix.len,
        .ifa_index = index};
    nlmsg_append(m, &ifa, sizeof(ifa), NLMSG_ALIGNTO);
    put_ip(m, IFA_LOCAL, IFA_LOCAL, &a->prefix.ip);
    put_ip(m, IFA_ADDRESS, IFA_ADDRESS, a->peer.family != 0 ? &a->peer : &a->prefix.ip);
    if (add && a->prefix.ip.family == 4 && a->prefix.len < 31 && a->peer.family == 0) {
        uint32_t ip, broadcast;
        memcpy(&ip, a->prefix.ip.b, 4);
        broadcast = ip | htonl(0xffffffffU >> a->prefix.len);
        nla_put_u32(m, IFA_BROADCAST, broadcast);
    }
    if (add && a->proto != 0 && k->features.has[KF_ADDR_PROTO])
        nla_put_u8(m, IFA_PROTO, a->proto);
    if (add)
        fill_carried(m, a);
    /* ENXIO: IPv6 is off on the link, as below an mtu of 1280. */
    static const int not_there[REQUEST_TOLERATED] = {EADDRNOTAVAIL, ENODEV, ENXIO};
    return request_add(k, m, i, add ? NULL : not_there, results, e);
}

/* An IPv6 address is announced only when it is known to be nobody else's, a second later. */
static void addresses_come_late(struct kernel_nl *k, const struct kop *ops, size_t n)
{
    for (size_t i = 0; i < n; i++)
        if (i == 0 || strcmp(ops[i].addr.link, ops[i - 1].addr.link) != 0)
            kernel_cache_again(&k->cache, ROW_ADDR, link_index(ops[i].addr.link));
}

static bool addr_matches(const void *have, const void *want)
{
    return ((const struct netaddr *)have)->dynamic == ((const struct netaddr *)want)->dynamic;
}

static int addr_after(
    struct kernel_nl *k, const struct kop *ops, size_t n, struct kop_result *results, struct err *e)
{
    if (kop_adds(ops))
        addresses_come_late(k, ops, n);
    return rows_forgive_present(k, ops, n, addr_matches,
        "the interface has this address with another length or lifetime", results, e);
}

static enum kernel_feature addr_needs(const void *row)
{
    return ((const struct netaddr *)row)->prefix.ip.family == 6 ? KF_IPV6 : KF_COUNT;
}

const struct row_nl row_addr_nl = {
    .bytes = sizeof(struct addr_row),
    .list = addrs_dump,
    .decode = addr_decode,
    .groups = {RTNLGRP_IPV4_IFADDR, RTNLGRP_IPV6_IFADDR},
    .added = RTM_NEWADDR,
    .deleted = RTM_DELADDR,
    .event = addr_event,
    .change = addr_change,
    .after = addr_after,
    .needs = addr_needs,
};
