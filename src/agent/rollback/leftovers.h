/* leftovers.h: finds what the configuration would destroy of a network that kar built from another
 * database: that of a former cluster, or one that was lost or replaced. */
#ifndef KAR_AGENT_ROLLBACK_LEFTOVERS_H
#define KAR_AGENT_ROLLBACK_LEFTOVERS_H

#include "agent/state.h"
#include "intent/words.h"

/* Whether kar has configured anything in this kernel or a port in a back end, for this cluster or,
 * with `any_cluster`, for another one. */
bool leftovers_exist(const struct agent *a, const struct netstate *s, bool any_cluster);
/* Whether no change in the database has created the link's object. A change is stored before it is
 * applied, so such a link shows that the database is old. `l` may be NULL. */
bool leftover_is_unknown(const struct agent *a, const struct netif *l);
bool leftover_owner_is_unknown(const struct agent *a, const object_id *owner);
/* Whether the link is a guest's TAP or veth, and has a carrier. */
bool leftover_is_running_guest(const struct netif *l);

/* The running guests whose port or network is unknown. */
void leftovers_unknown_guests(const struct agent *a, struct words *ret);
/* The running guests, and the host's addresses and routes, that the pending plan would harm. */
void leftovers_harmed(const struct agent *a, struct words *ret);

#endif
