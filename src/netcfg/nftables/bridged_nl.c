/* bridged_nl.c: see nftables/bridged.h. */
#include "netcfg/nftables/bridged.h"

#include <arpa/inet.h>
#include <endian.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <string.h>

#include "base/mem.h"

/* clang-format off */
/* Without DHCP and address resolution, guests send no unicast. Other broadcasts and multicasts are
 * left out: firewalls drop them routinely. The kernel limits these sets to 65,535 elements. With an
 * explicit `size` it would also allocate that many buckets at once, and every listing would walk
 * them for half a millisecond. */
#define SET(name) "set " name " { type nf_proto . ifname . ifname; flags dynamic, timeout; timeout 1h; }\n"
#define BRIDGED(name) "meta oifkind \"bridge\" update @" name " { meta nfproto . iifname . oifname counter } accept\n"
#define RECEIVED(name) "update @" name " { meta nfproto . iifname . iifname counter } accept\n"
#define BASE_CHAIN(name, hook, priority, rules) \
    "chain " name " {\n" \
    "type filter hook " hook " priority " priority "\n" \
    "meta iifkind != \"bridge\" accept\n" \
    rules \
    "}\n"
#define MULTICAST(update) \
    "meta pkttype { broadcast, multicast } udp dport 67 " update \
    "meta pkttype multicast icmpv6 type nd-neighbor-solicit ip6 saddr != :: " update \
    "meta pkttype { broadcast, multicast } accept\n"
#define IS_SYN "tcp flags & (syn | ack) == syn "
#define COUNTERS(name, prerouting, forward) \
    SET(name) SET("syn_" name) SET("pre_" name) \
    "chain syn_" name " {\n" BRIDGED("syn_" name) "}\n" \
    BASE_CHAIN(name, "forward", forward, \
        MULTICAST(BRIDGED(name)) IS_SYN "goto syn_" name "\n" BRIDGED(name)) \
    BASE_CHAIN("pre_" name, "prerouting", prerouting, \
        "ip6 saddr fe80::/10 accept\n" MULTICAST(RECEIVED("pre_" name)) \
        IS_SYN RECEIVED("pre_" name) "meta l4proto { 1, 58 } " RECEIVED("pre_" name))

/* The first counters come just after reassembly, and after kar's own filter in forward. */
const char bridged_script[] =
    "add table inet " BRIDGED_TABLE "\n"
    "delete table inet " BRIDGED_TABLE "\n"
    "table inet " BRIDGED_TABLE " {\n"
    COUNTERS("entered", "-399", "-8")
    COUNTERS("passed", "1000000", "1000000")
    "}\n";
/* clang-format on */

const char *const bridged_sets[] = {
    "syn_entered", "syn_passed", "entered", "passed", "pre_entered", "pre_passed"};

enum { KEY_IN = 4, KEY_OUT = KEY_IN + IFNAME_BYTES, KEY_BYTES = KEY_OUT + IFNAME_BYTES };

static struct nlattr *attr_of(struct nlmsghdr *h, int type)
{
    return nlmsg_find_attr(h, sizeof(struct nfgenmsg), type);
}

static struct nlattr *nested(const struct nlattr *a, int type)
{
    return a != NULL ? nla_find(nla_data(a), nla_len(a), type) : NULL;
}

static bool is_message(struct nlmsghdr *h, int type)
{
    return h->nlmsg_type == (NFNL_SUBSYS_NFTABLES << 8 | type) &&
           nlmsg_valid_hdr(h, sizeof(struct nfgenmsg));
}

void bridged_take_chain(void *listing, struct nlmsghdr *h)
{
    struct forward_listing *l = listing;
    const struct nlattr *table = is_message(h, NFT_MSG_NEWCHAIN) ? attr_of(h, NFTA_CHAIN_TABLE)
                                                                 : NULL;
    l->ours += table != NULL && nla_strcmp(table, BRIDGED_TABLE) == 0 &&
               ((const struct nfgenmsg *)nlmsg_data(h))->nfgen_family == NFPROTO_INET;
}

/* A packet that leaves through another bridge than it came from was routed. */
static void take_count(struct bridged_counts *l, size_t set, const struct nlattr *element)
{
    const struct nlattr *key = nested(nested(element, NFTA_SET_ELEM_KEY), NFTA_DATA_VALUE);
    const struct nlattr *packets = nested(
        nested(nested(element, NFTA_SET_ELEM_EXPR), NFTA_EXPR_DATA), NFTA_COUNTER_PACKETS);
    if (key == NULL || nla_len(key) != KEY_BYTES || packets == NULL || nla_len(packets) < 8)
        return;
    const char *k = nla_data(key);
    struct bridged_count c = {.family = k[0] == NFPROTO_IPV6 ? 6 : 4,
        .gauge = (enum bridged_gauge)(set / 2),
        .has_passed = set % 2,
        .packets = be64toh(nla_get_u64(packets))};
    memcpy(c.bridge, k + KEY_IN, IFNAME_MAX);
    if (memcmp(k + KEY_IN, k + KEY_OUT, IFNAME_BYTES) == 0)
        VEC_PUSH(l, c);
}

void bridged_take_counts(void *counts, struct nlmsghdr *h)
{
    struct nlattr *list = is_message(h, NFT_MSG_NEWSETELEM)
                              ? attr_of(h, NFTA_SET_ELEM_LIST_ELEMENTS)
                              : NULL;
    struct nlattr *element;
    int left;
    const struct nlattr *set = list != NULL ? attr_of(h, NFTA_SET_ELEM_LIST_SET) : NULL;
    for (size_t i = 0; set != NULL && i < BRIDGED_SETS; i++)
        if (nla_strcmp(set, bridged_sets[i]) == 0)
            nla_for_each_nested(element, list, left) take_count(counts, i, element);
}
