/* own_reserve.h: which of the addresses that the ledger reserves for this node it may still use.
 *
 * An address is spent as soon as a change of this node lists it, long before the ledger knows. A
 * store from a backup lacks such changes, so after a start the node uses none until the reachable
 * members have been in sync with it. If it is known to be restored, all members have to be. */
#ifndef KAR_AGENT_LEDGER_OWN_RESERVE_H
#define KAR_AGENT_LEDGER_OWN_RESERVE_H

#include "intent/ledger/reserve.h"

struct agent;

/* Call when a change has become durable. */
void own_reserve_change(struct agent *a, const struct change *c);

/* Whether this node knows all the addresses that it has spent. */
bool own_reserve_is_known(struct agent *a);
/* Whether the claim is of this node's reserve, and not spent. */
bool own_reserve_has(struct agent *a, const struct port_claim *c);

#endif
