/* snapshot_fuzz.c: a snapshot of a member that lies. The input is a sequence of length (2) and
 * bytes: a checkpoint, then its pieces, whose hashes such a member would make fit. What decodes has
 * one form; what can be read can be merged, judged and compacted again. */
#include "agent/cluster/snapshot.h"
#include "agent/compaction/inner.h"
#include "fuzz.h"
#include "gossip/bytes.h"
#include "rules/admission.h"

static void merge(void *ctx, const struct change *c, uint32_t at)
{
    (void)at;
    past_apply(ctx, c);
}

static void compact(void *ctx, const struct change *c, uint32_t at)
{
    struct buf b = BUF_INIT;
    struct change *again = NULL;
    (void)at;
    if (keep_remnant(ctx, c, &b))
        FUZZ_CHECK(remnant_decode(b.p, b.n, &again, NULL) == 0 && ID_EQ(&again->id, &c->id));
    change_free(again);
    buf_done(&b);
}

static void snapshot_try(struct store *s, const struct checkpoint *k)
{
    struct past p;
    struct verdicts verdicts;
    past_init(&p);
    if (snapshot_ledger(s, k, p.ledger, NULL) == 0 && snapshot_each(s, k, merge, &p, NULL) == 0) {
        past_close(&p);
        FUZZ_CHECK(snapshot_each(s, k, compact, &p, NULL) == 0);
        members_refresh(&p.members, p.intent, p.ledger, &(cluster_id){{0}});
        admission_judge(p.intent, p.ledger, NULL, &verdicts);
        admission_done(&verdicts);
        past_digest(&p);
    }
    past_done(&p);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct bytes in = {data, size, false};
    struct store_batch batch = {0};
    struct buf again = BUF_INIT;
    struct checkpoint k;
    size_t n = bytes_u16(&in);
    const uint8_t *p = bytes_take(&in, n);
    if (!p || crypto_init() < 0 || checkpoint_decode(p, n, &k) < 0)
        return 0;
    checkpoint_encode(&k, &again);
    FUZZ_CHECK(again.n == n && memcmp(again.p, p, n) == 0 && !checkpoint_follows(&k, &k));
    for (size_t i = 0; i < k.pieces.n; i++) {
        n = bytes_u16(&in);
        p = bytes_take(&in, n);
        if (!p)
            break;
        piece_is(&k.pieces.v[i], p, n);
        store_put(&batch, STORE_SNAPSHOT, k.pieces.v[i].hash.b, HASH_BYTES, p, n);
    }
    struct store *s = store_mem_open();
    FUZZ_CHECK(store_commit_wait(s, &batch, NULL) == 0);
    snapshot_try(s, &k);
    s->ops->close(s);
    checkpoint_done(&k);
    buf_done(&again);
    return 0;
}
