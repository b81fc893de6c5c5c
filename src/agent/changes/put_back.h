/* put_back.h: the operations that restore what an unconfirmed change replaced.
 *
 * Unlike an undo they need no other node, and a deleted object comes back under its old id: nodes
 * that put the same change back without hearing each other restore the same objects. */
#ifndef KAR_AGENT_CHANGES_PUT_BACK_H
#define KAR_AGENT_CHANGES_PUT_BACK_H

#include "agent/confirmation.h"

/* Appends them to the unsealed change `ret`. Errors: ERR_STORE_*, ERR_BUSY (a replaced revision has
 * not arrived here). */
int put_back_operations(
    struct agent *a, const struct confirmation *x, struct change *ret, struct err *e);

/* Where such nodes left several revisions of an object and it is this node's turn, appends the
 * operations that make one of them. Returns the confirmation that they belong to; NULL: none. */
const struct confirmation *put_back_merge(const struct agent *a, struct change *ret);

#endif
