/* row_addr_nl.c: IP addresses over rtnetlink. */
#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/netlink/kernel_nl_row.h"

enum { ADDR_ATTR_MAX = 16, ADDR_HEADER = sizeof(struct ifaddrmsg), SETTLE_TRIES = 500 };

/* The flags that a program can set; the others are the kernel's state. */
static const uint32_t CONFIGURED_FLAGS = IFA_F_NODAD | IFA_F_HOMEADDRESS | IFA_F_MANAGETEMPADDR |
                                         IFA_F_NOPREFIXROUTE | IFA_F_MCAUTOJOIN;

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
    ret->addr.temporary = ifa->ifa_family == AF_INET6 && (u & IFA_F_TEMPORARY) != 0;
    take_lifetime(&ret->addr, tb[IFA_CACHEINFO]);
    if (hostrow_is_carried(ROW_ADDR, &ret->addr))
        (void)message_save(h, ADDR_HEADER, 0, &ret->addr.message);
    return true;
}

static bool is_ranked(const struct netaddr *a)
{
    return a->message.n > 0 || netaddr_is_ours(a);
}

/* The order of a link's addresses decides which one is the source of packets. The kernel lists IPv4
 * addresses oldest first, and IPv6 addresses newest first. */
static void addr_listed(const struct kernel_cache *c, struct nlmsghdr *h, struct row_list *ret)
{
    struct addr_row row = {0};
    (void)c;
    if (h->nlmsg_type != RTM_NEWADDR || !addr_decode(h, &row))
        return;
    if (is_ranked(&row.addr))
        row.addr.order = row.addr.prefix.ip.family == 4 ? (uint32_t)ret->n
                                                        : UINT32_MAX - (uint32_t)ret->n;
    row_list_push(ret, &row, sizeof(row));
}

