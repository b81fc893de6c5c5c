/* port_address.c: see intent/ledger/port_address.h. */
#include "intent/ledger/port_address.h"

#include <stdio.h>
#include <string.h>

#include "base/name.h"
#include "base/yield.h"
#include "intent/intent_inner.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/pools.h"
#include "intent/kinds/router.h"
#include "intent/kinds/static_entries.h"
#include "intent/ledger/claim_range.h"
#include "intent/words.h"
#include "schema/action.h"

#define SCOPE "net."
#define OF_PORT "port"
#define SHARED "shared-"
#define RESERVED "reserve-"

/* So many released addresses are passed over in search of an unused one. */
enum { RELEASED_SKIPS_MAX = 256 };

/* --- claims --- */

static const char *behind(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0 ? text + strlen(prefix) : NULL;
}

struct port_claim port_claim_of(const char *overlay, const struct ip *ip)
{
    struct port_claim c = {.ip = *ip};
    snprintf(c.network, sizeof(c.network), "%.15s", ifname_key(overlay, (char[IFNAME_KEY]){0}));
    return c;
}

char *port_claim_key(const struct port_claim *c, char ret[CLAIM_KEY_MAX + 1])
{
    static const char *const users[] = {OF_PORT, SHARED, RESERVED};
    char ip[IP_TEXT];
    snprintf(ret, CLAIM_KEY_MAX + 1, SCOPE "%s %s %s%s", c->network, ip_format(&c->ip, ip),
        users[c->use],
        c->use == ADDRESS_SHARED     ? ID_TEXT(&c->port)
        : c->use == ADDRESS_RESERVED ? ID_TEXT(&c->node)
                                     : "");
    return ret;
}

bool port_claim_parse(const struct claim *c, struct port_claim *ret)
{
    struct claim_range r;
    const char *id;
    if (c->type != CLAIM_ADDRESS || !behind(c->key, SCOPE) ||
        !claim_range_parse(c->type, c->key, &r) || r.prefix.ip.family != 4 ||
        !ifname_valid(behind(r.scope, SCOPE)))
        return false;
    *ret = port_claim_of(behind(r.scope, SCOPE), &r.prefix.ip);
    if ((id = behind(r.user, SHARED))) {
        ret->use = ADDRESS_SHARED;
        return hex_decode(id, ret->port.b, ID_BYTES) == 0;
    }
    if ((id = behind(r.user, RESERVED))) {
        ret->use = ADDRESS_RESERVED;
        return hex_decode(id, ret->node.b, ID_BYTES) == 0;
    }
    return strcmp(r.user, OF_PORT) == 0;
}

bool port_claim_key_is_shared(const char *key)
{
    return behind(key, SCOPE) && strstr(key, " " SHARED);
}

static const char *network_of(const struct object *o)
{
    const char *name = o->kind == KIND_PORT ? value_get_text(o->spec, "switch") : NULL;
    return name && name_valid(name) ? name : NULL;
}

bool port_each_claim(const struct object *o, size_t *cursor, struct port_claim *ret)
{
    const char *network = network_of(o);
    struct ip ip;
    if (!network)
        return false;
    if (*cursor == 0 && (++*cursor, port_ipv4(o, &ip))) {
        *ret = port_claim_of(network, &ip);
        return true;
    }
    for (size_t i = *cursor - 1; port_each_shared(o, &i, &ip);) {
        if (ip.family != 4)
            continue;
        *cursor = i + 1;
        *ret = port_claim_of(network, &ip);
        ret->use = ADDRESS_SHARED;
        ret->port = o->id;
        return true;
    }
    return false;
}

bool port_has_claim(const struct object *o, const struct port_claim *c)
{
    struct port_claim its;
    for (size_t i = 0; port_each_claim(o, &i, &its);)
        if (its.use == c->use && ip_cmp(&its.ip, &c->ip) == 0 &&
            strcmp(its.network, c->network) == 0)
            return true;
    return false;
}

