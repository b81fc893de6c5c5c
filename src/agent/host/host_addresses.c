/* host_addresses.c: see host/host_addresses.h. An address is listed as a host prefix; one of an
 * underlay interface also as its whole subnet. */
#include "agent/host/host_addresses.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/rollback/rollback.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/ends.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/router_exit.h"
#include "intent/words.h"
#include "schema/action.h"

enum {
    HOST_ADDRESSES_MAX = 256,
    SUBNET_LENGTH_MIN = 8, /* a shorter route is a part of a default route, as VPNs add them */
};

struct host_addresses {
    size_t excess[2]; /* prefixes beyond the limit, by index in `lists`, when it was read last */
};

static const struct value *published(const struct agent *a, const char *field)
{
    const struct object *o = intent_node(intent_in_effect(a), ID_TEXT(&a->identity.self));
    return o ? value_get(o->spec, field) : NULL;
}

static bool has_router(const struct intent *in)
{
    return in && intent_each(in, KIND_ROUTER, &(size_t){0});
}

static bool has_nat_beside_other_nodes(const struct intent *in)
{
    const struct object *o;
    size_t nodes = 0;
    if (!in || !intent_each(in, KIND_NODE, &nodes) || !intent_each(in, KIND_NODE, &nodes))
        return false;
    for (size_t i = 0; (o = intent_each(in, KIND_SWITCH, &i));)
        if (switch_has_nat(o))
            return true;
    return false;
}

/* Before a router gets an exit, or its guests would reach the nodes until these have published. The
 * router may be one that only this node still has. */
static bool is_needed(const struct agent *a)
{
    return has_router(a->intent) || has_router(a->amended) || has_nat_beside_other_nodes(a->intent);
}

bool host_addresses_are_used(const struct agent *a)
{
    return published(a, HOST_ADDRESSES_FIELD) || is_needed(a);
}

bool host_addresses_are_missing(const struct agent *a)
{
    return !published(a, HOST_ADDRESSES_FIELD) && is_needed(a);
}

bool host_addresses_become_missing(const struct agent *a, const struct delta *d)
{
    bool may = d->all;
    for (size_t i = 0; i < d->objects_n; i++)
        may |= d->objects[i].kind == KIND_ROUTER || d->objects[i].kind == KIND_SWITCH;
    return may && host_addresses_are_missing(a);
}

static void underlay_add(
    const struct agent *a, const struct netstate *s, const struct end *e, struct map *links)
{
    if (e->under)
        map_set_str(links, IFNAME_OF(intent_ifname(intent_in_effect(a), a->node, e->under)), links);
    for (size_t i = 0; e->address.family != 0 && i < s->addrs.n; i++)
        if (ip_cmp(&s->addrs.v[i].prefix.ip, &e->address) == 0)
            map_set_str(links, s->addrs.v[i].link, links);
}

static void underlays_find(const struct agent *a, const struct netstate *s, struct map *ret)
{
    const struct object *o;
    struct ends ends;
    for (size_t i = 0; (o = intent_each_on(intent_in_effect(a), a->node, KIND_OVERLAY, &i));) {
        ends_of_node(intent_in_effect(a), o, a->node, &ends);
        for (size_t k = 0; k < ends.n; k++)
            underlay_add(a, s, &ends.v[k], ret);
        ends_done(&ends);
    }
}

/* The addresses of routers and of their overlays belong to the tenant. */
static bool is_hosts(const struct agent *a, const struct netstate *s, const struct netaddr *address)
{
    const struct netif *l = netstate_link(s, address->link);
    const struct object *o = l && l->ours ? intent_get(intent_in_effect(a), &l->owner) : NULL;
    if (!l || (l->ours && (!o || o->kind == KIND_ROUTER || overlay_is_routed(o))))
        return false;
    return !ip_is_loopback(&address->prefix.ip) && !ip_is_link_local(&address->prefix.ip);
}

static int by_prefix(const void *x, const void *y)
{
    return prefix_cmp(x, y);
}

/* A prefix sorts before those that it contains. */
static void drop_repeated(struct exit_addresses *l, bool also_contained)
{
    size_t n = 0;
    for (size_t i = 0; i < l->n; i++)
        if (n == 0 || (also_contained ? !prefix_contains(&l->v[n - 1], &l->v[i].ip)
                                      : prefix_cmp(&l->v[n - 1], &l->v[i]) != 0))
            l->v[n++] = l->v[i];
    l->n = n;
}

