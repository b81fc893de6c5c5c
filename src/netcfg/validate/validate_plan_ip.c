/* validate_plan_ip.c: see validate/validate_plan.h. The conditions are those of fib_check_nh and
 * ip6_validate_gw in Linux 6.1. A conflict counts only if the plan adds one of its two sides. */
#include "netcfg/validate/validate_plan.h"

#include <linux/fib_rules.h>
#include <stdlib.h>
#include <string.h>

#include "base/map.h"
#include "base/mem.h"
#include "intent/kinds/router.h"
#include "netcfg/kinds/router.h"
#include "netcfg/rows/policy.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/vrf.h"
#include "schema/hop.h"

enum { PRIORITY_MAIN = 32766, METRIC_PREFIX6 = 256 };

struct item { /* a row of the state after the plan */
    const void *row;
    const struct kop *added; /* NULL: it is there already */
    struct item *next;       /* under the same key */
};

struct after {
    const struct plan_check *c;
    struct {
        struct item *v;
        size_t n, cap;
    } rows[ROW_KINDS];
    /* prefix → list of struct item. A single address has its full length. */
    struct map locals, broadcasts, subnets, routes, discards;
};

/* --- the state after the plan ----------------------------------------------------------------- */

static bool is_tenant_table(uint32_t table)
{
    return table > ROUTER_TABLE_BASE && table <= ROUTER_TABLE_BASE + ROUTER_NUMBER_MAX;
}

static bool is_judged(const struct plan_check *c, enum row_kind k, const void *row)
{
    const char *link = ((const struct row_head *)row)->link;
    if (k == ROW_ROUTE)
        return !is_tenant_table(((const struct netroute *)row)->table);
    if (k == ROW_ADDR)
        return !netstate_in_vrf(netstate_link(c->desired, link) ? c->desired : c->host, link);
    return k == ROW_RULE || k == ROW_DISCARD;
}

/* gone_links: a set of names; gone_rows: a set of pointers into the host's state. */
static bool collect_planned(struct after *s, struct map *gone_links, struct map *gone_rows)
{
    bool adds = false;
    for (size_t i = 0; i < s->c->plan->n; i++) {
        const struct kop *op = &s->c->plan->v[i];
        if (op->type == KOP_LINK_DELETE || op->type == KOP_LINK_RENAME)
            map_set_str(gone_links, op->link->name, s);
        if (!kop_is_row(op) || !is_judged(s->c, kop_row_kind(op), &op->row))
            continue;
        const void *old = op->type == KOP_ROUTE_ADD && op->route.replaces
                              ? netstate_route_at(s->c->host, &op->route)
                              : rows_find(s->c->host, kop_row_kind(op), &op->row);
        bool collides = op->type == KOP_DISCARD_ADD && !op->discard.replaces;
        if (!collides && !(op->type == KOP_ROUTE_ADD && !op->route.replaces && old != NULL &&
                             ((const struct netroute *)old)->proto != op->route.proto))
            map_set(gone_rows, &old, sizeof(old), s);
        if (kop_adds(op))
            VEC_PUSH(&s->rows[kop_row_kind(op)], ((struct item){&op->row, op, NULL}));
        adds |= kop_adds(op);
    }
    return adds;
}

/* false: the plan adds nothing to judge. */
static bool collect(struct after *s)
{
    static const enum row_kind kinds[] = {ROW_ADDR, ROW_ROUTE, ROW_DISCARD, ROW_RULE};
    struct map gone_links = MAP_INIT, gone_rows = MAP_INIT;
    bool adds = collect_planned(s, &gone_links, &gone_rows);
    for (const enum row_kind *k = kinds; adds && k < kinds + ARRAY_LEN(kinds); k++)
        for (size_t i = 0; i < s->c->host->rows[*k].n; i++) {
            const struct row_head *row = row_at(s->c->host, *k, i);
            if (!map_get(&gone_rows, &row, sizeof(void *)) &&
                !map_get_str(&gone_links, row->link) && is_judged(s->c, *k, row))
                VEC_PUSH(&s->rows[*k], ((struct item){.row = row}));
        }
    map_done(&gone_links);
    map_done(&gone_rows);
    return adds;
}

static struct prefix single(const struct ip *ip)
{
    return (struct prefix){*ip, (uint8_t)ip_bits(ip)};
}

