/* member_spread.c: RUMOR messages: urgent news, and whole tables. Both have a rate, which holds
 * however many members fail or restart at once. News beyond it still ride on probes. */
#include "gossip/member/member_inner.h"

void member_send_rumor(struct outbox *out, const node_id *to, const struct rumor *r)
{
    struct buf b = BUF_INIT;
    pack_bool(&b, false);
    rumor_pack(&b, r);
    outbox_add(out, to, MESSAGE_RUMOR, false, b.p, b.n);
    buf_done(&b);
}

void member_spread(
    struct members *m, const struct rumor *r, bool source, time_ms now, struct outbox *out)
{
    node_id to[URGENT_ALL_MAX];
    if (r->epoch == 0) /* never heard of: that can wait */
        return;
    /* A missed suspicion or refutation has seconds to come on a probe; a death has none. */
    size_t forward = r->state == MEMBER_DEAD ? 2 * URGENT_FORWARD : URGENT_FORWARD;
    size_t n = source && m->n <= URGENT_ALL_MAX
                   ? members_random(m, URGENT_ALL_MAX, &r->member, to)
                   : members_recent(m, source ? RECENT_MAX : forward, &r->member, to);
    for (size_t i = 0; i < n; i++) {
        if (budget_take(&m->urgent, 1 + m->health, URGENT_PER_S, URGENT_BURST, now))
            member_send_rumor(out, &to[i], r);
    }
}

void members_leave(struct members *m, struct outbox *out)
{
    m->left = true;
    struct rumor r = member_self_rumor(m);
    for (size_t i = 0; i < m->alive_n; i++)
        member_send_rumor(out, member_id(m, &m->table[m->living[i]]), &r);
}

/* --- whole tables ----------------------------------------------------------------------------- */

void member_sync_tick(struct members *m, time_ms now, struct outbox *out)
{
    if (m->sync.to == 0 || now < m->sync.due)
        return;
    const struct swim_member *to = &m->table[m->sync.to];
    struct buf b = BUF_INIT;
    struct rumor r = member_self_rumor(m);
    time_ms rows = 1;
    pack_bool(&b, true);
    rumor_pack(&b, &r);
    /* Passing over an empty entry is cheap, but bounded too. */
    for (int i = 0; i < 8 * RUMORS_MESSAGE_MAX && rows < RUMORS_MESSAGE_MAX && m->sync.left > 0;
         i++) {
        const struct swim_member *x = &m->table[m->sync.next++ % m->table_n];
        m->sync.left--;
        if (x->state == MEMBER_UNKNOWN || x == to)
            continue;
        r = member_rumor(m, x);
        rumor_pack(&b, &r);
        rows++;
    }
    outbox_add(out, member_id(m, to), MESSAGE_RUMOR, false, b.p, b.n);
    buf_done(&b);
    m->sync.due = now + members_stretch(m, rows * TABLE_ROW_MS);
    if (m->sync.left == 0)
        m->sync.to = 0;
}

void member_compare(const struct member_reading *in, uint64_t digest, bool met)
{
    struct members *m = in->m;
    if (digest == members_digest(m)) {
        m->sync.level_at = in->now;
        m->sync.learned = false;
        rumors_age(&m->rumors, rumor_times(m->alive_n + 1));
        return;
    }
    bool wanted = met || m->sync.learned || in->now - m->digest_since >= TABLE_SETTLE_MS ||
                  in->now - m->sync.level_at >= TABLE_ANYWAY_MS;
    if (!wanted || m->sync.to != 0 || in->now < m->sync.due)
        return;
    m->sync.to = member_number(m, in->from);
    m->sync.next = members_draw_below(
        m, m->table_n); /* several senders begin with different rows */
    m->sync.left = m->table_n;
    m->sync.level_at = in->now;
    m->sync.learned = false;
    member_sync_tick(m, in->now, in->out);
}
