/* tenant.h: the rules of tenant networks that router.c and firewall.c list in their tables. */
#ifndef KAR_RULES_TENANT_H
#define KAR_RULES_TENANT_H

#include "rules/kind.h"

/* project.c: whether a member is kept out, because its overlay or router is not its project's */
bool project_member_strays(
    const struct judge *j, const struct object *o, const char *parent, struct verdict *v);

/* reference.c */
void rule_reference(struct rules *r);
void rule_referenced(struct rules *r);

/* router_forward.c */
void rule_router_forwards(struct rules *r);
void rule_router_host_ports(struct rules *r);
void rule_tunnel_port_forwarded(struct rules *r);

/* routed_overlay.c */
void rule_routed_fields(struct rules *r);
void rule_routed_nodes(struct rules *r);
void rule_routed_underlay(struct rules *r);
void rule_routed_subnets(struct rules *r);
void rule_tenant_uplink(struct rules *r);

/* port_security.c */
void rule_port_guest(struct rules *r);
void rule_port_mirror(struct rules *r);

#endif
