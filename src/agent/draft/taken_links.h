/* taken_links.h: warns of a change that leaves a taken-over interface without any manager. */
#ifndef KAR_AGENT_DRAFT_TAKEN_LINKS_H
#define KAR_AGENT_DRAFT_TAKEN_LINKS_H

#include "agent/draft/draft.h"

/* Warns in d->warnings of each such NIC or adopted interface whose object the draft deletes: it
 * may go on working until the next reboot, and no longer. */
void taken_links_warn(const struct agent *a, struct draft *d);

#endif
