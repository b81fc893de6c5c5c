/* balancer.h: the health of the targets of load balancers (docs/adr/0080). */
#ifndef KAR_AGENT_HEALTH_BALANCER_H
#define KAR_AGENT_HEALTH_BALANCER_H

#include "intent/kinds/router_balancer.h"

struct agent;

/* The member `targets` of `object.show`, the caller's; NULL: the object has no load balancer. */
struct value *balancer_targets_value(const struct agent *a, const struct object *o);
/* Why a target, as balancer_each_target yields it, is not up; NULL: it is. */
const char *balancer_target_fault(const struct agent *a, const struct object *router,
    const struct router_balancer *b, const struct router_forward *target, struct err_text *ret);

#endif
