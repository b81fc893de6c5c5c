/* forwarding.h: IP forwarding that is on only for routers, and is turned off after the last one.
 * The saved values (borrow.h) record that it was off, and which interfaces had accept_ra=1. Pure.
 */
#ifndef KAR_NETCFG_FORWARDING_H
#define KAR_NETCFG_FORWARDING_H

#include "netcfg/host/borrow.h"

struct forwarding_view {
    const struct netstate *desired, *actual;
    const struct borrowed *loans; /* may be NULL */
};

/* Whether only routers need it, and it would be off without them. `desired` may be unsorted. */
bool forwarding_is_borrowed(const struct forwarding_view *v, unsigned family);
/* Whether kar has turned it on, and no longer needs it. */
bool forwarding_is_unused(const struct forwarding_view *v, unsigned family);
bool forwarding_is_due_off(const struct forwarding_view *v, unsigned family);
/* Whether the interface is to get accept_ra=1 back. */
bool accept_ra_is_due_back(const struct forwarding_view *v, const struct netaccept_ra *have);

void forwarding_loans_missing(const struct forwarding_view *v, struct borrowed *ret);
bool forwarding_loan_is_settled(const struct forwarding_view *v, const struct loan *l);

/* Whether it is another program's bridge with an address and without an uplink, such as docker0 or
 * virbr0. Its guests depend on forwarding. */
bool netstate_is_nat_bridge(const struct netstate *s, const struct netif *l);

#endif
