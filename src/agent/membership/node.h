/* node.h: node objects, which only agents create: admission, renaming, removal, and this node's
 * own. */
#ifndef KAR_AGENT_MEMBERSHIP_NODE_H
#define KAR_AGENT_MEMBERSHIP_NODE_H

#include "agent/draft/draft.h"

/* Creates a node object with this key, session and addresses. The schema validates all fields
 * except those that only agents write. The caller frees *ret. Returns 0 or the first error's
 * code. */
int node_object(const char *name, const struct member_record *is,
    const uint8_t signature[SIGNATURE_BYTES], const char *management, struct object **ret,
    struct errs *errs);
/* Drafts a change that admits a member. `labels` are already validated, or NULL.
 * Errors: ERR_NAME_TAKEN, ERR_NAME_INVALID, ERR_EXISTS. */
int draft_admission(struct agent *a, struct draft *d, const struct member_record *is,
    const uint8_t signature[SIGNATURE_BYTES], const char *name, const struct value *labels,
    struct err *e);

/* The node of this name or id. Errors: ERR_NODE_UNKNOWN, at "/name". */
int node_find(const struct agent *a, const char *name, const struct object **ret, struct err *e);
/* Adds an edit of the object to the draft, which takes ownership of it. */
void draft_put(const struct agent *a, struct draft *d, struct object *taken);
void draft_delete(const struct agent *a, struct draft *d, const struct object *o);

enum {
    AGENT_SELF_SOON_MS = 1000, /* delay that coalesces changes */
    AGENT_SELF_GAP_MS = 10000, /* between two edits of this node's object */
};

/* Schedules a check of whether this node's object is out of date. */
void agent_self_touch(struct agent *a);

/* API handlers. */
struct agent_task *agent_node_rename(
    void *ctx, const struct agent_node_ask *ask, const struct agent_sink *sink);
struct agent_task *agent_node_remove(
    void *ctx, const struct agent_node_ask *ask, const struct agent_sink *sink);

#endif
