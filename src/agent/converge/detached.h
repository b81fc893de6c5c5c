/* detached.h: detects a hypervisor's port that another program has taken out of a switch, as
 * ifreload does, while its guest still runs.
 *
 * A hypervisor that detaches a port deletes it, sets it down or attaches it elsewhere. None of that
 * is a fault, unless the switch itself was changed at the same time. kar does not reattach a port:
 * no object says where it belongs. */
#ifndef KAR_AGENT_CONVERGE_DETACHED_H
#define KAR_AGENT_CONVERGE_DETACHED_H

#include "base/err.h"
#include "base/time.h"

struct agent;

void detached_make(struct agent *a);
/* Reads the ports that were detached when kard stopped. */
int detached_load(struct agent *a, struct err *e);
void detached_done(struct agent *a);

/* For health.c. */
void detached_refresh(struct agent *a);
/* Returns whether there is news to judge. */
bool detached_look(struct agent *a);
time_ms detached_deadline(const struct agent *a);
void detached_judge(struct agent *a);

#endif
