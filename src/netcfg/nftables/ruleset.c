/* ruleset.c: the text of kar's nftables tables, and the layout of their elements. */
#include "netcfg/nftables/ruleset.h"

#include <linux/netfilter.h>
#include <stdio.h>
#include <string.h>

#include "base/mem.h"

const struct ruleset_family ruleset_families[RULESET_TABLES] = {
    [TABLE_INET] = {"inet", NFPROTO_INET},
    [TABLE_ARP] = {"arp", NFPROTO_ARP},
};

const struct ruleset_set ruleset_sets[RULESET_SETS] = {
    {TABLE_INET, "isolated", FILTER_ISOLATE},
    {TABLE_INET, "confined", FILTER_ISOLATE, .has_underlay = true},
    {TABLE_INET, "vnis4", FILTER_VNI, 4},
    {TABLE_INET, "vnis6", FILTER_VNI, 6},
    {TABLE_INET, "endpoints4", FILTER_ENDPOINT, 4, .has_underlay = true},
    {TABLE_INET, "endpoints6", FILTER_ENDPOINT, 6, .has_underlay = true},
    {TABLE_INET, "routed4", FILTER_ENDPOINT, 4},
    {TABLE_INET, "routed6", FILTER_ENDPOINT, 6},
    {TABLE_ARP, "isolated", FILTER_ISOLATE},
};

/* --- rules ------------------------------------------------------------------------------------ */

/* The VNI is 24 bits at bit 96 of the UDP header (RFC 7348 §5). */
#define VNI "@th,96,24"
#define TUNNEL "udp dport . " VNI

struct rule {
    const char *text, *comment;
};

/* clang-format off */
#define BOTH_FAMILIES(RULES) RULES("ip", "ipv4", "4"), RULES("ip6", "ipv6", "6")

/* An overlay on a loopback is carried by any routed interface, and its routes may be asymmetric. The
 * reverse path is checked only on the kinds of interface that guests are attached to. */
#define SPOOFED(ip, v) \
    {TUNNEL " . " ip " saddr @routed" v " meta iifkind { \"bridge\", \"tun\" } " \
        "fib saddr . iif oif missing counter drop", "a guest with the address of an endpoint"}

#define INPUT(ip, proto, v) \
    {TUNNEL " . " ip " saddr . iifname @endpoints" v " accept", "from an endpoint, on the underlay"}, \
    SPOOFED(ip, v), \
    {TUNNEL " . " ip " saddr @routed" v " accept", "from an endpoint of a routed overlay"}, \
    {"meta nfproto " proto " " TUNNEL " @vnis" v " counter drop", "not from an endpoint"}

#define OUTPUT(ip, proto, v) \
    {TUNNEL " . " ip " daddr . oifname @endpoints" v " accept", "to an endpoint, on the underlay"}, \
    {TUNNEL " . " ip " daddr @routed" v " accept", "to an endpoint of a routed overlay"}, \
    {"meta nfproto " proto " " TUNNEL " @vnis" v " counter drop", "not to an endpoint on the underlay"}

/* Source NAT would give a guest's packet the address of this host, which other endpoints accept. */
#define FORWARD(ip, proto, v) \
    {TUNNEL " . " ip " daddr . oifname @endpoints" v " " \
        TUNNEL " . " ip " saddr . iifname != @endpoints" v " counter drop", \
        "to an endpoint, not from one"}, \
    SPOOFED(ip, v), \
    {TUNNEL " . " ip " daddr @routed" v " " TUNNEL " . " ip " saddr != @routed" v " counter drop", \
        "to an endpoint of a routed overlay, not from one"}

/* The same for GRE, in the same sets: its protocol type is where UDP has the destination port, and
 * the VNI is its key. A checksum would move the key, but the devices drop packets that have one.
 * The protocol is a number, because nft needs /etc/protocols for its name. */
#define GRE "th dport . @th,40,24"
/* The protocol comes last: nft 1.0.6 aborts when it lists a raw match that follows it. */
#define TO_GRE(chain) \
    {"meta nfproto ipv4 @th,0,16 & 0xa000 == 0x2000 @th,32,8 0 meta l4proto 47 goto " chain, "GRE with a key"}
#define GRE_SPOOFED \
    {GRE " . ip saddr @routed4 meta iifkind { \"bridge\", \"tun\" } fib saddr . iif oif missing counter drop", \
        "a guest with the address of an endpoint"}

