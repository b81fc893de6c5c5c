/* kernel_nl_macs.h: MAC tables of bridges and the neighbour tables over netlink; rows of
 * kernel_nl.c's operations. */
#ifndef KAR_NETCFG_KERNEL_NL_MACS_H
#define KAR_NETCFG_KERNEL_NL_MACS_H

#include "netcfg/kernel/kernel.h"

int kernel_nl_macs(
    struct kernel *k, const struct netif *bridge, struct learned_macs *ret, struct err *e);
int kernel_nl_neighbours(struct kernel *k, struct neighbours *ret, struct err *e);

#endif
