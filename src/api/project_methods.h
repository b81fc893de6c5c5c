/* project_methods.h: the methods and parameters that a request in a project may use, and the
 * members of their replies. Whatever is not listed here is denied or dropped.
 *
 * A request is in a project if its API token is, or if it has the parameter `project`. Both get the
 * same answers. */
#ifndef KAR_API_PROJECT_METHODS_H
#define KAR_API_PROJECT_METHODS_H

#include "api/method.h"
#include "intent/project/reply.h"

enum { PROJECT_DOCS_MAX = 1024 }; /* of one request */

/* clang-format off */
#define PARAM_PROJECT \
    {"project", VALUE_TEXT, false, 1, PROJECT_NAME_MAX, "see and change only what a token of this project can"}
/* clang-format on */

struct project_method {
    const struct method *method;
    const char *const *params; /* NULL-terminated; `project` is always allowed */
    const struct shape *result, *event;
};

extern const struct project_method project_methods[]; /* ends with a NULL method */

struct project_scope { /* of one call */
    const struct project_method *method;
    object_id id;
    char name[PROJECT_NAME_BYTES];
    struct map words; /* of the request */
};

/* Decides whether a request with checked parameters is in a project, and may run there. *ret is the
 * caller's, and NULL for the operator's request. Errors: ERR_DENIED, ERR_NOT_FOUND, ERR_LIMIT. */
int project_scope_open(const struct agent_api *agent, const struct api_peer *peer,
    const struct method *m, const struct value *params, struct project_scope **ret, struct err *e);
void project_scope_free(struct project_scope *scope);
/* Before its parameters are checked, so that nothing else answers. Errors: ERR_DENIED. */
int project_method_check(const struct api_peer *peer, const struct method *m, struct err *e);
/* Takes over the body of an "event", "result" or "error", and returns what is sent instead. It
 * changes *member to "error" if the project no longer exists, and NULL drops an event. */
struct value *project_scope_filter(const struct agent_api *agent, struct project_scope *scope,
    const char **member, struct value *body);

#endif
