/* fields_nic.c: the fields of NICs. */
#include "schema/fields_nic.h"

#include "schema/fields.h"

enum { CHANNELS_MAX = 4096, RING_MAX = 1 << 20, COALESCE_MAX = 1000000, VFS_MAX = 4096 };

static const char OFFLOADS[] = "Offloads", QUEUES[] = "Queues and interrupts", SRIOV[] = "SR-IOV";
const char *const schema_on_off[] = {"on", "off", NULL};

bool nic_field_is_tuning(const struct field *f)
{
    return f->group == OFFLOADS || f->group == QUEUES || f->group == SRIOV;
}

/* clang-format off */
#define OFFLOAD(name, label_, help_) \
    {name, F_ENUM, PER_NODE, .of = schema_on_off, .acts = "ETHTOOL_MSG_FEATURES_SET", \
     SINCE(0_3), .label = (label_), .group = OFFLOADS, .help = (help_)}
#define CPUS(name, acts_, label_, help_) \
    {name, F_TEXT, PER_NODE | LIST, {0, 15}, .acts = (acts_), SINCE(0_3), .label = (label_), .group = QUEUES, .help = (help_)}

static const struct field vf_fields[] = {
    {"index", F_UINT, REQUIRED, {0, VFS_MAX - 1},
     .label = "VF number", .help = "number of the virtual function, from 0"},
    {"mac", F_MAC, 0, .acts = "IFLA_VF_MAC",
     .label = "MAC address", .help = "MAC address of the virtual function"},
    {"vlan", F_UINT, 0, {0, VLAN_MAX}, .acts = "IFLA_VF_VLAN",
     .label = "VLAN tag", .help = "VLAN that the device adds to its frames and strips from them; 0: none"},
    {"spoof_check", F_ENUM, 0, .of = schema_on_off, .acts = "IFLA_VF_SPOOFCHK",
     .label = "spoof check", .help = "drop its frames if they have another source MAC address"},
    {"trust", F_ENUM, 0, .of = schema_on_off, .acts = "IFLA_VF_TRUST",
     .label = "trust", .help = "let its guest change the MAC address and receive promiscuously"},
    END_OF_FIELDS,
};

