/* draft_firewalls.h: warns of a change that lets all traffic of one direction through a firewall.
 *
 * Small slips have that effect: an empty rule, an omitted `out`, a port's document without its
 * `firewall`. */
#ifndef KAR_AGENT_DRAFT_DRAFT_FIREWALLS_H
#define KAR_AGENT_DRAFT_DRAFT_FIREWALLS_H

#include "agent/draft/draft.h"

/* For a valid draft. The warnings are advisory, and each sort is given once. */
void draft_firewalls_warn(const struct agent *a, struct draft *d);

#endif
