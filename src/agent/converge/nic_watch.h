/* nic_watch.h: sends interface events to watchers. */
#ifndef KAR_AGENT_CONVERGE_NIC_WATCH_H
#define KAR_AGENT_CONVERGE_NIC_WATCH_H

#include "agent/state.h"

/* Tells of every nic that came, went or changed its link between two looks. */
void watch_nics(struct agent *a, const struct netstate *before, const struct netstate *after);

#endif
