/* readiness.c: see readiness.h. A node is cut off by the same rule as for a current read. */
#include "agent/cluster/readiness.h"

#include "agent/cluster/api_tokens.h"
#include "agent/cluster/quorum.h"

const char *agent_unready(void *ctx)
{
    const struct agent *a = ctx;
    size_t reached = 1;
    if (!a->founded || a->removed)
        return "no-cluster";
    if (agent_may_lack_revocations(a))
        return "syncing";
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        reached += member_is_reached(m) && !ID_EQ(&m->is.id, &a->identity.self);
    }
    size_t members = members_count(a->members);
    return 2 * reached > members || (2 * reached == members && quorum_is_reached(a)) ? NULL
                                                                                     : "cut-off";
}
