/* lacp_ends.h: identifies the LACP partner of each bond.
 *
 * Each node publishes the MAC addresses of its bonds and of their partners. These show which bonds
 * of the cluster are connected to each other, or to the same switch. */
#ifndef KAR_AGENT_HEALTH_LACP_ENDS_H
#define KAR_AGENT_HEALTH_LACP_ENDS_H

#include "agent/state.h"

struct lacp_end { /* an LACP bond; `partner` is zero if it has none */
    object_id bond;
    struct mac mac, partner;
};

enum { LACP_ENDS_MAX = 16 };
struct lacp_ends {
    struct lacp_end v[LACP_ENDS_MAX];
    size_t n;
};

/* This node's bonds, as of the last poll (lacp.c). */
const struct lacp_ends *lacp_ends_here(const struct agent *a);
/* Updates the list from a kernel dump. true: it has changed. */
bool lacp_ends_take(struct lacp_ends *l, const struct netstate *s);
/* For the published status; the caller frees it. NULL: the list is empty. */
struct value *lacp_ends_value(const struct lacp_ends *l);

/* A bond that another node has published. */
struct lacp_other {
    const char *node;
    struct lacp_end end;
};
/* for (size_t i = 0; lacp_others_each(a, &i, &other);) */
bool lacp_others_each(const struct agent *a, size_t *cursor, struct lacp_other *ret);
/* Finds the partner of a local bond. false: it is outside the cluster, or LACP has not identified
 * one. */
bool lacp_far_end(const struct agent *a, const object_id *bond, struct lacp_other *ret);

/* Whether o is a bond with passive LACP. It may be an object of any kind, or NULL. */
bool lacp_is_passive(const struct object *o, const char *node);

#endif
