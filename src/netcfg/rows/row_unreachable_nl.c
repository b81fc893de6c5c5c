/* row_unreachable_nl.c: the unreachable default routes of VRFs over rtnetlink. */
#include <errno.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_row.h"
#include "netcfg/state/vrf.h"

/* After all other routes: Documentation/networking/vrf.rst recommends this metric. */
static const uint32_t METRIC_LAST = 4278198272;

static bool unreachable_decode(struct nlmsghdr *h, void *cached)
{
    struct netunreachable *x = &((struct unreachable_row *)cached)->unreachable;
    const struct rtmsg *rt = nlmsg_data(h);
    uint64_t table, metric;
    if (!nlmsg_valid_hdr(h, sizeof(*rt)) || rt->rtm_protocol != NET_PROTO ||
        rt->rtm_type != RTN_UNREACHABLE || rt->rtm_dst_len != 0 ||
        (rt->rtm_family != AF_INET && rt->rtm_family != AF_INET6) ||
        !take_uint(nlmsg_find_attr(h, sizeof(*rt), RTA_TABLE), 4, &table) ||
        !take_uint(nlmsg_find_attr(h, sizeof(*rt), RTA_PRIORITY), 4, &metric))
        return false;
    *x = netunreachable_of(&(object_id){{0}}, rt->rtm_family == AF_INET ? 4 : 6, (uint32_t)table);
    return metric == METRIC_LAST;
}

static struct nl_msg *route_message(uint16_t type, uint16_t flags, unsigned family)
{
    struct nl_msg *m = message_new(type, flags);
    struct rtmsg rt = {.rtm_family = family == 4 ? AF_INET : AF_INET6,
        .rtm_protocol = NET_PROTO,
        .rtm_type = RTN_UNREACHABLE};
    nlmsg_append(m, &rt, sizeof(rt), NLMSG_ALIGNTO);
    return m;
}

static int unreachable_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    (void)of;
    int r = rows_ask(k, ROW_UNREACHABLE, 0, route_message(RTM_GETROUTE, 0, 4), e);
    return r == 0 && k->features.has[KF_IPV6]
               ? rows_ask(k, ROW_UNREACHABLE, 0, route_message(RTM_GETROUTE, 0, 6), e)
               : r;
}

static void unreachable_name(const struct kernel_cache *c, const void *cached,
    const struct link_set *of, struct netstate *ret)
{
    (void)c;
    if (of == NULL)
        VEC_PUSH(&ret->unreachables, ((const struct unreachable_row *)cached)->unreachable);
}

static const struct sock_filter wakes[] = {
    WAKE_LOAD(BPF_B, rtmsg, rtm_protocol),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, NET_PROTO, 0, 1),
    WAKE_UP,
};

static bool unreachable_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    struct unreachable_row row = {0};
    bool is_row = unreachable_decode(h, &row);
    c->dirty[ROW_UNREACHABLE] |= is_row;
    return is_row;
}

static int unreachable_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    const struct netunreachable *x = &op->unreachable;
    struct nl_msg *m = kop_adds(op)
                           ? route_message(RTM_NEWROUTE, NLM_F_CREATE | NLM_F_REPLACE, x->family)
                           : route_message(RTM_DELROUTE, 0, x->family);
    nla_put_u32(m, RTA_TABLE, x->table);
    nla_put_u32(m, RTA_PRIORITY, METRIC_LAST);
    k->cache.dirty[ROW_UNREACHABLE] = true;
    return request_add(k, m, i, kop_adds(op) ? NULL : row_is_gone, results, e);
}

const struct row_nl row_unreachable_nl = {
    .bytes = sizeof(struct unreachable_row),
    .list = unreachable_list,
    .decode = unreachable_decode,
    .in_doubt = rows_never_in_doubt,
    .name = unreachable_name,
    .groups = {RTNLGRP_IPV4_ROUTE, RTNLGRP_IPV6_ROUTE},
    .added = RTM_NEWROUTE,
    .deleted = RTM_DELROUTE,
    .wakes = wakes,
    .wakes_n = ARRAY_LEN(wakes),
    .event = unreachable_event,
    .change = unreachable_change,
};
