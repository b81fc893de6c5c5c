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
enum patch_mode { PATCH_ADD, PATCH_REMOVE, PATCH_REMOVE_IF_PRESENT };
/* Adds the entries of each list in `entries` to the same list of the spec, unless they are there,
 * or removes them. Comments are not compared: adding an entry that is there sets its comment, if
 * it has that member. A load balancer can be removed by its address and ports alone. On failure the
 * spec may be half edited. Errors: those of schema_check; ERR_FIELD_TYPE: a field is no list;
 * ERR_NOT_FOUND: an entry for PATCH_REMOVE. */
int patch_entries(const struct kind_info *kind, struct value *spec, const struct value *entries,
    enum patch_mode mode, struct err *e);
/* The same for the targets of load balancers. Each entry of `forwards` in `entries` has
 * `targets`, `draining` or both, and selects one balancer by its other members: with a port and no
 * address, one that has no address. Errors: those of schema_check; ERR_NOT_FOUND: no balancer, or a
 * target for PATCH_REMOVE; ERR_FIELD_CONFLICT: several balancers, or no target would be left. */
int patch_targets(const struct kind_info *kind, struct value *spec, const struct value *entries,
    enum patch_mode mode, struct err *e);
/* schema_set_from_text for entries that select stored ones, and so need no target. */
int patch_select_from_text(const struct kind_info *kind, struct value *spec, const char *field,
    const char *text, struct err *e);

#endif