#define ISOLATED {"iifname @isolated counter drop", "the host has no address on this switch"}
/* The switch of an overlay with a subnet. An element is its name twice, because nft cannot compare
 * the input interface with the output interface. */
#define FROM_CONFINED "iifname . iifname @confined "
/* The host would send its answer into another network. Its own multicast loops back here. */
#define FOREIGN_SOURCE(match) \
    {FROM_CONFINED match " fib saddr type != local fib saddr . iif oif missing counter drop", \
        "not from the overlay's subnet"}
/* Linux lowers the MTU of whichever path the message names, also that of the underlay. */
#define TOO_BIG(match) {FROM_CONFINED match " counter drop", "a guest is not on the path"}
/* A bridge passes frames for the addresses that IEEE 802.1Q reserves up on the port, not on itself.
 * No IP or ARP traffic uses them, but a guest could. */
#define RESERVED {"meta pkttype multicast ether daddr & ff:ff:ff:ff:ff:f0 == 01:80:c2:00:00:00 counter drop", \
    "bypasses its bridge"}
#define NOT_UDP {"meta l4proto != udp accept", "not a tunnel"}
#define END {NULL, NULL}

static const struct chain {
    enum ruleset_table table;
    const char *name;
    bool is_hook; /* it is attached to the hook of its name */
    const struct rule *rules;
} chains[] = {
    /* IPv6 reassembles after the input hook, so a sender could put the VNI into a later fragment. */
    {TABLE_INET, "first_fragment", false, (const struct rule[]){
        {VNI " <= 0xffffff return", "long enough to have a VNI"},
        {"counter drop", "too short to be checked"},
        END}},
    {TABLE_INET, "gre_input", false, (const struct rule[]){
        {GRE " . ip saddr . iifname @endpoints4 accept", "from an endpoint, on the underlay"},
        GRE_SPOOFED,
        {GRE " . ip saddr @routed4 accept", "from an endpoint of a routed overlay"},
        {GRE " @vnis4 counter drop", "not from an endpoint"},
        END}},
    {TABLE_INET, "gre_forward", false, (const struct rule[]){
        {GRE " . ip daddr . oifname @endpoints4 " GRE " . ip saddr . iifname != @endpoints4 counter drop",
            "to an endpoint, not from one"},
        GRE_SPOOFED,
        {GRE " . ip daddr @routed4 " GRE " . ip saddr != @routed4 counter drop",
            "to an endpoint of a routed overlay, not from one"},
        END}},
    {TABLE_INET, "gre_output", false, (const struct rule[]){
        {GRE " . ip daddr . oifname @endpoints4 accept", "to an endpoint, on the underlay"},
        {GRE " . ip daddr @routed4 accept", "to an endpoint of a routed overlay"},
        {GRE " @vnis4 counter drop", "not to an endpoint on the underlay"},
        END}},
    {TABLE_INET, "input", true, (const struct rule[]){
        ISOLATED,
        {FROM_CONFINED "fib daddr . iif type != { local, broadcast, multicast } counter drop",
            "not to the host's address in the overlay"},
        {FROM_CONFINED "icmpv6 type { nd-router-advert, nd-redirect } counter drop", "a guest is not a router"},
        FOREIGN_SOURCE("ip saddr != 0.0.0.0"),
        FOREIGN_SOURCE("ip6 saddr != :: ip6 saddr != fe80::/10"),
        TOO_BIG("icmp type destination-unreachable icmp code frag-needed"),
        TOO_BIG("icmpv6 type packet-too-big"),
        RESERVED,
        TO_GRE("gre_input"),
        NOT_UDP,
        BOTH_FAMILIES(INPUT),
        {"frag frag-off 0 frag more-fragments 1 meta l4proto udp jump first_fragment", "IPv6 fragments"},
        END}},
    /* With br_netfilter, bridged frames pass this hook, too: in and out through the same switch. */
    {TABLE_INET, "forward", true, (const struct rule[]){
        {"iifname @isolated oifname @isolated accept", "bridged, not routed"},
        ISOLATED,
        {"iifname . oifname @confined accept", "bridged within an overlay"},
        {FROM_CONFINED "counter drop", "routed out of an overlay"},
        {"oifname . oifname @confined counter drop", "routed into an overlay"},
        TO_GRE("gre_forward"),
        NOT_UDP,
        BOTH_FAMILIES(FORWARD),
        END}},
    {TABLE_INET, "output", true, (const struct rule[]){TO_GRE("gre_output"), NOT_UDP, BOTH_FAMILIES(OUTPUT), END}},
    {TABLE_ARP, "input", true, (const struct rule[]){ISOLATED, RESERVED, END}},
};
/* clang-format on */

