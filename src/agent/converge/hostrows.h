/* hostrows.h: the host's own addresses and routes that moved to switches. */
#ifndef KAR_AGENT_CONVERGE_HOSTROWS_H
#define KAR_AGENT_CONVERGE_HOSTROWS_H

#include "agent/state.h"

int hostrows_load(struct agent *a, struct err *e);
/* Into the batch of a plan's journal: those that the plan may move. They stand when it is durable.
 */
void hostrows_journal(struct agent *a, struct store_batch *b);
void hostrows_journalled(struct agent *a);
/* Into the batch that clears the journal: what is at home again is forgotten. */
void hostrows_settle(struct agent *a, struct store_batch *b);
/* What the client of a switch to which a lease of the host's moved has to say. */
void hostrows_renewed(struct agent *a, const char *link, int64_t duration_s);
/* The kernel is as it is wanted: what its owner took off a switch meanwhile is forgotten. */
void hostrows_rest(struct agent *a);

#endif
