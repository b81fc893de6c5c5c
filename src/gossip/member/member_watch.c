/* member_watch.c: the timers of members that are not alive: a suspect is reminded and in the end
 * declared dead, and the dead are asked again for ever. */
#include <stdlib.h>

#include "base/mem.h"
#include "gossip/member/member_inner.h"

/* --- the heap --------------------------------------------------------------------------------- */

static void put(struct members *m, struct member_watch *w, size_t place)
{
    m->watches.v[place] = w;
    w->place = place;
}

static void schedule(struct members *m, struct member_watch *w, time_ms due)
{
    struct member_watch **v = m->watches.v;
    size_t i = w->place;
    w->due = due;
    for (; i > 0 && v[(i - 1) / 2]->due > due; i = (i - 1) / 2)
        put(m, v[(i - 1) / 2], i);
    for (size_t child; (child = 2 * i + 1) < m->watches.n; i = child) {
        child += child + 1 < m->watches.n && v[child + 1]->due < v[child]->due;
        if (v[child]->due >= due)
            break;
        put(m, v[child], i);
    }
    put(m, w, i);
}

struct member_watch *member_watch(const struct members *m, const struct swim_member *x)
{
    uint16_t number = member_number(m, x);
    return map_get(&m->watches.of, &number, sizeof(number));
}

void member_watch_end(struct members *m, const struct swim_member *x)
{
    uint16_t number = member_number(m, x);
    struct member_watch *w = map_remove(&m->watches.of, &number, sizeof(number));
    if (w == NULL)
        return;
    struct member_watch *last = m->watches.v[--m->watches.n];
    if (last != w) {
        last->place = w->place;
        schedule(m, last, last->due);
    }
    free(w);
}

/* --- suspects --------------------------------------------------------------------------------- */

static time_ms expiry(const struct members *m, const struct suspicion *s)
{
    return s->since + suspicion_ms(s, m->alive_n + 1, m->health);
}

static time_ms suspect_due(const struct members *m, const struct suspicion *s, time_ms now)
{
    time_ms end = expiry(m, s), remind = now + members_stretch(m, REMIND_MS);
    if (!suspicion_is_founded(s)) /* a verdict that is under way spares everybody a probe */
        end += PROBE_DIRECT_MS;
    if (s->probed && remind < end)
        return remind;
    return end > now ? end : now;
}

void member_watch_review(struct members *m, struct member_watch *w, time_ms now)
{
    time_ms due = suspect_due(m, &w->suspicion, now);
    if (due < w->due)
        schedule(m, w, due);
}

static void tick_suspect(struct members *m, struct member_watch *w, time_ms now, struct outbox *out,
    struct member_news *news)
{
    struct swim_member *x = &m->table[w->member];
    const struct suspicion *s = &w->suspicion;
    if (now - w->due > STALL_MS) {
        schedule(m, w, now + PROBE_DIRECT_MS); /* its refutation may lie unread */
    } else if (now < expiry(m, s)) {
        if (s->probed) {
            member_turn(m, x);
            member_send_ping(m, x, 0, out);
        }
        schedule(m, w, suspect_due(m, s, now));
    } else if (!suspicion_is_founded(s)) {
        member_ask(m, x);
        schedule(m, w, now + PROBE_INTERVAL_MS);
    } else {
        struct rumor r = member_rumor(m, x);
        bool source = !s->verdict;
        r.state = MEMBER_DEAD;
        member_believe(m, &r, now, news);
        rumors_add(&m->rumors, &r);
        member_spread(m, &r, source, now, out);
    }
}

/* --- the dead --------------------------------------------------------------------------------- */

static time_ms retry_cap(const struct members *m)
{
    time_ms cap = (time_ms)m->alive_n * 50;
    return cap < RETRY_MAX_MS ? RETRY_MAX_MS : cap > RETRY_TOP_MS ? RETRY_TOP_MS : cap;
}

/* A quarter of the wait is random, so that not all nodes ask at the same moment. */
static void retry_later(struct members *m, struct member_watch *w, time_ms ms, time_ms now)
{
    time_ms cap = retry_cap(m);
    if (m->table[w->member].goodbye)
        w->retry_ms = RETRY_TOP_MS;
    else
        w->retry_ms = m->n <= RETRY_FEW ? RETRY_FEW_MS : ms < cap ? ms : cap;
    schedule(m, w, now + w->retry_ms - (time_ms)members_draw_below(m, (size_t)w->retry_ms / 4));
}

void member_watch_start(struct members *m, struct swim_member *x, bool flapping, time_ms now)
{
    struct member_watch *w = member_watch(m, x);
    if (w == NULL) {
        w = MEM_NEW(struct member_watch);
        w->member = member_number(m, x);
        w->place = m->watches.n;
        VEC_PUSH(&m->watches, w);
        map_set(&m->watches.of, &w->member, sizeof(w->member), w);
    }
    w->suspicion = (struct suspicion){.since = now, .flapping = flapping};
    if (x->state == MEMBER_SUSPECT)
        schedule(m, w, suspect_due(m, &w->suspicion, now));
    else
        retry_later(m, w, RETRY_FIRST_MS * retry_cap(m) / RETRY_MAX_MS, now);
}

void member_watches_tick(
    struct members *m, time_ms now, struct outbox *out, struct member_news *news)
{
    while (m->watches.n > 0 && m->watches.v[0]->due <= now) {
        struct member_watch *w = m->watches.v[0];
        if (m->table[w->member].state == MEMBER_SUSPECT) {
            tick_suspect(m, w, now, out, news);
        } else {
            member_ask(m, &m->table[w->member]);
            retry_later(m, w, 2 * w->retry_ms, now);
        }
    }
}
