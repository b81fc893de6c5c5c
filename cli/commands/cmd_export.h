/* cmd_export.h: karctl export, which prints documents, or with --for another program's settings. */
#ifndef KAR_CLI_COMMANDS_CMD_EXPORT_H
#define KAR_CLI_COMMANDS_CMD_EXPORT_H

#include "cli/cli.h"

int run_export(struct cli *c, const struct invocation *in);

#endif
