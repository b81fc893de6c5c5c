/* row_route_nl.c: routes over rtnetlink. */
#include <errno.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_row.h"

struct cached_route {
    struct route_row row;
    uint32_t more_index[MORE_HOPS_MAX];
    bool waits; /* others of its routers are on links that are down */
};

/* --- reading ---------------------------------------------------------------------------------- */

/* Not those of routing daemons, which come by the hundred thousand and are set anew by them. */
static const uint8_t route_protocols[] = {
    NET_PROTO, RTPROT_KERNEL, RTPROT_BOOT, RTPROT_STATIC, RTPROT_RA, RTPROT_DHCP};

static bool route_is_read(struct nlmsghdr *h)
{
    const struct rtmsg *rt = nlmsg_data(h);
    if (!nlmsg_valid_hdr(h, sizeof(*rt)) ||
        (rt->rtm_family != AF_INET && rt->rtm_family != AF_INET6))
        return false;
    return memchr(route_protocols, rt->rtm_protocol, sizeof(route_protocols)) != NULL;
}

/* The routers that share the packets of a route of ours; dead ones are on a link that is down. */
static bool take_hops(const struct nlattr *a, struct cached_route *ret)
{
    size_t n = 0, left = (size_t)nla_len(a);
    struct rtnexthop rtnh;
    for (const char *p = nla_data(a); left >= sizeof(rtnh); p += NLMSG_ALIGN(rtnh.rtnh_len)) {
        memcpy(&rtnh, p, sizeof(rtnh));
        if (rtnh.rtnh_len < sizeof(rtnh) || rtnh.rtnh_len > left || n > MORE_HOPS_MAX)
            return false;
        struct nlattr *tb[RTA_MAX + 1];
        struct nethop hop = {.weight = (uint16_t)(rtnh.rtnh_hops + 1),
            .onlink = (rtnh.rtnh_flags & RTNH_F_ONLINK) != 0};
        if (nla_parse(tb, RTA_MAX, (struct nlattr *)(uintptr_t)(p + sizeof(rtnh)),
                rtnh.rtnh_len - (int)sizeof(rtnh), NULL) < 0)
            return false;
        (void)take_ip(tb[RTA_GATEWAY], &hop.via);
        left -= NLMSG_ALIGN(rtnh.rtnh_len) < left ? NLMSG_ALIGN(rtnh.rtnh_len) : left;
        if (rtnh.rtnh_flags & RTNH_F_DEAD) {
            ret->waits = true;
            continue;
        }
        if (n == 0) {
            ret->row.index = (uint32_t)rtnh.rtnh_ifindex;
            ret->row.route.via = hop.via;
            ret->row.route.weight = hop.weight;
            ret->row.route.onlink = hop.onlink;
        } else {
            ret->more_index[n - 1] = (uint32_t)rtnh.rtnh_ifindex;
            (void)netroute_add_hop(&ret->row.route, &hop);
        }
        n++;
    }
    return n > 0;
}

/* Through one link, or, of ours, through several. */
static bool take_way(struct nlattr *const *tb, const struct rtmsg *rt, struct cached_route *ret)
{
    uint64_t u;
    if (tb[RTA_MULTIPATH] != NULL)
        return rt->rtm_protocol == NET_PROTO && take_hops(tb[RTA_MULTIPATH], ret);
    if (!take_uint(tb[RTA_OIF], 4, &u))
        return false;
    ret->row.index = (uint32_t)u;
    (void)take_ip(tb[RTA_GATEWAY], &ret->row.route.via);
    ret->row.route.onlink = (rt->rtm_flags & RTNH_F_ONLINK) != 0;
    return true;
}

static bool route_decode(struct nlmsghdr *h, void *cached)
{
    struct cached_route *ret = cached;
    struct nlattr *tb[RTA_MAX + 1];
    uint64_t u;
    if (!route_is_read(h) || nlmsg_parse(h, sizeof(struct rtmsg), tb, RTA_MAX, NULL) < 0)
        return false;
    const struct rtmsg *rt = nlmsg_data(h);
    if (rt->rtm_type != RTN_UNICAST || (rt->rtm_flags & RTM_F_CLONED))
        return false;
    if (!take_ip(tb[RTA_DST], &ret->row.route.dst.ip))
        ret->row.route.dst.ip.family = rt->rtm_family == AF_INET ? 4 : 6;
    if (rt->rtm_dst_len > ip_bits(&ret->row.route.dst.ip) || !take_way(tb, rt, ret))
        return false;
    ret->row.route.dst.len = rt->rtm_dst_len;
    ret->row.route.proto = rt->rtm_protocol;
    ret->row.route.table = take_uint(tb[RTA_TABLE], 4, &u) ? (uint32_t)u : rt->rtm_table;
    if (take_uint(tb[RTA_PRIORITY], 4, &u))
        ret->row.route.metric = (uint32_t)u;
    (void)take_ip(tb[RTA_PREFSRC], &ret->row.route.src);
    /* The subnet of an address has a route that comes and goes with it. */
    return rt->rtm_protocol != RTPROT_KERNEL || ret->row.route.via.family != 0;
}

