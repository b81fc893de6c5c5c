/* address.c: addresses and gateways: what a host can have, and who has it already.
 *
 * On one node an address belongs to one object (site.h knows who), unless it is a /32 or /128,
 * or on NICs and adopted interfaces. Over several nodes nobody can say
 * whether their networks meet, so that one given twice is told and accepted. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/kinds/addresses.h"
#include "intent/kinds/pools.h"
#include "intent/kinds/uplinks.h"
#include "rules/kind.h"
#include "schema/command_line.h"

static bool is_host_interface(const struct object *o)
{
    return !schema_kinds[o->kind].is_interface || object_is(o, "adopt", NULL);
}

/* A /32 or /128 brings no subnet route, so unnumbered interfaces can share one. In a routed mesh,
 * the host's own interfaces share any address, and a route selects one for each neighbour. */
static bool may_share(const struct rules *r, const struct object *other, const struct ip *ip)
{
    return (is_host_interface(r->o) && is_host_interface(other)) ||
           (addresses_has_host_prefix(r->o, r->node, ip) &&
               addresses_has_host_prefix(other, r->node, ip));
}

static const struct take *address_rival(
    struct rules *r, const struct site *site, const struct take *t)
{
    const struct take *rival = rules_rival(r, site, t);
    struct ip ip;
    if (!rival || ip_parse(take_text(t), &ip) < 0 || !may_share(r, rival->by, &ip))
        return rival;
    for (rival = NULL; (rival = site_rival(site, t, rival));)
        if (!may_share(r, rival->by, &ip))
            break;
    return rival;
}

/* Removes this address, and no other, from its holder. Not if a gateway or peer may need it. */
static struct value *free_address(const struct rules *r, const struct take *held)
{
    const struct object *holder = held->by;
    const struct value *list = object_value(holder, "address", r->node);
    if (value_get(holder->spec, "gateway") || value_get(holder->spec, "gateway6") ||
        value_get(holder->spec, "peer") || pools_are_used(holder))
        return NULL;
    struct value *rest = value_list();
    for (size_t i = 0; i < list->n; i++) {
        struct prefix p;
        char ip[IP_TEXT];
        if (prefix_parse(list->v[i]->s, &p) == 0 &&
            strcmp(ip_format(&p.ip, ip), take_text(held)) != 0)
            value_add(rest, value_clone(list->v[i]));
    }
    if (rest->n == 0) {
        value_free(rest);
        rest = value_null();
    }
    if (value_is(value_get(holder->spec, "address"), VALUE_MAP))
        return action_set_on("free-address", OTHER(r, holder), "address", r->node, rest);
    return action_set("free-address", OTHER(r, holder), "address", rest);
}

void rule_address(struct rules *r)
{
    const struct site *site = rules_site(r, r->state);
    const struct take *t;
    for (size_t i = 0; (t = site_take(site, r->o, &i));) {
        const struct take *rival = t->type == TAKE_ADDRESS ? address_rival(r, site, t) : NULL;
        if (!rival)
            continue;
        rule_refuse(r, t->field, ERR_ADDRESS_TAKEN,
            what("address %s is taken on %s", take_text(t), r->node),
            why("the address is used by %s%s", TITLE_OF(rival->by), SINCE_OF(r, rival->by)),
            offer(fix("choose another address, or remove it from %s", TITLE_OF(rival->by)),
                action_show(OTHER(r, rival->by)), free_address(r, rival)));
    }
}

/* --- what a host can have --- */

/* Whether one of these addresses has the IP at the edge of its subnet. */
static bool is_no_host(const struct value *list, const struct ip *ip)
{
    struct prefix p;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (value_is(list->v[i], VALUE_TEXT) && prefix_parse(list->v[i]->s, &p) == 0 &&
            prefix_is_edge(&p, ip))
            return true;
    return false;
}

/* What one `address` holds: a list, or a list for each node. */
typedef void (*each_address_fn)(
    struct rules *r, const struct object *o, const char *node, const struct prefix *p);

static void each_in_list(struct rules *r, const struct object *o, const char *node,
    const struct value *list, each_address_fn fn)
{
    struct prefix p;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (value_is(list->v[i], VALUE_TEXT) && prefix_parse(list->v[i]->s, &p) == 0)
            fn(r, o, node, &p);
}

