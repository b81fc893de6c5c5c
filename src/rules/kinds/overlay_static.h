/* overlay_static.h: the rules for static entries and for the UDP ports of external VTEPs. Their
 * rows are part of the table in overlay.c. */
#ifndef KAR_RULES_KINDS_OVERLAY_STATIC_H
#define KAR_RULES_KINDS_OVERLAY_STATIC_H

#include "rules/table.h"

void rule_overlay_static(struct rules *r);
void rule_overlay_remote_port(struct rules *r);

/* clang-format off */
#define OVERLAY_STATIC_RULES \
    {"overlay-static", RULE_OBJECT, K(OVERLAY), rule_overlay_static, .merge = MERGE_IMPOSSIBLE, \
        .refuses = "… has too many static entries\n" \
                   "the endpoint … of a static entry is not an IPv… address\n" \
                   "… has two endpoints in …\n" \
                   "… has two MAC addresses in …", \
        .warns = "… does not forward gratuitous ARP between nodes", \
        .why = "a MAC address is behind one endpoint, and an IP address has one MAC address; a switch that " \
               "answers ARP for static entries also suppresses announcements"}, \
    {"overlay-remote-port", RULE_OBJECT, K(OVERLAY), rule_overlay_remote_port, .merge = MERGE_IMPOSSIBLE, \
        .refuses = "the endpoint of … on … has a UDP port\n" \
                   "the endpoint … has two UDP ports\n" \
                   "… cannot learn addresses behind UDP port … of …", \
        .why = "only an external VTEP can listen on another port than the overlay's, and the kernel sends to " \
               "learned addresses on the overlay's port"}
/* clang-format on */

#endif
