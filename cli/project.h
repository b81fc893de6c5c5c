/* project.h: karctl in a project, which it enters by --project, KAR_PROJECT or a project's token.
 */
#ifndef KAR_CLI_PROJECT_H
#define KAR_CLI_PROJECT_H

#include "cli/cli.h"

/* Applies --project, or else KAR_PROJECT, which it then adds to `in` as that option.
 * Errors: ERR_USAGE, ERR_DENIED (the command cannot run in a project). */
int project_enter(struct cli *c, struct invocation *in, struct err *e);
/* For a server that reports the token to be a project's. `ctx` is the cli. Errors: ERR_DENIED. */
int project_enter_by_token(void *ctx, const char *project, struct err *e);
/* Finds out whether the token is a project's, for a command that then makes other requests.
 * Errors: those of client_request. */
int project_detect(struct cli *c, struct client *client, time_ms wait_ms, struct err *e);
/* The same for a command that also works without an agent. */
void project_detect_quietly(struct cli *c);

#endif
