/* schema.c: the table of kinds and fields, and looking things up in it.
 *
 * Owns every row. What walks the rows stands beside: schema_check.c (checking and normalising),
 * schema_text.c (one value as typed), schema_explain.c (words, reference), schema_json.c (JSON
 * Schema). A row says only what holds for the field alone; what needs a second field, another
 * object or the kernel is for rules.c and netcfg/validate. */
#include "schema/schema.h"

#include <assert.h>
#include <string.h>
#include <strings.h>

#include "base/nearest.h"
#include "schema/action.h"

/* The default of a row, as it is typed and as it is stored, from one token. */
#define DEFAULT_INT(x)                                        \
    .otherwise = #x, .otherwise_value = &(const struct value) \
    {                                                         \
        .type = VALUE_INT, .i = (x)                           \
    }
#define DEFAULT_BOOL(x)                                       \
    .otherwise = #x, .otherwise_value = &(const struct value) \
    {                                                         \
        .type = VALUE_BOOL, .b = (x)                          \
    }
#define DEFAULT_TEXT(x)                                            \
    .otherwise = (x), .otherwise_value = &(const struct value)     \
    {                                                              \
        .type = VALUE_TEXT, .s = (char *)(x), .s_n = sizeof(x) - 1 \
    }
#define END_OF_FIELDS \
    {                 \
        .name = NULL  \
    }

enum {
    REQUIRED = FIELD_REQUIRED,
    IMMUTABLE = FIELD_IMMUTABLE,
    PER_NODE = FIELD_PER_NODE,
    LIST = FIELD_LIST,
    MAP = FIELD_MAP,
    READ_ONLY = FIELD_READ_ONLY,
    RECREATES = FIELD_RECREATES,
    SCOPED = FIELD_SCOPED,

    VNI_MAX = (1 << 24) - 1, /* 24 bits; 0 is refused: RFC 7348 leaves it to no segment of ours */
    VLAN_MAX = 4094,         /* 0 is priority only, 4095 reserved (IEEE 802.1Q) */
    MTU_MIN = 68,            /* RFC 791; the kernel's ETH_MIN_MTU */
    MTU_MAX = 65535,
    MIIMON_MAX = 10000, /* a member that is silent for longer is of no use */
    MIN_LINKS_MAX = 255,
    BOND_DELAY_MAX = 600000, /* milliseconds */
    TABLE_MAX = 1000000,     /* entries of a forwarding table, and seconds of ageing */
};

static const char *const bond_modes[] = {"active-backup", "802.3ad", "balance-xor", "balance-rr",
    "broadcast", "balance-tlb", "balance-alb", NULL};
static const char *const hash_policies[] = {
    "layer2", "layer2+3", "layer3+4", "encap2+3", "encap3+4", "vlan+srcmac", NULL};
static const char *const lacp_sides[] = {"active", "passive", NULL};
static const char *const lacp_rates[] = {"slow", "fast", NULL};
static const char *const arp_validations[] = {
    "none", "active", "backup", "all", "filter", "filter_active", "filter_backup", NULL};
static const char *const vlan_protocols[] = {"802.1Q", "802.1ad", NULL};
static const char *const ip_families[] = {"ipv4", "ipv6", NULL};
static const char *const tag_scopes[] = {"node", "parent", NULL};
static const char *const encapsulations[] = {"vxlan", NULL};
static const char *const learnings[] = {"flood", "off", NULL};
static const char *const port_types[] = {
    "tap", "veth", "existing", "vhost-user", "memif", "netmap", NULL};
static const char *const vale_backends[] = {"embedded", "netmap", NULL};

static const char ADVANCED[] = "Advanced", ROUTING[] = "Routing and DNS",
                  MONITORING[] = "Link monitoring and failover",
                  BALANCING[] = "Load balancing and LACP", SPANNING_TREE[] = "Spanning tree (STP)",
                  VLANS[] = "VLANs", TUNING[] = "Performance";

/* clang-format off */
/* The same in all kinds that have a gateway. */
#define PEER_FIELD(flags) \
    {"peer", F_IP, LIST | (flags), .acts = "RTM_NEWADDR, IFA_ADDRESS", \
     .label = "point-to-point peers", .group = ROUTING, \
     .help = "other end of a point-to-point address; the nth peer of an IP family belongs to the nth address " \
             "of that family, whose prefix length then applies to the peer"}
#define FORWARDING_FIELD(flags) \
    {"forwarding", F_ENUM, LIST | (flags), .of = ip_families, .acts = "net.ipv4.conf.all.forwarding, net.ipv6.conf.all.forwarding", \
     .label = "IP forwarding", .group = ROUTING, \
     .help = "turn on IP forwarding for the whole host and keep it on; unset: it is left as it is"}
#define GATEWAY6_FIELD(flags) \
    {"gateway6", F_IP, flags, .acts = "RTM_NEWROUTE, RTA_GATEWAY", \
     .label = "IPv6 gateway", .group = ROUTING, \
     .help = "next hop of an IPv6 default route, in addition to an IPv4 gateway and with the same metric"}
#define ONLINK_FIELD(flags) \
    {"onlink", F_BOOL, flags, DEFAULT_BOOL(false), .acts = "RTNH_F_ONLINK", \
     .label = "on-link gateway", .group = ROUTING, \
     .help = "the gateway is on this link although it is outside the subnet; implied by a /32 or /128 address"}

