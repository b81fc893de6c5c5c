/* router_services.h: checks sample connections of each service of a router, or of a switch that
 * serves its guests, against the foreign rules of one node. Pure. */
#ifndef KAR_NETCFG_FOREIGN_ROUTER_SERVICES_H
#define KAR_NETCFG_FOREIGN_ROUTER_SERVICES_H

#include "netcfg/foreign/flow.h"

/* `router` may be such a switch. `ret_names` lists the services that are blocked, or else those
 * that may be: "DHCP, DNS". */
void router_services_check(const struct flow_site *s, const struct object *router,
    struct objections *ret, struct err_text *ret_names);

#endif
