/* nic.h: describes a network interface of the host for operators: its type, link state and
 * speed, whether kar may configure it, and if not, why.
 *
 * Most of this comes from rtnetlink (struct netif). The rest comes from kernel_ops.hardware,
 * which kernel_fake.c does not provide, and from the files of other programs (maker.h). */
#ifndef KAR_NETCFG_NIC_H
#define KAR_NETCFG_NIC_H

#include "netcfg/host/maker.h"
#include "netcfg/kernel/kernel.h"

enum nic_duplex { NIC_DUPLEX_UNKNOWN, NIC_DUPLEX_HALF, NIC_DUPLEX_FULL };

enum { NIC_WHY_MAX = 159 };

/* What only the driver tells. Zero: unknown. */
struct nic_hardware {
    char driver[DRIVER_MAX + 1]; /* "virtio_net", "ixgbe" */
    bool physical;               /* a device on a bus stands behind it */
    bool wireless;
    uint32_t speed_mbps;
    enum nic_duplex duplex;
};

struct nic {
    char name[IFNAME_BYTES];
    struct mac mac;
    char driver[DRIVER_MAX + 1]; /* for a virtual one the kernel's word for its kind: "veth" */
    bool physical, wireless;
    bool active; /* up and with a link */
    bool up, link;
    uint32_t speed_mbps; /* 0: unknown, as it is without a link */
    enum nic_duplex duplex;
    uint32_t mtu, mtu_min, mtu_max; /* min, max 0: the driver does not say */
    bool editable;
    char why[NIC_WHY_MAX + 1];  /* not editable: why not */
    char note[NIC_WHY_MAX + 1]; /* editable, but: who else configures it. "": nobody known */
    struct made made;           /* which other program made or configures it */
};

const char *nic_duplex_text(enum nic_duplex d); /* "half", "full", "" */

/* Whether the link is one that a nic object may name: there before kar, no bridge, VLAN, VXLAN or
 * TAP, not the loopback. */
bool nic_is(const struct netif *l);

/* What an operator calls it: "nic", "bond", "bridge", "vlan", else the kernel's word. */
const char *nic_type(const struct netif *l);

/* Whether `nic list` shows it: NICs, and the bridges and VLANs that other programs made. */
bool nic_is_listed(const struct netif *l);

/* Puts together what `s` (of kernel_ops.dump) and the hardware say of one link of it. hw may be
 * NULL. Pure. */
void nic_describe(const struct netstate *s, const struct netif *l, const struct nic_hardware *hw,
    struct nic *ret);

/* The same, asking the kernel for the hardware. What it cannot tell stays unknown. */
void nic_read(struct kernel *k, const struct netstate *s, const struct netif *l, struct nic *ret);

/* Adds who made it, or configures it too. */
void nic_add_maker(const struct host_files *f, const struct netif *l, struct nic *nic);

#endif