#define DNS_FIELDS(flags) \
    {"dns", F_IP, LIST | (flags), .acts = "systemd-resolved, resolvconf or /etc/resolv.conf", \
     .label = "DNS servers", .group = ROUTING, \
     .help = "name servers, of which the first 8 are used; they replace those of a DHCP lease, an uplink or bond members"}, \
    {"dns_search", F_DOMAIN, LIST | (flags), .acts = "systemd-resolved, resolvconf or /etc/resolv.conf", \
     .label = "DNS search domains", .group = ROUTING, \
     .help = "search domains, of which the first 8 are used; ~DOMAIN is a routing domain of systemd-resolved"}

static const struct field cluster_fields[] = {
    {"vni_range", F_RANGE, 0, {1, VNI_MAX}, DEFAULT_TEXT("4096-16777215"),
     .label = "automatic VNI range",
     .help = "range from which automatic VNIs are allocated"},
    {"vni_pools", F_RANGE, MAP, {1, VNI_MAX},
     .label = "VNI pools",
     .help = "named VNI ranges; an overlay whose vni names a pool gets a VNI from that pool"},
    {"switches_per_node_max", F_UINT, 0, {1, 4096}, DEFAULT_INT(100),
     .label = "maximum switches per node",
     .help = "maximum number of virtual switches on a node, including those of overlays"},
    {"vlan_tags_unique", F_ENUM, 0, .of = tag_scopes, DEFAULT_TEXT("node"),
     .label = "scope of VLAN tags",
     .help = "scope in which a VLAN tag must be unique: the node, or the parent interface"},
    {"probe_targets", F_IP, LIST,
     .label = "probe targets",
     .help = "addresses to ping through a gateway that does not answer pings (the first four that are routed through "
             "it); the interface is active if one replies"},
    {"history_days", F_UINT, 0, {1, HISTORY_DAYS_MAX}, DEFAULT_INT(90),
     .label = "days of history",
     .help = "days for which changes remain in the history and can be undone; older changes may be compacted"},
    END_OF_FIELDS,
};

static const struct field node_fields[] = {
    {"key", F_KEY, READ_ONLY,
     .label = "identity key",
     .help = "Ed25519 public key that identifies the node"},
    {"session", F_TEXT, READ_ONLY, {0, SESSION_TEXT_MAX},
     .label = "session key",
     .help = "X25519 public session key and its signature by the identity key, in hexadecimal"},
    {"addresses", F_TEXT, READ_ONLY | LIST, {0, ENDPOINT_TEXT_MAX},
     .label = "cluster addresses",
     .help = "addresses at which other nodes reach this node, with the port if it is not 8747"},
    {"labels", F_TEXT, MAP, {0, 63},
     .label = "labels",
     .help = "labels by which objects select nodes, such as rack=a"},
    {"roles", F_IFNAME, MAP,
     .label = "interface roles",
     .help = "aliases for interfaces whose names differ between hosts (uplink=eno1); objects can refer to the alias"},
    {"management", F_IFNAME, 0,
     .label = "management interface",
     .help = "preferred management interface, detected when unset; while it has no address, the interface "
             "with the node's address is used instead"},
    {"paused_until", F_TEXT, READ_ONLY, {0, PAUSED_UNTIL_MAX},
     .label = "paused until",
     .help = "end of the node's pause"},
    {"paused_by", F_TEXT, READ_ONLY, {0, PAUSED_BY_MAX},
     .label = "paused by",
     .help = "user who paused the node"},
    END_OF_FIELDS,
};

static const struct field nic_fields[] = {
    {"mtu", F_UINT, 0, {MTU_MIN, MTU_MAX}, .unit = "bytes", .acts = "IFLA_MTU",
     .label = "MTU",
     .help = "MTU, at least 1280 for IPv6; the original value is restored when the object is deleted"},
    {"address", F_PREFIX, LIST, .acts = "RTM_NEWADDR, IFA_LOCAL",
     .label = "IP addresses",
     .help = "static addresses with prefix length, in addition to the interface's existing ones"},
    PEER_FIELD(0),
    {"dhcp", F_BOOL, 0, DEFAULT_BOOL(false), .acts = "RTM_NEWADDR, by udhcpc(8)",
     .label = "DHCP",
     .help = "get the address and gateway by DHCP instead of setting a static address"},
    {"gateway", F_IP, 0, .acts = "RTM_NEWROUTE, RTA_GATEWAY",
     .label = "gateway",
     .help = "next hop of a default route through this interface, metric 1024"},
    GATEWAY6_FIELD(0),
    ONLINK_FIELD(0),
    FORWARDING_FIELD(0),
    DNS_FIELDS(0),
    END_OF_FIELDS,
};

