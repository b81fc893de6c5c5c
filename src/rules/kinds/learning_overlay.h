/* learning_overlay.h: the rules of `learning: gossip`, as rows for the table of overlay.c. */
#ifndef KAR_RULES_KINDS_LEARNING_OVERLAY_H
#define KAR_RULES_KINDS_LEARNING_OVERLAY_H

#include "rules/table.h"

void rule_gossip_outside(struct rules *r);
void rule_gossip_vlans(struct rules *r);

/* clang-format off */
#define OVERLAY_LEARNING_RULES \
    {"overlay-gossip-outside", RULE_OBJECT, K(OVERLAY), rule_gossip_outside, \
        .warns = "… still floods unknown unicast", \
        .why = "an endpoint outside the cluster does not gossip, so its guests are reached by static entries or " \
               "by flooding"}, \
    {"overlay-gossip-vlans", RULE_SITE, K_SWITCHES, rule_gossip_vlans, .merge = MERGE_AUDIT, \
        .refuses = "… cannot carry the VLANs of … on …", \
        .why = "addresses that are learned by gossip have no VLAN"}
/* clang-format on */

#endif