/* The kernel filters by one protocol at a time. */
static int routes_dump(struct kernel_nl *k, uint8_t family, struct err *e)
{
    int r = 0;
    for (size_t i = 0; i < ARRAY_LEN(route_protocols) && r == 0; i++) {
        if (family == AF_INET && route_protocols[i] == RTPROT_RA)
            continue;
        struct rtmsg rt = {.rtm_family = family, .rtm_protocol = route_protocols[i]};
        struct nl_msg *m = message_new(RTM_GETROUTE, 0);
        nlmsg_append(m, &rt, sizeof(rt), NLMSG_ALIGNTO);
        r = rows_ask(k, ROW_ROUTE, 0, m, e);
    }
    return r;
}

static int route_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    (void)of; /* always 0: see routes_in_doubt */
    int r = routes_dump(k, AF_INET, e);
    return r == 0 && k->features.has[KF_IPV6] ? routes_dump(k, AF_INET6, e) : r;
}

static bool uses_any(const struct cached_route *r, const struct link_set *links)
{
    bool uses = link_set_covers(links, r->row.index);
    for (size_t j = 0; j < r->row.route.more_n && !uses; j++)
        uses = link_set_covers(links, r->more_index[j]);
    return uses;
}

/* The kernel does not announce what happens to the routes over a link that goes down or up, or
 * loses an address. */
static bool routes_in_doubt(const struct kernel_cache *c)
{
    const struct cached_route *routes = c->rows[ROW_ROUTE].v;
    const struct link_set *links = &c->again[ROW_ROUTE];
    bool doubt = false;
    for (size_t i = 0; i < c->rows[ROW_ROUTE].n && links->n > 0 && !doubt; i++)
        doubt = routes[i].waits || uses_any(&routes[i], links);
    return doubt;
}

/* Several routes of other programs may have the same key. */
static int route_tiebreak(const void *x, const void *y)
{
    const struct route_row *a = x, *b = y;
    int c = ip_cmp(&a->route.via, &b->route.via);
    return c != 0 ? c : CMP(a->route.proto, b->route.proto);
}

static void route_name(const struct kernel_cache *c, const void *cached, const struct link_set *of,
    struct netstate *ret)
{
    const struct cached_route *from = cached;
    if (!uses_any(from, of))
        return;
    struct netroute r = from->row.route;
    bool known = kernel_cache_name(c, from->row.index, r.link);
    for (size_t j = 0; j < r.more_n; j++)
        known &= kernel_cache_name(c, from->more_index[j], r.more[j].link);
    if (r.more_n > 0)
        netroute_sort_hops(&r);
    if (known)
        VEC_PUSH(&ret->routes, r);
}

/* Ours, and those that an administrator, a DHCP client or a router advertisement sets. */
static const struct sock_filter wakes[] = {
    WAKE_LOAD(BPF_B, rtmsg, rtm_protocol),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, NET_PROTO, 4, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, RTPROT_BOOT, 3, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, RTPROT_STATIC, 2, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, RTPROT_RA, 1, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, RTPROT_DHCP, 0, 1),
    WAKE_UP,
};

static bool route_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    c->dirty[ROW_ROUTE] |= route_is_read(h);
    return route_is_read(h);
}

/* Those that send from the address, and with the last address of a link all over it. */
void routes_address_deleted(struct kernel_cache *c, const struct addr_row *address)
{
    const struct cached_route *routes = c->rows[ROW_ROUTE].v;
    kernel_cache_again(c, ROW_ROUTE, address->index);
    for (size_t i = 0; i < c->rows[ROW_ROUTE].n && !c->dirty[ROW_ROUTE]; i++) {
        const struct ip *src = &routes[i].row.route.src;
        c->dirty[ROW_ROUTE] = src->family != 0 && ip_cmp(src, &address->addr.prefix.ip) == 0;
    }
}

/* --- changes ---------------------------------------------------------------------------------- */

