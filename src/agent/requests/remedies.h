/* remedies.h: actions that several findings offer (schema/action.h). */
#ifndef KAR_AGENT_REQUESTS_REMEDIES_H
#define KAR_AGENT_REQUESTS_REMEDIES_H

#include "agent/state.h"

/* These replace one value of an object on this node with one that the user supplies. NULL: the
 * object does not have that value, as with an address or gateway from DHCP. */
struct value *remedy_address(const struct agent *a, const object_id *id, const struct ip *address);
/* The gateway of an interface, or a next hop of a route. */
struct value *remedy_gateway(const struct agent *a, const object_id *id, const struct ip *gateway);

struct value *remedy_ping(const char *node, const char *to);
struct value *remedy_resume(const char *node);
struct value *remedy_status(void);

#endif
