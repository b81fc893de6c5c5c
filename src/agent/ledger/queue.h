/* queue.h: the changes that wait for a ledger entry, and the next entry that this node would
 * propose.
 *
 * Every node keeps the queue, because any may become an acceptor. It is rebuilt from the store
 * at start-up, so after a crash a change is either decided or queued again. */
#ifndef KAR_AGENT_LEDGER_QUEUE_H
#define KAR_AGENT_LEDGER_QUEUE_H

#include "intent/ledger/ledger.h"

struct agent;

void ledger_queue_done(struct agent *a);
/* Call when a change has been applied. */
void ledger_queue_change(struct agent *a, const struct change *c);
/* Queues a change that the caller knows to be undecided. */
void ledger_queue_add(struct agent *a, const change_id *id);
/* Call when a ledger entry has been applied. `c`: its change, NULL if that has not arrived. */
void ledger_queue_slot(struct agent *a, const struct slot *s, const struct change *c);
/* Call about once a second: checks whether other acceptors would be better. */
void ledger_queue_review(struct agent *a);
/* At an acceptor: the change that is being stored, if its ledger entry can be drafted already. The
 * vote is committed right after it, so one sync serves both. NULL: there is none. */
const struct change *ledger_queue_arriving(struct agent *a);
/* Whether a ledger entry may be needed. Cheap. */
bool ledger_queue_is_due(struct agent *a);
/* Whether changes that earlier entries granted have yet to arrive. */
bool ledger_queue_lags(struct agent *a);
/* Drafts the next entry, unsigned. false: none was needed, or its change was parked. */
bool ledger_queue_draw(struct agent *a, struct slot *ret);

#endif