static const struct field bond_fields[] = {
    {"members", F_REF, REQUIRED | LIST | PER_NODE, .refs = K(NIC) | K(BOND), .acts = "IFLA_MASTER of the members",
     .label = "members",
     .help = "member interfaces: NICs, NIC roles, or bonds of NICs; a member's settings are restored when it is "
             "removed"},
    {"mode", F_ENUM, RECREATES, .of = bond_modes, DEFAULT_TEXT("active-backup"), .acts = "IFLA_BOND_MODE",
     .label = "bonding mode",
     .help = "bonding mode; 802.3ad requires LACP on the physical switch; active-backup, balance-tlb and balance-alb require "
             "no switch configuration"},
    {"hash_policy", F_ENUM, 0, .of = hash_policies, DEFAULT_TEXT("layer2"), .acts = "IFLA_BOND_XMIT_HASH_POLICY",
     .label = "hash policy", .group = BALANCING,
     .help = "transmit hash policy, which selects the member for a frame (802.3ad, balance-xor, balance-tlb)"},
    {"lacp", F_ENUM, RECREATES, .of = lacp_sides, DEFAULT_TEXT("active"), .acts = "IFLA_BOND_AD_LACP_ACTIVE",
     .label = "LACP mode", .group = BALANCING,
     .help = "LACP mode: active sends LACPDUs, passive only replies to them (802.3ad)"},
    {"lacp_rate", F_ENUM, RECREATES, .of = lacp_rates, DEFAULT_TEXT("slow"), .acts = "IFLA_BOND_AD_LACP_RATE",
     .label = "LACP rate", .group = BALANCING,
     .help = "LACPDU rate requested from the partner: slow is every 30 seconds, fast every second (802.3ad)"},
    {"min_links", F_UINT, 0, {0, MIN_LINKS_MAX}, DEFAULT_INT(0), .unit = "members", .acts = "IFLA_BOND_MIN_LINKS",
     .label = "minimum links", .group = BALANCING,
     .help = "minimum number of working members for the bond to have a link (802.3ad)"},
    {"miimon", F_UINT, 0, {1, MIIMON_MAX}, DEFAULT_INT(100), .unit = "ms", .acts = "IFLA_BOND_MIIMON",
     .label = "link check interval", .group = MONITORING,
     .help = "interval at which the members' link state is checked"},
    {"updelay", F_UINT, 0, {0, BOND_DELAY_MAX}, DEFAULT_INT(0), .unit = "ms", .acts = "IFLA_BOND_UPDELAY",
     .label = "up delay", .group = MONITORING,
     .help = "delay before a member is used after its link comes up; a multiple of miimon"},
    {"downdelay", F_UINT, 0, {0, BOND_DELAY_MAX}, DEFAULT_INT(0), .unit = "ms", .acts = "IFLA_BOND_DOWNDELAY",
     .label = "down delay", .group = MONITORING,
     .help = "delay before a member is disabled after its link goes down; a multiple of miimon"},
    {"arp_interval", F_UINT, 0, {1, BOND_DELAY_MAX}, .unit = "ms", .acts = "IFLA_BOND_ARP_INTERVAL",
     .label = "ARP interval", .group = MONITORING,
     .help = "monitor the members with ARP requests at this interval instead of miimon (not in 802.3ad, "
             "balance-tlb, balance-alb)"},
    {"arp_ip_target", F_IP, LIST | PER_NODE, .acts = "IFLA_BOND_ARP_IP_TARGET",
     .label = "ARP targets", .group = MONITORING,
     .help = "IPv4 addresses, at most 6, that the ARP monitor queries; a member is up while one answers"},
    {"arp_validate", F_ENUM, 0, .of = arp_validations, DEFAULT_TEXT("none"), .acts = "IFLA_BOND_ARP_VALIDATE",
     .label = "ARP validation", .group = MONITORING,
     .help = "which members validate ARP replies, as the bonding driver's arp_validate"},
    {"primary", F_REF, PER_NODE, .refs = K(NIC) | K(BOND), .acts = "IFLA_BOND_PRIMARY",
     .label = "primary member", .group = MONITORING,
     .help = "member that is active whenever it works (active-backup, balance-tlb, balance-alb)"},
    {"mac", F_MAC, PER_NODE, .acts = "IFLA_ADDRESS",
     .label = "MAC address", .group = ADVANCED,
     .help = "MAC address; unset: that of the member with the host's addresses, else of the first member"},
    {"address", F_PREFIX, LIST | PER_NODE, .acts = "RTM_NEWADDR, IFA_LOCAL",
     .label = "IP addresses",
     .help = "static addresses with prefix length"},
    PEER_FIELD(PER_NODE),
    {"dhcp", F_BOOL, PER_NODE, DEFAULT_BOOL(false), .acts = "RTM_NEWADDR, by udhcpc(8)",
     .label = "DHCP",
     .help = "get the address and gateway by DHCP instead of setting a static address"},
    {"gateway", F_IP, PER_NODE, .acts = "RTM_NEWROUTE, RTA_GATEWAY",
     .label = "gateway",
     .help = "next hop of a default route through this bond, metric 1024"},
    GATEWAY6_FIELD(PER_NODE),
    ONLINK_FIELD(PER_NODE),
    FORWARDING_FIELD(PER_NODE),
    {"mtu", F_MTU, 0, {MTU_MIN, MTU_MAX}, DEFAULT_TEXT("auto"), .unit = "bytes", .acts = "IFLA_MTU",
     .label = "MTU", .group = ADVANCED,
     .help = "MTU of the bond and its members; auto: the smallest MTU of the members"},
    {"adopt", F_BOOL, 0, DEFAULT_BOOL(false), .acts = "IFLA_ALT_IFNAME",
     .label = "adopt the existing interface", .group = ADVANCED,
     .help = "manage the existing bond of this name, and leave it in place when the object is deleted"},
    DNS_FIELDS(PER_NODE),
    END_OF_FIELDS,
};

