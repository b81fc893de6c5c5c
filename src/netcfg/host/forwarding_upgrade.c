/* forwarding_upgrade.c: the host-wide forwarding that version 0.5 has left in a running kernel.
 *
 * Its saved value says that the setting was off. A program that started later found it on, and has
 * left no trace if it needs it too. So the setting ends only on a host without any interface for
 * which 0.5 let others forward. */
#include <string.h>

#include "base/mem.h"
#include "netcfg/host/forwarding.h"
#include "netcfg/rows/row.h"

static bool has_uplink(const struct netstate *s, const struct netif *bridge)
{
    for (const struct netif *port = s->links.v; port < VEC_END(&s->links); port++)
        if (port->kind != LINK_TAP && port->kind != LINK_VETH &&
            strcmp(netif_name(port, NA_MASTER), bridge->name) == 0)
            return true;
    return false;
}

bool old_forwarding_exempts(const struct netstate *actual, const struct netif *l)
{
    if (l->ours || netstate_address(actual, l->name).family == 0)
        return false;
    return l->kind == LINK_BRIDGE
               ? !has_uplink(actual, l)
               : strcmp(l->kind_text, "tun") == 0 || strcmp(l->kind_text, "wireguard") == 0;
}

static bool is_on(const struct netstate *actual, uint8_t family)
{
    const struct netforwarding *f = forwarding_find(actual, FORWARDING_HOST, family, "");
    return f != NULL && !f->borrowed;
}

enum old_forwarding old_forwarding_of(
    const struct netstate *actual, const struct borrowed *loans, uint8_t family)
{
    const unsigned attr = family == 4 ? LOAN_FORWARDING4 : LOAN_FORWARDING6;
    if (loans == NULL || !is_on(actual, family) || !borrowed_find(loans, "all", attr))
        return OLD_FORWARDING_NONE;
    return borrowed_find(loans, OLD_FORWARDING_KEPT_LINK, attr) ? OLD_FORWARDING_KEPT
                                                                : OLD_FORWARDING_ENDS;
}

/* Such as a container's veth pair, or a point-to-point tunnel. */
static bool leads_through_unnumbered(const struct netstate *s, const struct netroute *x)
{
    const struct netif *l = netstate_link(s, x->link);
    if (l == NULL || l->ours || l->loopback || ip_is_link_local(&x->dst.ip) ||
        ip_is_multicast(&x->dst.ip))
        return false;
    ROWS_OF_LINK(s->addrs, i, l->name)
    if (!ip_is_link_local(&s->addrs.v[i].prefix.ip))
        return false;
    return true;
}

bool old_forwarding_may_be_used(const struct netstate *actual)
{
    for (const struct netif *l = actual->links.v; l < VEC_END(&actual->links); l++)
        if (old_forwarding_exempts(actual, l))
            return true;
    for (const struct netroute *x = actual->routes.v; x < VEC_END(&actual->routes); x++)
        if (leads_through_unnumbered(actual, x))
            return true;
    return false;
}

/* accept_ra=2 stays: it differs from 1 only while the interface forwards. */
bool old_forwarding_is_settled(const struct netstate *actual, const struct loan *l)
{
    return l->attr == LOAN_ACCEPT_RA || !is_on(actual, l->attr == LOAN_FORWARDING4 ? 4 : 6);
}