static void addr_name(const struct kernel_cache *c, const void *cached, const struct link_set *of,
    struct netstate *ret)
{
    const struct addr_row *from = cached;
    char link[IFNAME_BYTES];
    if (!link_set_covers(of, from->index) || !kernel_cache_name(c, from->index, link))
        return;
    struct netaddr *a = (struct netaddr *)rows_push(ret, ROW_ADDR, &from->addr);
    const struct nlattr *label = message_find(&a->message, ADDR_HEADER, IFA_LABEL);
    size_t n = strlen(link);
    memcpy(a->link, link, sizeof(link));
    if (label != NULL && (size_t)nla_len(label) > n && memcmp(nla_data(label), link, n) == 0)
        a->label_name_bytes = (uint8_t)n;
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
    bool known = addr_decode(h, &row);
    if (known && h->nlmsg_type == RTM_DELADDR)
        routes_address_deleted(c, &row);
    else if (known && is_ranked(&row.addr))
        kernel_cache_again(c, ROW_ADDR, row.index); /* only a list tells its rank */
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

static uint32_t kept_flags(const struct netaddr *a)
{
    uint64_t flags = a->message.b[offsetof(struct ifaddrmsg, ifa_flags)];
    (void)take_uint(message_find(&a->message, ADDR_HEADER, IFA_FLAGS), 4, &flags);
    return (uint32_t)flags;
}

/* Whether its message can be sent again: a lease may have become another address. */
static bool is_replayed(const struct netaddr *a)
{
    const struct nlattr *local = message_find(&a->message, ADDR_HEADER, IFA_LOCAL);
    struct ip ip = {0};
    return take_ip(local ? local : message_find(&a->message, ADDR_HEADER, IFA_ADDRESS), &ip) &&
           ip_cmp(&ip, &a->prefix.ip) == 0 &&
           a->message.b[offsetof(struct ifaddrmsg, ifa_prefixlen)] == a->prefix.len;
}

/* "eth0:web" becomes "vmbr0:web", unless that is too long. */
static void replay_label(struct nl_msg *m, const struct netaddr *a)
{
    const struct nlattr *kept = message_find(&a->message, ADDR_HEADER, IFA_LABEL);
    char old[IFNAME_BYTES] = "", label[2 * IFNAME_BYTES];
    if (kept == NULL)
        return;
    nla_strlcpy(old, kept, sizeof(old));
    bool renamed = a->label_name_bytes > 0 && a->label_name_bytes <= strlen(old) &&
                   snprintf(label, sizeof(label), "%s%s", a->link, old + a->label_name_bytes) <=
                       IFNAME_MAX;
    nla_put_string(m, IFA_LABEL, renamed ? label : old);
}

static void replay_lifetime(struct nl_msg *m, const struct netaddr *a)
{
    const struct nlattr *kept = message_find(&a->message, ADDR_HEADER, IFA_CACHEINFO);
    struct ifa_cacheinfo life = {.ifa_valid = UINT32_MAX, .ifa_prefered = UINT32_MAX};
    if (a->leased) {
        fill_carried(m, a);
        return;
    }
    if (kept != NULL && nla_len(kept) >= (int)sizeof(life))
        memcpy(&life, nla_data(kept), sizeof(life));
    life = (struct ifa_cacheinfo){.ifa_valid = message_lifetime(&a->message, life.ifa_valid),
        .ifa_prefered = kept_flags(a) & IFA_F_DEPRECATED
                            ? 0
                            : message_lifetime(&a->message, life.ifa_prefered)};
    life.ifa_valid += life.ifa_valid == 0;
    nla_put(m, IFA_CACHEINFO, sizeof(life), &life);
}

static struct nl_msg *replay(
    const struct netaddr *a, uint32_t index, uint16_t how, uint32_t more_flags)
{
    struct nl_msg *m = message_new(RTM_NEWADDR, how);
    struct ifaddrmsg ifa;
    memcpy(&ifa, a->message.b, sizeof(ifa));
    ifa.ifa_index = index;
    ifa.ifa_flags = 0;
    nlmsg_append(m, &ifa, sizeof(ifa), NLMSG_ALIGNTO);
    message_replay(m, &a->message, ADDR_HEADER,
        ATTRIBUTE_BIT(IFA_LABEL) | ATTRIBUTE_BIT(IFA_FLAGS) | ATTRIBUTE_BIT(IFA_CACHEINFO) |
            ATTRIBUTE_BIT(IFA_PROTO));
    nla_put_u32(m, IFA_FLAGS, (kept_flags(a) & CONFIGURED_FLAGS) | more_flags);
    if (a->proto != 0)
        nla_put_u8(m, IFA_PROTO, a->proto);
    replay_label(m, a);
    replay_lifetime(m, a);
    return m;
}

static bool is_tentative(
    const struct kernel_cache *c, uint32_t index, const struct netaddr *a, bool if_absent)
{
    const struct addr_row *rows = c->rows[ROW_ADDR].v;
    for (size_t i = 0; i < c->rows[ROW_ADDR].n; i++)
        if (rows[i].index == index && netaddr_same_anywhere(&rows[i].addr, a))
            return (kept_flags(&rows[i].addr) & IFA_F_TENTATIVE) != 0;
    return if_absent;
}

static int settle_one(struct kernel_nl *k, const struct netaddr *a, int *tries, struct err *e)
{
    uint32_t index = link_index(a->link);
    const struct link_set link = {.v = &index, .n = 1};
    int r = index != 0 ? links_refresh(k, e) : 0;
    bool unread = true; /* an address that a fresh list lacks has moved on, or was refused */
    while (index != 0 && r == 0 && is_tentative(&k->cache, index, a, unread) &&
           (*tries)++ < SETTLE_TRIES) {
        kernel_pause();
        r = class_refresh_of(k, ROW_ADDR, &link, e);
        unread = false;
    }
    if (index == 0 || r != 0 || is_tentative(&k->cache, index, a, true) ||
        (kept_flags(a) & IFA_F_NODAD))
        return r == -ERR_BUSY ? 0 : r;
    return request_add(k, replay(a, index, NLM_F_REPLACE, 0), 0, NULL, NULL, e);
}

/* A carried address skips duplicate detection, which would silence it for a second. Even so the
 * kernel makes it usable from a work queue, and refuses it as a route's source until then. */
int addresses_settle(struct kernel_nl *k, const struct kop *ops, size_t n, struct err *e)
{
    int r = 0, tries = 0;
    for (size_t i = 0; i < n && r == 0; i++)
        if (ops[i].type == KOP_ADDR_ADD && ops[i].addr.prefix.ip.family == 6 &&
            is_replayed(&ops[i].addr))
            r = settle_one(k, &ops[i].addr, &tries, e);
    return r == 0 ? request_flush(k, e) : r;
}

/* Several nodes have a router's addresses, at the same time or after a failover. */
static bool is_routers(const struct kernel_cache *c, uint32_t index)
{
    const struct link_row *l = kernel_cache_link(c, index);
    const struct link_row *peer = l != NULL && l->link.ours && !l->link.peer_netns
                                      ? kernel_cache_link(c, l->link.peer_index)
                                      : NULL;
    const struct link_row *ends[] = {l, peer};
    for (size_t i = 0; i < ARRAY_LEN(ends); i++) {
        const struct link_row *master = ends[i] ? kernel_cache_link(c, ends[i]->master_index)
                                                : NULL;
        if (master != NULL && master->link.kind == LINK_VRF)
            return true;
    }
    return false;
}

/* A load balancer's address is deprecated, or it would win the source address selection against the
 * gateway's shorter prefix. */
static void fill_deprecated(struct nl_msg *m, const struct kernel_cache *c, uint32_t index)
{
    const struct link_row *l = kernel_cache_link(c, index);
    const struct ifa_cacheinfo life = {.ifa_valid = UINT32_MAX, .ifa_prefered = 0};
    if (l != NULL && l->link.ours &&
        (l->link.kind == LINK_VRF || (l->link.kind == LINK_BRIDGE && is_routers(c, index))))
        nla_put(m, IFA_CACHEINFO, sizeof(life), &life);
}

static int addr_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    const struct netaddr *a = &op->addr;
    bool add = op->type == KOP_ADDR_ADD;
    uint32_t index = row_link_index(op, &results[i]);
    if (index == 0)
        return 0;
    if (add && is_replayed(a))
        return request_add(k,
            replay(a, index, NLM_F_CREATE | NLM_F_EXCL, a->prefix.ip.family == 6 ? IFA_F_NODAD : 0),
            i, NULL, results, e);
    bool six = add && a->prefix.ip.family == 6;
    struct nl_msg *m = add ? message_new(RTM_NEWADDR,
                                 NLM_F_CREATE | (a->replaces ? NLM_F_REPLACE : NLM_F_EXCL))
                           : message_new(RTM_DELADDR, 0);
    struct ifaddrmsg ifa = {.ifa_family = a->prefix.ip.family == 4 ? AF_INET : AF_INET6,
        .ifa_prefixlen = a->prefix.len,
        .ifa_flags = six && is_routers(&k->cache, index) ? IFA_F_NODAD : 0,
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
    if (six && a->prefix.len == 128 && !a->dynamic)
        fill_deprecated(m, &k->cache, index);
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
    if (!kop_adds(ops))
        return rows_confirm_deleted(k, ops, n, results, e);
    int r = addresses_settle(k, ops, n, e);
    addresses_come_late(k, ops, n);
    return r != 0
               ? r
               : rows_forgive_present(k, ops, n, addr_matches,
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
    .decode_many = addr_listed,
    .name = addr_name,
    .groups = {RTNLGRP_IPV4_IFADDR, RTNLGRP_IPV6_IFADDR},
    .added = RTM_NEWADDR,
    .deleted = RTM_DELADDR,
    .event = addr_event,
    .change = addr_change,
    .after = addr_after,
    .needs = addr_needs,
};
