/* pools.c: see intent/kinds/pools.h. */
#include "intent/kinds/pools.h"

#include <string.h>

#include "intent/kinds/router.h"

static const struct value *list_of(const struct object *o, const char *field, const char *node)
{
    return value_get(o->spec, field) && schema_field(schema_kinds[o->kind].fields, field)
               ? object_value(o, field, node)
               : NULL;
}

static const struct value *subnet_list(const struct object *o)
{
    return K_SWITCHES & 1U << o->kind ? object_value(o, "subnet", NULL) : NULL;
}

bool pools_field_is_assigned(const char *field)
{
    return strncmp(field, "assigned", strlen("assigned")) == 0;
}

bool pools_are_used(const struct object *o)
{
    return list_of(o, "address_pool", NULL) || subnet_list(o) ||
           ((K_ADDRESSED | K(OVERLAY)) & 1U << o->kind &&
               (value_get(o->spec, "assigned") || value_get(o->spec, "assigned_subnet")));
}

static void add_pools(const struct value *list, struct address_pools *ret)
{
    for (size_t i = 0; list && i < list->n && ret->n < POOLS_MAX; i++)
        ret->n += address_pool_parse(list->v[i]->s, &ret->v[ret->n], NULL) == 0;
}

bool subnet_is_auto(const struct object *o)
{
    const struct value *list = subnet_list(o);
    for (size_t i = 0; list && i < list->n; i++)
        if (strcmp(list->v[i]->s, "auto") == 0)
            return true;
    return false;
}

struct address_pools subnets_of_overlay(const struct object *o)
{
    struct address_pools l = {.n = 0};
    add_pools(subnet_list(o), &l);
    if (subnet_is_auto(o))
        add_pools(list_of(o, "assigned_subnet", NULL), &l);
    return l;
}

struct address_pools pools_of(const struct object *o)
{
    struct address_pools l = {.n = 0};
    if (o->kind == KIND_OVERLAY && !overlay_is_routed(o))
        l = subnets_of_overlay(o);
    add_pools(list_of(o, "address_pool", NULL), &l);
    return l;
}

bool pools_serve(const struct object *o, const char *node)
{
    const struct value *own = value_get(o->spec, "address");
    return !(value_is(own, VALUE_MAP) ? value_get(own, node) : own) && !object_is(o, "dhcp", node);
}

bool pool_address(
    const struct object *o, const char *node, const struct address_pool *p, struct ip *ret)
{
    const struct value *list = list_of(o, "assigned", node);
    struct prefix a;
    for (size_t i = 0; list && i < list->n; i++) {
        if (prefix_parse(list->v[i]->s, &a) == 0 && address_pool_has(p, &a.ip)) {
            *ret = a.ip;
            return true;
        }
    }
    return false;
}

bool pools_lack(const struct object *o, const char *node, struct address_pool *ret)
{
    struct ip ip;
    if (!o || !pools_are_used(o) || !pools_serve(o, node))
        return false;
    struct address_pools l = pools_of(o);
    for (size_t i = 0; i < l.n; i++) {
        if (pool_address(o, node, &l.v[i], &ip))
            continue;
        if (ret)
            *ret = l.v[i];
        return true;
    }
    return false;
}
