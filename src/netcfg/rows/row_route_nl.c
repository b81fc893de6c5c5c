/* row_route_nl.c: routes over rtnetlink. */
#include <errno.h>
#include <linux/icmpv6.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/host/advertised.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/netlink/kernel_nl_row.h"

enum { ROUTE_HEADER = sizeof(struct rtmsg), LOOPBACK_INDEX = 1, PREFIX_METRIC6 = 256 };

struct cached_route {
    struct route_row row;
    uint32_t more_index[MORE_HOPS_MAX];
    bool waits; /* others of its routers are on links that are down */
};

/* --- reading ---------------------------------------------------------------------------------- */

/* Not those of routing daemons, which come by the hundred thousand and are set anew by them. */
static const uint8_t route_protocols[] = {NET_PROTO, RTPROT_KERNEL, RTPROT_BOOT, RTPROT_STATIC,
    RTPROT_RA, RTPROT_DHCP, NET_PROTO_INTERIM};

bool route_protocol_is_read(uint8_t protocol)
{
    return memchr(route_protocols, protocol, sizeof(route_protocols)) != NULL;
}

static bool route_is_read(struct nlmsghdr *h)
{
    const struct rtmsg *rt = nlmsg_data(h);
    if (!nlmsg_valid_hdr(h, sizeof(*rt)) ||
        (rt->rtm_family != AF_INET && rt->rtm_family != AF_INET6))
        return false;
    return route_protocol_is_read(rt->rtm_protocol);
}

struct listed_hop {
    struct rtnexthop head;
    const char *bytes; /* head.rtnh_len of them */
    struct nethop hop;
};

static void take_gateway(struct nlattr *const *tb, struct ip *ret)
{
    size_t n = tb[RTA_VIA] != NULL ? (size_t)nla_len(tb[RTA_VIA]) : 0, skip = sizeof(struct rtvia);
    if (take_ip(tb[RTA_GATEWAY], ret) || (n != skip + 4 && n != skip + 16))
        return;
    ret->family = n == skip + 4 ? 4 : 6;
    memcpy(ret->b, (const char *)nla_data(tb[RTA_VIA]) + skip, n - skip);
}

/* The next hop of an RTA_MULTIPATH; false at its end, or at one that is malformed. */
static bool hop_each(const struct nlattr *a, size_t *cursor, struct listed_hop *ret)
{
    size_t n = (size_t)nla_len(a), left = *cursor < n ? n - *cursor : 0;
    struct nlattr *tb[RTA_MAX + 1];
    if (left < sizeof(ret->head))
        return false;
    ret->bytes = (const char *)nla_data(a) + *cursor;
    memcpy(&ret->head, ret->bytes, sizeof(ret->head));
    if (ret->head.rtnh_len < sizeof(ret->head) || ret->head.rtnh_len > left ||
        nla_parse(tb, RTA_MAX, (struct nlattr *)(uintptr_t)(ret->bytes + sizeof(ret->head)),
            ret->head.rtnh_len - (int)sizeof(ret->head), NULL) < 0)
        return false;
    ret->hop = (struct nethop){.weight = (uint16_t)(ret->head.rtnh_hops + 1),
        .onlink = (ret->head.rtnh_flags & RTNH_F_ONLINK) != 0};
    take_gateway(tb, &ret->hop.via);
    *cursor += NLMSG_ALIGN(ret->head.rtnh_len);
    return true;
}

static void take_first_hop(const struct listed_hop *h, struct cached_route *ret)
{
    ret->row.index = (uint32_t)h->head.rtnh_ifindex;
    ret->row.route.via = h->hop.via;
    ret->row.route.weight = h->hop.weight;
    ret->row.route.onlink = h->hop.onlink;
}

/* Dead hops are on a link that is down. A route of ours is read without them. */
static bool take_hops(const struct nlattr *a, struct cached_route *ret)
{
    struct netroute *r = &ret->row.route;
    struct listed_hop h;
    size_t n = 0;
    for (size_t at = 0; hop_each(a, &at, &h);) {
        bool dead = (h.head.rtnh_flags & RTNH_F_DEAD) != 0;
        ret->waits |= dead;
        r->immovable |= r->proto != NET_PROTO && r->nexthop == 0 && (dead || n > MORE_HOPS_MAX);
        if (dead && r->proto == NET_PROTO)
            continue;
        if (n == 0)
            take_first_hop(&h, ret);
        else if (netroute_add_hop(r, &h.hop))
            ret->more_index[n - 1] = (uint32_t)h.head.rtnh_ifindex;
        n++;
    }
    return n > 0 && (n <= MORE_HOPS_MAX + 1 || r->proto != NET_PROTO);
}

