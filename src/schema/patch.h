/* patch.h: applies an edit of some fields to an object's spec.
 *
 * A merge patch (RFC 7396). If the edit sets a field for only some nodes, a value shared by all
 * nodes is first expanded to one per node, so that the other nodes keep it. */
#ifndef KAR_SCHEMA_PATCH_H
#define KAR_SCHEMA_PATCH_H

#include "schema/object.h"

/* nodes: where the object stands so far. Errors: ERR_FIELD_CONFLICT, spec is as it was: the object
 * stands on all nodes or on a selector, which later ones may join, and their value would be lost.
 */
int patch_spec(const struct kind_info *kind, const struct nodes *nodes, struct value *spec,
    const struct value *patch, struct err *e);

#endif
