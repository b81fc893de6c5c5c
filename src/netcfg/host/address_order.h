/* address_order.h: keeps the order of a link's addresses when they move or are added again. Pure.
 *
 * The order decides which address is the source of packets, and which IPv4 address is the primary
 * of its subnet. Addresses of objects and of the host share one order. */
#ifndef KAR_NETCFG_ADDRESS_ORDER_H
#define KAR_NETCFG_ADDRESS_ORDER_H

#include "netcfg/state/netstate.h"

/* Whether two addresses have the same link and IP family. */
bool netaddrs_are_siblings(const struct netaddr *a, const struct netaddr *b);
/* In a sorted state: the index after the last sibling of address number `first`. */
size_t netaddr_siblings_end(const struct netstate *s, size_t first);

/* Sets `order` in a sorted desired state from `record` (may be NULL), which has the addresses in
 * their last order, on this link or another. An object's new address comes last. Where a link has
 * only the host's addresses, they keep the kernel's order. */
void address_order_apply(struct netstate *desired, const struct netstate *record);
/* Whether the record has both desired addresses on their link, and `a` first. */
bool netaddr_was_before(const struct netaddr *a, const struct netaddr *b);

#endif
