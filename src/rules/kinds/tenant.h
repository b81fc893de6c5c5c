/* tenant.h: the rules of tenant networks that router.c and firewall.c list in their tables. */
#ifndef KAR_RULES_KINDS_TENANT_H
#define KAR_RULES_KINDS_TENANT_H

#include "intent/kinds/router.h"
#include "rules/kind.h"

/* project.c: whether a member is kept out, because its overlay or router is not its project's */
bool project_member_strays(
    const struct judge *j, const struct object *o, const char *parent, struct verdict *v);

/* reference.c */
void rule_reference(struct rules *r);
void rule_referenced(struct rules *r);

/* router_addresses.c */
void rule_router_addresses(struct rules *r);

/* router_announce.c */
void rule_announce_exit(struct rules *r);
void rule_announce_balancers(struct rules *r);
void rule_announce_prefixes(struct rules *r);

/* router_balancer.c */
/* Whether the entry has a member that only a load balancer can have. */
bool has_balancer_member(const struct value *entry);
/* Why an entry with `targets` cannot work; NULL: it can. */
const char *balancer_entry_fault(const struct object *router, const struct value *entry);
void rule_balancer_scope(struct rules *r);
void rule_balancer_address(struct rules *r);

/* router_forward.c */
/* Whether it has an entry that is not a load balancer. */
bool router_has_plain_forwards(const struct object *router);
/* Why the exit cannot have the address (family 0: the exit's own) for targets of this IP family;
 * NULL: it can. */
const char *outside_address_fault(
    const struct router_exit *x, const struct ip *address, uint8_t family);
void rule_router_forwards(struct rules *r);
void rule_router_host_ports(struct rules *r);
void rule_tunnel_port_forwarded(struct rules *r);

/* router_peering.c */
/* The router itself, or that of an overlay or of a port with routes; else NULL. */
const struct object *router_of_network(const struct intent *in, const struct object *o);
void rule_router_peers(struct rules *r);
void rule_peer_networks(struct rules *r);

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