enum { PRIORITY = -10 }; /* before the host's firewall, whose verdict still applies afterwards */

size_t ruleset_chain_count(enum ruleset_table t)
{
    size_t n = 0;
    for (size_t c = 0; c < ARRAY_LEN(chains); c++)
        n += chains[c].table == t;
    return n;
}

/* FNV-1a. It tells versions of kar apart, and is no defence against root. */
static uint32_t checksum(void)
{
    uint32_t hash = 0x811c9dc5;
    for (size_t c = 0; c < ARRAY_LEN(chains); c++)
        for (const struct rule *r = chains[c].rules; r->text != NULL; r++)
            for (const char *p = r->text; *p != '\0'; p++)
                hash = (hash ^ (uint8_t)*p) * 0x01000193;
    return hash;
}

static char *comment_of(const struct rule *r, char ret[RULESET_COMMENT])
{
    if (r == chains[0].rules)
        snprintf(ret, RULESET_COMMENT, "%s (ruleset %08x)", r->comment, checksum());
    else
        snprintf(ret, RULESET_COMMENT, "%s", r->comment);
    return ret;
}

bool ruleset_rule(
    enum ruleset_table t, size_t i, const char **ret_chain, char ret_comment[RULESET_COMMENT])
{
    for (size_t c = 0; c < ARRAY_LEN(chains); c++) {
        for (const struct rule *r = chains[c].rules; chains[c].table == t && r->text != NULL; r++) {
            if (i-- > 0)
                continue;
            *ret_chain = chains[c].name;
            comment_of(r, ret_comment);
            return true;
        }
    }
    return false;
}

/* --- elements --------------------------------------------------------------------------------- */

bool ruleset_set_has(const struct ruleset_set *s, const struct netfilter *f)
{
    return s->role == f->role && s->ip_family == f->peer.family &&
           s->has_underlay == (f->underlay[0] != '\0');
}

/* Each member of a key is padded to four bytes: port, VNI, address, interface name. */
enum { KEY_VNI = 4, KEY_PEER = 8 };

static size_t peer_bytes(const struct ruleset_set *s)
{
    return s->role != FILTER_ENDPOINT ? 0 : s->ip_family == 4 ? 4 : 16;
}

size_t ruleset_key_write(
    const struct ruleset_set *s, const struct netfilter *f, uint8_t ret_key[RULESET_KEY_MAX])
{
    memset(ret_key, 0, RULESET_KEY_MAX);
    if (s->role == FILTER_ISOLATE) {
        memcpy(ret_key, f->link, strnlen(f->link, IFNAME_MAX));
        memcpy(ret_key + IFNAME_BYTES, f->underlay, strnlen(f->underlay, IFNAME_MAX));
        return s->has_underlay ? 2 * IFNAME_BYTES : IFNAME_BYTES;
    }
    const uint8_t tunnel[KEY_PEER] = {(uint8_t)(f->port >> 8), (uint8_t)f->port, 0, 0,
        (uint8_t)(f->vni >> 16), (uint8_t)(f->vni >> 8), (uint8_t)f->vni};
    size_t n = KEY_PEER + peer_bytes(s);
    memcpy(ret_key, tunnel, sizeof(tunnel));
    memcpy(ret_key + KEY_PEER, f->peer.b, peer_bytes(s));
    memcpy(ret_key + n, f->underlay, strnlen(f->underlay, IFNAME_MAX));
    return s->has_underlay ? n + IFNAME_BYTES : n;
}

