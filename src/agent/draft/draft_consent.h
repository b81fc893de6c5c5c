/* draft_consent.h: keeps what a router stores about its peers in step with its list of them.
 *
 * Consent to a router of another project is bound to that router's ID, by the first edit at which
 * it exists. Routers of one owner go by their names, so that they can be recreated. */
#ifndef KAR_AGENT_DRAFT_DRAFT_CONSENT_H
#define KAR_AGENT_DRAFT_DRAFT_CONSENT_H

#include "agent/draft/draft.h"

/* `o` gets the IDs of `live`, which may be NULL: those in a document may be outdated. */
void draft_consent_carry(const struct object *live, struct object *o);
/* Once all documents are operations. It may add edits of other routers to an operator's change. */
void draft_consent_assign(const struct agent *a, struct draft *d);

#endif
