/* address_range.h: a range of IP addresses as the prefixes that cover it exactly. Pure. */
#ifndef KAR_SCHEMA_ADDRESS_RANGE_H
#define KAR_SCHEMA_ADDRESS_RANGE_H

#include "base/addr.h"

enum { RANGE_PREFIXES_MAX = 64 }; /* no IPv4 range needs more than 62 */

struct range_prefixes {
    struct prefix v[RANGE_PREFIXES_MAX]; /* ascending */
    size_t n;
};

/* FIRST-LAST, or 10.0.0.5-20 with only the last byte of LAST. On failure *ret_reason says what is
 * wrong with the range, or is NULL if the text does not begin like one. */
bool address_range_parse(const char *text, struct range_prefixes *ret, const char **ret_reason);

#endif
