/* element_order.h: the elements that need a transaction before the one that puts them to use
 * (NFT_EARLY in part.h). Pure. */
#ifndef KAR_NETCFG_NFTABLES_ELEMENT_ORDER_H
#define KAR_NETCFG_NFTABLES_ELEMENT_ORDER_H

#include "netcfg/state/netstate.h"

/* Moves those elements of `added` to `ret_early` that no packet can reach while the kernel has the
 * elements of `installed`. */
void elements_take_early(
    const struct netstate *installed, struct netstate *added, struct netstate *ret_early);
/* For parts that are about to be created: moves those elements of `added` to `ret_late` that must
 * wait for the early ones of their part. */
void elements_take_late(struct netstate *added, struct netstate *ret_late);

#endif
