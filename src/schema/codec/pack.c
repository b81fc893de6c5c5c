/* pack.c: records by msgpack-c: its packer writes into a buf, its unpacker reads what pack_head.h
 * has let through. Arrays of records are gone through element by element, so that a ledger's slot
 * of 60,000 claims never stands in memory twice. */
#include "schema/codec/pack.h"

#include <assert.h>
#include <string.h>

#include <msgpack.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "schema/codec/pack_head.h"

/* --- writing --- */

/* A buf takes everything: writing never fails. */
static int pack_write(void *ctx, const char *p, size_t n)
{
    buf_add(ctx, p, n);
    return 0;
}

static msgpack_packer packer(struct buf *b)
{
    return (msgpack_packer){.data = b, .callback = pack_write};
}

/* msgpack-c would write the lower 32 bits of a larger count. */
static size_t counted(size_t n)
{
    assert(n <= UINT32_MAX && "a record is larger than msgpack can say");
    return n;
}

void pack_nil(struct buf *b)
{
    msgpack_packer pk = packer(b);
    msgpack_pack_nil(&pk);
}

void pack_array(struct buf *b, size_t n)
{
    msgpack_packer pk = packer(b);
    msgpack_pack_array(&pk, counted(n));
}

void pack_map(struct buf *b, size_t n)
{
    msgpack_packer pk = packer(b);
    msgpack_pack_map(&pk, counted(n));
}

void pack_int(struct buf *b, int64_t i)
{
    msgpack_packer pk = packer(b);
    msgpack_pack_int64(&pk, i);
}

void pack_uint(struct buf *b, uint64_t u)
{
    msgpack_packer pk = packer(b);
    msgpack_pack_uint64(&pk, u);
}

void pack_bool(struct buf *b, bool v)
{
    msgpack_packer pk = packer(b);
    if (v)
        msgpack_pack_true(&pk);
    else
        msgpack_pack_false(&pk);
}

void pack_bin(struct buf *b, const void *p, size_t n)
{
    msgpack_packer pk = packer(b);
    msgpack_pack_bin(&pk, counted(n));
    msgpack_pack_bin_body(&pk, p, n);
}

void pack_text(struct buf *b, const char *s)
{
    msgpack_packer pk = packer(b);
    size_t n = counted(strlen(s));
    msgpack_pack_str(&pk, n);
    msgpack_pack_str_body(&pk, s, n);
}

/* --- reading --- */

static void unpack_bad(struct unpack *u)
{
    u->bad = true;
    u->n = 0;
}

static void unpack_pass(struct unpack *u, size_t n)
{
    u->p += n;
    u->n -= n;
}

/* The head that stands next, if it is of the type; false when bad. */
static bool unpack_head(struct unpack *u, enum pack_type type, struct pack_head *ret)
{
    if (!u->bad && pack_head(u->p, u->n, ret) && ret->type == type)
        return true;
    unpack_bad(u);
    return false;
}

/* One element without children. Texts and binaries point into the input, so msgpack-c takes nothing
 * from the zone that it wants for what has children. False when bad. */
static bool unpack_one(struct unpack *u, enum pack_type type, msgpack_object *ret)
{
    struct pack_head head;
    msgpack_zone none = {.chunk_size = MSGPACK_ZONE_CHUNK_SIZE};
    if (!unpack_head(u, type, &head))
        return false;
    size_t n = head.bytes + head.count;
    if (msgpack_unpack((const char *)u->p, n, NULL, &none, ret) != MSGPACK_UNPACK_SUCCESS) {
        unpack_bad(u);
        return false;
    }
    unpack_pass(u, n);
    return true;
}

size_t unpack_array(struct unpack *u, size_t n_max)
{
    struct pack_head head;
    if (!unpack_head(u, PACK_ARRAY, &head))
        return 0;
    if (head.count > n_max) {
        unpack_bad(u);
        return 0;
    }
    unpack_pass(u, head.bytes);
    return head.count;
}

bool unpack_array_of(struct unpack *u, size_t n)
{
    if (unpack_array(u, n) != n)
        unpack_bad(u);
    return !u->bad;
}

uint64_t unpack_uint(struct unpack *u)
{
    msgpack_object o;
    if (!unpack_one(u, PACK_INT, &o))
        return 0;
    if (o.type == MSGPACK_OBJECT_POSITIVE_INTEGER)
        return o.via.u64;
    unpack_bad(u);
    return 0;
}

bool unpack_bool(struct unpack *u)
{
    msgpack_object o;
    return unpack_one(u, PACK_BOOL, &o) && o.via.boolean;
}

void unpack_id(struct unpack *u, void *ret, size_t n)
{
    size_t got = 0;
    const uint8_t *p = unpack_bin(u, n, &got);
    if (!p || got != n)
        unpack_bad(u);
    else
        memcpy(ret, p, n);
}

const uint8_t *unpack_bin(struct unpack *u, size_t n_max, size_t *ret_n)
{
    msgpack_object o;
    if (!unpack_one(u, PACK_BIN, &o))
        return NULL;
    if (o.via.bin.size > n_max) {
        unpack_bad(u);
        return NULL;
    }
    *ret_n = o.via.bin.size;
    return u->p - o.via.bin.size; /* msgpack-c may give none to an empty one */
}

char *unpack_text(struct unpack *u, size_t n_max)
{
    msgpack_object o;
    if (!unpack_one(u, PACK_TEXT, &o))
        return NULL;
    size_t n = o.via.str.size;
    const char *s = (const char *)u->p - n;
    if (n <= n_max && !memchr(s, 0, n) && utf8_valid(s, n))
        return mem_strndup(s, n);
    unpack_bad(u);
    return NULL;
}

bool unpack_end(const struct unpack *u)
{
    return !u->bad && u->n == 0;
}
