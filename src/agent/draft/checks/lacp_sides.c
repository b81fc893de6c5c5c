/* lacp_sides.c: see draft/checks/lacp_sides.h. */
#include "agent/draft/checks/lacp_sides.h"

#include <string.h>

#include "agent/converge/converge.h"
#include "agent/health/lacp_ends.h"
#include "agent/probe/neighbors.h"
#include "intent/words.h"
#include "schema/action.h"

struct far_bond {
    const struct object *bond;
    const char *node;
};

static struct far_bond bond_with_member(const struct intent *in, const char *node, const char *nic)
{
    const struct object *far = node && nic ? intent_node(in, node) : NULL, *o;
    for (size_t i = 0; far && (o = intent_each_on(in, far->name, KIND_BOND, &i));) {
        const struct value *members = object_value(o, "members", far->name);
        for (size_t k = 0; members && k < members->n; k++)
            if (strcmp(intent_ifname(in, far->name, members->v[k]->s), nic) == 0)
                return (struct far_bond){o, far->name};
    }
    return (struct far_bond){0};
}

/* Before LACP has run, LLDP tells where the cables lead. A member with several neighbors, or with
 * one that is no node, is on a switch. */
static struct far_bond cabled_to(
    const struct agent *a, const struct draft *d, const struct object *o)
{
    const struct value *members = object_value(o, "members", a->node);
    struct far_bond found = {0};
    for (size_t i = 0; members && i < members->n; i++) {
        const struct netif *l = netstate_link(
            converge_last_actual(a), intent_ifname(d->after, a->node, members->v[i]->s));
        struct value *heard = l ? neighbors_value(a, l->index) : NULL;
        if (!heard)
            continue;
        found = heard->n == 1 ? bond_with_member(d->after, value_get_text(heard->v[0], "system"),
                                    value_get_text(heard->v[0], "port"))
                              : (struct far_bond){0};
        value_free(heard);
        if (!found.bond)
            break;
    }
    return found;
}

static struct far_bond far_end(const struct agent *a, const struct draft *d, const struct object *o)
{
    const struct object *was = intent_get(a->intent, &o->id);
    struct lacp_other far;
    if (lacp_far_end(a, &o->id, &far))
        return (struct far_bond){intent_get(d->after, &far.end.bond), far.node};
    if (d->forced || (lacp_is_passive(was, a->node) && intent_on_node(a->intent, was, a->node)))
        return (struct far_bond){0}; /* anyone can send LLDP, so --force overrides it */
    return cabled_to(a, d, o);
}

int lacp_sides_check(const struct agent *a, struct draft *d)
{
    int r = 0;
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const struct object *o = intent_get(d->after, &d->change->ops[i].object->id);
        if (!lacp_is_passive(o, a->node) || !intent_on_node(d->after, o, a->node))
            continue;
        struct far_bond far = far_end(a, d, o);
        if (!lacp_is_passive(far.bond, far.node))
            continue;
        struct err *e = errs_add(&d->errs);
        r = err_set(e, ERR_FIELD_CONFLICT, what("%s on %s cannot be passive", TITLE_OF(o), a->node),
            why("the bond is connected to %s on %s, which is also passive, so neither side would "
                "start LACP",
                TITLE_OF(far.bond), far.node),
            offer(fix("keep one of the two bonds active"),
                intent_get(a->intent, &far.bond->id) ? action_show(far.bond) : NULL));
        err_at(e, "/docs/%zu/spec/lacp", d->doc_of_op[i]);
    }
    return r;
}