/* node: the one that has it; NULL: all on which the object stands. */
static void each_address(struct rules *r, const struct object *o, each_address_fn fn)
{
    const struct value *v = value_get(o->spec, "address");
    if (!value_is(v, VALUE_MAP))
        each_in_list(r, o, NULL, v, fn);
    else
        for (size_t i = 0; i < v->n; i++)
            each_in_list(r, o, v->keys[i], v->v[i], fn);
    v = value_get(o->spec, "assigned");
    for (size_t i = 0; value_is(v, VALUE_MAP) && i < v->n; i++)
        each_in_list(r, o, v->keys[i], v->v[i], fn);
}

static void check_host(
    struct rules *r, const struct object *o, const char *node, const struct prefix *p)
{
    char text[PREFIX_TEXT], net[PREFIX_TEXT];
    struct prefix of = prefix_network(p);
    (void)node;
    if (!prefix_is_edge(p, &p->ip))
        return;
    rule_refuse(r, "/spec/address", ERR_FIELD_RANGE,
        what("address %s of %s is not a host address", prefix_format(p, text), TITLE_OF(o)),
        why("%s is the broadcast address of %s", ip_format(&p->ip, (char[IP_TEXT]){0}),
            prefix_format(&of, net)),
        fix("use a host address in that subnet"));
}

void rule_address_host(struct rules *r)
{
    each_address(r, r->o, check_host);
}

/* --- one address on several nodes --- */

/* Who has an address, in the order of intent_each. */
struct holder {
    struct holder *next, *last; /* last: of the first one only */
    const struct object *by;
    const char *node; /* NULL: all on which it stands */
};

static void holder_free(void *p)
{
    for (struct holder *h = p, *next; h; h = next) {
        next = h->next;
        free(h);
    }
}

void rules_addresses_done(struct map *addresses)
{
    map_done_with(addresses, holder_free);
}

static void note_holder(
    struct rules *r, const struct object *o, const char *node, const struct prefix *p)
{
    struct map *m = &r->addresses[r->state];
    char ip[IP_TEXT];
    struct holder *h = MEM_NEW(struct holder);
    *h = (struct holder){.by = o, .node = node, .last = h};
    struct holder *first = map_get_str(m, ip_format(&p->ip, ip));
    if (!first) {
        map_set_str(m, ip, h);
        return;
    }
    first->last->next = h;
    first->last = h;
}

static const struct holder *holders_of(struct rules *r, const struct ip *ip)
{
    struct map *m = &r->addresses[r->state];
    char text[IP_TEXT];
    const struct object *o;
    if (m->n == 0) /* there is one at least, else nobody asks */
        for (int k = 0; k < KIND_COUNT; k++)
            for (size_t i = 0; schema_field(schema_kinds[k].fields, "address") &&
                               (o = intent_each(r->in, k, &i));)
                each_address(r, o, note_holder);
    return map_get_str(m, ip_format(ip, text));
}

static bool has_on(const struct rules *r, const struct holder *h, const char *node)
{
    return (!h->node || strcmp(h->node, node) == 0) && intent_on_node(r->in, h->by, node);
}

/* Where the object itself has the address. */
struct own {
    struct words nodes;
    const char *first;
    size_t n;
};

static struct own own_nodes(
    const struct rules *r, const struct holder *first, const struct object *o)
{
    struct own own = {.first = NULL};
    const struct object *node;
    for (size_t i = 0; (node = intent_each(r->in, KIND_NODE, &i));) {
        bool has = false;
        for (const struct holder *h = first; h && !has; h = h->next)
            has = h->by == o && has_on(r, h, node->name);
        if (!has)
            continue;
        words_add(&own.nodes, node->name);
        own.first = own.n++ ? own.first : node->name;
    }
    return own;
}

/* Who has the subject's address; NULL where it was spoken of already, for an earlier node, or may
 * stand on every host: link-local ones are of one link each (RFC 3927, RFC 4291). */
static const struct holder *holders_once(
    struct rules *r, const struct object *o, const char *node, const struct prefix *p)
{
    const struct holder *first = ip_is_link_local(&p->ip) ? NULL : holders_of(r, &p->ip);
    const struct holder *own = first;
    while (own && own->by != o)
        own = own->next;
    return own && own->node == node ? first : NULL;
}

static void check_shared(
    struct rules *r, const struct object *o, const char *node, const struct prefix *p)
{
    const struct holder *first = holders_once(r, o, node, p);
    struct own own = own_nodes(r, first, o);
    char text[PREFIX_TEXT];
    if (own.n < 2)
        return;
    rule_warn(r, "/spec/address", ERR_ADDRESS_TAKEN,
        what("%s assigns the same address to %zu nodes", TITLE_OF(o), own.n),
        why("%s would be configured on %s, and be a duplicate if they share a network",
            prefix_format(p, text), words_text(&own.nodes)),
        fix("assign a different address to each node"));
}

