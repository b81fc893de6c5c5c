/* value_msgpack.c: values as msgpack, the form that is stored, sent and hashed.
 *
 * One value has one form: keys in the order of their bytes, everything else as pack.h has it, and
 * only this form is read, so that whoever decodes and encodes gets the same bytes. Foreign bytes
 * are checked whole, without reserving anything; what passes is read by msgpack-c, and cannot fail.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include <msgpack.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "base/yield.h"
#include "schema/codec/pack.h"
#include "schema/codec/pack_head.h"
#include "schema/value.h"

/* --- the check --- */

enum limit { LIMIT_NONE, LIMIT_DEPTH, LIMIT_VALUES };

struct check {
    const uint8_t *p; /* what stands next: at the end, or where it stopped */
    size_t n;
    size_t values;
    enum limit passed;
};

struct text {
    const char *s;
    size_t n;
};

static bool check_value(struct check *c, unsigned depth);

static void check_pass(struct check *c, size_t n)
{
    c->p += n;
    c->n -= n;
}

static bool check_text(struct check *c, struct text *ret)
{
    struct pack_head head;
    if (!pack_head(c->p, c->n, &head) || head.type != PACK_TEXT || head.count > VALUE_TEXT_MAX)
        return false;
    *ret = (struct text){(const char *)c->p + head.bytes, head.count};
    check_pass(c, head.bytes + head.count);
    return !memchr(ret->s, 0, ret->n) && utf8_valid(ret->s, ret->n);
}

static bool text_before(const struct text *a, const struct text *b)
{
    int order = memcmp(a->s, b->s, a->n < b->n ? a->n : b->n);
    return order < 0 || (order == 0 && a->n < b->n);
}

static bool check_pairs(struct check *c, size_t n, unsigned depth)
{
    struct text key, before;
    for (size_t i = 0; i < n; i++) {
        if (!check_text(c, &key) || (i > 0 && !text_before(&before, &key)) ||
            !check_value(c, depth + 1))
            return false;
        before = key;
    }
    return true;
}

static bool check_elements(struct check *c, size_t n, unsigned depth)
{
    for (size_t i = 0; i < n; i++)
        if (!check_value(c, depth + 1))
            return false;
    return true;
}

static bool check_limit(struct check *c, enum limit limit)
{
    c->passed = limit;
    return false;
}

static bool check_value(struct check *c, unsigned depth)
{
    struct pack_head head;
    struct text text;
    if (++c->values > VALUE_NODES_MAX)
        return check_limit(c, LIMIT_VALUES);
    if (!pack_head(c->p, c->n, &head) || head.type == PACK_BIN) /* binaries are of records only */
        return false;
    if (head.type == PACK_TEXT)
        return check_text(c, &text);
    bool parent = head.type == PACK_ARRAY || head.type == PACK_MAP;
    if (parent && depth >= VALUE_DEPTH_MAX)
        return check_limit(c, LIMIT_DEPTH);
    if (c->p[0] == 0xcf && c->p[1] & 0x80) /* beyond the 63 bits that a value has */
        return false;
    check_pass(c, head.bytes);
    if (head.type == PACK_MAP)
        return check_pairs(c, head.count, depth);
    return !parent || check_elements(c, head.count, depth);
}

/* --- reading --- */

/* What is left of the one allocation that a tree is laid into. */
struct room {
    struct value *values;
    void **pointers;
    char *chars;
};

/* An empty text has no address in msgpack-c. */
static char *text_of(const msgpack_object_str *s, struct room *room)
{
    char *text = memcpy(room->chars, s->size ? s->ptr : "", s->size);
    text[s->size] = 0;
    room->chars += s->size + 1;
    return text;
}

static void *pointers_of(size_t n, struct room *room)
{
    room->pointers += n;
    return room->pointers - n;
}

static struct value *value_of(const msgpack_object *o, struct room *room)
{
    struct value *v = room->values++;
    switch (o->type) {
    case MSGPACK_OBJECT_NIL:
        *v = (struct value){.type = VALUE_NULL};
        return v;
    case MSGPACK_OBJECT_BOOLEAN:
        *v = (struct value){.type = VALUE_BOOL, .b = o->via.boolean};
        return v;
    case MSGPACK_OBJECT_POSITIVE_INTEGER:
    case MSGPACK_OBJECT_NEGATIVE_INTEGER:
        *v = (struct value){.type = VALUE_INT, .i = o->via.i64};
        return v;
    case MSGPACK_OBJECT_STR:
        *v = (struct value){
            .type = VALUE_TEXT, .s = text_of(&o->via.str, room), .s_n = o->via.str.size};
        return v;
    case MSGPACK_OBJECT_ARRAY:
        *v = (struct value){.type = VALUE_LIST, .n = o->via.array.size};
        v->v = pointers_of(v->n, room);
        for (size_t i = 0; i < v->n; i++)
            v->v[i] = value_of(&o->via.array.ptr[i], room);
        return v;
    case MSGPACK_OBJECT_MAP:
        *v = (struct value){.type = VALUE_MAP, .n = o->via.map.size};
        v->v = pointers_of(v->n, room);
        v->keys = pointers_of(v->n, room);
        for (size_t i = 0; i < v->n; i++) {
            v->keys[i] = text_of(&o->via.map.ptr[i].key.via.str, room);
            v->v[i] = value_of(&o->via.map.ptr[i].val, room);
        }
        return v;
    case MSGPACK_OBJECT_FLOAT32:
    case MSGPACK_OBJECT_FLOAT64:
    case MSGPACK_OBJECT_BIN:
    case MSGPACK_OBJECT_EXT:
        break;
    }
    assert(false && "the check has let through what no value is");
    return NULL;
}

