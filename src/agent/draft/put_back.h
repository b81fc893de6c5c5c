/* put_back.h: the operations that roll back an unconfirmed change.
 *
 * Unlike an undo they need no other node, and a deleted object is restored with its old ID. Nodes
 * that roll back the same change during a partition therefore restore the same objects. */
#ifndef KAR_AGENT_DRAFT_PUT_BACK_H
#define KAR_AGENT_DRAFT_PUT_BACK_H

#include "agent/cluster/confirmation.h"
#include "intent/words.h"

/* Appends them to the unsealed change `ret`. An object whose name, VNI or tunnel another object has
 * taken since is left as it is, and so are the objects that would be attached to it: `ret_skipped`
 * (may be NULL) names them. With `partial`, so is an object whose replaced revision is not known
 * here. Errors: ERR_STORE_*, ERR_BUSY (that revision has not arrived). */
int put_back_operations(struct agent *a, const struct confirmation *x, bool partial,
    struct change *ret, struct words *ret_skipped, struct err *e);

/* Appends the operations that reapply a confirmed change after a put-back that it overrides, or
 * that make one revision of those which several nodes left. Without `any_turn`, only where it is
 * this node's turn. Returns the confirmation that they belong to; NULL: none. */
const struct confirmation *put_back_merge(struct agent *a, bool any_turn, struct change *ret);

#endif
