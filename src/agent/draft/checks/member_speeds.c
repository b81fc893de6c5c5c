/* member_speeds.c: warns of bond members that differ in speed or duplex. */
#include <string.h>

#include "agent/draft/checks/checks.h"
#include "agent/state.h"
#include "intent/words.h"
#include "netcfg/host/nic.h"
#include "schema/action.h"

static bool differ(const struct nic *x, const struct nic *y)
{
    return (x->speed_mbps && y->speed_mbps && x->speed_mbps != y->speed_mbps) ||
           (x->duplex && y->duplex && x->duplex != y->duplex);
}

static void warn(const struct agent *a, struct draft *d, size_t op, const struct netif *bond,
    const struct nic *x, const struct nic *y)
{
    bool speed = x->speed_mbps != y->speed_mbps;
    struct err_text is;
    if (speed)
        err_text_format(&is, "%u and %u Mb/s", (unsigned)x->speed_mbps, (unsigned)y->speed_mbps);
    else
        err_text_format(&is, "%s and %s", nic_duplex_text(x->duplex), nic_duplex_text(y->duplex));
    struct err *w = errs_add(&d->warnings);
    err_set(w, ERR_FIELD_CONFLICT,
        what("%s and %s of %s differ in %s", x->name, y->name, TITLE_OF(d->change->ops[op].object),
            speed ? "speed" : "duplex"),
        netif_has(bond, NA_BOND_LACP_RATE)
            ? why("the members have %s, and LACP aggregates only links that match", is.s)
            : why("the members have %s, but the bond treats them as equal", is.s),
        offer(fix("configure the same speed and duplex on both links, or choose other members"),
            action_nics(a->node)));
    err_at(w, "/docs/%zu/spec/members", d->doc_of_op[op]);
}

static void compare_members(const struct agent *a, struct draft *d, size_t op,
    const struct netif *bond, const struct netstate *desired, const struct netstate *actual)
{
    struct nic first, nic;
    bool any = false, first_is_new = false;
    for (size_t i = 0; i < desired->links.n; i++) {
        const struct netif *l = netstate_link(actual, desired->links.v[i].name);
        if (!l || strcmp(netif_name(&desired->links.v[i], NA_MASTER), bond->name) != 0)
            continue;
        bool is_new = strcmp(netif_name(l, NA_MASTER), bond->name) != 0;
        nic_read(a->kernel, actual, l, &nic);
        if (any && (is_new || first_is_new) && differ(&first, &nic)) {
            warn(a, d, op, bond, &first, &nic);
            return;
        }
        if (!any) {
            first = nic;
            first_is_new = is_new;
        }
        any = true;
    }
}

/* Warns, at the document of a bond, of a new member whose speed or duplex is another one than that
 * of the others, as far as their drivers tell. */
void member_speeds_warn(struct agent *a, struct draft *d, struct draft_plan *p)
{
    for (size_t i = 0; i < p->desired->links.n; i++) {
        const struct netif *bond = &p->desired->links.v[i];
        if (bond->kind != LINK_BOND || bond->borrowed)
            continue;
        for (size_t op = 0; op < d->change->ops_n; op++)
            if (ID_EQ(&d->change->ops[op].object->id, &bond->owner))
                compare_members(a, d, op, bond, p->desired, p->actual);
    }
}
