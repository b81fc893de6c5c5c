/* guest_routes.h: the routes via guests in the API and the metrics, and their open connections. */
#ifndef KAR_AGENT_TENANT_GUEST_ROUTES_H
#define KAR_AGENT_TENANT_GUEST_ROUTES_H

#include "agent/state.h"

/* The routes of a router or port, for `object.show`; NULL: it has none. */
struct value *guest_routes_value(const struct agent *a, const struct object *o);

#endif