static const struct field vlan_fields[] = {
    {"parent", F_REF, REQUIRED | IMMUTABLE | PER_NODE | RECREATES | SCOPED, .refs = K(NIC) | K(BOND) | K(VLAN) | K(SWITCH), .acts = "IFLA_LINK",
     .label = "parent interface",
     .help = "parent interface: a NIC, NIC role, bond or VLAN (QinQ); or a switch, to connect the host to that VLAN "
             "of the switch"},
    {"tag", F_UINT, REQUIRED | IMMUTABLE | RECREATES | SCOPED, {1, VLAN_MAX}, .acts = "IFLA_VLAN_ID",
     .label = "VLAN tag",
     .help = "VLAN ID, as configured on the physical switch"},
    {"protocol", F_ENUM, IMMUTABLE | RECREATES | SCOPED, .of = vlan_protocols, DEFAULT_TEXT("802.1Q"),
     .acts = "IFLA_VLAN_PROTOCOL",
     .label = "tag protocol", .group = ADVANCED,
     .help = "tag type: 802.1Q, or 802.1ad for the outer tag of stacked VLANs"},
    {"address", F_PREFIX, LIST | PER_NODE | SCOPED, .acts = "RTM_NEWADDR, IFA_LOCAL",
     .label = "IP addresses",
     .help = "static addresses with prefix length"},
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
     .label = "MTU", .group = ADVANCED,
     .help = "MTU, at most the parent's; unset: the parent's MTU"},
    {"adopt", F_BOOL, SCOPED, DEFAULT_BOOL(false), .acts = "IFLA_ALT_IFNAME",
     .label = "adopt the existing interface", .group = ADVANCED,
     .help = "manage the existing VLAN interface of this name, and leave it in place when the object is deleted"},
    DNS_FIELDS(PER_NODE),
    END_OF_FIELDS,
};

static const struct field loopback_fields[] = {
    {"address", F_PREFIX, LIST | PER_NODE, .acts = "RTM_NEWADDR, IFA_LOCAL",
     .label = "IP addresses",
     .help = "static addresses with prefix length: /32, or /128 for IPv6"},
    END_OF_FIELDS,
};

static const struct field switch_fields[] = {
    {"uplink", F_REF, PER_NODE | SCOPED, .refs = K(NIC) | K(BOND) | K(VLAN) | K(OVERLAY), .acts = "IFLA_MASTER of the uplink",
     .label = "uplink",
     .help = "uplink interface: a NIC, bond, VLAN or overlay; unset: the switch has no uplink"},
    {"stp", F_BOOL, SCOPED, DEFAULT_BOOL(false), .acts = "IFLA_BR_STP_STATE",
     .label = "spanning tree", .group = SPANNING_TREE,
     .help = "enable the spanning tree protocol"},
    {"stp_priority", F_UINT, SCOPED, {0, 65535}, DEFAULT_INT(32768), .acts = "IFLA_BR_PRIORITY",
     .label = "bridge priority", .group = SPANNING_TREE,
     .help = "bridge priority in the spanning tree; the lowest becomes the root"},
    {"vlan_filtering", F_BOOL, SCOPED, DEFAULT_BOOL(false), .acts = "IFLA_BR_VLAN_FILTERING",
     .label = "VLAN filtering",
     .help = "make the switch VLAN-aware, so that ports can have an access VLAN and tagged VLANs"},
    {"uplink_vlans", F_VLANS, SCOPED, {1, VLAN_MAX}, .acts = "IFLA_BRIDGE_VLAN_INFO of the uplink",
     .label = "VLANs on the uplink", .group = ADVANCED,
     .help = "tagged VLANs allowed on the uplink, with VLAN filtering; unset: those that the ports use"},
    {"mac", F_MAC, PER_NODE | SCOPED, .acts = "IFLA_ADDRESS",
     .label = "MAC address", .group = ADVANCED,
     .help = "MAC address; unset: the uplink's while the host has an address on the switch, else a generated one"},
    {"ageing_s", F_UINT, SCOPED, {0, TABLE_MAX}, DEFAULT_INT(300), .unit = "s", .acts = "IFLA_BR_AGEING_TIME",
     .label = "MAC ageing time", .group = ADVANCED,
     .help = "ageing time of learned MAC addresses"},
    {"mac_table_max", F_UINT, SCOPED, {0, TABLE_MAX}, DEFAULT_INT(0), .unit = "entries",
     .acts = "IFLA_BR_FDB_MAX_LEARNED",
     .label = "MAC table limit", .group = ADVANCED,
     .help = "maximum number of learned MAC addresses; 0: no limit"},
    {"address", F_PREFIX, LIST | PER_NODE | SCOPED, .acts = "RTM_NEWADDR, IFA_LOCAL",
     .label = "IP addresses",
     .help = "static addresses of the host on the switch"},
    PEER_FIELD(PER_NODE | SCOPED),
    {"dhcp", F_BOOL, PER_NODE, DEFAULT_BOOL(false), .acts = "RTM_NEWADDR, by udhcpc(8)",
     .label = "DHCP",
     .help = "get the host's address and gateway by DHCP instead of setting a static address"},
    {"gateway", F_IP, PER_NODE | SCOPED, .acts = "RTM_NEWROUTE, RTA_GATEWAY",
     .label = "gateway",
     .help = "next hop of a default route through the switch, metric 1024"},
    GATEWAY6_FIELD(PER_NODE | SCOPED),
    ONLINK_FIELD(PER_NODE | SCOPED),
    FORWARDING_FIELD(PER_NODE),
    {"multicast_snooping", F_BOOL, SCOPED, DEFAULT_BOOL(true), .acts = "IFLA_BR_MCAST_SNOOPING",
     .label = "multicast snooping", .group = ADVANCED,
     .help = "forward multicast only to ports that joined the group (IGMP and MLD snooping); false: flood it"},
    {"mtu", F_UINT, SCOPED, {MTU_MIN, MTU_MAX}, .unit = "bytes", .acts = "IFLA_MTU",
     .label = "MTU", .group = ADVANCED,
     .help = "MTU; unset: the smallest MTU of the ports"},
    {"adopt", F_BOOL, SCOPED, DEFAULT_BOOL(false), .acts = "IFLA_ALT_IFNAME",
     .label = "adopt the existing interface", .group = ADVANCED,
     .help = "manage the existing bridge of this name, and leave it in place when the object is deleted"},
    DNS_FIELDS(PER_NODE),
    END_OF_FIELDS,
};

