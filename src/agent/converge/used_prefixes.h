/* used_prefixes.h: whether another program's subnet or route touches an address that this node has
 * or must reach: those of its objects, next hops, tunnel endpoints and the members. */
#ifndef KAR_AGENT_CONVERGE_USED_PREFIXES_H
#define KAR_AGENT_CONVERGE_USED_PREFIXES_H

#include "base/addr.h"
#include "base/map.h"

struct agent;

struct used_prefixes { /* of the desired state; collected when first needed after a render */
    struct map subnets, destinations; /* keys: struct prefix */
    uint64_t renders;                 /* how many there had been then; 0: not collected */
};

bool subnet_is_used(struct agent *a, const struct prefix *subnet);
/* Also if one of kar's routes has the same destination. */
bool route_is_used(struct agent *a, const struct prefix *destination);
void used_prefixes_done(struct used_prefixes *u);

#endif
