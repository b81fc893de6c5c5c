/* vote_inner.h: what vote.c and talk.c share. */
#ifndef KAR_AGENT_LEDGER_VOTE_INNER_H
#define KAR_AGENT_LEDGER_VOTE_INNER_H

#include "agent/cluster/quorum.h"
#include "agent/cluster/voter_incarnation.h"
#include "agent/ledger/vote.h"
#include "intent/ledger/ballot.h"

struct voting {
    uint64_t number; /* the slot that `ballot` is about; 0: it has to be set up */
    uint8_t prev[HASH_BYTES];
    struct ballot ballot; /* without acceptors unless we are one of several */
    uint64_t saved;       /* the version of the pledge that went to the store last */
    unsigned saving;      /* commits under way */
    time_ms store_at;     /* after a failed commit */

    uint8_t drawn[HASH_BYTES]; /* the slot that we drew up last, in this start */
    time_ms due_since;         /* TIME_NEVER: no slot is needed */
    time_ms retry_at, turn_at, review_at;
    unsigned tries;
    unsigned lookups; /* of older slots, since the last review */

    bool committing; /* alone: `slot` is on its way to the store */
    struct slot slot;

    struct inbox { /* by the sender's place */
        node_id from;
        struct buf parts;
        struct buf early; /* a message that waits for a slot or a change */
    } inbox[ACCEPTORS_MAX];
    uint64_t early_generation; /* the agent's, when those were tried last */
    bool early_intake;         /* and whether something was on its way to the store */
};

/* Sets the ballot up for the ledger's next slot. false: this node takes no part in one. */
bool vote_follow(struct agent *a);

/* Completes the message and sends it. */
void talk_send(struct agent *a, const node_id *to, struct ballot_message *m);
/* Tries the messages that came early again. */
void talk_resume(struct agent *a);
/* Asks what members remember of us, and for slots of a new line. */
void talk_review(struct agent *a);

#endif
