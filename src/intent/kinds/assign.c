/* assign.c: see intent/kinds/assign.h. */
#include "intent/kinds/assign.h"

#include <stdlib.h>
#include <string.h>

#include "base/be64.h"
#include "base/mem.h"
#include "base/name.h"
#include "base/yield.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/nic.h"
#include "intent/kinds/router.h"
#include "intent/kinds/router_exit.h"
#include "intent/kinds/router_networks.h"
#include "intent/ledger/claim_range.h"
#include "intent/ledger/port_address.h"
#include "intent/words.h"
#include "schema/action.h"
#include "schema/annotation.h"

enum {
    AUTO4_LEN = 24,
    AUTO_BITS_MAX = 16, /* a pool is searched for at most 2^16 subnets */
    ULA_LEN = 48,
};
static const char DEFAULT_POOL4[] = "10.208.0.0/12";
static const char SPARE_POOL4[] = "192.168.208.0/20"; /* for a host that routes 10.0.0.0/8 */

struct prefixes {
    struct prefix *v;
    size_t n, cap;
};

struct assigner {
    const struct intent *in;
    const struct ledger *ledger;
    struct change *change;
    bool has_read_intent;
    struct map ops;                      /* object id → the operation on it */
    struct map used;                     /* struct ip: the configuration names it */
    struct map host_nets;                /* struct prefix: a host reaches it, so it is used last */
    struct prefixes nets;                /* that an automatic subnet must not overlap */
    struct router_networks *tenant_nets; /* the same within routers; NULL without a change */
    subnet_is_routed_fn *is_routed;      /* or NULL */
    void *is_routed_ctx;
    struct {
        const struct object **v;
        size_t n, cap;
    } ports; /* of the change, that name an address */
};

/* --- what the configuration uses --- */

static void use(struct assigner *x, const struct ip *ip)
{
    map_set(&x->used, ip, sizeof(*ip), x);
}

static bool is_used(const struct assigner *x, const struct ip *ip)
{
    return map_get(&x->used, ip, sizeof(*ip)) != NULL;
}

/* The address with which a value begins: of a prefix, a next hop or an endpoint. */
static bool leading_ip(const char *text, struct ip *ret)
{
    char head[IP_PORT_TEXT];
    size_t n = strcspn(text, "/% ");
    uint16_t port;
    if (n >= sizeof(head) || !strpbrk(text, ".:"))
        return false;
    memcpy(head, text, n);
    head[n] = '\0';
    return ip_port_parse(head, 1, ret, &port) == 0;
}

static void note_value(struct assigner *x, const struct value *v, const char *field)
{
    struct prefix p;
    for (size_t i = 0; (v->type == VALUE_LIST || v->type == VALUE_MAP) && i < v->n; i++)
        note_value(x, v->v[i], field);
    if (v->type != VALUE_TEXT || !leading_ip(v->s, &p.ip))
        return;
    use(x, &p.ip);
    if (strcmp(field, "assigned") == 0)
        return; /* its pool is noted */
    if (strcmp(field, "address") != 0 || prefix_parse(v->s, &p) < 0)
        p.len = (uint8_t)ip_bits(&p.ip);
    VEC_PUSH(&x->nets, p);
}

static void note_host_networks(struct assigner *x, const struct value *v)
{
    struct prefix p;
    for (size_t i = 0; (value_is(v, VALUE_LIST) || value_is(v, VALUE_MAP)) && i < v->n; i++)
        note_host_networks(x, v->v[i]);
    if (value_is(v, VALUE_TEXT) && prefix_parse(v->s, &p) == 0)
        map_set(&x->host_nets, &p, sizeof(p), x);
}

static void note_routed_overlay(struct assigner *x, const struct object *o, bool decided)
{
    const struct value *drawn = decided ? object_value(o, "assigned_subnet", NULL) : NULL;
    struct prefix p;
    if (x->tenant_nets)
        router_networks_add_overlay(x->tenant_nets, o);
    for (size_t i = 0; drawn && i < drawn->n; i++)
        if (prefix_parse(drawn->v[i]->s, &p) == 0)
            VEC_PUSH(&x->nets, p);
}

