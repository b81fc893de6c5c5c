/* drop_list.h: the list of a port's recent drops, from the kernels of its nodes. */
#ifndef KAR_AGENT_MONITOR_DROP_LIST_H
#define KAR_AGENT_MONITOR_DROP_LIST_H

#include "agent/exposition.h"
#include "agent/state.h"

/* For each cause, so that a scan does not hide the others. */
enum { DROP_LIST_MAX = 64 };

/* agent_api.port_drops. */
struct agent_task *agent_port_drops(
    void *ctx, struct value *port, const char *node, bool here, const struct agent_sink *sink);
void drop_list_metrics_read(struct agent *a, struct exposition *x);

#endif
