/* management.c: which interface must not be cut off.
 *
 * It is found when a cluster is founded or joined, and later while the node object names none: at
 * the first start with a version that looks for it, or when the host gets its default route late.
 * The field is never overwritten: it counts only while its interface has an address. */
#include "agent/converge/management.h"

#include <string.h>

#include "agent/cluster/members.h"
#include "agent/converge/address.h"
#include "agent/converge/converge.h"
#include "agent/state.h"
#include "netcfg/host/management.h"
#include "netcfg/kinds/switch_guests.h"
#include "netcfg/state/vrf.h"

void agent_logged_in(void *ctx, const char *address)
{
    struct agent *a = ctx;
    struct ip ip;
    if (ip_parse(address, &ip) == 0)
        a->login = ip;
}

static const char *link_of(const struct netstate *s, const struct ip *ip)
{
    const struct netaddr *own = netstate_host_addr(s, ip);
    return own ? own->link : NULL;
}

/* A login over the loopback says nothing of the way to this host. */
static bool is_way_in(const struct netstate *s, const char *ifname)
{
    const struct netif *l = ifname ? netstate_link(s, ifname) : NULL;
    return l && !l->loopback;
}

/* A network that kar has created since the node joined is not how the node was reached. */
static const char *route_link(struct agent *a, const struct netstate *s, char route[IFNAME_BYTES])
{
    const struct cluster_member *self = members_find(a->members, &a->identity.self);
    if (!a->opt.host->default_route(a->opt.host->ctx, route))
        return NULL;
    const struct netif *l = netstate_link(s, route);
    const char *known = self && self->is.at_n ? link_of(s, &self->is.at[0].ip) : NULL;
    return l && l->ours && is_way_in(s, known) ? known : route;
}

bool management_find(struct agent *a, char ret_name[IFNAME_BYTES])
{
    const struct netstate *s;
    struct address_list at;
    char route[IFNAME_BYTES];
    agent_addresses(a, &at);
    if (converge_actual(a, &s, NULL) < 0)
        return false;
    const char *found = link_of(s, &a->login);
    if (!is_way_in(s, found))
        found = route_link(a, s, route);
    if (!is_way_in(s, found))
        found = at.n ? link_of(s, &at.v[0].ip) : NULL;
    if (!is_way_in(s, found))
        return false;
    found = management_name(s, found);
    if (!ifname_valid(found))
        return false;
    memcpy(ret_name, found, strlen(found) + 1);
    return true;
}

const char *management_named(const struct agent *a)
{
    return a->founded ? management_field(a->intent, a->node) : NULL;
}

const char *management_current(const struct agent *a, const struct netstate *s)
{
    return a->founded ? management_now(a->intent, a->node, s) : NULL;
}

const char *management_moved(const struct agent *a)
{
    const struct netstate *s = converge_last_actual(a);
    const char *now = management_current(a, s), *named = management_named(a);
    const struct netif *l = now ? management_link(s, now) : NULL;
    return l && !(named && strcmp(named, l->name) == 0) ? l->name : NULL;
}

struct value *management_mtu_fact(const struct agent *a)
{
    const struct cluster_member *self = members_find(a->members, &a->identity.self);
    const struct netstate *s = converge_last_actual(a);
    for (size_t i = 0; self && self->is.at_n && i < s->addrs.n; i++) {
        if (ip_cmp(&s->addrs.v[i].prefix.ip, &self->is.at[0].ip) != 0 ||
            netstate_faces_guests(s, s->addrs.v[i].link))
            continue;
        const struct netif *l = netstate_link(s, s->addrs.v[i].link);
        if (l && !netif_is_routed(l) && netif_uint(l, NA_MTU) != MANAGEMENT_MTU_DEFAULT)
            return value_int((int64_t)netif_uint(l, NA_MTU));
    }
    return NULL;
}
