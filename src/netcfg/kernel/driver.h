/* driver.h: the drivers of the real kernel, one for each enum row_driver.
 *
 * A driver is a struct kernel that knows only the row types that name it in rows/table.h; that of
 * rtnetlink (kernel_nl_open) also has the links, and answers all other requests. */
#ifndef KAR_NETCFG_KERNEL_DRIVER_H
#define KAR_NETCFG_KERNEL_DRIVER_H

#include "netcfg/kernel/kernel.h"

/* Succeeds also on a host without nftables. `owner` NULL: the tables are never owned. */
struct kernel *nftables_driver_open(const struct filter_owner_options *owner);
/* After a read of all links (nftables/host_links.h). */
void nftables_driver_update_host_links(struct kernel *k, const struct netstate *whole);
/* Whether nft(8) and the kernel have one of the KF_NFT_… features; false for any other. */
bool nftables_probe(enum kernel_feature f);
/* Succeeds also on a host without WireGuard. */
int wireguard_driver_open(struct kernel **ret, struct err *e);

/* The driver of the settings of NICs has no `dump` or `look`. It completes a state that has the
 * links: `whole` if it has all of them. */
int device_driver_open(struct kernel **ret, struct err *e);
void device_driver_complete(struct kernel *k, struct netstate *s, bool whole);
void device_driver_set_root(struct kernel *k, const char *root);

/* Operations of kernel.h that need no driver's state. */
void address_announce(struct kernel *k, const struct netif *l, const struct ip *address);
int conntrack_edit(struct kernel *k, const struct connection_visitor *f, struct err *e);
int conntrack_import(struct kernel *k, struct connection_import *x, struct err *e);

#endif
