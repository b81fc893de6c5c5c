/* fields_switch.c: the fields of switches, fast switches and ports. */
#include "schema/fields.h"

enum {
    TAP_QUEUES_MAX = 256,         /* the kernel's MAX_TAP_QUEUES */
    TAP_QUEUE_LENGTH_MAX = 32767, /* newer kernels refuse more (seen on 7.3) */
};

static const char *const qdiscs[] = {"noqueue", "pfifo_fast", "fq_codel", "fq", NULL};
static const char *const port_types[] = {
    "tap", "veth", "existing", "vhost-user", "memif", "netmap", NULL};
static const char *const vale_backends[] = {"embedded", "netmap", NULL};

/* clang-format off */
const struct field static_lease_fields[] = {
    {"mac", F_MAC, REQUIRED,
     .label = "MAC address",
     .help = "MAC address of the guest's NIC"},
    {"address", F_IP, REQUIRED,
     .label = "IP address",
     .help = "IPv4 address that the guest always gets"},
    {"name", F_TEXT, 0, {1, 63},
     .label = "host name",
     .help = "the guest's name in DNS, and in the forwards of a switch: letters, digits and hyphens"},
    END_OF_FIELDS,
};

static const struct field switch_forward_fields[] = {
    {"tcp", F_RANGE, 0, {1, 65535},
     .label = "TCP port",
     .help = "TCP port of the host, or a range whose ports lead to the same ports of the guest"},
    {"udp", F_RANGE, 0, {1, 65535},
     .label = "UDP port",
     .help = "UDP port of the host, or a range whose ports lead to the same ports of the guest"},
    {"to", F_TARGET, REQUIRED,
     .label = "target",
     .help = "the guest, by its address or by the name of its static lease; then its TCP or UDP port, if that "
             "differs from a single port of the host"},
    COMMENT_FIELD,
    END_OF_FIELDS,
};

