/* row_discard_nl.c: discarding routes over rtnetlink. */
#include <errno.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_row.h"
#include "netcfg/rows/policy.h"

static const uint8_t protocols[] = {NET_PROTO, RTPROT_BOOT, RTPROT_STATIC};

static bool discard_decode(struct nlmsghdr *h, void *cached)
{
    struct netdiscard *x = &((struct discard_row *)cached)->discard;
    const struct rtmsg *rt = nlmsg_data(h);
    struct nlattr *tb[RTA_MAX + 1];
    uint64_t u;
    if (nlmsg_parse(h, sizeof(*rt), tb, RTA_MAX, NULL) < 0 || !discard_type_text(rt->rtm_type) ||
        !memchr(protocols, rt->rtm_protocol, sizeof(protocols)) ||
        (rt->rtm_family != AF_INET && rt->rtm_family != AF_INET6) || rt->rtm_src_len != 0 ||
        rt->rtm_tos != 0 || row_unreachable_nl.decode(h, &(struct unreachable_row){0}))
        return false;
    if (!take_ip(tb[RTA_DST], &x->dst.ip))
        x->dst.ip.family = rt->rtm_family == AF_INET ? 4 : 6;
    x->dst.len = rt->rtm_dst_len;
    x->table = take_uint(tb[RTA_TABLE], 4, &u) ? (uint32_t)u : rt->rtm_table;
    x->metric = take_uint(tb[RTA_PRIORITY], 4, &u) ? (uint32_t)u : 0;
    x->type = rt->rtm_type;
    x->proto = rt->rtm_protocol;
    return x->dst.len <= ip_bits(&x->dst.ip);
}

static struct nl_msg *discard_message(uint16_t type, uint16_t flags, const struct netdiscard *x)
{
    struct nl_msg *m = message_new(type, flags);
    struct rtmsg rt = {.rtm_family = x->dst.ip.family == 4 ? AF_INET : AF_INET6,
        .rtm_dst_len = x->dst.len,
        .rtm_protocol = x->proto,
        .rtm_scope = type == RTM_DELROUTE ? RT_SCOPE_NOWHERE : RT_SCOPE_UNIVERSE,
        .rtm_type = x->type};
    nlmsg_append(m, &rt, sizeof(rt), NLMSG_ALIGNTO);
    return m;
}

static int discard_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    int r = 0;
    (void)of;
    const uint8_t last = k->features.has[KF_IPV6] ? 6 : 4;
    for (uint8_t family = 4; family <= last; family += 2) {
        for (size_t i = 0; r == 0 && i < ARRAY_LEN(protocols); i++) {
            const struct netdiscard filter = {.dst.ip.family = family, .proto = protocols[i]};
            r = rows_ask(k, ROW_DISCARD, 0, discard_message(RTM_GETROUTE, 0, &filter), e);
        }
    }
    return r;
}

static void discard_name(const struct kernel_cache *c, const void *cached,
    const struct link_set *of, struct netstate *ret)
{
    (void)c;
    if (of == NULL)
        VEC_PUSH(&ret->discards, ((const struct discard_row *)cached)->discard);
}

static const struct sock_filter wakes[] = {
    WAKE_LOAD(BPF_B, rtmsg, rtm_protocol),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, NET_PROTO, 2, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, RTPROT_BOOT, 1, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, RTPROT_STATIC, 0, 1),
    WAKE_UP,
};

/* A route that is replaced by one of another type gets no notification of its own. */
static bool discard_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    bool news = discard_decode(h, &(struct discard_row){0}) ||
                ((h->nlmsg_flags & NLM_F_REPLACE) && c->rows[ROW_DISCARD].n > 0);
    c->dirty[ROW_DISCARD] |= news;
    return news;
}

static int discard_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    const struct netdiscard *x = &op->discard;
    uint16_t how = NLM_F_CREATE | (x->replaces ? NLM_F_REPLACE : NLM_F_EXCL);
    struct nl_msg *m = kop_adds(op) ? discard_message(RTM_NEWROUTE, how, x)
                                    : discard_message(RTM_DELROUTE, 0, x);
    if (x->dst.len > 0)
        put_ip(m, RTA_DST, RTA_DST, &x->dst.ip);
    nla_put_u32(m, RTA_TABLE, x->table);
    nla_put_u32(m, RTA_PRIORITY, x->metric);
    k->cache.dirty[ROW_DISCARD] = true;
    return request_add(k, m, i, kop_adds(op) ? NULL : row_is_gone, results, e);
}

static bool discard_matches(const void *have, const void *want)
{
    return ((const struct netdiscard *)have)->type == ((const struct netdiscard *)want)->type;
}

static int discard_after(
    struct kernel_nl *k, const struct kop *ops, size_t n, struct kop_result *results, struct err *e)
{
    return rows_forgive_present(k, ops, n, discard_matches,
        "another route to this destination has this metric", results, e);
}

const struct row_nl row_discard_nl = {
    .bytes = sizeof(struct discard_row),
    .list = discard_list,
    .decode = discard_decode,
    .in_doubt = rows_never_in_doubt,
    .name = discard_name,
    .groups = {RTNLGRP_IPV4_ROUTE, RTNLGRP_IPV6_ROUTE},
    .added = RTM_NEWROUTE,
    .deleted = RTM_DELROUTE,
    .wakes = wakes,
    .wakes_n = ARRAY_LEN(wakes),
    .event = discard_event,
    .change = discard_change,
    .after = discard_after,
};
