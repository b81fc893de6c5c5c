/* claim_range.c: see intent/ledger/claim_range.h. */
#include "intent/ledger/claim_range.h"

#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "intent/kinds/pools.h"
#include "intent/kinds/router.h"
#include "intent/kinds/router_announce.h"

/* --- keys --- */

bool claim_range_parse(enum claim_type type, const char *key, struct claim_range *ret)
{
    char text[PREFIX_TEXT], again[PREFIX_TEXT];
    size_t scope_n = strspn(key, "abcdefghijklmnopqrstuvwxyz0123456789._-");
    if (!claim_is_range(type) || scope_n == 0 || scope_n > CLAIM_SCOPE_MAX || key[scope_n] != ' ')
        return false;
    const char *rest = key + scope_n + 1;
    size_t n = strcspn(rest, " ");
    if (n >= sizeof(text))
        return false;
    *ret = (struct claim_range){.user = rest[n] ? rest + n + 1 : NULL};
    memcpy(ret->scope, key, scope_n);
    memcpy(text, rest, n);
    text[n] = '\0';
    if (type == CLAIM_SUBNET) {
        if (ret->user || prefix_parse(text, &ret->prefix) < 0)
            return false;
        ret->prefix = prefix_network(&ret->prefix);
        return strcmp(prefix_format(&ret->prefix, again), text) == 0;
    }
    if (!ret->user || !schema_node_name_valid(ret->user) || ip_parse(text, &ret->prefix.ip) < 0)
        return false;
    ret->prefix.len = (uint8_t)ip_bits(&ret->prefix.ip);
    return strcmp(ip_format(&ret->prefix.ip, again), text) == 0;
}

char *claim_subnet_key(const struct prefix *subnet, char ret[CLAIM_KEY_MAX + 1])
{
    char text[PREFIX_TEXT];
    snprintf(ret, CLAIM_KEY_MAX + 1, CLAIM_SCOPE_CLUSTER " %s", prefix_format(subnet, text));
    return ret;
}

char *claim_address_key(const struct ip *ip, const char *user, char ret[CLAIM_KEY_MAX + 1])
{
    char text[IP_TEXT];
    snprintf(ret, CLAIM_KEY_MAX + 1, CLAIM_SCOPE_CLUSTER " %s %.63s", ip_format(ip, text), user);
    return ret;
}

/* --- what an object claims --- */

static bool is_drawn(const struct object *o, const char *subnet)
{
    const struct value *list = object_value(o, "assigned_subnet", NULL);
    for (size_t i = 0; list && i < list->n; i++)
        if (strcmp(list->v[i]->s, subnet) == 0)
            return true;
    return false;
}

bool object_subnets_each(const struct object *o, claim_range_fn fn, void *ctx)
{
    const struct address_pools l = subnets_of_overlay(o);
    const char *router = overlay_is_routed(o) ? value_get_text(o->spec, "router") : NULL;
    char key[CLAIM_KEY_MAX + 1], name[IFNAME_KEY], text[PREFIX_TEXT];
    for (size_t i = 0; i < l.n; i++) {
        prefix_format(&l.v[i].subnet, text);
        if ((!router || is_drawn(o, text) || value_get(o->spec, ANNOUNCED_FIELD)) &&
            !fn(ctx, CLAIM_SUBNET, claim_subnet_key(&l.v[i].subnet, key)))
            return false;
        if (!router || !name_valid(router))
            continue;
        snprintf(key, sizeof(key), "router.%s %s", ifname_key(router, name), text);
        if (!fn(ctx, CLAIM_SUBNET, key))
            return false;
    }
    return true;
}

static bool each_outside_address(const struct object *router, claim_range_fn fn, void *ctx)
{
    char key[CLAIM_KEY_MAX + 1];
    struct ip ip;
    for (size_t i = 0; router_each_outside_address(router, &i, &ip);)
        if (!fn(ctx, CLAIM_ADDRESS, claim_address_key(&ip, CLAIM_USER_ROUTER, key)))
            return false;
    return true;
}