static void index_add(struct map *m, struct prefix key, const struct item *x)
{
    struct item *copy = mem_dup(x, sizeof(*x));
    key = prefix_network(&key);
    copy->next = map_set(m, &key, sizeof(key), copy);
}

static const struct item *index_find(const struct map *m, struct prefix key)
{
    key = prefix_network(&key);
    return map_get(m, &key, sizeof(key));
}

static void items_free(void *p)
{
    for (struct item *x = p, *next; x != NULL; x = next) {
        next = x->next;
        free(x);
    }
}

#define EACH(x, s, kind) \
    for (const struct item *x = (s)->rows[kind].v; x < VEC_END(&(s)->rows[kind]); x++)

static void index_all(struct after *s)
{
    EACH(x, s, ROW_ADDR)
    {
        const struct netaddr *a = x->row;
        struct prefix subnet = netaddr_subnet(a);
        index_add(&s->locals, single(&a->prefix.ip), x);
        if (!a->no_prefix_route)
            index_add(&s->subnets, subnet, x);
        if (subnet.ip.family != 4 || subnet.len > 30)
            continue;
        for (unsigned bit = subnet.len; bit < 32; bit++)
            subnet.ip.b[bit / 8] |= (uint8_t)(0x80 >> bit % 8);
        index_add(&s->broadcasts, single(&subnet.ip), x);
    }
    EACH(x, s, ROW_ROUTE)
    {
        index_add(&s->routes, ((const struct netroute *)x->row)->dst, x);
    }
    EACH(x, s, ROW_DISCARD)
    {
        index_add(&s->discards, ((const struct netdiscard *)x->row)->dst, x);
    }
}

static void conflict(const struct after *s, const struct item *x, const struct item *y,
    const char *what_, const char *why_, const struct fix *fix_)
{
    struct err e;
    err_set(&e, ERR_FIELD_CONFLICT, what_, why_, fix_);
    if (x->added != NULL)
        s->c->refuse(s->c->ctx, &x->added->object, &e);
    if (y->added != NULL)
        s->c->refuse(s->c->ctx, &y->added->object, &e);
}

static const char *link_of(const struct item *x)
{
    return ((const struct row_head *)x->row)->link;
}

/* --- addresses -------------------------------------------------------------------------------- */

/* Of two rows with one local address. */
static bool is_same_to_kernel(const struct netaddr *a, const struct netaddr *b)
{
    const struct prefix x = netaddr_subnet(a), y = netaddr_subnet(b);
    return strcmp(a->link, b->link) == 0 && netaddr_cmp(a, b) != 0 &&
           (a->prefix.ip.family == 6 || (x.len == y.len && prefix_same_subnet(&x, &y)));
}

static void check_address(const struct after *s, const struct item *x)
{
    const struct netaddr *a = x->row;
    char text[PREFIX_TEXT], other[PREFIX_TEXT];
    const struct item *y = index_find(&s->broadcasts, single(&a->prefix.ip));
    if (y != NULL && y->row != a)
        conflict(s, x, y,
            what("%s of %s is a broadcast address on %s", ip_format(&a->prefix.ip, text), a->link,
                s->c->node),
            why("%s has %s", link_of(y),
                prefix_format(&((const struct netaddr *)y->row)->prefix, other)),
            fix("choose another address or prefix length"));
    y = x->added ? index_find(&s->locals, single(&a->prefix.ip)) : NULL;
    for (; y != NULL; y = y->next)
        if (y->row != a && is_same_to_kernel(a, y->row))
            conflict(s, x, y,
                what("%s on %s would have %s twice", a->link, s->c->node,
                    ip_format(&a->prefix.ip, text)),
                why("the two differ only in their prefix length or peer"),
                fix("list the address once; if the host has configured it, write it in the same "
                    "way"));
}

/* --- next hops -------------------------------------------------------------------------------- */

static void refuse_hop(const struct after *s, const struct item *route, const struct item *other,
    const struct nethop *h, const char *why_, const struct fix *fix_)
{
    char via[IP_TEXT];
    conflict(s, route, other,
        what("the kernel of %s would not accept %s as a next hop on %s", s->c->node,
            ip_format(&h->via, via), h->link),
        why_, fix_);
}

