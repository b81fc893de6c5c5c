/* router_peering.c: the rules of routers that peer.
 *
 * Nothing is checked until both agree, so an error tells nothing about a router that has not. */
#include "intent/kinds/router_peering.h"

#include <stdlib.h>
#include <string.h>

#include "intent/kinds/guest_port.h"
#include "intent/kinds/guest_route.h"
#include "intent/project/project.h"
#include "rules/kinds/tenant.h"

static void check_nodes(struct rules *r, const struct object *a, const struct object *b)
{
    const char *node;
    for (size_t i = 0; (node = intent_each_node_of(r->in, a, &i));) {
        if (intent_on_node(r->in, b, node))
            continue;
        rule_warn(r, "/spec/peers", ERR_FIELD_CONFLICT,
            what("%s has nodes that its peer %s lacks", TITLE_OF(a), b->name),
            why("guests on %s can neither reach the peer nor be reached from it", node),
            fix("put both routers on the same nodes"));
        return;
    }
}

static void check_limits(struct rules *r)
{
    const struct value *list = value_get(r->o->spec, PEER_PREFIXES_FIELD);
    for (size_t i = 0; list && i < list->n; i++) {
        const char *name = value_get_text(list->v[i], "peer");
        const char *at = what("/spec/" PEER_PREFIXES_FIELD "/%zu", i);
        if (!name)
            continue; /* the schema refuses it, but another node may have sent it */
        if (!router_lists_peer(r->o, name))
            rule_refuse(r, at, ERR_FIELD_CONFLICT,
                what("%s is no peer of %s", name, TITLE_OF(r->o)),
                why("prefixes can be accepted only from a router that is listed in peers"),
                fix("correct the name, or add the peer"));
        else if (router_peer_limit(r->o, name).listed > PEER_PREFIXES_MAX)
            rule_refuse(r, at, ERR_LIMIT,
                what("%s has too many prefixes for %s", TITLE_OF(r->o), name),
                why("the limit is %d for each peer", PEER_PREFIXES_MAX),
                fix("combine them into shorter prefixes"));
        else
            continue;
        return;
    }
}

/* A name that has not agreed is judged by its form, so that its existence stays unknown. */
static bool is_of_another_project(
    const struct intent *in, const struct object *router, const char *name)
{
    const struct object *peer = router_peer_named(in, router, name);
    if (peer)
        return object_project(peer) && !object_is_in(peer, object_project(router));
    return strchr(name, '.') && project_short_name(object_project(router), name) == name;
}

/* Whether a subnet of this peer can replace a network that the router reaches by its exit. */
static bool trusts(const struct intent *in, const struct object *router, const char *name)
{
    return router_exit_of(router).type != EXIT_NONE &&
           router_peer_limit(router, name).listed == 0 && is_of_another_project(in, router, name);
}

static void check_trust(struct rules *r)
{
    const char *name;
    for (size_t i = 0; (name = router_each_peer_name(r->o, &i));)
        if (trusts(r->in, r->o, name))
            rule_warn(r, "/spec/peers", ERR_FIELD_MISSING,
                what("%s accepts any subnet of %s", TITLE_OF(r->o), name),
                why("a later subnet of that router can hide an outside network from the guests"),
                fix("list the expected networks in " PEER_PREFIXES_FIELD));
}

void rule_router_peers(struct rules *r)
{
    const struct value *list = value_get(r->o->spec, "peers");
    const struct object *peer;
    if (list && list->n > ROUTER_PEERS_MAX)
        rule_refuse(r, "/spec/peers", ERR_LIMIT, what("%s has too many peers", TITLE_OF(r->o)),
            why("the limit is %d", ROUTER_PEERS_MAX), fix("remove some of them"));
    if (router_lists_peer(r->o, r->o->name))
        rule_refuse(r, "/spec/peers", ERR_FIELD_CONFLICT,
            what("%s cannot be its own peer", TITLE_OF(r->o)),
            why("its overlays reach each other without peering"), fix("name the other router"));
    check_limits(r);
    check_trust(r);
    for (size_t i = 0; (peer = router_each_peer(r->in, r->o, &i));) {
        check_nodes(r, r->o, peer);
        if (!rules_subject(r, &peer->id))
            check_nodes(r, peer, r->o);
    }
}

