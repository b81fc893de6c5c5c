/* taken_links.c: warns of deletions whose effect would show only after a reboot. */
#include "agent/changes/taken_links.h"

#include "agent/root_helper.h"
#include "netcfg/host/adopt.h"
#include "schema/action.h"

void taken_links_warn(const struct agent *a, struct draft *d)
{
    for (size_t i = 0; helper_taken(a) && i < d->change->ops_n; i++) {
        const object_id *id = &d->change->ops[i].object->id;
        const struct object *o = intent_get(a->intent, id);
        if (!o || intent_get(d->after, id) || !intent_on_node(a->intent, o, a->node) ||
            !(K_WITH_GATEWAY & 1u << o->kind) || !helper_has_taken(a, o->name) ||
            (schema_kinds[o->kind].is_interface && !object_adopts(o)))
            continue;
        struct err *w = errs_add(&d->warnings);
        err_set(w, ERR_CONFIRM_NEEDED,
            what("nothing will configure %s on %s after a reboot", o->name, a->node),
            why("kar has taken the interface over, so the host's network manager no longer "
                "configures it"),
            offer(fix("release the interfaces on %s to return them to the host's network manager, "
                      "or delete the object anyway",
                      a->node),
                action_repeat("yes")));
        err_at(w, "/docs/%zu", d->doc_of_op[i]);
    }
}
