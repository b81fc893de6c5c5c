/* firewall_except.h: subtracts the exceptions of a firewall rule from its peers. Pure. */
#ifndef KAR_INTENT_KINDS_FIREWALL_EXCEPT_H
#define KAR_INTENT_KINDS_FIREWALL_EXCEPT_H

#include "intent/kinds/firewall.h"

struct firewall_prefixes { /* the caller frees v */
    struct prefix *v;
    size_t n, cap;
};

/* Ascending, and without those that another one contains. */
struct firewall_prefixes firewall_exceptions_of(const struct firewall_rule *rule);

/* Appends the fewest prefixes that cover `peer` without the exceptions, until `to` has `max`. One
 * exception leaves a prefix for each bit by which it is longer than the peer. */
void firewall_subtract(const struct prefix *peer, const struct firewall_prefixes *except,
    size_t max, struct firewall_prefixes *to);

/* For qsort: ascending, and each prefix before those that it contains. */
int firewall_outermost_first(const void *a, const void *b);

#endif
