/* node.h: node objects, which only agents create: admission, renaming, removal, and this node's
 * own. */
#ifndef KAR_AGENT_MEMBERSHIP_NODE_H
#define KAR_AGENT_MEMBERSHIP_NODE_H

#include "agent/draft/draft.h"

/* A node object of this key, session and addresses, checked by the schema but for what only agents
 * write. ret is the caller's. Returns 0 or the code of the first error. */
int node_object(const char *name, const struct member_record *is,
    const uint8_t signature[SIGNATURE_BYTES], const char *management, struct object **ret,
    struct errs *errs);
/* A change that admits a member, with labels that are checked, or NULL.
 * Errors: ERR_NAME_TAKEN, ERR_NAME_INVALID, ERR_EXISTS. */
int draft_admission(struct agent *a, struct draft *d, const struct member_record *is,
    const uint8_t signature[SIGNATURE_BYTES], const char *name, const struct value *labels,
    struct err *e);

/* The node of this name or id. Errors: ERR_NODE_UNKNOWN, at "/name". */
int node_find(const struct agent *a, const char *name, const struct object **ret, struct err *e);
/* The object as it is to be, over all its revisions; taken over. */
void draft_put(const struct agent *a, struct draft *d, struct object *taken);
void draft_delete(const struct agent *a, struct draft *d, const struct object *o);

enum {
    AGENT_SELF_SOON_MS = 1000, /* what moves together is looked at together */
    AGENT_SELF_GAP_MS = 10000, /* between two changes of our own object */
};

/* What our node object says may not be so any more. */
void agent_self_touch(struct agent *a);

/* The API's functions. */
struct agent_task *agent_node_rename(
    void *ctx, const struct agent_node_ask *ask, const struct agent_sink *sink);
struct agent_task *agent_node_remove(
    void *ctx, const struct agent_node_ask *ask, const struct agent_sink *sink);

#endif