const struct object *router_of_network(const struct intent *in, const struct object *o)
{
    return o->kind == KIND_ROUTER ? o
           : port_has_routes(o)   ? port_router(in, o)
                                  : overlay_router(in, o);
}

/* Checks the routes that `importer` has to its peers. true: the object is refused. */
static bool check_routes(struct rules *r, const struct object *own, const struct object *importer)
{
    struct peer_routes l;
    bool refused = false;
    peer_routes_of(r->in, importer, &l);
    for (const struct peer_route *x = l.v; !refused && x < VEC_END(&l); x++) {
        refused = x->rival && (r->o == x->overlay || r->o == x->rival || r->o == importer ||
                                  r->o == x->peer || r->o == router_of_network(r->in, x->rival));
        if (!refused)
            continue;
        bool overlaps = x->state == PEER_ROUTE_OVERLAP;
        rule_refuse(r,
            r->o == own && x->rival == own ? "/spec"
            : r->o == own                  ? "/spec/peers"
            : r->o->kind == KIND_PORT      ? "/spec/routes"
            : overlaps                     ? "/spec/subnet"
                                           : "/spec/encrypt",
            overlaps ? ERR_ADDRESS_TAKEN : ERR_FIELD_CONFLICT,
            what("%s conflicts with the %s of peer %s", TITLE_OF(r->o),
                overlaps ? "networks" : "encryption", (importer == own ? x->peer : importer)->name),
            why("%s", peer_route_reason(importer, x, &(struct err_text){0})),
            fix("%s, or remove the peer",
                overlaps
                    ? "use addresses that do not overlap"
                    : "give the overlays of both routers the same value of encrypt in one change"));
    }
    free(l.v);
    return refused;
}

static bool is_private(const struct prefix *p)
{
    static const struct prefix ranges[] = {{{4, {10}}, 8}, {{4, {100, 64}}, 10},
        {{4, {172, 16}}, 12}, {{4, {192, 168}}, 16}, {{6, {0xfc}}, 7}};
    for (size_t i = 0; i < ARRAY_LEN(ranges); i++)
        if (ranges[i].len <= p->len && prefix_contains(&ranges[i], &p->ip))
            return true;
    return false;
}

static void check_public_subnet(struct rules *r, const struct object *overlay,
    const struct object *exporter, const struct object *importer)
{
    struct prefix p;
    for (uint8_t family = 4; family <= 6; family += 2)
        if (overlay_subnet(overlay, family, &p) && !is_private(&p) &&
            trusts(r->in, importer, exporter->name))
            rule_warn(r, overlay == r->o ? "/spec/subnet" : "/spec/peers", ERR_FIELD_CONFLICT,
                what("the guests of peer %s would reach %s in %s", importer->name,
                    prefix_format(&p, (char[PREFIX_TEXT]){0}), TITLE_OF(exporter)),
                why("the subnet is not a private one, and replaces the outside network of these "
                    "addresses"),
                fix("use a private subnet, or limit the prefixes that %s accepts", importer->name));
}

/* The subnet may be new, or the peering. */
static void check_public_subnets(
    struct rules *r, const struct object *own, const struct object *peer)
{
    const struct object *o;
    if (r->o->kind == KIND_OVERLAY)
        check_public_subnet(r, r->o, own, peer);
    for (size_t i = 0; r->o == own && (o = router_each_overlay(r->in, own, &i));)
        if (!rules_subject(r, &o->id))
            check_public_subnet(r, o, own, peer);
    for (size_t i = 0; r->o == own && (o = router_each_overlay(r->in, peer, &i));)
        if (!rules_subject(r, &o->id) && !rules_subject(r, &peer->id))
            check_public_subnet(r, o, peer, own);
}

void rule_peer_networks(struct rules *r)
{
    const struct object *own = router_of_network(r->in, r->o), *peer;
    for (size_t i = 0; (peer = router_each_peer(r->in, own, &i));) {
        if (check_routes(r, own, peer))
            return;
        check_public_subnets(r, own, peer);
    }
    if (own)
        (void)check_routes(r, own, own);
}