static bool take_way(struct nlattr *const *tb, const struct rtmsg *rt, struct cached_route *ret)
{
    uint64_t u;
    if (tb[RTA_MULTIPATH] != NULL)
        return take_hops(tb[RTA_MULTIPATH], ret);
    if (!take_uint(tb[RTA_OIF], 4, &u))
        return false;
    ret->row.index = (uint32_t)u;
    take_gateway(tb, &ret->row.route.via);
    ret->row.route.onlink = (rt->rtm_flags & RTNH_F_ONLINK) != 0;
    return true;
}

static uint32_t take_expiry(const struct nlattr *a)
{
    struct rta_cacheinfo info = {0};
    if (a != NULL && nla_len(a) >= (int)sizeof(info))
        memcpy(&info, nla_data(a), sizeof(info));
    if (info.rta_expires == 0)
        return 0;
    return info.rta_expires > 0 ? (uint32_t)info.rta_expires / 100 + 1 : 1; /* centiseconds */
}

/* Attributes that are state, or that the request takes from the row. */
static uint64_t not_kept(const struct netroute *r)
{
    uint64_t dropped = ATTRIBUTE_BIT(RTA_CACHEINFO) | ATTRIBUTE_BIT(RTA_PAD) |
                       ATTRIBUTE_BIT(RTA_EXPIRES) | ATTRIBUTE_BIT(RTA_OIF) |
                       ATTRIBUTE_BIT(RTA_PREFSRC);
    if (r->nexthop != 0) /* the kernel adds a copy of the nexthop object for older programs */
        dropped |= ATTRIBUTE_BIT(RTA_GATEWAY) | ATTRIBUTE_BIT(RTA_VIA) |
                   ATTRIBUTE_BIT(RTA_MULTIPATH) | ATTRIBUTE_BIT(RTA_ENCAP) |
                   ATTRIBUTE_BIT(RTA_ENCAP_TYPE);
    return dropped;
}

/* The subnet of an address has a route that comes and goes with it. Network managers replace that
 * by one with another metric, and an advertised one outlives the address. */
static bool is_implied(const struct netroute *r)
{
    return r->proto == RTPROT_KERNEL &&
           (r->type != 0 || (r->via.family == 0 && r->expires_s == 0 &&
                                (ip_is_link_local(&r->dst.ip) ||
                                    r->metric == (r->dst.ip.family == 6 ? PREFIX_METRIC6 : 0))));
}

static bool route_decode(struct nlmsghdr *h, void *cached)
{
    struct cached_route *ret = cached;
    struct netroute *r = &ret->row.route;
    struct nlattr *tb[RTA_MAX + 1];
    uint64_t u;
    if (!route_is_read(h) || nlmsg_parse(h, ROUTE_HEADER, tb, RTA_MAX, NULL) < 0)
        return false;
    const struct rtmsg *rt = nlmsg_data(h);
    if (!take_ip(tb[RTA_DST], &r->dst.ip))
        r->dst.ip.family = rt->rtm_family == AF_INET ? 4 : 6;
    r->dst.len = rt->rtm_dst_len;
    r->proto = rt->rtm_protocol;
    r->tos = rt->rtm_tos;
    r->type = rt->rtm_type != RTN_UNICAST ? rt->rtm_type : 0;
    r->nexthop = take_uint(tb[RTA_NH_ID], 4, &u) ? (uint32_t)u : 0;
    if ((rt->rtm_flags & RTM_F_CLONED) || r->dst.len > ip_bits(&r->dst.ip) ||
        !take_way(tb, rt, ret))
        return false;
    if (take_ip(tb[RTA_SRC], &r->from.ip) && rt->rtm_src_len <= ip_bits(&r->from.ip))
        r->from.len = rt->rtm_src_len;
    r->table = take_uint(tb[RTA_TABLE], 4, &u) ? (uint32_t)u : rt->rtm_table;
    r->metric = take_uint(tb[RTA_PRIORITY], 4, &u) ? (uint32_t)u : 0;
    if (take_uint(tb[RTA_PREF], 1, &u))
        r->preference = (int8_t)((u == ICMPV6_ROUTER_PREF_HIGH) - (u == ICMPV6_ROUTER_PREF_LOW));
    r->expires_s = take_expiry(tb[RTA_CACHEINFO]);
    (void)take_ip(tb[RTA_PREFSRC], &r->src);
    if (is_implied(r) ||
        (r->type != 0 && (ret->row.index == LOOPBACK_INDEX || r->proto == NET_PROTO)))
        return false;
    if (r->proto != NET_PROTO)
        r->immovable |= !message_save(h, ROUTE_HEADER, not_kept(r), &r->message);
    return true;
}

