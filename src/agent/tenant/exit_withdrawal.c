/* exit_withdrawal.c: a node that has left or was removed gives its exits up. */
#include <stdlib.h>

#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "agent/tenant/exit_inner.h"
#include "agent/tenant/exits.h"
#include "base/mem.h"
#include "intent/kinds/router_announce.h"
#include "netcfg/kinds/router_exit.h"
#include "schema/hop.h"

static bool is_on_exit_switch(const struct netstate *s, const struct netaddr *address)
{
    const struct netif *l = netstate_link(s, address->link);
    const struct netif *outer = l && l->ours ? netstate_exit_link(s, &l->owner, EXIT_OUTER) : NULL;
    return outer && netif_name(outer, NA_MASTER)[0] &&
           netstate_exit_link(s, &l->owner, EXIT_INNER) == l;
}

static bool has_other_members(const struct agent *a)
{
    for (size_t i = 0; i < a->members->n; i++)
        if (!a->members->v[i]->is.removed && !ID_EQ(&a->members->v[i]->is.id, &a->identity.self))
            return true;
    return false;
}

/* Converge leaves a former member's routers alone. The last node of a cluster blocks no other. */
bool exits_withdraw(struct agent *a)
{
    const struct netstate *s;
    struct plan plan = {0};
    struct err e;
    if (a->exits->is_withdrawn || !has_other_members(a))
        return false;
    a->exits->is_withdrawn = true;
    int r = converge_actual(a, &s, &e);
    for (size_t i = 0; r == 0 && i < s->routes.n; i++)
        if (s->routes.v[i].metric == ANNOUNCE_METRIC && s->routes.v[i].proto == NET_PROTO &&
            s->routes.v[i].table == TABLE_MAIN)
            VEC_PUSH(&plan, ((struct kop){KOP_ROUTE_DELETE, .route = s->routes.v[i]}));
    for (size_t i = 0; r == 0 && i < s->addrs.n; i++)
        if (is_on_exit_switch(s, &s->addrs.v[i]))
            VEC_PUSH(&plan, ((struct kop){KOP_ADDR_DELETE, .addr = s->addrs.v[i]}));
    struct kop_result *results = mem_alloc((plan.n + 1) * sizeof(*results));
    if (plan.n > 0)
        r = a->kernel->ops->apply(a->kernel, plan.v, plan.n, results, &e);
    for (size_t i = 0; r == 0 && i < plan.n; i++)
        if (results[i].code < 0)
            r = err_set(&e, ERR_KERNEL, NULL, why("%s", results[i].text), NULL);
    if (r < 0)
        agent_log(a, LOG_ERROR, "cannot give up the exits of this node (%s); reboot it", e.why);
    else if (plan.n > 0)
        agent_log(a, LOG_NOTE, "this node has given up its exits");
    free(results);
    plan_done(&plan);
    return true;
}
