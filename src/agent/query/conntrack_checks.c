/* conntrack_checks.c: see query/conntrack_checks.h. */
#include "agent/query/conntrack_checks.h"

#include <inttypes.h>

#include "agent/converge/converge.h"
#include "netcfg/kinds/conntrack_zones.h"

enum { FULL_PERCENT = 80 }; /* as in the alert KarConntrackTableFull */

bool conntrack_usage(const struct agent *a, uint64_t *ret_entries, uint64_t *ret_max)
{
    const struct host *h = a->opt.host;
    return conntrack_is_used(converge_last_actual(a)) && h->conntrack &&
           h->conntrack(h->ctx, ret_entries, ret_max);
}

void conntrack_checks(const struct agent *a, struct checks *l)
{
    uint64_t n, max;
    if (!conntrack_usage(a, &n, &max) || max == 0)
        return;
    bool full = n * 100 >= max * FULL_PERCENT;
    checks_add(l, "conntrack", full ? CHECK_WARN : CHECK_OK,
        what("%" PRIu64 " of %" PRIu64 " conntrack entries are in use", n, max),
        full ? why("all guests and the host share the table, and new connections are dropped when "
                   "it is full")
             : NULL,
        full ? fix("sysctl net.netfilter.nf_conntrack_max=%" PRIu64
                   ", and add the setting to /etc/sysctl.d",
                   2 * max)
             : NULL);
}
