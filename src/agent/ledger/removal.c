/* removal.c: limits of removed nodes' streams, hand-over, and new lines. */
#include "agent/ledger/removal.h"

#include <stdlib.h>

#include "agent/cluster/change_log.h"
#include "agent/cluster/quorum.h"
#include "agent/cluster/voter_incarnation.h"
#include "base/mem.h"
#include "intent/history/checkpoint.h"
#include "schema/action.h"

/* Whether the other nodes may have another change under this number: the removed one ran twice. */
static bool is_disputed(const struct agent *a, const struct history_row *row)
{
    uint64_t forked = a->gossip ? gossip_forked(a->gossip, &row->origin, row->stream) : 0;
    return forked && row->seq >= forked;
}

/* The last change of each stream that is durable here. */
static void removal_limits(const struct agent *a, struct removal *m)
{
    struct checkpoint last = {0};
    for (size_t i = 0; i < a->checkpoint->heads.n; i++)
        if (ID_EQ(&a->checkpoint->heads.v[i].at.origin, &m->node))
            checkpoint_set(&last, &a->checkpoint->heads.v[i]);
    for (size_t i = 0; i < a->history->n; i++) {
        const struct history_row *row = &a->history->v[i];
        if (ID_EQ(&row->origin, &m->node) && !is_disputed(a, row) && !CHECKPOINT_COVERS(&last, row))
            checkpoint_set(&last, &(struct head){.at = {row->origin, row->stream, row->seq}});
    }
    m->limits_n = m->limits_cap = last.heads.n < SLOT_STREAMS_MAX ? last.heads.n : SLOT_STREAMS_MAX;
    m->limits = m->limits_n ? mem_alloc(m->limits_n * sizeof(*m->limits)) : NULL;
    for (size_t i = 0; i < m->limits_n; i++)
        m->limits[i] = (struct stream_limit){last.heads.v[i].at.stream, last.heads.v[i].at.seq};
    checkpoint_done(&last);
}

/* Whom the object let in, whatever somebody has written there since. The node object may be gone
 * from the intent already, if the change counts by now. */
static bool removed_node(const struct agent *a, const object_id *id, struct removal *ret)
{
    const struct cluster_member *m = members_of_object(a->members, id);
    if (m) {
        ret->node = m->is.id;
        ret->key = m->is.key;
        return true;
    }
    const struct entry *entry = intent_entry(a->intent, id);
    for (size_t i = 0; entry && i < entry->revs_n; i++)
        if (entry->revs[i]->type == OP_PUT &&
            object_node_id(entry->revs[i]->object, &ret->node, &ret->key))
            return true;
    return false;
}

static void removals_add(const struct agent *a, const struct change *c, struct slot *s)
{
    for (size_t i = 0; s->granted && i < c->ops_n; i++) {
        const struct op *op = &c->ops[i];
        struct removal m = {0};
        if (op->type != OP_DELETE || op->object->kind != KIND_NODE ||
            !removed_node(a, &op->object->id, &m) || ledger_removed(a->ledger, &m.node, NULL))
            continue;
        removal_limits(a, &m);
        VEC_PUSH(&s->removals, m);
    }
}

/* An acceptor that the slot removes or leaves out. NULL: none. */
static const struct cluster_member *acceptor_gone(
    const struct agent *a, const struct acceptors *now, const struct slot *s)
{
    for (unsigned i = 0; s->removals.n && i < now->n; i++)
        if (slot_removes(s, &now->v[i].id) ||
            members_left_out(a->members, a->ledger, s, &now->v[i].id))
            return members_find(a->members, &now->v[i].id);
    return NULL;
}

static void refuse(struct slot *s, enum slot_refusal reason, const char *name)
{
    slot_refuse(s, &(struct refusal){.reason = reason, .claim = {.key = mem_strdup(name)}});
}

void ledger_removals(const struct agent *a, const struct change *c, struct slot *s)
{
    struct acceptors now = quorum_acceptors(a);
    struct candidate *v;
    if (change_begins_line(c)) { /* but not this one: the acceptors were alive after all */
        refuse(s, s->voted ? REFUSAL_LINE : REFUSAL_ACCEPTOR, c->ops[0].object->name);
        return;
    }
    removals_add(a, c, s);
    const struct cluster_member *gone = acceptor_gone(a, &now, s);
    if (!gone)
        return;
    size_t n = quorum_candidates(a, s, &v);
    bool readable = s->voted || (!quorum_laggard(a, s) && gone->format != 1);
    if (readable && acceptors_succeed(&now, v, n, &s->acceptors))
        s->voted = true;
    else
        refuse(s, REFUSAL_ACCEPTOR, gone->name);
    free(v);
}

static int line_allowed(const struct agent *a, const struct slot *s, struct err *e)
{
    if (!quorum_is_lost(a) && !quorum_is_reached(a))
        return err_set(e, ERR_BUSY, what("it is too early to give up the quorum"),
            why("the quorum has been missing for less than %d s", QUORUM_LOST_MS / 1000),
            fix("bring the unreachable nodes back, or try again in a minute"));
    if (!quorum_is_lost(a) || gossip_has_taken(a->gossip, &(struct change_place){.seq = s->number}))
        return err_set(e, ERR_DENIED, what("the quorum is not lost"),
            why("a majority of the voting nodes has not been unreachable for %d s",
                QUORUM_LOST_MS / 1000),
            fix("remove the node normally, or wait"));
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        bool named = slot_removes(s, &m->is.id), heard = quorum_hears(a, &m->is.id);
        if (named && heard)
            return err_set(e, ERR_DENIED, what("%s is not lost", m->name),
                why("that node is reachable"), fix("name only nodes that are permanently lost"));
        if (!named && !heard && ledger_is_acceptor(a->ledger, &a->identity.cluster, &m->is.id))
            return err_set(e, ERR_DENIED,
                what("%s is unreachable, but is not being removed", m->name),
                why("it is a voting node, and may have granted names or VNIs that this node has "
                    "not seen"),
                fix("start that node, or remove it in the same request"));
        if (!heard || ID_EQ(&m->is.id, &a->identity.self))
            continue;
        if (m->format < SLOT_FORMAT_VOTED)
            return err_set(e, ERR_DENIED, what("kard is too old on %s", m->name),
                why("that version cannot follow a new ledger generation"),
                fix("upgrade kar on that node first"));
        if (m->line != s->line)
            return err_set(e, ERR_DENIED, what("%s is on another ledger generation", m->name),
                why("lost nodes have already been removed without the quorum"),
                offer(fix("wait a minute, then run the checks"),
                    action_call(NULL, "doctor", NULL, NULL)));
    }
    return 0;
}

int ledger_begin_line(const struct agent *a, const struct change *c, struct slot *s, struct err *e)
{
    removals_add(a, c, s);
    int r = line_allowed(a, s, e);
    if (r < 0)
        return r;
    a->opt.clock.random(a->opt.clock.ctx, &s->line, sizeof(s->line));
    s->line |= 1;
    s->voted = true;
    s->acceptors = (struct acceptors){
        .v = {{.id = a->identity.self, .voter_incarnation = a->voter_incarnation->number}}, .n = 1};
    crypto_key_public(&a->identity.key, &s->acceptors.v[0].key);
    ledger_free_orphans(a->ledger, a->intent, s);
    return 0;
}
