/* fact_relay.c: a node's neighbors for facts, and the pace. Knows nothing of what a fact is. */
#include "gossip/fact_relay.h"

#include <string.h>

bool fact_relay_is_used(const struct peers *peers)
{
    return peers->roster(peers->ctx).n > FACT_DIRECT_MAX;
}

size_t fact_relay_begin(struct fact_relay *q, const struct peers *peers, const node_id *self,
    time_ms now, node_id ret[FACT_FORWARD])
{
    size_t n = 0;
    if (q->n == 0 || now < q->due)
        return 0;
    q->due = now + 1000 / FACT_ROUNDS_PER_S;
    if (!budget_take(&q->rounds, 1, FACT_ROUNDS_PER_S, FACT_ROUNDS_BURST, now))
        return 0;
    struct roster all = peers->roster(peers->ctx);
    size_t first = roster_place(all, self) * FACT_FORWARD;
    for (size_t i = 0; i < all.n && n < FACT_FORWARD; i++) {
        const node_id *id = &all.v[(first + i) % all.n];
        enum member_state state = peers->state(peers->ctx, id);
        if (!ID_EQ(id, self) && state != MEMBER_DEAD && state != MEMBER_LEFT)
            ret[n++] = *id;
    }
    if (n == 0)
        q->due = now + 1000; /* we are cut off */
    return n;
}

bool fact_relay_fits(struct fact_relay *q, size_t bytes, time_ms now)
{
    return budget_borrow(&q->bytes, bytes, FACT_RELAY_BYTES_PER_S, FACT_RELAY_BURST_BYTES, now);
}

void fact_relay_end(struct fact_relay *q, size_t sent)
{
    q->n -= sent;
    memmove(q->v, q->v + sent, q->n * sizeof(*q->v));
    if (q->n == 0)
        q->due = 0;
}
