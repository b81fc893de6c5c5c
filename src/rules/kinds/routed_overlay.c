/* routed_overlay.c: what a router requires of its overlays.
 *
 * A guest's node routes into the destination's overlay itself. So all overlays of a router are on
 * the same nodes, and are equally reachable and protected there. */
#include <string.h>

#include "intent/kinds/encryption.h"
#include "intent/kinds/guest_route.h"
#include "intent/kinds/pools.h"
#include "intent/kinds/router.h"
#include "rules/kinds/tenant.h"
#include "schema/command_line.h"

/* --- fields --- */

static bool has_external_endpoint(const struct object *overlay)
{
    const struct value *list = object_value(overlay, "endpoints", NULL);
    for (size_t i = 0; list && i < list->n; i++)
        if (!value_get(list->v[i], "node"))
            return true;
    return false;
}

void rule_routed_fields(struct rules *r)
{
    const char *learning = object_text(r->o, "learning", NULL);
    bool has_static = value_get(r->o->spec, "static") != NULL;
    if (!overlay_is_routed(r->o))
        return;
    if (strcmp(learning, "gossip") != 0)
        rule_refuse(r, "/spec/learning", ERR_FIELD_CONFLICT,
            what("%s cannot have both a router and learning %s", TITLE_OF(r->o), learning),
            why("the gateway has the same MAC address on every node, which requires learning by "
                "gossip"),
            fix("unset learning"));
    if (has_static || has_external_endpoint(r->o))
        rule_refuse(r, has_static ? "/spec/static" : "/spec/endpoints", ERR_FIELD_CONFLICT,
            what("%s cannot have both a router and external endpoints", TITLE_OF(r->o)),
            why("a VTEP outside the cluster has neither the gateway nor the router's other "
                "overlays"),
            fix("connect external machines through the router's exit"));
}

/* --- nodes --- */

/* A node that has `a` but not `b`; NULL: none. */
static const char *node_without(
    const struct intent *in, const struct object *a, const struct object *b)
{
    const char *node;
    for (size_t i = 0; (node = intent_each_node_of(in, a, &i));)
        if (!intent_on_node(in, b, node))
            return node;
    return a->nodes.type == NODES_ALL && b->nodes.type != NODES_ALL ? "nodes that join later"
                                                                    : NULL;
}

static bool joins_router(const struct rules *r, const struct object *overlay)
{
    return r->state == AFTER && r->o == overlay && !overlay_is_routed(r->s->before);
}

/* An existing overlay may lag behind its router, so that nodes can be added or removed in steps. */
static void check_nodes(struct rules *r, const struct object *router, const struct object *overlay)
{
    const char *unrouted = node_without(r->in, overlay, router);
    const char *lacking = node_without(r->in, router, overlay);
    struct buf nodes = BUF_INIT;
    struct value *v = nodes_to_value(r->o == overlay ? &router->nodes : &overlay->nodes);
    command_value(v, &nodes);
    value_free(v);
    if (unrouted)
        rule_refuse(r, "/nodes", ERR_FIELD_CONFLICT,
            what("%s would be on %s without %s", TITLE_OF(overlay), unrouted, TITLE_OF(router)),
            why("a router and its overlays are on the same nodes"),
            r->o == overlay
                ? fix("use the router's nodes (%s), or extend the router first", buf_cstr(&nodes))
                : fix("keep the overlay's nodes (%s), or reduce the overlay first",
                      buf_cstr(&nodes)));
    else if (lacking && intent_node(r->in, lacking))
        (joins_router(r, overlay) ? rule_refuse : rule_warn)(r, "/nodes", ERR_FIELD_CONFLICT,
            what("%s would be on %s without %s", TITLE_OF(router), lacking, TITLE_OF(overlay)),
            why("guests and exits on %s could not reach that overlay", lacking),
            fix("put the router and its overlays on the same nodes"));
    buf_done(&nodes);
}

void rule_routed_nodes(struct rules *r)
{
    const struct object *o = overlay_router(r->in, r->o);
    if (o)
        check_nodes(r, o, r->o);
    for (size_t i = 0; r->o->kind == KIND_ROUTER && (o = router_each_overlay(r->in, r->o, &i));)
        if (!rules_subject(r, &o->id))
            check_nodes(r, r->o, o);
}

/* --- underlay --- */

/* Of two overlays of one change, the later one is refused. */
static bool is_compared_with(const struct rules *r, const struct object *other)
{
    const struct subject *s = rules_subject(r, &other->id);
    return other != r->o && (!s || s < r->s);
}

static bool has_same_end(
    const struct intent *in, const struct object *a, const struct object *b, const char *node)
{
    struct ends x, y;
    ends_of_node(in, a, node, &x);
    ends_of_node(in, b, node, &y);
    bool same = x.n == 0 || y.n == 0 || !x.v[0].under || !y.v[0].under ||
                (ifname_same(intent_ifname(in, node, x.v[0].under),
                     intent_ifname(in, node, y.v[0].under)) &&
                    ip_cmp(&x.v[0].address, &y.v[0].address) == 0);
    ends_done(&x);
    ends_done(&y);
    return same;
}

