/* ping_path.c: from what a user names to the interface and the addresses of a ping. */
#include "agent/probe/reachability.h"
#include "agent/query/ping.h"
#include "netcfg/host/management.h"
#include "netcfg/state/altname.h"
#include "schema/hop.h"

static int destination(const char *text, struct ip *ret, struct err *e)
{
    if (ip_parse(text, ret) == 0 && !ip_is_multicast(ret) && !ip_is_mapped(ret) &&
        !hex_is_zero(ret->b, sizeof(ret->b)))
        return 0;
    int r = err_set(e, ERR_FIELD_TYPE, what("%s is not the address of a host", text),
        why("ping requires a unicast IPv4 or IPv6 address, and does not resolve names"),
        fix("use for example 10.0.0.1 or fd00::1"));
    err_at(e, "/to");
    return r;
}

static bool route_is_better(const struct netroute *r, const struct netroute *than)
{
    if (r->dst.ip.family != than->dst.ip.family)
        return r->dst.ip.family == 4;
    return r->metric < than->metric;
}

/* The router of the best default route, through this link if one is given; family 0: none. */
static struct nethop gateway_of(const struct netstate *s, const struct netif *link)
{
    const struct netroute *best = NULL;
    struct nethop found = {0};
    for (size_t i = 0; i < s->routes.n; i++) {
        const struct netroute *r = &s->routes.v[i];
        for (size_t k = 0; r->dst.len == 0 && r->table == TABLE_MAIN && k <= r->more_n; k++) {
            struct nethop h = netroute_hop(r, k);
            if (!h.via.family || (link && strcmp(h.link, link->name) != 0) ||
                (best && !route_is_better(r, best)))
                continue;
            best = r;
            found = h;
        }
    }
    return found;
}

/* An address of the link, in the subnet of `to` if there is one; family 0: none fits. */
static struct ip source_of(const struct netstate *s, const char *link, const struct ip *to)
{
    struct ip found = {0};
    ROWS_OF_LINK(s->addrs, i, link)
    {
        const struct prefix *p = &s->addrs.v[i].prefix;
        if (prefix_contains(p, to))
            return p->ip;
        if (!found.family && p->ip.family == to->family && !ip_is_link_local(&p->ip))
            found = p->ip;
    }
    return found;
}

/* A port or a member sends through the switch or bond that has its addresses. */
static int link_named(const struct agent *a, const struct netstate *s, const char *name,
    const struct netif **ret, struct err *e)
{
    const struct netif *l = netstate_named(s, intent_ifname(a->intent, a->node, name));
    *ret = l ? management_link(s, l->name) : NULL;
    if (*ret)
        return 0;
    int r = err_set(e, ERR_NOT_FOUND,
        what("%s has no interface %s", a->node[0] ? a->node : "this host", name),
        why("the source of a ping is a NIC, bond, VLAN, loopback, switch or overlay"),
        fix("check the name of the interface, and its node"));
    err_at(e, "/from");
    return r;
}

int ping_path(const struct agent *a, const struct netstate *s, const struct agent_ping_ask *ask,
    struct echo_ask *ret, struct err *e)
{
    const struct netif *link = NULL;
    int r = ask->to ? destination(ask->to, &ret->to, e) : 0;
    if (r == 0 && ask->from)
        r = link_named(a, s, ask->from, &link, e);
    if (r < 0)
        return r;
    if (!ask->to) {
        struct nethop gateway = gateway_of(s, link);
        if (!gateway.via.family)
            return err_set(e, ERR_FIELD_MISSING,
                what("%s has no gateway", link ? link->name : "this node"),
                why("there is no matching default route"), fix("specify the address to ping"));
        ret->to = gateway.via;
        link = netstate_link(s, gateway.link);
    }
    if (!link && ret->to.family == 6 && ip_is_link_local(&ret->to))
        return err_set(e, ERR_FIELD_MISSING, what("a link-local address needs an interface"),
            why("every interface has its own link-local network"),
            fix("specify the source interface"));
    if (!link)
        return 0;
    echo_through(s, link->name, ret);
    ret->from = source_of(s, link->name, &ret->to);
    if (ret->from.family)
        return 0;
    return err_set(e, ERR_FIELD_MISSING,
        what("%s has no IPv%u address", link->name, ret->to.family),
        why("a reply needs a source address to return to"),
        fix("configure an address on the interface, or ping from another one"));
}
