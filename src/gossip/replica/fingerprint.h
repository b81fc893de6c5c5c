/* fingerprint.h: an incrementally updated 16-byte hash of a set of stream positions.
 *
 * It is the XOR of one BLAKE2b-128 per element (Bellare and Micciancio 1997, §1), so adding and
 * removing are the same operation. It detects differences between honest nodes. It need not
 * resist chosen collisions: every change is signed and chained, and a node can withhold its own
 * changes without any collision. */
#ifndef KAR_GOSSIP_REPLICA_FINGERPRINT_H
#define KAR_GOSSIP_REPLICA_FINGERPRINT_H

#include "base/id.h"

enum { FINGERPRINT_BYTES = 16 };

struct fingerprint {
    uint8_t b[FINGERPRINT_BYTES];
};

/* A position of a stream is added, or taken away again. */
void fingerprint_toggle(struct fingerprint *f, const node_id *origin, uint64_t stream, uint64_t seq,
    const change_id *id);
void fingerprint_xor(struct fingerprint *f, const struct fingerprint *other);

#endif
