/* kernel_nl_subnets.c: see kernel/subnet_order.h. */
#include "netcfg/kernel/subnet_order.h"

#include <stdlib.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_row.h"

struct connected_route {
    struct prefix subnet;
    struct ip source;
    uint32_t index;
};

/* A route with a metric is a row, which keeps its own rank (rows/row_route_nl.c). */
static void note_route(void *ctx, struct nlmsghdr *h)
{
    struct connected_routes *l = ctx;
    struct nlattr *tb[RTA_MAX + 1];
    struct connected_route r = {0};
    uint64_t index;
    if (h->nlmsg_type != RTM_NEWROUTE ||
        nlmsg_parse(h, sizeof(struct rtmsg), tb, RTA_MAX, NULL) < 0)
        return;
    const struct rtmsg *rt = nlmsg_data(h);
    if (rt->rtm_protocol != RTPROT_KERNEL || rt->rtm_table != RT_TABLE_MAIN ||
        rt->rtm_scope != RT_SCOPE_LINK || tb[RTA_PRIORITY] != NULL ||
        !take_ip(tb[RTA_DST], &r.subnet.ip) || !take_ip(tb[RTA_PREFSRC], &r.source) ||
        !take_uint(tb[RTA_OIF], 4, &index))
        return;
    r.subnet.len = rt->rtm_dst_len;
    r.index = (uint32_t)index;
    VEC_PUSH(l, r);
}

/* An incomplete list would give a wrong order, so it is left empty. */
static void routes_read(struct kernel_nl *k, struct connected_routes *ret)
{
    struct nl_msg *m = message_new(RTM_GETROUTE, 0);
    struct rtmsg rt = {
        .rtm_family = AF_INET, .rtm_table = RT_TABLE_MAIN, .rtm_protocol = RTPROT_KERNEL};
    nlmsg_append(m, &rt, sizeof(rt), NLMSG_ALIGNTO);
    if (dump_ask(k, m, note_route, ret, NULL) < 0)
        ret->n = 0;
}

static bool shares_subnet(const struct kernel_nl *k, const struct netaddr *a)
{
    const struct addr_row *rows = k->cache.rows[ROW_ADDR].v;
    uint32_t first = 0;
    for (size_t i = 0; i < k->cache.rows[ROW_ADDR].n; i++) {
        if (rows[i].addr.prefix.len != a->prefix.len ||
            !prefix_contains(&a->prefix, &rows[i].addr.prefix.ip))
            continue;
        if (first != 0 && first != rows[i].index)
            return true;
        first = rows[i].index;
    }
    return false;
}

void subnets_save(
    struct kernel *rtnl, const struct kop *ops, size_t n, struct connected_routes *ret)
{
    struct kernel_nl *k = (struct kernel_nl *)rtnl;
    *ret = (struct connected_routes){0};
    for (const struct kop *op = ops; op < ARRAY_END(ops, n); op++)
        if (op->type == KOP_LINK_RENAME ||
            (op->type == KOP_ADDR_ADD && op->addr.prefix.ip.family == 4 &&
                shares_subnet(k, &op->addr))) {
            routes_read(k, ret);
            return;
        }
}

/* Whether the route is new, and the only one with its source address was the first. */
static bool inherits_first_place(
    const struct connected_routes *before, const struct connected_route *r)
{
    size_t rank = 0;
    for (const struct connected_route *old = before->v; old < VEC_END(before); old++) {
        if (prefix_cmp(&old->subnet, &r->subnet) != 0)
            continue;
        if (old->index == r->index || (ip_cmp(&old->source, &r->source) == 0) != (rank == 0))
            return false;
        rank++;
    }
    return rank > 1;
}

static const struct connected_route *first_route(
    const struct connected_routes *l, const struct prefix *subnet)
{
    for (const struct connected_route *r = l->v; r < VEC_END(l); r++)
        if (prefix_cmp(&r->subnet, subnet) == 0)
            return r;
    return NULL;
}

/* Whether the route was the first and no longer is, as after its link was down. */
static bool lost_first_place(const struct connected_routes *before,
    const struct connected_routes *now, const struct connected_route *r)
{
    const struct connected_route *old = first_route(before, &r->subnet);
    return old != NULL && old->index == r->index && ip_cmp(&old->source, &r->source) == 0 &&
           first_route(now, &r->subnet) != r;
}

/* Equal to the kernel's own route, so that it is deleted with its address. */
static struct nl_msg *route_message(const struct connected_route *r, uint16_t type, uint16_t flags)
{
    struct nl_msg *m = message_new(type, flags);
    struct rtmsg rt = {.rtm_family = AF_INET,
        .rtm_dst_len = r->subnet.len,
        .rtm_table = RT_TABLE_MAIN,
        .rtm_protocol = RTPROT_KERNEL,
        .rtm_scope = RT_SCOPE_LINK,
        .rtm_type = RTN_UNICAST};
    nlmsg_append(m, &rt, sizeof(rt), NLMSG_ALIGNTO);
    put_ip(m, RTA_DST, RTA_DST, &r->subnet.ip);
    put_ip(m, RTA_PREFSRC, RTA_PREFSRC, &r->source);
    nla_put_u32(m, RTA_OIF, r->index);
    return m;
}

/* Both requests are in one datagram, so a crash cannot leave the route deleted. */
static int prepend(struct kernel_nl *k, const struct connected_route *route, struct err *e)
{
    struct kop_result ignored = {0}; /* they fail only if the address has gone meanwhile */
    int r = request_room(k, 2, e);
    if (r == 0)
        r = request_add(k, route_message(route, RTM_DELROUTE, 0), 0, NULL, &ignored, e);
    if (r == 0)
        r = request_add(k, route_message(route, RTM_NEWROUTE, NLM_F_CREATE), 0, NULL, &ignored, e);
    if (r == 0)
        r = request_flush(k, e);
    if (r != 0)
        requests_discard(k);
    return r;
}

int subnets_restore(struct kernel *rtnl, const struct connected_routes *before, struct err *e)
{
    struct kernel_nl *k = (struct kernel_nl *)rtnl;
    struct connected_routes now = {0};
    int r = 0;
    if (before->n > 0)
        routes_read(k, &now);
    for (size_t i = 0; r == 0 && i < now.n; i++)
        if (inherits_first_place(before, &now.v[i]) || lost_first_place(before, &now, &now.v[i]))
            r = prepend(k, &now.v[i], e);
    free(now.v);
    return r;
}
