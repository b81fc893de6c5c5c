/* protocol.h: this node's part in the cluster's protocol: events in, actions out.
 *
 *   store durable ──► GE_STORED ───┐
 *   network       ──► GE_DATAGRAM ─┼─► gossip_step ──► actions (agent_actions.c)
 *   clock         ──► GE_TIMER ────┘
 *
 * It begins when a cluster is there and the epoch of this start is durable. */
#ifndef KAR_AGENT_PEERS_PROTOCOL_H
#define KAR_AGENT_PEERS_PROTOCOL_H

#include "gossip/step.h"

struct agent;

enum {
    EPOCH_AGAIN_MS = 5000, /* the store did not take it */
    CLOCK_MOVED_MS = 50,   /* of the wall clock, against the monotonic one: told */
};

struct protocol {              /* what surrounds its step */
    bool clocked;              /* the step was told … */
    time_ms clock_ahead;       /* … our wall clock, less the monotonic one */
    uint32_t epoch;            /* of this start, once it is durable; 0: not yet */
    bool epoch_waits;          /* on its way to the store */
    time_ms epoch_at;          /* when it is tried (again); TIME_NEVER: need not */
    uint64_t share;            /* agent_share, of this start */
    struct gossip_actions due; /* what needs more than handing on, from `done` on */
    size_t done;
};

/* A cluster is there: after the start, founding or joining. */
void agent_gossip_start(struct agent *a);
/* GA_EPOCH: stores it, so that the next start has a greater one. */
void agent_epoch_raise(struct agent *a, uint64_t epoch);
/* Gives it an event; what follows is carried out at once, or soon. Does nothing while it has not
 * begun. */
void agent_gossip_event(struct agent *a, const struct gossip_event *ev);

/* A change of ours, or a slot, is durable and applied. */
struct change;
struct slot;
void agent_gossip_stored(struct agent *a, const struct change *c, const struct slot *s);
/* The node objects are others than before. */
void agent_gossip_members(struct agent *a);

#endif
