/* reference.h: the fields that name an object without using it as an interface: an overlay's
 * router, firewalls and the peers of their rules, a router's exit, a port's mirror. Pure.
 *
 * Unlike a parent or an uplink, such a name never means a host interface or a role. */
#ifndef KAR_INTENT_REFERENCE_H
#define KAR_INTENT_REFERENCE_H

#include "intent/intent.h"

struct reference {
    const struct field *field; /* of the object */
    unsigned kinds;            /* that the name can mean */
    struct value *name;        /* points into the object's spec */
    size_t entry;              /* in a list of rules */
};

bool field_is_reference(const struct field *f);

typedef void (*reference_fn)(void *ctx, const struct reference *ref);
void references_each(const struct object *o, reference_fn fn, void *ctx);
/* The object that a reference of `by` means; NULL: none. For a router's exit, the switch on its
 * first exit node. */
const struct object *reference_target(
    const struct intent *in, const struct object *by, const struct reference *ref);
/* Whether a reference of `by` means `target`. */
bool references_include(
    const struct intent *in, const struct object *by, const struct object *target);
/* The kinds whose references can mean an object of this kind. */
unsigned reference_user_kinds(enum kind target);
/* Renames the references that mean `target` in `copy`, which is an editable copy of an object. */
void references_rename(
    const struct intent *in, struct object *copy, const struct object *target, const char *to);

#endif
