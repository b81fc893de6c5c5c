/* router_announce.c: the rules of a router that announces its prefixes. */
#include "intent/kinds/router_announce.h"

#include <stdlib.h>
#include <string.h>

#include "intent/kinds/guest_route.h"
#include "intent/kinds/pools.h"
#include "intent/kinds/router_balancer.h"
#include "intent/kinds/router_exit.h"
#include "intent/project/settings.h"
#include "rules/kinds/tenant.h"

static bool forwards(const struct object *o, const char *node, uint8_t family)
{
    const struct value *list = object_value(o, "forwarding", node);
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (strcmp(list->v[i]->s, family == 4 ? "ipv4" : "ipv6") == 0)
            return true;
    return false;
}

void rule_announce_exit(struct rules *r)
{
    const struct router_exit x = router_exit_of(r->o);
    for (size_t i = 0; router_announces(r->o) && i < 2 * x.nodes_n; i++) {
        const uint8_t family = i % 2 ? 6 : 4;
        const char *node = x.nodes[i / 2];
        const struct object *routing = exit_routing_switch(r->in, r->o, node, family);
        bool differs = !routing != !exit_routing_switch(r->in, r->o, x.nodes[0], family);
        if (!differs && (!routing || forwards(routing, node, family)))
            continue;
        rule_refuse(r, "/spec/announce", ERR_FIELD_CONFLICT,
            what("%s cannot route for %s", routing && differs ? x.nodes[0] : node, TITLE_OF(r->o)),
            differs
                ? why("switch %s has the router's gateway as its address only on some exit nodes",
                      x.switch_name)
                : why("the host is the router's gateway, but switch %s does not turn on IPv%u "
                      "forwarding",
                      x.switch_name, family),
            fix("give the switch that address and the field forwarding on every exit node"));
        return;
    }
}

void rule_announce_balancers(struct rules *r)
{
    const struct value *list = value_get(r->o->spec, "forwards");
    struct ip ip;
    for (size_t i = 0; router_announces(r->o) && router_each_inside_address(r->o, &i, &ip);)
        if (!value_get(list->v[i - 1], "scope") && !router_overlay_of(r->in, r->o, &ip))
            rule_warn(r, what("/spec/forwards/%zu", i - 1), ERR_FIELD_MISSING,
                what(
                    "the load balancer at %s is not announced", ip_format(&ip, (char[IP_TEXT]){0})),
                why("an address outside the exit's subnet is only for guests by default"),
                fix("give the entry the scope outside or inside"));
}

struct reserved_prefixes {
    struct blocked_prefixes lists[2];
};

static bool overlaps_hosts(const struct reserved_prefixes *hosts, const struct prefix *p)
{
    for (size_t k = 0; k < ARRAY_LEN(hosts->lists); k++)
        for (size_t i = 0; i < hosts->lists[k].n; i++)
            if (prefixes_overlap(&hosts->lists[k].v[i].prefix, p))
                return true;
    return false;
}

static const char *fault_of(const struct rules *r, const struct object *router,
    const struct reserved_prefixes *hosts, const struct announcement *x)
{
    const struct object *project = project_find(r->in, object_project(router));
    const struct router_exit exit = router_exit_of(router);
    bool is_address = x->origin == router;
    if (project && !project_has_addresses(project, &x->prefix))
        return "it is not among the addresses of the router's project";
    if (is_address &&
        prefix_contains(x->prefix.ip.family == 4 ? &exit.address4 : &exit.address6, &x->prefix.ip))
        return NULL;
    if (overlaps_hosts(hosts, &x->prefix))
        return "it overlaps a network of the hosts, whose traffic it would attract";
    if (is_address && public_network_overlapping(r->in, router, &x->prefix))
        return "it is in another network without NAT, whose traffic it would attract";
    return NULL;
}

void rule_announce_prefixes(struct rules *r)
{
    const struct object *router = router_of_network(r->in, r->o);
    struct reserved_prefixes hosts;
    struct announcements l;
    if (!router_announces(router))
        return;
    announcements_of(r->in, router, NULL, &l);
    exit_blocked_prefixes(r->in, &hosts.lists[0]);
    exit_host_networks(r->in, &hosts.lists[1]);
    for (const struct announcement *x = l.v; x < VEC_END(&l); x++) {
        bool is_own = x->origin == r->o || (r->o == router && !rules_subject(r, &x->origin->id));
        const char *fault = is_own ? fault_of(r, router, &hosts, x) : NULL;
        if (fault)
            rule_refuse(r,
                r->o == router          ? "/spec/announce"
                : port_has_routes(r->o) ? "/spec/routes"
                                        : "/spec/subnet",
                ERR_ADDRESS_TAKEN,
                what("%s cannot announce %s", TITLE_OF(router),
                    prefix_format(&x->prefix, (char[PREFIX_TEXT]){0})),
                fault, fix("give %s other addresses, or turn announce off", TITLE_OF(x->origin)));
    }
    free(hosts.lists[0].v);
    free(hosts.lists[1].v);
    free(l.v);
}
