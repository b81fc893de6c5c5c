/* vote.h: this node as an acceptor.
 *
 *   the only one:    queue -> ledger entry, signed -> durable -> applied -> pushed
 *   one of several:  queue -> our turn -> intent/ledger/ballot.h -> pushed, and stored as usual */
#ifndef KAR_AGENT_LEDGER_VOTE_H
#define KAR_AGENT_LEDGER_VOTE_H

#include "base/buf.h"
#include "base/id.h"
#include "base/time.h"

struct agent;

/* change_committing: a change of this node is being stored, perhaps with the next ledger entry.
 * false: nothing was due. */
bool ledger_vote_work(struct agent *a, bool change_committing);
time_ms ledger_vote_deadline(const struct agent *a);
/* GA_BALLOT and GA_MARK. The input is untrusted. */
void ledger_vote_heard(struct agent *a, const node_id *from, const struct buf *part);
void ledger_vote_mark(struct agent *a, const node_id *from, const struct buf *mark);
/* Whether an entry that this node decided alone is being stored: no other may be drafted
 * meanwhile. */
bool agent_ledger_committing(const struct agent *a);

#endif
