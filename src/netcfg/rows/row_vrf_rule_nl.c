/* row_vrf_rule_nl.c: the policy rule for VRFs over rtnetlink.
 *
 * Rules of one preference are used in the order of their creation. So the others with preference 0,
 * usually only that for the local table, are added once more behind ours, and their first copies
 * are deleted. The host never lacks one, and deleting ours leaves the list as it was.
 *
 * A rule that is added without a preference gets that of the second rule, less one, so it precedes
 * those added earlier; wg-quick relies on that. Behind two rules with preference 0 it gets 0, and
 * follows them instead. Such a rule is given the preference that it would have got without ours.
 * That does not apply to a host which had two such rules already; a copy of ours behind them marks
 * it. */
#include <errno.h>
#include <linux/fib_rules.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_row.h"

enum { RULE_HEADER = sizeof(struct fib_rule_hdr) };

struct first_rule { /* of the host, with preference 0 */
    struct netmessage message;
    bool is_local;
};

struct first_rules {
    struct first_rule *v;
    size_t n, cap;
};

struct census {
    unsigned ours, others_after;
    bool has_local_after, is_marked;
    struct first_rules before;    /* ours, or all if that is missing */
    struct first_rules displaced; /* seem to have been added without a preference, behind ours */
    uint32_t next; /* the lowest preference above 0, except that of the kernel's rule for VRFs */
};

static uint64_t attribute(struct nlattr *const *tb, int type, size_t bytes)
{
    uint64_t u = 0;
    (void)take_uint(tb[type], bytes, &u);
    return u;
}

/* ip(8) sets no protocol. Programs that set one also choose a preference. */
static bool may_be_displaced(const struct fib_rule_hdr *rule, uint64_t protocol)
{
    return protocol != RTPROT_KERNEL && protocol <= RTPROT_BOOT && rule->action != FR_ACT_GOTO;
}

static void count_rule(void *ctx, struct nlmsghdr *h)
{
    struct census *c = ctx;
    struct nlattr *tb[FRA_MAX + 1];
    if (h->nlmsg_type != RTM_NEWRULE || nlmsg_parse(h, RULE_HEADER, tb, FRA_MAX, NULL) < 0)
        return;
    const uint64_t protocol = attribute(tb, FRA_PROTOCOL, 1);
    const uint32_t preference = (uint32_t)attribute(tb, FRA_PRIORITY, 4);
    const bool is_for_vrfs = attribute(tb, FRA_L3MDEV, 1) != 0 &&
                             (protocol == RTPROT_KERNEL || protocol == NET_PROTO);
    struct first_rule rule = {.is_local = attribute(tb, FRA_TABLE, 4) == RT_TABLE_LOCAL};
    if (preference != 0 && c->next == 0 && !is_for_vrfs)
        c->next = preference;
    if (preference != 0 || !message_save(h, RULE_HEADER, ATTRIBUTE_BIT(FRA_PAD), &rule.message))
        return;
    c->is_marked |= is_for_vrfs && c->others_after > 0;
    c->others_after += c->ours > 0 && !is_for_vrfs && !rule.is_local;
    if (is_for_vrfs)
        c->ours++;
    else if (c->ours == 0)
        VEC_PUSH(&c->before, rule);
    else if (rule.is_local)
        c->has_local_after = true;
    else if (c->has_local_after && may_be_displaced(nlmsg_data(h), protocol))
        VEC_PUSH(&c->displaced, rule);
}

static struct nl_msg *rule_message(uint16_t type, uint16_t flags, unsigned family, uint8_t action)
{
    struct nl_msg *m = message_new(type, flags);
    struct fib_rule_hdr rule = {.family = family == 4 ? AF_INET : AF_INET6, .action = action};
    nlmsg_append(m, &rule, sizeof(rule), NLMSG_ALIGNTO);
    return m;
}

static void census_done(struct census *c)
{
    free(c->before.v);
    free(c->displaced.v);
}

/* ret is the caller's, also after an error. */
static int census_take(struct kernel_nl *k, unsigned family, struct census *ret, struct err *e)
{
    *ret = (struct census){0};
    int r = dump_ask(k, rule_message(RTM_GETRULE, 0, family, 0), count_rule, ret, e);
    size_t room = !ret->is_marked && ret->next > 0 ? ret->next - 1 : 0;
    ret->displaced.n = ret->displaced.n < room ? ret->displaced.n : room;
    return r;
}

