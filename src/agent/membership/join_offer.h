/* join_offer.h: the sponsor's side of `join --dry-run`: the objects that a new node would get.
 *
 * The holder of a token is not a member and leaves no entry in the history, so it gets only what
 * its own host would be configured with: no other node's name, key, address or objects, no authors
 * and no sources. */
#ifndef KAR_AGENT_MEMBERSHIP_JOIN_OFFER_H
#define KAR_AGENT_MEMBERSHIP_JOIN_OFFER_H

#include "agent/draft/draft.h"

/* `admission` is the draft that would admit `node`. ret is an unsigned change that puts the
 * cluster, that node and its objects; the caller's. Errors: ERR_LIMIT. */
int join_offer_make(const struct agent *a, const struct draft *admission, const char *node,
    struct change **ret, struct err *e);

#endif
