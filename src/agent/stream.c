/* stream.c: the stream in which this node numbers its changes goes on after a start only if
 * no member knows more of it. */
#include "agent/stream.h"

#include <string.h>

#include "agent/ledger/quorum.h"
#include "agent/ledger/seat.h"
#include "agent/members.h"

/* Streams are limited (STREAMS_ORIGIN_MAX), and a member may be away for good. A node that has this
 * many takes the word of a majority. */
enum { STREAMS_MANY = 32 };

/* Among many, changes come faster than all are heard, so it is enough that each has agreed once.
 * Whoever had more of our stream at the start still has it then. Only a member that was removed
 * unheard may have handed it to one that had agreed already. */
static bool has_agreed(const struct agent *a, const struct member *m)
{
    if (!a->gossip)
        return false;
    time_ms at = gossip_agreed_at(a->gossip, &m->is.id);
    return (at != TIME_NEVER && at > a->stream_asked.from) ||
           (m->state == MEMBER_ALIVE && gossip_in_sync(a->gossip, &m->is.id));
}

void agent_stream_look(struct agent *a)
{
    if (!a->founded || (a->stream_is_known && a->ledger_is_known))
        return;
    size_t same = 0, away = 0, others = members_count(a->members) - 1;
    size_t removed = a->members->n - others - 1;
    bool differs = false;
    if (removed != a->stream_asked.removed)
        a->stream_asked.from = agent_now(a);
    a->stream_asked.removed = removed;
    for (size_t i = 0; i < a->members->n; i++) {
        const struct member *m = a->members->v[i];
        if (m->is.removed || ID_EQ(&m->is.id, &a->is.self))
            continue;
        bool equal = has_agreed(a, m);
        same += equal;
        differs |= m->state == MEMBER_ALIVE && !equal;
        away += m->state == MEMBER_DEAD || m->state == MEMBER_LEFT;
    }
    bool most = !differs && 2 * (same + 1) > others + 1;
    a->stream_is_known |= same == others ||
                          (most && gossip_streams(a->gossip, &a->is.self) >= STREAMS_MANY);
    a->ledger_is_known |= same > 0 || (away == others && others <= 1) || !a->opt.network;
}

void agent_stream_next(const struct agent *a, struct change *c)
{
    c->stream = a->is.stream;
    c->seq = a->seq + 1;
    c->prev = a->prev;
    if (a->stream_is_known)
        return;
    a->opt.clock.random(a->opt.clock.ctx, &c->stream, sizeof(c->stream));
    c->seq = 1;
    c->prev = (change_id){0};
}

void agent_stream_made(struct agent *a, const struct change *c)
{
    a->is.stream = c->stream;
    a->seq = c->seq;
    a->prev = c->id;
    a->stream_is_known = true;
}

void agent_stream_returned(struct agent *a, const struct change *c)
{
    if (!a->store_is_old)
        agent_log(a, LOG_WARN,
            "the store is older than what other nodes have of this one: was a backup put back? "
            "What was changed here since then comes back from them");
    if (!a->store_is_old)
        seat_give_up(a);
    a->store_is_old = true;
    if (c->stream != a->is.stream || c->seq <= a->seq)
        return;
    a->seq = c->seq;
    a->prev = c->id;
}

/* --- one key on two hosts --------------------------------------------------------------------- */

static const char CLONED_WHY[] =
    "its store was copied to another host, and both run: what is changed "
    "there may be lost";

void agent_stream_forked(struct agent *a, const node_id *member)
{
    if (ID_IS_ZERO(member) && ledger_term(a->ledger)->slot) {
        a->seat->fork_shown_until = agent_now(a) + QUORUM_FORK_SHOWN_MS;
        return;
    }
    node_id founder;
    memcpy(founder.b, a->is.cluster.b, sizeof(founder.b));
    struct member *m = members_find(a->members, ID_IS_ZERO(member) ? &founder : member);
    if (!m || m->cloned)
        return;
    m->cloned = true;
    agent_log(a, LOG_ERROR, "%s runs on two hosts with one key: %s", m->name, CLONED_WHY);
    watch_member(a, m->name, "cloned");
}

int agent_stream_alone(const struct agent *a, struct err *e)
{
    const struct member *m = members_find(a->members, &a->is.self);
    if (!m || !m->cloned || agent_is_only_acceptor(a))
        return 0;
    return err_set(e, ERR_DENIED, what("%s runs on two hosts with one key", a->node),
        why("%s", CLONED_WHY),
        fix("on another node: karctl node remove %s; then here and on the copy: karctl leave, and "
            "join again with a new token each",
            a->node));
}

void agent_stream_check(const struct agent *a, struct checks *l)
{
    for (size_t i = 0; i < a->members->n; i++) {
        const struct member *m = a->members->v[i];
        if (!m->cloned || m->is.removed)
            continue;
        bool alone = ledger_term(a->ledger)->acceptors.n <= 1 &&
                     ledger_is_acceptor(a->ledger, &a->is.cluster, &m->is.id);
        checks_add(l, "cluster: clones", CHECK_FAIL,
            what("%s runs on two hosts with one key", m->name), why("%s", CLONED_WHY),
            alone ? fix("stop kard on the copy, delete /var/lib/kard there, and join it anew")
                  : fix("karctl node remove %s; then on both: karctl leave, and join again with a "
                        "new token each",
                        m->name));
    }
}
