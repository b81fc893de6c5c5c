/* alias.c: values that a YAML file names and repeats.
 *
 * A repeated value is a copy, so that nothing downstream meets a tree with two parents. It is
 * weighed before it is copied. */
#include "schema/codec/alias.h"

#include <string.h>

void alias_name(struct aliases *a, const char *name, const struct value *v)
{
    map_set_str(&a->named, name, (void *)v);
}

struct weight {
    size_t values, bytes;
    unsigned depth;
};

static void weigh(const struct value *v, unsigned depth, struct weight *w)
{
    w->values++;
    if (depth > w->depth)
        w->depth = depth;
    if (v->type == VALUE_TEXT)
        w->bytes += v->s_n;
    if (v->type != VALUE_LIST && v->type != VALUE_MAP)
        return;
    for (size_t i = 0; i < v->n; i++) {
        if (v->type == VALUE_MAP)
            w->bytes += strlen(v->keys[i]);
        weigh(v->v[i], depth + 1, w);
    }
}

int alias_copy(
    struct aliases *a, const char *name, unsigned depth, struct value **ret_value, struct err *e)
{
    const struct value *v = map_get_str(&a->named, name);
    struct weight w = {0};
    if (!v)
        return err_set(e, ERR_NOT_FOUND, what("the alias *%.64s is undefined", name),
            why("there is no anchor &%.64s earlier in this document", name),
            fix("define the anchor first; an anchor is valid only until the next ---"));
    weigh(v, depth, &w);
    if (w.depth > VALUE_DEPTH_MAX)
        return err_set(e, ERR_LIMIT,
            what("the values are nested deeper than %d levels", VALUE_DEPTH_MAX),
            why("the alias *%.64s adds further levels of nesting", name), NULL);
    a->values += w.values;
    a->bytes += w.bytes;
    if (a->values > ALIAS_VALUES_MAX || a->bytes > ALIAS_BYTES_MAX)
        return err_set(e, ERR_LIMIT, "the file is too large after expanding its aliases",
            why("aliases can add at most %d values or %d MiB, and *%.64s exceeds that",
                ALIAS_VALUES_MAX, ALIAS_BYTES_MAX >> 20, name),
            fix("use fewer aliases, or split the file"));
    *ret_value = value_clone(v);
    return 0;
}

void alias_forget(struct aliases *a)
{
    map_done(&a->named);
    value_free(a->merged);
    a->named = MAP_INIT;
    a->merged = NULL;
}

bool alias_can_merge(const struct value *v)
{
    if (v->type != VALUE_LIST)
        return v->type == VALUE_MAP;
    for (size_t i = 0; i < v->n; i++)
        if (v->v[i]->type != VALUE_MAP)
            return false;
    return true;
}

static void merge_one(struct value *map, const struct value *from, struct map *seen)
{
    for (size_t i = 0; i < from->n; i++)
        if (!map_set_str(seen, from->keys[i], map))
            value_append(map, from->keys[i], value_clone(from->v[i]));
}

void alias_merge(struct aliases *a, struct value *map, struct value *from, struct map *seen)
{
    if (from->type == VALUE_MAP)
        merge_one(map, from, seen);
    for (size_t i = 0; from->type == VALUE_LIST && i < from->n; i++)
        merge_one(map, from->v[i], seen);
    if (!a->merged)
        a->merged = value_list();
    value_add(a->merged, from);
}
