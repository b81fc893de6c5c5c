/* part_drop_log.c: the rules that record dropped packets. They give no verdict, and may overwrite
 * the packet mark because the caller drops the packet.
 *
 * An entry lasts while packets refresh it, so a limit on new entries alone would not bound their
 * number. A packet therefore needs a lease for its entry, which costs one token of the port's
 * budget and is never refreshed. */
#include "netcfg/nftables/part_drop_log.h"

/* clang-format off */
#define PURPOSE "list of recent drops"
#define RECENT (NFT_DYNAMIC | NFT_TIMEOUTS | NFT_LARGE)
#define RECORDS(name, ...) {TABLE_BRIDGE, "drop_" name, PURPOSE, {NFT_IFNAME, NFT_MARK, __VA_ARGS__}, .flags = RECENT
#define ENTRIES(suffix) \
    RECORDS("flows4" suffix, NFT_PROTO, NFT_PORT, NFT_IPV4)}, \
    RECORDS("flows6" suffix, NFT_PROTO, NFT_PORT, NFT_IPV6)}, \
    RECORDS("sources4" suffix, NFT_IPV4)}, \
    RECORDS("sources6" suffix, NFT_RAW128)}, \
    RECORDS("frames" suffix, NFT_PORT, NFT_MAC), .type = "type ifname . mark . ether_type . ether_addr"}

static const struct nft_set sets[] = {
    [DROP_LOG_PORTS] = {TABLE_BRIDGE, "drop_ports", PURPOSE, {NFT_IFNAME}, {NFT_MARK}},
    [DROP_LOG_STANDBY] = {TABLE_BRIDGE, "drop_standby", PURPOSE, {NFT_IFNAME}},
    [DROP_LOG_BUDGETS] = RECORDS("budgets", NFT_NONE)},
    [DROP_LOG_MISSED] = RECORDS("missed", NFT_NONE)},
    [DROP_LOG_FLOWS4] = ENTRIES(""),
    [DROP_LOG_LEASES] = ENTRIES("_leases"),
};

#define TIMEOUT " timeout " NFT_TEXT(DROP_LOG_TIMEOUT_S) "s"
_Static_assert(DROP_LOG_BURST * 60 <= DROP_LOG_PER_MINUTE * DROP_LOG_TIMEOUT_S, "a budget is full when it expires");

#define TAG(link) link " . meta mark"
#define COUNT(set, key) " update @drop_" set " { " key TIMEOUT " counter }"
#define SPEND(link) " update @drop_budgets { " TAG(link) TIMEOUT \
    " limit rate " NFT_TEXT(DROP_LOG_PER_MINUTE) "/minute burst " NFT_TEXT(DROP_LOG_BURST) " packets }"
#define RECORD_KEY(chain, link, set, key) \
    {TABLE_BRIDGE, "drop_" chain, NULL, NFT_RULES( \
        {key " != @drop_" set "_leases" SPEND(link) " add @drop_" set "_leases { " key TIMEOUT " }", "a new lease"}, \
        {key " @drop_" set "_leases" COUNT(set, key) " return", "count the packet"}, \
        {COUNT("missed", TAG(link)), "not recorded"})}
#define RECORD(chain, link, set, fields) RECORD_KEY(chain, link, set, TAG(link) " . " fields)

#define FLOWS(chain, link, peer, service) \
    RECORD(chain "4", link, "flows4", "meta l4proto . " service " . ip " peer), \
    RECORD(chain "6", link, "flows6", "meta l4proto . " service " . ip6 " peer)
#define BY_FAMILY(match, chain, comment) \
    {"meta protocol ip " match "goto drop_" chain "4", comment}, \
    {"meta protocol ip6 " match "goto drop_" chain "6", comment}
#define HAS_PORTS "meta l4proto { 6, 17 } "

/* The type and code of ICMP are in the place of a source port. */
#define FIREWALL(d, link, peer) \
    FLOWS(d "_dport", link, peer, "th dport"), \
    FLOWS(d "_sport", link, peer, "th sport"), \
    FLOWS(d "_other", link, peer, "th dport & 0"), \
    RECORD(d "_frame", link, "frames", "meta protocol . ether saddr"), \
    {TABLE_BRIDGE, "drop_" d, NULL, NFT_RULES( \
        NFT_LATER_FRAGMENTS("return"), \
        BY_FAMILY(HAS_PORTS, d "_dport", "TCP or UDP"), \
        BY_FAMILY("meta l4proto { 1, 58 } ", d "_sport", "ICMP"), \
        BY_FAMILY("", d "_other", "another protocol"), \
        {"goto drop_" d "_frame", "not IP"})}, \
    {TABLE_BRIDGE, "drop_" d "_reply", NULL, NFT_RULES( \
        NFT_LATER_FRAGMENTS("return"), \
        BY_FAMILY(HAS_PORTS, d "_sport", "TCP or UDP"), \
        {"goto drop_" d, "has no ports"})}

#define CASE(dropped, link, cause, chain) \
    {"meta mark " DROPPED_##dropped " meta mark set " link " map @drop_ports " \
        "meta mark set meta mark | " NFT_TEXT(DROP_CAUSE_##cause) " goto drop_" chain, "the port has a list"}

static const struct nft_chain chains[] = {
    FIREWALL("in", "oifname", "saddr"),
    FIREWALL("out", "iifname", "daddr"),
    RECORD("source4", "iifname", "sources4", "ip saddr"),
    RECORD("source6", "iifname", "sources6", "@nh,64,128"),
    RECORD("sender", "iifname", "sources4", "arp saddr ip"),
    RECORD("target", "iifname", "sources6", "@th,64,128"),
    {TABLE_BRIDGE, "drop_source", NULL, NFT_RULES(
        BY_FAMILY("", "source", "IP"),
        {"goto drop_sender", "ARP"})},
    {TABLE_BRIDGE, DROP_HOOK, NULL, NFT_RULES(
        CASE(IN, "oifname", IN, "in"),
        CASE(OUT, "iifname", OUT, "out"),
        CASE(IN_REPLY, "oifname", OUT, "in_reply"),
        CASE(OUT_REPLY, "iifname", IN, "out_reply"),
        CASE(IN_INVALID, "oifname", INVALID_IN, "in"),
        CASE(OUT_INVALID, "iifname", INVALID_OUT, "out"),
        CASE(ADDRESS, "iifname", ADDRESS, "source"),
        CASE(TARGET, "iifname", ADDRESS, "target"),
        CASE(MAC, "iifname", MAC, "out_frame")),
        .is_filling = true},
};

static const struct nft_chain hook[] = {{TABLE_BRIDGE, DROP_HOOK, NULL, (const struct nft_rule[]){{NULL, NULL}}}};
/* clang-format on */

const struct nft_part part_drop_hook = {
    "drop hook", NULL, 0, NFT_LIST(hook), .is_always_rendered = true, .purpose = "the " PURPOSE};
const struct nft_part part_drop_log = {"drop log", NFT_LIST(sets), NFT_LIST(chains),
    1U << PART_DROP_HOOK, .is_always_rendered = true, .purpose = "the " PURPOSE};
