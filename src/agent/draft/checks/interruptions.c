/* interruptions.c: warns of operations that take a link down while it is in use. */
#include <string.h>

#include "agent/draft/checks/checks.h"
#include "base/map.h"
#include "intent/ifname.h"
#include "netcfg/host/uplinks.h"
#include "netcfg/plan/kop_describe.h"
#include "schema/action.h"

static bool stands_on(const struct netif *l, enum netattr attr, const char *name)
{
    return netif_has(l, attr) && strcmp(l->attr[attr].s, name) == 0;
}

/* Whether traffic is lost while the object's link is down. None is on a port that no guest has
 * opened, or on a switch that has only its uplinks. */
static bool is_used(const struct agent *a, const struct object *o, const struct netstate *actual)
{
    const struct netif *own = netstate_link_of(actual, &o->id, o->name);
    if (o->kind == KIND_PORT && own)
        return own->carrier;
    if (o->kind != KIND_SWITCH || !own)
        return true;
    for (size_t i = 0; i < actual->links.n; i++) {
        const struct netif *l = &actual->links.v[i];
        if (stands_on(l, NA_PARENT, own->name) ||
            (stands_on(l, NA_MASTER, own->name) && !uplinks_include(a->intent, o, a->node, l)))
            return true;
    }
    for (size_t i = 0; i < actual->addrs.n; i++)
        if (strcmp(actual->addrs.v[i].link, own->name) == 0 &&
            !ip_is_link_local(&actual->addrs.v[i].prefix.ip))
            return true;
    return false;
}

/* The kernel deletes an interface with its parent, and kard cannot see one that was created in a
 * container. */
static const char *advice_for(const struct kop *op)
{
    if (op->type == KOP_LINK_DELETE && (op->link->kind == LINK_BOND || op->link->kind == LINK_VLAN))
        return "continue if a short interruption of its traffic is acceptable, and then restart "
               "the containers that have a VLAN, ipvlan or macvlan on it, which the kernel deletes";
    return "continue if a short interruption of its traffic is acceptable";
}

/* One warning per interrupted object of the change, however many operations that takes. Drift
 * repairs of other objects in the same plan need no consent. */
void interruptions_warn(struct agent *a, struct draft *d, struct draft_plan *p)
{
    const struct plan *plan = p->plan;
    const struct netstate *actual = p->actual;
    if (!plan->disruptive)
        return;
    struct map docs = MAP_INIT; /* object → 1 + its document; 0 once it is warned of */
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const object_id *id = &d->change->ops[i].object->id;
        map_set(&docs, id->b, sizeof(id->b), (void *)(uintptr_t)(d->doc_of_op[i] + 1));
    }
    for (size_t i = 0; i < plan->n; i++) {
        const struct kop *op = &plan->v[i];
        const struct object *o = intent_get(a->intent, &op->object);
        uintptr_t doc = (uintptr_t)map_get(&docs, op->object.b, sizeof(op->object.b));
        if (!op->disruptive || !o || !doc)
            continue;
        map_remove(&docs, op->object.b, sizeof(op->object.b));
        if (!is_used(a, o, actual))
            continue;
        char title[OBJECT_TITLE];
        struct err *w = errs_add(&d->warnings);
        err_set(w, ERR_CONFIRM_NEEDED, what("%s is interrupted", object_title(o, title)),
            op->type == KOP_LINK_SET ? op->reason
                                     : why("%s: %s", KOP_DESCRIBE(op, actual), op->reason),
            offer(fix("%s", advice_for(op)), action_repeat("yes")));
        err_at(w, "/docs/%zu", (size_t)doc - 1);
    }
    map_done(&docs);
}
