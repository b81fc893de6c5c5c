/* record.h: how this node's identity, changes and ledger entries are encoded in the store. */
#ifndef KAR_AGENT_CLUSTER_RECORD_H
#define KAR_AGENT_CLUSTER_RECORD_H

#include "intent/history/change.h"
#include "intent/ledger/ledger.h"
#include "store/store.h"

/* Keys of STORE_META. */
extern const char META_CLUSTER[], META_NODE[], META_KEY[], META_STREAM[], META_HLC[],
    META_SESSION[], META_EPOCH[], META_RESTORED[];
/* Whether a record describes this host's running network rather than its cluster. */
bool record_is_of_host(enum store_table t, const void *key, size_t key_n);
void meta_put(struct store_batch *b, const char *key, const void *value, size_t n);
void meta_put_u64(struct store_batch *b, const char *key, uint64_t u);
/* A value as MessagePack; `v` is freed. */
void meta_put_value(struct store_batch *b, const char *key, struct value *v);
/* ret is the caller's, and NULL if there is no such key. Errors: those of the store, ERR_SYNTAX. */
int meta_get_value(struct store *s, const char *key, struct value **ret, struct err *e);

/* A change as it is stored. */
void batch_change(struct store_batch *b, const struct change *c);

/* A slot as it is stored. */
enum { SLOT_KEY_BYTES = 8 };
void slot_key(uint64_t number, uint8_t ret_key[SLOT_KEY_BYTES]);
void batch_slot(struct store_batch *b, const struct slot *s);

#endif
