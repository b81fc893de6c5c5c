/* heard_objects.c: see agent/cluster/heard_objects.h. */
#include "agent/cluster/heard_objects.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/map.h"
#include "base/mem.h"
#include "gossip/bytes.h"
#include "netcfg/reconcile/reconcile.h"
#include "schema/codec/pack.h"
#include "schema/codec/pack_head.h"
#include "schema/err_value.h"

enum { REASON_BYTES_MAX = 2 * sizeof(struct err) }; /* a reader copies it for each object */

struct place {
    const uint8_t *entry;
    const struct heard_cause *cause;
};

struct heard_objects {
    struct buf bytes; /* causes; until a legacy list is parsed, that list */
    bool legacy, parsed, malformed;
    struct {
        struct heard_cause *v;
        size_t n, cap;
    } causes;
    size_t n, exceptions;
    struct place *index; /* n, by object ID; NULL until the first search */
};

void heard_entry_add(struct buf *entries, const object_id *id, int64_t since_s)
{
    buf_add(entries, id->b, ID_BYTES);
    bytes_add_u32(entries, since_s > 0 && since_s <= UINT32_MAX ? (uint32_t)since_s : 0);
}

void heard_cause_add(
    struct buf *causes, const char *state, const struct buf *reason, const struct buf *entries)
{
    pack_array(causes, 3);
    pack_text(causes, state);
    pack_bin(causes, reason->p, reason->n);
    pack_bin(causes, entries->p, entries->n);
}

struct heard_objects *heard_objects_new(const uint8_t *causes, size_t n)
{
    struct heard_objects *x = MEM_NEW(struct heard_objects);
    buf_add(&x->bytes, causes, n);
    return x;
}

/* --- names in reasons ------------------------------------------------------------------------- */

static bool is_in_word(char c)
{
    return isalnum((unsigned char)c) || c == '.' || c == '_' || c == '-';
}

void heard_text_rename(const char *text, const char *from, const char *to, struct buf *ret)
{
    const char *done = text;
    size_t n = strlen(from);
    for (const char *at = text; n > 0 && (at = strstr(at, from)); at += n) {
        if ((at > text && is_in_word(at[-1])) || is_in_word(at[n]))
            continue;
        buf_add(ret, done, (size_t)(at - done));
        buf_add_str(ret, to);
        done = at + n;
    }
    buf_add_str(ret, done);
}

void heard_reason_rename(struct value *reason, const char *from, const char *to)
{
    for (size_t i = 0; (reason->type == VALUE_MAP || reason->type == VALUE_LIST) && i < reason->n;
         i++) {
        struct value **v = &reason->v[i];
        struct buf text = BUF_INIT;
        if ((*v)->type != VALUE_TEXT) {
            heard_reason_rename(*v, from, to);
        } else if ((*v)->s_n < ERR_ACTIONS_MAX &&
                   !(reason->keys && strcmp(reason->keys[i], "what") == 0)) {
            heard_text_rename((*v)->s, from, to, &text);
            value_free(*v);
            *v = value_text(buf_cstr(&text));
        }
        buf_done(&text);
    }
}

/* --- the list of versions before 0.4 ---------------------------------------------------------- */

/* The length of the value that begins here; 0: it is cut off, or none. */
static size_t value_bytes(const uint8_t *p, size_t n)
{
    struct pack_head head;
    size_t at = 0;
    for (size_t left = 1; left > 0; left--) {
        if (!pack_head(p + at, n - at, &head))
            return 0;
        at += head.bytes;
        if (head.type == PACK_TEXT || head.type == PACK_BIN)
            at += head.count;
        else if (head.type == PACK_ARRAY)
            left += head.count;
        else if (head.type == PACK_MAP)
            left += 2 * head.count;
    }
    return at;
}

static bool is_key(const uint8_t *p, size_t n, const char *key)
{
    struct pack_head head;
    return pack_head(p, n, &head) && head.type == PACK_TEXT && head.count == strlen(key) &&
           memcmp(p + head.bytes, key, head.count) == 0;
}

struct heard_objects *heard_objects_take(const struct buf *said, struct buf *ret_rest)
{
    struct pack_head head;
    size_t at, key, n;
    if (pack_head(said->p, said->n, &head) && head.type == PACK_MAP) {
        at = head.bytes;
        for (size_t i = 0; i < head.count; i++, at += key + n) {
            key = value_bytes(said->p + at, said->n - at);
            n = key ? value_bytes(said->p + at + key, said->n - at - key) : 0;
            if (n == 0)
                break;
            if (!is_key(said->p + at, key, "objects"))
                continue;
            struct heard_objects *x = heard_objects_new(said->p + at + key, n);
            x->legacy = true;
            pack_map(ret_rest, head.count - 1);
            buf_add(ret_rest, said->p + head.bytes, at - head.bytes);
            buf_add(ret_rest, said->p + at + key + n, said->n - at - key - n);
            return x;
        }
    }
    buf_add(ret_rest, said->p, said->n);
    return NULL;
}

struct legacy_cause {
    const char *state;
    struct buf reason, entries;
};

static void legacy_row_add(struct map *causes, const struct value *row)
{
    struct buf key = BUF_INIT;
    object_id id;
    if (!value_is(row, VALUE_LIST) || row->n < 3 || !value_is(row->v[0], VALUE_TEXT) ||
        !value_is(row->v[1], VALUE_TEXT) || row->v[1]->s_n > HEARD_STATE_MAX ||
        !value_is(row->v[2], VALUE_INT) || hex_decode(row->v[0]->s, id.b, sizeof(id.b)) < 0)
        return;
    if (row->n > 3 && value_is(row->v[3], VALUE_MAP))
        value_to_msgpack(row->v[3], &key);
    size_t reason_n = key.n;
    buf_add(&key, row->v[1]->s, row->v[1]->s_n + 1);
    struct legacy_cause *c = map_get(causes, key.p, key.n);
    if (!c) {
        c = MEM_NEW(struct legacy_cause);
        c->state = row->v[1]->s;
        buf_add(&c->reason, key.p, reason_n);
        map_set(causes, key.p, key.n, c);
    }
    heard_entry_add(&c->entries, &id, row->v[2]->i);
    buf_done(&key);
}