/* Replaces neighbours within one prefix of this length by that prefix, while there are too many. */
static void merge_neighbours(struct exit_addresses *l, uint8_t family, uint8_t len)
{
    size_t n = 1;
    for (size_t i = 1; i < l->n; i++) {
        const struct prefix both = prefix_network(&(struct prefix){l->v[n - 1].ip, len});
        if (n + l->n - i > HOST_ADDRESSES_MAX && both.ip.family == family &&
            prefix_contains(&both, &l->v[i].ip))
            l->v[n - 1] = both;
        else
            l->v[n++] = l->v[i];
    }
    l->n = n;
}

/* Shortens a sorted list of disjoint prefixes to one that covers them all, and little else. */
static void summarize(struct exit_addresses *l)
{
    uint8_t len4 = 32, len6 = 128;
    while (l->n > HOST_ADDRESSES_MAX) {
        if (l->v[l->n / 2].ip.family == 4) /* the family with the most prefixes */
            merge_neighbours(l, 4, --len4);
        else
            merge_neighbours(l, 6, --len6);
    }
}

/* Frees `all`. NULL: there is nothing to list. */
static struct value *list_of(struct exit_addresses all, bool summarizes, size_t *ret_excess)
{
    struct value *list = all.n > 0 ? value_list() : NULL;
    char text[PREFIX_TEXT];
    if (all.n > 1)
        qsort(all.v, all.n, sizeof(*all.v), by_prefix);
    drop_repeated(&all, false);
    if (all.n > HOST_ADDRESSES_MAX)
        drop_repeated(&all, true);
    *ret_excess = all.n > HOST_ADDRESSES_MAX ? all.n - HOST_ADDRESSES_MAX : 0;
    if (summarizes)
        summarize(&all);
    for (size_t i = 0; i < all.n && i < HOST_ADDRESSES_MAX; i++)
        value_add(list, value_text(prefix_format(&all.v[i], text)));
    free(all.v);
    return list;
}

static struct exit_addresses addresses_of(const struct agent *a, const struct netstate *s)
{
    struct exit_addresses all = {0};
    struct map underlays = MAP_INIT;
    underlays_find(a, s, &underlays);
    for (size_t i = 0; i < s->addrs.n; i++) {
        const struct netaddr *row = &s->addrs.v[i];
        const struct ip *ip = &row->prefix.ip;
        if (!is_hosts(a, s, row))
            continue;
        VEC_PUSH(&all, ((struct prefix){*ip, (uint8_t)ip_bits(ip)}));
        if (map_get_str(&underlays, row->link) && row->peer.family == 0)
            VEC_PUSH(&all, prefix_network(&row->prefix));
    }
    map_done(&underlays);
    return all;
}

/* An address from DHCPv6, or from a cloud, is a host prefix. A route has its subnet. */
static struct prefix subnet_of(const struct netstate *s, const struct netaddr *row)
{
    struct prefix p = {row->peer.family != 0 ? row->peer : row->prefix.ip, row->prefix.len};
    for (size_t i = 0; p.len == ip_bits(&p.ip) && i < s->routes.n; i++) {
        const struct netroute *r = &s->routes.v[i];
        if (r->via.family == 0 && r->dst.len >= SUBNET_LENGTH_MIN &&
            strcmp(r->link, row->link) == 0 && prefix_contains(&r->dst, &p.ip))
            p.len = r->dst.len;
    }
    return prefix_network(&p);
}

static struct exit_addresses subnets_of(const struct agent *a, const struct netstate *s)
{
    struct exit_addresses all = {0};
    for (size_t i = 0; i < s->addrs.n; i++)
        if (is_hosts(a, s, &s->addrs.v[i]))
            VEC_PUSH(&all, subnet_of(s, &s->addrs.v[i]));
    return all;
}

enum { LIST_ADDRESSES, LIST_SUBNETS };

static const struct host_list {
    const char *field;
    struct exit_addresses (*read)(const struct agent *a, const struct netstate *s);
} lists[] = {
    [LIST_ADDRESSES] = {HOST_ADDRESSES_FIELD, addresses_of},
    [LIST_SUBNETS] = {HOST_SUBNETS_FIELD, subnets_of},
};

static bool is_router_restored_elsewhere(const struct agent *a)
{
    struct value *routers = rollback_removed_find(a, &schema_kinds[KIND_ROUTER], NULL, NULL);
    bool is = routers != NULL;
    value_free(routers);
    return is;
}

