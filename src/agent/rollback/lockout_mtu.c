/* lockout_mtu.c: see rollback/lockout_mtu.h. */
#include "agent/rollback/lockout_mtu.h"

#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "agent/converge/management.h"
#include "agent/probe/probe.h"
#include "agent/probe/reachability.h"

static void on_ping(void *ctx, const struct echo_answer *answer)
{
    *(struct lockout_ping *)ctx = (struct lockout_ping){
        .answered = answer->heard, .lost = !answer->heard};
}

/* Routers may fragment it: a path with working MTU discovery carries TCP. */
static void ping(struct agent *a, struct lockout_ping *p, const struct ip *to, unsigned size)
{
    const struct echo_ask ask = {.to = *to, .size = (uint16_t)size, .may_fragment = true};
    if (!p->number)
        p->number = echo_begin(a, &ask, on_ping, p);
}

static void forget(struct agent *a, struct lockout_ping *p)
{
    echo_forget(a, p->number);
    *p = (struct lockout_ping){0};
}

/* 0: there is no route to the member. */
static unsigned own_mtu(const struct agent *a, const struct cluster_member *m)
{
    struct probe_route r;
    if (!m || !m->is.at_n || !a->opt.probe->route(a->opt.probe->ctx, NULL, &m->is.at[0].ip, &r))
        return 0;
    const struct netif *l = netstate_link(converge_last_actual(a), r.link);
    uint64_t mtu = l ? netif_uint(l, NA_MTU) : 0;
    return mtu < UINT16_MAX ? (unsigned)mtu : UINT16_MAX;
}

static unsigned common_mtu(unsigned own, const struct cluster_member *m)
{
    int64_t theirs = value_get_int(m->fact, "mtu", MANAGEMENT_MTU_DEFAULT);
    return theirs > 0 && theirs < own ? (unsigned)theirs : own;
}

void lockout_mtu_begin(struct agent *a, struct lockout_mtu *m, const struct lockout_witnesses *l)
{
    const node_id *id;
    if (m->n > 0)
        return;
    for (size_t i = 0; m->n < LOCKOUT_MEMBERS_MAX && (id = lockout_witnesses_each_member(l, &i));) {
        const struct cluster_member *member = members_find(a->members, id);
        unsigned own = own_mtu(a, member);
        if (!own || !member_is_reached(member) || member_lacks_level(member, LEVEL_0_4))
            continue;
        struct lockout_mtu_peer *p = &m->v[m->n++];
        *p = (struct lockout_mtu_peer){.id = *id, .own_before = own};
        ping(a, &p->large, &member->is.at[0].ip, common_mtu(own, member));
    }
}

bool lockout_mtu_complete(const struct lockout_mtu *m)
{
    for (size_t i = 0; i < m->n; i++)
        if (!m->v[i].passed_before && m->v[i].large.number)
            return false;
    return true;
}

void lockout_mtu_reset(struct agent *a, struct lockout_mtu *m)
{
    for (struct lockout_mtu_peer *p = m->v; p < m->v + m->n; p++) {
        p->passed_before |= p->large.answered;
        p->size = 0;
        forget(a, &p->small);
        forget(a, &p->large);
    }
    m->since = 0;
}

void lockout_mtu_ask(struct agent *a, struct lockout_mtu *m)
{
    m->since = m->since ? m->since : agent_now(a);
    for (struct lockout_mtu_peer *p = m->v; p < m->v + m->n; p++) {
        const struct cluster_member *member = members_find(a->members, &p->id);
        unsigned own = p->passed_before ? own_mtu(a, member) : 0;
        unsigned size = own ? common_mtu(own, member) : 0;
        bool raised = own > p->own_before;
        if (raised && size < p->size) /* the peer has rolled back first */
            size = p->size;
        if (size != p->size)
            forget(a, &p->large);
        p->size = size;
        p->may_follow = raised && size < own;
        if (size && !p->large.answered) {
            ping(a, &p->small, &member->is.at[0].ip, 0);
            ping(a, &p->large, &member->is.at[0].ip, size);
        }
    }
}

/* A peer that may be reachable, and whose size has not reached any peer yet. NULL: none. */
static const struct lockout_mtu_peer *unproven(const struct lockout_mtu *m)
{
    unsigned proven = 0;
    for (size_t i = 0; i < m->n; i++)
        if (m->v[i].large.answered && m->v[i].size > proven)
            proven = m->v[i].size;
    for (size_t i = 0; i < m->n; i++)
        if (m->v[i].size > proven && !m->v[i].small.lost)
            return &m->v[i];
    return NULL;
}

bool lockout_mtu_passes(const struct agent *a, const struct lockout_mtu *m)
{
    for (size_t i = 0; i < m->n; i++)
        if (m->v[i].may_follow && agent_now(a) < m->since + LOCKOUT_MTU_GRACE_MS)
            return false;
    return !unproven(m);
}

bool lockout_mtu_fails(const struct agent *a, const struct lockout_mtu *m, struct err *ret)
{
    const struct lockout_mtu_peer *p = unproven(m);
    const struct cluster_member *member = p ? members_find(a->members, &p->id) : NULL;
    if (!member || !p->small.answered || !p->large.lost)
        return false;
    err_set(ret, ERR_ROLLED_BACK,
        what("the network to the other nodes does not carry an MTU of %u", p->size),
        why("after the change, %s answered small packets but none of %u bytes; a switch between "
            "the nodes probably has a smaller MTU",
            member->name, p->size),
        NULL);
    return true;
}
