/* opening.c: see foreign/opening.h. */
#include "netcfg/foreign/opening.h"

#include <netinet/in.h>

#include <linux/netfilter.h>
#include <stdio.h>
#include <string.h>

#include "base/mem.h"

/* The interfaces of exits have generated names, so one pattern covers those of all routers. */
static bool take_name(const char *name, char ret[IFNAME_BYTES])
{
    if (name == NULL || !ifname_valid(name))
        return false;
    bool is_exit = strlen(name) == strlen("xh-01234567") &&
                   NAME_IS(what("%.3s", name), "xh-", "xr-", "xt-");
    snprintf(ret, IFNAME_BYTES, is_exit ? "%.3s+" : "%s", name);
    return true;
}

/* The longest subnet of the host that has the address. false: none does. */
static bool take_subnet(const struct netstate *host, const struct ip *ip, char ret[PREFIX_TEXT])
{
    struct prefix best = {0};
    for (const struct netaddr *a = host->addrs.v; a < VEC_END(&host->addrs); a++)
        if (a->prefix.len > best.len && prefix_contains(&a->prefix, ip))
            best = prefix_network(&a->prefix);
    if (best.len > 0)
        prefix_format(&best, ret);
    return best.len > 0;
}

static bool take_address(const struct ip *ip, char ret[PREFIX_TEXT])
{
    if (ip->family != 0)
        ip_format(ip, ret);
    return ip->family != 0;
}

/* A rule for the source port of a guest's replies would open every port of the host to it. */
static bool take_service(const struct crossing *c, struct opening *ret)
{
    bool has_ports = c->protocol == IPPROTO_TCP || c->protocol == IPPROTO_UDP;
    ret->protocol = c->protocol;
    ret->is_source_port = has_ports && c->dst.port == 0;
    ret->port = !has_ports ? 0 : ret->is_source_port ? c->src.port : c->dst.port;
    return c->type == CROSS_FROM_HOST || !ret->is_source_port;
}

/* A tunnel's port is opened for the subnet of the other endpoint, so that further nodes need no
 * further rule. Across routers it is opened at this node's endpoint. */
static void take_underlay(const struct crossing *c, struct opening *ret)
{
    bool arrives = c->type == CROSS_TO_HOST;
    const struct ip *far = arrives ? &c->src.ip : &c->dst.ip;
    if (far->family != 0 && !ip_is_multicast(far) &&
        !take_subnet(c->host, far, arrives ? ret->src : ret->dst))
        take_address(arrives ? &c->dst.ip : &c->src.ip, arrives ? ret->dst : ret->src);
}

static bool is_local(const struct crossing *c)
{
    return c->type == CROSS_TO_HOST || c->type == CROSS_FROM_HOST;
}

static bool is_kars(const struct crossing_link *l)
{
    return l->is_tenants || l->is_gateway;
}

/* All guests of the host have such bridges, so the rule selects kar's by their addresses. A guest
 * that has none yet needs DHCP and neighbour discovery. */
static bool take_firewall_bridge(const struct crossing *c, struct opening *ret)
{
    const struct ip *guest = strncmp(c->in.port, "fwln", 4) == 0 ? &c->dst.ip : &c->src.ip;
    *ret = (struct opening){.in = "fwbr+"};
    if (!ip_is_link_local(guest) &&
        take_subnet(c->host, guest, guest == &c->src.ip ? ret->src : ret->dst))
        return true;
    *ret = (struct opening){.in = "fwbr+", .protocol = c->protocol, .port = c->dst.port};
    return c->protocol == IPPROTO_ICMPV6 || (c->protocol == IPPROTO_UDP && c->dst.port != 0);
}

bool opening_of(const struct objection *o, struct opening *ret)
{
    const struct crossing *c = &o->crossing;
    *ret = (struct opening){0};
    if (c->is_tunnel || c->is_authenticated) {
        *ret = (struct opening){.protocol = c->protocol, .port = c->dst.port};
        if (c->is_tunnel)
            take_underlay(c, ret);
        return true;
    }
    if (c->is_hosts_own) {
        take_address(&c->src.ip, ret->src);
        return take_address(&c->dst.ip, ret->dst) && take_service(c, ret) &&
               (c->type == CROSS_FROM_HOST || take_name(o->in, ret->in));
    }
    if (c->is_in_firewall_bridge)
        return take_firewall_bridge(c, ret);
    /* The new rule overtakes the operator's own, which may deny other connections on purpose. */
    if (c->is_traced && c->state == TRACKED_NEW && o->rule != 0 &&
        o->hook->number == NF_INET_FORWARD && c->dst.port != 0 &&
        take_address(&c->dst.ip, ret->dst))
        take_service(c, ret);
    if (c->type == CROSS_BRIDGED && o->hook->number == NF_INET_FORWARD)
        return take_name(o->in, ret->in) && take_name(o->out, ret->out);
    if (c->in.is_gateway && is_local(c))
        return take_service(c, ret) && (c->type == CROSS_FROM_HOST ? take_name(o->out, ret->out)
                                                                   : take_name(o->in, ret->in));
    return (is_kars(&c->in) && o->hook->number != NF_INET_POST_ROUTING &&
               take_name(o->in, ret->in)) ||
           (is_kars(&c->out) && take_name(o->out, ret->out));
}

bool opening_by_address(const struct objection *o, struct opening *ret)
{
    const struct crossing *c = &o->crossing;
    *ret = (struct opening){0};
    if (c->type == CROSS_TO_HOST) /* a DHCP client without an address has none */
        take_subnet(c->host, &c->src.ip, ret->src);
    if (is_local(c))
        return is_kars(&c->in) && take_service(c, ret) &&
               (c->type == CROSS_TO_HOST ? take_address(&c->dst.ip, ret->dst)
                                         : take_address(&c->src.ip, ret->src));
    return (is_kars(&c->in) && take_subnet(c->host, &c->src.ip, ret->src)) ||
           (is_kars(&c->out) && take_subnet(c->host, &c->dst.ip, ret->dst));
}