/* Each router with its link, as ip route shows them after "nexthop". */
static bool put_hops(struct nl_msg *m, const struct netroute *t, struct kop_result *result)
{
    struct nlattr *list = nla_nest_start(m, RTA_MULTIPATH);
    for (size_t i = 0; i <= t->more_n; i++) {
        struct nethop h = netroute_hop(t, i);
        struct rtnexthop rtnh = {.rtnh_ifindex = (int)link_index(h.link),
            .rtnh_hops = (uint8_t)(h.weight ? h.weight - 1 : 0),
            .rtnh_flags = h.onlink ? RTNH_F_ONLINK : 0};
        if (rtnh.rtnh_ifindex == 0) {
            kop_result_no_device(result, h.link);
            return false;
        }
        size_t bytes = h.via.family == 4 ? 4 : 16;
        rtnh.rtnh_len = (uint16_t)(sizeof(rtnh) + (size_t)nla_total_size((int)bytes));
        nlmsg_append(m, &rtnh, sizeof(rtnh), NLMSG_ALIGNTO);
        put_ip(m, RTA_GATEWAY, RTA_GATEWAY, &h.via);
    }
    nla_nest_end(m, list);
    return true;
}

static struct nl_msg *route_message(const struct netroute *t, bool add)
{
    /* One of the host's that moves stands beside its old self until that goes. */
    uint16_t beside = t->home[0] ? NLM_F_APPEND : t->replaces ? NLM_F_REPLACE : NLM_F_EXCL;
    struct nl_msg *m = add ? message_new(RTM_NEWROUTE, NLM_F_CREATE | beside)
                           : message_new(RTM_DELROUTE, 0);
    struct rtmsg rt = {.rtm_family = t->dst.ip.family == 4 ? AF_INET : AF_INET6,
        .rtm_dst_len = t->dst.len,
        .rtm_protocol = t->proto,
        .rtm_flags = t->onlink && t->more_n == 0 ? RTNH_F_ONLINK : 0,
        .rtm_type = RTN_UNICAST,
        .rtm_scope = t->via.family ? RT_SCOPE_UNIVERSE : RT_SCOPE_LINK,
        .rtm_table = t->table < 256 ? (uint8_t)t->table : RT_TABLE_UNSPEC};
    nlmsg_append(m, &rt, sizeof(rt), NLMSG_ALIGNTO);
    if (t->dst.len > 0)
        put_ip(m, RTA_DST, RTA_DST, &t->dst.ip);
    if (t->src.family && add)
        put_ip(m, RTA_PREFSRC, RTA_PREFSRC, &t->src);
    nla_put_u32(m, RTA_TABLE, t->table);
    if (t->metric != 0)
        nla_put_u32(m, RTA_PRIORITY, t->metric);
    return m;
}

/* A route through several routers is deleted as a whole: without naming them. */
static int route_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    const struct netroute *t = &op->route;
    bool add = op->type == KOP_ROUTE_ADD;
    uint32_t index = link_index(t->link);
    if (index == 0 && (add || t->more_n == 0)) {
        if (add)
            kop_result_no_device(&results[i], t->link);
        return 0;
    }
    struct nl_msg *m = route_message(t, add);
    if (t->more_n > 0 && add && !put_hops(m, t, &results[i])) {
        nlmsg_free(m);
        return 0;
    }
    if (t->more_n == 0) {
        if (t->via.family)
            put_ip(m, RTA_GATEWAY, RTA_GATEWAY, &t->via);
        nla_put_u32(m, RTA_OIF, index);
    }
    return request_add(k, m, i, add ? NULL : row_is_gone, results, e);
}

static bool route_matches(const void *have, const void *want)
{
    return netroute_same_hops(have, want);
}

static int route_after(
    struct kernel_nl *k, const struct kop *ops, size_t n, struct kop_result *results, struct err *e)
{
    return rows_forgive_present(
        k, ops, n, route_matches, "another route to this destination has this metric", results, e);
}

const struct row_nl row_route_nl = {
    .bytes = sizeof(struct cached_route),
    .list = route_list,
    .decode = route_decode,
    .in_doubt = routes_in_doubt,
    .tiebreak = route_tiebreak,
    .name = route_name,
    .groups = {RTNLGRP_IPV4_ROUTE, RTNLGRP_IPV6_ROUTE},
    .added = RTM_NEWROUTE,
    .deleted = RTM_DELROUTE,
    .wakes = wakes,
    .wakes_n = ARRAY_LEN(wakes),
    .event = route_event,
    .change = route_change,
    .after = route_after,
};
