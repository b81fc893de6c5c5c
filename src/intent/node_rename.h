/* node_rename.h: the places where an object refers to a node by name. Pure. */
#ifndef KAR_INTENT_NODE_RENAME_H
#define KAR_INTENT_NODE_RENAME_H

#include "schema/object.h"

/* Puts `to` (NULL: nothing) where the object names the node. false: it does not. */
bool node_renamed_in(struct object *o, const char *name, const char *to);

#endif
