/* row_traffic_nl.c: traffic control over rtnetlink.
 *
 * A limit is a root qdisc of kind tbf with kar's handle, and the other root qdiscs have the handles
 * after it. Every other role is a filter on the link's clsact qdisc, with a priority of its own. */
#include <arpa/inet.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/pkt_cls.h>
#include <linux/pkt_sched.h>
#include <linux/tc_act/tc_mirred.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_row.h"

#define HANDLE 0x6b610000U /* "ka" */
#define FILTER_ROLES (~(1U << TRAFFIC_LIMIT | 1U << TRAFFIC_QDISC | TRAFFIC_FOREIGN_ROLES))
#define INGRESS TC_H_MAKE(TC_H_CLSACT, TC_H_MIN_INGRESS)
#define EGRESS TC_H_MAKE(TC_H_CLSACT, TC_H_MIN_EGRESS)

enum {
    /* The bucket covers a timer that is late by 20 ms, and holds a frame of any MTU. */
    BURSTS_PER_S = 50,
    BURST_BYTES_MIN = 72 << 10,
    /* The queue holds 50 ms, and at least two GSO frames. */
    QUEUES_PER_S = 20,
    QUEUE_BYTES_MIN = 144 << 10,
    BYTES_MAX = 1 << 30,
};

struct cached_traffic {
    struct traffic_row row;
    uint32_t target_index;
};

static bool is_filter(enum traffic_role role)
{
    return FILTER_ROLES >> role & 1;
}

/* The kernel replaces a qdisc by one of another kind only under another handle. */
static uint32_t handle_of(const struct nettraffic *t)
{
    return t->role == TRAFFIC_LIMIT ? HANDLE : HANDLE + ((1 + (uint32_t)t->qdisc) << 16);
}

static uint32_t parent_of(enum traffic_role role)
{
    return role == TRAFFIC_MIRROR_IN || role == TRAFFIC_REDIRECT ? INGRESS : EGRESS;
}

struct gate {
    struct sock_filter code[6];
};
enum { GATE_MARK_AT = 3 };

/* Passes ARP, and any frame that has the mark. */
static struct gate gate_of(uint32_t mark)
{
    return (struct gate){{
        BPF_STMT(BPF_LD | BPF_H | BPF_ABS, offsetof(struct ethhdr, h_proto)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_ARP, 2, 0),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (uint32_t)(SKF_AD_OFF + SKF_AD_MARK)),
        [GATE_MARK_AT] = BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, mark, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, (uint32_t)TC_ACT_UNSPEC),
        BPF_STMT(BPF_RET | BPF_K, TC_ACT_SHOT),
    }};
}

/* --- reading ---------------------------------------------------------------------------------- */

static struct nlattr *member(const struct nlattr *a, int type)
{
    return a != NULL ? nla_find(nla_data(a), nla_len(a), type) : NULL;
}

static bool take_struct(const struct nlattr *a, void *ret, size_t bytes)
{
    if (a == NULL || (size_t)nla_len(a) < bytes)
        return false;
    memcpy(ret, nla_data(a), bytes);
    return true;
}

static bool is_of_kind(struct nlmsghdr *h, const char *kind)
{
    const struct nlattr *a = nlmsg_find_attr(h, sizeof(struct tcmsg), TCA_KIND);
    return a != NULL && nla_memcmp(a, kind, strlen(kind) + 1) == 0;
}

static bool is_clsact(struct nlmsghdr *h)
{
    return (h->nlmsg_type == RTM_NEWQDISC || h->nlmsg_type == RTM_DELQDISC) &&
           nlmsg_valid_hdr(h, sizeof(struct tcmsg)) && is_of_kind(h, "clsact");
}

static bool decode_limit(const struct nlattr *options, struct nettraffic *ret)
{
    struct tc_tbf_qopt tbf;
    if (!take_struct(member(options, TCA_TBF_PARMS), &tbf, sizeof(tbf)))
        return false;
    if (!take_uint(member(options, TCA_TBF_RATE64), 8, &ret->rate))
        ret->rate = tbf.rate.rate;
    return ret->rate <= INT64_MAX;
}

