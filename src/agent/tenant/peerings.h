/* peerings.h: reports the peers of routers. */
#ifndef KAR_AGENT_TENANT_PEERINGS_H
#define KAR_AGENT_TENANT_PEERINGS_H

#include "agent/state.h"

/* The member `peers` of `object.show`, the caller's; NULL: the object lists none. */
struct value *peerings_value(const struct agent *a, const struct object *o);

#endif
