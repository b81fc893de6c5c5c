/* change.h: sends a change and reports its result; for the commands that make one. */
#ifndef KAR_CLI_CHANGE_H
#define KAR_CLI_CHANGE_H

#include "cli/cli.h"

/* What is shown before it is done, and on a terminal confirmed. */
enum change_shown { SHOWN_NOTHING, SHOWN_DELETED /* if anything is */, SHOWN_ALL, SHOWN_PLAN };

/* Sends a request of change.apply or change.undo, shows the nodes as they finish, and asks back
 * where kard warns. Returns an exit code; EXIT_REJECTED and those beyond have changed nothing. */
int change_make(struct cli *c, struct client *client, struct request *r, enum change_shown shown);
/* The same, or with --dry-run only its plan. */
int change_make_or_plan(struct cli *c, const struct invocation *in, struct client *client,
    struct request *r, enum change_shown shown);
/* The dry run of such a request. Prints an error and returns its exit code; else EXIT_DONE, and
 * ret_plan is the caller's. */
int change_plan(
    struct cli *c, struct client *client, const struct request *r, struct value **ret_plan);

#endif
