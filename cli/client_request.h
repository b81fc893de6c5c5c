/* client_request.h: a request to kard for programs that handle its error like one of their own. */
#ifndef KAR_CLI_CLIENT_REQUEST_H
#define KAR_CLI_CLIENT_REQUEST_H

#include "cli/client.h"

/* Takes `params` over, which may be NULL. *ret is the caller's; `ret` may be NULL.
 * Errors: those of client_call, and the method's. */
int client_request(struct client *c, const char *method, struct value *params, time_ms wait_ms,
    struct value **ret, struct err *e);
/* The same for object.show and object.list, without the live state. */
int client_request_without_live(struct client *c, const char *method, struct value *params,
    time_ms wait_ms, struct value **ret, struct err *e);
/* Fills *e from an error or a reason of the API, and returns its negative code. */
int client_error(const struct value *v, struct err *e);

#endif
