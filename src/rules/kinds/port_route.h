/* port_route.h: the rules on routes via guests, for the table of ports. */
#ifndef KAR_RULES_KINDS_PORT_ROUTE_H
#define KAR_RULES_KINDS_PORT_ROUTE_H

#include "rules/kind.h"

/* These are rules of ports, overlays and routers, because a change of each can break a route. */
void rule_port_routes(struct rules *r);
void rule_port_route_count(struct rules *r);
void rule_public_routes(struct rules *r);

#endif
