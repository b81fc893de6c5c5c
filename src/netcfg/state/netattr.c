/* netattr.c: the table of link attributes: where the kernel has each, how wide it is, how it may
 * change. Numbers are those of linux/if_link.h; what may only be set at creation was read in
 * vxlan_nl2conf, vlan_changelink and tun_set_iff of Linux 6.1 and 6.18 and tried on both. */
#include "netcfg/state/netattr.h"

#include <linux/if_link.h>
#include <linux/if_tunnel.h>
#include <stdio.h>
#include <string.h>

#include "base/mem.h"

/* Newer than Debian 12's headers. */
#define KAR_IFLA_BR_FDB_MAX_LEARNED 49 /* since 6.7 */

#define ROW(a, text, k, p, w, n, n6, f) \
    [a] = {.attr = (a),                 \
        .name = (text),                 \
        .kind = (k),                    \
        .place = (p),                   \
        .width = (w),                   \
        .number = (n),                  \
        .number6 = (n6),                \
        .flags = (f)}
#define ANY(a, text, p, w, n) ROW(a, text, LINK_OTHER, p, w, n, 0, 0)
#define BRIDGE(a, text, w, n, f) ROW(a, text, LINK_BRIDGE, AT_INFO, w, n, 0, f)
#define VXLAN(a, text, w, n, f) ROW(a, text, LINK_VXLAN, AT_INFO, w, n, 0, f)
#define BOND(a, text, w, n, f) ROW(a, text, LINK_BOND, AT_INFO, w, n, 0, f)
#define PORT(a, text, n) ROW(a, text, LINK_OTHER, AT_PORT, W_U8, n, 0, 0)

