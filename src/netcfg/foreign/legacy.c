/* legacy.c: decodes a table of iptables-legacy (foreign/decode.h).
 *
 * The table is one array of entries, and a jump names an offset in it. A built-in chain ends with
 * its policy. An entry with the target ERROR precedes each other chain, and has its name. */
#include <netinet/in.h>

#include <limits.h>
#include <linux/netfilter_ipv4/ip_tables.h>
#include <linux/netfilter_ipv6/ip6_tables.h>
#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/foreign/decode.h"
#include "netcfg/foreign/xtables.h"

struct entry {
    const uint8_t *p;
    size_t head_bytes, matches_at, target_at, bytes;
    bool is_goto;
};

struct extension { /* a match or target */
    char name[XT_EXTENSION_MAXNAMELEN + 1];
    unsigned revision;
    const uint8_t *info;
    size_t info_bytes, bytes;
};

static bool read_entry(const struct legacy_table *t, size_t at, struct entry *ret)
{
    union {
        struct ipt_entry v4;
        struct ip6t_entry v6;
    } u;
    size_t fixed = t->family == NFPROTO_IPV4 ? sizeof(u.v4) : sizeof(u.v6);
    if (at > t->bytes || t->bytes - at < fixed)
        return false;
    const uint8_t *p = t->entries + at;
    memcpy(&u, p, fixed);
    if (t->family == NFPROTO_IPV4)
        *ret = (struct entry){p, sizeof(u.v4.ip), fixed, u.v4.target_offset, u.v4.next_offset,
            u.v4.ip.flags & IPT_F_GOTO};
    else
        *ret = (struct entry){p, sizeof(u.v6.ipv6), fixed, u.v6.target_offset, u.v6.next_offset,
            u.v6.ipv6.flags & IP6T_F_GOTO};
    return fixed <= ret->target_at && ret->target_at <= ret->bytes && ret->bytes <= t->bytes - at;
}

static bool read_extension(const struct entry *e, size_t at, size_t end, struct extension *ret)
{
    struct xt_entry_match m;
    if (end - at < sizeof(m))
        return false;
    memcpy(&m, e->p + at, sizeof(m));
    *ret = (struct extension){
        "", m.u.user.revision, e->p + at + sizeof(m), m.u.match_size - sizeof(m), m.u.match_size};
    memcpy(ret->name, m.u.user.name, sizeof(m.u.user.name));
    return ret->bytes >= sizeof(m) && ret->bytes <= end - at;
}

static bool read_rule(
    const struct legacy_table *t, size_t at, struct entry *ret, struct extension *ret_target)
{
    return read_entry(t, at, ret) && read_extension(ret, ret->target_at, ret->bytes, ret_target);
}

static struct foreign_chain *chain_at(struct foreign_table *t, size_t offset)
{
    char key[sizeof("18446744073709551615")];
    snprintf(key, sizeof(key), "%zu", offset);
    return foreign_chain_of(t, key);
}

static struct foreign_expr decode_target(
    struct foreign_table *t, size_t at, const struct entry *e, const struct extension *x)
{
    int code;
    if (x->name[0] != '\0' || x->info_bytes < sizeof(code))
        return xtables_target(x->name, x->revision, x->info, x->info_bytes);
    memcpy(&code, x->info, sizeof(code));
    if (code >= 0 && (size_t)code == at + e->bytes) /* a rule without a target */
        return foreign_act(ACT_CONTINUE);
    if (code >= 0)
        return (struct foreign_expr){
            OP_VERDICT, .verdict = {e->is_goto ? ACT_GOTO : ACT_JUMP, chain_at(t, (size_t)code)}};
    if (code == XT_RETURN || code == -NF_ACCEPT - 1)
        return foreign_act(code == XT_RETURN ? ACT_RETURN : ACT_ACCEPT);
    return foreign_act(code == -NF_DROP - 1 ? ACT_DROP : ACT_DIVERT);
}

static void take_rule(struct foreign_rules *r, struct foreign_chain *c, const struct entry *e,
    struct foreign_expr target)
{
    struct foreign_rule rule = {0};
    struct extension m;
    const char *head = c->table->family == NFPROTO_IPV4 ? XTABLES_HEAD4 : XTABLES_HEAD6;
    VEC_PUSH(&rule, xtables_match(head, 0, e->p, e->head_bytes));
    for (size_t at = e->matches_at; read_extension(e, at, e->target_at, &m); at += m.bytes)
        VEC_PUSH(&rule, xtables_match(m.name, m.revision, m.info, m.info_bytes));
    VEC_PUSH(&rule, target);
    foreign_rule_add(r, c, &rule);
}

static int32_t priority_of(const char *table, unsigned hook)
{
    if (strcmp(table, "nat") == 0)
        return hook == NF_INET_PRE_ROUTING || hook == NF_INET_LOCAL_OUT ? NF_IP_PRI_NAT_DST
                                                                        : NF_IP_PRI_NAT_SRC;
    if (strcmp(table, "raw") == 0)
        return NF_IP_PRI_RAW;
    if (strcmp(table, "mangle") == 0)
        return NF_IP_PRI_MANGLE;
    return strcmp(table, "security") == 0 ? NF_IP_PRI_SECURITY : NF_IP_PRI_FILTER;
}

static void take_policy(struct foreign_rules *r, struct foreign_chain *c, unsigned hook, bool drops)
{
    static const char *const names[] = {"PREROUTING", "INPUT", "FORWARD", "OUTPUT", "POSTROUTING"};
    const char *table = c->table->name;
    foreign_name(names[hook], FOREIGN_NAME_BYTES, c->name);
    foreign_hook_add(r, &(struct foreign_hook){
                            c, hook, priority_of(table, hook), drops, strcmp(table, "nat") == 0});
}

/* LEGACY_HOOKS: none has this offset. */
static unsigned hook_at(const struct legacy_table *t, const unsigned *offsets, size_t at)
{
    unsigned hook = 0;
    while (hook < LEGACY_HOOKS && (!(t->valid_hooks & 1U << hook) || offsets[hook] != at))
        hook++;
    return hook;
}

void foreign_take_legacy(struct foreign_rules *r, const struct legacy_table *t)
{
    struct foreign_table *table = foreign_table_add(r, t->family, t->name);
    struct foreign_chain *chain = chain_at(table, 0);
    struct extension x;
    struct entry e;
    table->is_legacy = true;
    for (size_t at = 0; read_rule(t, at, &e, &x); at += e.bytes) {
        struct foreign_expr target = decode_target(table, at, &e, &x);
        unsigned ended = hook_at(t, t->underflow, at);
        foreign_digest_add(r, e.p, e.head_bytes); /* without the counters */
        foreign_digest_add(r, e.p + e.matches_at, e.bytes - e.matches_at);
        if (hook_at(t, t->entry, at) < LEGACY_HOOKS)
            chain = chain_at(table, at);
        if (ended < LEGACY_HOOKS) {
            take_policy(r, chain, ended, target.verdict.action == ACT_DROP);
        } else if (strcmp(x.name, XT_ERROR_TARGET) == 0) {
            chain = chain_at(table, at + e.bytes);
            foreign_name((const char *)x.info, x.info_bytes, chain->name);
        } else {
            take_rule(r, chain, &e, target);
        }
    }
}