/* kar replaces another program's root qdisc only if that is one of these, or of its own kinds. */
static bool merely_queues(struct nlmsghdr *h)
{
    static const char *const kinds[] = {"mq", "pfifo", "bfifo", "sfq", "codel", "fq_pie"};
    for (size_t i = 0; i < ARRAY_LEN(kinds); i++)
        if (is_of_kind(h, kinds[i]))
            return true;
    return false;
}

static bool decode_qdisc(struct nlmsghdr *h, const struct tcmsg *tc, struct nettraffic *ret)
{
    ret->role = TRAFFIC_QDISC;
    for (ret->qdisc = 0; ret->qdisc < QDISCS; ret->qdisc++)
        if (is_of_kind(h, qdisc_name(ret->qdisc)))
            return tc->tcm_handle == handle_of(ret);
    ret->qdisc = 0;
    ret->role = is_of_kind(h, "ingress") ? TRAFFIC_FOREIGN_INGRESS : TRAFFIC_FOREIGN_ROOT;
    return ret->role == TRAFFIC_FOREIGN_INGRESS ||
           (tc->tcm_parent == TC_H_ROOT && tc->tcm_handle != 0 && !merely_queues(h));
}

/* A u32 filter is listed as several messages, of which one has the action. */
static bool decode_mirred(const struct nlattr *options, struct cached_traffic *ret)
{
    const struct nlattr *action = member(member(options, TCA_U32_ACT), 1);
    struct tc_mirred mirred;
    if (!take_struct(
            member(member(action, TCA_ACT_OPTIONS), TCA_MIRRED_PARMS), &mirred, sizeof(mirred)))
        return false;
    ret->target_index = mirred.ifindex;
    return true;
}

static bool decode_gate(const struct nlattr *options, struct nettraffic *ret)
{
    struct gate is;
    if (!take_struct(member(options, TCA_BPF_OPS), &is, sizeof(is)))
        return false;
    ret->mark = is.code[GATE_MARK_AT].k;
    const struct gate wanted = gate_of(ret->mark);
    return memcmp(&is, &wanted, sizeof(is)) == 0;
}

static bool traffic_decode(struct nlmsghdr *h, void *cached)
{
    struct cached_traffic *ret = cached;
    if (!nlmsg_valid_hdr(h, sizeof(struct tcmsg)))
        return false;
    const struct tcmsg *tc = nlmsg_data(h);
    const struct nlattr *options = nlmsg_find_attr(h, sizeof(*tc), TCA_OPTIONS);
    uint32_t role = (tc->tcm_info >> 16) - TRAFFIC_FIRST_PRIORITY;
    ret->row.index = (uint32_t)tc->tcm_ifindex;
    if (h->nlmsg_type == RTM_NEWQDISC || h->nlmsg_type == RTM_DELQDISC)
        return tc->tcm_handle == HANDLE
                   ? is_of_kind(h, "tbf") && decode_limit(options, &ret->row.traffic)
                   : decode_qdisc(h, tc, &ret->row.traffic);
    if ((h->nlmsg_type != RTM_NEWTFILTER && h->nlmsg_type != RTM_DELTFILTER) ||
        role >= TRAFFIC_ROLES || !is_filter(role) || tc->tcm_parent != parent_of(role))
        return false;
    ret->row.traffic.role = role;
    if (h->nlmsg_type == RTM_DELTFILTER)
        return true;
    return role == TRAFFIC_GATE ? decode_gate(options, &ret->row.traffic)
                                : decode_mirred(options, ret);
}

static void traffic_decode_many(
    const struct kernel_cache *c, struct nlmsghdr *h, struct row_list *ret)
{
    struct cached_traffic row = {0};
    (void)c;
    if (traffic_decode(h, &row))
        row_list_push(ret, &row, sizeof(row));
}

static void traffic_name(const struct kernel_cache *c, const void *cached,
    const struct link_set *of, struct netstate *ret)
{
    const struct cached_traffic *from = cached;
    struct nettraffic t = from->row.traffic;
    if (!link_set_covers(of, from->row.index) || !kernel_cache_name(c, from->row.index, t.link))
        return;
    (void)kernel_cache_name(c, from->target_index, t.target);
    VEC_PUSH(&ret->traffics, t);
}

