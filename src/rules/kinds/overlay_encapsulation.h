/* overlay_encapsulation.h: the rules for Geneve, gretap, multicast groups and source ports. Their
 * rows are part of the table in overlay.c. */
#ifndef KAR_RULES_KINDS_OVERLAY_ENCAPSULATION_H
#define KAR_RULES_KINDS_OVERLAY_ENCAPSULATION_H

#include "rules/table.h"

void rule_overlay_encapsulation(struct rules *r);
void rule_overlay_uplink(struct rules *r);
void rule_overlay_group(struct rules *r);
void rule_overlay_source_ports(struct rules *r);

/* clang-format off */
#define OVERLAY_ENCAPSULATION_RULES \
    {"overlay-encapsulation", RULE_OBJECT, K(OVERLAY), rule_overlay_encapsulation, .merge = MERGE_IMPOSSIBLE, \
        .refuses = "… does not support …\n" \
                   "… cannot turn UDP checksums off", \
        .warns = "… may send from another address than its endpoint's on …", \
        .why = "Geneve and gretap devices have no forwarding table, gretap runs over IPv4 only, IPv6 requires " \
               "UDP checksums, and a Geneve device takes its source address from the route"}, \
    {"overlay-uplink", RULE_SITE, K(SWITCH), rule_overlay_uplink, .merge = MERGE_AUDIT, \
        .refuses = "… cannot be the uplink of …", \
        .why = "an uplink is one interface, and a Geneve or gretap mesh has one interface per remote endpoint"}, \
    {"overlay-group", RULE_OBJECT, K(OVERLAY), rule_overlay_group, .merge = MERGE_STATE, \
        .refuses = "… is not a multicast address\n" \
                   "the group … is not an IPv… address\n" \
                   "… cannot join a multicast group on …", \
        .why = "the group is joined on the underlay interface, in the IP family of the endpoints"}, \
    {"overlay-source-ports", RULE_OBJECT, K(OVERLAY), rule_overlay_source_ports, .merge = MERGE_IMPOSSIBLE, \
        .refuses = "the source port range of … has only one port", \
        .why = "Linux ignores such a range"}
/* clang-format on */

#endif
