/* row_rule_nl.c: policy rules over rtnetlink. */
#include <errno.h>
#include <linux/fib_rules.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_row.h"
#include "netcfg/rows/policy.h"

enum { RULE_HEADER = sizeof(struct fib_rule_hdr), PREFIX_BITS_MAX = 128 };

static bool has_other_attributes(struct nlmsghdr *h)
{
    const uint64_t known = ATTRIBUTE_BIT(FRA_SRC) | ATTRIBUTE_BIT(FRA_DST) |
                           ATTRIBUTE_BIT(FRA_IIFNAME) | ATTRIBUTE_BIT(FRA_OIFNAME) |
                           ATTRIBUTE_BIT(FRA_PRIORITY) | ATTRIBUTE_BIT(FRA_FWMARK) |
                           ATTRIBUTE_BIT(FRA_FWMASK) | ATTRIBUTE_BIT(FRA_TABLE) |
                           ATTRIBUTE_BIT(FRA_SUPPRESS_PREFIXLEN) | ATTRIBUTE_BIT(FRA_PROTOCOL) |
                           ATTRIBUTE_BIT(FRA_PAD);
    struct netmessage rest = {0};
    return !message_save(h, RULE_HEADER, known, &rest) || rest.n > RULE_HEADER;
}

static uint32_t number(const struct nlattr *a, size_t bytes, uint32_t otherwise)
{
    uint64_t u;
    return take_uint(a, bytes, &u) ? (uint32_t)u : otherwise;
}

static struct prefix prefix_of(const struct nlattr *a, uint8_t len)
{
    struct prefix p = {.len = len};
    return len > 0 && take_ip(a, &p.ip) && len <= ip_bits(&p.ip) ? p : (struct prefix){0};
}

static void take_name(const struct nlattr *a, char ret[IFNAME_BYTES])
{
    if (a != NULL && nla_len(a) > 0)
        nla_strlcpy(ret, a, IFNAME_BYTES);
}

static bool rule_decode(struct nlmsghdr *h, void *cached)
{
    struct netrule *x = &((struct rule_row *)cached)->rule;
    const struct fib_rule_hdr *rule = nlmsg_data(h);
    struct nlattr *tb[FRA_MAX + 1];
    if (nlmsg_parse(h, RULE_HEADER, tb, FRA_MAX, NULL) < 0 || tb[FRA_L3MDEV] != NULL ||
        (rule->family != AF_INET && rule->family != AF_INET6))
        return false;
    uint32_t suppress = number(tb[FRA_SUPPRESS_PREFIXLEN], 4, UINT32_MAX);
    *x = (struct netrule){.family = rule->family == AF_INET ? 4 : 6,
        .priority = number(tb[FRA_PRIORITY], 4, 0),
        .from = prefix_of(tb[FRA_SRC], rule->src_len),
        .to = prefix_of(tb[FRA_DST], rule->dst_len),
        .mark = number(tb[FRA_FWMARK], 4, 0),
        .mask = number(tb[FRA_FWMASK], 4, 0),
        .invert = (rule->flags & FIB_RULE_INVERT) != 0,
        .action = rule->action,
        .table = rule->action == FR_ACT_TO_TBL ? number(tb[FRA_TABLE], 4, rule->table) : 0,
        .suppress = suppress <= PREFIX_BITS_MAX ? (uint8_t)(suppress + 1) : 0,
        .has_more = rule->tos != 0 || has_other_attributes(h) ||
                    (rule->action != FR_ACT_TO_TBL && !discard_type_text(rule->action)),
        .proto = (uint8_t)number(tb[FRA_PROTOCOL], 1, 0)};
    take_name(tb[FRA_IIFNAME], x->iif);
    take_name(tb[FRA_OIFNAME], x->oif);
    return x->proto != RTPROT_KERNEL;
}

/* The kernel lists the rules in the order in which it tries them. */
static void rule_listed(const struct kernel_cache *c, struct nlmsghdr *h, struct row_list *ret)
{
    struct rule_row row = {0};
    (void)c;
    if (h->nlmsg_type != RTM_NEWRULE || !rule_decode(h, &row))
        return;
    row.rule.order = (uint32_t)ret->n;
    row_list_push(ret, &row, sizeof(row));
}

/* A kernel without policy routing refuses the list. */
static int rule_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    struct nl_msg *m = message_new(RTM_GETRULE, 0);
    struct fib_rule_hdr any = {0};
    (void)of;
    nlmsg_append(m, &any, sizeof(any), NLMSG_ALIGNTO);
    return rows_ask(k, ROW_RULE, 0, m, e) == -ERR_BUSY ? -ERR_BUSY : 0;
}

static void rule_name(const struct kernel_cache *c, const void *cached, const struct link_set *of,
    struct netstate *ret)
{
    (void)c;
    if (of == NULL)
        VEC_PUSH(&ret->rules, ((const struct rule_row *)cached)->rule);
}

static bool rule_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    bool is_row = rule_decode(h, &(struct rule_row){0});
    c->dirty[ROW_RULE] |= is_row;
    return is_row;
}

static void put_selectors(struct nl_msg *m, const struct netrule *x)
{
    if (x->from.len > 0)
        put_ip(m, FRA_SRC, FRA_SRC, &x->from.ip);
    if (x->to.len > 0)
        put_ip(m, FRA_DST, FRA_DST, &x->to.ip);
    if (x->iif[0])
        nla_put_string(m, FRA_IIFNAME, x->iif);
    if (x->oif[0])
        nla_put_string(m, FRA_OIFNAME, x->oif);
    if (x->mask != 0) {
        nla_put_u32(m, FRA_FWMARK, x->mark);
        nla_put_u32(m, FRA_FWMASK, x->mask);
    }
}

/* Without NLM_F_EXCL, with which the kernel refuses a rule that is only more general than an
 * existing one. A deletion may likewise hit a more specific rule, which the next plan adds again.
 */
static int rule_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    const struct netrule *x = &op->rule;
    struct nl_msg *m = kop_adds(op) ? message_new(RTM_NEWRULE, NLM_F_CREATE)
                                    : message_new(RTM_DELRULE, 0);
    struct fib_rule_hdr rule = {.family = x->family == 4 ? AF_INET : AF_INET6,
        .src_len = x->from.len,
        .dst_len = x->to.len,
        .action = x->action,
        .flags = x->invert ? FIB_RULE_INVERT : 0};
    nlmsg_append(m, &rule, sizeof(rule), NLMSG_ALIGNTO);
    put_selectors(m, x);
    nla_put_u32(m, FRA_PRIORITY, x->priority);
    nla_put_u32(m, FRA_TABLE, x->table);
    nla_put_u8(m, FRA_PROTOCOL, x->proto);
    if (x->suppress != 0)
        nla_put_u32(m, FRA_SUPPRESS_PREFIXLEN, x->suppress - 1U);
    k->cache.dirty[ROW_RULE] = true;
    return request_add(k, m, i, kop_adds(op) ? NULL : row_is_gone, results, e);
}

const struct row_nl row_rule_nl = {
    .bytes = sizeof(struct rule_row),
    .list = rule_list,
    .decode = rule_decode,
    .decode_many = rule_listed,
    .in_doubt = rows_never_in_doubt,
    .name = rule_name,
    .groups = {RTNLGRP_IPV4_RULE, RTNLGRP_IPV6_RULE},
    .groups_optional = true,
    .added = RTM_NEWRULE,
    .deleted = RTM_DELRULE,
    .event = rule_event,
    .change = rule_change,
};
