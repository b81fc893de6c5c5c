/* guest_network.h: the rules of the settings for guests without ports, which switch.c lists in its
 * table. */
#ifndef KAR_RULES_KINDS_GUEST_NETWORK_H
#define KAR_RULES_KINDS_GUEST_NETWORK_H

#include "rules/kind.h"

void rule_guest_network(struct rules *r);
void rule_dhcp_range(struct rules *r);
void rule_dhcp_range_overlap(struct rules *r);
void rule_static_leases(struct rules *r);
void rule_switch_forwards(struct rules *r);
void rule_isolate_nodes(struct rules *r);

#endif