static void note_router(struct assigner *x, const struct object *o)
{
    static const char *const fields[] = {"address", "gateway"};
    struct ip ip;
    for (size_t i = 0; i < ARRAY_LEN(fields); i++)
        if (value_get(o->spec, fields[i]))
            note_value(x, value_get(o->spec, fields[i]), fields[i]);
    for (size_t i = 0; router_each_outside_address(o, &i, &ip);)
        use(x, &ip);
}

/* `decided`: its assigned values are not mere wishes. The addresses of guests are in address spaces
 * of their own. */
static void note_object(struct assigner *x, const struct object *o, bool decided)
{
    const struct value *spec = o->spec;
    note_host_networks(x, value_get(spec, "to")); /* of a route or policy rule */
    note_host_networks(x, value_get(spec, HOST_SUBNETS_FIELD));
    if (o->kind == KIND_ROUTER)
        note_router(x, o);
    if (overlay_is_routed(o))
        note_routed_overlay(x, o, decided);
    if ((K(ROUTER) | K(FIREWALL) | K(PORT)) & 1U << o->kind || overlay_is_routed(o))
        return;
    for (size_t i = 0; value_is(spec, VALUE_MAP) && i < spec->n; i++) {
        const char *field = spec->keys[i];
        bool is_pool = strstr(field, "subnet") || strcmp(field, "address_pool") == 0 ||
                       strcmp(field, "static_leases") == 0 || strcmp(field, "forwards") == 0;
        if (!is_pool && !field_is_annotation(schema_field(schema_kinds[o->kind].fields, field)) &&
            (decided || !pools_field_is_assigned(field)))
            note_value(x, spec->v[i], field);
    }
    struct address_pools l = switch_has_subnet(o) ? subnets_of_overlay(o) : pools_of(o);
    struct address_pool range;
    if (switch_has_service_link(o) && lease_range_of(o, &range))
        VEC_PUSH(&x->nets, range.subnet);
    const struct value *wished = decided ? NULL : value_get(spec, "assigned_subnet");
    if (value_is(wished, VALUE_LIST) && subnet_is_auto(o)) /* they come last */
        l.n -= wished->n < l.n ? wished->n : l.n;
    for (size_t i = 0; i < l.n; i++)
        VEC_PUSH(&x->nets, l.v[i].subnet);
}

static const struct op *op_on(const struct assigner *x, const object_id *id)
{
    return map_get(&x->ops, id->b, ID_BYTES);
}

/* Whether the change supersedes every revision of the object. */
static bool is_replaced(const struct assigner *x, const object_id *id)
{
    const struct op *op = op_on(x, id);
    const struct entry *e = op ? intent_entry(x->in, id) : NULL;
    return e && op->bases_n >= e->revs_n;
}

static void note_kind(struct assigner *x, int kind)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each(x->in, kind, &i));) {
        const struct entry *e = intent_entry(x->in, &o->id);
        yield();
        for (size_t k = 0; !is_replaced(x, &o->id) && k < e->revs_n; k++)
            if (e->revs[k]->type == OP_PUT && e->revs[k]->standing != CHANGE_REFUSED)
                note_object(x, e->revs[k]->object, true);
    }
}

/* It visits nearly all objects, so it is put off until something has to be chosen. */
static void note_intent(struct assigner *x)
{
    for (int kind = 0; !x->has_read_intent && kind < KIND_COUNT; kind++)
        if (kind != KIND_PORT && kind != KIND_FIREWALL) /* they name only addresses of guests */
            note_kind(x, kind);
    x->has_read_intent = true;
}

struct assigner *assigner_new(const struct intent *in, const struct ledger *l, struct change *c)
{
    struct assigner *x = MEM_NEW(struct assigner);
    *x = (struct assigner){.in = in, .ledger = l, .change = c, .ops = MAP_INIT, .used = MAP_INIT};
    x->tenant_nets = c ? router_networks_new(in, c) : NULL;
    for (size_t i = 0; c && i < c->ops_n; i++) {
        if (!ID_IS_ZERO(&c->ops[i].object->id))
            map_set(&x->ops, c->ops[i].object->id.b, ID_BYTES, &c->ops[i]);
        if (c->ops[i].type == OP_PUT)
            note_object(x, c->ops[i].object, false);
        if (c->ops[i].type == OP_PUT && c->ops[i].object->kind == KIND_PORT &&
            value_get(c->ops[i].object->spec, "address"))
            VEC_PUSH(&x->ports, c->ops[i].object);
    }
    return x;
}

