/* roster.h: the ids of all members in ascending order, the same list on every node. The broadcast
 * tree and the paths of facts are computed from it, so no message builds or repairs them. */
#ifndef KAR_GOSSIP_ROSTER_H
#define KAR_GOSSIP_ROSTER_H

#include "gossip/view.h"

/* Also a part of one. */
struct roster {
    node_id *v;
    size_t n;
};

/* The view's members that are not removed, ourselves too. The caller frees v. */
struct roster roster_read(const struct gossip_view *view);
/* The members whose ids begin with the same `bits` bits (0 to 63) as this one. */
struct roster roster_group(struct roster all, const node_id *id, unsigned bits);
/* How many members come before this id. */
size_t roster_place(struct roster all, const node_id *id);
/* How many leading bits two ids share, 63 at most. */
unsigned roster_shared_bits(const node_id *a, const node_id *b);

#endif
