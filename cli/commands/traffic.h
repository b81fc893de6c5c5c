/* traffic.h: the commands top, traffic and metrics, for their rows in tree.c. */
#ifndef KAR_CLI_COMMANDS_TRAFFIC_H
#define KAR_CLI_COMMANDS_TRAFFIC_H

#include "cli/cli.h"

void build_top(const struct invocation *in, struct request *r);
void build_traffic(const struct invocation *in, struct request *r);
void build_metrics(const struct invocation *in, struct request *r);
int run_top(struct cli *c, const struct invocation *in);

extern const struct view view_top, view_traffic, view_metrics;

#endif
