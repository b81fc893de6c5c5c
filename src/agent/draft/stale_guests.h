/* stale_guests.h: warns of the settings that a change takes from running guests, which keep the old
 * values until they renew their lease or are reconfigured.
 *
 * Each node lists its own guests in the preflight. The node that makes the change merges the lists
 * into one warning per setting, however many nodes there are. These warnings need no consent. */
#ifndef KAR_AGENT_DRAFT_STALE_GUESTS_H
#define KAR_AGENT_DRAFT_STALE_GUESTS_H

#include "agent/draft/draft.h"

#define STALE_GUESTS "stale_guests" /* in a node's plan, between agents only */

struct vale_source;

/* {SETTING: {count, names, from, to, dhcp}} of this node, the caller's. `from` and `to` are those
 * of the first guest. `vales` may be NULL. */
struct value *stale_guests_here(const struct agent *a, const struct draft *d,
    const struct plan *plan, const struct netstate *host, const struct vale_source *vales);
/* Moves the list from a node's plan, which is hostile, into the map `all`. Without a plan or a
 * list, as of an unreachable or older node, every port there is assumed to have a guest. */
void stale_guests_take(const struct agent *a, const struct draft *d, const char *node,
    struct value *plan, struct value *all);
void stale_guests_warn(struct draft *d, const struct value *all);

#endif
