/* subnets.c: see draft/checks/subnets.h. */
#include "agent/draft/checks/subnets.h"

#include "agent/draft/checks/checks.h"
#include <stdlib.h>
#include <string.h>

#include "agent/health/routed_subnets.h"
#include "api/method.h"
#include "base/mem.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/router.h"
#include "intent/words.h"
#include "schema/action.h"

enum { OVERLAPS_MAX = 5 }; /* reported at once */

struct subnet {
    struct prefix net;
    const struct netaddr *address;
    bool relevant; /* an overlap is reported only if one of the two is */
};

struct subnets {
    struct subnet *v;
    size_t n, cap;
};

/* A VRF has its own routing table. */
static bool routes_in_main_table(const struct netstate *host, const char *name)
{
    const struct netif *l = netstate_link(host, name);
    const struct netif *master = l ? netstate_link(host, netif_name(l, NA_MASTER)) : NULL;
    return !l || (!l->loopback && !(master && (master->kind == LINK_VRF ||
                                                  strcmp(master->kind_text, "vrf") == 0)));
}

/* Such a link has no routes. One of kar's is about to be brought up. */
static bool is_down(const struct netstate *host, const char *name)
{
    const struct netif *l = netstate_link(host, name);
    return l && !l->ours && !netif_uint(l, NA_UP);
}

static void subnet_add(
    struct subnets *l, const struct netstate *host, const struct netaddr *a, bool relevant)
{
    struct prefix p = netaddr_subnet(a);
    if (p.len < ip_bits(&p.ip) && !ip_is_link_local(&p.ip) && routes_in_main_table(host, a->link))
        VEC_PUSH(l, ((struct subnet){prefix_network(&p), a, relevant}));
}

static int subnet_cmp(const void *a, const void *b)
{
    const struct subnet *x = a, *y = b;
    int c = ip_cmp(&x->net.ip, &y->net.ip);
    c = c ? c : (int)x->net.len - (int)y->net.len;
    return c ? c : netaddr_cmp(x->address, y->address);
}

/* `inner` is the same subnet as `outer`, or a part of it. */
static void describe(
    const char *node, const struct subnet *outer, const struct subnet *inner, struct err *ret)
{
    char net[PREFIX_TEXT], first[PREFIX_TEXT], second[PREFIX_TEXT];
    const char *a = outer->address->link, *b = inner->address->link;
    err_set(ret, ERR_ADDRESS_TAKEN,
        what("subnet %s is on both %s and %s of %s", prefix_format(&inner->net, net), a, b, node),
        why("%s has %s and %s has %s; Linux routes the subnet through only one of them, so hosts "
            "behind the other get no replies",
            a, prefix_format(&outer->address->prefix, first), b,
            prefix_format(&inner->address->prefix, second)),
        fix("use another subnet on one of the interfaces, or remove the node's address from one"));
}

/* After sorting, the subnets within one follow it directly. Frees the list. */
static void overlaps_find(const char *node, struct subnets *l, struct errs *ret)
{
    if (l->n > 1)
        qsort(l->v, l->n, sizeof(*l->v), subnet_cmp);
    for (size_t i = 0; i < l->n; i++) {
        const struct subnet *outer = &l->v[i];
        for (const struct subnet *s = outer + 1;
             s < VEC_END(l) && ret->n < OVERLAPS_MAX && prefix_contains(&outer->net, &s->net.ip);
             s++) {
            if (!(outer->relevant || s->relevant) ||
                strcmp(outer->address->link, s->address->link) == 0)
                continue;
            struct err e;
            size_t known = 0;
            describe(node, outer, s, &e);
            while (known < ret->n && strcmp(ret->v[known].what, e.what) != 0)
                known++;
            if (known == ret->n)
                *errs_add(ret) = e;
        }
    }
    free(l->v);
}

/* --- a change --------------------------------------------------------------------------------- */

struct effects {
    struct map changed; /* object ids */
    struct map left;    /* names of links that are deleted or renamed */
    struct map removed; /* addresses, by their place in the host's state */
};

