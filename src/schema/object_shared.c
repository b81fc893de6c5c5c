/* object_shared.c: the immutable form in which changes and the intent keep objects.
 *
 * It is read like any object, but is one allocation:
 *
 *     | struct object | maps, lists and the object's own texts | name |
 *
 * What others are likely to have too is interned: keys, numbers, references, nodes and source. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "schema/intern.h"
#include "schema/object.h"

/* A text's characters begin in the part of struct value that only lists and maps use. */
enum { TEXT_AT = offsetof(struct value, s_n) + sizeof(size_t) };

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
    const size_t align = _Alignof(struct value);
    if (has_children(v))
        return sizeof(*v) + v->n * sizeof(struct value *);
    if (v->type != VALUE_TEXT || !p.own_texts)
        return 0;
    size_t bytes = (TEXT_AT + v->s_n + align) / align * align;
    return bytes > sizeof(*v) ? bytes : sizeof(*v);
}

static size_t tree_bytes(const struct value *v, struct place p)
{
    size_t bytes = own_bytes(v, p);
    for (size_t i = 0; has_children(v) && i < v->n; i++)
        bytes += tree_bytes(v->v[i], child_place(p, v, i));
    return bytes;
}

/* Into the zeroed memory at *room, which it advances. */
static struct value *tree_copy(const struct value *v, struct place p, char **room)
{
    size_t bytes = own_bytes(v, p);
    if (bytes == 0)
        return intern_scalar(v);
    char *at = *room;
    struct value *copy = (void *)at;
    *room += bytes;
    copy->type = v->type;
    if (v->type == VALUE_TEXT) {
        copy->s = at + TEXT_AT;
        copy->s_n = v->s_n;
        memcpy(copy->s, v->s, v->s_n + 1);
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
    size_t spec_bytes = o->spec ? tree_bytes(o->spec, top) : 0, name_bytes = strlen(o->name) + 1;
    struct object *copy = mem_alloc(sizeof(*o) + spec_bytes + name_bytes);
    char *room = (char *)(copy + 1);
    *copy = *o;
    copy->refs = 1;
    copy->nodes.names = intern_texts(o->nodes.names, o->nodes.n);
    copy->nodes.selector = intern_text(o->nodes.selector);
    copy->source = intern_text(o->source);
    copy->spec = o->spec ? tree_copy(o->spec, top, &room) : NULL;
    copy->name = memcpy(room, o->name, name_bytes);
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
