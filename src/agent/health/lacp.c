/* lacp.c: a member of an 802.3ad bond needs more than a carrier: it must have the same LACP partner
 * and speed as the other members. The kernel does not announce every change of LACP state, so the
 * state is polled. */
#include "agent/health/lacp.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/health/lacp_ends.h"
#include "agent/state.h"
#include "agent/status/health.h"
#include "agent/status/published_state.h"
#include "base/mem.h"
#include "intent/words.h"
#include "schema/action.h"

struct lacp_idle { /* a bond member that has a link but carries no traffic */
    object_id bond;
    char link[IFNAME_BYTES];
    bool other; /* it has a partner, but is in another aggregator; false: no partner */
};

struct lacp_idle_list {
    struct lacp_idle *v;
    size_t n, cap;
};

struct lacp_watch {
    struct lacp_idle_list idle;
    struct lacp_ends ends;
    bool any;   /* a desired bond uses LACP */
    time_ms at; /* of the next poll */
};

const struct lacp_ends *lacp_ends_here(const struct agent *a)
{
    return &a->lacp->ends;
}

/* Drops idle members that are no longer in a desired LACP bond, without polling. true: some
 * were. */
static bool lacp_forget_released(struct agent *a)
{
    struct lacp_idle_list *l = &a->lacp->idle;
    const struct netstate *desired = converge_desired(a);
    size_t kept = 0, before = l->n;
    for (size_t i = 0; i < l->n; i++) {
        const struct netif *member = netstate_link(desired, l->v[i].link);
        const struct netif *bond = member ? netstate_link(desired, netif_name(member, NA_MASTER))
                                          : NULL;
        if (bond && netif_has(bond, NA_BOND_LACP_RATE))
            l->v[kept++] = l->v[i];
    }
    l->n = kept;
    return kept < before;
}

/* Decides whether polling is needed. */
static void lacp_refresh(struct agent *a)
{
    struct lacp_watch *l = a->lacp;
    const struct netstate *s = converge_desired(a);
    lacp_forget_released(a);
    l->any = false;
    for (size_t i = 0; i < s->links.n && !l->any; i++)
        l->any = netif_has(&s->links.v[i], NA_BOND_LACP_RATE);
    l->at = agent_now(a) + LACP_EACH_MS;
}

static bool is_idle(const struct netif *member, const struct netif *bond)
{
    return member->member.is && member->member.link &&
           (!(member->member.partner & LACP_SYNCHRONIZED) ||
               member->member.aggregator != bond->lacp.aggregator);
}

static struct lacp_idle_list find_idle(const struct netstate *s)
{
    struct lacp_idle_list all = {0};
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netif *l = &s->links.v[i];
        const struct netif *bond = netstate_link(s, netif_name(l, NA_MASTER));
        if (!bond || !bond->ours || !bond->lacp.aggregator || !is_idle(l, bond))
            continue;
        struct lacp_idle x = {
            .bond = bond->owner, .other = (l->member.partner & LACP_SYNCHRONIZED) != 0};
        memcpy(x.link, l->name, sizeof(x.link));
        VEC_PUSH(&all, x);
    }
    return all;
}

static time_ms lacp_deadline(const struct agent *a)
{
    return a->lacp->any || a->lacp->idle.n || a->lacp->ends.n ? a->lacp->at : TIME_NEVER;
}

static bool lacp_look(struct agent *a)
{
    struct lacp_watch *l = a->lacp;
    struct netstate s = {0};
    if ((!l->any && l->idle.n == 0 && l->ends.n == 0) || l->at > agent_now(a))
        return false;
    l->at = agent_now(a) + LACP_EACH_MS;
    if (l->any && converge_dump_stats(a, &s, NULL) < 0)
        return false;
    bool had_idle = l->idle.n > 0;
    free(l->idle.v);
    l->idle = find_idle(&s);
    if (lacp_ends_take(&l->ends, &s))
        status_publish(a);
    netstate_done(&s);
    /* Also if the list is the same: the reason depends on other nodes' status. */
    return health_changed_if(a, had_idle || l->idle.n > 0);
}