void rule_address_shared(struct rules *r)
{
    each_address(r, r->o, check_shared);
}

/* A node on which `h` has it while the subject has it on another one; NULL. On one and the same
 * rule_address refuses it. */
static const char *elsewhere(const struct rules *r, const struct holder *h, const struct own *own)
{
    const struct object *node;
    for (size_t i = 0; own->n && (node = intent_each(r->in, KIND_NODE, &i));)
        if (has_on(r, h, node->name) && (own->n > 1 || strcmp(node->name, own->first) != 0))
            return node->name;
    return NULL;
}

static void check_twice(
    struct rules *r, const struct object *o, const char *node, const struct prefix *p)
{
    const struct holder *first = holders_once(r, o, node, p);
    struct own own = {.n = 0};
    char text[IP_TEXT];
    for (const struct holder *h = first; h; h = h->next) {
        const struct subject *s = rules_subject(r, &h->by->id);
        if (h->by == o || (s && s > r->s)) /* the later one of a change speaks */
            continue;
        own = own.n ? own : own_nodes(r, first, o);
        const char *there = elsewhere(r, h, &own);
        if (!there)
            continue;
        rule_warn(r, "/spec/address", ERR_ADDRESS_TAKEN,
            what(
                "address %s of %s is also used on %s", ip_format(&p->ip, text), TITLE_OF(o), there),
            why("the address is used by %s%s, and is a duplicate if the nodes share a network",
                TITLE_OF(h->by), SINCE_OF(r, h->by)),
            fix("choose another address for one of the two objects"));
        return;
    }
}

void rule_address_twice(struct rules *r)
{
    each_address(r, r->o, check_twice);
}

/* --- IPv6 and the MTU --- */

/* What the object says of itself. What an interface has, and what others make of its MTU, is for
 * the node: kard/changes/fit.h. */
void rule_address_mtu(struct rules *r)
{
    const struct value *list = object_value(r->o, "address", r->node);
    uint64_t mtu = object_uint(r->o, "mtu", r->node);
    struct prefix p;
    char text[PREFIX_TEXT];
    for (size_t i = 0; mtu && mtu < IPV6_MTU_MIN && value_is(list, VALUE_LIST) && i < list->n;
         i++) {
        if (!value_is(list->v[i], VALUE_TEXT) || prefix_parse(list->v[i]->s, &p) < 0 ||
            p.ip.family != 6)
            continue;
        rule_refuse(r, "/spec/mtu", ERR_FIELD_CONFLICT,
            what("%s has MTU %u and the IPv6 address %s", TITLE_OF(r->o), (unsigned)mtu,
                prefix_format(&p, text)),
            why("IPv6 requires an MTU of at least %d", IPV6_MTU_MIN),
            fix("set an MTU of at least %d, or remove the IPv6 address", IPV6_MTU_MIN));
        return;
    }
}

/* --- peers --- */

void rule_peer(struct rules *r)
{
    struct static_address a;
    struct ip spare;
    char text[IP_TEXT];
    if (addresses_spare_peer(r->o, r->node, &spare))
        rule_refuse(r, "/spec/peer", ERR_FIELD_CONFLICT,
            what("peer %s of %s has no local address on %s", ip_format(&spare, text),
                TITLE_OF(r->o), r->node),
            why("each IPv%u peer belongs to one IPv%u address", spare.family, spare.family),
            fix("add the local address, or remove the peer"));
    for (size_t i = 0; addresses_each(r->o, r->node, &i, &a);)
        if (ip_cmp(&a.peer, &a.prefix.ip) == 0)
            rule_refuse(r, "/spec/peer", ERR_FIELD_CONFLICT,
                what("peer %s of %s is its own address on %s", ip_format(&a.peer, text),
                    TITLE_OF(r->o), r->node),
                why("a peer address belongs to the other end of the link"),
                fix("use the address of the remote end as the peer"));
}

/* --- gateways --- */

/* The first of the object's addresses in the gateway's subnet; its text for the message. */
static bool gateway_in_subnet(const struct value *list, const struct ip *gateway, bool *ret_own)
{
    bool in = false;
    *ret_own = false;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++) {
        struct prefix p;
        if (!value_is(list->v[i], VALUE_TEXT) || prefix_parse(list->v[i]->s, &p) < 0)
            continue;
        in = in || prefix_contains(&p, gateway);
        *ret_own = *ret_own || ip_cmp(&p.ip, gateway) == 0;
    }
    return in;
}

