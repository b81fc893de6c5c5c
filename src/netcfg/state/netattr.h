/* netattr.h: one row per attribute of a link: where the kernel has it and how it may change.
 * plan, drift, kernel_nl's encoder and decoder, and the native suite's field test walk it. */
#ifndef KAR_NETCFG_NETATTR_H
#define KAR_NETCFG_NETATTR_H

#include "netcfg/state/netstate.h"

enum netattr_place {
    AT_LINK,  /* top level of RTM_NEWLINK */
    AT_FLAGS, /* ifi_flags bit */
    AT_INFO,  /* IFLA_LINKINFO / IFLA_INFO_DATA of `kind` */
    AT_PORT,  /* bridge port: IFLA_PROTINFO (AF_BRIDGE) or IFLA_INFO_SLAVE_DATA */
    AT_AF6,   /* IFLA_AF_SPEC / AF_INET6 */
    AT_TUN,   /* /dev/net/tun ioctl; read in IFLA_INFO_DATA of "tun" */
    AT_PEER,  /* VETH_INFO_PEER; read from the peer's own message */
};

enum netattr_width {
    W_U8,
    W_U16,
    W_U32,
    W_U64,
    W_BE16,
    W_BE32,
    W_FLAG,
    W_MAC,
    W_IFNAME /* ↔ ifindex */,
    W_IP /* v4 and v6 numbers */,
    W_TARGETS /* a nest of IPv4 addresses */
};

enum netattr_flags {
    NETATTR_RECREATE = 1 << 0,  /* taken only at creation: a difference is disruptive */
    NETATTR_OPTIONAL = 1 << 1,  /* older kernels lack it (see kernel_features) */
    NETATTR_SINCE_0_5 = 1 << 2, /* stored apart: earlier versions refuse an unknown attribute */
};

struct netattr_info {
    enum netattr attr;
    const char *name;   /* "bridge.ageing": plan texts, drift, journal */
    enum linkkind kind; /* AT_INFO, AT_TUN; LINK_OTHER: any */
    enum netattr_place place;
    enum netattr_width width;
    uint16_t number, number6; /* IFLA_…; number6: its IPv6 sibling (W_IP) */
    unsigned flags;
};

extern const struct netattr_info netattrs[NA_COUNT];
/* The row with the number and width that the attribute has on this type of link; NULL: that type
 * has no such attribute. */
const struct netattr_info *netattr_on(enum linkkind kind, enum netattr a);

bool netattr_equal(enum netattr a, const union netval *x, const union netval *y);
/* What the kernel calls a value that it counts: "802.3ad"; NULL: it has no word, or no such value.
 */
const char *netattr_word(enum netattr a, uint64_t u);
/* "9000", "aa:bb:…", "br0": in a buffer of the caller. */
enum { NETATTR_TEXT = 16 * ARP_TARGETS_MAX };
char *netattr_format(enum netattr a, const union netval *v, char ret_text[NETATTR_TEXT]);

/* The addresses of a W_TARGETS value: how many there are, and one of them. */
size_t netval_targets(const union netval *v);
struct ip netval_target(const union netval *v, size_t i);
/* Appends one; false: it is no IPv4 address, or the value is full. */
bool netval_add_target(union netval *v, const struct ip *ip);

#endif
