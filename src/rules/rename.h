/* rename.h: updates the references to an object that is renamed. Pure. */
#ifndef KAR_RULES_RENAME_H
#define KAR_RULES_RENAME_H

#include "intent/ledger/ledger.h"

struct followers {
    struct object **v; /* owned; each under its own id, as it is to be */
    size_t n, cap;
    struct {
        size_t *v;
        size_t n, cap;
    } causes; /* only by followers_add: for each, that of the first rename that it follows */
};

/* The objects that name `o` by the name that it has in `in`, with `to` in its place. One name may
 * mean different objects on different nodes: only what means `o` changes; a field that is common to
 * all its nodes gets a value for each of them then.
 * Errors: ERR_IN_USE (such a field takes one value for all nodes). ret is the caller's, also then.
 */
int followers_of(const struct intent *in, const struct ledger *l, const struct object *o,
    const char *to, struct followers *ret, struct err *e);
/* The same for one of several renames in a change. `all` starts zeroed, and has each object once.
 */
int followers_add(const struct intent *in, const struct ledger *l, const struct object *o,
    const char *to, size_t cause, struct followers *all, struct err *e);
void followers_done(struct followers *f);
/* Gives the new names of `followed` to `edited`, another edit of `was` in the same change. The
 * fields that the map `stated` has are left alone; it may be NULL. */
void follower_merge(const struct object *was, const struct object *followed,
    const struct value *stated, struct object *edited);

/* What the renamed object itself keeps from its old name: the far end of a veth may be a guest's
 * already, and is not renamed under it. */
void rename_keep(const struct intent *in, const struct object *was, struct object *renamed);

#endif
