/* learning_overlay.c: see rules/kinds/learning_overlay.h. */
#include "rules/kinds/learning_overlay.h"

#include "intent/kinds/learning.h"

void rule_gossip_outside(struct rules *r)
{
    struct ip endpoint = learning_unmapped_endpoint(r->o);
    char text[IP_TEXT];
    if (!learning_is_gossip(r->o) || endpoint.family == 0)
        return;
    ip_format(&endpoint, text);
    rule_warn(r, "/spec/learning", ERR_OVERLAY_ENDS,
        what("%s still floods unknown unicast", TITLE_OF(r->o)),
        why("endpoint %s is outside the cluster and has no static entry", text),
        offer(fix("add a static entry for each guest behind %s", text),
            action_explain(KIND_OVERLAY, "static")));
}

/* The switch whose uplink the overlay is; NULL: none. */
static const struct object *switch_above(const struct site *site, const struct object *overlay)
{
    for (const struct user *u = NULL; (u = site_user(site, overlay->name, u));)
        if (u->by->kind == KIND_SWITCH)
            return u->by;
    return NULL;
}

void rule_gossip_vlans(struct rules *r)
{
    bool of_overlay = r->o->kind == KIND_OVERLAY;
    if (of_overlay ? !learning_is_gossip(r->o) : !object_bool(r->o, "vlan_filtering", r->node))
        return;
    const struct site *site = rules_site(r, r->state);
    const char *uplink = of_overlay ? NULL : object_text(r->o, "uplink", r->node);
    const struct object *overlay = uplink ? site_maker(site, uplink) : r->o;
    const struct object *above = of_overlay ? switch_above(site, r->o) : r->o;
    if (!overlay || overlay->kind != KIND_OVERLAY || !learning_is_gossip(overlay) || !above ||
        !object_bool(above, "vlan_filtering", r->node) ||
        (of_overlay && rules_subject(r, &above->id)))
        return;
    rule_refuse(r, of_overlay ? "/spec/learning" : "/spec/uplink", ERR_FIELD_CONFLICT,
        what("%s cannot carry the VLANs of %s on %s", TITLE_OF(overlay), TITLE_OF(above), r->node),
        why("the switch filters VLANs, and addresses that are learned by gossip have no VLAN"),
        fix("set the overlay's learning to flood, or use one overlay for each VLAN"));
}
