/* cmd_nic_list.h: `karctl nic list`. */
#ifndef KAR_CLI_COMMANDS_CMD_NIC_LIST_H
#define KAR_CLI_COMMANDS_CMD_NIC_LIST_H

#include "cli/cli.h"

int run_nic_list(struct cli *c, const struct invocation *in);

#endif
