/* scope_walk.h: follows the names of interfaces on one node, from an object to those that affect it
 * or depend on it. Private to scope*.c. */
#ifndef KAR_INTENT_SCOPE_WALK_H
#define KAR_INTENT_SCOPE_WALK_H

#include "intent/scope.h"

struct scope_search {
    const struct intent *in;
    const struct ledger *l;
    const char *here;
    enum scope_use use;
    struct change_scope *ret;
    struct map expanded; /* the revisions whose claims and underlays were added, by address */
};

/* Adds the object, the rivals for its claims, and the underlay interfaces of a tunnel. */
void scope_add(struct scope_search *s, const struct object *o);
/* Adds everything on the node that a change of the object can affect, and what that depends on. */
enum scope_limit scope_walk_from(struct scope_search *s, const struct object *o, const char *node);
/* Adds what these objects depend on or share a name with on the node, but not their users. */
enum scope_limit scope_walk_below(
    struct scope_search *s, const struct object *const *v, size_t n, const char *node);
/* Whether the ports of a switch, and so the exits on it, cannot change each other's MTU. */
bool scope_switch_has_fixed_mtu(const struct intent *in, const char *name, const char *node);

#endif
