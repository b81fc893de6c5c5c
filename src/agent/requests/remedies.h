/* remedies.h: actions that several findings offer (schema/action.h). */
#ifndef KAR_AGENT_REQUESTS_REMEDIES_H
#define KAR_AGENT_REQUESTS_REMEDIES_H

#include "agent/state.h"
#include "intent/kinds/firewall.h"

/* These replace one value of an object on this node with one that the user supplies. NULL: the
 * object does not have that value, as with an address or gateway from DHCP. */
struct value *remedy_address(const struct agent *a, const object_id *id, const struct ip *address);
/* The gateway of an interface, or a next hop of a route. */
struct value *remedy_gateway(const struct agent *a, const object_id *id, const struct ip *gateway);

struct value *remedy_ping(const char *node, const char *to);
struct value *remedy_resume(const char *node);
struct value *remedy_status(void);

/* Adds the rule, which it takes over, to the first of these firewalls that filters the direction.
 * NULL: none does, or `rule` is NULL. */
struct value *remedy_allow(
    const struct port_firewalls *l, enum firewall_direction d, struct value *rule);
/* Adds the address to the port's shared ones. NULL: it has too many. */
struct value *remedy_share(const struct object *port, const struct ip *ip);

#endif
