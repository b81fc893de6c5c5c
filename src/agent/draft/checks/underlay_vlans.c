/* underlay_vlans.c: checks the VLAN under a new endpoint of an overlay on this node. */
#include <string.h>

#include "agent/draft/checks/checks.h"
#include "agent/status/health.h"
#include "base/name.h"
#include "intent/kinds/ends.h"
#include "intent/words.h"
#include "netcfg/host/management.h"
#include "schema/action.h"

static bool is_edited(const struct draft *d, const object_id *id)
{
    for (size_t i = 0; i < d->change->ops_n; i++)
        if (ID_EQ(&d->change->ops[i].object->id, id))
            return true;
    return false;
}

static void check_connectivity(
    struct agent *a, struct draft *d, size_t op, const struct object *vlan)
{
    enum object_state state;
    struct err reason;
    time_ms since;
    if (d->forced || !health_of(a, &vlan->id, &state, &reason, &since) ||
        state != OBJ_NO_CONNECTIVITY || is_edited(d, &vlan->id))
        return;
    struct err *e = errs_add(&d->warnings);
    err_set(e, ERR_OVERLAY_UNDERLAY, what("%s has no connectivity on %s", TITLE_OF(vlan), a->node),
        why("%s", reason.what),
        offer(fix("repair the VLAN if the tunnel carries no traffic"), action_show(vlan)));
    err_detail(e, DETAIL_ADVISORY);
    err_at(e, "/docs/%zu", d->doc_of_op[op]);
}

static void check_management(struct agent *a, struct draft *d, size_t op, const struct object *vlan)
{
    const char *management = management_field(d->after, draft_self(a, d));
    if (!management || !ifname_is_of(management, vlan->name))
        return;
    struct err *w = errs_add(&d->warnings);
    err_set(w, ERR_MANAGEMENT, what("%s is the management interface of %s", vlan->name, a->node),
        why("the guests of %s would share it with the cluster's own traffic, and can congest it",
            TITLE_OF(d->change->ops[op].object)),
        offer(fix("use another VLAN for the tunnel, or accept the risk"),
            action_list(KIND_VLAN, a->node)));
    err_detail(w, DETAIL_ADVISORY);
    err_at(w, "/docs/%zu", d->doc_of_op[op]);
}

/* Warns of the management VLAN, and of a VLAN without connectivity unless the change is forced or
 * edits that VLAN too. */
void underlay_vlans_check(struct agent *a, struct draft *d)
{
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const object_id *id = &d->change->ops[i].object->id;
        const struct object *o = intent_get(d->after, id), *was = intent_get(a->intent, id);
        struct ends ends;
        if (!o || o->kind != KIND_OVERLAY || (was && intent_on_node(a->intent, was, a->node)))
            continue;
        ends_of_node(d->after, o, draft_self(a, d), &ends);
        const struct object *vlan = ends.n ? end_carrier(d->after, &ends.v[0]) : NULL;
        if (vlan && vlan->kind == KIND_VLAN) {
            check_connectivity(a, d, i, vlan);
            check_management(a, d, i, vlan);
        }
        ends_done(&ends);
    }
}