/* A kernel without policy routing refuses the list. */
static int vrf_rule_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    (void)of;
    for (uint8_t family = 4; family <= 6 && k->features.has[KF_VRF]; family += 2) {
        struct census c = {0};
        int r = family == 4 || k->features.has[KF_IPV6] ? census_take(k, family, &c, e) : 0;
        struct vrf_rule_row row = {
            .vrf_rule = {.family = family, .misplaced = c.before.n + c.displaced.n > 0}};
        census_done(&c);
        if (r == -ERR_BUSY)
            return r;
        if (r == 0 && c.ours > 0)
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

/* With the kernel's protocol, since systemd-networkd deletes the rules of all others. */
static struct nl_msg *our_rule(unsigned family, bool add)
{
    struct nl_msg *m = rule_message(
        add ? RTM_NEWRULE : RTM_DELRULE, add ? NLM_F_CREATE : 0, family, FR_ACT_TO_TBL);
    nla_put_u32(m, FRA_PRIORITY, 0);
    nla_put_u8(m, FRA_L3MDEV, 1);
    if (add)
        nla_put_u8(m, FRA_PROTOCOL, RTPROT_KERNEL);
    return m;
}

static struct nl_msg *their_rule(const struct first_rule *x, bool add, uint32_t preference)
{
    struct nl_msg *m = add ? message_new(RTM_NEWRULE, NLM_F_CREATE) : message_new(RTM_DELRULE, 0);
    struct fib_rule_hdr rule;
    memcpy(&rule, x->message.b, sizeof(rule));
    rule.flags &= FIB_RULE_INVERT;
    nlmsg_append(m, &rule, sizeof(rule), NLMSG_ALIGNTO);
    message_replay(m, &x->message, RULE_HEADER, 0);
    nla_put_u32(m, FRA_PRIORITY, preference);
    return m;
}

struct steps {
    struct kernel_nl *k;
    struct kop_result *result;
    struct err *e;
    int r;
};

/* Waits for the answer, and does nothing after a failure: each step relies on the one before.
 * false: it has failed, or found nothing to delete. */
static bool step(struct steps *s, struct nl_msg *m)
{
    const int *tolerated = nlmsg_hdr(m)->nlmsg_type == RTM_DELRULE ? row_is_gone : NULL;
    struct kop_result result = {0};
    if (s->r != 0 || s->result->code != 0) {
        nlmsg_free(m);
        return false;
    }
    s->r = request_add(s->k, m, 0, tolerated, &result, s->e);
    if (s->r == 0)
        s->r = request_flush(s->k, s->e);
    if (s->r != 0)
        requests_discard(s->k);
    if (result.code != 0 || result.acknowledged)
        *s->result = result;
    return result.acknowledged;
}

static void put_ours_first(struct steps *s, unsigned family, const struct census *c)
{
    bool has_others = false;
    if (c->ours == 0)
        step(s, our_rule(family, true));
    for (const struct first_rule *x = c->before.v; x < VEC_END(&c->before); x++) {
        has_others |= !x->is_local;
        if (!x->is_local || !c->has_local_after)
            step(s, their_rule(x, true, 0));
    }
    if (has_others)
        step(s, our_rule(family, true));
    for (size_t i = c->before.n; i > 0; i--)
        step(s, their_rule(&c->before.v[i - 1], false, 0));
}

static void renumber_displaced(struct steps *s, const struct census *c)
{
    uint32_t preference = c->next;
    for (const struct first_rule *x = c->displaced.v; x < VEC_END(&c->displaced); x++) {
        step(s, their_rule(x, true, --preference));
        if (!step(s, their_rule(x, false, 0))) /* its owner has just deleted it */
            step(s, their_rule(x, false, preference));
    }
}

static int vrf_rule_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    unsigned family = op->vrf_rule.family;
    struct census c = {0};
    struct steps s = {k, &results[i], e, request_flush(k, e)};
    k->cache.dirty[ROW_VRF_RULE] = true;
    if (s.r == 0)
        s.r = census_take(k, family, &c, e);
    renumber_displaced(&s, &c);
    if (kop_adds(op))
        put_ours_first(&s, family, &c);
    for (unsigned left = kop_adds(op) ? 0 : c.ours; left > 0; left--)
        step(&s, our_rule(family, false));
    census_done(&c);
    return s.r;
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
