/* fields_host.c: the fields of bonds, VLANs, loopbacks, routes and policy rules. */
#include "schema/fields.h"

static const char *const bond_modes[] = {"active-backup", "802.3ad", "balance-xor", "balance-rr",
    "broadcast", "balance-tlb", "balance-alb", NULL};
static const char *const hash_policies[] = {
    "layer2", "layer2+3", "layer3+4", "encap2+3", "encap3+4", "vlan+srcmac", NULL};
static const char *const lacp_sides[] = {"active", "passive", NULL};
static const char *const lacp_rates[] = {"slow", "fast", NULL};
static const char *const arp_validations[] = {
    "none", "active", "backup", "all", "filter", "filter_active", "filter_backup", NULL};
static const char *const vlan_protocols[] = {"802.1Q", "802.1ad", NULL};
static const char *const route_types[] = {
    "unicast", "blackhole", "unreachable", "prohibit", "throw", NULL};
static const char *const rule_actions[] = {"lookup", "blackhole", "unreachable", "prohibit", NULL};
const char *const schema_ip_families[] = {"ipv4", "ipv6", NULL};

/* clang-format off */
const struct field bond_fields[] = {
    {"members", F_REF, REQUIRED | LIST | PER_NODE, .refs = K(NIC) | K(BOND), .acts = "IFLA_MASTER of the members",
     .label = "members",
     .help = "member interfaces: NICs, NIC roles, or bonds of NICs; a member's settings are restored when it is "
             "removed"},
    {"mode", F_ENUM, RECREATES, .of = bond_modes, DEFAULT_TEXT("active-backup"), .acts = "IFLA_BOND_MODE",
     .label = "bonding mode",
     .help = "bonding mode; 802.3ad requires LACP on the physical switch; active-backup, balance-tlb and balance-alb require "
             "no switch configuration"},
    {"hash_policy", F_ENUM, 0, .of = hash_policies, .acts = "IFLA_BOND_XMIT_HASH_POLICY",
     .label = "hash policy", .group = GROUP_BALANCING,
     .help = "transmit hash policy, which selects the member for a frame (802.3ad, balance-xor, balance-tlb); "
             "a new bond gets layer3+4; unset: layer2"},
    {"lacp", F_ENUM, RECREATES, .of = lacp_sides, DEFAULT_TEXT("active"), .acts = "IFLA_BOND_AD_LACP_ACTIVE",
     .label = "LACP mode", .group = GROUP_BALANCING,
     .help = "LACP mode: active sends LACPDUs, passive only replies to them (802.3ad)"},
    {"lacp_rate", F_ENUM, RECREATES, .of = lacp_rates, DEFAULT_TEXT("slow"), .acts = "IFLA_BOND_AD_LACP_RATE",
     .label = "LACP rate", .group = GROUP_BALANCING,
     .help = "LACPDU rate requested from the partner: slow is every 30 seconds, fast every second (802.3ad)"},
    {"min_links", F_UINT, 0, {0, MIN_LINKS_MAX}, DEFAULT_INT(0), .unit = "members", .acts = "IFLA_BOND_MIN_LINKS",
     .label = "minimum links", .group = GROUP_BALANCING,
     .help = "minimum number of working members for the bond to have a link (802.3ad)"},
    {"miimon", F_UINT, 0, {1, MIIMON_MAX}, DEFAULT_INT(100), .unit = "ms", .acts = "IFLA_BOND_MIIMON",
     .label = "link check interval", .group = GROUP_MONITORING,
     .help = "interval at which the members' link state is checked"},
    {"updelay", F_UINT, 0, {0, BOND_DELAY_MAX}, DEFAULT_INT(0), .unit = "ms", .acts = "IFLA_BOND_UPDELAY",
     SINCE_ON_NODE(0_3), .label = "up delay", .group = GROUP_MONITORING,
     .help = "delay before a member is used after its link comes up; a multiple of miimon"},
    {"downdelay", F_UINT, 0, {0, BOND_DELAY_MAX}, DEFAULT_INT(0), .unit = "ms", .acts = "IFLA_BOND_DOWNDELAY",
     SINCE_ON_NODE(0_3), .label = "down delay", .group = GROUP_MONITORING,
     .help = "delay before a member is disabled after its link goes down; a multiple of miimon"},
    {"arp_interval", F_UINT, 0, {1, BOND_DELAY_MAX}, .unit = "ms", .acts = "IFLA_BOND_ARP_INTERVAL",
     SINCE_ON_NODE(0_3), .label = "ARP interval", .group = GROUP_MONITORING,
     .help = "monitor the members with ARP requests at this interval instead of miimon (not in 802.3ad, "
             "balance-tlb, balance-alb)"},
    {"arp_ip_target", F_IP, LIST | PER_NODE, .acts = "IFLA_BOND_ARP_IP_TARGET",
     SINCE_ON_NODE(0_3), .label = "ARP targets", .group = GROUP_MONITORING,
     .help = "IPv4 addresses, at most 6, that the ARP monitor queries; a member is up while one answers"},
    {"arp_validate", F_ENUM, 0, .of = arp_validations, DEFAULT_TEXT("none"), .acts = "IFLA_BOND_ARP_VALIDATE",
     SINCE_ON_NODE(0_3), .label = "ARP validation", .group = GROUP_MONITORING,
     .help = "which members validate ARP replies, as the bonding driver's arp_validate"},
    {"primary", F_REF, PER_NODE, .refs = K(NIC) | K(BOND), .acts = "IFLA_BOND_PRIMARY",
     SINCE_ON_NODE(0_3), .label = "primary member", .group = GROUP_MONITORING,
     .help = "member that is active whenever it works (active-backup, balance-tlb, balance-alb)"},
    {"mac", F_MAC, PER_NODE, .acts = "IFLA_ADDRESS",
     SINCE_ON_NODE(0_3), .label = "MAC address", .group = GROUP_ADVANCED,
     .help = "MAC address; unset: that of the member with the host's addresses, else of the first member"},
    {"address", F_PREFIX, LIST | PER_NODE, .acts = "RTM_NEWADDR, IFA_LOCAL",
     .label = "IP addresses",
     .help = "static addresses with prefix length"},
    POOL_FIELDS,
    PEER_FIELD(PER_NODE),
    {"dhcp", F_BOOL, PER_NODE, DEFAULT_BOOL(false), .acts = "RTM_NEWADDR, by udhcpc(8)",
     SINCE_ON_NODE(0_3), .label = "DHCP",
     .help = "get the address and gateway by DHCP instead of setting a static address"},
    {"gateway", F_IP, PER_NODE, .acts = "RTM_NEWROUTE, RTA_GATEWAY",
     .label = "gateway",
     .help = "next hop of a default route through this bond"},
    GATEWAY6_FIELD(PER_NODE),
    GATEWAY_METRIC_FIELD(PER_NODE),
    ONLINK_FIELD(PER_NODE),
    FORWARDING_FIELD(PER_NODE),
    {"mtu", F_MTU, 0, {MTU_MIN, MTU_MAX}, DEFAULT_TEXT("auto"), .unit = "bytes", .acts = "IFLA_MTU",
     .label = "MTU", .group = GROUP_ADVANCED,
     .help = "MTU of the bond and its members; auto: the smallest MTU of the members"},
    {"adopt", F_BOOL, 0, DEFAULT_BOOL(false), .acts = "IFLA_ALT_IFNAME",
     .label = "adopt the existing interface", .group = GROUP_ADVANCED,
     .help = "manage the existing bond of this name, and leave it in place when the object is deleted"},
    DNS_FIELDS(PER_NODE),
    ANNOTATION_FIELDS,
    END_OF_FIELDS,
};

