/* patch.c: see patch.h. Pure. */
#include "schema/patch.h"

#include <string.h>

/* Whether the edit is about single nodes, and the field has one value for all of them. */
static bool field_is_split(
    const struct field *f, const struct value *spec, const struct value *patch)
{
    const struct value *was = value_get(spec, f->name), *now = value_get(patch, f->name);
    return (f->flags & FIELD_PER_NODE) && value_is(now, VALUE_MAP) && was &&
           was->type != VALUE_NULL && was->type != VALUE_MAP;
}

static struct value *value_for_each(const struct nodes *nodes, const struct value *v)
{
    struct value *map = value_map();
    for (size_t i = 0; i < nodes->n; i++)
        value_set(map, nodes->names[i], value_clone(v));
    return map;
}

int patch_spec(const struct kind_info *kind, const struct nodes *nodes, struct value *spec,
    const struct value *patch, struct err *e)
{
    if (!value_is(patch, VALUE_MAP))
        return 0;
    for (const struct field *f = kind->fields; f->name; f++)
        if (nodes->type != NODES_LIST && field_is_split(f, spec, patch))
            return err_set(e, ERR_FIELD_CONFLICT, what("%s has one value for all nodes", f->name),
                why("a per-node value would remove the shared value from the other nodes, "
                    "including future ones"),
                fix("unset the field first, then give every node its own value as NODE=VALUE"));
    for (const struct field *f = kind->fields; f->name; f++)
        if (field_is_split(f, spec, patch))
            value_set(spec, f->name, value_for_each(nodes, value_get(spec, f->name)));
    value_merge_patch(spec, patch);
    return 0;
}
