/* draft_boot.h: warns of a change after which guests cannot fetch their boot file by TFTP.
 *
 * A TFTP server replies from a new port (RFC 1350), which firewalls and NAT take for another
 * connection. A rule for port 69 therefore looks right and is not enough. */
#ifndef KAR_AGENT_DRAFT_DRAFT_BOOT_H
#define KAR_AGENT_DRAFT_DRAFT_BOOT_H

#include "agent/draft/draft.h"

/* For a valid draft. The warnings are advisory, and each obstacle is given once. */
void draft_boot_warn(const struct agent *a, struct draft *d);

#endif
