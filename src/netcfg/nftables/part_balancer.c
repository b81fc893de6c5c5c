/* part_balancer.c: translates new connections to a load balancer's targets (docs/adr/0080).
 *
 * The part is installed with a node's first routed overlay, so a balancer only adds elements.
 *
 * A client may use one source port for a balancer and for its target, which would see the two
 * connections as one. Source NAT gives the later one another port, but exists only in the IP layer.
 * So the first packet of a direct connection takes a detour through the gateway, and the others do
 * so only if that has changed the port. */
#include "netcfg/nftables/part_balancer.h"

/* clang-format off */
/* nft 1.0.6 cannot list a `typeof` of more than four fields, so a bucket's number also stands for the
 * protocol, and the set that no rule reads has its zone as a mark. */
#define SETS_OF(i, IP, ip, v) \
    [BALANCER_INSIDE + (i)] = {TABLE_INET, "balancer_inside" v, "load balancer for guests", \
        .key = {NFT_ZONE, IP, NFT_PROTO, NFT_PORT}, .uses = USE_BALANCER}, \
    [BALANCER_OUTSIDE + (i)] = {TABLE_INET, "balancer_outside" v, "load balancer for the outside", \
        .key = {NFT_IFNAME, IP, NFT_PROTO, NFT_PORT}, .uses = USE_BALANCER}, \
    [BALANCER_BUCKETS + (i)] = {TABLE_INET, "balancer_buckets" v, "bucket of a load balancer", \
        .key = {NFT_ZONE, IP, NFT_PORT, NFT_MARK}, .data = {IP, NFT_PORT}, \
        .type = "typeof ct zone . " ip " daddr . th dport . numgen random mod 2 : " ip " daddr . th dport"}, \
    [BALANCER_SELF + (i)] = {TABLE_INET, "balancer_self" v, "hairpin NAT of a load balancer", \
        .key = {NFT_ZONE, IP, IP}}, \
    [BALANCER_TARGETS + (i)] = {TABLE_INET, "balancer_targets" v, "target of a load balancer", \
        .key = {NFT_MARK, IP, NFT_MARK, IP, NFT_PORT}, .data = {NFT_MARK}, .uses = USE_BALANCER}, \
    [BALANCER_DIRECT + (i)] = {TABLE_BRIDGE, "balancer_direct" v, "direct access to a target", \
        .key = {NFT_IFNAME, IP, NFT_PROTO, NFT_PORT}, .uses = USE_BALANCER}, \
    [BALANCER_DIRECT_ANY + (i)] = {TABLE_BRIDGE, "balancer_direct_any" v, "direct access to a target", \
        .key = {NFT_IFNAME, IP}, .uses = USE_BALANCER}, \
    [BALANCER_CLIENTS + (i)] = {TABLE_BRIDGE, "balancer_clients" v, "direct access to a target", \
        .key = {NFT_IFNAME, IP}, .flags = NFT_INTERVALS}

static const struct nft_set sets[BALANCER_SETS] = {
    [BALANCER_GATEWAYS] = {TABLE_BRIDGE, "balancer_gateways", "gateway for load balancers",
        .key = {NFT_IFNAME}, .data = {NFT_MAC}},
    [BALANCER_SENDERS] = {TABLE_BRIDGE, "balancer_senders", "direct access to a target",
        .key = {NFT_ZONE, NFT_MARK}, .data = {NFT_MAC}, .flags = NFT_DYNAMIC | NFT_TIMEOUTS | NFT_LARGE,
        .type = "typeof ct zone . ct id : ether saddr"},
    SETS_OF(0, NFT_IPV4, "ip", "4"),
    SETS_OF(1, NFT_IPV6, "ip6", "6"),
};

#define BOTH(RULE) RULE("ip", "4"), RULE("ip6", "6")

/* The modulus is a constant, so each size has its rule, and a balancer has the buckets of one. The
 * digits of the offset are those of balancer_first_bucket. Every node has the same seed. */
#define BUCKET(ip, v, protocol, sticky, client, size, digits) \
    {"meta l4proto " protocol " dnat " ip " to ct zone . " ip " daddr . th dport . jhash " client \
        " mod " size " seed 0x6b6172 offset " protocol sticky digits " map @balancer_buckets" v, size " buckets"}
#define SIZES(...) BUCKET(__VA_ARGS__, "64", "0064"), BUCKET(__VA_ARGS__, "256", "0256"), BUCKET(__VA_ARGS__, "1024", "1024")
#define AFFINITIES(ip, v, protocol) \
    SIZES(ip, v, protocol, "0", ip " saddr . th sport"), SIZES(ip, v, protocol, "1", ip " saddr")