void assigner_free(struct assigner *x)
{
    if (!x)
        return;
    map_done(&x->ops);
    map_done(&x->used);
    map_done(&x->host_nets);
    free(x->nets.v);
    router_networks_free(x->tenant_nets);
    free(x->ports.v);
    free(x);
}

void assigner_avoid(struct assigner *x, subnet_is_routed_fn *is_routed, void *ctx)
{
    x->is_routed = is_routed;
    x->is_routed_ctx = ctx;
}

/* The object as the change leaves it. */
static const struct object *after(const struct assigner *x, const struct object *o)
{
    const struct op *op = o ? op_on(x, &o->id) : NULL;
    return op && op->type == OP_PUT ? op->object : o;
}

/* Whether the ledger would refuse this claim to `o`. */
static bool is_claimed(
    const struct assigner *x, const struct object *o, enum claim_type type, const char *key)
{
    const struct claim *held = ledger_claim_rival(x->ledger, type, key, NULL);
    if (!held)
        return false;
    bool same = strcmp(held->key, key) == 0, released = is_replaced(x, &held->holder);
    if (type == CLAIM_SUBNET && !same)
        return true; /* others may be in the way, too */
    if (ID_EQ(&held->holder, &o->id))
        return !same && !released;
    return !released || op_on(x, &held->holder)->type != OP_DELETE;
}

/* --- subnets --- */

static bool overlaps_any(const struct prefixes *l, const struct prefix *p)
{
    for (size_t i = 0; i < l->n; i++)
        if (prefixes_overlap(&l->v[i], p))
            return true;
    return false;
}

static bool subnet_is_free(
    const struct assigner *x, const struct object *o, const struct prefix *p, bool is_new)
{
    char key[CLAIM_KEY_MAX + 1];
    if (subnet_fault(p) || is_claimed(x, o, CLAIM_SUBNET, claim_subnet_key(p, key)))
        return false;
    return !overlaps_any(&x->nets, p) && !router_networks_refuse(x->tenant_nets, p, is_new);
}

/* The search begins at a place that follows from the name, so that overlays which are created
 * concurrently seldom choose the same subnet, and a plan shows what will be applied. */
static bool subnet_search(const struct assigner *x, const struct object *o,
    const struct prefix *pool, const struct prefixes *avoided, bool avoids_routes,
    struct prefix *ret)
{
    unsigned len = pool->ip.family == 4 ? AUTO4_LEN : SUBNET6_LEN;
    uint8_t hash[16];
    if (pool->len > len)
        return false;
    uint64_t n = UINT64_C(1) << (len - pool->len < AUTO_BITS_MAX ? len - pool->len : AUTO_BITS_MAX);
    crypto_digest(hash, sizeof(hash), o->name, strlen(o->name));
    for (uint64_t i = 0; i < n; i++) {
        uint64_t number = (get_be64(hash) + i) % n;
        yield();
        *ret = prefix_network(pool);
        ret->len = (uint8_t)len;
        ret->ip.b[len / 8 - 1] |= (uint8_t)number;
        ret->ip.b[len / 8 - 2] |= (uint8_t)(number >> 8);
        if (!overlaps_any(avoided, ret) && subnet_is_free(x, o, ret, true) &&
            !(avoids_routes && x->is_routed(x->is_routed_ctx, pool, ret)))
            return true;
    }
    return false;
}