const struct field switch_fields[] = {
    {"uplink", F_REF, PER_NODE | LIST | BARE_SINGLE | SCOPED, .refs = K(NIC) | K(BOND) | K(VLAN) | K(OVERLAY),
     .acts = "IFLA_MASTER of the uplink",
     .label = "uplink",
     .help = "uplink interface: a NIC, bond, VLAN or overlay; or several NICs, bonds and VLANs, which need stp if they "
             "can form a loop; unset: the switch has no uplink"},
    {"stp", F_BOOL, SCOPED, DEFAULT_BOOL(false), .acts = "IFLA_BR_STP_STATE",
     .label = "spanning tree", .group = GROUP_SPANNING_TREE,
     .help = "enable the spanning tree protocol"},
    {"stp_priority", F_UINT, SCOPED, {0, 65535}, DEFAULT_INT(32768), .acts = "IFLA_BR_PRIORITY",
     .label = "bridge priority", .group = GROUP_SPANNING_TREE,
     .help = "bridge priority in the spanning tree; the lowest becomes the root"},
    {"vlan_filtering", F_BOOL, SCOPED, DEFAULT_BOOL(false), .acts = "IFLA_BR_VLAN_FILTERING",
     .label = "VLAN filtering",
     .help = "make the switch VLAN-aware, so that ports can have an access VLAN and tagged VLANs"},
    {"uplink_vlans", F_VLANS, SCOPED, {1, VLAN_MAX}, .acts = "IFLA_BRIDGE_VLAN_INFO of the uplink",
     SINCE_ON_NODE(0_3), .label = "VLANs on the uplink", .group = GROUP_ADVANCED,
     .help = "tagged VLANs allowed on the uplink, with VLAN filtering; unset: those that the ports use"},
    {"native_vlan", F_UINT, SCOPED, {0, VLAN_MAX}, .acts = "IFLA_BRIDGE_VLAN_INFO of the uplink (pvid, untagged)",
     SINCE_ON_NODE(0_5), .label = "native VLAN of the uplink", .group = GROUP_ADVANCED,
     .help = "VLAN that is untagged on the uplink, with VLAN filtering; 0: none, so untagged frames are dropped; unset: "
             "1; an adopted bridge keeps its own"},
    {"mac", F_MAC, PER_NODE | SCOPED, .acts = "IFLA_ADDRESS",
     SINCE_ON_NODE(0_3), .label = "MAC address", .group = GROUP_ADVANCED,
     .help = "MAC address; unset: the uplink's while the host has an address on the switch, else a generated one"},
    {"ageing_s", F_UINT, SCOPED, {0, TABLE_MAX}, DEFAULT_INT(300), .unit = "s", .acts = "IFLA_BR_AGEING_TIME",
     .label = "MAC ageing time", .group = GROUP_ADVANCED,
     .help = "ageing time of learned MAC addresses"},
    {"mac_table_max", F_UINT, SCOPED, {0, TABLE_MAX}, DEFAULT_INT(0), .unit = "entries",
     .acts = "IFLA_BR_FDB_MAX_LEARNED",
     .label = "MAC table limit", .group = GROUP_ADVANCED,
     .help = "maximum number of learned MAC addresses; 0: no limit"},
    {"address", F_PREFIX, LIST | PER_NODE | SCOPED, .acts = "RTM_NEWADDR, IFA_LOCAL",
     .label = "IP addresses",
     .help = "static addresses of the host on the switch"},
    POOL_FIELDS,
    PEER_FIELD(PER_NODE | SCOPED),
    {"dhcp", F_BOOL, PER_NODE, DEFAULT_BOOL(false), .acts = "RTM_NEWADDR, by udhcpc(8)",
     SINCE_ON_NODE(0_2), .label = "DHCP",
     .help = "get the host's address and gateway by DHCP instead of setting a static address"},
    {"gateway", F_IP, PER_NODE | SCOPED, .acts = "RTM_NEWROUTE, RTA_GATEWAY",
     SINCE_ON_NODE(0_2), .label = "gateway",
     .help = "next hop of a default route through the switch"},
    GATEWAY6_FIELD(PER_NODE | SCOPED),
    GATEWAY_METRIC_FIELD(PER_NODE | SCOPED),
    ONLINK_FIELD(PER_NODE | SCOPED),
    FORWARDING_FIELD(PER_NODE),
    {"multicast_snooping", F_BOOL, SCOPED, DEFAULT_BOOL(true), .acts = "IFLA_BR_MCAST_SNOOPING",
     SINCE_ON_NODE(0_2), .label = "multicast snooping", .group = GROUP_ADVANCED,
     .help = "forward multicast only to ports that joined the group (IGMP and MLD snooping); false: flood it"},
    {"multicast_querier", F_BOOL, SCOPED, DEFAULT_BOOL(false), .acts = "IFLA_BR_MCAST_QUERIER",
     SINCE_ON_NODE(0_5), .label = "multicast querier", .group = GROUP_ADVANCED,
     .help = "send IGMP and MLD queries, which snooping needs, unless the network has another querier"},
    {"mtu", F_UINT, SCOPED, {MTU_MIN, MTU_MAX}, .unit = "bytes", .acts = "IFLA_MTU",
     .label = "MTU", .group = GROUP_ADVANCED,
     .help = "MTU; unset: that of the uplink, or 1500; an adopted bridge keeps its own"},
    {"adopt", F_BOOL, SCOPED, DEFAULT_BOOL(false), .acts = "IFLA_ALT_IFNAME",
     SINCE_ON_NODE(0_2), .label = "adopt the existing interface", .group = GROUP_ADVANCED,
     .help = "manage the existing bridge of this name, and leave it in place when the object is deleted"},
    DNS_FIELDS(PER_NODE),
    {"subnet", F_SUBNET, LIST, .acts = "RTM_NEWADDR, IFA_LOCAL",
     SINCE(0_5), .label = "guest subnets",
     .help = "an IPv4 subnet, an IPv6 /64, or both, in which the host is the gateway and gives guests addresses and "
             "names; auto (the default with nat): from the cluster's subnet_pool"},
    {"assigned_subnet", F_NET, READ_ONLY | LIST,
     SINCE(0_5), .label = "assigned subnets", .group = GROUP_NAT,
     .help = "subnets that kar has chosen for `subnet: auto`; those in a document are used for a new switch, if they "
             "are free"},
    {"nat", F_BOOL, 0, DEFAULT_BOOL(false), .acts = "nftables table inet kar",
     SINCE(0_5), .label = "NAT",
     .help = "let the guests of the subnet reach the outside with the host's address"},
    {"nat_interfaces", F_IFNAME, LIST | PER_NODE, .acts = "nftables table inet kar",
     SINCE(0_5), .label = "outside interfaces", .group = GROUP_NAT,
     .help = "interfaces of the host through which guests may open connections, in addition to those that have a "
             "default route"},
    {"reach_nodes", F_BOOL, 0, DEFAULT_BOOL(false), .acts = "nftables table inet kar",
     SINCE_OPTIONAL(0_6), .label = "guests reach the other nodes", .group = GROUP_NAT,
     .help = "let guests connect to the cluster's other nodes, which then see the address of the guests' host; needs "
             "nat"},
    {"forwards", F_STRUCT, LIST, .fields = switch_forward_fields, .acts = "nftables table inet kar",
     SINCE(0_5), .label = "port forwards", .group = GROUP_NAT,
     .help = "ports of the host that lead to guests; needs nat"},
    {"dhcp_range", F_POOL, 0,
     SINCE(0_5), .label = "DHCP range",
     .help = "addresses that guests get, as FIRST-LAST/LENGTH; without a subnet, FIRST is the address of the DHCP "
             "server itself; unset: the whole subnet, or no DHCP server"},
    {"dhcp_gateway", F_IP, 0,
     SINCE(0_5), .label = "gateway for guests",
     .help = "the site's router, which guests get with an address of dhcp_range; unset: the host with nat, or else none"},
    {"dhcp_dns", F_IP, LIST,
     SINCE(0_5), .label = "DNS servers for guests", .group = GROUP_LEASES,
     .help = "up to 4 name servers that guests use; unset: kar's, which knows the guests' names and asks the host's "
             "servers for others"},
    {"dhcp_vlan", F_UINT, 0, {1, VLAN_MAX}, .acts = "IFLA_BRIDGE_VLAN_INFO of a veth",
     SINCE(0_5), .label = "VLAN of the DHCP server", .group = GROUP_LEASES,
     .help = "with VLAN filtering, the VLAN whose guests get addresses of dhcp_range; unset: 1"},
    LEASE_FIELDS,
    {"firewall", F_REF, LIST, .refs = K(FIREWALL), .acts = "nftables table bridge kar",
     SINCE(0_5), .label = "firewalls", .group = GROUP_SECURITY,
     .help = "firewalls for every guest of the switch, in addition to those of its port; not for the host or the uplink"},
    {"isolate", F_BOOL, 0, DEFAULT_BOOL(false), .acts = "nftables table bridge kar",
     SINCE(0_5), .label = "isolate guests", .group = GROUP_SECURITY,
     .help = "drop all frames between the guests of a node; they still reach the host and the uplink"},
    ANNOTATION_FIELDS,
    END_OF_FIELDS,
};

