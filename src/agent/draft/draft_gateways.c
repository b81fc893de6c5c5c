/* draft_gateways.c: see draft/draft_gateways.h. */
#include "agent/draft/draft_gateways.h"

#include "agent/cluster/members.h"
#include "agent/draft/draft_pools.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router.h"
#include "intent/words.h"
#include "schema/action.h"

#define FIELD "assigned_gateway"

/* Family 0: it has none. */
static struct ip gateway_of(const struct object *overlay)
{
    struct prefix gateway;
    return overlay_gateway(overlay, 4, &gateway) ? gateway.ip : (struct ip){0};
}

/* Returns whether the field is set: not for the first address, nor for one outside the subnet. */
static bool set_gateway(struct object *overlay, struct ip ip)
{
    value_set(overlay->spec, FIELD, NULL);
    const struct ip first = gateway_of(overlay);
    if (ip.family)
        value_set_text(overlay->spec, FIELD, ip_format(&ip, (char[IP_TEXT]){0}));
    ip = gateway_of(overlay);
    if (ip_cmp(&ip, &first) != 0)
        return true;
    value_set(overlay->spec, FIELD, NULL);
    return false;
}

static void warn_of_old_nodes(
    const struct agent *a, struct draft *d, size_t op, const struct object *live)
{
    const struct ip was = gateway_of(live), is = gateway_of(d->change->ops[op].object);
    char from[IP_TEXT], to[IP_TEXT];
    bool has_ports = overlay_each_port(a->intent, live, &(size_t){0}) != NULL;
    struct err *w = errs_add(&d->warnings);
    err_set(w, has_ports ? ERR_IN_USE : ERR_FIELD_UNKNOWN,
        what("the gateway of %s moves from %s to %s", TITLE_OF(live), ip_format(&was, from),
            ip_format(&is, to)),
        why("keeping it requires kar 0.4 on all nodes"),
        offer(fix("upgrade all nodes first, or restart the guests after the change"),
            action_list(KIND_NODE, NULL)));
    err_at(w, "/docs/%zu/spec/subnet", d->doc_of_op[op]);
}

/* An export or an undo brings the gateway back with its subnet. */
static void choose(const struct agent *a, struct draft *d, size_t op, const struct object *live)
{
    struct object *o = d->change->ops[op].object;
    struct prefix was, is;
    if (overlay_is_routed(live) && overlay_subnet(live, 4, &was) && overlay_subnet(o, 4, &is) &&
        prefix_cmp(&was, &is) == 0) {
        set_gateway(o, gateway_of(live));
        return;
    }
    if (set_gateway(o, gateway_of(o)) || d->undoes)
        return;
    if (set_gateway(o, gateway_of(live)) && !members_have_level(a->members, LEVEL_0_4)) {
        value_set(o->spec, FIELD, NULL);
        warn_of_old_nodes(a, d, op, live);
    }
}

void draft_gateways_assign(const struct agent *a, struct draft *d)
{
    size_t cursor = 0;
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const struct object *o = d->change->ops[i].object;
        bool had = value_get(o->spec, FIELD) != NULL;
        if (d->change->ops[i].type != OP_PUT || (!had && !overlay_is_routed(o)))
            continue;
        const struct object *live = intent_get(a->intent, &o->id);
        choose(a, d, i, live);
        if (had || value_get(o->spec, FIELD))
            draft_answer_again(d, live, o, &cursor);
    }
}