const struct field vlan_fields[] = {
    {"parent", F_REF, REQUIRED | IMMUTABLE | PER_NODE | RECREATES | SCOPED, .refs = K(NIC) | K(BOND) | K(VLAN) | K(SWITCH), .acts = "IFLA_LINK",
     .label = "parent interface",
     .help = "parent interface: a NIC, NIC role, bond or VLAN (QinQ); or a switch, to connect the host to that VLAN "
             "of the switch"},
    {"tag", F_UINT, REQUIRED | IMMUTABLE | RECREATES | SCOPED, {1, VLAN_MAX}, .acts = "IFLA_VLAN_ID",
     .label = "VLAN tag",
     .help = "VLAN ID, as configured on the physical switch"},
    {"protocol", F_ENUM, IMMUTABLE | RECREATES | SCOPED, .of = vlan_protocols, DEFAULT_TEXT("802.1Q"),
     .acts = "IFLA_VLAN_PROTOCOL",
     .label = "tag protocol", .group = GROUP_ADVANCED,
     .help = "tag type: 802.1Q, or 802.1ad for the outer tag of stacked VLANs"},
    {"address", F_PREFIX, LIST | PER_NODE | SCOPED, .acts = "RTM_NEWADDR, IFA_LOCAL",
     .label = "IP addresses",
     .help = "static addresses with prefix length"},
    POOL_FIELDS,
    PEER_FIELD(PER_NODE | SCOPED),
    {"dhcp", F_BOOL, PER_NODE, DEFAULT_BOOL(false), .acts = "RTM_NEWADDR, by udhcpc(8)",
     .label = "DHCP",
     .help = "get the address and gateway by DHCP instead of setting a static address"},
    {"gateway", F_IP, PER_NODE | SCOPED, .acts = "RTM_NEWROUTE, RTA_GATEWAY",
     .label = "gateway",
     .help = "next hop of a default route through this VLAN"},
    GATEWAY6_FIELD(PER_NODE | SCOPED),
    GATEWAY_METRIC_FIELD(PER_NODE | SCOPED),
    ONLINK_FIELD(PER_NODE | SCOPED),
    FORWARDING_FIELD(PER_NODE),
    {"mtu", F_UINT, SCOPED, {MTU_MIN, MTU_MAX}, .unit = "bytes", .acts = "IFLA_MTU",
     .label = "MTU", .group = GROUP_ADVANCED,
     .help = "MTU, at most the parent's; unset: the parent's MTU"},
    {"adopt", F_BOOL, SCOPED, DEFAULT_BOOL(false), .acts = "IFLA_ALT_IFNAME",
     SINCE_ON_NODE(0_2), .label = "adopt the existing interface", .group = GROUP_ADVANCED,
     .help = "manage the existing VLAN interface of this name, and leave it in place when the object is deleted"},
    DNS_FIELDS(PER_NODE),
    ANNOTATION_FIELDS,
    END_OF_FIELDS,
};

