/* fair.h: which entry of a full table is evicted, so that no owner can push out the others. */
#ifndef KAR_API_FAIR_H
#define KAR_API_FAIR_H

#include <string.h>

#include "api/method.h"

struct owner {
    uint64_t id;
    bool is_project;
};

/* All tokens of a project are one owner. */
static inline struct owner owner_of(const struct api_peer *peer)
{
    struct owner o = {peer->uid, !ID_IS_ZERO(&peer->project)};
    if (o.is_project)
        memcpy(&o.id, peer->project.b, sizeof(o.id));
    return o;
}

/* Given the owners of n entries, oldest first: the oldest entry of the owner that has the most.
 * While projects have half of the entries, it is one of theirs, however many projects there are. */
static inline size_t fair_victim(const struct owner *owners, size_t n)
{
    size_t victim = 0, most = 0, of_projects = 0;
    for (size_t i = 0; i < n; i++)
        of_projects += owners[i].is_project;
    for (size_t i = 0; i + most < n; i++) {
        size_t count = 0;
        if (2 * of_projects >= n && !owners[i].is_project)
            continue;
        for (size_t k = i; k < n; k++)
            count += owners[k].id == owners[i].id && owners[k].is_project == owners[i].is_project;
        if (count > most) {
            most = count;
            victim = i;
        }
    }
    return victim;
}

#endif
