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

enum { SCOPE_OPS_MAX = 256, SCOPE_OBJECTS_MAX = 4096 };

struct change_scope {
    struct map ids; /* of the objects */
    /* A tenant scope: each affected network is whole, with its ports on all nodes. Otherwise the
     * change leaves alone what the ports of a network share, such as their firewalls' rules. */
    bool has_tenants;
};

enum scope_use {
    SCOPE_FOR_RULES,  /* it serves the rules, which validate a change for all of its nodes */
    SCOPE_FOR_RENDER, /* it serves only admission and rendering on one node */
};

struct scope_request {
    const struct intent *in;
    const struct ledger *ledger;
    const char *here; /* the node that will render the scope; may be NULL for the rules */
    enum scope_use use;
    bool with_tenants; /* a tenant scope, even if the change needs none */
};

/* Finds the objects related to those of a change, on their nodes before and after it: those that
 * have or refer to one of their names; their parents, with everything attached to or below these;
 * and those that share a VLAN tag, an address or a claim. ret is the caller's (change_scope_done),
 * and empty unless the scope is found. */
enum scope_limit change_scope_find(
    const struct scope_request *q, const struct change *c, struct change_scope *ret);
/* The same for the revisions that one object has in the intent and in `past`, which may be NULL. */
enum scope_limit object_scope_find(const struct scope_request *q, const struct intent *past,
    const object_id *id, struct change_scope *ret);
void change_scope_done(struct change_scope *a);
/* Whether the object is only on other nodes, and does not affect this one. */
bool intent_is_elsewhere(const struct intent *in, const struct object *o, const char *node);
/* An intent with the scope's current objects, all nodes and the cluster's settings. Revisions are
 * shared with `in`. New changes can be applied to it, but it has no record of superseded
 * revisions. */
struct intent *intent_of_scope(const struct intent *in, const struct change_scope *a);
/* Adds the current objects with these IDs to such an intent, unless it has them. */
void intent_add_scope(struct intent *part, const struct intent *in, const struct map *ids);
/* Whether a field of the object refers to this interface. */
bool object_refers_to(const struct object *o, const char *name);
/* Visits the interface names that objects on the node have or refer to; names may repeat. */
void intent_ifnames(
    const struct intent *in, const char *node, void (*fn)(void *ctx, const char *name), void *ctx);

#endif
