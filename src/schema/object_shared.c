/* object_shared.c: the immutable form in which changes and the intent keep objects.
 *
 * It is read like any object, but is one allocation:
 *
 *     | struct object | maps, lists and its own texts | name | the characters of these texts |
 *
 * What others are likely to have too is interned: keys, numbers, references, nodes and source. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "schema/intern.h"
#include "schema/object.h"

/* A text ends where the part of struct value begins that only lists and maps use. */
enum { TEXT_BYTES = offsetof(struct value, s_n) + sizeof(size_t) };

struct size {
    size_t values, chars;
};

struct room { /* zeroed, and not used yet */
    char *values, *chars;
};

/* Where a value stands in a spec. */
struct place {
    const struct field *fields; /* of the kind, if the value is the spec itself */
    bool own_texts;             /* they are seldom those of another object */
};

static struct place child_place(struct place p, const struct value *v, size_t i)
{
    const struct field *f = p.fields && v->keys ? schema_field(p.fields, v->keys[i]) : NULL;
    if (f)
        p.own_texts = f->type == F_MAC || f->type == F_PREFIX || f->type == F_TEXT ||
                      f->type == F_IFNAME || f->type == F_NET;
    p.fields = NULL;
    return p;
}

static bool has_children(const struct value *v)
{
    return v->type == VALUE_LIST || v->type == VALUE_MAP;
}

/* Without its children. 0: it is interned. */
static size_t own_bytes(const struct value *v, struct place p)
{
    if (has_children(v))
        return (sizeof(*v) + v->n * sizeof(struct value *) + 7) / 8 * 8;
    return v->type == VALUE_TEXT && p.own_texts ? TEXT_BYTES : 0;
}

static void tree_measure(const struct value *v, struct place p, struct size *size)
{
    size->values += own_bytes(v, p);
    size->chars += v->type == VALUE_TEXT && p.own_texts ? v->s_n + 1 : 0;
    for (size_t i = 0; has_children(v) && i < v->n; i++)
        tree_measure(v->v[i], child_place(p, v, i), size);
}

static struct value *tree_copy(const struct value *v, struct place p, struct room *room)
{
    size_t bytes = own_bytes(v, p);
    if (bytes == 0)
        return intern_scalar(v);
    struct value *copy = (void *)room->values;
    room->values += bytes;
    copy->type = v->type;
    if (v->type == VALUE_TEXT) {
        copy->s = memcpy(room->chars, v->s, v->s_n + 1);
        copy->s_n = v->s_n;
        room->chars += v->s_n + 1;
        return copy;
    }
    copy->n = v->n;
    copy->v = (void *)(copy + 1);
    copy->keys = v->type == VALUE_MAP ? intern_texts(v->keys, v->n) : NULL;
    for (size_t i = 0; i < v->n; i++)
        copy->v[i] = tree_copy(v->v[i], child_place(p, v, i), room);
    return copy;
}

struct object *object_share(const struct object *o)
{
    if (o->refs) {
        struct object *same = (struct object *)o;
        same->refs++;
        return same;
    }
    const struct place top = {.fields = schema_kinds[o->kind].fields};
    size_t name_bytes = strlen(o->name) + 1, overhang = sizeof(struct value) - TEXT_BYTES;
    struct size size = {sizeof(*o), name_bytes};
    if (o->spec)
        tree_measure(o->spec, top, &size);
    struct object *copy = mem_alloc(size.values + (size.chars > overhang ? size.chars : overhang));
    char *name = (char *)copy + size.values;
    struct room room = {(char *)(copy + 1), name + name_bytes};
    *copy = *o;
    copy->refs = 1;
    copy->nodes.names = intern_texts(o->nodes.names, o->nodes.n);
    copy->nodes.selector = intern_text(o->nodes.selector);
    copy->source = intern_text(o->source);
    copy->spec = o->spec ? tree_copy(o->spec, top, &room) : NULL;
    copy->name = memcpy(name, o->name, name_bytes);
    return copy;
}

static void tree_release(const struct object *o, struct value *v)
{
    if (has_children(v)) {
        intern_release(v->keys);
        for (size_t i = 0; i < v->n; i++)
            tree_release(o, v->v[i]);
    } else if ((uintptr_t)v < (uintptr_t)o || (uintptr_t)v > (uintptr_t)o->name) {
        intern_release(v);
    }
}

void object_release(struct object *o)
{
    if (--o->refs > 0)
        return;
    if (o->spec)
        tree_release(o, o->spec);
    intern_release(o->nodes.names);
    intern_release(o->nodes.selector);
    intern_release(o->source);
    free(o);
}
