/* routing.c: see host/routing.h. */
#include "netcfg/host/routing.h"

#include <linux/fib_rules.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/rows/policy.h"
#include "netcfg/rows/row.h"
#include "schema/action.h"
#include "schema/hop.h"

enum {
    SPECIFIC_LENGTH_MIN = 8, /* VPNs split the default route into shorter ones, down to fc00::/7 */
    MAIN_PRIORITY = 32766,
    CONNECTED_METRIC6 = 256,
};

void routing_add_rule(struct routing *r, const struct netrule *rule)
{
    VEC_PUSH(&r->rules, *rule);
    size_t at = r->rules.n - 1;
    for (; at > 0 && r->rules.v[at - 1].priority > rule->priority; at--)
        r->rules.v[at] = r->rules.v[at - 1];
    r->rules.v[at] = *rule;
}

static int by_order(const void *x, const void *y)
{
    const struct netrule *a = x, *b = y;
    return a->priority != b->priority ? CMP(a->priority, b->priority) : CMP(a->order, b->order);
}

void routing_init(struct routing *r, const struct netstate *s)
{
    *r = (struct routing){0};
    for (size_t i = 0; i < s->rules.n; i++)
        VEC_PUSH(&r->rules, s->rules.v[i]);
    if (r->rules.n > 1)
        qsort(r->rules.v, r->rules.n, sizeof(*r->rules.v), by_order);
    for (uint8_t family = 4; family <= 6; family += 2)
        routing_add_rule(r, &(struct netrule){.family = family,
                                .priority = MAIN_PRIORITY,
                                .action = FR_ACT_TO_TBL,
                                .table = TABLE_MAIN});
}

void routing_done(struct routing *r)
{
    free(r->routes.v);
    free(r->rules.v);
}

/* --- rules ------------------------------------------------------------------------------------ */

/* Which of the packets to an address a rule applies to. */
enum match {
    MATCH_NONE,
    MATCH_SOME,    /* those with a certain source or mark, for example */
    MATCH_REPLIES, /* all from the host itself, or all from the outside */
    MATCH_ALL,     /* all without a mark */
};

static bool has_default_route(const struct routing *r, const char *link)
{
    for (const struct listed_route *x = r->routes.v; x < VEC_END(&r->routes); x++)
        if (x->dst.len == 0 && x->table == TABLE_MAIN && strcmp(x->link, link) == 0)
            return true;
    return false;
}

static enum match match_of(
    const struct routing *r, const struct netrule *x, const struct ip *gateway, const struct ip *to)
{
    const bool has_destination = x->to.len == 0 || prefix_contains(&x->to, to);
    const bool needs_mark = (x->mark & x->mask) != 0;
    const bool is_narrow = x->from.len > 0 || x->oif[0] || x->has_more;
    const bool is_from_gateway = x->from.len > 0 && prefix_contains(&x->from, gateway) &&
                                 !x->oif[0] && !x->iif[0] && !x->has_more;
    if (x->family != to->family)
        return MATCH_NONE;
    if (x->invert && (!has_destination || needs_mark))
        return MATCH_ALL;
    if (x->invert)
        return is_narrow || x->iif[0] ? MATCH_REPLIES : MATCH_NONE;
    if (!has_destination)
        return MATCH_NONE;
    if (needs_mark || is_narrow)
        return is_from_gateway && !needs_mark ? MATCH_REPLIES : MATCH_SOME;
    if (x->iif[0])
        return strcmp(x->iif, "lo") == 0 || has_default_route(r, x->iif) ? MATCH_REPLIES
                                                                         : MATCH_SOME;
    return MATCH_ALL;
}

/* --- tables ----------------------------------------------------------------------------------- */

struct search {
    const struct routing *routing;
    struct listed_route subnet;
    struct ip gateway; /* the source of the host's answers */
    struct route_conflict worst;
};

