/* annotation.c: see annotation.h. */
#include "schema/annotation.h"

#include <string.h>

#include "schema/fields.h"
#include "schema/object.h"

const char GROUP_ANNOTATIONS[] = "Description and labels";
const char LABEL_COMMENT[] = "comment";

bool field_is_annotation(const struct field *f)
{
    return f && (f->group == GROUP_ANNOTATIONS || f->label == LABEL_COMMENT);
}

static void strip(const struct field *fields, struct value *map)
{
    for (const struct field *f = fields; value_is(map, VALUE_MAP) && f->name; f++) {
        const struct value *list = f->fields ? value_get(map, f->name) : NULL;
        for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
            strip(f->fields, list->v[i]);
        if (field_is_annotation(f))
            value_set(map, f->name, NULL);
    }
}

struct value *annotations_strip(const struct field *fields, const struct value *map)
{
    struct value *copy = value_clone(map);
    strip(fields, copy);
    return copy;
}

static bool is_annotation(const struct field *fields, const char *name)
{
    return field_is_annotation(schema_field(fields, name));
}

static bool lists_equal(const struct field *f, const struct value *a, const struct value *b)
{
    if (!f || !f->fields || !value_is(a, VALUE_LIST) || !value_is(b, VALUE_LIST) || a->n != b->n)
        return false;
    for (size_t i = 0; i < a->n; i++)
        if (!settings_equal(f->fields, a->v[i], b->v[i]))
            return false;
    return true;
}

/* It copies nothing: adding rules compares each with all that exist. */
bool settings_equal(const struct field *fields, const struct value *a, const struct value *b)
{
    if (!value_is(a, VALUE_MAP) || !value_is(b, VALUE_MAP))
        return value_equal(a, b);
    for (size_t i = 0; i < a->n; i++) {
        const struct value *other = value_get(b, a->keys[i]);
        if (!value_equal(a->v[i], other) && !is_annotation(fields, a->keys[i]) &&
            !lists_equal(schema_field(fields, a->keys[i]), a->v[i], other))
            return false;
    }
    for (size_t i = 0; i < b->n; i++)
        if (!value_get(a, b->keys[i]) && !is_annotation(fields, b->keys[i]))
            return false;
    return true;
}

bool settings_are_empty(const struct field *fields, const struct value *map)
{
    return settings_equal(fields, map, &(const struct value){.type = VALUE_MAP});
}

bool edit_only_annotates(const struct object *before, const struct object *after)
{
    const struct field *fields = after ? schema_kinds[after->kind].fields : NULL;
    if (!after || !before)
        return fields == nic_fields && after->spec->n > 0 &&
               settings_are_empty(fields, after->spec);
    return !value_equal(before->spec, after->spec) &&
           settings_equal(fields, before->spec, after->spec) &&
           strcmp(before->name, after->name) == 0 && nodes_equal(&before->nodes, &after->nodes);
}