/* IPv4 takes an own address for "on the link", unless the route says onlink. */
static void check_hop_address(
    const struct after *s, const struct item *route, const struct nethop *h)
{
    const struct item *x = index_find(&s->locals, single(&h->via));
    for (; x != NULL && (h->via.family == 6 || h->onlink); x = x->next)
        if (h->via.family == 4 || !ip_is_link_local(&h->via) || strcmp(link_of(x), h->link) == 0)
            refuse_hop(s, route, x, h, why("it is the node's own address on %s", link_of(x)),
                fix("correct the next hop, or the address of %s", link_of(x)));
    for (x = index_find(&s->broadcasts, single(&h->via)); x != NULL; x = x->next)
        if (h->onlink || strcmp(link_of(x), h->link) == 0)
            refuse_hop(s, route, x, h, why("it is the broadcast address of %s", link_of(x)),
                fix("correct the next hop, or the prefix length of %s", link_of(x)));
}

/* The kernel looks a next hop up without source address or mark. */
static bool rule_matches(const struct netrule *r, const struct nethop *h)
{
    bool selected = r->from.len == 0 && (r->to.len == 0 || prefix_contains(&r->to, &h->via)) &&
                    (!r->iif[0] || (h->via.family == 4 && strcmp(r->iif, "lo") == 0)) &&
                    (!r->oif[0] || strcmp(r->oif, h->link) == 0) && (r->mark & r->mask) == 0;
    return r->family == h->via.family && !r->has_more && selected != r->invert;
}

static void check_hop_rules(const struct after *s, const struct item *route, const struct nethop *h)
{
    const struct item *first = NULL;
    uint32_t priority = PRIORITY_MAIN;
    EACH(x, s, ROW_RULE)
    {
        const struct netrule *r = x->row;
        bool decides = r->action == FR_ACT_TO_TBL ? r->table == TABLE_MAIN && r->suppress <= 1
                                                  : discard_type_text(r->action) != NULL;
        if (decides && r->priority < priority && rule_matches(r, h)) {
            first = r->action == FR_ACT_TO_TBL ? NULL : x;
            priority = r->priority;
        }
    }
    if (first != NULL)
        refuse_hop(s, route, first, h,
            why("the rule with priority %u discards packets to it", priority),
            fix("narrow the rule, or precede it with one that looks the next hop up in the main "
                "table"));
}

static bool has_link(const struct item *x, const char *link)
{
    while (x != NULL && strcmp(link_of(x), link) != 0)
        x = x->next;
    return x != NULL;
}

/* An IPv6 next hop must not itself be routed elsewhere. */
static void check_hop_routes(
    const struct after *s, const struct item *route, const struct nethop *h)
{
    const struct item *found = NULL;
    char text[PREFIX_TEXT];
    for (struct prefix p = single(&h->via); p.len > 0 && found == NULL; p.len--) {
        bool is_subnet = has_link(index_find(&s->subnets, p), h->link);
        uint64_t below = is_subnet ? METRIC_PREFIX6 : UINT64_MAX;
        for (const struct item *x = index_find(&s->routes, p); x != NULL; x = x->next) {
            const struct netroute *r = x->row;
            if (r != route->row && r->table == TABLE_MAIN && r->metric < below && r->via.family &&
                strcmp(r->link, h->link) == 0)
                found = x;
        }
        if (found != NULL)
            refuse_hop(s, route, found, h,
                why("the route to %s sends packets for it to a gateway",
                    prefix_format(&((const struct netroute *)found->row)->dst, text)),
                fix("narrow that route, or choose another next hop"));
        if (is_subnet)
            return;
    }
}

/* The best route to an IPv6 next hop with onlink must be the default route, or use its link. */
static void check_hop_onlink(
    const struct after *s, const struct item *route, const struct nethop *h)
{
    const struct item *found = NULL, *x;
    for (struct prefix p = single(&h->via); p.len > 0 && found == NULL; p.len--) {
        found = index_find(&s->subnets, p);
        if (has_link(found, h->link))
            return;
        for (x = index_find(&s->routes, p); x != NULL; x = x->next) {
            if (x->row == route->row || ((const struct netroute *)x->row)->table != TABLE_MAIN)
                continue;
            if (strcmp(link_of(x), h->link) == 0)
                return;
            found = x;
        }
        for (x = index_find(&s->discards, p); x != NULL && found == NULL; x = x->next)
            if (((const struct netdiscard *)x->row)->table == TABLE_MAIN)
                found = x;
    }
    if (found != NULL)
        refuse_hop(s, route, found, h,
            link_of(found)[0] ? why("the node routes it through %s", link_of(found))
                              : "a route discards packets to it",
            fix("choose another next hop, or give %s an address in its subnet", h->link));
}

