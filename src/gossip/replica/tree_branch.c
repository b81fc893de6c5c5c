/* tree_branch.c: to whom a relay sends its record, and what it does when no receipt comes: it sends
 * again, and gives the silent member's group to a stand-in. */
#include "base/mem.h"
#include "gossip/replica/replica_inner.h"

enum {
    LEADER_TRIES = 2, /* before a stand-in is asked too */
    LEAF_TRIES = 4,
    STEADY_TRIES = 3,    /* before the wait doubles */
    BRANCHES_PER_MS = 3, /* each may need a handshake, and all leave one after the other */
};

static enum member_state state_of(const struct replica *r, const node_id *id)
{
    return r->opt.peers.state(r->opt.peers.ctx, id);
}

static bool is_silent(const struct replica *r, const node_id *id, time_ms now)
{
    const struct known *k = map_get(&r->known, id->b, ID_BYTES);
    return k && now < k->silent_until;
}

/* Members of unknown state count: after a start most are. */
static bool is_wanted(const struct replica *r, const node_id *id)
{
    enum member_state state = state_of(r, id);
    return !ID_EQ(id, &r->opt.self) && state != MEMBER_DEAD && state != MEMBER_LEFT;
}

static bool can_lead(const struct replica *r, const node_id *id, time_ms now)
{
    return is_wanted(r, id) && state_of(r, id) != MEMBER_SUSPECT && !is_silent(r, id, now);
}

/* The first member that can lead, else the first that may be alive. NULL: there is none. */
static const node_id *leader_of(const struct replica *r, struct roster group, time_ms now)
{
    for (size_t i = 0; i < group.n; i++)
        if (can_lead(r, &group.v[i], now))
            return &group.v[i];
    for (size_t i = 0; i < group.n; i++)
        if (is_wanted(r, &group.v[i]))
            return &group.v[i];
    return NULL;
}

static time_ms branch_wait_ms(const struct replica *r, const struct branch *b)
{
    time_ms wait = r->opt.peers.rtt(r->opt.peers.ctx) * 3 / 2;
    if (wait < TREE_RETRY_MIN_MS)
        wait = TREE_RETRY_MIN_MS;
    return b->tries > STEADY_TRIES ? wait << (b->tries - STEADY_TRIES) : wait;
}

static unsigned tries_before_stand_in(const struct branch *b)
{
    return b->depth == TREE_LEAF ? LEAF_TRIES : LEADER_TRIES;
}

/* Of a record in fragments these are sent. With none it is announced: the member answers with those
 * that it lacks, and a version without fragments pulls it. */
static void branch_send(struct replica *r, struct relay *x, const struct branch *b,
    uint16_t fragments, struct replica_out *out)
{
    uint8_t flags = (uint8_t)(RECORD_TREE | b->depth << RECORD_DEPTH_SHIFT);
    if (x->fragmented.n > 0 && fragments) {
        const struct record rec = {flags, x->key, x->body_seq, x->fragmented.p, x->fragmented.n};
        fragments_send(r, &b->to, &rec, fragments, out);
        return;
    }
    x->body.p[0] = x->fragmented.n > 0 ? flags | ANNOUNCE_FRAGMENTED : flags;
    replica_send(r, out, &b->to, x->type, false, &x->body);
}

void branches_repair(struct replica *r, struct relay *x, const node_id *to, unsigned depth,
    uint16_t missing, struct replica_out *out)
{
    for (size_t i = 0; i < x->branches.n; i++) {
        struct branch *b = &x->branches.v[i];
        if (!ID_EQ(&b->to, to) || b->depth != depth || b->repairs == TREE_REPAIRS_MAX)
            continue;
        b->repairs++;
        b->tries = 1; /* it is not silent */
        branch_send(r, x, b, missing, out);
    }
}

