/* row_vrf_rule_nl.c: the policy rule for VRFs over rtnetlink.
 *
 * Rules of one preference are used in the order of their creation. So the kernel's rule for the
 * local table is added once more, behind ours, and its first copy is deleted. The host never lacks
 * that rule, and deleting ours leaves the list as it was. */
#include <errno.h>
#include <linux/fib_rules.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_row.h"

enum { RULE_HEADER = sizeof(struct fib_rule_hdr) };

struct census { /* of the rules with preference 0 */
    bool ours;
    unsigned local_before, local_after;
};

static uint64_t attribute(struct nlattr *const *tb, int type, size_t bytes)
{
    uint64_t u = 0;
    (void)take_uint(tb[type], bytes, &u);
    return u;
}

static void count_rule(void *ctx, struct nlmsghdr *h)
{
    struct census *c = ctx;
    struct nlattr *tb[FRA_MAX + 1];
    if (h->nlmsg_type != RTM_NEWRULE || nlmsg_parse(h, RULE_HEADER, tb, FRA_MAX, NULL) < 0 ||
        attribute(tb, FRA_PRIORITY, 4) != 0)
        return;
    uint64_t protocol = attribute(tb, FRA_PROTOCOL, 1);
    if (protocol == NET_PROTO && attribute(tb, FRA_L3MDEV, 1) != 0)
        c->ours = true;
    else if (protocol == RTPROT_KERNEL && attribute(tb, FRA_TABLE, 4) == RT_TABLE_LOCAL)
        ++*(c->ours ? &c->local_after : &c->local_before);
}

static struct nl_msg *rule_message(uint16_t type, uint16_t flags, unsigned family, uint8_t action)
{
    struct nl_msg *m = message_new(type, flags);
    struct fib_rule_hdr rule = {.family = family == 4 ? AF_INET : AF_INET6, .action = action};
    nlmsg_append(m, &rule, sizeof(rule), NLMSG_ALIGNTO);
    return m;
}

static int census_take(struct kernel_nl *k, unsigned family, struct census *ret, struct err *e)
{
    *ret = (struct census){0};
    return dump_ask(k, rule_message(RTM_GETRULE, 0, family, 0), count_rule, ret, e);
}

/* A kernel without policy routing refuses the list. */
static int vrf_rule_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    (void)of;
    for (uint8_t family = 4; family <= 6 && k->features.has[KF_VRF]; family += 2) {
        struct census c = {0};
        int r = family == 4 || k->features.has[KF_IPV6] ? census_take(k, family, &c, e) : 0;
        struct vrf_rule_row row = {.vrf_rule = {.family = family, .misplaced = c.local_before > 0}};
        if (r == -ERR_BUSY)
            return r;
        if (r == 0 && c.ours)
            row_list_push(&k->cache.rows[ROW_VRF_RULE], &row, sizeof(row));
    }
    return 0;
}

static void vrf_rule_name(const struct kernel_cache *c, const void *cached,
    const struct link_set *of, struct netstate *ret)
{
    (void)c;
    if (of == NULL)
        VEC_PUSH(&ret->vrf_rules, ((const struct vrf_rule_row *)cached)->vrf_rule);
}

static bool vrf_rule_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    bool first = nlmsg_valid_hdr(h, RULE_HEADER) && !nlmsg_find_attr(h, RULE_HEADER, FRA_PRIORITY);
    c->dirty[ROW_VRF_RULE] |= first;
    return first;
}

enum which { OUR_RULE, LOCAL_RULE };

/* Waits for the answer, and does nothing after a failure: each step relies on the one before. */
static int step(struct kernel_nl *k, enum which which, bool add, unsigned family,
    struct kop_result *result, struct err *e)
{
    if (result->code != 0)
        return 0;
    struct nl_msg *m = rule_message(
        add ? RTM_NEWRULE : RTM_DELRULE, add ? NLM_F_CREATE : 0, family, FR_ACT_TO_TBL);
    nla_put_u32(m, FRA_PRIORITY, 0);
    nla_put_u8(m, FRA_PROTOCOL, which == OUR_RULE ? NET_PROTO : RTPROT_KERNEL);
    if (which == OUR_RULE)
        nla_put_u8(m, FRA_L3MDEV, 1);
    else
        nla_put_u32(m, FRA_TABLE, RT_TABLE_LOCAL);
    int r = request_add(k, m, 0, add ? NULL : row_is_gone, result, e);
    return r != 0 ? r : request_flush(k, e);
}

static int vrf_rule_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    unsigned family = op->vrf_rule.family;
    struct census c = {0};
    int r = request_flush(k, e);
    k->cache.dirty[ROW_VRF_RULE] = true;
    if (r == 0)
        r = census_take(k, family, &c, e);
    if (r == 0 && c.ours != kop_adds(op))
        r = step(k, OUR_RULE, kop_adds(op), family, &results[i], e);
    if (r == 0 && kop_adds(op) && c.local_before > 0 && c.local_after == 0) {
        r = step(k, LOCAL_RULE, true, family, &results[i], e);
        c.local_after++;
    }
    for (; r == 0 && c.local_after > 0 && c.local_before > 0; c.local_before--)
        r = step(k, LOCAL_RULE, false, family, &results[i], e);
    return r;
}

const struct row_nl row_vrf_rule_nl = {
    .bytes = sizeof(struct vrf_rule_row),
    .list = vrf_rule_list,
    .decode_many = rows_none_listed,
    .in_doubt = rows_never_in_doubt,
    .name = vrf_rule_name,
    .groups = {RTNLGRP_IPV4_RULE, RTNLGRP_IPV6_RULE},
    .groups_optional = true,
    .added = RTM_NEWRULE,
    .deleted = RTM_DELRULE,
    .event = vrf_rule_event,
    .change = vrf_rule_change,
};
