/* conntrack_checks.c: see query/conntrack_checks.h. */
#include "agent/query/conntrack_checks.h"

#include <inttypes.h>

#include "agent/converge/converge.h"
#include "base/mem.h"
#include "intent/words.h"
#include "netcfg/nftables/part.h"

enum { FULL_PERCENT = 80 }; /* as in the alert KarConntrackTableFull */

static bool is_tracking(const struct netstate *s)
{
    return s->rulesets.n > 0 && s->rulesets.v[0].parts & 1U << PART_ZONES;
}

bool conntrack_usage(const struct agent *a, uint64_t *ret_entries, uint64_t *ret_max)
{
    const struct host *h = a->opt.host;
    return is_tracking(converge_last_actual(a)) && h->conntrack &&
           h->conntrack(h->ctx, ret_entries, ret_max);
}

static void check_table(const struct agent *a, struct checks *l)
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

static void check_other_bridges(const struct netstate *s, struct checks *l)
{
    struct words names = {0};
    bool any = false;
    for (const struct netif *b = s->links.v; b < VEC_END(&s->links); b++) {
        if (b->kind != LINK_BRIDGE || b->ours)
            continue;
        any = true;
        words_add(&names, b->name);
    }
    if (any)
        checks_add(l, "conntrack: other bridges", CHECK_OK,
            what("connections are also tracked on bridges that kar does not manage: %s",
                words_text(&names)),
            why("routers and firewalls turn tracking on for all bridges of the host, whose traffic "
                "then uses entries of the table"),
            NULL);
}

void conntrack_checks(const struct agent *a, const struct netstate *actual, struct checks *ret)
{
    if (!is_tracking(actual))
        return;
    check_table(a, ret);
    check_other_bridges(actual, ret);
}
