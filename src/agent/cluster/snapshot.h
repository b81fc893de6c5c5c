/* snapshot.h: reads the compacted changes and ledger entries of a checkpoint, one record at a
 * time. All input is validated as untrusted. Errors: ERR_STORE_*. */
#ifndef KAR_AGENT_CLUSTER_SNAPSHOT_H
#define KAR_AGENT_CLUSTER_SNAPSHOT_H

#include "intent/history/checkpoint.h"
#include "store/store.h"

struct snapshot_reader {
    struct store *store;
    const struct checkpoint *of;
    uint32_t at; /* the next record; all below starts as zero */
    uint32_t part_number;
    struct buf part, record;
    uint8_t last_key[CHANGE_KEY_BYTES];
};
void snapshot_reader_done(struct snapshot_reader *r);

/* The next remnant, which is the caller's; NULL after the last. */
int snapshot_next(struct snapshot_reader *r, struct change **ret, struct err *e);
/* Every remnant, with its offset. */
typedef void (*remnant_fn)(void *ctx, const struct change *c, uint32_t at);
int snapshot_each(
    struct store *s, const struct checkpoint *k, remnant_fn fn, void *ctx, struct err *e);
/* Brings an empty ledger to the checkpoint's slot. */
int snapshot_ledger(struct store *s, const struct checkpoint *k, struct ledger *l, struct err *e);

/* A slot after the checkpoint, or one that it keeps. Errors: also ERR_NOT_FOUND. */
int stored_slot_bytes(
    struct store *s, const struct checkpoint *k, uint64_t number, struct buf *ret, struct err *e);
int stored_slot(
    struct store *s, const struct checkpoint *k, uint64_t number, struct slot *ret, struct err *e);
/* A change after the checkpoint. Errors: the same. */
int stored_change(
    struct store *s, const struct change_place *at, struct change **ret, struct err *e);

#endif