/* Of IPv4 routes in one place the kernel uses the first. A route can only be added in front or at
 * the end, so the leading ones of a link are added in front, last one first. */
static void route_push(struct cached_route *row, struct row_list *ret)
{
    const struct cached_route *last = ret->n > 0 ? (struct cached_route *)ret->v + ret->n - 1
                                                 : NULL;
    struct netroute *r = &row->row.route;
    if (last != NULL && netroute_same_place(&last->row.route, r) && last->row.route.tos == r->tos) {
        int32_t before = last->row.route.order;
        bool leads = r->dst.ip.family == 4 && before <= 0 && last->row.index == row->row.index;
        r->order = leads ? before - 1 : (before > 0 ? before : 0) + 1;
    }
    row_list_push(ret, row, sizeof(*row));
}

/* Each hop of an IPv6 multipath route is a route of its own in the kernel, which merges any two in
 * one place. So each of another program's is a row of its own. */
static void route_listed(const struct kernel_cache *c, struct nlmsghdr *h, struct row_list *ret)
{
    struct cached_route row = {0};
    struct netroute *r = &row.row.route;
    struct listed_hop hop;
    (void)c;
    if (h->nlmsg_type != RTM_NEWROUTE || !route_decode(h, &row))
        return;
    const struct nlattr *hops = nlmsg_find_attr(h, ROUTE_HEADER, RTA_MULTIPATH);
    if (hops == NULL || r->dst.ip.family != 6 || r->proto == NET_PROTO || r->nexthop != 0) {
        route_push(&row, ret);
        return;
    }
    r->more_n = 0;
    memset(r->more, 0, sizeof(r->more));
    for (size_t at = 0; hop_each(hops, &at, &hop);) {
        take_first_hop(&hop, &row);
        r->immovable = !message_save(h, ROUTE_HEADER, not_kept(r) | ATTRIBUTE_BIT(RTA_MULTIPATH),
                           &r->message) ||
                       !message_keep(&r->message, RTA_MULTIPATH, hop.bytes, hop.head.rtnh_len);
        route_push(&row, ret);
    }
}

/* The kernel filters by one protocol at a time. */
static int routes_dump(struct kernel_nl *k, uint8_t family, struct err *e)
{
    int r = 0;
    for (size_t i = 0; i < ARRAY_LEN(route_protocols) && r == 0; i++) {
        if (family == AF_INET &&
            (route_protocols[i] == RTPROT_RA || route_protocols[i] == NET_PROTO_INTERIM))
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
    const struct cached_route *a = x, *b = y;
    int c = ip_cmp(&a->row.route.via, &b->row.route.via);
    c = c != 0 ? c : CMP(a->row.route.proto, b->row.route.proto);
    return c != 0 ? c : memcmp(a->more_index, b->more_index, sizeof(a->more_index));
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
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, NET_PROTO, 8, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, NET_PROTO_INTERIM, 7, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, RTPROT_BOOT, 6, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, RTPROT_STATIC, 5, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, RTPROT_RA, 4, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, RTPROT_DHCP, 3, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, RTPROT_KERNEL, 0, 3),
    WAKE_LOAD(BPF_B, rtmsg, rtm_type),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, RTN_UNICAST, 0, 1),
    WAKE_UP,
};

static bool route_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    struct cached_route row = {0};
    bool is_row = route_is_read(h) &&
                  (((struct rtmsg *)nlmsg_data(h))->rtm_protocol != RTPROT_KERNEL ||
                      route_decode(h, &row));
    c->dirty[ROW_ROUTE] |= is_row;
    return is_row;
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
    uint16_t beside = netroute_is_hosts(t) ? NLM_F_APPEND
                      : t->replaces        ? NLM_F_REPLACE
                                           : NLM_F_EXCL;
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
    if (t->expires_s != 0 && add)
        nla_put_u32(m, RTA_EXPIRES, t->expires_s);
    if (add) /* the MTU and the like, of a route that this one repeats */
        message_replay(m, &t->message, ROUTE_HEADER, ~ATTRIBUTE_BIT(RTA_METRICS));
    return m;
}

