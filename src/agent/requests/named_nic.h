/* named_nic.h: resolves the name of a nic object, which may be that of a shared object and of local
 * ones at the same time (intent/kinds/nic.h).
 *
 * - NAME is the shared object if there is one, and otherwise this node's.
 * - With one node it is that node's local object; a read falls back to the shared one.
 * - With `all`, a list or a selector in place of the node, it is the shared object. */
#ifndef KAR_AGENT_REQUESTS_NAMED_NIC_H
#define KAR_AGENT_REQUESTS_NAMED_NIC_H

#include "agent/state.h"

/* Whether `node` is `all`, a list of several nodes or a selector, given for a nic object. */
bool named_nic_is_shared(const struct kind_info *kind, const char *node);

/* As named_find. *ret is NULL if there is none, which for "set" means that it is to be created.
 * Errors: ERR_NOT_FOUND, ERR_FIELD_CONFLICT (the shared object has other nodes). */
int named_nic_find(const struct agent *a, const char *name, const char *node, const char *verb,
    const struct object **ret, struct err *e);
/* The object that a document replaces; NULL: it creates one. */
const struct object *named_nic_find_put(const struct agent *a, const struct value *doc);

#endif
