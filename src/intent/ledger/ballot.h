/* ballot.h: one acceptor's part in deciding one slot: single-decree Paxos (Lamport 2001).
 *
 *   IDLE --propose--> ASKING --promises--> OFFERED --votes--> DECIDED
 *     +--propose, owning round 0-------------^
 *
 * A higher round resets to IDLE. Round 0 belongs to the proposer of the previous slot; round
 * 8 k + place (k >= 1) to the acceptor at that place. tests/model/ledger.pml is the model.
 *
 * Pure. The caller stores `pledge` whenever `version` has grown and then sets `durable`; no answer
 * is sent before that. It delivers the output of ballot_next, also to this acceptor itself, and
 * passes in only validated messages for this slot. */
#ifndef KAR_INTENT_LEDGER_BALLOT_H
#define KAR_INTENT_LEDGER_BALLOT_H

#include "intent/ledger/ballot_message.h"

enum {
    BALLOT_ROUND_PLACES = 8,
    BALLOT_ROUND_STEP = 1 << 20, /* rounds rise by steps, so that no liar uses them up */
    BALLOT_RESEND_MS = 100,      /* doubled each time */
    BALLOT_RESEND_MAX_MS = 1000,
    BALLOT_BYTES_PER_MS = 1000, /* a large slot is given that much more time */
    BALLOT_ASK_MS = 10000,      /* then what was drawn up is too old to be offered */
};

/* What an acceptor must not forget. */
struct acceptor_state {
    uint64_t promised;
    uint64_t vote_round;
    struct buf vote; /* the body of the slot; empty: it has not voted */
};

enum ballot_state { BALLOT_IDLE, BALLOT_ASKING, BALLOT_OFFERED, BALLOT_DECIDED };

struct ballot {
    /* Set by the caller; all else starts as zero. */
    cluster_id cluster;
    const struct key_secret *key;
    struct acceptors acceptors;
    unsigned self;        /* our place */
    int first;            /* the place that owns round 0; -1: none */
    bool may_skip_asking; /* that is us, and we have not offered in it, also before a restart */
    bool eligible;

    struct acceptor_state acceptor_state;
    uint64_t version, durable;
    struct {
        enum ballot_kind asked; /* ASK or OFFER that is not answered yet */
        uint64_t round;
        uint64_t leaps; /* how often it named a round too far ahead */
        uint8_t signature[SIGNATURE_BYTES];
    } peer[ACCEPTORS_MAX];

    enum ballot_state state;
    uint64_t round, highest; /* ours; the highest that others named */
    struct buf value;
    bool adopted; /* `value` is somebody's vote */
    uint64_t adopted_round;
    unsigned answered, trusted, unsent; /* places, as bits */
    time_ms began, resend_at, resend_ms;
};

void ballot_done(struct ballot *b);
/* Begins a round. `body` is copied, and offered unless an acceptor has voted for another. */
void ballot_propose(struct ballot *b, const struct buf *body, time_ms now);
void ballot_give_up(struct ballot *b);
void ballot_hear(struct ballot *b, unsigned from, const struct ballot_message *m, time_ms now);

struct ballot_letter {
    unsigned to;
    struct ballot_message message; /* without number, prev and marks; valid until the next call */
    uint8_t signature[SIGNATURE_BYTES];
};
/* The next message to deliver. false: there is none now. */
bool ballot_next(struct ballot *b, time_ms now, struct ballot_letter *ret);
time_ms ballot_deadline(const struct ballot *b);
/* In DECIDED: the slot with its votes, which is the caller's. Errors: ERR_SYNTAX. */
int ballot_result(const struct ballot *b, struct slot *ret);

#endif