static void legacy_convert(struct heard_objects *x)
{
    struct map causes = MAP_INIT;
    struct legacy_cause *c;
    struct value *list = NULL;
    x->malformed = value_from_msgpack(x->bytes.p, x->bytes.n, &list, NULL) < 0 ||
                   !value_is(list, VALUE_LIST);
    buf_done(&x->bytes);
    for (size_t i = 0; !x->malformed && i < list->n; i++)
        legacy_row_add(&causes, list->v[i]);
    for (size_t i = 0; map_each(&causes, &i, NULL, NULL, (void **)&c);) {
        heard_cause_add(&x->bytes, c->state, &c->reason, &c->entries);
        buf_done(&c->reason);
        buf_done(&c->entries);
    }
    map_done_with(&causes, free);
    value_free(list);
}

/* --- reading ---------------------------------------------------------------------------------- */

static bool cause_read(struct unpack *u, struct heard_cause *ret)
{
    size_t entries_n = 0;
    *ret = (struct heard_cause){0};
    unpack_array_of(u, 3);
    char *state = unpack_text(u, HEARD_STATE_MAX);
    if (state)
        memcpy(ret->state, state, strlen(state));
    free(state);
    ret->reason = unpack_bin(u, SIZE_MAX, &ret->reason_n);
    ret->entries = unpack_bin(u, SIZE_MAX, &entries_n);
    ret->n = entries_n / HEARD_ENTRY_BYTES;
    return !u->bad && ret->n > 0 && entries_n % HEARD_ENTRY_BYTES == 0;
}

/* false: x is NULL. */
static bool parse(struct heard_objects *x)
{
    struct heard_cause c;
    if (!x || x->parsed)
        return x != NULL;
    x->parsed = true;
    if (x->legacy)
        legacy_convert(x);
    for (struct unpack u = {x->bytes.p, x->bytes.n, false}; u.n > 0 && !x->malformed;) {
        x->malformed = !cause_read(&u, &c);
        if (x->malformed)
            break;
        VEC_PUSH(&x->causes, c);
        x->n += c.n;
        x->exceptions += heard_cause_is_active(&c) ? 0 : c.n;
    }
    return true;
}

bool heard_objects_are_legacy(const struct heard_objects *x)
{
    return x && x->legacy;
}

bool heard_objects_are_malformed(struct heard_objects *x)
{
    return parse(x) && x->malformed;
}

size_t heard_objects_exceptions(struct heard_objects *x)
{
    return parse(x) ? x->exceptions : 0;
}

const struct heard_cause *heard_objects_cause(struct heard_objects *x, size_t i)
{
    return parse(x) && i < x->causes.n ? &x->causes.v[i] : NULL;
}

bool heard_cause_is_active(const struct heard_cause *c)
{
    return strcmp(c->state, object_state_text(OBJ_ACTIVE)) == 0;
}

static struct heard_object object_at(struct place place)
{
    struct bytes in = {place.entry, HEARD_ENTRY_BYTES, false};
    struct heard_object o = {.cause = place.cause};
    bytes_copy(&in, o.id.b, ID_BYTES);
    o.since = (time_ms)bytes_u32(&in) * 1000;
    return o;
}

struct heard_object heard_cause_object(const struct heard_cause *c, size_t i)
{
    return object_at((struct place){c->entries + i * HEARD_ENTRY_BYTES, c});
}

bool heard_cause_has_name(const struct heard_cause *c)
{
    return c->reason_n && memmem(c->reason, c->reason_n, HEARD_NAME, strlen(HEARD_NAME));
}

struct value *heard_cause_reason(const struct heard_cause *c, const char *name)
{
    struct value *said = NULL, *full = NULL;
    if (c->reason_n && c->reason_n <= REASON_BYTES_MAX &&
        value_from_msgpack(c->reason, c->reason_n, &said, NULL) == 0 && said->type == VALUE_MAP) {
        if (heard_cause_has_name(c))
            heard_reason_rename(said, HEARD_NAME, name);
        full = err_value_expand(said);
    }
    value_free(said);
    return full;
}

static int place_cmp(const void *x, const void *y)
{
    return memcmp(((const struct place *)x)->entry, ((const struct place *)y)->entry, ID_BYTES);
}

static void index_make(struct heard_objects *x)
{
    struct place *next = x->index = mem_alloc(x->n * sizeof(*x->index));
    for (const struct heard_cause *c = x->causes.v; c < VEC_END(&x->causes); c++)
        for (size_t i = 0; i < c->n; i++)
            *next++ = (struct place){c->entries + i * HEARD_ENTRY_BYTES, c};
    qsort(x->index, x->n, sizeof(*x->index), place_cmp);
}

bool heard_objects_find(struct heard_objects *x, const object_id *id, struct heard_object *ret)
{
    if (!parse(x) || x->n == 0)
        return false;
    if (!x->index)
        index_make(x);
    const struct place *found = bsearch(
        &(struct place){.entry = id->b}, x->index, x->n, sizeof(*x->index), place_cmp);
    if (found)
        *ret = object_at(*found);
    return found != NULL;
}

void heard_objects_free(struct heard_objects *x)
{
    if (!x)
        return;
    buf_done(&x->bytes);
    free(x->causes.v);
    free(x->index);
    free(x);
}
