/* idempotency.h: a request with an idempotency key has its effect once.
 *
 * The change records the key, so every node can answer a repetition from its history. The key is
 * part of the edit lease, so a repetition waits for a first attempt that is still in progress. */
#ifndef KAR_AGENT_DRAFT_IDEMPOTENCY_H
#define KAR_AGENT_DRAFT_IDEMPOTENCY_H

#include "agent/draft/draft.h"

/* Adds the key, if the request has one, to the empty draft's lease. If an earlier request has used
 * it, the draft becomes that request's change, with d->repeated set.
 * Errors: ERR_FIELD_CONFLICT (that request was a different one), ERR_STORE_*. */
int idempotency_recall(
    struct agent *a, const struct draft_ask *ask, struct draft *d, struct err *e);
/* Writes the key into the unsealed change. */
void idempotency_record(const struct draft_ask *ask, struct draft *d);

#endif