const struct field nic_fields[] = {
    {"mtu", F_UINT, PER_NODE, {MTU_MIN, MTU_MAX}, .unit = "bytes", .acts = "IFLA_MTU",
     .label = "MTU",
     .help = "MTU, at least 1280 for IPv6; the original value is restored when the object is deleted"},
    {"address", F_PREFIX, LIST | PER_NODE, .acts = "RTM_NEWADDR, IFA_LOCAL",
     .label = "IP addresses",
     .help = "static addresses with prefix length, in addition to the interface's existing ones"},
    POOL_FIELDS,
    PEER_FIELD(PER_NODE),
    {"dhcp", F_BOOL, PER_NODE, DEFAULT_BOOL(false), .acts = "RTM_NEWADDR, by udhcpc(8)",
     SINCE_ON_NODE(0_3), .label = "DHCP",
     .help = "get the address and gateway by DHCP instead of setting a static address"},
    {"gateway", F_IP, PER_NODE, .acts = "RTM_NEWROUTE, RTA_GATEWAY",
     .label = "gateway",
     .help = "next hop of a default route through this interface"},
    GATEWAY6_FIELD(PER_NODE),
    GATEWAY_METRIC_FIELD(PER_NODE),
    ONLINK_FIELD(PER_NODE),
    FORWARDING_FIELD(PER_NODE),
    DNS_FIELDS(PER_NODE),
    OFFLOAD("tso", "TSO", "TCP segmentation offload; requires scatter_gather and tx_checksum"),
    OFFLOAD("gso", "GSO", "generic segmentation offload; requires scatter_gather"),
    OFFLOAD("gro", "GRO", "generic receive offload"),
    OFFLOAD("lro", "LRO", "large receive offload; not for an interface whose packets are bridged or routed"),
    OFFLOAD("rx_checksum", "receive checksum offload", "the device verifies the checksums of received packets"),
    OFFLOAD("tx_checksum", "transmit checksum offload", "the device computes the checksums of sent packets"),
    OFFLOAD("scatter_gather", "scatter-gather", "the device sends packets from several buffers"),
    OFFLOAD("tunnel_offload", "tunnel offload", "the device segments VXLAN, Geneve and GRE packets"),
    OFFLOAD("vlan_offload", "VLAN offload", "the device adds and strips VLAN tags"),
    {"channels", F_MTU, PER_NODE, {1, CHANNELS_MAX}, .acts = "ETHTOOL_MSG_CHANNELS_SET",
     SINCE(0_3), .label = "channels", .group = QUEUES,
     .help = "pairs of receive and transmit queues; auto: one for each CPU, up to the device's maximum"},
    {"rx_ring", F_UINT, PER_NODE, {1, RING_MAX}, .unit = "entries", .acts = "ETHTOOL_A_RINGS_RX",
     SINCE(0_3), .label = "receive ring size", .group = QUEUES,
     .help = "size of each receive ring; the driver may round it"},
    {"tx_ring", F_UINT, PER_NODE, {1, RING_MAX}, .unit = "entries", .acts = "ETHTOOL_A_RINGS_TX",
     SINCE(0_3), .label = "transmit ring size", .group = QUEUES,
     .help = "size of each transmit ring; the driver may round it"},
    {"adaptive_rx", F_ENUM, PER_NODE, .of = schema_on_off, .acts = "ETHTOOL_A_COALESCE_USE_ADAPTIVE_RX",
     SINCE(0_3), .label = "adaptive receive coalescing", .group = QUEUES,
     .help = "the driver adapts the coalescing of receive interrupts to the load"},
    {"adaptive_tx", F_ENUM, PER_NODE, .of = schema_on_off, .acts = "ETHTOOL_A_COALESCE_USE_ADAPTIVE_TX",
     SINCE(0_3), .label = "adaptive transmit coalescing", .group = QUEUES,
     .help = "the driver adapts the coalescing of transmit interrupts to the load"},
    {"rx_usecs", F_UINT, PER_NODE, {0, COALESCE_MAX}, .unit = "us", .acts = "ETHTOOL_A_COALESCE_RX_USECS",
     SINCE(0_3), .label = "receive interrupt delay", .group = QUEUES,
     .help = "longest delay of the interrupt for a received packet"},
    {"tx_usecs", F_UINT, PER_NODE, {0, COALESCE_MAX}, .unit = "us", .acts = "ETHTOOL_A_COALESCE_TX_USECS",
     SINCE(0_3), .label = "transmit interrupt delay", .group = QUEUES,
     .help = "longest delay of the interrupt for a sent packet"},
    {"rx_frames", F_UINT, PER_NODE, {0, COALESCE_MAX}, .acts = "ETHTOOL_A_COALESCE_RX_MAX_FRAMES",
     SINCE(0_3), .label = "frames per receive interrupt", .group = QUEUES,
     .help = "most received packets for one interrupt"},
    {"tx_frames", F_UINT, PER_NODE, {0, COALESCE_MAX}, .acts = "ETHTOOL_A_COALESCE_TX_MAX_FRAMES",
     SINCE(0_3), .label = "frames per transmit interrupt", .group = QUEUES,
     .help = "most sent packets for one interrupt"},
    {"udp_port_hash", F_ENUM, PER_NODE, .of = schema_on_off, .acts = "ETHTOOL_SRXFH",
     SINCE(0_5), .label = "hash UDP ports", .group = QUEUES,
     .help = "the device selects the receive queue of a UDP packet by its ports too, which spreads the flows of a tunnel "
             "over the CPUs"},
    CPUS("rps", "queues/rx-N/rps_cpus in /sys", "RPS CPUs",
        "CPUs that process the packets of every receive queue: numbers and ranges, all, local (the device's "
        "NUMA node) or off"),
    CPUS("xps", "queues/tx-N/xps_cpus in /sys", "XPS CPUs",
        "CPUs that are distributed over the transmit queues: numbers and ranges, all, local or off"),
    CPUS("irq_affinity", "/proc/irq/N/smp_affinity", "interrupt CPUs",
        "CPUs of which each interrupt of the device gets one, in turn: numbers and ranges, all or local"),
    {"sriov_vfs", F_UINT, PER_NODE, {0, VFS_MAX}, .acts = "device/sriov_numvfs in /sys",
     SINCE(0_3), .label = "number of virtual functions", .group = SRIOV,
     .help = "number of SR-IOV virtual functions; a change removes all existing ones first"},
    {"vfs", F_STRUCT, LIST, .fields = vf_fields, .acts = "IFLA_VFINFO_LIST",
     SINCE(0_3), .label = "virtual functions", .group = SRIOV,
     .help = "settings of single virtual functions"},
    ANNOTATION_FIELDS,
    END_OF_FIELDS,
};
/* clang-format on */
