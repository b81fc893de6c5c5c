/* shared_values.c: see draft/shared_values.h. */
#include "agent/draft/shared_values.h"

static bool has_every_node(
    const struct intent *in, const struct object *o, const struct value *by_node)
{
    const char *node;
    for (size_t i = 0; (node = intent_each_node_of(in, o, &i));)
        if (!value_get(by_node, node))
            return false;
    return true;
}

void shared_values_drop(
    const struct intent *in, const struct object *o, struct value *spec, const struct value *edit)
{
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++)
        if ((f->flags & FIELD_PER_NODE) && value_is(value_get(edit, f->name), VALUE_MAP) &&
            !value_is(value_get(spec, f->name), VALUE_MAP) &&
            has_every_node(in, o, value_get(edit, f->name)))
            value_set(spec, f->name, NULL);
}