/* A network that covers the whole pool, such as a route to 10.0.0.0/8, cannot be avoided. */
static bool subnet_from(const struct assigner *x, const struct object *o, const struct prefix *pool,
    bool avoids_routes, struct prefix *ret)
{
    struct prefixes avoided = {0};
    const void *key;
    for (size_t i = 0; map_each(&x->host_nets, &i, &key, NULL, &(void *){NULL});) {
        const struct prefix *net = key;
        if (net->len > pool->len && prefix_contains(pool, &net->ip))
            VEC_PUSH(&avoided, *net);
    }
    bool found = subnet_search(x, o, pool, &avoided, avoids_routes, ret) ||
                 (avoided.n > 0 &&
                     subnet_search(x, o, pool, &(struct prefixes){0}, avoids_routes, ret));
    free(avoided.v);
    return found;
}

/* The cluster's `subnet_pool`, or its default: private IPv4 networks and a unique local /48 (RFC
 * 4193). The caller's. */
static struct value *subnet_pools(const struct assigner *x)
{
    size_t i = 0;
    const struct object *cluster = after(x, intent_each(x->in, KIND_CLUSTER, &i));
    const struct value *given = cluster ? object_value(cluster, "subnet_pool", NULL) : NULL;
    struct prefix ula = {{6, {0xfd}}, ULA_LEN};
    char text[PREFIX_TEXT];
    if (given)
        return value_clone(given);
    if (cluster)
        memcpy(ula.ip.b + 1, cluster->id.b, ULA_LEN / 8 - 1);
    struct value *list = value_list();
    value_add(list, value_text(DEFAULT_POOL4));
    value_add(list, value_text(SPARE_POOL4));
    value_add(list, value_text(prefix_format(&ula, text)));
    return list;
}

static const struct prefix *of_family(const struct address_pools *l, uint8_t family)
{
    for (size_t i = 0; i < l->n; i++)
        if (l->v[i].subnet.ip.family == family)
            return &l->v[i].subnet;
    return NULL;
}

/* 1: found. 0: the cluster has no pool of this family. -1: its pools are used up. */
static int subnet_draw(
    const struct assigner *x, const struct object *o, uint8_t family, struct prefix *ret)
{
    struct value *pools = subnet_pools(x);
    struct prefix pool;
    int found = 0;
    for (int avoids_routes = x->is_routed && !overlay_is_routed(o); avoids_routes >= 0;
         avoids_routes--)
        for (size_t i = 0; found < 1 && i < pools->n; i++)
            if (prefix_parse(pools->v[i]->s, &pool) == 0 && pool.ip.family == family)
                found = subnet_from(x, o, &pool, avoids_routes, ret) ? 1 : -1;
    value_free(pools);
    return found;
}

static bool is_listed(const struct value *list, const struct prefix *subnet)
{
    char text[PREFIX_TEXT];
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (value_is(list->v[i], VALUE_TEXT) &&
            strcmp(list->v[i]->s, prefix_format(subnet, text)) == 0)
            return true;
    return false;
}

/* One subnet of each IP family for which none is given; all of them or none. */
static void fill_subnets(struct assigner *x, struct object *o, const struct object *previous)
{
    struct address_pools wished = subnets_of_overlay(o), had = {.n = 0};
    char text[PREFIX_TEXT];
    value_set(o->spec, "assigned_subnet", NULL);
    if (!subnet_is_auto(o))
        return;
    note_intent(x);
    router_networks_select(x->tenant_nets, o);
    const struct address_pools given = subnets_of_overlay(o);
    bool settled = previous && value_get(previous->spec, "assigned_subnet") &&
                   value_equal(value_get(previous->spec, "subnet"), value_get(o->spec, "subnet"));
    if (previous)
        had = subnets_of_overlay(previous);
    struct value *list = value_list();
    int found = 0;
    for (uint8_t family = 4; found >= 0 && family <= 6; family += 2) {
        const struct prefix *kept = of_family(&had, family), *wish = of_family(&wished, family);
        struct prefix drawn;
        if (of_family(&given, family) || (settled && !kept))
            continue;
        /* One that was given yields to the automatic one that an undo brings back. */
        bool yields = !kept || is_listed(value_get(previous->spec, "subnet"), kept);
        if (yields && kept && overlay_is_routed(previous) && !subnet_is_free(x, o, kept, false))
            kept = NULL; /* it was unique only within the router */
        if (yields && wish && subnet_is_free(x, o, wish, false))
            kept = wish;
        found = kept ? 1 : subnet_draw(x, o, family, &drawn);
        if (found < 1)
            continue;
        VEC_PUSH(&x->nets, kept ? *kept : drawn);
        value_add(list, value_text(prefix_format(kept ? kept : &drawn, text)));
    }
    if (found >= 0 && list->n > 0)
        value_set(o->spec, "assigned_subnet", list);
    else
        value_free(list);
}