const struct netattr_info netattrs[NA_COUNT] = {
    ANY(NA_UP, "up", AT_FLAGS, W_FLAG, 0),
    ANY(NA_MTU, "mtu", AT_LINK, W_U32, IFLA_MTU),
    ANY(NA_MAC, "mac", AT_LINK, W_MAC, IFLA_ADDRESS),
    ANY(NA_MASTER, "master", AT_LINK, W_IFNAME, IFLA_MASTER),
    /* A VLAN's is IFLA_LINK, a VXLAN's IFLA_VXLAN_LINK: link_vlan.c, link_vxlan.c. */
    ROW(NA_PARENT, "parent", LINK_OTHER, AT_LINK, W_IFNAME, IFLA_LINK, 0, NETATTR_RECREATE),
    ANY(NA_ADDRGENMODE, "addrgenmode", AT_AF6, W_U8, IFLA_INET6_ADDR_GEN_MODE),

    ROW(NA_VLAN_ID, "vlan.id", LINK_VLAN, AT_INFO, W_U16, IFLA_VLAN_ID, 0, NETATTR_RECREATE),
    ROW(NA_VLAN_PROTOCOL, "vlan.protocol", LINK_VLAN, AT_INFO, W_BE16, IFLA_VLAN_PROTOCOL, 0,
        NETATTR_RECREATE),

    BRIDGE(NA_BR_STP, "bridge.stp", W_U32, IFLA_BR_STP_STATE, 0),
    BRIDGE(NA_BR_PRIORITY, "bridge.priority", W_U16, IFLA_BR_PRIORITY, 0),
    BRIDGE(NA_BR_FORWARD_DELAY, "bridge.forward_delay", W_U32, IFLA_BR_FORWARD_DELAY, 0),
    BRIDGE(NA_BR_HELLO, "bridge.hello", W_U32, IFLA_BR_HELLO_TIME, 0),
    BRIDGE(NA_BR_MAX_AGE, "bridge.max_age", W_U32, IFLA_BR_MAX_AGE, 0),
    BRIDGE(NA_BR_AGEING, "bridge.ageing", W_U32, IFLA_BR_AGEING_TIME, 0),
    BRIDGE(NA_BR_VLAN_FILTERING, "bridge.vlan_filtering", W_U8, IFLA_BR_VLAN_FILTERING, 0),
    BRIDGE(
        NA_BR_VLAN_DEFAULT_PVID, "bridge.vlan_default_pvid", W_U16, IFLA_BR_VLAN_DEFAULT_PVID, 0),
    BRIDGE(NA_BR_MCAST_SNOOPING, "bridge.mcast_snooping", W_U8, IFLA_BR_MCAST_SNOOPING,
        NETATTR_OPTIONAL),
    BRIDGE(NA_BR_MCAST_QUERIER, "bridge.mcast_querier", W_U8, IFLA_BR_MCAST_QUERIER,
        NETATTR_OPTIONAL | NETATTR_SINCE_0_5),
    BRIDGE(NA_BR_MCAST_QUERIER_TIMEOUT, "bridge.mcast_querier_interval", W_U64,
        IFLA_BR_MCAST_QUERIER_INTVL, NETATTR_OPTIONAL | NETATTR_SINCE_0_5),
    BRIDGE(NA_BR_MCAST_IGMP_VERSION, "bridge.mcast_igmp_version", W_U8, IFLA_BR_MCAST_IGMP_VERSION,
        NETATTR_OPTIONAL | NETATTR_SINCE_0_5),
    BRIDGE(NA_BR_MCAST_MLD_VERSION, "bridge.mcast_mld_version", W_U8, IFLA_BR_MCAST_MLD_VERSION,
        NETATTR_OPTIONAL | NETATTR_SINCE_0_5),
    BRIDGE(NA_BR_FDB_MAX_LEARNED, "bridge.fdb_max_learned", W_U32, KAR_IFLA_BR_FDB_MAX_LEARNED,
        NETATTR_OPTIONAL),

    VXLAN(NA_VX_ID, "vxlan.id", W_U32, IFLA_VXLAN_ID, NETATTR_RECREATE),
    /* The address may change while it exists, its family may not. */
    ROW(NA_VX_LOCAL, "vxlan.local", LINK_VXLAN, AT_INFO, W_IP, IFLA_VXLAN_LOCAL, IFLA_VXLAN_LOCAL6,
        NETATTR_RECREATE),
    VXLAN(NA_VX_PORT, "vxlan.port", W_BE16, IFLA_VXLAN_PORT, NETATTR_RECREATE),
    VXLAN(NA_VX_TTL, "vxlan.ttl", W_U8, IFLA_VXLAN_TTL, 0),
    VXLAN(NA_VX_TOS, "vxlan.tos", W_U8, IFLA_VXLAN_TOS, 0),
    VXLAN(NA_VX_LEARNING, "vxlan.learning", W_U8, IFLA_VXLAN_LEARNING, 0),
    VXLAN(NA_VX_AGEING, "vxlan.ageing", W_U32, IFLA_VXLAN_AGEING, 0),
    VXLAN(NA_VX_LIMIT, "vxlan.limit", W_U32, IFLA_VXLAN_LIMIT, NETATTR_RECREATE),
    VXLAN(NA_VX_UDP_CSUM, "vxlan.udp_csum", W_U8, IFLA_VXLAN_UDP_CSUM, NETATTR_RECREATE),
    ROW(NA_VX_REMOTE, "vxlan.remote", LINK_VXLAN, AT_INFO, W_IP, IFLA_VXLAN_GROUP,
        IFLA_VXLAN_GROUP6, NETATTR_RECREATE),
    VXLAN(
        NA_VX_SOURCE_PORTS, "vxlan.source_ports", W_BE32, IFLA_VXLAN_PORT_RANGE, NETATTR_RECREATE),

    /* A change of a gretap resets every parameter that it does not repeat. */
    ROW(NA_GRE_TTL, "gre.ttl", LINK_GRETAP, AT_INFO, W_U8, IFLA_GRE_TTL, 0, NETATTR_RECREATE),
    ROW(NA_GRE_TOS, "gre.tos", LINK_GRETAP, AT_INFO, W_U8, IFLA_GRE_TOS, 0, NETATTR_RECREATE),

    ROW(NA_TUN_OWNER, "tun.owner", LINK_TAP, AT_TUN, W_U32, IFLA_TUN_OWNER, 0, 0),
    ROW(NA_TUN_MULTI_QUEUE, "tun.multi_queue", LINK_TAP, AT_TUN, W_U8, IFLA_TUN_MULTI_QUEUE, 0,
        NETATTR_RECREATE),
    ROW(NA_TUN_VNET_HDR, "tun.vnet_hdr", LINK_TAP, AT_TUN, W_U8, IFLA_TUN_VNET_HDR, 0, 0),
    ROW(NA_TUN_QUEUE_LENGTH, "tun.queue_length", LINK_TAP, AT_LINK, W_U32, IFLA_TXQLEN, 0,
        NETATTR_SINCE_0_5),

    /* Read as the far end's index (IFLA_LINK), written as VETH_INFO_PEER: link_veth.c. */
    ROW(NA_VETH_PEER, "veth.peer", LINK_VETH, AT_LINK, W_IFNAME, IFLA_LINK, 0, NETATTR_RECREATE),
    ROW(NA_VETH_PEER_MAC, "veth.peer_mac", LINK_VETH, AT_PEER, W_MAC, IFLA_ADDRESS, 0,
        NETATTR_RECREATE),

    /* The mode is taken without members only, what LACP does while the bond is down. */
    BOND(NA_BOND_MODE, "bond.mode", W_U8, IFLA_BOND_MODE, NETATTR_RECREATE),
    BOND(NA_BOND_HASH_POLICY, "bond.hash_policy", W_U8, IFLA_BOND_XMIT_HASH_POLICY, 0),
    BOND(NA_BOND_LACP_ACTIVE, "bond.lacp_active", W_U8, IFLA_BOND_AD_LACP_ACTIVE,
        NETATTR_RECREATE | NETATTR_OPTIONAL),
    BOND(NA_BOND_LACP_RATE, "bond.lacp_rate", W_U8, IFLA_BOND_AD_LACP_RATE, NETATTR_RECREATE),
    BOND(NA_BOND_MIN_LINKS, "bond.min_links", W_U32, IFLA_BOND_MIN_LINKS, 0),
    BOND(NA_BOND_MIIMON, "bond.miimon", W_U32, IFLA_BOND_MIIMON, 0),
    BOND(NA_BOND_UPDELAY, "bond.updelay", W_U32, IFLA_BOND_UPDELAY, 0),
    BOND(NA_BOND_DOWNDELAY, "bond.downdelay", W_U32, IFLA_BOND_DOWNDELAY, 0),
    BOND(NA_BOND_ARP_INTERVAL, "bond.arp_interval", W_U32, IFLA_BOND_ARP_INTERVAL, 0),
    BOND(NA_BOND_ARP_TARGETS, "bond.arp_ip_target", W_TARGETS, IFLA_BOND_ARP_IP_TARGET, 0),
    BOND(NA_BOND_ARP_VALIDATE, "bond.arp_validate", W_U32, IFLA_BOND_ARP_VALIDATE, 0),
    /* Reported only while that interface is a member: link_bond_options.c. */
    BOND(NA_BOND_PRIMARY, "bond.primary", W_IFNAME, IFLA_BOND_PRIMARY, 0),

    ROW(NA_VRF_TABLE, "vrf.table", LINK_VRF, AT_INFO, W_U32, IFLA_VRF_TABLE, 0, NETATTR_RECREATE),

    PORT(NA_PORT_LEARNING, "port.learning", IFLA_BRPORT_LEARNING),
    PORT(NA_PORT_FLOOD, "port.flood", IFLA_BRPORT_UNICAST_FLOOD),
    PORT(NA_PORT_NEIGH_SUPPRESS, "port.neigh_suppress", IFLA_BRPORT_NEIGH_SUPPRESS),
    PORT(NA_PORT_ISOLATED, "port.isolated", IFLA_BRPORT_ISOLATED),
    PORT(NA_PORT_HAIRPIN, "port.hairpin", IFLA_BRPORT_MODE),
    ROW(NA_PORT_MCAST_ROUTER, "port.mcast_router", LINK_OTHER, AT_PORT, W_U8,
        IFLA_BRPORT_MULTICAST_ROUTER, 0, NETATTR_OPTIONAL | NETATTR_SINCE_0_5),
};

