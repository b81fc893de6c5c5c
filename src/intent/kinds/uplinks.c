/* uplinks.c: see uplinks.h. */
#include "intent/kinds/uplinks.h"

static const struct value *field_of(const struct object *o, const char *node)
{
    return o && o->kind == KIND_SWITCH ? object_value(o, "uplink", node) : NULL;
}

size_t uplinks_count(const struct object *o, const char *node)
{
    const struct value *v = field_of(o, node);
    return value_is(v, VALUE_LIST) ? v->n : v != NULL;
}

const char *uplinks_each(const struct object *o, const char *node, size_t *cursor)
{
    const struct value *v = field_of(o, node);
    size_t i = (*cursor)++;
    if (value_is(v, VALUE_LIST))
        return i < v->n ? v->v[i]->s : NULL;
    return v && i == 0 ? v->s : NULL;
}

bool uplinks_may_loop(const struct object *o, const char *node)
{
    return uplinks_count(o, node) > 1 && !object_bool(o, "stp", node);
}

uint16_t uplinks_native_vlan(const struct object *o)
{
    const struct value *v = object_value(o, "native_vlan", NULL);
    return v ? (uint16_t)v->i : NATIVE_VLAN_DEFAULT;
}
