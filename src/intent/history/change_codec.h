/* change_codec.h: private to change.c and change_codec.c. */
#ifndef KAR_INTENT_HISTORY_CHANGE_CODEC_H
#define KAR_INTENT_HISTORY_CHANGE_CODEC_H

#include "intent/history/change.h"

enum {
    CHANGE_HEADER_FIXED = 256, /* all but author and message: numbers of up to 9 bytes, binaries */
    CHANGE_HEADER_MAX = CHANGE_HEADER_FIXED + CHANGE_AUTHOR_MAX + CHANGE_MESSAGE_MAX +
                        SIGNATURE_BYTES,
    CHANGE_OP_FRAME = 5, /* msgpack's head of a binary */
};

/* change.c */
struct op *change_add(struct change *c); /* a zeroed operation at the end */
void change_root(const struct change *c, uint8_t ret_root[HASH_BYTES]);
void change_derive(struct change *c); /* id, revisions, ids of created objects */

/* change_codec.c */
void change_header_encode(const struct change *c, struct buf *ret);
/* Appends the canonical bytes; adds to *values what the operation takes of CHANGE_VALUES_MAX.
 * Errors: those of decoding it. */
int change_op_encode(const struct op *op, struct buf *ret, size_t *values, struct err *e);

#endif