/* Gives the hops of a request the route's links. false: one is gone, or the hops do not match. */
static bool replace_hop_links(struct nlattr *hops, const struct netroute *t)
{
    struct listed_hop h;
    size_t n = 0;
    for (size_t at = 0; hop_each(hops, &at, &h); n++) {
        const struct nethop to = n <= t->more_n ? netroute_hop(t, n) : (struct nethop){0};
        h.head.rtnh_ifindex = (int)link_index(to.link);
        h.head.rtnh_flags = to.onlink ? RTNH_F_ONLINK : 0;
        if (h.head.rtnh_ifindex == 0)
            return false;
        memcpy((void *)(uintptr_t)h.bytes, &h.head, sizeof(h.head));
    }
    return n == t->more_n + 1U;
}

/* The kernel's own message on the route's links; NULL: one of them is gone. An IPv4 route that was
 * the first in its place is prepended, and so stays the one in use. */
static struct nl_msg *replay(const struct netroute *t, uint32_t index, bool add)
{
    uint16_t place = t->order <= 0 && t->dst.ip.family == 4 ? 0 : NLM_F_APPEND;
    struct nl_msg *m = add ? message_new(RTM_NEWROUTE, NLM_F_CREATE | place)
                           : message_new(RTM_DELROUTE, 0);
    bool multipath = message_find(&t->message, ROUTE_HEADER, RTA_MULTIPATH) != NULL;
    struct rtmsg rt;
    memcpy(&rt, t->message.b, sizeof(rt));
    rt.rtm_flags = t->onlink && t->nexthop == 0 && !multipath ? RTNH_F_ONLINK : 0;
    nlmsg_append(m, &rt, sizeof(rt), NLMSG_ALIGNTO);
    /* A DHCP server may have changed the router since the message was read. */
    bool has_router = t->via.family == 4 && t->dst.ip.family == 4 && !multipath && t->nexthop == 0;
    message_replay(m, &t->message, ROUTE_HEADER, has_router ? ATTRIBUTE_BIT(RTA_GATEWAY) : 0);
    if (has_router)
        put_ip(m, RTA_GATEWAY, RTA_GATEWAY, &t->via);
    if (!multipath && t->nexthop == 0)
        nla_put_u32(m, RTA_OIF, index);
    if (t->src.family != 0 && add)
        put_ip(m, RTA_PREFSRC, RTA_PREFSRC, &t->src);
    if (t->expires_s != 0 && add)
        nla_put_u32(m, RTA_EXPIRES, message_lifetime(&t->message, t->expires_s));
    if (!multipath ||
        replace_hop_links(nlmsg_find_attr(nlmsg_hdr(m), ROUTE_HEADER, RTA_MULTIPATH), t))
        return m;
    nlmsg_free(m);
    return NULL;
}

/* A route through a nexthop object has moved with that already. */
static int route_replay(struct kernel_nl *k, const struct kop *op, uint32_t index, size_t i,
    struct kop_result *results, struct err *e)
{
    static const int exists[REQUEST_TOLERATED] = {EEXIST};
    const struct netroute *t = &op->route;
    struct nl_msg *m = index != 0 ? replay(t, index, kop_adds(op)) : NULL;
    if (m == NULL && kop_adds(op))
        kop_result_set(&results[i], ENODEV, "");
    if (m == NULL)
        return 0;
    const int *tolerated = !kop_adds(op) ? row_is_gone : t->nexthop != 0 ? exists : NULL;
    return request_add(k, m, i, tolerated, results, e);
}

/* A route through several routers is deleted as a whole: without naming them. */
static int route_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    static const int exists[REQUEST_TOLERATED] = {EEXIST};
    struct netroute route = op->route;
    const struct netroute *t = &route;
    bool add = op->type == KOP_ROUTE_ADD, interim = add && netroute_is_advertised(t);
    uint32_t index = link_index(t->link);
    if (interim) /* also when a plan is undone: a plain copy would block the next advertisement */
        advertised_make_interim(&route);
    if (t->message.n >= ROUTE_HEADER && netroute_is_hosts(t))
        return route_replay(k, op, index, i, results, e);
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
    return request_add(k, m, i, interim ? exists : add ? NULL : row_is_gone, results, e);
}

static bool route_matches(const void *have, const void *want)
{
    return netroute_same_hops(have, want);
}

static int route_after(
    struct kernel_nl *k, const struct kop *ops, size_t n, struct kop_result *results, struct err *e)
{
    if (!kop_adds(ops))
        return rows_confirm_deleted(k, ops, n, results, e);
    return rows_forgive_present(
        k, ops, n, route_matches, "another route to this destination has this metric", results, e);
}

const struct row_nl row_route_nl = {
    .bytes = sizeof(struct cached_route),
    .list = route_list,
    .decode = route_decode,
    .decode_many = route_listed,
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