static const struct field endpoint_fields[] = {
    {"node", F_NODE, 0,
     .label = "node",
     .help = "node of this endpoint; unset: a VTEP outside the cluster, identified by address"},
    {"vlan", F_REF, 0, .refs = K(VLAN), .acts = "IFLA_VXLAN_LINK",
     .label = "VLAN",
     .help = "underlay VLAN of this endpoint; unset: the overlay's underlay"},
    {"address", F_IP, 0, .acts = "IFLA_VXLAN_LOCAL; NDA_DST at the other ends",
     .label = "tunnel address",
     .help = "VTEP address on the underlay, without a prefix length; unset: the underlay's first static address"},
    END_OF_FIELDS,
};

static const struct field overlay_fields[] = {
    {"encapsulation", F_ENUM, IMMUTABLE | RECREATES | SCOPED, .of = encapsulations, DEFAULT_TEXT("vxlan"),
     .acts = "IFLA_INFO_KIND",
     .label = "encapsulation", .group = ADVANCED,
     .help = "tunnel encapsulation: vxlan (RFC 7348)"},
    {"endpoints", F_STRUCT, LIST | SCOPED, .fields = endpoint_fields, .acts = "NDA_DST of FDB entries",
     .label = "endpoints",
     .help = "endpoints (VTEPs), which also determine the overlay's nodes; a pair of endpoints can be listed by only "
             "one overlay"},
    {"vlan", F_REF, SCOPED, .refs = K(VLAN), .acts = "IFLA_VXLAN_LINK",
     .label = "underlay VLAN",
     .help = "VLAN that carries the tunnels; it needs a static address on every node"},
    {"underlay", F_REF, SCOPED, .refs = K_UNDERLAYS, .acts = "IFLA_VXLAN_LINK",
     .label = "underlay interface",
     .help = "underlay interface with a static address, instead of a VLAN; `lo` for routed loopback addresses"},
    {"vni", F_VNI, IMMUTABLE | RECREATES | SCOPED, {1, VNI_MAX}, DEFAULT_TEXT("auto"), .acts = "IFLA_VXLAN_ID",
     .label = "VNI",
     .help = "VXLAN network identifier, unique in the cluster: auto, the name of a VNI pool, or a number"},
    {"port", F_UINT, RECREATES | SCOPED, {1, 65535}, DEFAULT_INT(4789), .acts = "IFLA_VXLAN_PORT",
     .label = "UDP port", .group = ADVANCED,
     .help = "UDP port of the tunnel (RFC 7348: 4789)"},
    {"learning", F_ENUM, SCOPED, .of = learnings, DEFAULT_TEXT("flood"), .acts = "IFLA_VXLAN_LEARNING",
     .label = "MAC learning", .group = ADVANCED,
     .help = "learning of remote MAC addresses: flood (flood and learn), or off"},
    {"ageing_s", F_UINT, RECREATES | SCOPED, {0, TABLE_MAX}, DEFAULT_INT(300), .unit = "s",
     .acts = "IFLA_VXLAN_AGEING",
     .label = "MAC ageing time", .group = ADVANCED,
     .help = "ageing time of learned remote MAC addresses; 0: they never expire"},
    {"limit", F_UINT, SCOPED, {0, TABLE_MAX}, DEFAULT_INT(0), .unit = "entries", .acts = "IFLA_VXLAN_LIMIT",
     .label = "MAC table limit", .group = ADVANCED,
     .help = "maximum number of forwarding table entries; 0: no limit"},
    {"ttl", F_UINT, SCOPED, {0, 255}, DEFAULT_INT(0), .acts = "IFLA_VXLAN_TTL",
     .label = "outer TTL", .group = ADVANCED,
     .help = "time to live of the outer packet; 0: the kernel's default"},
    {"tos", F_UINT, SCOPED, {0, 255}, DEFAULT_INT(0), .acts = "IFLA_VXLAN_TOS",
     .label = "outer TOS", .group = ADVANCED,
     .help = "type of service of the outer packet; 1: inherit from the inner packet"},
    {"mtu", F_MTU, SCOPED, {MTU_MIN, MTU_MAX}, DEFAULT_TEXT("auto"), .unit = "bytes", .acts = "IFLA_MTU",
     .label = "MTU", .group = ADVANCED,
     .help = "inner MTU; auto: the underlay's MTU minus 50 (IPv4) or 70 (IPv6)"},
    {"filter", F_BOOL, SCOPED, DEFAULT_BOOL(true), .acts = "nftables table inet kar",
     .label = "endpoint filter", .group = ADVANCED,
     .help = "exchange tunnel packets only with the endpoints, and only over their VLAN or underlay; false: any "
             "machine that can send UDP to a node can join the overlay"},
    END_OF_FIELDS,
};

