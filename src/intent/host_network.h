/* host_network.h: the objects of a node that work without its cluster. Pure. */
#ifndef KAR_INTENT_HOST_NETWORK_H
#define KAR_INTENT_HOST_NETWORK_H

#include "intent/intent.h"

struct object_list { /* owns its objects */
    struct object **v;
    size_t n, cap;
};
void object_list_done(struct object_list *l);

/* Sorts the objects on a node. ret_own gets copies that have only that node's values: NICs, bonds,
 * VLANs, loopbacks, switches, ports, routes and rules. ret_others gets those that need the cluster,
 * and those that refer to one of them. */
void host_network_of(const struct intent *in, const char *node, struct object_list *ret_own,
    struct object_list *ret_others);
/* The object on the node that has the name of `o`, so that the two cannot both be there; or NULL.
 */
const struct object *host_network_namesake(
    const struct intent *in, const struct object *o, const char *node);
/* Places an object that may be edited on this node alone. */
void object_make_local(struct object *o, const char *node);

#endif
