/* pack_head.h: validates untrusted msgpack before msgpack-c reads it.
 *
 * msgpack-c accepts any encoding of a number and allocates whatever a count claims. Each element
 * header is therefore checked first. Only the shortest encoding passes, so that equal records have
 * equal bytes, and a count passes only if enough bytes follow for its elements. */
#ifndef KAR_SCHEMA_CODEC_PACK_HEAD_H
#define KAR_SCHEMA_CODEC_PACK_HEAD_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* PACK_NONE: what we never write (floats, extensions, the byte c1). */
enum pack_type {
    PACK_NONE,
    PACK_NIL,
    PACK_BOOL,
    PACK_INT,
    PACK_TEXT,
    PACK_BIN,
    PACK_ARRAY,
    PACK_MAP
};

struct pack_head {
    enum pack_type type;
    size_t bytes; /* of the head; nil, booleans and numbers have nothing behind it */
    size_t count; /* what follows: bytes of a text or binary, elements, pairs */
};

/* Reads the head that stands at p, of n bytes. false: there is none, it is of no type of ours or
 * not in its shortest form, or it claims more than follows. */
bool pack_head(const uint8_t *p, size_t n, struct pack_head *ret);

#endif