bool ruleset_key_read(const struct ruleset_set *s, const uint8_t *key, size_t n,
    const char *comment, struct netfilter *ret)
{
    struct netfilter f = {.role = s->role, .peer.family = s->ip_family};
    uint8_t again[RULESET_KEY_MAX];
    if (n != ruleset_key_write(s, &f, again))
        return false;
    strncpy(f.link, s->role == FILTER_ISOLATE ? (const char *)key : comment, IFNAME_MAX);
    if (s->role != FILTER_ISOLATE) {
        f.port = (uint16_t)(key[0] << 8 | key[1]);
        f.vni = (uint32_t)(key[KEY_VNI] << 16 | key[KEY_VNI + 1] << 8 | key[KEY_VNI + 2]);
        memcpy(f.peer.b, key + KEY_PEER, peer_bytes(s));
    }
    if (s->has_underlay)
        strncpy(f.underlay, (const char *)key + n - IFNAME_BYTES, IFNAME_MAX);
    ruleset_key_write(s, &f, again);
    if (f.link[0] == '\0' || !ruleset_set_has(s, &f) || memcmp(key, again, n) != 0)
        return false;
    *ret = f;
    return true;
}

/* --- the script ------------------------------------------------------------------------------- */

/* Linux allows almost any byte in an interface name. A string of nft has no escapes, and * in it is
 * a wildcard. */
static bool is_plain(const char *name)
{
    return name[strspn(
               name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-")] == '\0';
}

bool ruleset_script_has(const struct netfilter *f)
{
    return is_plain(f->link) && is_plain(f->underlay);
}

static void add_element(struct buf *b, const struct ruleset_set *s, const struct netfilter *f)
{
    char ip[IP_TEXT];
    if (s->role == FILTER_ISOLATE) {
        buf_printf(b, "\"%s%s%s\",\n", f->link, s->has_underlay ? "\" . \"" : "", f->underlay);
        return;
    }
    buf_printf(b, "%u . %u", f->port, f->vni);
    if (s->role == FILTER_ENDPOINT)
        buf_printf(b, " . %s", ip_format(&f->peer, ip));
    if (s->has_underlay)
        buf_printf(b, " . \"%s\"", f->underlay);
    buf_printf(b, " comment \"%s\",\n", f->link);
}

static void add_set(
    struct buf *b, const struct ruleset_set *s, const struct netfilter *entries, size_t n)
{
    bool any = false;
    buf_printf(
        b, "set %s {\n%s", s->name, s->role == FILTER_ISOLATE ? "type ifname" : "typeof " TUNNEL);
    if (s->role == FILTER_ENDPOINT)
        buf_add_str(b, s->ip_family == 4 ? " . ip saddr" : " . ip6 saddr");
    if (s->has_underlay)
        buf_add_str(b, s->role == FILTER_ISOLATE ? " . ifname" : " . iifname");
    buf_add_str(b, "\n");
    for (size_t i = 0; i < n; i++) {
        if (!ruleset_set_has(s, &entries[i]) || !ruleset_script_has(&entries[i]))
            continue;
        if (!any)
            buf_add_str(b, "elements = {\n");
        any = true;
        add_element(b, s, &entries[i]);
    }
    buf_add_str(b, any ? "}\n}\n" : "}\n");
}

static void add_chain(struct buf *b, const struct chain *c)
{
    char comment[RULESET_COMMENT];
    buf_printf(b, "chain %s {\n", c->name);
    if (c->is_hook)
        buf_printf(b, "type filter hook %s priority %d\n", c->name, PRIORITY);
    for (const struct rule *r = c->rules; r->text != NULL; r++)
        buf_printf(b, "%s comment \"%s\"\n", r->text, comment_of(r, comment));
    buf_add_str(b, "}\n");
}

void ruleset_script(const struct netfilter *entries, size_t n, struct buf *ret)
{
    for (enum ruleset_table t = 0; t < RULESET_TABLES; t++) {
        const char *family = ruleset_families[t].name;
        /* Adding the table first lets the deletion succeed where there is none. */
        buf_printf(ret, "add table %s " RULESET_TABLE "\n", family);
        buf_printf(ret, "delete table %s " RULESET_TABLE "\n", family);
        buf_printf(ret, "table %s " RULESET_TABLE " {\n", family);
        for (size_t s = 0; s < RULESET_SETS; s++)
            if (ruleset_sets[s].table == t)
                add_set(ret, &ruleset_sets[s], entries, n);
        for (size_t c = 0; c < ARRAY_LEN(chains); c++)
            if (chains[c].table == t)
                add_chain(ret, &chains[c]);
        buf_add_str(ret, "}\n");
    }
}