/* Ranges and defaults are those of vale/config.h; a test compares them. */
static const struct field vale_fields[] = {
    {"vlan", F_REF, PER_NODE, .refs = K(VLAN),
     .label = "uplink VLAN",
     .help = "parent VLAN, used only as the uplink of this fast switch (a NIC is not allowed); unset: the switch is "
             "isolated"},
    {"cpu", F_UINT, PER_NODE, {0, 1023},
     .label = "CPU", .group = TUNING,
     .help = "CPU to which the worker is pinned, or on which netmap polls the parent; unset: any"},
    {"batch", F_UINT, 0, {1, 256}, DEFAULT_INT(64), .unit = "frames",
     .label = "batch size", .group = TUNING,
     .help = "maximum number of frames read from one port before the next is served"},
    {"ring", F_UINT, 0, {64, 16384}, DEFAULT_INT(1024), .unit = "slots",
     .label = "ring size", .group = TUNING,
     .help = "maximum ring size of a memif or netmap port, rounded down to a power of two"},
    {"spin_us", F_UINT, 0, {0, 1000000}, DEFAULT_INT(100), .unit = "us",
     .label = "polling time", .group = TUNING,
     .help = "how long the worker polls after the last frame before it sleeps"},
    {"ageing_s", F_UINT, 0, {1, TABLE_MAX}, DEFAULT_INT(300), .unit = "s",
     .label = "MAC ageing time", .group = ADVANCED,
     .help = "ageing time of learned MAC addresses"},
    {"flood_pps", F_UINT, 0, {1, 1000000000}, DEFAULT_INT(20000), .unit = "pps",
     .label = "flood limit", .group = ADVANCED,
     .help = "limit for broadcast, multicast and unknown unicast frames per second from one port"},
    {"backend", F_ENUM, IMMUTABLE, .of = vale_backends, DEFAULT_TEXT("embedded"),
     .label = "backend", .group = ADVANCED,
     .help = "data plane: embedded (the kard-vale service), or netmap (the kernel's VALE)"},
    END_OF_FIELDS,
};

static const struct field port_fields[] = {
    {"switch", F_REF, SCOPED, .refs = K(SWITCH) | K(OVERLAY), .acts = "IFLA_MASTER",
     .label = "switch",
     .help = "switch or overlay to attach to, or a bridge that kar did not create"},
    {"vale", F_REF, SCOPED, .refs = K(VALE),
     .label = "fast switch",
     .help = "fast switch to attach to, instead of a switch"},
    {"type", F_ENUM, IMMUTABLE | RECREATES | SCOPED, .of = port_types, DEFAULT_TEXT("tap"),
     .acts = "TUNSETIFF; IFLA_INFO_KIND",
     .label = "port type",
     .help = "interface type: tap, veth, or existing (an interface of this name that a hypervisor creates, now or later); on a fast "
             "switch also vhost-user (QEMU), memif (DPDK, VPP, libkarvale) or netmap"},
    {"mac", F_MAC, SCOPED, .acts = "IFLA_ADDRESS",
     .label = "MAC address", .group = ADVANCED,
     .help = "MAC address of the host-side interface; unset: chosen by the kernel"},
    {"mtu", F_UINT, SCOPED, {MTU_MIN, MTU_MAX}, .unit = "bytes", .acts = "IFLA_MTU",
     .label = "MTU", .group = ADVANCED,
     .help = "MTU, at most 65521 for a TAP; unset: the MTU of the switch or its uplink"},
    {"vlan", F_UINT, SCOPED, {1, VLAN_MAX}, .acts = "IFLA_BRIDGE_VLAN_INFO (pvid, untagged)",
     .label = "access VLAN", .group = VLANS,
     .help = "access VLAN, for untagged frames"},
    {"trunk", F_VLANS, SCOPED, {1, VLAN_MAX}, .acts = "IFLA_BRIDGE_VLAN_INFO",
     .label = "tagged VLANs", .group = VLANS,
     .help = "tagged VLANs allowed on the port"},
    {"owner", F_TEXT, SCOPED, {0, 63},
     .label = "guest name",
     .help = "name of the attached VM or container, shown in lists and warnings"},
    {"user", F_TEXT, SCOPED, {0, 32}, .acts = "TUNSETOWNER",
     .label = "permitted user", .group = ADVANCED,
     .help = "user, by name or number, that may open the TAP or connect to the socket; unset: root only"},
    {"multi_queue", F_BOOL, RECREATES | SCOPED, DEFAULT_BOOL(false), .acts = "IFF_MULTI_QUEUE",
     .label = "multi-queue", .group = ADVANCED,
     .help = "create a multi-queue TAP"},
    {"peer", F_IFNAME, RECREATES | SCOPED, .acts = "VETH_INFO_PEER",
     .label = "veth peer name", .group = ADVANCED,
     .help = "name of the veth peer; unset: the first 11 characters of the port's name, followed by -gst"},
    {"direct", F_BOOL, SCOPED, DEFAULT_BOOL(false), .acts = "bpf_redirect_peer",
     .label = "direct delivery", .group = ADVANCED,
     .help = "on a fast switch, deliver frames directly into the veth peer's namespace; faster, but they bypass tc "
             "and tcpdump on the host side and XDP on the peer"},
    END_OF_FIELDS,
};

