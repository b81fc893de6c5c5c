/* taken_links.c: warns of changes that take configuration from a host without saying so. */
#include "agent/draft/checks/checks.h"
#include "agent/host/root_helper.h"
#include "agent/rollback/kept.h"
#include "intent/host_network.h"
#include "intent/words.h"
#include "netcfg/host/adopt.h"
#include "schema/action.h"

/* A new object replaces a kept one as a whole, although its author could not see that one. */
static void warn_of_kept(const struct agent *a, struct draft *d, const struct object *kept)
{
    const struct object *o = host_network_namesake(d->after, kept, a->node);
    struct words lost = {0};
    if (!o || host_network_namesake(a->intent, kept, a->node))
        return;
    for (size_t i = 0; i < kept->spec->n; i++)
        if (!value_get(o->spec, kept->spec->keys[i]))
            words_add(&lost, kept->spec->keys[i]);
    if (lost.n == 0)
        return;
    struct err *w = errs_add(&d->warnings);
    err_set(w, ERR_CONFIRM_NEEDED,
        what("%s on %s loses these settings: %s", kept->name, a->node, words_text(&lost)),
        why("%s replaces an object that the host has kept from its former cluster", TITLE_OF(o)),
        offer(fix("import the kept objects on %s first, or replace this one", a->node),
            action_repeat("yes")));
}

/* Warns in d->warnings of each such NIC or adopted interface whose object the draft deletes: it
 * may go on working until the next reboot, and no longer. */
void taken_links_warn(struct agent *a, struct draft *d)
{
    for (size_t i = 0; i < a->kept->objects.n; i++)
        warn_of_kept(a, d, a->kept->objects.v[i]);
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
