/* scope.h: the affected set of a few changed objects, as a separate struct intent. Pure.
 *
 * Validating or rendering a small change need not visit thousands of unrelated objects. The caller
 * runs the usual functions on this subset, and gets the same results for the changed objects as on
 * the whole configuration. */
#ifndef KAR_INTENT_SCOPE_H
#define KAR_INTENT_SCOPE_H

#include "base/map.h"
#include "intent/ledger/ledger.h"
#include "intent/scope_limit.h"

enum { SCOPE_OPS_MAX = 64, SCOPE_OBJECTS_MAX = 4096 };

struct change_scope {
    struct map ids; /* of the objects */
    object_id changed[SCOPE_OPS_MAX];
    size_t changed_n;
};

/* Finds the objects related to those of a change, on their nodes before and after it: those that
 * have or refer to one of their names; their parents, with everything attached to or below these;
 * and those that share a VLAN tag, an address or a claim. `here` is the node that will render the
 * scope, or NULL. ret is the caller's (change_scope_done), and empty unless the scope is found. */
enum scope_limit change_scope_find(const struct intent *in, const struct ledger *l,
    const struct change *c, const char *here, struct change_scope *ret);
void change_scope_done(struct change_scope *a);
/* Whether the object is only on other nodes, and does not affect this one. */
bool intent_is_elsewhere(const struct intent *in, const struct object *o, const char *node);
/* An intent with the scope's current objects, all nodes and the cluster's settings. Revisions are
 * shared with `in`. New changes can be applied to it, but it has no record of superseded
 * revisions. */
struct intent *intent_of_scope(const struct intent *in, const struct change_scope *a);
/* Whether a field of the object refers to this interface. */
bool object_refers_to(const struct object *o, const char *name);
/* Visits the interface names that objects on the node have or refer to; names may repeat. */
void intent_ifnames(
    const struct intent *in, const char *node, void (*fn)(void *ctx, const char *name), void *ctx);

#endif
