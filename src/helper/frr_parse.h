/* frr_parse.h: parses FRR's configuration, and the JSON of its show commands. Pure. */
#ifndef KAR_HELPER_FRR_PARSE_H
#define KAR_HELPER_FRR_PARSE_H

#include "base/map.h"
#include "helper/text.h"
#include "schema/value.h"

enum { FRR_SESSIONS_MAX = 256, FRR_PREFIXES_MAX = 16384 };

/* Of `show bgp summary json`: the number of established sessions, counted for each unicast family.
 * Adds the commands that list their advertised routes. Errors: ERR_SYNTAX, ERR_LIMIT. */
int frr_parse_summary(const char *json, size_t n, struct strings *ret_commands, struct err *e);
/* Of such a command: adds its prefixes as keys of the map. The same errors. */
int frr_parse_advertised(const char *json, size_t n, struct map *prefixes, struct err *e);
/* Whether a configuration file turns IPv6 forwarding on. */
bool frr_parse_forwards_ipv6(const char *text);

#endif
