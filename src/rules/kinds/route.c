/* route.c: static routes. The kernel of a node has one route to a destination in each table and
 * metric; whoever is second would never be made. */
#include <stdio.h>
#include <string.h>

#include "intent/ifname.h"
#include "intent/kinds/addresses.h"
#include "rules/kind.h"
#include "schema/hop.h"

static bool destination(const struct object *o, const char *node, struct prefix *ret)
{
    const char *to = object_text(o, "to", node);
    return to && prefix_parse(to, ret) == 0;
}

/* "10.20.0.0/16 with metric 100", " in table 200": the place of a route among others. */
enum { PLACE_TEXT = PREFIX_TEXT + 48 };
static char *place_text(
    const struct prefix *to, uint64_t metric, uint32_t table, char ret_text[PLACE_TEXT])
{
    char text[PREFIX_TEXT], in[24] = "";
    struct prefix net = prefix_network(to);
    if (table != TABLE_MAIN)
        snprintf(in, sizeof(in), " in table %u", table);
    snprintf(ret_text, PLACE_TEXT, "%s with metric %u%s", prefix_format(&net, text),
        (unsigned)metric, in);
    return ret_text;
}

/* --- one destination, two routes --- */

static void rule_route_taken(struct rules *r)
{
    const struct site *site = rules_site(r, r->state);
    const struct take *t;
    for (size_t i = 0; (t = site_take(site, r->o, &i));) {
        const struct take *rival = t->type == TAKE_ROUTE ? rules_rival(r, site, t) : NULL;
        if (!rival)
            continue;
        rule_refuse(r, t->field, ERR_FIELD_CONFLICT,
            what("%s has two routes to %s", r->node, take_text(t)),
            why("the same destination and metric are used by %s%s", TITLE_OF(rival->by),
                SINCE_OF(r, rival->by)),
            rules_show_holder(r, rival->by,
                fix("choose another metric, or list all next hops in one ECMP route")));
    }
}

static bool is_default_route(
    const struct object *o, const char *node, unsigned family, uint64_t metric)
{
    struct prefix to;
    if (o->kind != KIND_ROUTE)
        return addresses_has_default_route(o, node, family, metric);
    return destination(o, node, &to) && to.len == 0 && to.ip.family == family &&
           object_uint(o, "metric", node) == metric &&
           table_number(object_value(o, "table", node)) == TABLE_MAIN;
}

/* Of two objects of one change, the route is refused, or else the later one. */
static void rule_gateway_metric(struct rules *r)
{
    struct static_gateway g;
    for (size_t n = 0; addresses_each_gateway(r->o, r->node, &n, &g);) {
        const struct site *site = rules_site(r, r->state);
        uint32_t metric = addresses_gateway_metric(r->o, r->node);
        for (size_t i = 0; i < site->objects.n; i++) {
            const struct object *o = site->objects.v[i];
            if (o == r->o || !is_default_route(o, r->node, g.ip.family, metric))
                continue;
            const struct subject *other = rules_subject(r, &o->id);
            if (other && (o->kind == KIND_ROUTE || other->op > r->s->op))
                continue;
            rule_refuse(r, what("/spec/%s", g.field), ERR_FIELD_CONFLICT,
                what(
                    "%s has two IPv%u default routes with metric %u", r->node, g.ip.family, metric),
                why("%s has one already, and the kernel allows one per metric", TITLE_OF(o)),
                fix("set gateway_metric of %s: above %u for a fallback, or below it to prefer this "
                    "gateway",
                    TITLE_OF(r->o), metric));
            return;
        }
    }
}

static void rule_route_gateway(struct rules *r)
{
    const struct site *site = rules_site(r, r->state);
    struct prefix to;
    char text[PLACE_TEXT];
    uint64_t metric = object_uint(r->o, "metric", r->node);
    if (!destination(r->o, r->node, &to) || to.len > 0 ||
        table_number(object_value(r->o, "table", r->node)) != TABLE_MAIN)
        return;
    for (size_t i = 0; i < site->objects.n; i++) {
        const struct object *o = site->objects.v[i];
        if (!addresses_has_default_route(o, r->node, to.ip.family, metric))
            continue;
        rule_refuse(r, "/spec/metric", ERR_FIELD_CONFLICT,
            what("%s has two routes to %s", r->node, place_text(&to, metric, TABLE_MAIN, text)),
            why("the gateway of %s creates the same default route", TITLE_OF(o)),
            fix("choose another metric"));
        return;
    }
}