#define SELECT(ip, v) \
    {TABLE_INET, "balancer_select" v, NULL, NFT_RULES( \
        {SET_LABEL(BALANCED), "a balanced connection"}, \
        AFFINITIES(ip, v, "6"), \
        AFFINITIES(ip, v, "17"), \
        {"counter drop", "no target"})}

#define LISTENER(ip) " . " ip " daddr . meta l4proto . th dport "
#define FROM_GUEST(ip, v) \
    {"iifname @zones_routed ct zone" LISTENER(ip) "@balancer_inside" v " goto balancer_select" v, "from a guest"}
#define FROM_OUTSIDE(ip, v) {"iifname" LISTENER(ip) "@balancer_outside" v " goto balancer_select" v, "from outside"}
#define TO_ITSELF(ip, v) \
    {"ct zone . " ip " saddr . " ip " daddr @balancer_self" v " snat " ip " to ct original " ip " daddr", \
        "the client is the target"}
/* A client that migrates to its target's node meets that node's entry of the same connection. With
 * another source port it would get a reset; this way its packets are dropped until the sweep. */
#define MID_STREAM(ip, v) {"tcp flags & syn == 0 snat " ip " to " ip " saddr : tcp sport", "an open connection keeps its port"}

#define TO_TARGET(ip, v) \
    {"meta ibrname . " ip " daddr . meta l4proto . th dport @balancer_direct" v " goto balancer_direct_client", "to a target"}
#define TO_ANY_PORT(ip, v) \
    {"meta l4proto { 6, 17 } meta ibrname . " ip " daddr @balancer_direct_any" v " goto balancer_direct_client", \
        "to the target of a forward"}
#define ROUTABLE(ip, v, hops) \
    {ip " " hops " > 1 meta ibrname . " ip " saddr @balancer_clients" v " " TO_GATEWAY "goto balancer_detour", \
        "the gateway can route it"}
#define ON_LINK(ip, hops) {ip " " hops " 254 " ip " " hops " set 255", "RFC 5082: it has not left the link"}

static const struct nft_chain chains[] = {
    BOTH(SELECT),
    {TABLE_INET, "balancer_dnat", NULL, NFT_RULES(
        BOTH(FROM_GUEST),
        BOTH(FROM_OUTSIDE))},
    {TABLE_INET, "balancer_source", NULL, NFT_RULES(
        BOTH(TO_ITSELF),
        BOTH(MID_STREAM))},
    {TABLE_BRIDGE, "balancer_direct", NULL, NFT_RULES(
        {"ct status dnat return", "not a direct connection"},
        {"ct status snat " TO_GATEWAY "ct direction original goto balancer_detour", "its source port was taken"},
        {"ct status confirmed return", "not the first packet"},
        {"tcp flags & (syn | ack) != syn return", "an open connection keeps its port"},
        BOTH(TO_TARGET),
        BOTH(TO_ANY_PORT))},
    {TABLE_BRIDGE, "balancer_direct_client", NULL, NFT_RULES(
        {"iifname @router_tunnels return", "the client's node has chosen the port"},
        ROUTABLE("ip", "4", "ttl"),
        ROUTABLE("ip6", "6", "hoplimit"))},
    /* The target's firewall may recognise the client only by its MAC address. */
    {TABLE_BRIDGE, "balancer_detour", NULL, NFT_RULES(
        {SET_LABEL(DETOUR) "update @balancer_senders { ct zone . ct id timeout 3s : ether saddr }", "save the sender"})},
    {TABLE_BRIDGE, "balancer_detour_end", NULL, NFT_RULES(
        {"ether saddr set ct zone . ct id map @balancer_senders", "restore the sender"},
        ON_LINK("ip", "ttl"),
        ON_LINK("ip6", "hoplimit"))},
    /* Nothing that could reach a service of the host which later has the check's source port. */
    {TABLE_INET, "balancer_check_reply", NULL, NFT_RULES(
        {"tcp flags & (ack | rst) != 0 return", "an answer"},
        {"icmp type destination-unreachable icmp code != 4 return", "a refusal"},
        {"icmpv6 type destination-unreachable return", "a refusal"},
        {"goto router_gateway", "like any other packet"})},
};
/* clang-format on */

const struct nft_part part_balancer = {"balancer", NFT_LIST(sets), NFT_LIST(chains),
    .needs = 1 << PART_ROUTER | 1 << PART_ZONES | 1 << PART_HAIRPIN,
    .purpose = "the load balancers"};
