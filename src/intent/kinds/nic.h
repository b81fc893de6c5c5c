/* nic.h: which nic object configures an interface of a node. Pure.
 *
 * A nic object may be shared by several nodes. On a node that has a local nic object for the same
 * interface, the local one overrides it entirely: intent_on_node is false there. */
#ifndef KAR_INTENT_KINDS_NIC_H
#define KAR_INTENT_KINDS_NIC_H

#include "intent/intent.h"

/* The local object that overrides `o` on the node. NULL: there is none, `o` does not select the
 * node, or `o` is not a shared nic object. */
const struct object *nic_override(
    const struct intent *in, const struct object *o, const char *node);
/* The shared and the local nic object of exactly this name; NULL: there is none. */
const struct object *nic_shared(const struct intent *in, const char *name);
const struct object *nic_local(const struct intent *in, const char *name, const char *node);
/* The spec with which a local object begins: the values that the node has from a shared one for
 * that interface, if any. The caller's. */
struct value *nic_inherited(const struct intent *in, const char *name, const char *node);

/* Whether the object sets a field that tunes the device; and one that does not, such as `mtu`. */
bool nic_is_tuned(const struct object *o);
bool nic_sets_link(const struct object *o);

#endif
