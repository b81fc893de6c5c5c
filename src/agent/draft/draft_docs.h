/* draft_docs.h: the member `docs` of plans and results: what happens to each object. */
#ifndef KAR_AGENT_DRAFT_DRAFT_DOCS_H
#define KAR_AGENT_DRAFT_DRAFT_DOCS_H

#include "agent/draft/draft.h"

/* One of the objects may be NULL. The entry has the `id` of `before`. */
struct value *docs_entry(const struct object *before, const struct object *after);
/* For an object that is to be absent, and is. */
struct value *docs_entry_absent(const char *kind, const char *name);
/* The `docs` of a result: with the `id` and `rev` that the draft's change gives each object. Those
 * that it leaves alone have their state, and a warning in `warnings` unless that is active. */
struct value *docs_result(struct agent *a, const struct draft *d, struct value *warnings);

#endif