static struct nl_msg *tc_message(
    uint16_t type, uint16_t flags, uint32_t index, uint32_t parent, uint32_t handle, uint32_t info)
{
    struct nl_msg *m = message_new(type, flags);
    struct tcmsg tc = {
        .tcm_ifindex = (int)index, .tcm_parent = parent, .tcm_handle = handle, .tcm_info = info};
    nlmsg_append(m, &tc, sizeof(tc), NLMSG_ALIGNTO);
    return m;
}

struct qdiscs {
    struct kernel_cache *cache;
    uint32_t of;
    struct link_set with_filters;
};

static void take_qdisc(void *ctx, struct nlmsghdr *h)
{
    struct qdiscs *q = ctx;
    if (q->of != 0 && message_link_index(h) != q->of)
        return;
    if (is_clsact(h))
        link_set_add(&q->with_filters, message_link_index(h));
    kernel_cache_dumped(q->cache, ROW_TRAFFIC, h);
}

/* The kernel lists filters only for one link and direction at a time. */
static int traffic_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    struct qdiscs q = {.cache = &k->cache, .of = of};
    int r = dump_ask(k, tc_message(RTM_GETQDISC, 0, of, 0, 0, 0), take_qdisc, &q, e);
    if (r == -ERR_KERNEL && q.with_filters.n == 0)
        return 0; /* a kernel without traffic control */
    for (size_t i = 0; r == 0 && i < 2 * q.with_filters.n; i++)
        r = rows_ask(k, ROW_TRAFFIC, 0,
            tc_message(RTM_GETTFILTER, 0, q.with_filters.v[i / 2], i % 2 ? EGRESS : INGRESS, 0, 0),
            e);
    free(q.with_filters.v);
    return r;
}

/* Forgets the cached rows of a link whose role is in `roles`. Returns whether there were any. */
static bool forget(struct kernel_cache *c, uint32_t index, unsigned roles)
{
    struct row_list *l = &c->rows[ROW_TRAFFIC];
    struct cached_traffic *v = l->v;
    size_t n = l->n;
    for (size_t i = n; i-- > 0;)
        if (v[i].row.index == index && roles & 1U << v[i].row.traffic.role)
            v[i] = v[--l->n];
    return l->n != n;
}

static bool is_cached(const struct kernel_cache *c, const struct cached_traffic *row)
{
    const struct cached_traffic *v = c->rows[ROW_TRAFFIC].v;
    for (size_t i = 0; i < c->rows[ROW_TRAFFIC].n; i++)
        if (v[i].row.index == row->row.index && v[i].target_index == row->target_index &&
            row_same(ROW_TRAFFIC, &v[i].row.traffic, &row->row.traffic))
            return true;
    return false;
}

/* Filters are deleted with their qdisc, and all those of a direction by a priority of 0. Neither
 * is announced for each filter. */
static bool traffic_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    struct cached_traffic row = {0};
    if (!nlmsg_valid_hdr(h, sizeof(struct tcmsg)))
        return false;
    const struct tcmsg *tc = nlmsg_data(h);
    uint32_t index = (uint32_t)tc->tcm_ifindex;
    if (is_clsact(h))
        return h->nlmsg_type == RTM_DELQDISC && forget(c, index, FILTER_ROLES);
    if (h->nlmsg_type == RTM_DELTFILTER && tc->tcm_info >> 16 == 0) {
        bool any = forget(c, index, FILTER_ROLES);
        kernel_cache_again(c, ROW_TRAFFIC, any ? index : 0);
        return any;
    }
    if (!traffic_decode(h, &row))
        return false;
    if (h->nlmsg_type == RTM_DELQDISC || h->nlmsg_type == RTM_DELTFILTER)
        return forget(c, index, 1U << row.row.traffic.role);
    if (is_cached(c, &row))
        return false;
    (void)forget(c, index, 1U << row.row.traffic.role);
    row_list_push(&c->rows[ROW_TRAFFIC], &row, sizeof(row));
    return true;
}