/* A branch that awaits an earlier receipt keeps its timer, or a flood would hide a dead leader. */
static void branch_add(struct replica *r, struct relay *x, struct branch b, struct replica_out *out)
{
    branch_send(r, x, &b, FRAGMENTS_ALL, out);
    for (size_t i = 0; i < x->branches.n; i++) {
        struct branch *old = &x->branches.v[i];
        if (!ID_EQ(&old->to, &b.to) || old->depth != b.depth)
            continue;
        old->superseded = true;
        if (old->tries > tries_before_stand_in(old)) { /* this record needs one too */
            old->tries = tries_before_stand_in(old);
            old->due = TIME_NEVER;
        }
        return;
    }
    b.tries = 1;
    b.due = TIME_NEVER;
    VEC_PUSH(&x->branches, b);
}

/* Starts the timers of new branches; returns the first of all. */
static time_ms branches_due(const struct replica *r, struct relay *x, time_ms from)
{
    time_ms due = TIME_NEVER;
    for (size_t i = 0; i < x->branches.n; i++) {
        struct branch *b = &x->branches.v[i];
        if (b->due == TIME_NEVER)
            b->due = from + branch_wait_ms(r, b);
        due = b->due < due ? b->due : due;
    }
    return due;
}

time_ms branches_open(struct replica *r, struct relay *x, time_ms now, struct replica_out *out)
{
    unsigned depth = x->depth;
    struct roster ours = roster_group(r->opt.peers.roster(r->opt.peers.ctx), &r->opt.self, depth);
    size_t direct_max = depth == 0 ? TREE_DIRECT_MAX : TREE_GROUP_MAX;
    for (; ours.n > direct_max && depth + TREE_SPLIT_BITS < TREE_LEAF;
         direct_max = TREE_GROUP_MAX) {
        depth += TREE_SPLIT_BITS;
        for (size_t i = 0; i < ours.n;) {
            struct roster part = roster_group(ours, &ours.v[i], depth);
            const node_id *leader = leader_of(r, part, now);
            if (leader && roster_shared_bits(leader, &r->opt.self) < depth)
                branch_add(r, x, (struct branch){.to = *leader, .depth = depth}, out);
            i += part.n;
        }
        ours = roster_group(ours, &r->opt.self, depth);
    }
    for (size_t i = 0; i < ours.n; i++)
        if (is_wanted(r, &ours.v[i]) && !ID_EQ(&ours.v[i], &x->parent))
            branch_add(r, x, (struct branch){.to = ours.v[i], .depth = TREE_LEAF}, out);
    return branches_due(r, x, now + (time_ms)x->branches.n / BRANCHES_PER_MS);
}

/* A silent leader's group goes to its next member. If it has none, the least group that has one
 * does: only the path from here may be broken. */
static void stand_in_add(
    struct replica *r, struct relay *x, struct branch silent, time_ms now, struct replica_out *out)
{
    struct roster all = r->opt.peers.roster(r->opt.peers.ctx);
    if (silent.stand_ins == TREE_STAND_INS_MAX)
        return;
    for (unsigned depth = silent.depth + 1; depth-- > x->sent_depth;) {
        const node_id *next = leader_of(r, roster_group(all, &silent.to, depth), now);
        if (!next || !can_lead(r, next, now))
            continue;
        unsigned stand_ins = depth == silent.depth ? silent.stand_ins + 1 : TREE_STAND_INS_MAX;
        branch_add(r, x, (struct branch){.to = *next, .depth = depth, .stand_ins = stand_ins}, out);
        return;
    }
}

time_ms branches_retry(struct replica *r, struct relay *x, time_ms now, struct replica_out *out)
{
    for (size_t i = x->branches.n; i-- > 0;) {
        struct branch *b = &x->branches.v[i];
        if (now < b->due)
            continue;
        if (b->tries == TREE_TRIES) {
            *b = x->branches.v[--x->branches.n];
            continue;
        }
        bool replace = b->tries == tries_before_stand_in(b);
        if (b->tries++ > 0 && !r->opt.peers.hurry(r->opt.peers.ctx, &b->to))
            branch_send(r, x, b, 0, out);
        b->due = TIME_NEVER;
        if (replace) {
            replica_known(r, &b->to)->silent_until = now + TREE_SILENT_MS;
            stand_in_add(r, x, *b, now, out);
        }
    }
    return branches_due(r, x, now);
}
