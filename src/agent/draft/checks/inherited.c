/* inherited.c: warns when a new switch or host gets the guests or objects of a former one. */
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/draft/checks/checks.h"
#include "intent/words.h"

/* Other programs know a switch only by its name, so a new one inherits a deleted one's guests. */
void inherited_guests_warn(struct agent *a, struct draft *d, struct draft_plan *p)
{
    struct words guests = {0};
    struct reconcile_guest g;
    for (size_t i = 0; !d->undoes && converge_each_guest(a, &i, &g);) {
        const struct netif *bridge = netstate_link(p->desired, g.bridge);
        if (bridge && bridge->ours && !bridge->evicts && !intent_entry(a->intent, &bridge->owner) &&
            intent_entry(a->intent, &g.owner))
            words_add(&guests, what("%s (%s)", g.name, g.bridge));
    }
    if (guests.n)
        err_set(errs_add(&d->warnings), ERR_NAME_TAKEN,
            what("guests of a deleted network on %s join the new one: %s", a->node,
                words_text(&guests)),
            why("another program attached them to a switch of the same name"),
            fix("if they do not belong there, stop these guests or use another name"));
}

/* This host replaces a node, and lacks something that the objects of that node require. */
void inherited_objects_warn(struct agent *a, struct draft *d, struct draft_plan *p)
{
    const char *name = draft_self(a, d);
    if (strcmp(name, a->node) == 0 || !intent_node(a->intent, name))
        return;
    for (size_t i = 0; i < p->notes->n; i++) {
        const struct render_note *n = &p->notes->v[i];
        const struct object *o = intent_get(a->intent, &n->object);
        if (o && !intent_on_node(a->intent, o, a->node) &&
            (n->outcome == RENDER_BLOCKED || n->reason.code == ERR_NOT_FOUND))
            err_set(errs_add(&d->warnings), ERR_BLOCKED,
                what("%s will not work on the new host %s", TITLE_OF(o), a->node),
                why("once that host is %s: %s", name, n->reason.what), &n->reason.fix);
    }
}