/* Each value needs two pointers at most, and a text with its NUL is no longer than with its head.
 */
static struct value *view_of(const msgpack_object *tree, size_t n, size_t values)
{
    size_t bytes = values * (sizeof(struct value) + 2 * sizeof(void *)) + n;
    struct room room = {.values = mem_resize(NULL, bytes)};
    room.pointers = (void *)(room.values + values);
    room.chars = (char *)(room.pointers + 2 * values);
    return value_of(tree, &room);
}

/* Most records are small: msgpack-c's tree gets the room that it needs at most, a key and a value
 * for each, and not the 8 KiB that it would take. */
static struct value *value_read(const uint8_t *p, size_t n, size_t values)
{
    const size_t room = 2 * values * sizeof(msgpack_object);
    msgpack_zone zone;
    msgpack_object tree;
    if (!msgpack_zone_init(&zone, room < MSGPACK_ZONE_CHUNK_SIZE ? room : MSGPACK_ZONE_CHUNK_SIZE))
        mem_exhausted();
    msgpack_unpack_return r = msgpack_unpack((const char *)p, n, NULL, &zone, &tree);
    if (r == MSGPACK_UNPACK_NOMEM_ERROR)
        mem_exhausted();
    assert(r == MSGPACK_UNPACK_SUCCESS);
    struct value *v = view_of(&tree, n, values);
    msgpack_zone_destroy(&zone);
    return v;
}

int value_view_msgpack(const uint8_t *p, size_t n, struct value_view *ret, struct err *e)
{
    struct check c = {.p = p, .n = n};
    if (check_value(&c, 0) && c.n == 0) {
        *ret = (struct value_view){value_read(p, n, c.values), c.values};
        return 0;
    }
    size_t at = (size_t)(c.p - p);
    if (c.passed != LIMIT_NONE)
        return err_set(e, ERR_LIMIT, what("byte %zu: the record is too large", at),
            c.passed == LIMIT_DEPTH ? why("the limit is %d levels of nesting", VALUE_DEPTH_MAX)
                                    : why("the limit is %d values", VALUE_NODES_MAX),
            NULL);
    return err_set(e, ERR_SYNTAX, what("byte %zu: malformed record", at),
        "a value is truncated, too long, of an unsupported type, or not in canonical form", NULL);
}

void value_view_done(struct value_view *view)
{
    free((void *)view->root);
    *view = (struct value_view){0};
}

int value_from_msgpack(const uint8_t *p, size_t n, struct value **ret_value, struct err *e)
{
    struct value_view view;
    int r = value_view_msgpack(p, n, &view, e);
    if (r < 0)
        return r;
    yield_forbid(); /* callers decode into what others read */
    *ret_value = value_clone(view.root);
    yield_allow();
    value_view_done(&view);
    return 0;
}

/* --- writing --- */

struct pair {
    const char *key;
    const struct value *v;
};

static int pair_cmp(const void *a, const void *b)
{
    return strcmp(((const struct pair *)a)->key, ((const struct pair *)b)->key);
}

static void write_map(const struct value *map, struct buf *ret)
{
    struct pair *pairs = mem_alloc(map->n * sizeof(*pairs));
    for (size_t i = 0; i < map->n; i++)
        pairs[i] = (struct pair){map->keys[i], map->v[i]};
    qsort(pairs, map->n, sizeof(*pairs), pair_cmp);
    pack_map(ret, map->n);
    for (size_t i = 0; i < map->n; i++) {
        pack_text(ret, pairs[i].key);
        value_to_msgpack(pairs[i].v, ret);
    }
    free(pairs);
}

void value_to_msgpack(const struct value *v, struct buf *ret)
{
    switch (v->type) {
    case VALUE_NULL:
        pack_nil(ret);
        break;
    case VALUE_BOOL:
        pack_bool(ret, v->b);
        break;
    case VALUE_INT:
        pack_int(ret, v->i);
        break;
    case VALUE_TEXT:
        pack_text(ret, v->s);
        break;
    case VALUE_LIST:
        pack_array(ret, v->n);
        for (size_t i = 0; i < v->n; i++)
            value_to_msgpack(v->v[i], ret);
        break;
    case VALUE_MAP:
        write_map(v, ret);
        break;
    }
}
