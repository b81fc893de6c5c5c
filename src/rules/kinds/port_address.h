/* port_address.h: the rules on the addresses of guests, for the tables of ports and overlays. */
#ifndef KAR_RULES_KINDS_PORT_ADDRESS_H
#define KAR_RULES_KINDS_PORT_ADDRESS_H

#include "rules/kind.h"

void rule_port_address(struct rules *r);
void rule_port_address_taken(struct rules *r);
void rule_overlay_port_addresses(struct rules *r);
/* Keeps out a port that was created while another change replaced its overlay's subnet. */
bool port_address_is_stale(const struct judge *j, const struct object *o, struct verdict *v);

#endif