static void check_hops(const struct after *s, const struct item *x)
{
    const struct netroute *r = x->row;
    for (size_t i = 0; (x->added != NULL || r->proto == NET_PROTO) && !r->nexthop && i <= r->more_n;
         i++) {
        const struct nethop h = netroute_hop(r, i);
        if (h.via.family == 0)
            continue;
        check_hop_address(s, x, &h);
        if (h.onlink && h.via.family == 6 && !ip_is_link_local(&h.via) && r->proto == NET_PROTO)
            check_hop_onlink(s, x, &h);
        if (h.onlink || (h.via.family == 6 && ip_is_link_local(&h.via)))
            continue;
        check_hop_rules(s, x, &h);
        if (h.via.family == 6)
            check_hop_routes(s, x, &h);
    }
}

/* --- two routes in one place ------------------------------------------------------------------ */

bool added_route_place(const struct kop *op, struct netroute *ret)
{
    const struct netdiscard *x = &op->discard;
    if (op->type == KOP_ROUTE_ADD)
        *ret = op->route;
    else if (op->type == KOP_DISCARD_ADD)
        *ret = (struct netroute){.dst = x->dst,
            .table = x->table,
            .metric = x->metric,
            .proto = x->proto,
            .replaces = x->replaces};
    else
        return false;
    ret->owner = op->object;
    return ret->proto == NET_PROTO && !ret->replaces && !is_tenant_table(ret->table);
}

void refuse_taken_place(const struct plan_check *c, const struct netroute *place, const char *other)
{
    char dst[PREFIX_TEXT];
    struct err e;
    err_set(&e, ERR_IN_USE,
        what("%s already has a route to %s with metric %u", c->node,
            prefix_format(&place->dst, dst), place->metric),
        why("the kernel has a route %s, and accepts no second one", other),
        fix("choose another metric, or delete the other route"));
    c->refuse(c->ctx, &place->owner, &e);
}

static void check_place(const struct after *s, const struct kop *op)
{
    struct netroute place;
    const struct item *x;
    if (!added_route_place(op, &place))
        return;
    for (x = index_find(&s->routes, place.dst); x != NULL; x = x->next) {
        const struct netroute *other = x->row; /* the plan makes room among kar's own */
        if (x->added != op && (x->added || other->proto != NET_PROTO) &&
            netroute_same_place(other, &place))
            refuse_taken_place(s->c, &place, what("over %s", link_of(x)));
    }
    for (x = index_find(&s->discards, place.dst); x != NULL; x = x->next) {
        const struct netdiscard *other = x->row;
        if (x->added != op && other->table == place.table && other->metric == place.metric)
            refuse_taken_place(
                s->c, &place, what("of the type %s", discard_type_text(other->type)));
    }
    x = index_find(&s->subnets, place.dst);
    if (x != NULL && place.dst.ip.family == 6 && place.table == TABLE_MAIN &&
        place.metric == METRIC_PREFIX6)
        refuse_taken_place(s->c, &place, what("for the address of %s", link_of(x)));
}

void validate_plan_ip(const struct plan_check *c)
{
    struct after s = {.c = c};
    struct map *indexes[] = {&s.locals, &s.broadcasts, &s.subnets, &s.routes, &s.discards};
    if (!collect(&s))
        return;
    index_all(&s);
    EACH(x, &s, ROW_ADDR)
    {
        check_address(&s, x);
    }
    EACH(x, &s, ROW_ROUTE)
    {
        check_hops(&s, x);
    }
    for (size_t i = 0; i < c->plan->n; i++)
        check_place(&s, &c->plan->v[i]);
    for (size_t i = 0; i < ARRAY_LEN(indexes); i++)
        map_done_with(indexes[i], items_free);
    for (enum row_kind k = 0; k < ROW_KINDS; k++)
        free(s.rows[k].v);
}