/* --- destination --- */

static void rule_route_to(struct rules *r)
{
    struct prefix to;
    char text[PREFIX_TEXT], right[PREFIX_TEXT];
    if (!destination(r->o, r->node, &to))
        return;
    struct prefix net = prefix_network(&to);
    if (prefix_cmp(&net, &to) == 0)
        return;
    rule_refuse(r, "/spec/to", ERR_FIELD_RANGE,
        what("%s is not a valid route destination", prefix_format(&to, text)),
        why("the address has host bits set beyond the prefix length %u", to.len),
        fix("use %s, or %s/%u for a host route", prefix_format(&net, right),
            ip_format(&to.ip, (char[IP_TEXT]){0}), ip_bits(&to.ip)));
}

/* --- routers --- */

static void rule_route_type(struct rules *r)
{
    const struct value *via = object_value(r->o, "via", r->node);
    const char *type = object_text(r->o, "type", r->node);
    bool unicast = strcmp(type, "unicast") == 0, has_hops = via && via->n > 0;
    if (unicast && !has_hops)
        rule_refuse(r, "/spec/via", ERR_FIELD_MISSING,
            what("%s has no next hop on %s", TITLE_OF(r->o), r->node),
            why("a unicast route requires via"),
            fix("set via, or choose a type that discards packets, such as blackhole"));
    else if (!unicast && has_hops)
        rule_refuse(r, "/spec/via", ERR_FIELD_CONFLICT,
            what("%s has a next hop and the type %s", TITLE_OF(r->o), type),
            why("only a unicast route forwards packets"),
            fix("unset via, or use the type unicast"));
}

static void rule_route_family(struct rules *r)
{
    struct hop hops[HOPS_MAX];
    struct prefix to;
    char ip[IP_TEXT];
    size_t n = hops_of(object_value(r->o, "via", r->node), hops);
    if (!destination(r->o, r->node, &to))
        return;
    for (size_t i = 0; i < n; i++) {
        if (hops[i].ip.family == 0 || hops[i].ip.family == to.ip.family)
            continue;
        rule_refuse(r, "/spec/via", ERR_FIELD_CONFLICT,
            what("%s has an IPv%u destination and an IPv%u next hop on %s", TITLE_OF(r->o),
                to.ip.family, hops[i].ip.family, r->node),
            why("next hop %s is an IPv%u address, but the destination is not",
                ip_format(&hops[i].ip, ip), hops[i].ip.family),
            fix("use an IPv%u next hop; each IP family needs its own route", to.ip.family));
        return;
    }
}

static bool same_hop(const struct hop *a, const struct hop *b)
{
    return ip_cmp(&a->ip, &b->ip) == 0 &&
           (!a->link[0] || !b->link[0] || ifname_same(a->link, b->link));
}

/* An address that an object gives the node; those of others the node knows (kind_route.c). */
static void rule_route_self(struct rules *r)
{
    struct hop hops[HOPS_MAX];
    char ip[IP_TEXT];
    size_t n = hops_of(object_value(r->o, "via", r->node), hops);
    for (size_t i = 0; i < n; i++) {
        const struct take *by = site_taker(
            rules_site(r, r->state), TAKE_ADDRESS, ip_format(&hops[i].ip, ip));
        if (by)
            rule_refuse(r, "/spec/via", ERR_FIELD_CONFLICT,
                what("next hop %s of %s is a local address on %s", ip, TITLE_OF(r->o), r->node),
                why("the address is used by %s", TITLE_OF(by->by)),
                fix("use the router's address as the next hop"));
    }
}

