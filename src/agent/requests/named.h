/* named.h: resolves a kind, a name and an optional node to an object, in the same way for all
 * commands.
 *
 * - NAME is the multi-node object of that name, or the only single-node one. If several nodes have
 *   one, a read uses this node's, and a write is rejected with the candidates.
 * - NODE/NAME is the object on that node. For a write it must be a single-node object.
 *
 * NICs differ, because every host has an eth1: see named_nic.h. */
#ifndef KAR_AGENT_REQUESTS_NAMED_H
#define KAR_AGENT_REQUESTS_NAMED_H

#include "agent/state.h"

/* verb: what is to be done, as karctl calls it: "show", or a change ("set", "delete"). node may be
 * NULL. Errors: ERR_NOT_FOUND, with the command that means another one of that name. */
int named_find(const struct agent *a, const struct kind_info *kind, const char *name,
    const char *node, const char *verb, const struct object **ret, struct err *e);

/* The object that a document puts: the one of its name where it is to stand (`nodes`, the ends of
 * an overlay, or `node`); without a word of that here, or what spans nodes. *ret is NULL when there
 * is none: it is to be made. Errors: ERR_NOT_FOUND, when several of its nodes have one. */
int named_find_put(const struct agent *a, const struct kind_info *kind, const struct value *doc,
    const struct object **ret, struct err *e);

/* Whether a document of its kind, name and nodes means this object and no other. */
bool named_is(const struct intent *in, const struct object *o);

#endif