/* --- changing --------------------------------------------------------------------------------- */

static uint32_t bytes_within(uint64_t bytes, uint32_t least)
{
    return bytes < least ? least : bytes > BYTES_MAX ? BYTES_MAX : (uint32_t)bytes;
}

/* tbf counts the headers of every segment of a GSO frame. */
static struct nl_msg *limit_message(uint32_t index, uint64_t rate)
{
    struct nl_msg *m = tc_message(
        RTM_NEWQDISC, NLM_F_CREATE | NLM_F_REPLACE, index, TC_H_ROOT, HANDLE, 0);
    struct tc_tbf_qopt tbf = {.limit = bytes_within(rate / QUEUES_PER_S, QUEUE_BYTES_MIN),
        .rate = {.linklayer = TC_LINKLAYER_ETHERNET,
            .rate = rate < UINT32_MAX ? (uint32_t)rate : UINT32_MAX}};
    nla_put_string(m, TCA_KIND, "tbf");
    struct nlattr *options = nla_nest_start(m, TCA_OPTIONS);
    nla_put(m, TCA_TBF_PARMS, sizeof(tbf), &tbf);
    nla_put_u32(m, TCA_TBF_BURST, bytes_within(rate / BURSTS_PER_S, BURST_BYTES_MIN));
    if (rate >= UINT32_MAX)
        nla_put_u64(m, TCA_TBF_RATE64, rate);
    nla_nest_end(m, options);
    return m;
}

static struct nl_msg *qdisc_message(uint32_t index, const struct nettraffic *t)
{
    struct nl_msg *m = tc_message(
        RTM_NEWQDISC, NLM_F_CREATE | NLM_F_REPLACE, index, TC_H_ROOT, handle_of(t), 0);
    nla_put_string(m, TCA_KIND, qdisc_name(t->qdisc));
    return m;
}

/* Without NLM_F_EXCL: it succeeds if the link has a clsact qdisc, and fails for one of kind
 * ingress. */
static struct nl_msg *clsact_message(uint16_t type, uint32_t index)
{
    struct nl_msg *m = tc_message(type, type == RTM_NEWQDISC ? NLM_F_CREATE : 0, index, TC_H_CLSACT,
        TC_H_MAKE(TC_H_CLSACT, 0), 0);
    nla_put_string(m, TCA_KIND, "clsact");
    return m;
}

static struct nl_msg *filter_message(uint16_t type, uint32_t index, enum traffic_role role)
{
    return tc_message(type, type == RTM_NEWTFILTER ? NLM_F_CREATE | NLM_F_EXCL : 0, index,
        parent_of(role), 0, (TRAFFIC_FIRST_PRIORITY + role) << 16 | htons(ETH_P_ALL));
}

/* A u32 selector without keys matches every frame; matchall is a kernel option. After a mirror the
 * next filter runs. */
static struct nl_msg *mirred_message(uint32_t index, enum traffic_role role, uint32_t target)
{
    struct nl_msg *m = filter_message(RTM_NEWTFILTER, index, role);
    const struct tc_u32_sel all = {.flags = TC_U32_TERMINAL};
    const struct tc_mirred mirred = {.ifindex = target,
        .action = role == TRAFFIC_REDIRECT ? TC_ACT_STOLEN : TC_ACT_UNSPEC,
        .eaction = role == TRAFFIC_REDIRECT ? TCA_EGRESS_REDIR : TCA_EGRESS_MIRROR};
    nla_put_string(m, TCA_KIND, "u32");
    struct nlattr *options = nla_nest_start(m, TCA_OPTIONS);
    nla_put(m, TCA_U32_SEL, sizeof(all), &all);
    struct nlattr *actions = nla_nest_start(m, TCA_U32_ACT), *first = nla_nest_start(m, 1);
    nla_put_string(m, TCA_ACT_KIND, "mirred");
    struct nlattr *parameters = nla_nest_start(m, TCA_ACT_OPTIONS);
    nla_put(m, TCA_MIRRED_PARMS, sizeof(mirred), &mirred);
    nla_nest_end(m, parameters);
    nla_nest_end(m, first);
    nla_nest_end(m, actions);
    nla_nest_end(m, options);
    return m;
}

