/* fields_host.c: the fields of bonds, VLANs, loopbacks and routes. */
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
    {"hash_policy", F_ENUM, 0, .of = hash_policies, DEFAULT_TEXT("layer2"), .acts = "IFLA_BOND_XMIT_HASH_POLICY",
     .label = "hash policy", .group = GROUP_BALANCING,
     .help = "transmit hash policy, which selects the member for a frame (802.3ad, balance-xor, balance-tlb)"},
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
     .help = "next hop of a default route through this bond, metric 1024"},
    GATEWAY6_FIELD(PER_NODE),
    ONLINK_FIELD(PER_NODE),
    FORWARDING_FIELD(PER_NODE),
    {"mtu", F_MTU, 0, {MTU_MIN, MTU_MAX}, DEFAULT_TEXT("auto"), .unit = "bytes", .acts = "IFLA_MTU",
     .label = "MTU", .group = GROUP_ADVANCED,
     .help = "MTU of the bond and its members; auto: the smallest MTU of the members"},
    {"adopt", F_BOOL, 0, DEFAULT_BOOL(false), .acts = "IFLA_ALT_IFNAME",
     .label = "adopt the existing interface", .group = GROUP_ADVANCED,
     .help = "manage the existing bond of this name, and leave it in place when the object is deleted"},
    DNS_FIELDS(PER_NODE),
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
     .help = "next hop of a default route through this VLAN, metric 1024 + tag"},
    GATEWAY6_FIELD(PER_NODE | SCOPED),
    ONLINK_FIELD(PER_NODE | SCOPED),
    FORWARDING_FIELD(PER_NODE),
    {"mtu", F_UINT, SCOPED, {MTU_MIN, MTU_MAX}, .unit = "bytes", .acts = "IFLA_MTU",
     .label = "MTU", .group = GROUP_ADVANCED,
     .help = "MTU, at most the parent's; unset: the parent's MTU"},
    {"adopt", F_BOOL, SCOPED, DEFAULT_BOOL(false), .acts = "IFLA_ALT_IFNAME",
     SINCE_ON_NODE(0_2), .label = "adopt the existing interface", .group = GROUP_ADVANCED,
     .help = "manage the existing VLAN interface of this name, and leave it in place when the object is deleted"},
    DNS_FIELDS(PER_NODE),
    END_OF_FIELDS,
};

const struct field loopback_fields[] = {
    {"address", F_PREFIX, LIST | PER_NODE, .acts = "RTM_NEWADDR, IFA_LOCAL",
     .label = "IP addresses",
     .help = "static addresses with prefix length: /32, or /128 for IPv6"},
    POOL_FIELDS,
    END_OF_FIELDS,
};

const struct field route_fields[] = {
    {"to", F_NET, REQUIRED | PER_NODE, .acts = "RTA_DST",
     .label = "destination",
     .help = "destination prefix; 0.0.0.0/0 or ::/0 for a default route"},
    {"via", F_HOP, REQUIRED | LIST | PER_NODE,
     .acts = "RTA_GATEWAY, RTA_OIF; RTA_MULTIPATH",
     .label = "next hops",
     .help = "next hops, at most 8 (ECMP); each can name an interface (10.0.1.1%eth1) and a weight (10.0.1.1 weight "
             "2); an interface alone (eth1) gives a directly connected route"},
    {"metric", F_UINT, 0, {1, UINT32_MAX}, DEFAULT_INT(1024), .acts = "RTA_PRIORITY",
     .label = "metric", .group = GROUP_ADVANCED,
     .help = "route metric; among routes to the same destination, the lowest wins"},
    {"table", F_TABLE, 0, {1, UINT32_MAX}, DEFAULT_TEXT("main"), .acts = "RTA_TABLE",
     .label = "routing table", .group = GROUP_ADVANCED,
     .help = "routing table: main, default, or a table number"},
    END_OF_FIELDS,
};
/* clang-format on */
