/* trace_guests.c: see trace/trace_guests.h. */
#include "agent/trace/trace_guests.h"

#include <string.h>

#include "agent/converge/attachments.h"
#include "agent/probe/probe.h"
#include "agent/query/guest_search.h"
#include "intent/kinds/guest_network.h"
#include "netcfg/kinds/switch_guests.h"
#include "netcfg/nftables/part_nat.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/vrf.h"
#include "schema/action.h"

static const char DROPPED[] = "dropped", UNKNOWN[] = "unknown";

/* --- guests ----------------------------------------------------------------------------------- */

/* NULL: no guest of the bridge has answered. */
static const struct netif *answering_port(const struct agent *a, const struct netstate *s,
    const struct netif *bridge, const struct value *check)
{
    const char *address = value_get_text(check, "guest_address");
    struct ip ip;
    if (!address || ip_parse(address, &ip) < 0 || !value_get(check, "answer"))
        return NULL;
    const struct netif *port = guest_search_result(a, s, &ip, &(struct mac){{0}});
    return port && port->carrier && strcmp(netif_name(port, NA_MASTER), bridge->name) == 0 ? port
                                                                                           : NULL;
}

const char *trace_guest_fault(const struct agent *a, const struct netstate *s,
    const struct object *network, const struct netif *bridge, const struct value *check,
    struct err *ret)
{
    const char *address = value_get_text(check, "guest_address");
    const struct netif *link = answering_port(a, s, bridge, check);
    const struct object *port = link ? attached_port(a, link->name) : NULL;
    if (!address || (link && !port))
        return NULL;
    if (port)
        err_set(ret, ERR_NOT_FOUND, what("the guest of port %s has %.46s", port->name, address),
            why("the port's own guard and firewalls apply to it, too"),
            fix("write the endpoint as %s@%.46s", port->name, address));
    else
        err_set(ret, ERR_NOT_FOUND,
            what("no guest of %s %s answers for %.46s", schema_kinds[network->kind].name,
                network->name, address),
            why("the guest is stopped, has another address, or is not on %s", a->node),
            fix("start the guest, or renew its lease; if it is on another node, write the endpoint "
                "as NODE/%.46s",
                address));
    return UNKNOWN;
}

const char *trace_unlisted_guest(const struct agent *a, const struct netstate *s,
    const struct object *network, const struct netif *bridge, const struct value *check,
    struct err *ret)
{
    const char *address = value_get_text(check, "guest_address");
    const struct netif *link = answering_port(a, s, bridge, check);
    bool isolates = object_bool(network, "isolate", NULL);
    if (!link || (!isolates && !value_get(network->spec, "firewall")))
        return NULL;
    err_set(ret, ERR_BLOCKED, what("the guest on %s has %.46s", link->name, address),
        isolates ? why("switch %s drops all frames between the guests of one node", network->name)
                 : why("the firewalls of switch %s apply to it", network->name),
        isolates ? offer(fix("turn the isolation off, and restrict the guests with a firewall"),
                       action_set("end-isolation", network, "isolate", NULL))
                 : fix("give the guest a port object or a static lease to trace them"));
    return isolates ? DROPPED : UNKNOWN;
}

struct value *trace_located_guests(
    const struct agent *a, const struct netstate *s, const struct value *checks)
{
    struct value *located = value_map();
    for (size_t i = 0; i < checks->n; i++) {
        const char *address = value_get_text(checks->v[i], "search");
        struct ip ip;
        if (!address || ip_parse(address, &ip) < 0)
            continue;
        const struct netif *link = guest_search_result(a, s, &ip, &(struct mac){{0}});
        const struct netif *bridge = link ? netstate_link(s, netif_name(link, NA_MASTER)) : NULL;
        if (!bridge || !bridge->ours)
            continue;
        const struct object *port = attached_port(a, link->name);
        value_set_text(located, address, ID_TEXT(port ? &port->id : &bridge->owner));
    }
    return located;
}

/* --- the gateway ------------------------------------------------------------------------------ */

bool trace_host_has(const struct netstate *s, const struct ip *ip)
{
    const struct netaddr *own = netstate_host_addr(s, ip);
    return own && !ip_is_loopback(ip) && !netstate_faces_guests(s, own->link);
}

static struct value *action_open(const struct agent *a, const struct object *o, const char *link)
{
    const struct value *old = object_value(o, "nat_interfaces", a->node);
    struct value *list = value_is(old, VALUE_LIST) ? value_clone(old) : value_list();
    value_add(list, value_text(link));
    return nodes_is_local(&o->nodes)
               ? action_set("open-interface", o, "nat_interfaces", list)
               : action_set_on("open-interface", o, "nat_interfaces", a->node, list);
}

static const char *nat_fault(const struct agent *a, const struct netstate *s,
    const struct object *o, const struct ip *to, struct value *finding, struct err *ret)
{
    const struct probe_wire *kernel = a->opt.gateway_probe;
    const char *address = ip_format(to, (char[IP_TEXT]){0});
    struct probe_route route;
    if (netstate_host_addr(s, to)) {
        value_set_bool(finding, "own_address", true);
        err_set(ret, ERR_BLOCKED, what("%s is another address of the host", address),
            why("the guests of switch %s reach the host only at its gateway address", o->name),
            offer(fix("connect to the gateway"), action_show(o)));
        return DROPPED;
    }
    if (!kernel || !kernel->route(kernel->ctx, NULL, to, &route)) {
        err_set(ret, ERR_UNREACHABLE, what("%s has no route to %s", a->node, address),
            why("the guests of a switch with NAT use the routes of the host"),
            offer(fix("give the host a gateway or a route"), action_nics(a->node)));
        return kernel ? DROPPED : UNKNOWN;
    }
    if (netstate_nat_has_exit(s, IFNAME_OF(o->name), route.link))
        return NULL;
    err_set(ret, ERR_BLOCKED,
        what("the guests of switch %s may not connect through %s", o->name, route.link),
        why("%s is behind that interface, which has no default route and is not in nat_interfaces",
            address),
        offer(fix("add the interface; the guests then reach every network behind it"),
            action_open(a, o, route.link)));
    return DROPPED;
}

const char *trace_gateway_fault(const struct agent *a, const struct netstate *s,
    const struct object *network, const struct value *check, struct value *finding, struct err *ret)
{
    const char *address = value_get_text(check, "address");
    struct prefix server;
    struct ip ip;
    if (guest_server_address(network, 4, &server) && !netstate_host_addr(s, &server.ip)) {
        err_set(ret, ERR_BUSY,
            what("%s lacks the address %s of switch %s", a->node,
                ip_format(&server.ip, (char[IP_TEXT]){0}), network->name),
            why("the kernel of %s differs from the configuration", a->node),
            offer(fix("check the state of the switch"), action_show(network)));
        return UNKNOWN;
    }
    return address && ip_parse(address, &ip) == 0 ? nat_fault(a, s, network, &ip, finding, ret)
                                                  : NULL;
}