/* Classic BPF, which needs no bpf(2) and no action module. */
static struct nl_msg *gate_message(uint32_t index, uint32_t mark)
{
    struct nl_msg *m = filter_message(RTM_NEWTFILTER, index, TRAFFIC_GATE);
    const struct gate gate = gate_of(mark);
    nla_put_string(m, TCA_KIND, "bpf");
    struct nlattr *options = nla_nest_start(m, TCA_OPTIONS);
    nla_put_u16(m, TCA_BPF_OPS_LEN, ARRAY_LEN(gate.code));
    nla_put(m, TCA_BPF_OPS, sizeof(gate), &gate);
    nla_put_u32(m, TCA_BPF_FLAGS, TCA_BPF_FLAG_ACT_DIRECT);
    nla_nest_end(m, options);
    return m;
}

static int traffic_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    static const int gone[REQUEST_TOLERATED] = {ENODEV, ENOENT, EINVAL};
    const struct nettraffic *t = &op->traffic;
    uint32_t index = row_link_index(op, &results[i]);
    if (index == 0)
        return 0;
    if (t->role == TRAFFIC_LIMIT && kop_adds(op))
        return request_add(k, limit_message(index, t->rate), i, NULL, results, e);
    if (t->role == TRAFFIC_QDISC && kop_adds(op))
        return request_add(k, qdisc_message(index, t), i, NULL, results, e);
    if (!is_filter(t->role))
        return request_add(
            k, tc_message(RTM_DELQDISC, 0, index, TC_H_ROOT, handle_of(t), 0), i, gone, results, e);
    int r = request_add(k, filter_message(RTM_DELTFILTER, index, t->role), i, gone, results, e);
    if (r != 0 || !kop_adds(op))
        return r;
    uint32_t target = t->target[0] != '\0' ? link_index(t->target) : 0;
    if (target == 0 && t->role != TRAFFIC_GATE) {
        kop_result_no_device(&results[i], t->target);
        return 0;
    }
    r = request_add(k, clsact_message(RTM_NEWQDISC, index), i, NULL, results, e);
    if (r != 0)
        return r;
    struct nl_msg *filter = t->role == TRAFFIC_GATE ? gate_message(index, t->mark)
                                                    : mirred_message(index, t->role, target);
    return request_add(k, filter, i, NULL, results, e);
}

static void note_filter(void *ret_any, struct nlmsghdr *h)
{
    *(bool *)ret_any |= h->nlmsg_type == RTM_NEWTFILTER;
}

/* The clsact qdisc goes with its last filter. */
static int traffic_after(
    struct kernel_nl *k, const struct kop *ops, size_t n, struct kop_result *results, struct err *e)
{
    static const int gone[REQUEST_TOLERATED] = {ENODEV, ENOENT, EINVAL};
    int r = 0;
    for (size_t i = 0; i < n && r == 0 && !kop_adds(ops); i++) {
        uint32_t index = is_filter(ops[i].traffic.role) ? link_index(ops[i].row.link) : 0;
        bool used = index == 0;
        for (int side = 0; side < 2 && !used; side++)
            if (dump_ask(k, tc_message(RTM_GETTFILTER, 0, index, side ? EGRESS : INGRESS, 0, 0),
                    note_filter, &used, NULL) != 0)
                used = true;
        if (!used)
            r = request_add(k, clsact_message(RTM_DELQDISC, index), i, gone, results, e);
        if (r == 0)
            r = request_flush(k, e);
    }
    return r;
}

const struct row_nl row_traffic_nl = {
    .bytes = sizeof(struct cached_traffic),
    .list = traffic_list,
    .decode = traffic_decode,
    .decode_many = traffic_decode_many,
    .name = traffic_name,
    .groups = {RTNLGRP_TC},
    .added = RTM_NEWQDISC,
    .deleted = RTM_DELQDISC,
    .more_added = {RTM_NEWTFILTER},
    .event = traffic_event,
    .change = traffic_change,
    .after = traffic_after,
};
