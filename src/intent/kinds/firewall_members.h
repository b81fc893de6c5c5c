/* firewall_members.h: finds what depends on the members of a firewall: the ports and overlays that
 * have it, and that a rule means by its name. Pure. */
#ifndef KAR_INTENT_KINDS_FIREWALL_MEMBERS_H
#define KAR_INTENT_KINDS_FIREWALL_MEMBERS_H

#include "base/map.h"
#include "intent/intent.h"

bool firewall_can_have_member(const struct object *o);
/* Adds to `ids`, a set of object IDs, the firewalls that an edit adds to an object or removes from
 * it. A creation or deletion (NULL) adds none: no connection is open to that guest, and its start
 * or stop must not wait for other nodes. */
void firewall_members_compare(
    struct map *ids, const struct intent *in, const struct object *was, const struct object *is);

typedef void (*firewall_dependent_fn)(void *ctx, const struct object *o);
/* Visits the ports and overlays that list a firewall whose rules name one of `ids`. If there is
 * such a rule, it reads all objects. */
void firewall_each_dependent(
    const struct intent *in, const struct map *ids, firewall_dependent_fn fn, void *ctx);

#endif
