/* document_members.h: the names and types of a document's members. Pure. */
#ifndef KAR_AGENT_DRAFT_DOCUMENT_MEMBERS_H
#define KAR_AGENT_DRAFT_DOCUMENT_MEMBERS_H

#include "base/err.h"
#include "schema/value.h"

/* `doc` is a map, and document number `index`. false: it has added an error for each wrong member.
 */
bool document_members_check(const struct value *doc, size_t index, struct errs *errs);

#endif