static void effects_of(const struct draft *d, const struct plan *plan, const struct netstate *host,
    struct effects *ret)
{
    for (size_t i = 0; i < d->change->ops_n; i++)
        map_set(&ret->changed, d->change->ops[i].object->id.b, ID_BYTES, ret);
    for (size_t i = 0; i < plan->n; i++) {
        const struct kop *op = &plan->v[i];
        const struct netaddr *a = op->type == KOP_ADDR_DELETE ? netstate_addr(host, &op->addr)
                                                              : NULL;
        size_t place = a ? (size_t)(a - host->addrs.v) : 0;
        if (a)
            map_set(&ret->removed, &place, sizeof(place), ret);
        if (op->type == KOP_LINK_DELETE || op->type == KOP_LINK_RENAME)
            map_set_str(&ret->left, op->link->name, ret);
    }
}

static bool host_has(const struct netstate *host, const struct netaddr *a)
{
    for (size_t i = 0; i < host->addrs.n; i++)
        if (prefix_cmp(&host->addrs.v[i].prefix, &a->prefix) == 0)
            return true;
    return false;
}

/* An address that the host has already only moves, as it does with an uplink, or is restored on a
 * link that was down or is recreated. The route of an IPv6 address then goes behind the others of
 * its subnet, like that of a new one. */
static bool is_new(const struct netaddr *a, const struct netstate *host, const struct effects *x)
{
    if (!map_get(&x->changed, a->owner.b, ID_BYTES))
        return a->prefix.ip.family == 6 && (a->home[0] || (!a->replaces && host_has(host, a)));
    for (size_t i = 0; a->prefix.ip.family == 4 && i < host->addrs.n; i++)
        if (prefix_cmp(&host->addrs.v[i].prefix, &a->prefix) == 0 &&
            (map_get(&x->removed, &i, sizeof(i)) || map_get_str(&x->left, host->addrs.v[i].link)))
            return false;
    return true;
}

/* Its link may not be in the VRF yet. */
static bool is_tenants(const struct draft *d, const struct netaddr *a)
{
    const struct object *o = intent_get(d->after, &a->owner);
    return o && (o->kind == KIND_ROUTER || overlay_is_routed(o));
}

/* The routes and rules that the plan leaves. Those that it adds to the subnet are reported later.
 */
static void routing_apply(struct routing *r, const struct plan *plan)
{
    for (const struct kop *op = plan->v; op < VEC_END(plan); op++) {
        size_t n = 0;
        if (op->type == KOP_RULE_ADD)
            routing_add_rule(r, &op->rule);
        if (op->type != KOP_ROUTE_DELETE)
            continue;
        for (const struct listed_route *x = r->routes.v; x < VEC_END(&r->routes); x++)
            if (prefix_cmp(&x->dst, &op->route.dst) != 0 || x->table != op->route.table ||
                x->metric != op->route.metric)
                r->routes.v[n++] = *x;
        r->routes.n = n;
    }
}

/* Whether the operation gives the host its first address in the subnet of a switch or overlay. */
static bool adds_subnet(const struct draft *d, const struct netstate *host, const struct kop *op)
{
    const struct object *o = op->type == KOP_ADDR_ADD ? intent_get(d->after, &op->addr.owner)
                                                      : NULL;
    struct prefix subnet;
    if (!o || !(o->kind == KIND_OVERLAY ? !overlay_is_routed(o) : switch_has_subnet(o)) ||
        !overlay_subnet(o, op->addr.prefix.ip.family, &subnet) ||
        !prefix_same_subnet(&subnet, &op->addr.prefix))
        return false;
    for (const struct netaddr *x = host->addrs.v; x < VEC_END(&host->addrs); x++)
        if (prefix_same_subnet(&x->prefix, &subnet) && routes_in_main_table(host, x->link))
            return false;
    return true;
}

