/* take_over.h: karctl import --take-over, and karctl release, which undoes it. */
#ifndef KAR_CLI_COMMANDS_TAKE_OVER_H
#define KAR_CLI_COMMANDS_TAKE_OVER_H

#include "cli/cli.h"

int run_import(struct cli *c, const struct invocation *in);
int run_release_host(struct cli *c, const struct invocation *in);

#endif
