/* router_announce.c: the host's routes to a router whose gateway it is (docs/adr/0082). */
#include "intent/kinds/router_announce.h"

#include <stdlib.h>

#include "base/mem.h"
#include "netcfg/kinds/router_exit_parts.h"
#include "schema/hop.h"

/* Whether the link will have this address, or with `in_subnet` one in its subnet. */
static bool has_address(
    const struct renderer *r, const char *link, const struct ip *ip, bool in_subnet)
{
    for (const struct netaddr *a = r->out->addrs.v; a < VEC_END(&r->out->addrs); a++)
        if ((in_subnet ? prefix_contains(&a->prefix, ip) : ip_cmp(&a->prefix.ip, ip) == 0) &&
            ifname_is_of(a->link, link))
            return true;
    return false;
}

/* An overlay that is left out may have lost the claim on its subnet, or be waiting for it. */
static bool is_left_out(const struct renderer *r, const struct object *o)
{
    const struct netif *l = render_find(r, o->name);
    return l == NULL || l->set == 0 || !ID_EQ(&l->owner, &o->id);
}

static bool leads_to_preserved(const struct exit_site *s, const struct netroute *route)
{
    const struct object *o;
    for (size_t i = 0; (o = router_each_overlay(s->r->in, s->router, &i)) != NULL;)
        if (is_left_out(s->r, o) && has_address(s->r, o->name, &route->dst.ip, true))
            return true;
    return is_left_out(s->r, s->router);
}

/* These routes are on the exit switch, so they are not preserved with the links of their objects.
 */
static void keep_routes(const struct exit_site *s)
{
    const struct netstate *actual = s->r->host->actual;
    char inner[IFNAME_BYTES];
    exit_link_name(&s->router->id, EXIT_INNER, inner);
    for (const struct netroute *x = actual->routes.v; x < VEC_END(&actual->routes); x++)
        if (x->metric == ANNOUNCE_METRIC && x->proto == NET_PROTO && x->table == TABLE_MAIN &&
            has_address(s->r, inner, &x->via, false) && has_address(s->r, x->link, &x->via, true) &&
            leads_to_preserved(s, x)) {
            VEC_PUSH(&s->r->out->routes, *x);
            VEC_END(&s->r->out->routes)[-1].owner = s->router->id;
        }
}

void exit_render_announcements(const struct exit_site *s)
{
    struct renderer *r = s->r;
    struct announcements l = {0};
    if (!router_announces(s->router))
        return;
    bool keeps = is_left_out(r, s->router);
    const bool is_on_link[] = {has_address(r, s->x.switch_name, &s->x.address4.ip, true),
        has_address(r, s->x.switch_name, &s->x.address6.ip, true)};
    if (s->is_active)
        announcements_of(r->in, s->router, r->host->node, &l);
    for (const struct announcement *x = l.v; x < VEC_END(&l); x++) {
        struct netroute route = {.owner = s->router->id,
            .dst = x->prefix,
            .via = x->next_hop,
            .table = TABLE_MAIN,
            .metric = ANNOUNCE_METRIC,
            .proto = NET_PROTO};
        ifname_copy(route.link, s->x.switch_name);
        if (overlay_is_routed(x->origin) && is_left_out(r, x->origin))
            keeps = true;
        else if (x->is_routed && is_on_link[x->prefix.ip.family == 6])
            VEC_PUSH(&r->out->routes, route);
    }
    free(l.v);
    if (keeps)
        keep_routes(s);
}
