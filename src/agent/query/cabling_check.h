/* cabling_check.h: compares this node's cabling with what the reachable members have published. It
 * needs no RPC, and uses only LLDP neighbors. */
#ifndef KAR_AGENT_QUERY_CABLING_CHECK_H
#define KAR_AGENT_QUERY_CABLING_CHECK_H

#include "agent/state.h"

/* The node's label `rack`; NULL: none. */
const char *cabling_rack(const struct agent *a, const char *node);
bool cabling_differs_here(const struct agent *a, struct err *ret);
void cabling_checks(const struct agent *a, struct checks *ret);

#endif
