/* read.c: large changes, which the agent decodes between two steps.
 *
 * Thousands of operations take longer to decode than a step may last. Their bytes go to the agent,
 * which yields while it reads them; its answer comes back as a record like any other, and is judged
 * then. Owns what is known of the record meanwhile. */
#include <stdlib.h>

#include "base/mem.h"
#include "gossip/replica/replica_inner.h"

bool read_is_due(const struct record *rec)
{
    return !rec->read && rec->n > READ_HERE_MAX && !stream_key_is_ledger(&rec->key);
}

static struct reading *reading_of(
    const struct replica *r, const struct stream_key *key, uint64_t seq)
{
    for (size_t i = 0; i < READS_MAX; i++) {
        const struct reading *x = &r->readings[i];
        if (x->number && x->seq == seq && stream_key_cmp(&x->key, key) == 0)
            return (struct reading *)x;
    }
    return NULL;
}

bool read_goes_on(const struct replica *r, const struct stream_key *key, uint64_t seq)
{
    return reading_of(r, key, seq) != NULL;
}

size_t read_bytes(const struct replica *r)
{
    size_t bytes = 0;
    for (size_t i = 0; i < READS_MAX; i++)
        bytes += r->readings[i].n;
    return bytes;
}

int read_begin(struct replica *r, const node_id *from, const struct record *rec,
    enum arrival arrival, struct replica_out *out)
{
    struct reading *x = NULL;
    if (read_goes_on(r, &rec->key, rec->seq))
        return 1;
    for (size_t i = 0; i < READS_MAX; i++)
        if (!r->readings[i].number)
            x = &r->readings[i];
    if (!x || read_bytes(r) + rec->n > TAKES_BYTES_MAX)
        return -ERR_LIMIT;
    if (++r->read_number == 0)
        r->read_number = 1;
    *x = (struct reading){.number = r->read_number,
        .key = rec->key,
        .seq = rec->seq,
        .n = rec->n,
        .from = *from,
        .arrival = arrival,
        .flags = rec->flags};
    struct replica_read ask = {.number = x->number};
    buf_add(&ask.bytes, rec->p, rec->n);
    VEC_PUSH(&out->reads, ask);
    return 1;
}

void replica_read(
    struct replica *r, struct replica_read *answer, time_ms now, struct replica_out *out)
{
    for (size_t i = 0; answer->number && i < READS_MAX; i++) {
        struct reading x = r->readings[i];
        if (x.number != answer->number)
            continue;
        r->readings[i] = (struct reading){0};
        struct record rec = {.flags = x.flags,
            .key = x.key,
            .seq = x.seq,
            .p = answer->bytes.p,
            .n = answer->bytes.n,
            .read = answer};
        take_record(r, &x.from, &rec, x.arrival, now, out);
        r->pull_look = true; /* what was not taken is asked for elsewhere */
        pull_run(r, now, out);
    }
    change_free(answer->change); /* it was not taken */
    answer->change = NULL;
}
