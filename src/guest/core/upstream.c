/* upstream.c: see guest/core/upstream.h. */
#include "guest/core/upstream.h"

/* Of three servers, with the default: 5, 3 and 6 s. glibc uses no more than three. */
static time_ms timeout_of(const struct guest_segment *s, unsigned server)
{
    time_ms seconds = s->retry.timeout_s;
    if (server > 0 && s->upstream.n == 3)
        seconds = (seconds << server) / 3;
    return (seconds > 0 ? seconds : 1) * 1000;
}

static bool gets_less_time(struct upstream *x, time_ms now)
{
    if (x->timeouts == UPSTREAM_SILENT_TIMEOUTS && now < x->recheck_at)
        return true;
    x->recheck_at = now + UPSTREAM_RECHECK_MS;
    return false;
}

bool upstream_next(struct upstreams *u, const struct guest_segment *s, bool tcp, time_ms now,
    struct upstream_attempt *a)
{
    const unsigned n = s->upstream.n;
    if (n == 0 || a->count >= n * (tcp ? 1u : s->retry.attempts))
        return false;
    if (a->count++ > 0)
        a->server = (a->server + 1) % n;
    else if (s->retry.rotate)
        a->server = u->rotation++ % n;
    time_ms wait = timeout_of(s, a->server);
    if (a->count < n && wait > UPSTREAM_SILENT_WAIT_MS && gets_less_time(&u->v[a->server], now))
        wait = UPSTREAM_SILENT_WAIT_MS;
    a->since = now;
    a->until = now + wait;
    return true;
}

void upstream_replied(struct upstreams *u, const struct upstream_attempt *a, time_ms now)
{
    u->v[a->server].timeouts = 0;
    u->v[a->server].replied_at = now;
}

void upstream_timed_out(struct upstreams *u, const struct upstream_attempt *a)
{
    struct upstream *x = &u->v[a->server];
    x->timeouts += x->replied_at < a->since && x->timeouts < UPSTREAM_SILENT_TIMEOUTS;
}