static void check_gateway(struct rules *r, const struct static_gateway *g)
{
    const char *text = object_text(r->o, g->field, r->node);
    const char *at = strcmp(g->field, "gateway") == 0 ? "/spec/gateway" : "/spec/gateway6";
    const struct value *list = object_value(r->o, "address", r->node);
    struct ip gateway = g->ip;
    char key[IP_TEXT];
    bool has = value_is(list, VALUE_LIST) && list->n > 0, own = false;
    bool in = gateway_in_subnet(list, &gateway, &own), usable = !is_no_host(list, &gateway);
    const struct take *by = site_taker(
        rules_site(r, r->state), TAKE_ADDRESS, ip_format(&gateway, key));
    struct buf addresses = BUF_INIT;
    if (has)
        command_value(list, &addresses);
    if (!has && schema_kinds[r->o->kind].is_interface && !object_is(r->o, "dhcp", r->node)) {
        rule_refuse(r, at, ERR_FIELD_CONFLICT,
            what("%s has a gateway but no address on %s", TITLE_OF(r->o), r->node),
            why("gateway %s is reachable only from an address in its subnet", text),
            uplinks_count(r->o, r->node) > 0
                ? fix("add an address in the gateway's subnet; if another program configures the "
                      "host's address, set the gateway there")
                : fix("add an address in the gateway's subnet, or remove the gateway"));
    } else if (own) {
        rule_refuse(r, at, ERR_FIELD_CONFLICT,
            what("gateway %s of %s is its own address on %s", text, TITLE_OF(r->o), r->node),
            why("%s has the address %s", TITLE_OF(r->o), buf_cstr(&addresses)),
            fix("use the router's address as the gateway"));
    } else if (by) {
        rule_refuse(r, at, ERR_FIELD_CONFLICT,
            what("gateway %s of %s is a local address on %s", text, TITLE_OF(r->o), r->node),
            why("the address is used by %s", TITLE_OF(by->by)),
            fix("use the router's address as the gateway"));
    } else if (!usable) {
        rule_refuse(r, at, ERR_FIELD_CONFLICT,
            what("gateway %s of %s is not a host address on %s", text, TITLE_OF(r->o), r->node),
            why("the gateway is the network or broadcast address of %s", buf_cstr(&addresses)),
            fix("use the router's address as the gateway"));
    } else if (has && !in && !ip_is_link_local(&gateway) &&
               !addresses_gateway_is_onlink(r->o, r->node, &gateway)) {
        rule_refuse(r, at, ERR_FIELD_CONFLICT,
            what("gateway %s of %s is outside its subnet on %s", text, TITLE_OF(r->o), r->node),
            why("%s has the address %s", TITLE_OF(r->o), buf_cstr(&addresses)),
            fix("use a gateway in that subnet, or enable onlink if the gateway is on the same "
                "link"));
    }
    buf_done(&addresses);
}

void rule_gateway(struct rules *r)
{
    struct static_gateway g;
    if (pools_lack(r->o, r->node, NULL))
        return; /* its address is about to be assigned */
    for (size_t i = 0; addresses_each_gateway(r->o, r->node, &i, &g);)
        check_gateway(r, &g);
}

void rule_gateway6(struct rules *r)
{
    const char *first = object_text(r->o, "gateway", r->node);
    const char *second = object_text(r->o, "gateway6", r->node);
    if (second && !strchr(second, ':'))
        rule_refuse(r, "/spec/gateway6", ERR_FIELD_RANGE,
            what("gateway6 %s of %s is not an IPv6 address", second, TITLE_OF(r->o)),
            why("gateway6 is the next hop of the IPv6 default route"),
            fix("set an IPv4 next hop in the field gateway"));
    else if (second && first && strchr(first, ':'))
        rule_refuse(r, "/spec/gateway6", ERR_FIELD_CONFLICT,
            what("%s has two IPv6 gateways on %s", TITLE_OF(r->o), r->node),
            why("gateway is %s and gateway6 is %s", first, second),
            fix("keep one gateway, or create an ECMP route with both next hops"));
}

/* --- DHCP --- */

void rule_dhcp(struct rules *r)
{
    const struct value *list = object_value(r->o, "address", r->node);
    if (!object_bool(r->o, "dhcp", r->node) || !value_is(list, VALUE_LIST) || list->n == 0)
        return;
    rule_refuse(r, "/spec/dhcp", ERR_FIELD_CONFLICT,
        what("%s has both a static address and DHCP on %s", TITLE_OF(r->o), r->node),
        why("an interface uses either static addresses or DHCP"),
        fix("turn DHCP off, or remove the static address"));
}