const struct field loopback_fields[] = {
    {"address", F_PREFIX, LIST | PER_NODE, .acts = "RTM_NEWADDR, IFA_LOCAL",
     .label = "IP addresses",
     .help = "static addresses with prefix length: /32, or /128 for IPv6"},
    POOL_FIELDS,
    ANNOTATION_FIELDS,
    END_OF_FIELDS,
};

const struct field route_fields[] = {
    {"to", F_NET, REQUIRED | PER_NODE, .acts = "RTA_DST",
     .label = "destination",
     .help = "destination prefix; 0.0.0.0/0 or ::/0 for a default route"},
    {"via", F_HOP, LIST | PER_NODE,
     .acts = "RTA_GATEWAY, RTA_OIF; RTA_MULTIPATH",
     .label = "next hops",
     .help = "next hops, at most 8 (ECMP); each can name an interface (10.0.1.1%eth1) and a weight (10.0.1.1 weight "
             "2); an interface alone (eth1) gives a directly connected route"},
    {"type", F_ENUM, 0, .of = route_types, DEFAULT_TEXT("unicast"), .acts = "rtm_type",
     SINCE(0_4), .label = "route type", .group = GROUP_ADVANCED,
     .help = "unicast requires next hops; blackhole discards packets, unreachable and prohibit reject them, and throw "
             "continues with the next policy rule"},
    {"metric", F_UINT, 0, {1, UINT32_MAX}, DEFAULT_INT(1024), .acts = "RTA_PRIORITY",
     .label = "metric", .group = GROUP_ADVANCED,
     .help = "route metric; among routes to the same destination, the lowest wins"},
    {"table", F_TABLE, 0, {1, UINT32_MAX}, DEFAULT_TEXT("main"), .acts = "RTA_TABLE",
     .label = "routing table", .group = GROUP_ADVANCED,
     .help = "routing table: main, default, or a table number"},
    ANNOTATION_FIELDS,
    END_OF_FIELDS,
};

