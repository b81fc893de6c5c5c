/* link_changes.h: a bounded set of the links that have changed, themselves or in a row. Pure. */
#ifndef KAR_NETCFG_LINK_CHANGES_H
#define KAR_NETCFG_LINK_CHANGES_H

#include "base/map.h"
#include "netcfg/state/netstate.h"

struct link_names; /* link_scope.h */

enum { LINK_CHANGES_MAX = 1024 }; /* more than that count as unknown */

struct link_changes { /* {0} is empty */
    struct map names; /* also of deleted links, and both names of a renamed one */
    bool unknown;     /* something else has changed, which only a dump shows */
};

/* An empty name stands for something that belongs to no link. */
void link_changes_add(struct link_changes *c, const char *name);
/* Adds the differences between two sorted states. */
void link_changes_between(
    struct link_changes *c, const struct netstate *before, const struct netstate *after);
/* Leaves `from` empty. */
void link_changes_move(struct link_changes *to, struct link_changes *from);
void link_changes_remove(struct link_changes *c, const struct link_names *names);
bool link_changes_any(const struct link_changes *c);
/* Adds the names to `to`, and sorts that. */
void link_changes_list(const struct link_changes *c, struct link_names *to);
/* Leaves it empty. */
void link_changes_done(struct link_changes *c);

#endif
