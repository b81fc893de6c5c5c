/* keys.h: what an edit lease covers: a set of hashes of names. Pure.
 *
 * Two names with one hash only make their edits take turns. The hash is part of the protocol. */
#ifndef KAR_AGENT_EDIT_LEASE_KEYS_H
#define KAR_AGENT_EDIT_LEASE_KEYS_H

#include "schema/value.h"

struct lease_keys { /* ascending and distinct after lease_keys_sort */
    uint32_t *v;
    size_t n, cap;
    bool barrier; /* the lease also waits for all earlier ones that have any key */
};

/* `space` tells kinds of names apart. The case of `name` is ignored. */
void lease_keys_add(struct lease_keys *k, const char *space, const char *name);
void lease_keys_sort(struct lease_keys *k);
/* Adds the keys of `more`, and sorts. */
void lease_keys_merge(struct lease_keys *k, const struct lease_keys *more);
bool lease_keys_contain(const struct lease_keys *k, const struct lease_keys *part);
bool lease_keys_wait_for(const struct lease_keys *later, const struct lease_keys *earlier);
/* As the members `keys` and `barrier` of a request. Entries that are no integers are ignored. */
void lease_keys_write(const struct lease_keys *k, struct value *params);
void lease_keys_read(const struct value *params, struct lease_keys *ret);
void lease_keys_done(struct lease_keys *k);

#endif
