/* underlay_vlans.h: checks the VLAN under a new endpoint of an overlay on this node. */
#ifndef KAR_AGENT_DRAFT_UNDERLAY_VLANS_H
#define KAR_AGENT_DRAFT_UNDERLAY_VLANS_H

#include "agent/draft/draft.h"

/* Warns of the management VLAN, and of a VLAN without connectivity unless the change is forced or
 * edits that VLAN too. */
void underlay_vlans_check(struct agent *a, struct draft *d);

#endif
