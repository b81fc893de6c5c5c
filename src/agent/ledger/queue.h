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
/* A change or slot was applied. `c`: the slot's change, NULL if it is not here. */
void ledger_queue_change(struct agent *a, const struct change *c);
/* The same for one that the caller knows to be undecided. */
void ledger_queue_add(struct agent *a, const change_id *id);
void ledger_queue_slot(struct agent *a, const struct slot *s, const struct change *c);
/* About once a second: looks whether other acceptors would be better. */
void ledger_queue_review(struct agent *a);
/* At an acceptor: the change on its way to the store, if the next slot can be drawn up for it
 * already. The vote is committed behind it, so one sync serves both. NULL: there is none. */
const struct change *ledger_queue_arriving(struct agent *a);
/* Whether a slot may be needed. Cheap. */
bool ledger_queue_is_due(struct agent *a);
/* Whether changes that earlier slots granted are still on their way here. */
bool ledger_queue_lags(struct agent *a);
/* Draws up the next slot, unsigned. false: the first in the queue needed none, and was dropped. */
bool ledger_queue_draw(struct agent *a, struct slot *ret);

#endif
