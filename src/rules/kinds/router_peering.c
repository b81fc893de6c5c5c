/* router_peering.c: the rules of routers that peer.
 *
 * Nothing is checked until both agree, so an error tells nothing about a router that has not. */
#include "intent/kinds/router_peering.h"

#include <stdlib.h>

#include "intent/kinds/guest_port.h"
#include "intent/kinds/guest_route.h"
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

void rule_peer_networks(struct rules *r)
{
    const struct object *own = router_of_network(r->in, r->o), *peer;
    for (size_t i = 0; (peer = router_each_peer(r->in, own, &i));)
        if (check_routes(r, own, peer))
            return;
    if (own)
        (void)check_routes(r, own, own);
}