static const struct field route_fields[] = {
    {"to", F_NET, REQUIRED | PER_NODE, .acts = "RTA_DST",
     .label = "destination",
     .help = "destination prefix; 0.0.0.0/0 or ::/0 for a default route"},
    {"via", F_HOP, REQUIRED | LIST | PER_NODE,
     .acts = "RTA_GATEWAY, RTA_OIF; RTA_MULTIPATH",
     .label = "next hops",
     .help = "next hops, at most 8 (ECMP); each can name an interface (10.0.1.1%eth1) and a weight (10.0.1.1 weight "
             "2); an interface alone (eth1) gives a directly connected route"},
    {"metric", F_UINT, 0, {1, UINT32_MAX}, DEFAULT_INT(1024), .acts = "RTA_PRIORITY",
     .label = "metric", .group = ADVANCED,
     .help = "route metric; among routes to the same destination, the lowest wins"},
    {"table", F_TABLE, 0, {1, UINT32_MAX}, DEFAULT_TEXT("main"), .acts = "RTA_TABLE",
     .label = "routing table", .group = ADVANCED,
     .help = "routing table: main, default, or a table number"},
    END_OF_FIELDS,
};

static const struct form_choice address_choices[] = {
    {"IP configuration", {{.label = "None"}, {"DHCP", {"dhcp"}}, {"Static", {"address", "gateway"}}}},
    {.label = NULL},
};

static const struct form_choice overlay_choices[] = {
    {"topology", {{"On all or chosen nodes", {"nodes"}}, {"Between two nodes", {"endpoints"}}}},
    {"underlay", {{"A VLAN", {"vlan"}}, {"Another interface", {"underlay"}}}},
    {.label = NULL},
};

static const struct form_choice port_choices[] = {
    {"attach to", {{"A switch or overlay", {"switch"}}, {"A fast switch", {"vale"}}}},
    {.label = NULL},
};

/* The traits that kinds.h gives the kind. */
#define KIND(NAME, text) .kind = KIND_##NAME, .name = #text, \
    .is_managed = (K_MANAGED & K(NAME)) != 0, .is_interface = (K_INTERFACE & K(NAME)) != 0

const struct kind_info schema_kinds[KIND_COUNT] = {
    [KIND_CLUSTER] = {KIND(CLUSTER, cluster), .fields = cluster_fields,
        .label = "cluster",
        .help = "cluster-wide settings; a single object, created with the cluster",
        .example = "kind: cluster\nname: kar\nspec:\n  vni_range: 5000-5999\n  vni_pools:\n    red: 6000-6099\n"},
    [KIND_NODE] = {KIND(NODE, node), .fields = node_fields,
        .label = "node",
        .help = "a host in the cluster, added when it creates or joins the cluster",
        .example = "kind: node\nname: n1\nspec:\n  labels: {rack: a}\n  roles: {uplink: eno1}\n  management: eno2\n"},
    [KIND_NIC] = {KIND(NIC, nic), .is_single_node = true, .fields = nic_fields,
        .label = "NIC", .choices = address_choices,
        .help = "settings of an existing interface; kar never creates or deletes the interface, and restores its "
                "original settings",
        .example = "kind: nic\nname: eth1\nnodes: n1\nspec:\n  mtu: 9000\n  address: [192.0.2.1/24]\n"},
    [KIND_BOND] = {KIND(BOND, bond), .fields = bond_fields,
        .label = "bond", .choices = address_choices,
        .help = "bond of several interfaces, for link aggregation or failover",
        .example = "kind: bond\nname: up0\nnodes: [n1, n2]\nspec:\n  members: [eth1, eth2]\n  mode: 802.3ad\n"
                   "  hash_policy: layer3+4\n  lacp_rate: fast\n"},
    [KIND_VLAN] = {KIND(VLAN, vlan), .fields = vlan_fields,
        .label = "VLAN", .choices = address_choices,
        .help = "802.1Q or 802.1ad sub-interface",
        .example = "kind: vlan\nname: storage\nnodes: [n1, n2]\nspec:\n  parent: eth1\n  tag: 110\n"
                   "  address:\n    n1: 10.0.110.1/24\n    n2: 10.0.110.2/24\n  gateway: 10.0.110.254\n"},
    [KIND_LOOPBACK] = {KIND(LOOPBACK, loopback), .fields = loopback_fields,
        .label = "loopback",
        .help = "loopback interface, for addresses that are reachable over any path, such as VTEP addresses",
        .example = "kind: loopback\nname: vtep\nnodes: [n1, n2]\nspec:\n  address:\n    n1: 10.255.0.1/32\n"
                   "    n2: 10.255.0.2/32\n"},
    [KIND_OVERLAY] = {KIND(OVERLAY, overlay), .alias = "vxlan", .fields = overlay_fields,
        .label = "overlay", .choices = overlay_choices,
        .help = "VXLAN network between two or more endpoints, with a switch of the same name on every node",
        .example = "kind: overlay\nname: red\nspec:\n  endpoints:\n  - {node: n1, vlan: storage}\n"
                   "  - {node: n2, vlan: storage}\n  vni: 5001\n"},
    [KIND_SWITCH] = {KIND(SWITCH, switch), .fields = switch_fields,
        .label = "switch", .choices = address_choices,
        .help = "virtual switch (bridge)",
        .example = "kind: switch\nname: lan\nnodes: n1\nspec:\n  uplink: storage\n  stp: false\n  address: [10.0.110.10/24]\n"},
    [KIND_VALE] = {KIND(VALE, vale), .fields = vale_fields,
        .label = "fast switch",
        .help = "fast switch between the guests of one host",
        .example = "kind: vale\nname: fast\nnodes: n1\nspec:\n  vlan: guests\n  cpu: 1\n"},
    [KIND_PORT] = {KIND(PORT, port), .is_single_node = true, .fields = port_fields,
        .label = "port", .choices = port_choices,
        .help = "switch port for a VM or container",
        .example = "kind: port\nname: vm1\nnodes: n1\nspec:\n  switch: lan\n  type: tap\n  owner: web-1\n  mac: \"52:54:00:12:34:56\"\n"},
    [KIND_ROUTE] = {KIND(ROUTE, route), .fields = route_fields,
        .label = "route",
        .help = "static route with one or more next hops",
        .example = "kind: route\nname: spine\nnodes: n1\nspec:\n  to: 10.20.0.0/16\n  via: [10.0.1.1, 10.0.2.1]\n"
                   "  metric: 100\n"},
};
/* clang-format on */