/* --- addresses --- */

struct recipient {
    const char *node;
    struct ip ips[POOLS_MAX]; /* family 0: none yet */
};

struct recipients {
    struct recipient *v;
    size_t n, cap;
};

static int recipient_cmp(const void *a, const void *b)
{
    return strverscmp(((const struct recipient *)a)->node, ((const struct recipient *)b)->node);
}

/* The nodes that take addresses, n2 before n10. */
static struct recipients recipients_of(const struct assigner *x, const struct object *o)
{
    struct recipients l = {0};
    const struct object *node;
    for (size_t i = 0; (node = intent_each(x->in, KIND_NODE, &i));) {
        const struct value *labels = value_get(after(x, node)->spec, "labels");
        if (intent_node(x->in, node->name) == node && nodes_match(&o->nodes, node->name, labels) &&
            !nic_override(x->in, o, node->name) && pools_serve(o, node->name))
            VEC_PUSH(&l, ((struct recipient){.node = node->name}));
    }
    if (l.n > 1)
        qsort(l.v, l.n, sizeof(*l.v), recipient_cmp);
    return l;
}

/* Whether a port of the overlay has the address, or a node has it in reserve. */
static bool is_of_guest(const struct assigner *x, const struct object *o, const struct ip *ip)
{
    if (o->kind != KIND_OVERLAY || !name_valid(o->name))
        return false;
    const struct port_claim c = port_claim_of(o->name, ip);
    bool named = ledger_address_availability(x->ledger, &c) == ADDRESS_TAKEN;
    for (size_t i = 0; !named && i < x->ports.n; i++)
        named = port_has_claim(x->ports.v[i], &c);
    return named;
}

static bool address_is_free(
    const struct assigner *x, const struct object *o, const struct ip *ip, const char *node)
{
    char key[CLAIM_KEY_MAX + 1];
    return !is_used(x, ip) && !is_claimed(x, o, CLAIM_ADDRESS, claim_address_key(ip, node, key)) &&
           !is_of_guest(x, o, ip);
}

/* A node that gave up an address may be unreachable or removed, and still have it configured. */
static bool was_anothers(const struct assigner *x, const struct ip *ip, const char *node)
{
    char key[CLAIM_KEY_MAX + 1];
    const char *last = ledger_last_address_claim(x->ledger, claim_address_key(ip, node, key));
    return last && strcmp(last, key) != 0;
}

/* The lowest free address; one that another node has had only if there is no other. *from: all
 * before it are used. */
static bool address_draw(const struct assigner *x, const struct object *o,
    const struct address_pool *p, const char *node, struct ip *from, struct ip *ret)
{
    bool found = false;
    while (is_used(x, from) && address_pool_next(p, from))
        ;
    struct ip ip = *from;
    do {
        if (!address_is_free(x, o, &ip, node))
            continue;
        bool fresh = !was_anothers(x, &ip, node);
        if (fresh || !found)
            *ret = ip;
        found = true;
        if (fresh)
            break;
    } while (address_pool_next(p, &ip));
    return found;
}

static bool has_pool(const struct object *o, const struct address_pool *p)
{
    const struct address_pools l = pools_of(o);
    for (size_t i = 0; i < l.n; i++)
        if (ip_cmp(&l.v[i].first, &p->first) == 0 && ip_cmp(&l.v[i].last, &p->last) == 0)
            return true;
    return false;
}

/* Takes the addresses in the object itself that are free. */
static void take_wishes(struct assigner *x, struct assigner *own, const struct object *o,
    const struct address_pool *p, struct recipients *l, size_t k)
{
    struct ip ip;
    for (struct recipient *r = l->v; r < VEC_END(l); r++) {
        if (r->ips[k].family || !pool_address(o, r->node, p, &ip) ||
            !address_is_free(x, o, &ip, r->node))
            continue;
        r->ips[k] = ip;
        use(own, &ip);
        use(x, &ip);
    }
}

