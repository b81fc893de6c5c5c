/* router_peering.c: see intent/kinds/router_peering.h. */
#include "intent/kinds/router_peering.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/crypto.h"
#include "base/mem.h"
#include "intent/kinds/encryption.h"
#include "intent/kinds/router_addresses.h"

/* --- consent ---------------------------------------------------------------------------------- */

/* The index of its first entry with this name, or else the end of the list. */
static size_t place_of(const struct value *list, const char *name)
{
    size_t i = 0;
    while (i < list->n && !(value_is(list->v[i], VALUE_TEXT) && ifname_same(list->v[i]->s, name)))
        i++;
    return i;
}

const char *router_each_peer_name(const struct object *router, size_t *cursor)
{
    const struct value *list = router ? value_get(router->spec, "peers") : NULL;
    while (value_is(list, VALUE_LIST) && *cursor < list->n && *cursor < ROUTER_PEERS_MAX) {
        const struct value *name = list->v[(*cursor)++];
        if (value_is(name, VALUE_TEXT) && place_of(list, name->s) == *cursor - 1)
            return name->s;
    }
    return NULL;
}

bool router_lists_peer(const struct object *router, const char *name)
{
    const struct value *list = value_get(router->spec, "peers");
    size_t at = value_is(list, VALUE_LIST) ? place_of(list, name) : ROUTER_PEERS_MAX;
    return at < ROUTER_PEERS_MAX && at < list->n;
}

/* for (size_t i = 0; (entry = each_entry_for(router, field, name, &i));) */
static const struct value *each_entry_for(
    const struct object *router, const char *field, const char *name, size_t *cursor)
{
    const struct value *list = value_get(router->spec, field);
    while (value_is(list, VALUE_LIST) && *cursor < list->n &&
           *cursor < (size_t)ROUTER_PEERS_MAX * PEER_PREFIXES_MAX) {
        const struct value *entry = list->v[(*cursor)++];
        const char *peer = value_get_text(entry, "peer");
        if (peer && ifname_same(peer, name))
            return entry;
    }
    return NULL;
}

const char *router_peer_id(const struct object *router, const char *name)
{
    return value_get_text(each_entry_for(router, PEER_IDS_FIELD, name, &(size_t){0}), "id");
}

static bool covers(const struct prefix *outer, const struct prefix *inner)
{
    return outer->len <= inner->len && prefix_contains(outer, &inner->ip);
}

static void limit_add(struct peer_limit *l, struct prefix p)
{
    size_t kept = 0;
    for (size_t i = 0; i < l->n; i++)
        if (covers(&l->v[i], &p))
            return;
    for (size_t i = 0; i < l->n; i++)
        if (!covers(&p, &l->v[i]))
            l->v[kept++] = l->v[i];
    l->v[kept] = p;
    l->n = kept + 1;
}

struct peer_limit router_peer_limit(const struct object *router, const char *name)
{
    struct peer_limit l = {.n = 0};
    const struct value *entry;
    struct prefix p;
    for (size_t i = 0; (entry = each_entry_for(router, PEER_PREFIXES_FIELD, name, &i));) {
        const struct value *list = value_get(entry, "prefixes");
        const size_t n = value_is(list, VALUE_LIST) ? list->n : 0;
        for (size_t k = 0; k < n && l.listed + k < PEER_PREFIXES_MAX; k++)
            if (value_is(list->v[k], VALUE_TEXT) && prefix_parse(list->v[k]->s, &p) == 0)
                limit_add(&l, prefix_network(&p));
        l.listed += n ? n : 1; /* an entry without prefixes accepts nothing */
    }
    return l;
}

/* The name of a router on one node is unique only there, so it peers only with such routers. */
bool router_accepts_peer(const struct object *router, const struct object *peer)
{
    if (nodes_is_local(&router->nodes) != nodes_is_local(&peer->nodes) ||
        !router_lists_peer(router, peer->name))
        return false;
    const char *id = router_peer_id(router, peer->name);
    return !id || strcmp(id, ID_TEXT(&peer->id)) == 0;
}

const struct object *router_peer_named(
    const struct intent *in, const struct object *router, const char *name)
{
    bool is_local = nodes_is_local(&router->nodes);
    const struct object *peer = intent_find(
        in, KIND_ROUTER, name, is_local ? router->nodes.names[0] : NULL, NULL);
    return peer && !ID_EQ(&peer->id, &router->id) && router_accepts_peer(peer, router) &&
                   router_accepts_peer(router, peer)
               ? peer
               : NULL;
}

