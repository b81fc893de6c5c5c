/* switch_count.h: this node's switches and routed overlays, beside the cluster's limits on them. */
#ifndef KAR_AGENT_QUERY_SWITCH_COUNT_H
#define KAR_AGENT_QUERY_SWITCH_COUNT_H

#include "agent/state.h"
#include "intent/kinds/count_limit.h"

struct netstate;

/* The bridges of a class that kar has created. */
uint64_t switches_in_use(const struct agent *a, const struct netstate *s, enum switch_class which);
/* For doctor. */
void switch_count_checks(const struct agent *a, const struct netstate *s, struct checks *l);

#endif