static bool is_preferred(const struct listed_route *x, const struct listed_route *other)
{
    return other == NULL || x->dst.len > other->dst.len ||
           (x->dst.len == other->dst.len && x->metric < other->metric);
}

/* What the rule finds among the routes through the subnet's link, or among all others. */
static const struct listed_route *lookup(
    const struct search *s, const struct netrule *rule, const struct ip *to, bool through_link)
{
    const struct routing *r = s->routing;
    const struct listed_route *best = through_link && rule->table == TABLE_MAIN ? &s->subnet : NULL;
    for (const struct listed_route *x = r->routes.v; x < VEC_END(&r->routes); x++)
        if (x->table == rule->table && prefix_contains(&x->dst, to) && is_preferred(x, best) &&
            (x->link[0] && strcmp(x->link, s->subnet.link) == 0) == through_link &&
            (!x->is_selective || x->dst.len >= SPECIFIC_LENGTH_MIN))
            best = x;
    return best != NULL && best->type != RTN_THROW && best->dst.len >= rule->suppress ? best : NULL;
}

/* `wins`: the route is used although the subnet has its own. */
static enum route_conflict_type conflict_with(
    const struct search *s, const struct listed_route *x, enum match m, bool wins)
{
    const bool reaches = x->type == RTN_UNICAST;
    if (x->proto == RTPROT_KERNEL && x->table == TABLE_MAIN && x->via.family == 0)
        return ROUTE_CONFLICT_CONNECTED;
    if (x->dst.len >= s->subnet.dst.len && (wins || reaches))
        return ROUTE_CONFLICT_OVERLAP;
    if (wins && m >= MATCH_REPLIES)
        return ROUTE_CONFLICT_DIVERTED;
    return reaches && x->dst.len >= SPECIFIC_LENGTH_MIN ? ROUTE_CONFLICT_COVERED
                                                        : ROUTE_CONFLICT_NONE;
}

static void note(struct search *s, struct route_conflict c)
{
    if (c.type > s->worst.type)
        s->worst = c;
}

/* Follows the lookups with and without the subnet's route. The second never ends earlier. */
static void follow(struct search *s, const struct ip *to)
{
    const struct routing *r = s->routing;
    bool is_delivered = false, has_ended = !prefix_contains(&s->subnet.dst, to);
    for (const struct netrule *x = r->rules.v; x < VEC_END(&r->rules) && !has_ended; x++) {
        const enum match m = match_of(r, x, &s->gateway, to);
        if (m >= MATCH_REPLIES && discard_type_text(x->action) != NULL) {
            if (!is_delivered)
                note(s, (struct route_conflict){ROUTE_CONFLICT_DIVERTED, x, NULL});
            has_ended = m == MATCH_ALL;
        }
        if (m == MATCH_NONE || x->action != FR_ACT_TO_TBL || x->table == TABLE_LOCAL)
            continue;
        const struct listed_route *own = lookup(s, x, to, true), *other = lookup(s, x, to, false);
        const bool own_wins = own != NULL && is_preferred(own, other);
        if (other != NULL)
            note(s, (struct route_conflict){
                        conflict_with(s, other, m, !is_delivered && !own_wins), x, other});
        is_delivered |= own_wins && m == MATCH_ALL;
        has_ended = other != NULL && m == MATCH_ALL;
    }
}

static struct ip address_after(const struct prefix *p)
{
    struct ip ip = prefix_network(p).ip;
    unsigned carry = 0x80U >> (p->len + 7) % 8;
    for (int i = (p->len + 7) / 8 - 1; i >= 0; i--) {
        carry += ip.b[i];
        ip.b[i] = (uint8_t)carry;
        carry >>= 8;
    }
    return ip;
}

/* The result of a lookup changes only where a prefix begins or ends. */
static void follow_edges(struct search *s, const struct prefix *p)
{
    if (p->len <= s->subnet.dst.len)
        return;
    const struct ip next = address_after(p);
    follow(s, &p->ip);
    follow(s, &next);
}

