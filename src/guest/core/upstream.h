/* upstream.h: which upstream server is asked next, and for how long. The order and the timeouts are
 * those of glibc's resolver, with one exception. A guest's resolver may give up after 5 s, and
 * would never get past a dead server. So one that stays silent keeps its place, with less time. */
#ifndef KAR_GUEST_CORE_UPSTREAM_H
#define KAR_GUEST_CORE_UPSTREAM_H

#include "base/time.h"
#include "guest/config.h"

enum {
    UPSTREAM_SILENT_TIMEOUTS = 3, /* without a reply in between */
    UPSTREAM_SILENT_WAIT_MS = 2000,
    UPSTREAM_SILENT_GAP_MS = 100, /* between its queries; others skip it in their first round */
    UPSTREAM_RECHECK_MS = 60000,  /* so often one query waits in full: it may only be slow */
};

struct upstreams { /* of a segment, so that no tenant affects another; zeroed at first */
    unsigned rotation;
    struct upstream {
        unsigned timeouts;
        time_ms replied_at, recheck_at, skipped_until;
    } v[GUEST_SERVERS_MAX];
};

struct upstream_attempt { /* of a query; zeroed before the first */
    unsigned count, server;
    time_ms since, until;
};

/* Advances to the next attempt. false: none is left. */
bool upstream_next(struct upstreams *u, const struct guest_segment *s, bool tcp, time_ms now,
    struct upstream_attempt *a);
void upstream_replied(struct upstreams *u, const struct upstream_attempt *a, time_ms now);
void upstream_timed_out(struct upstreams *u, const struct upstream_attempt *a);

#endif
