/* settings.h: the settings of a NIC's driver and queues, of which each is a row (struct
 * netsetting).
 *
 * One field of a nic object may stand for several: an offload for a group of kernel features, `rps`
 * for one setting of each receive queue. Pure. */
#ifndef KAR_NETCFG_DEVICE_SETTINGS_H
#define KAR_NETCFG_DEVICE_SETTINGS_H

#include "netcfg/state/netstate.h"
#include "schema/value.h"

enum setting_class {
    SC_FEATURE, /* ethtool netlink, as the next three */
    SC_CHANNELS,
    SC_RINGS,
    SC_COALESCE,
    SC_FLOW_HASH, /* the ethtool ioctl; netlink has it only since Linux 6.17 */
    SC_STEERING,  /* files in /sys and /proc/irq; one for each queue or interrupt */
    SC_VF_COUNT,  /* a file in /sys */
    SC_VF,        /* rtnetlink; one for each virtual function */
    SC_FACT,      /* read only */
};

enum setting_form { FORM_SWITCH, FORM_NUMBER, FORM_CPUS, FORM_MAC };

/* clang-format off */
/* ID, name in the journal (of a feature: the kernel's), field, class, form. A plan follows this
 * order: a setting may reset later ones. */
#define SETTINGS(X) \
    X(SG, "tx-scatter-gather", "scatter_gather", FEATURE, SWITCH) \
    X(SG_FRAGLIST, "tx-scatter-gather-fraglist", "scatter_gather", FEATURE, SWITCH) \
    X(RX_CSUM, "rx-checksum", "rx_checksum", FEATURE, SWITCH) \
    X(TX_CSUM, "tx-checksum-ip-generic", "tx_checksum", FEATURE, SWITCH) \
    X(TX_CSUM4, "tx-checksum-ipv4", "tx_checksum", FEATURE, SWITCH) \
    X(TX_CSUM6, "tx-checksum-ipv6", "tx_checksum", FEATURE, SWITCH) \
    X(TX_CSUM_SCTP, "tx-checksum-sctp", "tx_checksum", FEATURE, SWITCH) \
    X(TX_CSUM_FCOE, "tx-checksum-fcoe-crc", "tx_checksum", FEATURE, SWITCH) \
    X(TSO, "tx-tcp-segmentation", "tso", FEATURE, SWITCH) \
    X(TSO6, "tx-tcp6-segmentation", "tso", FEATURE, SWITCH) \
    X(TSO_ECN, "tx-tcp-ecn-segmentation", "tso", FEATURE, SWITCH) \
    X(TSO_ACCECN, "tx-tcp-accecn-segmentation", "tso", FEATURE, SWITCH) \
    X(TSO_MANGLEID, "tx-tcp-mangleid-segmentation", "tso", FEATURE, SWITCH) \
    X(GSO, "tx-generic-segmentation", "gso", FEATURE, SWITCH) \
    X(GRO, "rx-gro", "gro", FEATURE, SWITCH) \
    X(LRO, "rx-lro", "lro", FEATURE, SWITCH) \
    X(UDP_TUNNEL, "tx-udp_tnl-segmentation", "tunnel_offload", FEATURE, SWITCH) \
    X(UDP_TUNNEL_CSUM, "tx-udp_tnl-csum-segmentation", "tunnel_offload", FEATURE, SWITCH) \
    X(GRE, "tx-gre-segmentation", "tunnel_offload", FEATURE, SWITCH) \
    X(GRE_CSUM, "tx-gre-csum-segmentation", "tunnel_offload", FEATURE, SWITCH) \
    X(RX_VLAN, "rx-vlan-hw-parse", "vlan_offload", FEATURE, SWITCH) \
    X(TX_VLAN, "tx-vlan-hw-insert", "vlan_offload", FEATURE, SWITCH) \
    X(CHANNELS, "channels", "channels", CHANNELS, NUMBER) \
    X(RX_CHANNELS, "rx_channels", "channels", CHANNELS, NUMBER) \
    X(TX_CHANNELS, "tx_channels", "channels", CHANNELS, NUMBER) \
    X(RX_RING, "rx_ring", "rx_ring", RINGS, NUMBER) \
    X(TX_RING, "tx_ring", "tx_ring", RINGS, NUMBER) \
    X(ADAPTIVE_RX, "adaptive_rx", "adaptive_rx", COALESCE, SWITCH) \
    X(ADAPTIVE_TX, "adaptive_tx", "adaptive_tx", COALESCE, SWITCH) \
    X(RX_USECS, "rx_usecs", "rx_usecs", COALESCE, NUMBER) \
    X(TX_USECS, "tx_usecs", "tx_usecs", COALESCE, NUMBER) \
    X(RX_FRAMES, "rx_frames", "rx_frames", COALESCE, NUMBER) \
    X(TX_FRAMES, "tx_frames", "tx_frames", COALESCE, NUMBER) \
    X(UDP4_HASH, "udp4_port_hash", "udp_port_hash", FLOW_HASH, SWITCH) \
    X(UDP6_HASH, "udp6_port_hash", "udp_port_hash", FLOW_HASH, SWITCH) \
    X(VF_COUNT, "sriov_vfs", "sriov_vfs", VF_COUNT, NUMBER) \
    X(RPS, "rps", "rps", STEERING, CPUS) \
    X(XPS, "xps", "xps", STEERING, CPUS) \
    X(IRQ, "irq_affinity", "irq_affinity", STEERING, CPUS) \
    X(VF_MAC, "mac", "vfs", VF, MAC) \
    X(VF_VLAN, "vlan", "vfs", VF, NUMBER) \
    X(VF_SPOOF_CHECK, "spoof_check", "vfs", VF, SWITCH) \
    X(VF_TRUST, "trust", "vfs", VF, SWITCH) \
    X(ONLINE_CPUS, "online_cpus", "", FACT, CPUS) \
    X(LOCAL_CPUS, "local_cpus", "", FACT, CPUS)

