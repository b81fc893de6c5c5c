/* voter_incarnation.c: the record `seat`, and marks: count (8) ‖ start (4) ‖ MAC (12).
 *
 * The MAC uses this node's secret key, so no member can revoke its vote with a forged mark. */
#include "agent/cluster/voter_incarnation.h"

#include "agent/cluster/change_log.h"
#include "agent/cluster/record.h"
#include "base/be64.h"
#include "base/mem.h"

static const char META_VOTER_INCARNATION[] = "seat"; /* number (8) ‖ writes (8) */
enum { START_AT = 8, MAC_AT = 12, INCARNATION_BYTES = 16 };

/* Counts only durable writes, so a crash never lowers it. */
static uint64_t progress(const struct agent *a)
{
    return a->voter_incarnation->writes_durable + ledger_last(a->ledger) +
           history_count(a->history);
}

static int voter_incarnation_load(struct agent *a, struct err *e)
{
    struct voter_incarnation *s = a->voter_incarnation;
    const struct acceptors *l = &ledger_term(a->ledger)->acceptors;
    struct buf b = BUF_INIT;
    int r = a->store->ops->get(
        a->store, STORE_META, META_VOTER_INCARNATION, strlen(META_VOTER_INCARNATION), &b, e);
    if (b.n == INCARNATION_BYTES) {
        s->number = get_be64(b.p);
        s->writes = s->writes_durable = get_be64(b.p + 8);
    }
    s->floor = progress(a);
    s->in_doubt = l->n == 1 && ID_EQ(&l->v[0].id, &a->identity.self) &&
                  l->v[0].voter_incarnation != s->number;
    if (a->founded && (a->opt.restored || (r == 0 && b.n != INCARNATION_BYTES)))
        voter_incarnation_give_up(a);
    buf_done(&b);
    return r == -ERR_NOT_FOUND ? 0 : r;
}

void voter_incarnation_begin(struct agent *a)
{
    a->voter_incarnation->began = agent_now(a);
    a->voter_incarnation->start = (uint32_t)(a->epoch << 20 ^ (uint64_t)agent_wall(a));
}

void voter_incarnation_save(struct agent *a, struct store_batch *b)
{
    uint8_t record[INCARNATION_BYTES];
    put_be64(put_be64(record, a->voter_incarnation->number), ++a->voter_incarnation->writes);
    meta_put(b, META_VOTER_INCARNATION, record, sizeof(record));
    a->voter_incarnation->unsaved = false;
}

void voter_incarnation_give_up(struct agent *a)
{
    struct voter_incarnation *s = a->voter_incarnation;
    a->opt.clock.random(a->opt.clock.ctx, &s->number, sizeof(s->number));
    s->unsaved = s->in_doubt = true;
}

static void mark_seal(const struct agent *a, struct mark *m)
{
    static const char context[] = "kar mark 1";
    uint8_t message[sizeof(context) + MAC_AT], mac[16];
    memcpy(message, context, sizeof(context));
    memcpy(message + sizeof(context), m->b, MAC_AT);
    crypto_mac(
        mac, sizeof(mac), a->identity.key.b, sizeof(a->identity.key.b), message, sizeof(message));
    memcpy(m->b + MAC_AT, mac, MARK_BYTES - MAC_AT);
}

struct mark voter_incarnation_mark(const struct agent *a)
{
    struct mark m;
    memcpy(put_be64(m.b, progress(a)), &a->voter_incarnation->start, MAC_AT - START_AT);
    mark_seal(a, &m);
    return m;
}

void voter_incarnation_check(struct agent *a, const struct mark *shown)
{
    struct voter_incarnation *s = a->voter_incarnation;
    struct mark own = *shown;
    uint64_t count = get_be64(shown->b);
    if (count <= s->floor || memcmp(shown->b + START_AT, &s->start, MAC_AT - START_AT) == 0)
        return;
    mark_seal(a, &own);
    if (!crypto_equal(own.b, shown->b, MARK_BYTES))
        return;
    agent_log(a, LOG_WARN,
        "this node's database is older than it was before; the node votes again once the other "
        "nodes have agreed");
    if (count > progress(a)) /* the next start must not look old for the same reason */
        s->writes += count - progress(a);
    s->floor = count;
    voter_incarnation_give_up(a);
}

void voter_incarnation_note(struct cluster_member *m, const struct mark *its)
{
    bool other_start = memcmp(its->b + START_AT, m->mark.b + START_AT, MAC_AT - START_AT) != 0;
    if (other_start && get_be64(m->mark.b) > get_be64(m->mark_before.b))
        m->mark_before = m->mark;
    if (other_start || get_be64(its->b) > get_be64(m->mark.b))
        m->mark = *its;
}

bool voter_incarnation_is_behind(const struct cluster_member *m, const struct mark *its)
{
    return get_be64(its->b) < get_be64(m->mark_before.b);
}

const struct component voter_incarnation_component = {
    .state_bytes = sizeof(struct voter_incarnation),
    .load = voter_incarnation_load,
};
