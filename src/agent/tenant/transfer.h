/* transfer.h: fetches the tracked connections of an exit or a guest from the node that has served
 * it, and adds them to this node's table.
 *
 * This node tracks the connections of its own guests already, without translation. Replacing those
 * entries diverts their packets, so the owner chooses the moment. */
#ifndef KAR_AGENT_TENANT_TRANSFER_H
#define KAR_AGENT_TENANT_TRANSFER_H

#include "agent/state.h"

enum transfer_state {
    TRANSFER_ASKING,
    TRANSFER_COPIED,   /* a round has ended, and the source still serves the connections */
    TRANSFER_RELEASED, /* it has stopped, and this node has all of them */
    TRANSFER_IDLE,     /* it has not served them lately */
    TRANSFER_REFUSED,  /* by its configuration, this node may not have them */
    TRANSFER_FAILED,
};

struct transfer_progress {
    enum transfer_state state;
    unsigned rounds, pages; /* the latter of the last round */
    size_t received, lost;
    struct err failure; /* also why connections were lost */
};

struct transfer;

/* Starts the first round. `subject`: a router or a port. `node`: a member's name or ID. */
struct transfer *transfer_new(struct agent *a, const struct object *subject, const char *node);
void transfer_free(struct transfer *t); /* accepts NULL */
/* Starts another round after one has ended. For `last` and `term`, which may be 0, see
 * the method connections.fetch. */
void transfer_again(struct transfer *t, bool last, uint64_t term);
/* Whether a response waits for transfer_work, which adds its connections. */
bool transfer_is_due(const struct transfer *t);
const struct transfer_progress *transfer_work(struct transfer *t);
const struct transfer_progress *transfer_progress(const struct transfer *t);
/* For a port: until transfer_replace, only the connections to these servers are added. They are on
 * other nodes, so an entry that clashes is left from a flooded frame, and is replaced. */
void transfer_limit(struct transfer *t, const struct ip *servers, size_t n);
/* Deletes the connections that transfers have added for a role that this node does not have. */
void transfer_discard(struct agent *a, const struct object *subject);
/* Adds the connections that clash with this node's entries, now and from now on. */
void transfer_replace(struct transfer *t);

#endif