#define SHARED(a, k, w, n, n6)                                                                   \
    {                                                                                            \
        .attr = (a), .kind = (k), .place = AT_INFO, .width = (w), .number = (n), .number6 = (n6) \
    }

/* Attributes of VXLAN that other tunnels have, too. Names and flags are those of netattrs. */
static const struct netattr_info shared[] = {
    SHARED(NA_VX_ID, LINK_GENEVE, W_U32, IFLA_GENEVE_ID, 0),
    SHARED(NA_VX_REMOTE, LINK_GENEVE, W_IP, IFLA_GENEVE_REMOTE, IFLA_GENEVE_REMOTE6),
    SHARED(NA_VX_PORT, LINK_GENEVE, W_BE16, IFLA_GENEVE_PORT, 0),
    SHARED(NA_VX_TTL, LINK_GENEVE, W_U8, IFLA_GENEVE_TTL, 0),
    SHARED(NA_VX_TOS, LINK_GENEVE, W_U8, IFLA_GENEVE_TOS, 0),
    SHARED(NA_VX_UDP_CSUM, LINK_GENEVE, W_U8, IFLA_GENEVE_UDP_CSUM, 0),
    SHARED(NA_VX_ID, LINK_GRETAP, W_BE32, IFLA_GRE_IKEY, 0),
    SHARED(NA_VX_LOCAL, LINK_GRETAP, W_IP, IFLA_GRE_LOCAL, IFLA_GRE_LOCAL),
    SHARED(NA_VX_REMOTE, LINK_GRETAP, W_IP, IFLA_GRE_REMOTE, IFLA_GRE_REMOTE),
};

