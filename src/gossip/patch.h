/* patch.h: the difference between two byte strings. Pure.
 *
 * A patch is a sequence of operations, each with a big-endian word of 4 bytes:
 *
 *   length ‖ bytes                  appends these bytes
 *   length + 2^31 ‖ offset (4)      appends that part of the old string
 *
 * An empty patch leaves the string unchanged. */
#ifndef KAR_GOSSIP_PATCH_H
#define KAR_GOSSIP_PATCH_H

#include "base/buf.h"

enum { PATCH_OVERHEAD_MAX = 32 }; /* a patch exceeds the new string by no more */

struct span {
    const uint8_t *p;
    size_t n;
};

bool span_equal(struct span a, struct span b);
/* Appends the patch. Both strings are shorter than 2^31 bytes. Takes linear time. */
void patch_make(struct span before, struct span after, struct buf *ret);
/* Replaces *ret, which must not overlap the input. The patch is untrusted and not empty. false: it
 * is malformed, or the result would exceed `max` bytes. */
bool patch_apply(struct span before, struct span patch, size_t max, struct buf *ret);

#endif