void rule_routed_underlay(struct rules *r)
{
    const struct object *router = overlay_router(r->in, r->o), *other = NULL;
    const char *node;
    for (size_t i = 0; router && (other = router_each_overlay(r->in, router, &i));)
        if (is_compared_with(r, other))
            break;
    if (!other)
        return;
    if (overlay_is_encrypted(r->o) != overlay_is_encrypted(other))
        rule_refuse(r, "/spec/encrypt", ERR_FIELD_CONFLICT,
            what("%s and %s differ in their encryption", TITLE_OF(r->o), TITLE_OF(other)),
            why("%s routes between them, so traffic of the encrypted overlay would travel in the "
                "clear",
                TITLE_OF(router)),
            fix("give all overlays of the router the same value of encrypt, in one change"));
    for (size_t i = 0; (node = intent_each_node_of(r->in, r->o, &i));) {
        if (has_same_end(r->in, r->o, other, node))
            continue;
        rule_refuse(r, value_get(r->o->spec, "underlay") ? "/spec/underlay" : "/spec/vlan",
            ERR_OVERLAY_UNDERLAY,
            what("%s and %s differ in their underlay", TITLE_OF(r->o), TITLE_OF(other)),
            why("all overlays of %s must use the same interface and address on %s",
                TITLE_OF(router), node),
            offer(fix("use the underlay of %s", TITLE_OF(other)), action_show(OTHER(r, other))));
        return;
    }
}

/* --- subnets --- */

static bool find_overlap(const struct object *a, const struct object *b, struct prefix *ret)
{
    struct prefix other;
    for (uint8_t family = 4; family <= 6; family += 2)
        if (overlay_subnet(a, family, ret) && overlay_subnet(b, family, &other) &&
            prefixes_overlap(ret, &other))
            return true;
    return false;
}

static void check_overlaps(struct rules *r, const struct object *overlay)
{
    const struct object *router = overlay_router(r->in, overlay), *other;
    char text[PREFIX_TEXT];
    struct prefix p;
    if (!overlay_is_public(r->in, overlay))
        return;
    for (size_t i = 0; (other = intent_each(r->in, KIND_OVERLAY, &i));) {
        const char *its = value_get_text(other->spec, "router");
        if (other == overlay || !(router || its))
            continue;
        bool is_sibling = router && its && ifname_same(its, router->name) &&
                          overlay_router(r->in, other) == router;
        if (is_sibling || !overlay_is_public(r->in, other))
            continue;
        if (!is_compared_with(r, other) || !find_overlap(overlay, other, &p))
            continue;
        rule_refuse(r, r->o == overlay ? "/spec/subnet" : "/spec/nat", ERR_ADDRESS_TAKEN,
            what("subnet %s of %s overlaps %s", prefix_format(&p, text), TITLE_OF(overlay),
                TITLE_OF(other)),
            why("subnets without a router or without NAT are unique in the cluster"),
            offer(fix("choose another subnet, or auto"), action_show(OTHER(r, other))));
        return;
    }
}

void rule_routed_subnets(struct rules *r)
{
    const struct object *o;
    if (r->o->kind == KIND_OVERLAY && pools_are_used(r->o))
        check_overlaps(r, r->o);
    for (size_t i = 0; r->o->kind == KIND_ROUTER && (o = router_each_overlay(r->in, r->o, &i));)
        if (!rules_subject(r, &o->id))
            check_overlaps(r, o);
}

/* --- uplinks --- */

static void check_uplink(struct rules *r, const struct object *overlay, const struct object *above)
{
    const char *field = overlay_is_routed(overlay) ? "router" : "firewall";
    if (!value_get(overlay->spec, field))
        return;
    rule_refuse(r,
        what("/spec/%s", r->o == overlay            ? field
                         : above->kind == KIND_VALE ? "overlay"
                                                    : "uplink"),
        ERR_FIELD_CONFLICT,
        what("%s cannot be the uplink of %s on %s", TITLE_OF(overlay), TITLE_OF(above), r->node),
        why("the overlay has a %s, which serves only the overlay's own ports", field),
        fix("attach the ports directly to the overlay"));
}

void rule_tenant_uplink(struct rules *r)
{
    if (r->o->kind != KIND_OVERLAY) {
        const char *name = object_text(
            r->o, r->o->kind == KIND_VALE ? "overlay" : "uplink", r->node);
        const struct object *below = name ? intent_find(r->in, KIND_OVERLAY, name, r->node, NULL)
                                          : NULL;
        if (below)
            check_uplink(r, below, r->o);
        return;
    }
    if (!overlay_is_routed(r->o) && !value_get(r->o->spec, "firewall"))
        return;
    for (const struct user *u = NULL; (u = site_user(rules_site(r, r->state), r->o->name, u));)
        if ((K(SWITCH) | K(VALE)) & 1u << u->by->kind && !rules_subject(r, &u->by->id))
            check_uplink(r, r->o, u->by);
}
