/* record.h: how this node's identity, changes and ledger entries are encoded in the store. */
#ifndef KAR_AGENT_RECORD_H
#define KAR_AGENT_RECORD_H

#include "intent/change.h"
#include "intent/ledger.h"
#include "store/store.h"

/* Keys of STORE_META. */
extern const char META_CLUSTER[], META_NODE[], META_KEY[], META_STREAM[], META_HLC[],
    META_SESSION[], META_EPOCH[];
void meta_put(struct store_batch *b, const char *key, const void *value, size_t n);
void meta_put_u64(struct store_batch *b, const char *key, uint64_t u);

/* A change as it is stored. */
void batch_change(struct store_batch *b, const struct change *c);

/* A slot as it is stored. */
enum { SLOT_KEY_BYTES = 8 };
void slot_key(uint64_t number, uint8_t ret_key[SLOT_KEY_BYTES]);
void batch_slot(struct store_batch *b, const struct slot *s);

#endif
