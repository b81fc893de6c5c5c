/* fact_relay.h: the targets and rate at which published status is relayed in a large cluster.
 *
 * The member at index i of the roster sends to those at 3i, 3i + 1 and 3i + 2 (a generalized de
 * Bruijn graph, Imase and Itoh 1981). Every node thus receives each fact by three paths within
 * log3(n) hops, over six sessions, regardless of how many nodes publish concurrently. */
#ifndef KAR_GOSSIP_FACT_RELAY_H
#define KAR_GOSSIP_FACT_RELAY_H

#include "gossip/bucket.h"
#include "gossip/peers.h"

enum {
    FACT_DIRECT_MAX = 32, /* up to so many members a node sends its fact to each itself */
    FACT_FORWARD = 3,
    FACT_ROUNDS_PER_S = 50, /* of sending; what waits meanwhile shares packets */
    FACT_ROUNDS_BURST = 8,
    FACT_RELAY_BYTES_PER_S = 1 << 20, /* to each neighbor */
    FACT_RELAY_BURST_BYTES = 40 * 1024,
};

/* The nodes whose facts wait, oldest first. Each is in it once, however often its fact changes. */
struct fact_relay {
    node_id *v;
    size_t n, cap;
    struct budget rounds, bytes;
    time_ms due; /* of the next round, while some wait */
};

/* Whether the cluster is too large for FACT_DIRECT_MAX. */
bool fact_relay_is_used(const struct peers *peers);
/* Begins a round of sending: returns how many neighbors there are. 0: not now. */
size_t fact_relay_begin(struct fact_relay *q, const struct peers *peers, const node_id *self,
    time_ms now, node_id ret[FACT_FORWARD]);
/* Whether a fact of so many bytes fits this round. */
bool fact_relay_fits(struct fact_relay *q, size_t bytes, time_ms now);
/* The first `sent` wait no more. */
void fact_relay_end(struct fact_relay *q, size_t sent);

#endif