/* Two passive bonds never start LACP, and both may be in this cluster. The cabling is then unknown,
 * so another passive bond without a partner is named as the likely peer. */
static void explain_passive(
    const struct agent *a, const struct lacp_idle *x, const struct object *o, struct err *ret)
{
    const struct object *also = NULL;
    struct lacp_other other;
    for (size_t i = 0; !also && lacp_others_each(a, &i, &other);) {
        const struct object *far = intent_get(intent_in_effect(a), &other.end.bond);
        if (!mac_is_unicast(&other.end.partner) && lacp_is_passive(far, other.node))
            also = far;
    }
    err_set(ret, ERR_NIC_INACTIVE, what("%s has no LACP partner", x->link),
        also ? why("LACP needs one active side: this bond is passive, and so is %s on %s, which "
                   "has no partner either",
                   TITLE_OF(also), other.node)
             : why("LACP needs one active side: this bond is passive and receives no LACPDUs"),
        offer(fix("make this bond active; if that does not help, enable LACP on the switch"),
            action_set("activate-lacp", o, "lacp", value_text("active"))));
}

/* The settings that this mode lacks are unset with it. */
static struct value *use_active_backup(const struct object *o)
{
    static const char *const settings[] = {"hash_policy", "lacp", "lacp_rate", "min_links"};
    struct value *action = action_set("use-active-backup", o, "mode", value_text("active-backup"));
    for (size_t i = 0; i < ARRAY_LEN(settings); i++)
        if (value_get(o->spec, settings[i]))
            action_field(action, settings[i], NULL);
    return action;
}

static void explain(
    const struct agent *a, const struct lacp_idle *x, const struct object *o, struct err *ret)
{
    if (x->other)
        err_set(ret, ERR_NIC_INACTIVE, what("%s is not in the bond's active aggregator", x->link),
            why("LACP aggregates only links that have the same speed and the same partner"),
            offer(fix("check that the members have the same speed and are connected to the same "
                      "switch"),
                action_nics(a->node)));
    else if (lacp_is_passive(o, a->node))
        explain_passive(a, x, o, ret);
    else
        err_set(ret, ERR_NIC_INACTIVE, what("%s has no LACP partner", x->link),
            why("no LACPDUs arrive on %s", x->link),
            offer(fix("enable LACP on the switch, or use the bond mode active-backup"),
                use_active_backup(o)));
}

static void lacp_judge(struct agent *a)
{
    const struct lacp_idle_list *l = &a->lacp->idle;
    for (size_t i = 0; i < l->n; i++) {
        const struct object *o = intent_get(intent_in_effect(a), &l->v[i].bond);
        struct err e;
        if (!o)
            continue;
        explain(a, &l->v[i], o, &e);
        health_note(a, &l->v[i].bond, OBJ_DEGRADED, &e);
    }
}

static void on_change(struct agent *a, const struct delta *d)
{
    if (d->input == INPUT_LINKS)
        health_changed_if(a, lacp_forget_released(a));
    else if (d->all)
        lacp_refresh(a);
}

static struct value *lacp_publish(const struct agent *a)
{
    return lacp_ends_value(&a->lacp->ends);
}

static void lacp_done(struct agent *a)
{
    free(a->lacp->idle.v);
}

const struct component lacp_component = {
    .state_bytes = sizeof(struct lacp_watch),
    .done = lacp_done,
    .runs = RUNS_AS_MEMBER,
    .work = lacp_look,
    .deadline = lacp_deadline,
    .inputs = INPUT_TARGETS | INPUT_LINKS,
    .changed = on_change,
    .faults = lacp_judge,
    .fault_rank = RANK_PATH,
    .publish = {"lacp", lacp_publish},
};
