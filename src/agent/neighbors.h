/* neighbors.h: the LLDP neighbors of each NIC. */
#ifndef KAR_AGENT_NEIGHBORS_H
#define KAR_AGENT_NEIGHBORS_H

#include "agent/state.h"

enum { NEIGHBORS_MAX = 8 }; /* of one NIC: the one heard longest ago makes room */

void neighbors_make(struct agent *a);
void neighbors_free(struct agent *a);
/* Listens on the NICs of this kernel; forgets the neighbors of those that lost their link. */
void neighbors_kernel(struct agent *a, const struct netstate *actual);
/* `neighbors` of a nic (docs/api.md), the caller's; NULL: none. */
struct value *neighbors_value(const struct agent *a, uint32_t link);

#endif
