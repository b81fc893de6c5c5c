/* dhcp_options.h: the rule for NTP servers and network boot. Its row is part of the table in
 * overlay.c. */
#ifndef KAR_RULES_KINDS_DHCP_OPTIONS_H
#define KAR_RULES_KINDS_DHCP_OPTIONS_H

#include "rules/table.h"

void rule_dhcp_options(struct rules *r);

/* clang-format off */
#define DHCP_OPTIONS_RULE \
    {"dhcp-options", RULE_OBJECT, K(OVERLAY) | K(PORT), rule_dhcp_options, .merge = MERGE_IMPOSSIBLE, \
        .refuses = "… has too many NTP servers\n" \
                   "… cannot be a server for the guests of …\n" \
                   "the HTTP boot file of … is no HTTP URL\n" \
                   "… has a boot file but no boot server", \
        .warns = "the guests of … may load iPXE endlessly\n" \
                 "the DHCP options of … have no effect", \
        .why = "the DHCP server of a router announces IPv4 addresses, at most 4 of them for NTP; a boot file is a " \
               "URL or a file of the boot server"}
/* clang-format on */

#endif
