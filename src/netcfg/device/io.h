/* io.h: the kernel interfaces behind the settings of a device. Private to the driver.
 *
 * A function that reads appends the rows that the device has, and ignores failures. One that writes
 * fills a struct kop_result. */
#ifndef KAR_NETCFG_DEVICE_IO_H
#define KAR_NETCFG_DEVICE_IO_H

#include "netcfg/device/report.h"
#include "netcfg/kernel/kernel.h"

struct nl_msg;
struct nl_client;

/* Appends a zeroed row for the caller to fill. */
struct netsetting *device_row(
    struct netstate *s, const struct netif *l, enum setting_id id, unsigned index);
/* `text` NULL: that of the errno. Nothing happens for 0. */
void device_fail(struct kop_result *ret, int errno_, const char *text);

/* --- request_nl.c --- */

/* Sends and frees a request that changes a setting. */
void device_request(struct nl_client *s, struct nl_msg *m, struct kop_result *ret);

/* --- ethtool_nl.c: features, channels, rings, coalescing --- */

struct ethtool {
    struct nl_client *socket;
    uint16_t family;  /* 0: this kernel has no ethtool netlink */
    uint32_t monitor; /* its multicast group */
};
void ethtool_open(struct ethtool *ret);
void ethtool_read(const struct ethtool *t, const struct netif *l, struct netstate *ret);
void ethtool_write(const struct ethtool *t, const struct netsetting *x, struct kop_result *ret);

/* --- flow_hash_linux.c: the fields of the receive hash; `fd` is any socket --- */

void flow_hash_read(int fd, const struct netif *l, struct netstate *ret);
void flow_hash_write(int fd, const struct netsetting *x, struct kop_result *ret);

/* --- link_nl.c: virtual functions, counters and the qdisc --- */

/* Reads the rows and the figures of the link. */
void device_link_read(struct nl_client *rtnl, const struct netif *l, struct device_report *ret);
void device_qdisc_read(struct nl_client *rtnl, const struct netif *l, struct device_report *ret);
void device_vf_write(struct nl_client *rtnl, const struct netsetting *x, struct kop_result *ret);

/* --- files_linux.c: /sys and /proc/irq --- */

/* Reads the rows, the NUMA node and the bytes in flight. */
void device_files_read(const struct netif *l, struct device_report *ret);
/* Writes the rows of `n` operations on `l`; through kard-helper below `root` where kard may not. */
void device_files_write(const struct netif *l, const char *root, const struct kop *ops, size_t n,
    struct kop_result *ret_results);

#endif