#define SETTING_NUMBER(ID, ...) SET_##ID,
enum setting_id {
    SETTINGS(SETTING_NUMBER)
    SETTING_IDS
};
/* clang-format on */

extern const struct setting_info {
    const char *name, *field;
    enum setting_class class;
    enum setting_form form;
} setting_infos[SETTING_IDS];

enum { SETTING_INDEX_MAX = 4095 }; /* of a queue, an interrupt or a virtual function */

/* SETTING_IDS: there is none of this name. */
enum setting_id setting_named(const char *name);
/* In a sorted state; NULL: the device lacks it, or was not read. */
const struct netsetting *setting_find(
    const struct netstate *s, const char *link, enum setting_id id, unsigned index);
/* Whether the device has this value, or what its driver made of it. */
bool setting_has(const struct netsetting *have, const struct setting_value *value);

/* The offload that a field stands for, as the device has it. */
struct offload {
    bool exists;     /* it is on, or can be turned on */
    bool changeable; /* in part at least */
    bool on, requested;
    bool stuck; /* a part of it cannot be turned off */
};
struct offload offload_of(const struct netstate *s, const char *link, const char *field);

static inline bool cpus_has(const struct setting_value *v, unsigned cpu)
{
    return cpu < SETTING_CPUS_MAX && (v->w[cpu / 32] >> cpu % 32) & 1;
}
static inline void cpus_add(struct setting_value *v, unsigned cpu)
{
    v->w[cpu / 32] |= 1U << cpu % 32;
}
unsigned cpus_count(const struct setting_value *v);
/* Adds "3" or "0-7". false: it is neither. */
bool cpus_add_range(struct setting_value *v, const char *text);

/* The kernel's form of a CPU mask, "1,0000ff00", which also stores any other value. */
enum { SETTING_TEXT = 9 * SETTING_CPUS_MAX / 32 };
char *setting_to_hex(const struct setting_value *v, char ret_text[SETTING_TEXT]);
bool setting_from_hex(const char *text, struct setting_value *ret);
/* For users: "on", "512", "0-3,8", a MAC address. A long list of CPUs is cut. */
char *setting_format(
    enum setting_id id, const struct setting_value *v, char ret_text[SETTING_TEXT]);

/* The members that identify a setting and its value in the store. Errors: ERR_SYNTAX. */
void setting_to_value(const void *row, struct value *ret_map);
int setting_from_value(const struct value *map, void *ret_row, struct err *e);

#endif