/* Ranges and defaults are those of vale/config.h; a test compares them. */
const struct field vale_fields[] = {
    {"vlan", F_REF, PER_NODE, .refs = K(VLAN),
     .label = "uplink VLAN",
     .help = "parent VLAN, used only as the uplink of this fast switch (a NIC is not allowed); without a "
             "parent the switch is isolated"},
    {"overlay", F_REF, PER_NODE, .refs = K(OVERLAY), .acts = "IFLA_MASTER of a veth",
     SINCE(0_3), .label = "uplink overlay",
     .help = "parent overlay, instead of a VLAN: the guests share its network with the guests of other nodes"},
    {"cpu", F_UINT, PER_NODE | LIST | BARE_SINGLE, {0, 1023},
     .label = "CPU", .group = GROUP_TUNING,
     .help = "up to 16 CPUs, each with a worker pinned to it; or the one on which netmap polls the parent; unset: one "
             "worker on any CPU"},
    {"batch", F_UINT, 0, {1, 256}, DEFAULT_INT(64), .unit = "frames",
     .label = "batch size", .group = GROUP_TUNING,
     .help = "maximum number of frames read from one port before the next is served"},
    {"ring", F_UINT, 0, {64, 16384}, DEFAULT_INT(1024), .unit = "slots",
     .label = "ring size", .group = GROUP_TUNING,
     .help = "maximum ring size of a memif or netmap port, rounded down to a power of two; VPP keeps its own"},
    {"spin_us", F_UINT, 0, {0, 1000000}, DEFAULT_INT(100), .unit = "us",
     .label = "polling time", .group = GROUP_TUNING,
     .help = "how long the worker polls after the last frame before it sleeps"},
    {"ageing_s", F_UINT, 0, {1, TABLE_MAX}, DEFAULT_INT(300), .unit = "s",
     .label = "MAC ageing time", .group = GROUP_ADVANCED,
     .help = "ageing time of learned MAC addresses"},
    {"flood_pps", F_UINT, 0, {1, 1000000000}, DEFAULT_INT(20000), .unit = "pps",
     .label = "flood limit", .group = GROUP_ADVANCED,
     .help = "limit for broadcast, multicast and unknown unicast frames per second from one port"},
    {"backend", F_ENUM, IMMUTABLE, .of = vale_backends, DEFAULT_TEXT("embedded"),
     .label = "backend", .group = GROUP_ADVANCED,
     .help = "data plane: embedded (the kard-vale service), or netmap (the kernel's VALE)"},
    ANNOTATION_FIELDS,
    END_OF_FIELDS,
};