/* --- who names an address --- */

char *port_index_key(const char *network, const char *address, char ret[IFNAME_KEY])
{
    snprintf(ret, IFNAME_KEY, "%.15s/%.45s", ifname_key(network, (char[IFNAME_KEY]){0}), address);
    return ret;
}

void port_index_keys(const struct object *o, void (*fn)(void *ctx, const char *key), void *ctx)
{
    const char *network = network_of(o);
    const struct value *given = network ? value_get(o->spec, "address") : NULL;
    char key[IFNAME_KEY], text[IP_TEXT];
    struct mac mac;
    struct ip ip;
    if (!network)
        return;
    if (port_guest_mac(o, &mac))
        fn(ctx, port_index_key(network, mac_format(&mac, text), key));
    if (port_ipv4(o, &ip))
        fn(ctx, port_index_key(network, ip_format(&ip, text), key));
    for (size_t i = 0; value_is(given, VALUE_LIST) && i < given->n && i < 2; i++)
        if (value_is(given->v[i], VALUE_TEXT) && strchr(given->v[i]->s, ':'))
            fn(ctx, port_index_key(network, given->v[i]->s, key));
    for (size_t i = 0; port_each_shared(o, &i, &ip);)
        fn(ctx, port_index_key(network, ip_format(&ip, text), key));
}

struct search {
    const struct intent *in;
    char key[IFNAME_KEY];
    port_filter accept;
    const void *ctx;
    const struct object *found;
    bool matches;
};

static void search_key(void *ctx, const char *key)
{
    struct search *s = ctx;
    s->matches |= strcmp(key, s->key) == 0;
}

static void search_entry(struct search *s, const struct entry *e)
{
    for (size_t i = 0; !s->found && i < e->revs_n; i++) {
        const struct revision *r = e->revs[i];
        if (r->type != OP_PUT || r->standing == CHANGE_REFUSED)
            continue;
        s->matches = false;
        port_index_keys(r->object, search_key, s);
        if (s->matches && (!s->accept || s->accept(r->object, s->ctx)))
            s->found = r->object;
    }
}

static void search_object(void *ctx, const struct object *o)
{
    struct search *s = ctx;
    search_entry(s, intent_entry(s->in, &o->id));
}

const struct object *port_naming(const struct intent *in, const char *network, const char *address,
    port_filter accept, const void *ctx)
{
    struct search s = {.in = in, .accept = accept, .ctx = ctx};
    const struct entry *e;
    mentions_each_ip(in, port_index_key(network, address, s.key), search_object, &s);
    /* The index has only the revision in effect. */
    for (size_t i = 0; !s.found && (e = intent_each_conflict(in, &i));)
        search_entry(&s, e);
    return s.found;
}

static bool is_in_effect(const struct object *port, const void *in)
{
    return intent_get(in, &port->id) == port;
}

const struct object *port_with_address(
    const struct intent *in, const struct object *overlay, const struct ip *ip)
{
    return port_naming(in, overlay->name, ip_format(ip, (char[IP_TEXT]){0}), is_in_effect, in);
}

bool port_lacks_addresses(const struct intent *in, const struct object *o, struct err *e)
{
    const struct object *overlay = network_of(o) ? port_overlay(in, o) : NULL;
    if (!overlay_is_routed(overlay) ||
        (port_guest_mac(o, &(struct mac){0}) &&
            (port_ipv4(o, &(struct ip){0}) || !overlay_subnet(overlay, 4, &(struct prefix){0}))))
        return false;
    err_set(e, ERR_FIELD_MISSING, what("%s has no addresses for its guest", TITLE_OF(o)),
        why("a concurrent change gave %s its router or its IPv4 subnet", TITLE_OF(overlay)),
        offer(fix("apply or edit the port again, so that kar assigns them"),
            action_show(TARGET_OF(in, o))));
    return true;
}

/* --- the addresses that ports may get --- */

