/* subnets.c: see draft/checks/subnets.h. */
#include "agent/draft/checks/subnets.h"

#include "agent/draft/checks/checks.h"
#include <stdlib.h>
#include <string.h>

#include "api/method.h"
#include "base/mem.h"
#include "intent/kinds/pools.h"
#include "intent/kinds/router.h"
#include "intent/words.h"
#include "schema/hop.h"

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

/* The most specific route that loses destinations to this subnet, except for default routes. */
static const struct netroute *shadowed_route(const struct netstate *host, const struct subnet *s)
{
    enum { LENGTH_MIN = 7 }; /* VPNs split the default route into shorter ones */
    const struct netroute *best = NULL;
    for (const struct netroute *r = host->routes.v; r < VEC_END(&host->routes); r++)
        if (r->table == TABLE_MAIN && r->dst.len >= (best ? best->dst.len + 1 : LENGTH_MIN) &&
            r->dst.len <= s->net.len && prefix_contains(&r->dst, &s->net.ip) &&
            strcmp(r->link, s->address->link) != 0)
            best = r;
    return best;
}

/* An operator who chooses a part of a routed network knows whether it is in use; kar does not. */
static void shadowed_routes_find(const char *node, const struct draft *d,
    const struct netstate *host, const struct subnets *l, struct errs *ret)
{
    char net[PREFIX_TEXT], dst[PREFIX_TEXT];
    for (const struct subnet *s = l->v; s < VEC_END(l) && ret->n < OVERLAPS_MAX; s++) {
        const struct object *o = s->relevant ? intent_get(d->after, &s->address->owner) : NULL;
        const struct netroute *r = o && subnet_is_auto(o) ? shadowed_route(host, s) : NULL;
        if (r)
            err_set(errs_add(ret), ERR_ADDRESS_TAKEN,
                what("subnet %s of %s hides a route of %s", prefix_format(&s->net, net),
                    TITLE_OF(o), node),
                why("%s routes %s through %s, and will no longer reach hosts of this subnet there",
                    node, prefix_format(&r->dst, dst), r->link),
                fix("if such hosts exist, give the %s another subnet, and set the cluster's "
                    "subnet_pool to an unused network",
                    schema_kinds[o->kind].name));
    }
}

/* Adds a warning to the notes of d->node for each overlap that the plan creates, also of an
 * automatic subnet with a route. It needs no consent. `host` is the state of all links, also where
 * the plan covers only some. */
void subnets_warn(struct agent *a, struct draft *d, struct draft_plan *p)
{
    struct effects x = {MAP_INIT, MAP_INIT, MAP_INIT};
    struct subnets l = {0};
    struct errs found = {0};
    effects_of(d, p->plan, p->host, &x);
    for (size_t i = 0; i < p->plan->n; i++)
        if (p->plan->v[i].type == KOP_ADDR_ADD && !is_tenants(d, &p->plan->v[i].addr))
            subnet_add(&l, p->host, &p->plan->v[i].addr, is_new(&p->plan->v[i].addr, p->host, &x));
    shadowed_routes_find(a->node, d, p->host, &l, &found);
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