static void refuse_routed(
    const struct agent *a, struct draft *d, const struct routing *r, const struct netaddr *address)
{
    const struct route_conflict c = route_conflict_find(r, &address->prefix, address->link);
    for (size_t i = 0; c.type >= ROUTE_CONFLICT_COVERED && i < d->change->ops_n; i++) {
        const struct object *o = d->change->ops[i].object;
        if (!ID_EQ(&o->id, &address->owner))
            continue;
        struct err *e = errs_add(&d->errs);
        route_conflict_explain(&c, &address->prefix, TITLE_OF(o), o->name, a->node, e);
        if (c.type == ROUTE_CONFLICT_COVERED)
            e->fix = *offer(fix("use another subnet, or force the change if no machine behind that "
                                "route has an address in this one"),
                action_repeat("force"));
        if (d->doc_of_op)
            err_at(e, "/docs/%zu/spec/subnet", d->doc_of_op[i]);
    }
}

/* Refuses a new subnet that the host routes elsewhere, unless the change is forced. */
void routed_subnets_check(struct agent *a, struct draft *d, struct draft_plan *p)
{
    struct {
        struct prefix *v;
        size_t n, cap;
    } subnets = {0};
    struct routing r;
    for (size_t i = 0; !d->forced && i < p->plan->n; i++)
        if (adds_subnet(d, p->host, &p->plan->v[i]))
            VEC_PUSH(&subnets, prefix_network(&p->plan->v[i].addr.prefix));
    if (subnets.n == 0)
        return;
    (void)routing_read(a, p->host, subnets.v, subnets.n, &r); /* a part of them is of use too */
    routing_apply(&r, p->plan);
    for (size_t i = 0; i < p->plan->n && d->errs.n < OVERLAPS_MAX; i++)
        if (adds_subnet(d, p->host, &p->plan->v[i]))
            refuse_routed(a, d, &r, &p->plan->v[i].addr);
    routing_done(&r);
    free(subnets.v);
}

/* Adds a warning to the notes of d->node for each overlap that the plan creates. It needs no
 * consent. `host` is the state of all links, also where the plan covers only some. */
void subnets_warn(struct agent *a, struct draft *d, struct draft_plan *p)
{
    struct effects x = {MAP_INIT, MAP_INIT, MAP_INIT};
    struct subnets l = {0};
    struct errs found = {0};
    effects_of(d, p->plan, p->host, &x);
    for (size_t i = 0; i < p->plan->n; i++)
        if (p->plan->v[i].type == KOP_ADDR_ADD && !is_tenants(d, &p->plan->v[i].addr))
            subnet_add(&l, p->host, &p->plan->v[i].addr, is_new(&p->plan->v[i].addr, p->host, &x));
    for (size_t i = 0; l.n > 0 && i < p->host->addrs.n; i++) {
        const struct netaddr *kept = &p->host->addrs.v[i];
        if (!map_get(&x.removed, &i, sizeof(i)) && !map_get_str(&x.left, kept->link) &&
            !is_down(p->host, kept->link))
            subnet_add(&l, p->host, kept, false);
    }
    overlaps_find(a->node, &l, &found);
    for (size_t i = 0; i < found.n; i++) {
        struct value *notes = value_get(d->node, "notes"), *note = err_to_value(&found.v[i]);
        value_set_bool(note, "warning", true);
        value_add(notes ? notes : value_set(d->node, "notes", value_list()), note);
    }
    errs_done(&found);
    map_done(&x.changed);
    map_done(&x.left);
    map_done(&x.removed);
}

/* --- doctor ----------------------------------------------------------------------------------- */

void subnets_doctor(const struct agent *a, const struct netstate *host, struct checks *ret)
{
    struct subnets l = {0};
    struct errs found = {0};
    for (size_t i = 0; i < host->addrs.n; i++) {
        const struct netaddr *x = &host->addrs.v[i];
        const struct netif *link = netstate_link(host, x->link);
        if (!is_down(host, x->link))
            subnet_add(&l, host, x, netaddr_is_ours(x) || (link && link->ours));
    }
    overlaps_find(a->node, &l, &found);
    for (size_t i = 0; i < found.n; i++)
        checks_add(ret, "subnets", CHECK_WARN, found.v[i].what, found.v[i].why, &found.v[i].fix);
    errs_done(&found);
}
