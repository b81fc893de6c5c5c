/* sweep.c: deletes what the installed checkpoint has made needless, a batch at a time. Nothing
 * reads these records any more, so it may stop anywhere. */
#include "agent/compaction/inner.h"
#include "base/be64.h"
#include "base/yield.h"

enum { SWEEP_RECORDS = 4096, SWEEP_BYTES = 4 << 20 };

struct sweep {
    struct store_batch batch;
    struct map needed, *stored; /* pieces */
    enum store_table table;     /* or records up to `last` */
    uint64_t last;
    size_t bytes;
};

static bool piece_look(void *ctx, const void *key, size_t key_n, const void *value, size_t n)
{
    struct sweep *s = ctx;
    (void)value, (void)n;
    yield();
    if (map_get(&s->needed, key, key_n))
        map_set(s->stored, key, key_n, s->stored);
    else
        store_delete(&s->batch, STORE_SNAPSHOT, key, key_n);
    return true;
}

static void pieces_need(struct sweep *s, const struct checkpoint *k)
{
    for (size_t i = 0; i < k->pieces.n; i++)
        map_set(&s->needed, k->pieces.v[i].hash.b, HASH_BYTES, s);
}

int sweep_pieces(struct agent *a, struct err *e)
{
    struct sweep s = {.stored = &a->compaction->stored};
    crypto_random(&s.needed.seed, sizeof(s.needed.seed)); /* the hashes are another node's word */
    pieces_need(&s, a->checkpoint);
    pieces_need(&s, &a->compaction->next);
    int r = a->store->ops->each(a->store, STORE_SNAPSHOT, NULL, 0, piece_look, &s, e);
    if (s.batch.n)
        round_commit(a, &s.batch);
    map_done(&s.needed);
    return r;
}

/* Keys of changes and of slots end in their number. */
static bool record_look(void *ctx, const void *key, size_t key_n, const void *value, size_t n)
{
    struct sweep *s = ctx;
    (void)value;
    if (key_n < 8 || get_be64((const uint8_t *)key + key_n - 8) > s->last)
        return false;
    store_delete(&s->batch, s->table, key, key_n);
    s->bytes += n;
    return s->batch.n < SWEEP_RECORDS && s->bytes < SWEEP_BYTES;
}

/* The cursor goes through the streams, and then through these. */
enum { THEN_SLOTS, THEN_PIECES, THEN_FILE, THEN_MARK };

int sweep_step(struct agent *a, struct err *e)
{
    const struct checkpoint *k = a->checkpoint;
    struct sweep s = {.table = STORE_SLOTS, .last = k->slot};
    size_t at = a->compaction->cursor, n = k->heads.n;
    uint8_t key[CHANGE_KEY_BYTES];
    int r = 0;
    if (at < n) {
        const struct change c = head_change(&k->heads.v[at]);
        change_key(&c, key);
        s = (struct sweep){.table = STORE_CHANGES, .last = c.seq};
        r = a->store->ops->each(a->store, s.table, key, sizeof(key) - 8, record_look, &s, e);
    } else if (at == n + THEN_SLOTS) {
        r = a->store->ops->each(a->store, s.table, NULL, 0, record_look, &s, e);
    } else if (at == n + THEN_PIECES) {
        r = sweep_pieces(a, e);
    } else if (at == n + THEN_FILE) {
        s.batch.shrinks = true;
    } else if (at == n + THEN_MARK) {
        store_delete(&s.batch, STORE_META, META_SWEEP, strlen(META_SWEEP));
    } else {
        return 0;
    }
    a->compaction->cursor += s.batch.n == 0 || at == n + THEN_MARK;
    if (s.batch.n || s.batch.shrinks)
        round_commit(a, &s.batch);
    return r < 0 ? r : 1;
}
