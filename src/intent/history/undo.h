/* undo.h: builds the documents that revert one change. Pure.
 *
 * Each field that the change set gets its previous value; later edits of other fields are kept.
 * Objects that it created are deleted, and those that it deleted are recreated (with a new id and
 * new claims). The documents are then validated like any other change. */
#ifndef KAR_INTENT_HISTORY_UNDO_H
#define KAR_INTENT_HISTORY_UNDO_H

#include "intent/intent.h"

/* `before` has the change's objects as it found them (a replay of what came before it), `now` the
 * intent as it is. ret_docs is the caller's: a list of documents as change.apply takes them,
 * deletions first, each with the revision it is based on; empty when nothing is left to undo.
 * A field that was set anew since is ERR_STALE, naming the later change, unless forced, and so is a
 * new object that was edited; all of them are added to errs. Fields that only agents set are left
 * as they are. Returns 0 or the code of the first error; then ret_docs is untouched. */
int undo_documents(const struct change *c, const struct intent *before, const struct intent *now,
    bool force, struct value **ret_docs, struct errs *errs);

/* The same for one object that a change turned from `was` into `made`, forced: the caller's. */
struct object *undo_object(
    const struct object *was, const struct object *made, const struct object *is);

#endif
