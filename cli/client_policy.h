/* client_policy.h: which requests may go to another node, and which may be sent again. Pure. */
#ifndef KAR_CLI_CLIENT_POLICY_H
#define KAR_CLI_CLIENT_POLICY_H

#include "schema/value.h"

enum request_class {
    REQUEST_READ,
    REQUEST_IDEMPOTENT, /* a write that has no further effect when it is repeated */
    REQUEST_KEYED,      /* a write that takes an idempotency key */
    REQUEST_ONCE,       /* any other write */
};

enum request_class request_class_of(const char *method, const struct value *params);

/* Whether a write, or its plan, means "this node" somewhere, so that it would have another effect
 * on another node. `in_project`: its token is a project's. */
bool request_means_this_node(const char *method, const struct value *params, bool in_project);

/* The error of a command that needs a shell on the node: ERR_USAGE. */
int local_only(const char *reason, struct err *e);
/* Errors: ERR_USAGE, for a method that needs a shell on the node. */
int request_check_remote(const char *method, struct err *e);

#endif