static void fill_pool(struct assigner *x, const struct object *o, const struct object *previous,
    const struct address_pool *p, bool draws, struct recipients *l, size_t k)
{
    struct assigner own = {.used = MAP_INIT}; /* what the object itself names, such as a gateway */
    struct ip ip, from = p->first;
    note_intent(x);
    note_object(&own, o, false);
    if (previous && !has_pool(previous, p)) /* an undo brings a pool back with its addresses */
        take_wishes(x, &own, o, p, l, k);
    /* An address that another object has come to name stays: the rules report that. */
    for (struct recipient *r = l->v; previous && r < VEC_END(l); r++) {
        if (r->ips[k].family || !pool_address(previous, r->node, p, &ip) || is_used(&own, &ip))
            continue;
        r->ips[k] = ip;
        use(&own, &ip);
        use(x, &ip);
    }
    take_wishes(x, &own, o, p, l, k);
    for (struct recipient *r = l->v; draws && r < VEC_END(l); r++) {
        yield();
        if (!r->ips[k].family && address_draw(x, o, p, r->node, &from, &r->ips[k]))
            use(x, &r->ips[k]);
    }
    map_done(&own.used);
    map_done(&own.host_nets);
    free(own.nets.v);
}

/* An interface without a link, a loopback, gets host prefixes. */
static struct value *assigned_value(
    const struct object *o, const struct address_pools *pools, const struct recipients *l)
{
    bool has_link = (K_WITH_GATEWAY | K(OVERLAY)) & 1U << o->kind;
    struct value *all = NULL;
    char text[PREFIX_TEXT];
    for (size_t i = 0; i < l->n; i++) {
        struct value *list = NULL;
        for (size_t k = 0; k < pools->n; k++) {
            struct prefix p = {l->v[i].ips[k], pools->v[k].subnet.len};
            if (!p.ip.family)
                continue;
            p.len = has_link ? p.len : (uint8_t)ip_bits(&p.ip);
            all = all ? all : value_map();
            list = list ? list : value_append(all, l->v[i].node, value_list());
            value_add(list, value_text(prefix_format(&p, text)));
        }
    }
    return all;
}

bool assigner_fill(struct assigner *x, size_t op, const struct object *previous, bool draws)
{
    struct object *o = x->change->ops[op].object;
    struct value *before = value_clone(o->spec);
    fill_subnets(x, o, previous);
    const struct address_pools pools = pools_of(o);
    struct recipients l = pools.n ? recipients_of(x, o) : (struct recipients){0};
    for (size_t k = 0; l.n && k < pools.n; k++)
        fill_pool(x, o, previous, &pools.v[k], draws, &l, k);
    value_set(o->spec, "assigned", assigned_value(o, &pools, &l));
    bool changed = !value_equal(before, o->spec);
    value_free(before);
    free(l.v);
    return changed;
}

/* --- exhaustion --- */

bool assigner_is_exhausted(struct assigner *x, const struct address_pool *p)
{
    struct ip ip = p->first;
    note_intent(x);
    while (is_used(x, &ip) && address_pool_next(p, &ip))
        ;
    return is_used(x, &ip);
}

bool pool_is_exhausted(const struct intent *in, const struct address_pool *p)
{
    struct assigner *x = assigner_new(in, NULL, NULL);
    bool exhausted = assigner_is_exhausted(x, p);
    assigner_free(x);
    return exhausted;
}

void pool_explain_exhausted(
    const struct object *o, const char *node, const struct address_pool *p, struct err *e)
{
    char text[POOL_TEXT];
    err_set(e, ERR_LIMIT, what("no address is left for %s on %s", TITLE_OF(o), node),
        why("all addresses of %s are in use", address_pool_format(p, text)),
        offer(fix("enlarge the %s, or take a node out of %s",
                  o->kind == KIND_OVERLAY ? "subnet" : "address pool", TITLE_OF(o)),
            action_show(o)));
    err_detail(e, "pool-exhausted");
}
