/* node_rename.c: see node_rename.h. */
#include "intent/node_rename.h"

#include <string.h>

static bool names_follow(struct nodes *n, const char *name, const char *to)
{
    struct value *list = value_list();
    bool found = false;
    for (size_t i = 0; n->type == NODES_LIST && i < n->n; i++) {
        bool same = strcmp(n->names[i], name) == 0;
        found |= same;
        if (!same || to)
            value_add(list, value_text(same ? to : n->names[i]));
    }
    struct nodes after;
    if (found && list->n && nodes_parse(list, &after, NULL) == 0) {
        nodes_done(n);
        *n = after;
    }
    value_free(list);
    return found;
}

static bool map_follows(struct value *map, const char *name, const char *to)
{
    struct value *was = value_is(map, VALUE_MAP) ? value_get(map, name) : NULL;
    if (!was)
        return false;
    was = value_clone(was);
    value_set(map, name, NULL);
    if (to)
        value_set(map, to, was);
    else
        value_free(was);
    return true;
}

/* The ends of an overlay: the only structs that name nodes. */
static bool ends_follow(struct value *spec, const char *name, const char *to)
{
    struct value *ends = value_get(spec, "endpoints"), *kept = value_list();
    bool found = false;
    for (size_t i = 0; value_is(ends, VALUE_LIST) && i < ends->n; i++) {
        const char *node = value_get_text(ends->v[i], "node");
        bool same = node && strcmp(node, name) == 0;
        found |= same;
        if (same && !to)
            continue;
        struct value *end = value_add(kept, value_clone(ends->v[i]));
        if (same)
            value_set_text(end, "node", to);
    }
    if (found)
        value_set(spec, "endpoints", kept);
    else
        value_free(kept);
    return found;
}

static bool list_follows(struct value *spec, const char *field, const char *name, const char *to)
{
    const struct value *list = value_get(spec, field);
    struct value *kept = value_list();
    bool found = false;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++) {
        bool same = value_is(list->v[i], VALUE_TEXT) && strcmp(list->v[i]->s, name) == 0;
        found |= same;
        if (!same || to)
            value_add(kept, same ? value_text(to) : value_clone(list->v[i]));
    }
    if (found)
        value_set(spec, field, kept->n ? value_clone(kept) : NULL);
    value_free(kept);
    return found;
}

bool node_renamed_in(struct object *o, const char *name, const char *to)
{
    bool found = names_follow(&o->nodes, name, to);
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++)
        if (f->flags & FIELD_PER_NODE)
            found |= map_follows(value_get(o->spec, f->name), name, to);
        else if (f->type == F_NODE && f->flags & FIELD_LIST)
            found |= list_follows(o->spec, f->name, name, to);
    return o->kind == KIND_OVERLAY ? ends_follow(o->spec, name, to) || found : found;
}
