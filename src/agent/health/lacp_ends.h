/* lacp_ends.h: identifies the LACP partner of each bond.
 *
 * Each node publishes the MAC addresses of its bonds and of their partners. These show which bonds
 * of the cluster are connected to each other, or to the same switch. */
#ifndef KAR_AGENT_HEALTH_LACP_ENDS_H
#define KAR_AGENT_HEALTH_LACP_ENDS_H

#include "agent/state.h"

struct lacp_end { /* a bond that speaks LACP; partner zero: nobody has answered */
    object_id bond;
    struct mac mac, partner;
};

enum { LACP_ENDS_MAX = 16 };
struct lacp_ends {
    struct lacp_end v[LACP_ENDS_MAX];
    size_t n;
};

/* Those of this node, as they were last looked at (lacp.c). */
const struct lacp_ends *lacp_ends_here(const struct agent *a);
/* What the kernel has now. true: there is news. */
bool lacp_ends_take(struct lacp_ends *l, const struct netstate *s);
/* For the fact. NULL: none. The caller's. */
struct value *lacp_ends_value(const struct lacp_ends *l);

/* A bond of another node, by its own word. */
struct lacp_other {
    const char *node;
    struct lacp_end end;
};
/* for (size_t i = 0; lacp_others_each(a, &i, &other);) */
bool lacp_others_each(const struct agent *a, size_t *cursor, struct lacp_other *ret);
/* The one to which the cables of a bond of this node lead. false: none of the cluster's, or it is
 * not known, since LACP never told. */
bool lacp_far_end(const struct agent *a, const object_id *bond, struct lacp_other *ret);

/* Whether this is a bond that only answers. Hostile: o may be anything, also NULL. */
bool lacp_is_passive(const struct object *o, const char *node);

#endif
