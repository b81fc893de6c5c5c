/* conntrack_checks.h: what the connection tracking of routers and firewalls means for the host. */
#ifndef KAR_AGENT_QUERY_CONNTRACK_CHECKS_H
#define KAR_AGENT_QUERY_CONNTRACK_CHECKS_H

#include "agent/host.h"

struct agent;

/* false: kar tracks no connections on this node. */
bool conntrack_usage(const struct agent *a, uint64_t *ret_entries, uint64_t *ret_max);
/* For doctor: a table that is almost full. */
void conntrack_checks(const struct agent *a, struct checks *l);

#endif
