/* names.h: expands names with wildcards, as in `port delete 'web*'`. */
#ifndef KAR_CLI_NAMES_H
#define KAR_CLI_NAMES_H

#include "cli/cli.h"

/* Whether the value of --node means every node. May be NULL. */
bool names_all_nodes(const char *node);
/* Whether a document of the request names its object with * ? or [, or on all nodes. */
bool names_are_patterns(const struct request *r);
/* Asks kard for the objects of the kind and puts one document for each that fits in the place of
 * the pattern. Prints what is wrong. Returns an exit code. */
int names_expand(struct cli *c, struct client *client, struct request *r);
/* Replaces the one document by one for each unused vale. Returns an exit code. */
int names_of_unused(struct cli *c, struct client *client, struct request *r);

#endif
