/* consent.h: what karctl shows and asks before a command changes anything.
 *
 * The decision is made from the command's own dry run. Without a terminal nothing is asked and the
 * command goes ahead, with one exception that needs --yes or --force: a prune that deletes the port
 * of a running guest. */
#ifndef KAR_CLI_CONSENT_H
#define KAR_CLI_CONSENT_H

#include "cli/change.h"

enum { CONSENT_GIVEN = -1 }; /* instead of an exit code: go ahead */

/* Before change.apply, change.undo and node.replace. May add `yes` and `confirm_s` to the request.
 */
int consent_to_change(
    struct cli *c, struct client *client, struct request *r, enum change_shown shown);
/* Before any other method. Of those that have a dry run, ret_risks is the plan's `risks`: the
 * caller's, or NULL. */
int consent_to_call(
    struct cli *c, struct client *client, struct request *r, struct value **ret_risks);
/* Prints the risks and unplugged guests of a plan or result to standard error, once per request.
 * With -o json they are in the result instead. */
void consent_notify(struct cli *c, struct request *r, struct value *plan);
/* Removes the advice to accept them from the warnings of a change that has been accepted. */
void consent_mark_accepted(struct value *plan);

#endif