struct route_conflict route_conflict_find(
    const struct routing *r, const struct prefix *subnet, const char *link)
{
    struct search s = {r,
        {.dst = prefix_network(subnet), .metric = subnet->ip.family == 6 ? CONNECTED_METRIC6 : 0}};
    s.gateway = s.subnet.dst.ip;
    s.gateway.b[ip_bits(&s.gateway) / 8 - 1] |= 1;
    memcpy(s.subnet.link, link, strnlen(link, IFNAME_BYTES - 1));
    follow(&s, &s.subnet.dst.ip);
    for (size_t i = 0; i < r->routes.n && s.worst.type != ROUTE_CONFLICT_OVERLAP; i++)
        if (strcmp(r->routes.v[i].link, link) != 0 || !link[0])
            follow_edges(&s, &r->routes.v[i].dst);
    for (size_t i = 0; i < r->rules.n; i++)
        follow_edges(&s, &r->rules.v[i].to);
    return s.worst;
}

bool routing_has_subnet(const struct routing *r, const struct prefix *subnet, const char *link)
{
    for (const struct listed_route *x = r->routes.v; x < VEC_END(&r->routes); x++)
        if (x->table == TABLE_MAIN && prefix_same_subnet(&x->dst, subnet) &&
            strcmp(x->link, link) == 0)
            return true;
    return false;
}

/* --- messages --------------------------------------------------------------------------------- */

/* As `ip route delete` takes it. */
static const char *route_text(const struct listed_route *x, char text[KOP_TEXT])
{
    const char *discards = discard_type_text(x->type);
    text[0] = '\0';
    if (discards != NULL)
        kop_text_add(text, "%s ", discards);
    kop_text_add(text, "%s", prefix_format(&x->dst, (char[PREFIX_TEXT]){0}));
    if (x->via.family == x->dst.ip.family)
        kop_text_add(text, " via %s", ip_format(&x->via, (char[IP_TEXT]){0}));
    if (x->link[0] && discards == NULL)
        kop_text_add(text, " dev %s", x->link);
    if (x->table != TABLE_MAIN)
        kop_text_add(text, " table %u", x->table);
    return text;
}

static struct value *add_rule(
    const char *name, const char *node, const struct prefix *to, uint32_t priority)
{
    struct value *action = action_document(
        "subnet-first", "create", KIND_RULE, what("%s-ipv%u", name, to->ip.family), node);
    action_field(action, "to", value_text(prefix_format(to, (char[PREFIX_TEXT]){0})));
    return action_field(action, "priority", value_int(priority));
}

void route_conflict_explain(const struct route_conflict *c, const struct prefix *subnet,
    const char *owner, const char *name, const char *node, struct err *ret)
{
    char net[PREFIX_TEXT], route[KOP_TEXT], rule[KOP_TEXT] = "";
    const struct prefix network = prefix_network(subnet);
    const bool is_specific = c->route != NULL && c->route->dst.len >= SPECIFIC_LENGTH_MIN;
    prefix_format(&network, net);
    netrule_format(c->rule, rule);
    if (c->route != NULL)
        route_text(c->route, route);
    if (is_specific)
        err_set(ret, ERR_ADDRESS_TAKEN,
            what("subnet %s of %s overlaps a route of %s", net, owner, node),
            why("%s has the route %s, and can reach an address through only one of the two", node,
                route),
            fix("use another subnet, or remove the route and its source: ip route delete %s",
                route));
    else
        err_set(ret, ERR_ADDRESS_TAKEN,
            what("%s sends the packets for subnet %s of %s elsewhere", node, net, owner),
            why("%s comes before the main table%s%s", rule,
                c->route != NULL ? ", and finds the route " : "", c->route != NULL ? route : ""),
            c->rule->priority > 1
                ? offer(fix("add a policy rule that looks the subnet up in the main table first"),
                      add_rule(name, node, &network, c->rule->priority - 1))
                : fix("give that rule a priority above 1"));
}