const struct object *router_each_peer(
    const struct intent *in, const struct object *router, size_t *cursor)
{
    const struct object *peer = NULL;
    const char *name;
    while (!peer && (name = router_each_peer_name(router, cursor)))
        peer = router_peer_named(in, router, name);
    return peer;
}

char *peering_link_name(const object_id *router, const object_id *peer, char ret[IFNAME_BYTES])
{
    const object_id both[] = {*router, *peer};
    uint8_t hash[16];
    crypto_digest(hash, sizeof(hash), both, sizeof(both));
    snprintf(ret, IFNAME_BYTES, "xp-%.12s",
        hex_encode(hash, sizeof(hash), (char[2 * sizeof(hash) + 1]){0}));
    return ret;
}

/* --- routes ----------------------------------------------------------------------------------- */

struct networks {
    struct address_table taken;
    const struct object *by_encryption[2]; /* an overlay without it, and one with it */
};

static void add_route(struct networks *own, struct peer_route route, struct peer_routes *ret)
{
    const struct address_entry *overlapped = address_table_rival(
        &own->taken, &route.prefix, ADDRESS_PEER_SUBNET);
    route.rival = own->by_encryption[!overlay_is_encrypted(route.overlay)];
    route.state = route.rival ? PEER_ROUTE_ENCRYPTION : PEER_ROUTE_ACTIVE;
    if (!route.rival && overlapped) {
        route.rival = overlapped->owner;
        route.state = PEER_ROUTE_OVERLAP;
    }
    if (!route.rival)
        VEC_PUSH(&own->taken,
            ((struct address_entry){route.prefix, ADDRESS_PEER_SUBNET, route.overlay}));
    VEC_PUSH(ret, route);
}

static void add_accepted(struct networks *own, struct peer_route route,
    const struct peer_limit *limit, struct peer_routes *ret)
{
    const struct prefix subnet = route.prefix;
    if (limit->listed == 0)
        add_route(own, route, ret);
    for (const struct prefix *p = limit->v; p < limit->v + limit->n; p++) {
        route.prefix = p->len > subnet.len ? *p : subnet;
        if (covers(p, &subnet) || covers(&subnet, p))
            add_route(own, route, ret);
    }
}

void peer_routes_of(const struct intent *in, const struct object *router, struct peer_routes *ret)
{
    struct networks own = {0};
    const struct object *o;
    struct peer_route route = {0};
    *ret = (struct peer_routes){0};
    if (!router_each_peer(in, router, &(size_t){0}))
        return;
    router_own_addresses(in, router, &own.taken);
    for (size_t i = 0; (o = router_each_overlay(in, router, &i));)
        own.by_encryption[overlay_is_encrypted(o)] = o;
    for (size_t i = 0; (route.peer = router_each_peer(in, router, &i));) {
        const struct peer_limit limit = router_peer_limit(router, route.peer->name);
        for (size_t k = 0; (route.overlay = router_each_overlay(in, route.peer, &k));)
            for (uint8_t family = 4; family <= 6; family += 2)
                if (overlay_subnet(route.overlay, family, &route.prefix))
                    add_accepted(&own, route, &limit, ret);
    }
    free(own.taken.v);
}

bool peer_route_to(const struct intent *in, const struct object *router, const struct ip *ip,
    struct peer_route *ret)
{
    struct peer_routes l;
    bool found = false;
    peer_routes_of(in, router, &l);
    for (size_t i = 0; !found && i < l.n; i++) {
        *ret = l.v[i];
        found = ret->state == PEER_ROUTE_ACTIVE && prefix_contains(&ret->prefix, ip);
    }
    free(l.v);
    return found;
}

const char *peer_route_reason(
    const struct object *router, const struct peer_route *route, struct err_text *ret)
{
    if (route->state == PEER_ROUTE_ACTIVE)
        return NULL;
    if (route->state == PEER_ROUTE_ENCRYPTION)
        return "only one of the two routers has encrypted overlays";
    return err_text_format(ret, "subnet %s of %s overlaps a network that %s already reaches",
        prefix_format(&route->prefix, (char[PREFIX_TEXT]){0}), route->peer->name, router->name);
}