static void rule_route_via(struct rules *r)
{
    const struct value *list = object_value(r->o, "via", r->node);
    struct hop hops[HOPS_MAX];
    char ip[IP_TEXT];
    size_t n = hops_of(list, hops);
    if (value_is(list, VALUE_LIST) && list->n > HOPS_MAX)
        rule_refuse(r, "/spec/via", ERR_LIMIT,
            what("%s has %zu next hops on %s", TITLE_OF(r->o), list->n, r->node),
            why("an ECMP route can have at most %d next hops", HOPS_MAX),
            fix("remove some of the next hops"));
    for (size_t i = 0; i < n; i++) {
        if (hops[i].ip.family == 0 && n > 1) {
            rule_refuse(r, "/spec/via", ERR_FIELD_CONFLICT,
                what("%s has the interface %s among several next hops on %s", TITLE_OF(r->o),
                    hops[i].link, r->node),
                why("an interface route uses exactly one interface"),
                fix("use only %s, or give a next hop on it as ADDRESS%%%s", hops[i].link,
                    hops[i].link));
            return;
        }
        ip_format(&hops[i].ip, ip);
        if (ip_is_link_local(&hops[i].ip) && !hops[i].link[0])
            rule_refuse(r, "/spec/via", ERR_FIELD_MISSING,
                what("next hop %s of %s has no interface on %s", ip, TITLE_OF(r->o), r->node),
                why("a link-local address is ambiguous without an interface"),
                fix("write the next hop as %s%%INTERFACE", ip));
        for (size_t j = 0; j < i; j++) {
            if (!same_hop(&hops[i], &hops[j]))
                continue;
            rule_refuse(r, "/spec/via", ERR_FIELD_CONFLICT,
                what("%s lists next hop %s twice on %s", TITLE_OF(r->o), ip, r->node),
                why("each next hop can appear only once in a route"),
                fix("remove the duplicate; to send more traffic that way, write %s weight 2", ip));
            return;
        }
    }
}

/* --- the kind --- */

static void takes_of_route(struct site *s, const struct object *o)
{
    struct hop hops[HOPS_MAX];
    struct prefix to;
    char key[PLACE_TEXT], name[IFNAME_KEY + 8];
    /* Its name is no interface's: only other routes may not have it. */
    snprintf(name, sizeof(name), "route %s", ifname_key(o->name, (char[IFNAME_KEY]){0}));
    site_add_take(s, o, TAKE_NAME, TAKE_ITSELF, "/name", name);
    if (destination(o, s->node, &to))
        site_add_take(s, o, TAKE_ROUTE, TAKE_ITSELF, "/spec/metric",
            place_text(&to, object_uint(o, "metric", s->node),
                table_number(object_value(o, "table", s->node)), key));
    size_t n = hops_of(object_value(o, "via", s->node), hops);
    for (size_t i = 0; i < n; i++)
        site_add_user(s, o, "via", hops[i].link[0] ? hops[i].link : NULL);
}

/* clang-format off */
static const struct rule rows[] = {
    {"route-taken", RULE_SITE, K(ROUTE), rule_route_taken, .merge = MERGE_ADMISSION,
        .refuses = "… has two routes to … with metric …",
        .why = "the kernel has one route per destination, table and metric; for ECMP, list several next hops "
               "in one route"},
    {"route-gateway", RULE_SITE, K(ROUTE), rule_route_gateway, .merge = MERGE_AUDIT,
        .refuses = "… has two routes to … with metric …",
        .why = "the gateway of an interface creates a default route with its `gateway_metric`"},
    {"gateway-metric", RULE_SITE, K_WITH_GATEWAY, rule_gateway_metric, .merge = MERGE_AUDIT,
        .refuses = "… has two … default routes with metric …",
        .why = "each gateway of a node needs a `gateway_metric` of its own, which decides their order"},
    {"route-type", RULE_SITE, K(ROUTE), rule_route_type, .merge = MERGE_STATE,
        .refuses = "… has no next hop on …\n… has a next hop and the type …",
        .why = "a unicast route has next hops, and the other types have none"},
    {"route-to", RULE_SITE, K(ROUTE), rule_route_to, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… is not a valid route destination",
        .why = "a destination is a network address, without host bits"},
    {"route-family", RULE_SITE, K(ROUTE), rule_route_family, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… has an … destination and an … next hop on …",
        .why = "IPv4 and IPv6 need separate routes"},
    {"route-self", RULE_SITE, K(ROUTE), rule_route_self, .merge = MERGE_AUDIT,
        .refuses = "next hop … of … is a local address on …",
        .why = "a next hop must be another host"},
    {"route-via", RULE_SITE, K(ROUTE), rule_route_via, .merge = MERGE_STATE,
        .refuses = "… has … next hops on …\n"
                   "… lists next hop … twice on …\n"
                   "next hop … of … has no interface on …\n"
                   "… has the interface … among several next hops on …",
        .why = "an ECMP route has a limited number of distinct next hops, each on one interface"},
};
/* clang-format on */

const struct kind_rules rules_of_route = {
    .takes = takes_of_route,
    .rows = RULE_ROWS(rows),
};
