/* member_hearsay.c: how far a rumor is believed, and whether it is passed on.
 *
 * No rumor makes a living member dead at once. "Dead" counts as a confirmed suspicion, which still
 * runs its shortest time here, while the suspect is told and can refute it. */
#include "gossip/member/member_inner.h"

static void take_about_self(const struct member_reading *in, const struct rumor *r)
{
    struct members *m = in->m;
    uint32_t epoch = m->epoch, incarnation = m->incarnation;
    if (!member_refute(m, r))
        return;
    struct rumor own = member_self_rumor(m);
    member_send_rumor(in->out, member_id(m, in->from), &own);
    rumors_add(&m->rumors, &own);
    if (epoch == m->epoch && incarnation == m->incarnation)
        return;
    m->digest_since = in->now;
    member_spread(m, &own, true, in->now, in->out);
    members_health_worsen(m);
}

/* SUSPECT or DEAD, said by another member. */
static void take_accusation(const struct member_reading *in, struct swim_member *x, struct rumor r)
{
    struct members *m = in->m;
    bool verdict = r.state == MEMBER_DEAD;
    r.state = MEMBER_SUSPECT;
    /* Epoch 0: the accuser has never heard of it. While many nodes boot, that is no news. */
    bool fresh = r.epoch != 0 && member_believe(m, &r, in->now, in->news);
    if (x->state != MEMBER_SUSPECT || x->epoch != r.epoch || x->incarnation != r.incarnation) {
        if (!in->whole && x->epoch != 0 && x->state != MEMBER_SUSPECT) {
            struct rumor outcome = member_rumor(m, x); /* the sender has missed it */
            rumors_add(&m->rumors, &outcome);
        }
        return;
    }
    struct member_watch *w = member_watch(m, x);
    if (verdict && (fresh || in->whole || w->suspicion.doubtful) && !w->suspicion.probed)
        member_ask(m, x);
    if (fresh && (verdict || in->whole)) { /* perhaps true only on the other side of a split */
        w->suspicion.doubtful = true;
    } else if (fresh) {
        rumors_add(&m->rumors, &r);
        member_spread(m, &r, false, in->now, in->out);
        if (members_draw_below(m, m->n) < BUDDIES / (1 + m->health))
            member_send_ping(m, x, 0, in->out);
    }
    if (in->whole)
        return;
    w->suspicion.verdict |= verdict;
    if (ID_EQ(&r.by, member_id(m, in->from)))
        accusers_add(&w->suspicion.accusers, member_number(m, in->from));
    member_watch_review(m, w, in->now);
}

void member_take_rumor(const struct member_reading *in, struct rumor r)
{
    struct members *m = in->m;
    struct swim_member *x = member_of(m, &r.member);
    if (ID_EQ(&r.member, &m->opt.self))
        take_about_self(in, &r);
    if (x == NULL)
        return;
    bool own = x == in->from;
    if (!own && r.state == MEMBER_ALIVE && x->state == MEMBER_ALIVE && r.epoch == x->epoch &&
        r.incarnation == x->incarnation)
        return; /* most rows of a table */
    if (!own && member_knows_better(m, x, &r)) {
        if (member_lives(x) && in->now - member_contact(m, x)->heard >= PROBE_INTERVAL_MS)
            member_ask(m, x);
        return;
    }
    bool known_alive = member_lives(x) && x->epoch != 0; /* 0: suspect ever since our start */
    if (!own && (r.state == MEMBER_SUSPECT || (r.state == MEMBER_DEAD && known_alive))) {
        take_accusation(in, x, r);
        return;
    }
    bool missed = x->state != MEMBER_ALIVE && x->epoch != 0;
    bool started = !member_lives(x) || r.epoch != x->epoch;
    if (!(own ? member_hear : member_believe)(m, &r, in->now, in->news))
        return;
    if (in->whole && started) {
        m->sync.learned = true;
        return;
    }
    rumors_add(&m->rumors, &r);
    if (!in->whole && (r.state == MEMBER_LEFT || (r.state == MEMBER_ALIVE && missed)))
        member_spread(m, &r, false, in->now, in->out);
}
