/* subnet_order.h: keeps the preferred route of an IPv4 subnet that is on several interfaces.
 *
 * The kernel uses the first connected route, and appends that of a new address or of a link that
 * comes up. So an address would lose its traffic to the other interface when it moves to a switch
 * or bond, or when its link is renamed or recreated. */
#ifndef KAR_NETCFG_KERNEL_SUBNET_ORDER_H
#define KAR_NETCFG_KERNEL_SUBNET_ORDER_H

#include "netcfg/kernel/kernel.h"

struct connected_routes { /* in the kernel's order; the caller frees `v` */
    struct connected_route *v;
    size_t n, cap;
};

/* Before all operations of a plan: reads the connected routes if the plan may reorder them. */
void subnets_save(
    struct kernel *rtnl, const struct kop *ops, size_t n, struct connected_routes *ret);
/* Afterwards: puts the route of each preferred address first. */
int subnets_restore(struct kernel *rtnl, const struct connected_routes *before, struct err *e);

#endif
