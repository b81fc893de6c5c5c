/* lost_nic.h: ports whose device was recreated while a guest used it. The guest still runs, and is
 * attached to a device that no longer exists. */
#ifndef KAR_AGENT_CONVERGE_LOST_NIC_H
#define KAR_AGENT_CONVERGE_LOST_NIC_H

#include "base/time.h"
#include "netcfg/state/netstate.h"

struct agent;

enum { LOST_NICS_EACH_MS = 2000 }; /* while a container lacks its veth */

void lost_nics_make(struct agent *a);
/* Two successive reads of the same links. */
void lost_nics_kernel(struct agent *a, const struct netstate *before, const struct netstate *after);
/* With the kernel at rest. true: there is news. */
bool lost_nics_look(struct agent *a);
/* Whether a change of a port can alter the result. */
bool lost_nics_any(const struct agent *a);
time_ms lost_nics_deadline(const struct agent *a);
void lost_nics_judge(struct agent *a);
void lost_nics_done(struct agent *a);

#endif
