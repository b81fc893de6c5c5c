/* vlan_split.c: a member calls two others by name, and they answer with a beacon. One that answers
 * is replaced by the next, until both have answered or neither does. A single silent member is no
 * split: it is cut off alone, and reports that itself.
 *
 * Hearing a call postpones one's own, so a group has about one caller however large it is. */
#include "agent/health/vlan_split.h"

#include "agent/cluster/maintenance.h"
#include "agent/cluster/members.h"
#include "agent/converge/pause.h"
#include "agent/health/vlan_peers.h"
#include "schema/action.h"

enum {
    SPLIT_MEMBERS_MIN = 4,
    SPLIT_CALLS = 16,   /* by then a member that died or is cut off alone is known as such */
    REST_INTERVALS = 5, /* between rounds of calls, and up to as many again */
    SEARCH_STEPS = 64,  /* for a member to call */
};

static void rest(const struct agent *a, struct vlan_split *s, time_ms interval)
{
    uint32_t u;
    a->opt.clock.random(a->opt.clock.ctx, &u, sizeof(u));
    s->due = agent_now(a) + REST_INTERVALS * interval + u % (REST_INTERVALS * interval);
}

/* n: it is not among them. */
static size_t index_of(const node_id *v, size_t n, const node_id *id)
{
    size_t i = 0;
    while (i < n && !ID_EQ(&v[i], id))
        i++;
    return i;
}

bool vlan_is_split(const struct vlan_split *s)
{
    return s->calls > SPLIT_CALLS;
}

void vlan_split_heard(
    const struct agent *a, struct vlan_split *s, const struct beacon *b, time_ms interval)
{
    size_t i = index_of(s->called, BEACON_CALLS, &b->node);
    if (s->known_n < VLAN_KNOWN_MAX && index_of(s->known, s->known_n, &b->node) == s->known_n)
        s->known[s->known_n++] = b->node;
    if (i < BEACON_CALLS) {
        s->called[i] = (node_id){0};
        s->calls = 0;
    }
    if ((b->calls || i < BEACON_CALLS) && ID_IS_ZERO(&s->called[0]) && ID_IS_ZERO(&s->called[1]))
        rest(a, s, interval);
}

static bool must_answer(
    const struct agent *a, const struct vlan_split *s, const struct object *vlan, const node_id *id)
{
    bool was_heard = index_of(s->known, s->known_n, id) < s->known_n;
    return vlan_peer_must_answer(
        a, vlan, members_find(a->members, id), was_heard, vlan_is_split(s));
}

/* Zero: none was found. A known member that need not answer makes room for another. */
static node_id next_to_call(const struct agent *a, struct vlan_split *s, const struct object *vlan)
{
    size_t members = object_value(vlan, "address", a->node) ? a->members->n : 0;
    for (size_t step = 0; step < SEARCH_STEPS && step < s->known_n + members; step++) {
        size_t i = s->cursor = (s->cursor + 1) % (s->known_n + members);
        node_id id = i < s->known_n ? s->known[i] : a->members->v[i - s->known_n]->is.id;
        if (index_of(s->called, BEACON_CALLS, &id) < BEACON_CALLS)
            continue;
        if (must_answer(a, s, vlan, &id))
            return id;
        if (i < s->known_n && s->known_n == VLAN_KNOWN_MAX)
            s->known[i] = s->known[--s->known_n];
    }
    return (node_id){0};
}

bool vlan_split_call(const struct agent *a, struct vlan_split *s, const struct object *vlan,
    time_ms interval, struct beacon *ret_call)
{
    bool calls = vlan && s->due && members_count(a->members) >= SPLIT_MEMBERS_MIN &&
                 !pause_is(a, intent_in_effect(a), a->node, NULL) &&
                 !member_is_drained(a, &a->identity.self);
    for (size_t i = 0; calls && i < BEACON_CALLS; i++) {
        if (must_answer(a, s, vlan, &s->called[i]))
            continue;
        s->calls = 0;
        s->called[i] = next_to_call(a, s, vlan);
        calls = !ID_IS_ZERO(&s->called[i]);
    }
    if (!calls) {
        s->calls = 0;
        rest(a, s, interval);
        return false;
    }
    s->calls += !vlan_is_split(s);
    s->due = agent_now(a) + interval;
    *ret_call = (struct beacon){
        .calls = true, .called = {beacon_name(&s->called[0]), beacon_name(&s->called[1])}};
    return true;
}

void vlan_split_explain(const struct agent *a, const struct vlan_split *s, unsigned tag,
    const char *parent, struct err *ret)
{
    err_set(ret, ERR_UNREACHABLE,
        what("VLAN %u is split: %s reaches some nodes on it, but not %s and %s", tag, a->node,
            members_name(a->members, &s->called[0]), members_name(a->members, &s->called[1])),
        why("they are alive and report no other fault, so a trunk between two switches probably "
            "lacks the VLAN; more nodes may be affected"),
        offer(fix("allow VLAN %u on the trunks between these nodes; if the networks are separate "
                  "on purpose, create a VLAN object for each",
                  tag),
            action_nic(parent, a->node)));
}