const struct kind_info *schema_kind(const char *name)
{
    for (int i = 0; i < KIND_COUNT; i++) {
        const struct kind_info *k = &schema_kinds[i];
        if (strcmp(k->name, name) == 0 || (k->alias && strcmp(k->alias, name) == 0))
            return k;
    }
    return NULL;
}

const struct field *schema_field(const struct field *fields, const char *name)
{
    for (; fields->name; fields++)
        if (strcmp(fields->name, name) == 0)
            return fields;
    return NULL;
}

int schema_kind_unknown(const char *name, struct err *e)
{
    struct nearest near = {.word = name};
    struct buf all = BUF_INIT;
    for (int i = 0; i < KIND_COUNT; i++) {
        nearest_try(&near, schema_kinds[i].name);
        if (schema_kinds[i].alias)
            nearest_try(&near, schema_kinds[i].alias);
        buf_printf(&all, "%s%s", i ? ", " : "", schema_kinds[i].name);
    }
    int r = err_set(e, ERR_KIND_UNKNOWN, what("there is no kind %.64s", name),
        why("the kinds are: %s", buf_cstr(&all)),
        near.best ? fix("did you mean %s?", near.best) : fix("choose one of these kinds"));
    buf_done(&all);
    return r;
}

int schema_field_unknown(
    const struct kind_info *kind, const struct field *inside, const char *name, struct err *e)
{
    static const struct field none = END_OF_FIELDS;
    struct nearest near = {.word = name};
    struct buf all = BUF_INIT;
    const struct field *f = inside ? inside->fields : kind->fields;
    for (f = f ? f : &none; f->name; f++) {
        nearest_try(&near, f->name);
        buf_printf(&all, "%s%s", all.n ? ", " : "the fields are: ", f->name);
    }
    int r = err_set(e, ERR_FIELD_UNKNOWN,
        what("%s has no field %.64s", inside ? inside->name : kind->name, name), buf_cstr(&all),
        near.best ? fix("did you mean %s?", near.best)
                  : offer(fix("remove %.64s", name), action_explain(kind->kind, NULL)));
    buf_done(&all);
    return r;
}

static bool scalar_fits(const struct field *f, const struct value *v)
{
    switch (f->type) {
    case F_BOOL:
        return v->type == VALUE_BOOL;
    case F_UINT: /* numbers lead into arrays and casts */
        return v->type == VALUE_INT && v->i >= 0 && (uint64_t)v->i >= f->range.min &&
               (uint64_t)v->i <= f->range.max;
    case F_VNI:
    case F_MTU:
    case F_TABLE:
        return v->type == VALUE_INT || v->type == VALUE_TEXT;
    case F_STRUCT:
        return v->type == VALUE_MAP;
    case F_VLANS:
        return v->type == VALUE_LIST;
    default:
        return v->type == VALUE_TEXT;
    }
}

/* What a faulty member or a newer version wrote is kept, and is unset for whoever reads it. */
static bool value_fits(const struct field *f, const struct value *v)
{
    if (!(f->flags & (FIELD_LIST | FIELD_MAP)))
        return scalar_fits(f, v);
    if (v->type != (f->flags & FIELD_LIST ? VALUE_LIST : VALUE_MAP))
        return false;
    for (size_t i = 0; i < v->n; i++)
        if (!scalar_fits(f, v->v[i]))
            return false;
    return true;
}

const struct value *schema_value(
    const struct kind_info *kind, const struct value *spec, const char *field, const char *node)
{
    const struct field *f = schema_field(kind->fields, field);
    assert(f); /* a misspelt name in our own code (docs/adr/0004) */
    const struct value *v = value_get(spec, field);
    if ((f->flags & FIELD_PER_NODE) && value_is(v, VALUE_MAP))
        v = node ? value_get(v, node) : NULL;
    return v && value_fits(f, v) ? v : f->otherwise_value;
}

static bool name_valid(const char *s, const char *more, size_t max)
{
    static const char letters[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    size_t n = 0;
    for (; s[n]; n++)
        if (!strchr(letters, s[n]) && (n == 0 || !strchr(more, s[n])))
            return false;
    return n > 0 && n <= max;
}

bool schema_node_name_valid(const char *name)
{
    return name_valid(name, ".-", 63) && strcasecmp(name, "all") != 0;
}

bool schema_label_valid(const char *key)
{
    return name_valid(key, "._/-", 63);
}
