/* lacp_sides.c: see changes/lacp_sides.h. */
#include "agent/changes/lacp_sides.h"

#include "agent/converge/lacp_ends.h"
#include "intent/words.h"
#include "schema/action.h"

int lacp_sides_check(const struct agent *a, struct draft *d)
{
    int r = 0;
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const struct object *o = intent_get(d->after, &d->change->ops[i].object->id);
        struct lacp_other far;
        if (!lacp_is_passive(o, a->node) || !lacp_far_end(a, &o->id, &far))
            continue;
        const struct object *other = intent_get(d->after, &far.end.bond);
        if (!lacp_is_passive(other, far.node))
            continue;
        struct err *e = errs_add(&d->errs);
        r = err_set(e, ERR_FIELD_CONFLICT, what("%s on %s cannot be passive", TITLE_OF(o), a->node),
            why("the bond is connected to %s on %s, which is also passive, so neither side would "
                "start LACP",
                TITLE_OF(other), far.node),
            offer(fix("keep one of the two bonds active"), action_show(other)));
        err_at(e, "/docs/%zu/spec/lacp", d->doc_of_op[i]);
    }
    return r;
}
