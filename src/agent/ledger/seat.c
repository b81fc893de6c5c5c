/* seat.c: the record `seat`, and marks: count (8) ‖ start (4) ‖ MAC (12).
 *
 * The MAC is keyed with this node's secret key, so no member can unseat it with an invented mark.
 */
#include "agent/ledger/seat.h"

#include "agent/change_log.h"
#include "base/be64.h"
#include "base/mem.h"

static const char META_SEAT[] = "seat"; /* number (8) ‖ writes (8) */
enum { START_AT = 8, MAC_AT = 12, SEAT_BYTES = 16 };

/* Only what is durable counts, so a crash never takes it back. */
static uint64_t progress(const struct agent *a)
{
    return a->seat->writes_durable + ledger_last(a->ledger) + history_count(a->history);
}

void seat_make(struct agent *a)
{
    a->seat = PART_NEW(a, struct seat);
}

int seat_load(struct agent *a, struct err *e)
{
    struct seat *s = a->seat;
    const struct acceptors *l = &ledger_term(a->ledger)->acceptors;
    struct buf b = BUF_INIT;
    int r = a->store->ops->get(a->store, STORE_META, META_SEAT, strlen(META_SEAT), &b, e);
    if (b.n == SEAT_BYTES) {
        s->number = get_be64(b.p);
        s->writes = s->writes_durable = get_be64(b.p + 8);
    }
    s->floor = progress(a);
    s->in_doubt = l->n == 1 && ID_EQ(&l->v[0].id, &a->is.self) && l->v[0].seat != s->number;
    if (a->founded && (a->opt.restored || (r == 0 && b.n != SEAT_BYTES)))
        seat_give_up(a);
    buf_done(&b);
    return r == -ERR_NOT_FOUND ? 0 : r;
}

void seat_begin(struct agent *a)
{
    a->seat->began = agent_now(a);
    a->seat->start = (uint32_t)(a->epoch << 20 ^ (uint64_t)agent_wall(a));
}

void seat_save(struct agent *a, struct store_batch *b)
{
    uint8_t record[SEAT_BYTES];
    put_be64(put_be64(record, a->seat->number), ++a->seat->writes);
    meta_put(b, META_SEAT, record, sizeof(record));
    a->seat->unsaved = false;
}

void seat_give_up(struct agent *a)
{
    struct seat *s = a->seat;
    a->opt.clock.random(a->opt.clock.ctx, &s->number, sizeof(s->number));
    s->unsaved = s->in_doubt = true;
}

static void mark_seal(const struct agent *a, struct mark *m)
{
    static const char context[] = "kar mark 1";
    uint8_t message[sizeof(context) + MAC_AT], mac[16];
    memcpy(message, context, sizeof(context));
    memcpy(message + sizeof(context), m->b, MAC_AT);
    crypto_mac(mac, sizeof(mac), a->is.key.b, sizeof(a->is.key.b), message, sizeof(message));
    memcpy(m->b + MAC_AT, mac, MARK_BYTES - MAC_AT);
}

struct mark seat_mark(const struct agent *a)
{
    struct mark m;
    memcpy(put_be64(m.b, progress(a)), &a->seat->start, MAC_AT - START_AT);
    mark_seal(a, &m);
    return m;
}

void seat_check(struct agent *a, const struct mark *shown)
{
    struct seat *s = a->seat;
    struct mark own = *shown;
    uint64_t count = get_be64(shown->b);
    if (count <= s->floor || memcmp(shown->b + START_AT, &s->start, MAC_AT - START_AT) == 0)
        return;
    mark_seal(a, &own);
    if (!crypto_equal(own.b, shown->b, MARK_BYTES))
        return;
    agent_log(a, LOG_WARN,
        "this node runs on an older store than it had: it decides again once the others have "
        "agreed");
    if (count > progress(a)) /* the next start must not look old for the same reason */
        s->writes += count - progress(a);
    s->floor = count;
    seat_give_up(a);
}

void seat_note(struct member *m, const struct mark *its)
{
    bool other_start = memcmp(its->b + START_AT, m->mark.b + START_AT, MAC_AT - START_AT) != 0;
    if (other_start && get_be64(m->mark.b) > get_be64(m->mark_before.b))
        m->mark_before = m->mark;
    if (other_start || get_be64(its->b) > get_be64(m->mark.b))
        m->mark = *its;
}

bool seat_is_behind(const struct member *m, const struct mark *its)
{
    return get_be64(its->b) < get_be64(m->mark_before.b);
}
