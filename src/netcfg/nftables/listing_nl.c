/* listing_nl.c: see nftables/listing.h. */
#include "netcfg/nftables/listing.h"

#include <arpa/inet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/nftables/element_nl.h"
#include "netcfg/rows/row.h"

/* Every kind of object has its table in attribute 1 (NFTA_TABLE_NAME, NFTA_RULE_TABLE, …). */
enum { ATTR_TABLE = 1, ATTR_MAX = 15 };

static bool is_text(const struct nlattr *a, const char *text)
{
    size_t n = strlen(text) + 1;
    return a != NULL && (size_t)nla_len(a) >= n && memcmp(nla_data(a), text, n) == 0;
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

/* Another socket's table vanishes with that socket, and the kernel sends no notification. That
 * happens when nft loads a ruleset that was saved with `flags owner`. */
static void take_table(struct listing *l, enum ruleset_table t, struct nlattr *const *tb)
{
    uint32_t flags = (uint32_t)number_decode(tb[NFTA_TABLE_FLAGS]);
    l->tables |= 1U << t;
    if ((flags & NFT_TABLE_F_OWNER) && number_decode(tb[NFTA_TABLE_OWNER]) == l->port)
        l->owned |= 1U << t;
    else if (flags & NFT_TABLE_F_OWNER)
        l->foreign |= 1U << t;
    l->damaged |= (flags & NFT_TABLE_F_DORMANT) || l->foreign != 0;
}

static void take_rule(struct listing *l, enum ruleset_table t, struct nlattr *const *tb)
{
    const char *name = name_decode(tb[NFTA_RULE_CHAIN]);
    uint32_t chain = nft_checksum(NFT_CHECKSUM_START + t, name);
    char comment[NFT_COMMENT];
    comment_decode(tb[NFTA_RULE_USERDATA], comment);
    l->position = chain == l->chain ? l->position + 1 : 1;
    l->chain = chain;
    l->uses |= ruleset_uses_in(comment);
    l->digest += ruleset_digest_one(t, name, l->position, comment);
}

static bool find_set(enum ruleset_table t, const struct nlattr *name, struct netelement *ret)
{
    return nft_set_find(name_decode(name), ret) && nft_set_of(ret)->table == t;
}

/* false: the set is not that of a part, or kar does not write one of the elements. */
static bool take_counts(enum ruleset_table t, struct nlattr *const *tb, struct element_counts *ret)
{
    struct netelement set = {0};
    struct nlattr *a;
    int left;
    if (!find_set(t, tb[NFTA_SET_ELEM_LIST_SET], &set))
        return false;
    if (tb[NFTA_SET_ELEM_LIST_ELEMENTS] == NULL)
        return true;
    nla_for_each_nested(a, tb[NFTA_SET_ELEM_LIST_ELEMENTS], left)
    {
        struct element_count count = {.element = set};
        if (!element_decode(a, &count))
            return false;
        VEC_PUSH(ret, count);
    }
    return true;
}

void listing_take_counts(struct element_counts *l, struct nlmsghdr *h)
{
    struct nlattr *tb[ATTR_MAX + 1];
    enum ruleset_table t = parse(h, tb);
    if (t != RULESET_TABLES && NFNL_MSG_TYPE(h->nlmsg_type) == NFT_MSG_NEWSETELEM)
        (void)take_counts(t, tb, l);
}

static bool take_part_elements(enum ruleset_table t, struct nlattr *const *tb, struct netstate *ret)
{
    struct element_counts counts = {0};
    bool sound = take_counts(t, tb, &counts);
    for (size_t i = 0; i < counts.n; i++)
        VEC_PUSH(&ret->elements, counts.v[i].element);
    free(counts.v);
    return sound;
}

/* NULL: the element has none. */
static const struct nlattr *key_of(const struct nlattr *element)
{
    const struct nlattr *key = nla_find(nla_data(element), nla_len(element), NFTA_SET_ELEM_KEY);
    return key != NULL ? nla_find(nla_data(key), nla_len(key), NFTA_DATA_VALUE) : NULL;
}

static bool take_entry(const struct ruleset_set *set, const struct nlattr *a, struct netstate *ret)
{
    const struct nlattr *key = key_of(a);
    char comment[NFT_COMMENT];
    struct netfilter f;
    comment_decode(nla_find(nla_data(a), nla_len(a), NFTA_SET_ELEM_USERDATA), comment);
    if (key == NULL || !ruleset_key_read(set, nla_data(key), (size_t)nla_len(key), comment, &f))
        return false;
    VEC_PUSH(&ret->filters, f);
    return true;
}

static bool take_guest_link(const struct nlattr *a, struct map *ret)
{
    const char *name = name_decode(key_of(a));
    if (name[0] == '\0')
        return false;
    map_set(ret, name, strlen(name) + 1, ret);
    return true;
}

static bool take_host_link(const struct nlattr *a, struct host_links *ret)
{
    const struct nlattr *key = key_of(a);
    if (key == NULL || nla_len(key) != sizeof(uint32_t))
        return false;
    VEC_PUSH(ret, nla_get_u32(key));
    return true;
}

static bool take_elements(struct listing *l, enum ruleset_table t, struct nlattr *const *tb)
{
    const struct nlattr *name = tb[NFTA_SET_ELEM_LIST_SET];
    const bool of_guests = t == TABLE_INET && is_text(name, GUEST_LINKS);
    const bool of_host = t == TABLE_INET && is_text(name, HOST_LINKS);
    const struct ruleset_set *set = NULL;
    struct nlattr *a;
    int left;
    for (size_t i = 0; i < RULESET_SETS; i++)
        if (ruleset_sets[i].table == t && is_text(name, ruleset_sets[i].name))
            set = &ruleset_sets[i];
    if (set == NULL && !of_guests && !of_host)
        return take_part_elements(t, tb, &l->entries[TABLE_INET]);
    if (tb[NFTA_SET_ELEM_LIST_ELEMENTS] == NULL)
        return true;
    nla_for_each_nested(a, tb[NFTA_SET_ELEM_LIST_ELEMENTS], left)
    {
        if (!(set != NULL   ? take_entry(set, a, &l->entries[t])
                : of_guests ? take_guest_link(a, &l->guest_links)
                            : take_host_link(a, &l->host_links)))
            return false;
    }
    return true;
}

void listing_take(struct listing *l, struct nlmsghdr *h)
{
    struct nlattr *tb[ATTR_MAX + 1];
    struct netelement set;
    enum ruleset_table t = parse(h, tb);
    if (t == RULESET_TABLES)
        return;
    switch (NFNL_MSG_TYPE(h->nlmsg_type)) {
    case NFT_MSG_NEWTABLE:
        take_table(l, t, tb);
        break;
    case NFT_MSG_NEWSET:
        if (find_set(t, tb[NFTA_SET_NAME], &set))
            l->parts = nft_parts_complete(l->parts | 1U << set.part);
        break;
    case NFT_MSG_NEWCHAIN:
        l->digest += ruleset_digest_one(t, name_decode(tb[NFTA_CHAIN_NAME]), 0, "");
        l->damaged |= tb[NFTA_CHAIN_POLICY] != NULL &&
                      number_decode(tb[NFTA_CHAIN_POLICY]) != NF_ACCEPT;
        break;
    case NFT_MSG_NEWRULE:
        take_rule(l, t, tb);
        break;
    case NFT_MSG_NEWSETELEM:
        l->damaged |= !take_elements(l, t, tb);
        break;
    default:
        break;
    }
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

static bool has_guest_links(const struct listing *l, const struct netstate *rows)
{
    struct map needed = MAP_INIT;
    const void *name;
    size_t n;
    bool all = true;
    guest_links_collect(rows, &needed);
    for (size_t i = 0; all && map_each(&needed, &i, &name, &n, NULL);)
        all = map_get(&l->guest_links, name, n) != NULL;
    map_done(&needed);
    return all;
}

void listing_finish(struct listing *l, struct netstate *ret)
{
    struct netstate *inet = &l->entries[TABLE_INET];
    for (enum ruleset_table t = 0; t < RULESET_TABLES; t++) {
        netstate_sort(&l->entries[t]);
        rows_drop_duplicates(&l->entries[t], ROW_FILTER);
    }
    rows_drop_duplicates(inet, ROW_ELEMENT);
    bool intact = !l->damaged && l->tables == ruleset_tables(l->parts) &&
                  l->digest == ruleset_digest((struct ruleset_shape){l->parts, l->uses}) &&
                  nft_uses_cover(l->uses, nft_uses_of(l->parts, inet)) &&
                  has_guest_links(l, inet) && isolate_the_same(inet, &l->entries[TABLE_ARP]);
    if (!intact)
        inet->filters.n = inet->elements.n = l->parts = 0;
    if (l->tables != 0)
        VEC_PUSH(&inet->rulesets, ((struct netruleset){.intact = intact, .parts = l->parts}));
    *ret = *inet;
    netstate_done(&l->entries[TABLE_ARP]);
    map_done(&l->guest_links);
    free(l->host_links.v);
    *l = (struct listing){0};
}
