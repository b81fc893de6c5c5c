/* ping.h: `karctl ping`, and the results of the agents' own pings in `show`. */
#ifndef KAR_CLI_COMMANDS_PING_H
#define KAR_CLI_COMMANDS_PING_H

#include "cli/request.h"
#include "cli/views/view.h"

void build_ping(const struct invocation *in, struct request *r);
extern const struct view view_ping;

/* A line for each gateway, external target and far end of a tunnel. */
void lines_of_probes(struct table *t, const struct value *live);

#endif
