/* element_order.h: the elements that need a transaction before the one that puts them to use
 * (NFT_EARLY in part.h), or that may be deleted after it. Pure. */
#ifndef KAR_NETCFG_NFTABLES_ELEMENT_ORDER_H
#define KAR_NETCFG_NFTABLES_ELEMENT_ORDER_H

#include "netcfg/nftables/part.h"

/* Moves those elements of `added` to `ret_early` that no packet can reach while the kernel has the
 * elements of `installed`. */
void elements_take_early(
    const struct netstate *installed, struct netstate *added, struct netstate *ret_early);
/* For parts that are about to be created: moves those elements of `added` to `ret_late` that must
 * wait for the early ones of their part. */
void elements_take_late(struct netstate *added, struct netstate *ret_late);
/* Whether elements that a change deletes from this set may stay until after its transaction. They
 * then admit no packet that they did not admit before, and overlap no new element. */
bool elements_may_linger(const struct nft_set *set, const struct netstate *added);
/* Moves those elements of `deleted` to `ret_lingering`. */
void elements_take_lingering(
    struct netstate *deleted, const struct netstate *added, struct netstate *ret_lingering);

#endif