/* A faulty member may have written anything here, and a slot must stay decodable. */
static bool each_address(const struct value *list, const char *node, claim_range_fn fn, void *ctx)
{
    char key[CLAIM_KEY_MAX + 1];
    struct prefix p;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && i < POOLS_MAX; i++)
        if (value_is(list->v[i], VALUE_TEXT) && prefix_parse(list->v[i]->s, &p) == 0 &&
            schema_node_name_valid(node) &&
            !fn(ctx, CLAIM_ADDRESS, claim_address_key(&p.ip, node, key)))
            return false;
    return true;
}

bool object_ranges_each(const struct object *o, claim_range_fn fn, void *ctx)
{
    if (o->kind == KIND_ROUTER)
        return each_outside_address(o, fn, ctx);
    if (!pools_are_used(o))
        return true;
    const struct value *all = value_get(o->spec, "assigned");
    bool more = object_subnets_each(o, fn, ctx);
    for (size_t i = 0; more && value_is(all, VALUE_MAP) && i < all->n; i++)
        more = each_address(all->v[i], all->keys[i], fn, ctx);
    return more;
}

static bool is_another(void *ctx, enum claim_type type, const char *key)
{
    const struct claim *c = ctx;
    return c->type != type || strcmp(c->key, key) != 0;
}

bool object_has_range(const struct object *o, const struct claim *c)
{
    struct claim wanted = *c;
    struct claim_range r;
    if (o->kind == KIND_ROUTER)
        return !each_outside_address(o, is_another, &wanted);
    if (!pools_are_used(o) || !claim_range_parse(c->type, c->key, &r))
        return false;
    if (c->type == CLAIM_SUBNET)
        return !object_subnets_each(o, is_another, &wanted);
    const struct value *list = value_get(value_get(o->spec, "assigned"), r.user);
    return !each_address(list, r.user, is_another, &wanted);
}

static bool stop(void *ctx, enum claim_type type, const char *key)
{
    (void)ctx, (void)type, (void)key;
    return false;
}

bool change_has_ranges(const struct change *c)
{
    for (size_t i = 0; i < c->ops_n; i++)
        if (c->ops[i].type == OP_PUT && !object_ranges_each(c->ops[i].object, stop, NULL))
            return true;
    return false;
}

/* --- the index --- */

/* The first entry that does not begin before `r`. */
static size_t index_place(const struct subnet_index *x, const struct claim_range *r)
{
    size_t low = 0, high = x->n;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        const struct claim_range *at = &x->v[middle].range;
        int order = strcmp(at->scope, r->scope);
        if ((order ? order : ip_cmp(&at->prefix.ip, &r->prefix.ip)) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static bool overlaps_at(const struct subnet_index *x, size_t at, const struct claim_range *r)
{
    return at < x->n && strcmp(x->v[at].range.scope, r->scope) == 0 &&
           prefixes_overlap(&x->v[at].range.prefix, &r->prefix);
}

void *subnet_index_overlap(
    const struct subnet_index *x, const struct claim_range *r, size_t *cursor)
{
    size_t at = *cursor;
    if (at == 0) {
        at = index_place(x, r);
        at -= at > 0 && overlaps_at(x, at - 1, r); /* it contains `r` */
    }
    *cursor = at + 1;
    return overlaps_at(x, at, r) ? x->v[at].value : NULL;
}

bool subnet_index_add(struct subnet_index *x, const struct claim_range *r, void *value)
{
    const struct subnet_entry entry = {*r, value};
    size_t cursor = 0, at = index_place(x, r);
    if (subnet_index_overlap(x, r, &cursor))
        return false;
    VEC_PUSH(x, entry);
    memmove(x->v + at + 1, x->v + at, (x->n - 1 - at) * sizeof(entry));
    x->v[at] = entry;
    return true;
}

void subnet_index_remove(struct subnet_index *x, const struct claim_range *r)
{
    size_t at = index_place(x, r);
    memmove(x->v + at, x->v + at + 1, (--x->n - at) * sizeof(*x->v));
}
