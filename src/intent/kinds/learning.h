/* learning.h: what follows from an overlay's field `learning`. Pure. */
#ifndef KAR_INTENT_KINDS_LEARNING_H
#define KAR_INTENT_KINDS_LEARNING_H

#include "intent/intent.h"

bool learning_is_gossip(const struct object *overlay);
/* The first endpoint outside the cluster that has no static entry; family 0: none. Its guests can
 * be reached only by flooding. */
struct ip learning_unmapped_endpoint(const struct object *overlay);

#endif
