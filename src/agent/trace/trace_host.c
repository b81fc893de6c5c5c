/* trace_host.c: see trace/trace_host.h. */
#include "agent/trace/trace_host.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/attachments.h"
#include "agent/health/host_rules.h"
#include "agent/probe/probe.h"
#include "agent/query/guest_search.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/project/reply.h"
#include "netcfg/state/vrf.h"

static const char DROPPED[] = "dropped", UNKNOWN[] = "unknown";

/* --- where the ends are ----------------------------------------------------------------------- */

/* A port of Proxmox VE has three names, and a guest without a port has answered a probe. */
static void locate_guest(const struct way *w, struct flow_end *end)
{
    const struct object *port = end->port ? intent_find(w->a->intent, KIND_PORT, end->port,
                                                w->a->node, NULL)
                                          : NULL;
    const struct netif *link = port ? netstate_link(w->s, attached_ifname(w->a, port)) : NULL;
    struct mac mac;
    const struct netif *answered = guest_search_result(w->a, w->s, &end->address.ip, &mac);
    if (!port && answered && ifname_is_of(netif_name(answered, NA_MASTER), end->network->name))
        link = answered;
    if (link)
        end->port = link->name;
    if (link && link == answered)
        end->mac = mac;
}

/* The host may route to a guest of another program. Returns the bridge if the next hop is behind
 * one of its ports, and the host has not learned which. */
static const struct netif *locate_outside(const struct way *w, struct flow_end *end)
{
    const struct probe_wire *kernel = w->a->opt.gateway_probe;
    struct probe_route r;
    if (!kernel || !end->address.ip.family ||
        !kernel->route(kernel->ctx, NULL, &end->address.ip, &r))
        return NULL;
    const struct netif *bridge = netstate_link(w->s, r.link);
    if (!bridge || bridge->kind != LINK_BRIDGE)
        return NULL;
    for (const struct neighbour *n = w->neighbours.v; n < VEC_END(&w->neighbours); n++) {
        if (ip_cmp(&n->ip, r.via.family ? &r.via : &end->address.ip) != 0 ||
            strcmp(n->link, r.link) != 0)
            continue;
        for (const struct learned_mac *m = w->macs.v; m < VEC_END(&w->macs); m++) {
            if (memcmp(&m->mac, &n->mac, sizeof(n->mac)) != 0 || strcmp(m->bridge, r.link) != 0)
                continue;
            end->port = m->port;
            end->mac = m->mac;
            return NULL;
        }
    }
    return bridge;
}

/* Any port may lead to the end, so an objection at one of them is not certain. */
static void check_each_port(const struct flow_site *site, struct guest_flow *f,
    struct flow_end *end, const struct netif *bridge, struct objections *ret)
{
    const struct netstate *s = site->actual;
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links) && ret->n == 0; l++) {
        if (strcmp(netif_name(l, NA_MASTER), bridge->name) != 0)
            continue;
        end->port = l->name;
        flow_check(site, f, ret);
    }
    for (size_t i = 0; i < ret->n; i++)
        ret->v[i].is_certain = false;
}

/* --- verdicts --------------------------------------------------------------------------------- */

static const char *state_of_programs(
    const struct way *w, const struct map *crossed, struct err *ret)
{
    struct kernel *k = w->a->kernel;
    for (const struct netif *l = w->s->links.v; l < VEC_END(&w->s->links); l++) {
        int found = k->ops->foreign_program && map_get_str(crossed, l->name)
                        ? k->ops->foreign_program(k, l->index, ret)
                        : 0;
        if (found == 0)
            continue;
        if (found > 0)
            err_set(ret, ERR_BLOCKED, what("another program filters %s on %s", l->name, w->a->node),
                why("the interface has a tc filter or an XDP program, which kar cannot evaluate"),
                fix("try the connection; to list them: tc filter show dev %s ingress; tc filter "
                    "show dev %s egress; ip link show %s",
                    l->name, l->name, l->name));
        err_detail(ret, DETAIL_HOST_FIREWALL);
        return UNKNOWN;
    }
    return NULL;
}