static uint32_t number_of(const struct ip *ip)
{
    return (uint32_t)ip->b[0] << 24 | (uint32_t)ip->b[1] << 16 | (uint32_t)ip->b[2] << 8 | ip->b[3];
}

static struct ip ip_of(uint32_t n)
{
    return (struct ip){4, {(uint8_t)(n >> 24), (uint8_t)(n >> 16), (uint8_t)(n >> 8), (uint8_t)n}};
}

static bool is_host_address(const struct guest_pool *p, const struct ip *ip)
{
    return ip->family == 4 && number_of(ip) - p->first < p->size;
}

static void add_own(struct guest_pool *p, const struct ip *ip)
{
    if (is_host_address(p, ip))
        map_set(&p->own, ip, sizeof(*ip), p);
}

/* One value, a list, or a map from nodes to either. */
static void add_endpoints(struct guest_pool *p, const struct value *v)
{
    struct prefix a;
    if (value_is(v, VALUE_TEXT) && prefix_parse(v->s, &a) == 0)
        add_own(p, &a.ip);
    for (size_t i = 0; (value_is(v, VALUE_LIST) || value_is(v, VALUE_MAP)) && i < v->n; i++)
        add_endpoints(p, v->v[i]);
}

static void add_leased(struct guest_pool *p)
{
    struct static_lease lease;
    struct address_pool range;
    for (size_t i = 0; static_leases_each(p->overlay, &i, &lease);)
        add_own(p, &lease.address);
    if (!lease_range_of(p->overlay, &range))
        return;
    do
        add_own(p, &range.first);
    while (address_pool_next(&range, &range.first));
}

bool guest_pool_init(struct guest_pool *p, const struct object *overlay)
{
    struct static_entry entry;
    struct prefix gateway;
    *p = (struct guest_pool){.overlay = overlay, .own = MAP_INIT};
    if (!overlay || !name_valid(overlay->name) || !overlay_subnet(overlay, 4, &p->subnet) ||
        subnet_fault(&p->subnet))
        return false;
    const struct address_pool all = address_pool_of(&p->subnet);
    p->first = number_of(&all.first);
    p->size = address_pool_size(&all);
    if (overlay_gateway(overlay, 4, &gateway))
        add_own(p, &gateway.ip);
    add_endpoints(p, value_get(overlay->spec, "assigned"));
    add_endpoints(p, value_get(overlay->spec, "address"));
    for (size_t i = 0; static_entries_each(overlay, &i, &entry);)
        add_own(p, &entry.address);
    add_leased(p);
    return true;
}

void guest_pool_done(struct guest_pool *p)
{
    map_done(&p->own);
}

bool guest_pool_has(const struct guest_pool *p, const struct ip *ip)
{
    return is_host_address(p, ip) && !map_get(&p->own, ip, sizeof(*ip));
}

uint32_t guest_pool_capacity(const struct guest_pool *p)
{
    return p->size - (uint32_t)p->own.n;
}

bool guest_pool_pick(
    const struct guest_pool *p, uint32_t *cursor, availability_fn fn, void *ctx, struct ip *ret)
{
    unsigned released = 0;
    for (uint32_t i = 0; i < p->size && released < RELEASED_SKIPS_MAX; i++) {
        const struct ip ip = ip_of(p->first + (p->size / 2 + *cursor + i) % p->size);
        yield();
        enum availability is = guest_pool_has(p, &ip) ? fn(ctx, &ip) : ADDRESS_TAKEN;
        if (is == ADDRESS_TAKEN)
            continue;
        if (is == ADDRESS_FREE || released == 0)
            *ret = ip;
        released++;
        if (is == ADDRESS_FREE)
            break;
    }
    if (released)
        *cursor = guest_pool_position_after(p, ret);
    return released > 0;
}

uint32_t guest_pool_position_after(const struct guest_pool *p, const struct ip *ip)
{
    if (!is_host_address(p, ip))
        return 0;
    return (number_of(ip) - p->first + 1 + p->size - p->size / 2) % p->size;
}
