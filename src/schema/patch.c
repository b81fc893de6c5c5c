/* patch.c: see patch.h. Pure. */
#include "schema/patch.h"

#include <string.h>

#include "schema/annotation.h"
#include "schema/command_line.h"
#include "schema/schema_walk.h"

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
                fix("give every node of the object its own value as NODE=VALUE, in one change"));
    for (const struct field *f = kind->fields; f->name; f++)
        if (field_is_split(f, spec, patch))
            value_set(spec, f->name, value_for_each(nodes, value_get(spec, f->name)));
    value_merge_patch(spec, patch);
    return 0;
}

/* The peer `any` is the same as no member. */
static bool is_any_peer(const struct value *peers)
{
    return !peers || (value_is(peers, VALUE_LIST) && peers->n == 1 &&
                         value_is(peers->v[0], VALUE_TEXT) && strcmp(peers->v[0]->s, "any") == 0);
}

static bool has_all(const struct value *list, const struct value *items)
{
    for (size_t i = 0; i < items->n; i++) {
        size_t k = 0;
        while (k < list->n && !value_equal(list->v[k], items->v[i]))
            k++;
        if (k == list->n)
            return false;
    }
    return true;
}

/* Peers are stored in the order given, which has no effect. */
static bool peers_equal(const struct value *a, const struct value *b)
{
    if (value_equal(a, b) || (is_any_peer(a) && is_any_peer(b)))
        return true;
    return value_is(a, VALUE_LIST) && value_is(b, VALUE_LIST) && has_all(a, b) && has_all(b, a);
}

static bool entries_equal(const struct field *f, const struct value *a, const struct value *b)
{
    if (!f->fields)
        return value_equal(a, b);
    for (const struct field *m = f->fields; m->name; m++) {
        const struct value *x = value_get(a, m->name), *y = value_get(b, m->name);
        if (!(m->type == F_PEER ? peers_equal(x, y) : value_equal(x, y)) && !field_is_annotation(m))
            return false;
    }
    return true;
}

/* The entry of the list that differs from `entry` in its comment at most; NULL: none. */
static struct value *list_find(
    const struct field *f, const struct value *list, const struct value *entry)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (entries_equal(f, list->v[i], entry))
            return list->v[i];
    return NULL;
}

/* `raw` is the entry as it was given: an empty comment, which removes one, has no normal form. */
static void list_add(
    const struct field *f, struct value *list, const struct value *entry, const struct value *raw)
{
    struct value *same = list_find(f, list, entry);
    const struct value *comment = value_get(entry, "comment");
    if (!same)
        value_add(list, value_clone(entry));
    else if (comment || value_get(raw, "comment"))
        value_set(same, "comment", comment ? value_clone(comment) : NULL);
}

static int refuse_absent(
    const struct field *f, const struct value *list, const struct value *entry, struct err *e)
{
    enum { SHOWN_BYTES = 200 };
    struct buf text = BUF_INIT, known = BUF_INIT;
    size_t shown = 0, n = value_is(list, VALUE_LIST) ? list->n : 0;
    command_value(entry, &text);
    for (; shown < n && known.n < SHOWN_BYTES; shown++) {
        buf_add_str(&known, shown ? "; " : "");
        command_value(list->v[shown], &known);
    }
    int r = err_set(e, ERR_NOT_FOUND, what("%s has no entry %.120s", f->name, buf_cstr(&text)),
        why("an entry is removed only if all of its members match, except for a comment"),
        n ? fix("give one of its entries: %s%s", buf_cstr(&known), shown < n ? "; and more" : "")
          : fix("check the field; this one has no entries"));
    err_detail(e, "entry-absent");
    buf_done(&text);
    buf_done(&known);
    return r;
}

static int edit_list(const struct field *f, struct value *spec, const struct value *entries,
    const struct value *raw, enum patch_mode mode, struct err *e)
{
    const struct value *was = value_get(spec, f->name);
    bool removes = mode != PATCH_ADD;
    for (size_t i = 0; mode == PATCH_REMOVE && i < entries->n; i++)
        if (!list_find(f, was, entries->v[i]))
            return refuse_absent(f, was, entries->v[i], e);
    struct value *list = value_list();
    for (size_t i = 0; value_is(was, VALUE_LIST) && i < was->n; i++)
        if (!removes || !list_find(f, entries, was->v[i]))
            value_add(list, value_clone(was->v[i]));
    for (size_t i = 0; !removes && i < entries->n; i++)
        list_add(f, list, entries->v[i], raw->type == VALUE_LIST && i < raw->n ? raw->v[i] : raw);
    value_set(spec, f->name, list);
    return 0;
}

/* Entries are compared in their normal form. */
static int edit_field(const struct kind_info *kind, const struct field *f, struct value *spec,
    const struct value *raw, enum patch_mode mode, struct err *e)
{
    struct errs errs = {0};
    struct check c = {.kind = kind, .errs = &errs};
    struct value *entries = check_field(&c, f, raw);
    int r = c.first;
    if (r < 0)
        *e = errs.v[0];
    else if (entries)
        r = edit_list(f, spec, entries, raw, mode, e);
    value_free(entries);
    buf_done(&c.at);
    errs_done(&errs);
    return r;
}

int patch_entries(const struct kind_info *kind, struct value *spec, const struct value *entries,
    enum patch_mode mode, struct err *e)
{
    int r = 0;
    for (size_t i = 0; r == 0 && value_is(entries, VALUE_MAP) && i < entries->n; i++) {
        const struct field *f = schema_field(kind->fields, entries->keys[i]);
        if (!f)
            return schema_field_unknown(kind, NULL, entries->keys[i], e);
        if (!(f->flags & FIELD_LIST) || f->flags & FIELD_PER_NODE)
            return err_set(e, ERR_FIELD_TYPE, what("%s cannot be edited by entry", f->name),
                why("the field is not a list with one value for all nodes"),
                fix("set the whole field"));
        r = edit_field(kind, f, spec, entries->v[i], mode, e);
    }
    return r;
}
