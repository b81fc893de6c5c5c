/* listing_nl.c: see nftables/listing.h. */
#include "netcfg/nftables/listing.h"

#include <arpa/inet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/rows/row.h"

/* Every kind of object has its table in attribute 1 (NFTA_TABLE_NAME, NFTA_RULE_TABLE, …). */
enum { ATTR_TABLE = 1, ATTR_MAX = 15 };

static bool is_text(const struct nlattr *a, const char *text)
{
    size_t n = strlen(text) + 1;
    return a != NULL && (size_t)nla_len(a) >= n && memcmp(nla_data(a), text, n) == 0;
}

/* 0 where it is absent. */
static uint32_t be32_of(const struct nlattr *a)
{
    return a != NULL && nla_len(a) >= 4 ? ntohl(nla_get_u32(a)) : 0;
}

/* The user data of nft is a list of type, length and value; kar's has one item, the comment. */
static void take_comment(const struct nlattr *a, char ret[RULESET_COMMENT])
{
    const uint8_t *p = a != NULL ? nla_data(a) : NULL;
    memset(ret, 0, RULESET_COMMENT);
    if (p != NULL && nla_len(a) >= 2 && p[0] == 0 && p[1] <= nla_len(a) - 2 &&
        p[1] < RULESET_COMMENT)
        memcpy(ret, p + 2, p[1]);
}

/* RULESET_TABLES: the message is about another table, or about none. */
static enum ruleset_table parse(struct nlmsghdr *h, struct nlattr *ret[ATTR_MAX + 1])
{
    if (NFNL_SUBSYS_ID(h->nlmsg_type) != NFNL_SUBSYS_NFTABLES ||
        nlmsg_parse(h, sizeof(struct nfgenmsg), ret, ATTR_MAX, NULL) < 0 ||
        !is_text(ret[ATTR_TABLE], RULESET_TABLE))
        return RULESET_TABLES;
    const struct nfgenmsg *head = nlmsg_data(h);
    enum ruleset_table t = 0;
    while (t < RULESET_TABLES && ruleset_families[t].number != head->nfgen_family)
        t++;
    return t;
}

bool listing_is_ours(struct nlmsghdr *h)
{
    struct nlattr *tb[ATTR_MAX + 1];
    return parse(h, tb) != RULESET_TABLES;
}

static bool is_rule(enum ruleset_table t, size_t i, struct nlattr *const *tb)
{
    char is[RULESET_COMMENT], wanted[RULESET_COMMENT];
    const char *chain;
    take_comment(tb[NFTA_RULE_USERDATA], is);
    return ruleset_rule(t, i, &chain, wanted) && is_text(tb[NFTA_RULE_CHAIN], chain) &&
           strcmp(is, wanted) == 0;
}

static bool take_element(const struct ruleset_set *set, struct nlattr *a, struct netstate *ret)
{
    struct nlattr *tb[ATTR_MAX + 1];
    char comment[RULESET_COMMENT];
    struct netfilter f;
    if (nla_parse_nested(tb, ATTR_MAX, a, NULL) < 0 || tb[NFTA_SET_ELEM_KEY] == NULL)
        return false;
    const struct nlattr *key = nla_find(
        nla_data(tb[NFTA_SET_ELEM_KEY]), nla_len(tb[NFTA_SET_ELEM_KEY]), NFTA_DATA_VALUE);
    take_comment(tb[NFTA_SET_ELEM_USERDATA], comment);
    if (key == NULL || !ruleset_key_read(set, nla_data(key), (size_t)nla_len(key), comment, &f))
        return false;
    VEC_PUSH(&ret->filters, f);
    return true;
}

static bool take_elements(enum ruleset_table t, struct nlattr *const *tb, struct netstate *ret)
{
    const struct ruleset_set *set = NULL;
    struct nlattr *a;
    int left;
    for (size_t i = 0; i < RULESET_SETS; i++)
        if (ruleset_sets[i].table == t && is_text(tb[NFTA_SET_ELEM_LIST_SET], ruleset_sets[i].name))
            set = &ruleset_sets[i];
    if (set == NULL || tb[NFTA_SET_ELEM_LIST_ELEMENTS] == NULL)
        return set != NULL;
    nla_for_each_nested(a, tb[NFTA_SET_ELEM_LIST_ELEMENTS], left)
    {
        if (!take_element(set, a, ret))
            return false;
    }
    return true;
}

void listing_take(struct listing *l, struct nlmsghdr *h)
{
    struct nlattr *tb[ATTR_MAX + 1];
    enum ruleset_table t = parse(h, tb);
    if (t == RULESET_TABLES)
        return;
    switch (NFNL_MSG_TYPE(h->nlmsg_type)) {
    case NFT_MSG_NEWTABLE:
        l->tables[t].exists = true;
        l->damaged |= (be32_of(tb[NFTA_TABLE_FLAGS]) & NFT_TABLE_F_DORMANT) != 0;
        break;
    case NFT_MSG_NEWCHAIN:
        l->tables[t].chains++;
        l->damaged |= tb[NFTA_CHAIN_POLICY] != NULL && be32_of(tb[NFTA_CHAIN_POLICY]) != NF_ACCEPT;
        break;
    case NFT_MSG_NEWRULE:
        l->damaged |= !is_rule(t, l->tables[t].rules++, tb);
        break;
    case NFT_MSG_NEWSETELEM:
        l->damaged |= !take_elements(t, tb, &l->tables[t].entries);
        break;
    default:
        break;
    }
}

static bool table_is_whole(const struct listing *l, enum ruleset_table t)
{
    char comment[RULESET_COMMENT];
    const char *chain;
    return l->tables[t].exists && l->tables[t].chains == ruleset_chain_count(t) &&
           !ruleset_rule(t, l->tables[t].rules, &chain, comment);
}

/* Both are sorted. */
static bool isolate_the_same(const struct netstate *inet, const struct netstate *arp)
{
    size_t n = 0;
    for (size_t i = 0; i < inet->filters.n; i++)
        if (inet->filters.v[i].role == FILTER_ISOLATE && !inet->filters.v[i].underlay[0] &&
            (n == arp->filters.n ||
                !row_same(ROW_FILTER, &inet->filters.v[i], &arp->filters.v[n++])))
            return false;
    return n == arp->filters.n;
}

void listing_finish(struct listing *l, struct netstate *ret)
{
    struct netstate *inet = &l->tables[TABLE_INET].entries, *arp = &l->tables[TABLE_ARP].entries;
    bool exists = false, intact = !l->damaged;
    for (enum ruleset_table t = 0; t < RULESET_TABLES; t++) {
        exists |= l->tables[t].exists;
        intact &= table_is_whole(l, t);
        netstate_sort(&l->tables[t].entries);
        rows_drop_duplicates(&l->tables[t].entries, ROW_FILTER);
    }
    intact &= isolate_the_same(inet, arp);
    if (!intact)
        inet->filters.n = 0;
    if (exists)
        VEC_PUSH(&inet->rulesets, ((struct netruleset){.intact = intact}));
    *ret = *inet;
    netstate_done(arp);
    *l = (struct listing){0};
}