/* Frees the objections and the set. */
static const char *conclude(const struct way *w, struct objections *l, const char *subject,
    struct map *crossed, struct err *ret)
{
    const char *state = l->n == 0                         ? state_of_programs(w, crossed, ret)
                        : objections_worst(l)->is_certain ? DROPPED
                                                          : UNKNOWN;
    if (l->n > 0)
        host_rules_explain(w->a, l, subject, ret);
    free(l->v);
    map_done(crossed);
    return state;
}

/* A VPN that takes all traffic also takes the replies to the clients of a forward. */
static const char *state_of_replies(
    const struct way *w, const struct flow_site *site, const struct guest_flow *f, struct err *ret)
{
    const struct netaddr *at = f->is_forwarded && f->client.place == FLOW_OUTSIDE &&
                                       f->server.place == FLOW_HERE
                                   ? netstate_host_addr(w->s, &f->published.ip)
                                   : NULL;
    const struct netif *back = at ? site->route(site, &f->client.address.ip, &(struct ip){0})
                                  : NULL;
    if (!back || strcmp(back->name, at->link) == 0)
        return NULL;
    err_set(ret, ERR_UNREACHABLE,
        what("the replies leave %s through another interface", w->a->node),
        why("the client connects to an address of %s, but the route back to it uses %s", at->link,
            back->name),
        fix("try the connection, and check the host's routes and policy rules"));
    err_detail(ret, DETAIL_HOST_FIREWALL);
    return UNKNOWN;
}

const char *trace_host_flow(struct way *w, struct guest_flow *f, struct err *ret)
{
    struct flow_site site = host_rules_site(w->a, w->s);
    struct flow_end *const ends[] = {&f->client, &f->server};
    const struct netif *bridges[ARRAY_LEN(ends)] = {NULL};
    struct map crossed = MAP_INIT;
    struct objections l = {0};
    site.crossed = &crossed;
    f->is_traced = true;
    for (size_t i = 0; i < ARRAY_LEN(ends); i++) {
        if (ends[i]->place == FLOW_HERE)
            locate_guest(w, ends[i]);
        else if (ends[i]->place == FLOW_OUTSIDE)
            bridges[i] = locate_outside(w, ends[i]);
    }
    flow_check(&site, f, &l);
    for (size_t i = 0; i < ARRAY_LEN(ends); i++)
        if (bridges[i] && l.n == 0)
            check_each_port(&site, f, ends[i], bridges[i], &l);
    bool is_reply = l.n > 0 && objections_worst(&l)->crossing.state == TRACKED_REPLY;
    const char *state = conclude(
        w, &l, is_reply ? "the replies" : "this connection", &crossed, ret);
    return state ? state : state_of_replies(w, &site, f, ret);
}

const char *trace_host_tunnel(struct way *w, const struct netif *tunnel, const struct ip *peer,
    bool has_keepalives, struct err *ret)
{
    struct flow_site site = host_rules_site(w->a, w->s);
    struct map crossed = MAP_INIT;
    struct objections l = {0};
    struct err_text subject;
    site.crossed = has_keepalives ? NULL : &crossed;
    flow_check_tunnel(&site, tunnel, peer, host_rules_tunnel_state(w->a, tunnel), &l);
    if (has_keepalives && l.n > 0 && !objections_worst(&l)->is_certain)
        l.n = 0;
    return conclude(w, &l, l.n > 0 ? host_rules_tunnel_subject(&l, &subject) : NULL, &crossed, ret);
}

bool trace_host_diverts(
    struct way *w, const char *link, const struct value *destination, struct err *ret)
{
    const struct flow_site site = host_rules_site(w->a, w->s);
    const char *text = value_get_text(destination, "address");
    uint16_t port = (uint16_t)value_get_int(destination, "number", 0);
    struct netaddr at = {0};
    ifname_copy(at.link, link);
    if (!text || ip_parse(text, &at.prefix.ip) < 0 || !netstate_host_addr(w->s, &at.prefix.ip) ||
        !flow_is_published(&site, &at, (uint8_t)value_get_int(destination, "protocol", 0), port))
        return false;
    err_set(ret, ERR_BLOCKED, what("another program forwards port %u of %s", port, w->a->node),
        why("its destination NAT, such as that of a port which Docker publishes, sends the packet "
            "where kar does not follow it"),
        fix("try the connection"));
    err_detail(ret, DETAIL_HOST_FIREWALL);
    return true;
}
