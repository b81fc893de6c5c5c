/* peers.h: the live members that the protocol's parts can send to, as member.c sees them.
 *
 * These are callbacks, so that each part can be tested alone. */
#ifndef KAR_GOSSIP_PEERS_H
#define KAR_GOSSIP_PEERS_H

#include <stdbool.h>
#include <stddef.h>

#include "gossip/roster.h"
#include "gossip/step.h"

struct peers {
    void *ctx;
    /* How many members are alive, ourselves not counted. */
    size_t (*count)(void *ctx);
    /* Up to n different living members, drawn (among many, from recent partners first); never `not`
     * (NULL: any). Returns how many. */
    size_t (*draw)(void *ctx, size_t n, const node_id * not, node_id *ret);
    bool (*alive)(void *ctx, const node_id *id);
    enum member_state (*state)(void *ctx, const node_id *id);
    /* Holds until the members change. */
    struct roster (*roster)(void *ctx);
    time_ms (*rtt)(void *ctx); /* a typical round trip */
    /* An answer is overdue: a handshake under way is repeated. true: the letter still waits for it.
     */
    bool (*hurry)(void *ctx, const node_id *id);
};

/* Where a part takes its random numbers from. */
struct entropy {
    void *ctx;
    void (*fill)(void *ctx, void *p, size_t n);
};

#endif
