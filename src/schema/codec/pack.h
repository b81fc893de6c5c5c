/* pack.h: reads and writes msgpack element by element, for fixed-shape records (change headers,
 * ledger entries) and for writing trees (value_msgpack.c).
 *
 * Built on msgpack-c. Only the shortest encoding is valid: msgpack-c writes it, and pack_head.h
 * rejects all others. In records, identifiers are binary and numbers are unsigned 64-bit. Trees use
 * neither, but have nil, negative integers and maps. */
#ifndef KAR_SCHEMA_CODEC_PACK_H
#define KAR_SCHEMA_CODEC_PACK_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/buf.h"

void pack_nil(struct buf *b);
void pack_array(struct buf *b, size_t n); /* n elements follow */
void pack_map(struct buf *b, size_t n);   /* n pairs follow */
void pack_int(struct buf *b, int64_t i);
void pack_uint(struct buf *b, uint64_t u);
void pack_bool(struct buf *b, bool v);
void pack_bin(struct buf *b, const void *p, size_t n);
void pack_text(struct buf *b, const char *s);

/* A cursor over hostile bytes. The first thing that does not fit sets `bad`; from then on every
 * reader returns nothing, so that a decoder asks once, at its end. */
struct unpack {
    const uint8_t *p;
    size_t n;
    bool bad;
};

/* A count is believed only as far as bytes follow, each element being one at least: nothing is
 * reserved for what a header merely claims. */
size_t unpack_array(struct unpack *u, size_t n_max); /* 0 when bad */
bool unpack_array_of(struct unpack *u, size_t n);    /* exactly n elements */
uint64_t unpack_uint(struct unpack *u);
bool unpack_bool(struct unpack *u);
void unpack_id(struct unpack *u, void *ret, size_t n); /* binary of exactly n bytes */
/* Binary of at most n_max bytes, pointing into the input. NULL when bad. */
const uint8_t *unpack_bin(struct unpack *u, size_t n_max, size_t *ret_n);
/* UTF-8 without a zero byte, as a copy that is the caller's. NULL when bad. */
char *unpack_text(struct unpack *u, size_t n_max);
/* Whether all went well and nothing is left over. */
bool unpack_end(const struct unpack *u);

#endif
