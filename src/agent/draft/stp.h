/* stp.h: warns when STP would make the host unreachable for a while.
 *
 * A port that joins a switch with STP forwards only after the listening and learning states, 15 s
 * each (IEEE 802.1D; the kernel's forward_delay). If the host's own address moves with the port,
 * the host is unreachable for that time. A port that is already in the switch when STP is enabled
 * keeps forwarding (br_make_forwarding), which is the workaround. */
#ifndef KAR_AGENT_DRAFT_STP_H
#define KAR_AGENT_DRAFT_STP_H

#include "agent/draft/draft.h"

/* Warns, at the document of the switch, of an uplink that silences this host. */
void stp_warn(const struct agent *a, struct draft *d, const struct plan *plan,
    const struct netstate *desired, const struct netstate *actual);

#endif