static const struct newer_value newer_port_types[] = {{"vhost-user", "vhost-user ports", SINCE(0_2)},
    {"memif", "memif ports", SINCE(0_2)}, {"netmap", "netmap ports", SINCE(0_2)}, {NULL}};

const struct field port_fields[] = {
    {"switch", F_REF, SCOPED | PROJECT_SETS, .refs = K(SWITCH) | K(OVERLAY), .acts = "IFLA_MASTER",
     .label = "switch",
     .help = "switch or overlay to attach to, or a bridge that kar did not create"},
    {"vale", F_REF, SCOPED, .refs = K(VALE),
     SINCE_ON_NODE(0_2), .label = "fast switch",
     .help = "fast switch to attach to, instead of a switch"},
    {"type", F_ENUM, IMMUTABLE | RECREATES | SCOPED | PROJECT_SETS, .of = port_types, DEFAULT_TEXT("tap"),
     .acts = "TUNSETIFF; IFLA_INFO_KIND",
     .newer_values = newer_port_types, .label = "port type",
     .help = "interface type: tap, veth, or existing (an interface of this name that a hypervisor creates, now or later); on a fast "
             "switch also vhost-user (QEMU), memif (DPDK, VPP, libkarvale) or netmap"},
    {"mac", F_MAC, SCOPED, .acts = "IFLA_ADDRESS",
     .label = "MAC address", .group = GROUP_ADVANCED,
     .help = "MAC address of the host-side interface; unset: chosen by the kernel"},
    {"mtu", F_UINT, SCOPED | PROJECT_SEES, {MTU_MIN, MTU_MAX}, .unit = "bytes", .acts = "IFLA_MTU",
     .label = "MTU", .group = GROUP_ADVANCED,
     .help = "MTU, at most 65521 for a TAP; unset: the MTU of the switch or its uplink, unless a hypervisor attaches the interface"},
    {"vlan", F_UINT, SCOPED, {1, VLAN_MAX}, .acts = "IFLA_BRIDGE_VLAN_INFO (pvid, untagged)",
     .label = "access VLAN", .group = GROUP_VLANS,
     .help = "access VLAN, for untagged frames"},
    {"trunk", F_VLANS, SCOPED, {1, VLAN_MAX}, .acts = "IFLA_BRIDGE_VLAN_INFO",
     .label = "tagged VLANs", .group = GROUP_VLANS,
     .help = "tagged VLANs allowed on the port"},
    {"owner", F_TEXT, SCOPED | PROJECT_SETS, {0, 63},
     .label = "guest name",
     .help = "name of the attached VM or container, shown in lists and warnings"},
    {"user", F_TEXT, SCOPED, {0, 32}, .acts = "TUNSETOWNER",
     .label = "permitted user", .group = GROUP_ADVANCED,
     .help = "user, by name or number, that may open the TAP or connect to the socket; unset: root only"},
    {"multi_queue", F_BOOL, RECREATES | SCOPED | PROJECT_SETS, DEFAULT_BOOL(false), .acts = "IFF_MULTI_QUEUE",
     .label = "multi-queue", .group = GROUP_TUNING,
     .help = "create a multi-queue TAP"},
    {"queues", F_UINT, SCOPED | PROJECT_SETS, {2, TAP_QUEUES_MAX},
     SINCE_ON_NODE(0_5), .label = "queue pairs", .group = GROUP_TUNING,
     .help = "queue pairs in the printed configuration for QEMU and libvirt, usually one for each CPU of the guest; a TAP "
             "needs multi_queue; unset: 2 with multi_queue, else 1"},
    {"queue_length", F_UINT, SCOPED | PROJECT_SEES, {64, TAP_QUEUE_LENGTH_MAX}, .unit = "packets", .acts = "IFLA_TXQLEN",
     SINCE_ON_NODE(0_5), .label = "queue length", .group = GROUP_TUNING,
     .help = "packets that each queue of a TAP holds for its guest; unset: left as it is, 1000 in a new TAP"},
    {"qdisc", F_ENUM, SCOPED | PROJECT_SEES, .of = qdiscs, .acts = "RTM_NEWQDISC",
     SINCE_ON_NODE(0_5), .label = "queueing discipline", .group = GROUP_TUNING,
     .help = "root qdisc of a TAP, unless rate_mbit replaces it; noqueue costs least; unset: the host's default"},
    {"peer", F_IFNAME, RECREATES | SCOPED | PROJECT_SEES, .acts = "VETH_INFO_PEER",
     .label = "veth peer name", .group = GROUP_ADVANCED,
     .help = "name of the veth peer; unset: the first 11 characters of the port's name, followed by -gst, or a "
             "derived name if that is taken or the port's name has more than 15"},
    {"direct", F_BOOL, SCOPED, DEFAULT_BOOL(false), .acts = "bpf_redirect_peer",
     SINCE_ON_NODE(0_2), .label = "direct delivery", .group = GROUP_ADVANCED,
     .help = "on a fast switch, deliver frames directly into the veth peer's namespace; faster, but they bypass tc "
             "and tcpdump on the host side and XDP on the peer"},
    {"guest_server", F_BOOL, SCOPED, DEFAULT_BOOL(false),
     SINCE(0_3), .label = "guest is the server", .group = GROUP_ADVANCED,
     .help = "on a vhost-user port, the guest creates the socket and kard-vale connects to it"},
    {"guest_mac", F_MAC, SCOPED | PROJECT_SETS, .acts = "NDA_LLADDR of FDB and neighbour entries",
     SINCE(0_3), .label = "guest MAC address", .group = GROUP_GUEST,
     .help = "MAC address of the guest's NIC; unset: assigned by kar where the port needs one"},
    {"address", F_IP, LIST | SCOPED | PROJECT_SETS, .acts = "NDA_DST of neighbour entries",
     SINCE(0_3), .label = "guest IP addresses", .group = GROUP_GUEST,
     .help = "IPv4 address of the guest, and without a router also an IPv6 address; unset: assigned by kar in an overlay "
             "with a router, where the IPv6 address follows from the MAC address"},
    {"assigned_mac", F_MAC, READ_ONLY | SCOPED | PROJECT_SEES,
     SINCE(0_3), .label = "assigned MAC address",
     .help = "MAC address that kar has assigned to the guest"},
    {"assigned_address", F_IP, READ_ONLY | SCOPED | PROJECT_SEES,
     SINCE(0_3), .label = "assigned IP address",
     .help = "IPv4 address that kar has assigned to the guest"},
    {"shared", F_IP, LIST | SCOPED | PROJECT_SETS, .acts = "nftables table bridge kar",
     SINCE(0_3), .label = "shared IP addresses", .group = GROUP_GUEST,
     .help = "further addresses that the guest may use, and that several ports may list, as for VRRP"},
    {"routes", F_NET, LIST | SCOPED | PROJECT_SETS, .acts = "RTM_NEWROUTE in the router's VRF",
     SINCE(0_4), .label = "routes via the guest", .group = GROUP_GUEST,
     .help = "up to 64 networks behind the guest, such as those of a VPN gateway; its router routes them to it, and "
             "the guard accepts them as sources"},
    {"guard", F_BOOL, SCOPED | PROJECT_SEES, .acts = "nftables table bridge kar",
     SINCE(0_3), .label = "anti-spoofing guard", .group = GROUP_SECURITY,
     .help = "drop frames with foreign source addresses or VLAN tags, DHCP replies, router advertisements and "
             "redirects from the guest; unset: on if the port has an address"},
    {"firewall", F_REF, LIST | SCOPED | PROJECT_SETS, .refs = K(FIREWALL), .acts = "nftables table bridge kar",
     SINCE(0_3), .label = "firewalls", .group = GROUP_SECURITY,
     .help = "firewalls of the port; a connection passes if any of these, or of its switch's or overlay's, "
             "allows it"},
    {"rate_mbit", F_UINT, SCOPED | PROJECT_SEES, {1, 400000}, .unit = "Mbit/s", .acts = "tc tbf, and an IFB device",
     SINCE(0_3), .label = "rate limit", .group = GROUP_SECURITY,
     .help = "bandwidth limit in each direction; unset: no limit"},
    {"flood_pps", F_UINT, SCOPED | PROJECT_SEES, {0, 10000000}, .unit = "pps", .acts = "nftables table bridge kar",
     SINCE(0_3), .label = "flood limit", .group = GROUP_SECURITY,
     .help = "storm control: limit for broadcast and multicast frames per second from the guest; 0: no limit; unset: "
             "1000 on a guarded port, else no limit"},
    {"connections_max", F_UINT, SCOPED | PROJECT_SEES, {0, 4194304}, .acts = "nftables table bridge kar",
     SINCE_ON_NODE(0_4), .label = "connection limit", .group = GROUP_SECURITY,
     .help = "tracked connections that the guest may open, rounded up to a power of two of at least 128; 0: no limit; "
             "unset: an eighth of the node's conntrack table"},
    {"addresses_max", F_UINT, SCOPED | PROJECT_SEES, {16, 1000000}, .acts = "nftables table bridge kar",
     SINCE_ON_NODE(0_4), .label = "IP address limit", .group = GROUP_SECURITY,
     .help = "source IP addresses that the guest of a router may use per minute; unset: 64 on a guarded port, else 256"},
    {"macs_max", F_UINT, SCOPED | PROJECT_SEES, {0, 1000000}, .acts = "nftables table bridge kar",
     SINCE_ON_NODE(0_4), .label = "MAC address limit", .group = GROUP_SECURITY,
     .help = "source MAC addresses that a guest without a guard may use per minute; 0: no limit; unset: 1024 in an "
             "overlay with a router, else no limit"},
    {"mirror", F_REF, SCOPED, .refs = K(PORT), .acts = "tc mirred",
     SINCE(0_3), .label = "mirror to port", .group = GROUP_SECURITY,
     .help = "port on the same node that receives a copy of every frame to and from this port"},
    BOOT_FIELDS(GROUP_BOOT, "; a port with any boot field uses none of its overlay's"),
    PROJECT_FIELD,
    ANNOTATION_FIELDS,
    END_OF_FIELDS,
};
/* clang-format on */

const struct value *switch_field_default(const struct field *f, const struct value *spec)
{
    return f->type == F_SUBNET && value_get_bool(spec, "nat", false) ? &schema_automatic_subnet
                                                                     : f->otherwise_value;
}
