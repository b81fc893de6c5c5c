/* stp.c: warns when STP would make the host unreachable for a while.
 *
 * A port that joins a switch with STP forwards only after the listening and learning states, 15 s
 * each (IEEE 802.1D; the kernel's forward_delay). If the host's own address moves with the port,
 * the host is unreachable for that time. A port that is already in the switch when STP is enabled
 * keeps forwarding (br_make_forwarding), which is the workaround. */
#include <string.h>

#include "agent/draft/checks/checks.h"
#include "agent/state.h"
#include "intent/kinds/uplinks.h"
#include "intent/words.h"
#include "netcfg/host/hostrows.h"
#include "schema/action.h"

enum { SILENT_S = 30 };

/* The bridge that an interface is put into, when that has spanning tree; NULL. */
static const struct netif *joined(
    const struct kop *op, const struct netstate *desired, const struct netstate *actual)
{
    const struct netif *is = op->type == KOP_LINK_SET ? netstate_link(actual, op->link->name)
                                                      : NULL;
    const char *bridge = is ? netif_name(op->link, NA_MASTER) : "";
    const struct netif *b = bridge[0] && strcmp(bridge, netif_name(is, NA_MASTER)) != 0
                                ? netstate_link(desired, bridge)
                                : NULL;
    return b && netif_uint(b, NA_BR_STP) ? b : NULL;
}

/* An address that the interface has now, and that is the bridge's afterwards; NULL. */
static const struct netaddr *moved(
    const struct netstate *desired, const struct netstate *actual, const char *from, const char *to)
{
    for (size_t i = 0; i < desired->addrs.n; i++) {
        const struct netaddr *a = &desired->addrs.v[i];
        for (size_t k = 0; strcmp(a->link, to) == 0 && k < actual->addrs.n; k++)
            if (strcmp(actual->addrs.v[k].link, from) == 0 &&
                netaddr_same_anywhere(a, &actual->addrs.v[k]))
                return a;
    }
    return NULL;
}

/* The first of two changes that avoid the outage. The second one enables STP. */
static struct value *without_stp(const struct agent *a, const struct object *o)
{
    const struct value *uplink = value_get(o->spec, "uplink");
    bool is_map = value_is(uplink, VALUE_MAP);
    for (size_t i = 0; is_map && i < uplink->n; i++)
        if (value_is(uplink->v[i], VALUE_LIST)) /* another node would get a loop */
            return NULL;
    if (!uplink)
        return NULL;
    struct value *action = intent_get(a->intent, &o->id)
                               ? action_set("attach-without-stp", o, "uplink", value_clone(uplink))
                               : action_create("create-without-stp", o);
    return action_field(action, "stp", value_bool(false));
}

static void warn(
    const struct agent *a, struct draft *d, size_t op, const char *uplink, const struct netaddr *of)
{
    const struct object *o = d->change->ops[op].object;
    char text[IP_TEXT];
    struct err *w = errs_add(&d->warnings);
    err_set(w, ERR_CONFIRM_NEEDED,
        what("%s will be unreachable at %s for %d s", a->node, ip_format(&of->prefix.ip, text),
            SILENT_S),
        why("%s has STP enabled, so %s goes through the listening and learning states before it "
            "forwards",
            TITLE_OF(o), uplink),
        uplinks_count(o, a->node) > 1 ? offer(fix("attach only %s with STP off, then enable STP "
                                                  "and add the other uplinks; or accept the outage",
                                                  uplink),
                                            action_repeat("yes"))
                                      : offer(fix("attach the uplink with STP off and enable STP "
                                                  "in a second change, or accept the "
                                                  "outage"),
                                            without_stp(a, o), action_repeat("yes")));
    err_at(w, "/docs/%zu/spec/stp", d->doc_of_op[op]);
}

/* Warns, at the document of the switch, of an uplink that silences this host. */
void stp_warn(struct agent *a, struct draft *d, struct draft_plan *p)
{
    for (size_t i = 0; i < p->plan->n; i++) {
        const struct kop *op = &p->plan->v[i];
        const struct netif *bridge = joined(op, p->desired, p->actual);
        const struct netaddr *of = bridge
                                       ? moved(p->desired, p->actual, op->link->name, bridge->name)
                                       : NULL;
        for (size_t k = 0; of && k < d->change->ops_n; k++)
            if (ID_EQ(&d->change->ops[k].object->id, &bridge->owner))
                warn(a, d, k, op->link->name, of);
    }
}
