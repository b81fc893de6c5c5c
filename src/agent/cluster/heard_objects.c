/* heard_objects.c: see agent/cluster/heard_objects.h. */
#include "agent/cluster/heard_objects.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "schema/pack.h"
#include "schema/pack_head.h"

struct heard_objects {
    struct buf bytes; /* until they are read */
    struct value *list;
};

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
            struct heard_objects *x = MEM_NEW(struct heard_objects);
            buf_add(&x->bytes, said->p + at + key, n);
            pack_map(ret_rest, head.count - 1);
            buf_add(ret_rest, said->p + head.bytes, at - head.bytes);
            buf_add(ret_rest, said->p + at + key + n, said->n - at - key - n);
            return x;
        }
    }
    buf_add(ret_rest, said->p, said->n);
    return NULL;
}

const struct value *heard_objects_list(struct heard_objects *x)
{
    if (x && x->bytes.n) {
        if (value_from_msgpack(x->bytes.p, x->bytes.n, &x->list, NULL) < 0)
            x->list = NULL;
        buf_done(&x->bytes);
    }
    return x ? x->list : NULL;
}

void heard_objects_free(struct heard_objects *x)
{
    if (!x)
        return;
    buf_done(&x->bytes);
    value_free(x->list);
    free(x);
}