const struct netattr_info *netattr_on(enum linkkind kind, enum netattr a)
{
    if (netattrs[a].kind == LINK_OTHER || netattrs[a].kind == kind)
        return &netattrs[a];
    for (size_t i = 0; (kind == LINK_GENEVE || kind == LINK_GRETAP) && i < ARRAY_LEN(shared); i++)
        if (shared[i].attr == a && shared[i].kind == kind)
            return &shared[i];
    return NULL;
}

size_t netval_targets(const union netval *v)
{
    static const uint8_t unused[4];
    size_t n = 0;
    while (n < ARP_TARGETS_MAX && memcmp(v->targets[n], unused, sizeof(unused)) != 0)
        n++;
    return n;
}

struct ip netval_target(const union netval *v, size_t i)
{
    struct ip ip = {.family = 4};
    memcpy(ip.b, v->targets[i], sizeof(v->targets[i]));
    return ip;
}

bool netval_add_target(union netval *v, const struct ip *ip)
{
    size_t n = netval_targets(v);
    if (ip->family != 4 || n == ARP_TARGETS_MAX)
        return false;
    memcpy(v->targets[n], ip->b, sizeof(v->targets[n]));
    return true;
}

static void targets_format(const union netval *v, char ret_text[NETATTR_TEXT])
{
    char text[IP_TEXT];
    int at = 0;
    snprintf(ret_text, NETATTR_TEXT, "none");
    for (size_t i = 0; i < netval_targets(v); i++) {
        struct ip ip = netval_target(v, i);
        at += snprintf(ret_text + at, (size_t)(NETATTR_TEXT - at), "%s%.15s", i > 0 ? "," : "",
            ip_format(&ip, text));
    }
}

bool netattr_equal(enum netattr a, const union netval *x, const union netval *y)
{
    switch (netattrs[a].width) {
    case W_MAC:
        return memcmp(&x->mac, &y->mac, sizeof(x->mac)) == 0;
    case W_IFNAME:
        return strcmp(x->s, y->s) == 0;
    case W_IP:
        return ip_cmp(&x->ip, &y->ip) == 0;
    case W_TARGETS:
        return memcmp(x->targets, y->targets, sizeof(x->targets)) == 0;
    default:
        return x->u == y->u;
    }
}

const char *netattr_word(enum netattr a, uint64_t u)
{
    static const char *const modes[] = {"balance-rr", "active-backup", "balance-xor", "broadcast",
        "802.3ad", "balance-tlb", "balance-alb"};
    static const char *const hash_policies[] = {
        "layer2", "layer3+4", "layer2+3", "encap2+3", "encap3+4", "vlan+srcmac"};
    static const char *const sides[] = {"passive", "active"}, *const rates[] = {"slow", "fast"};
    static const char *const validations[] = {
        "none", "active", "backup", "all", "filter", "filter_active", "filter_backup"};
    static const struct {
        enum netattr attr;
        size_t n;
        const char *const *words;
    } rows[] = {
        {NA_BOND_MODE, ARRAY_LEN(modes), modes},
        {NA_BOND_HASH_POLICY, ARRAY_LEN(hash_policies), hash_policies},
        {NA_BOND_LACP_ACTIVE, ARRAY_LEN(sides), sides},
        {NA_BOND_LACP_RATE, ARRAY_LEN(rates), rates},
        {NA_BOND_ARP_VALIDATE, ARRAY_LEN(validations), validations},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++)
        if (rows[i].attr == a)
            return u < rows[i].n ? rows[i].words[u] : NULL;
    return NULL;
}

char *netattr_format(enum netattr a, const union netval *v, char ret_text[NETATTR_TEXT])
{
    switch (netattrs[a].width) {
    case W_MAC:
        mac_format(&v->mac, ret_text);
        break;
    case W_IFNAME:
        snprintf(ret_text, NETATTR_TEXT, "%s", v->s[0] ? v->s : "none");
        break;
    case W_IP:
        ip_format(&v->ip, ret_text);
        break;
    case W_TARGETS:
        targets_format(v, ret_text);
        break;
    case W_FLAG:
        snprintf(ret_text, NETATTR_TEXT, "%s", v->u ? "yes" : "no");
        break;
    case W_BE32: /* a range of ports */
        snprintf(ret_text, NETATTR_TEXT, "%u-%u", (uint16_t)(v->u >> 16), (uint16_t)v->u);
        break;
    case W_BE16:
        if (a == NA_VLAN_PROTOCOL) {
            snprintf(ret_text, NETATTR_TEXT, "%s", v->u == 0x88a8 ? "802.1ad" : "802.1Q");
            break;
        } /* fall through */
    default:
        if (netattr_word(a, v->u) != NULL)
            snprintf(ret_text, NETATTR_TEXT, "%s", netattr_word(a, v->u));
        else
            snprintf(ret_text, NETATTR_TEXT, "%llu", (unsigned long long)v->u);
    }
    return ret_text;
}