const struct field rule_fields[] = {
    {"priority", F_UINT, REQUIRED, {1, UINT32_MAX}, .acts = "FRA_PRIORITY",
     .label = "priority",
     .help = "rules are tried in ascending order; the main table is looked up at 32766"},
    {"from", F_NET, PER_NODE, .acts = "FRA_SRC",
     .label = "source",
     .help = "source prefix; unset: any"},
    {"to", F_NET, PER_NODE, .acts = "FRA_DST",
     .label = "destination",
     .help = "destination prefix; unset: any"},
    {"table", F_TABLE, 0, {1, UINT32_MAX}, DEFAULT_TEXT("main"), .acts = "FRA_TABLE",
     .label = "routing table",
     .help = "routing table to look up: main, default, or a table number"},
    {"action", F_ENUM, 0, .of = rule_actions, DEFAULT_TEXT("lookup"), .acts = "fib_rule_hdr.action",
     .label = "action", .group = GROUP_ADVANCED,
     .help = "lookup uses the table; blackhole discards packets; unreachable and prohibit reject them"},
    {"family", F_ENUM, 0, .of = schema_ip_families, .acts = "fib_rule_hdr.family",
     .label = "IP family", .group = GROUP_ADVANCED,
     .help = "IP family; unset: that of the source or destination, else ipv4"},
    {"iif", F_REF, PER_NODE, .refs = K_WITH_GATEWAY, .acts = "FRA_IIFNAME",
     .label = "incoming interface", .group = GROUP_ADVANCED,
     .help = "interface on which the packet arrives; lo matches the host's own packets"},
    {"oif", F_REF, PER_NODE, .refs = K_WITH_GATEWAY, .acts = "FRA_OIFNAME",
     .label = "outgoing interface", .group = GROUP_ADVANCED,
     .help = "interface to which the sending socket is bound"},
    {"fwmark", F_UINT, 0, {0, UINT32_MAX}, .acts = "FRA_FWMARK",
     .label = "firewall mark", .group = GROUP_ADVANCED,
     .help = "firewall mark of the packet"},
    {"fwmask", F_UINT, 0, {1, UINT32_MAX}, .acts = "FRA_FWMASK",
     .label = "firewall mask", .group = GROUP_ADVANCED,
     .help = "bits of the firewall mark that are compared; unset: all"},
    {"invert", F_BOOL, 0, DEFAULT_BOOL(false), .acts = "FIB_RULE_INVERT",
     .label = "invert the match", .group = GROUP_ADVANCED,
     .help = "apply the rule to the packets that do not match"},
    {"suppress_prefix", F_UINT, 0, {0, 128}, .unit = "bits", .acts = "FRA_SUPPRESS_PREFIXLEN",
     .label = "suppressed prefix length", .group = GROUP_ADVANCED,
     .help = "ignore routes of the table with at most this prefix length; 0 ignores default routes"},
    ANNOTATION_FIELDS,
    END_OF_FIELDS,
};
/* clang-format on */

const struct value *bond_field_default(const struct field *f)
{
    static const struct value layer2 = {.type = VALUE_TEXT, .s = (char *)"layer2", .s_n = 6};
    return f->of == hash_policies ? &layer2 : f->otherwise_value;
}
