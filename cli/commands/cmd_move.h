/* cmd_move.h: `karctl port move`. */
#ifndef KAR_CLI_COMMANDS_CMD_MOVE_H
#define KAR_CLI_COMMANDS_CMD_MOVE_H

#include "cli/cli.h"

extern const struct view view_moved;

void build_move(const struct invocation *in, struct request *r);
int run_move(struct cli *c, const struct invocation *in);

#endif
