/* announced.h: reports the prefixes that routers offer for BGP. */
#ifndef KAR_AGENT_TENANT_ANNOUNCED_H
#define KAR_AGENT_TENANT_ANNOUNCED_H

#include "agent/state.h"

/* The member `announced` of an object, the caller's; NULL: it is no router with `announce`. */
struct value *announced_value(const struct agent *a, const struct object *o);

#endif