/* If the kernel cannot be read, the list stays. */
static struct value *list_now(struct agent *a, const struct host_list *l)
{
    const struct netstate *s;
    struct value *list = NULL;
    size_t *excess = &a->host_addresses->excess[l - lists], before = *excess;
    if (!is_needed(a) && !is_router_restored_elsewhere(a))
        *excess = 0;
    else if (converge_actual(a, &s, NULL) == 0)
        list = list_of(l->read(a, s), l == &lists[LIST_SUBNETS], excess);
    else if (published(a, l->field))
        list = value_clone(published(a, l->field));
    health_changed_if(a, *excess != before);
    return list;
}

bool host_addresses_are_stale(struct agent *a)
{
    bool stale = false;
    for (size_t i = 0; i < ARRAY_LEN(lists) && !stale; i++) {
        struct value *now = list_now(a, &lists[i]);
        stale = !value_equal(now, published(a, lists[i].field));
        value_free(now);
    }
    return stale;
}

void host_addresses_publish(struct agent *a, struct value *spec)
{
    for (size_t i = 0; i < ARRAY_LEN(lists); i++)
        value_set(spec, lists[i].field, list_now(a, &lists[i]));
}

/* --- lists that are too long ------------------------------------------------------------------ */

static bool is_cut(const struct agent *a, struct err *ret)
{
    size_t n = a->host_addresses->excess[LIST_ADDRESSES];
    if (n > 0)
        err_set(ret, ERR_LIMIT, what("exits do not block %zu of the addresses of %s", n, a->node),
            why("a node publishes at most %d in its field %s, the lowest first", HOST_ADDRESSES_MAX,
                HOST_ADDRESSES_FIELD),
            fix("remove addresses from the host, or set the routers' host_networks to block; to "
                "list them: ip address"));
    return n > 0;
}

/* The subnets cover every address, so a router that blocks them is not affected. */
static void note_faults(struct agent *a)
{
    const struct object *o;
    struct err e;
    if (!is_cut(a, &e))
        return;
    for (size_t i = 0; (o = intent_each_on(intent_in_effect(a), a->node, KIND_ROUTER, &i));)
        if (router_exit_of(o).type != EXIT_NONE && !exit_closes_host_networks(o))
            health_note(a, &o->id, OBJ_DEGRADED, &e);
    for (size_t i = 0; (o = intent_each_on(intent_in_effect(a), a->node, KIND_SWITCH, &i));)
        if (switch_has_nat(o) && !object_bool(o, "reach_nodes", NULL))
            health_note(a, &o->id, OBJ_DEGRADED, &e);
}

/* Routers that got their exit before `block` became the default. */
static void check_open_routers(const struct agent *a, struct checks *l)
{
    const struct intent *in = intent_in_effect(a);
    const struct object *o;
    for (size_t i = 0; in && (o = intent_each(in, KIND_ROUTER, &i));)
        if (router_exit_of(o).type != EXIT_NONE && !value_get(o->spec, "host_networks"))
            checks_add(l, "host networks", CHECK_WARN,
                what("guests of %s can reach the hosts' networks", TITLE_OF(o)),
                why("its exit blocks the nodes, but not other machines in their subnets, such as "
                    "BMCs and switches on the management network"),
                offer(fix("block those subnets, or allow them if the guests need them"),
                    action_set("block-host-networks", o, "host_networks", value_text("block")),
                    action_set("allow-host-networks", o, "host_networks", value_text("allow"))));
}

/* The node may have no router that could show the fault. */
static void checks(const struct agent *a, struct checks *l)
{
    struct err e;
    check_open_routers(a, l);
    if (is_cut(a, &e))
        checks_add_err(l, "host addresses", CHECK_WARN, &e);
    if (a->host_addresses->excess[LIST_SUBNETS] == 0)
        return;
    err_set(&e, ERR_LIMIT,
        what("routers with host_networks: block also block addresses between the subnets of %s",
            a->node),
        why("a node publishes at most %d in its field %s, so it has merged adjacent subnets",
            HOST_ADDRESSES_MAX, HOST_SUBNETS_FIELD),
        fix("remove subnets from the host if guests need those addresses; to list them: ip "
            "address"));
    checks_add_err(l, "host subnets", CHECK_WARN, &e);
}

const struct component host_addresses_component = {
    .state_bytes = sizeof(struct host_addresses),
    .faults = note_faults,
    .fault_rank = RANK_SERVICE,
    .doctor = checks,
};
