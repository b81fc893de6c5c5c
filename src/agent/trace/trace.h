/* trace.h: the method `trace`: follows a packet between two endpoints (docs/adr/0065).
 *
 *   trace_ends     the question as a packet and two endpoints;
 *                  trace_portless finds the guests that have only a lease or an address
 *   trace_path     the steps, and what the configuration does to the packet at each;
 *                  trace_filter has those of guard and firewall, trace_exit those of an exit,
 *                  trace_switch those of a switch that serves its guests
 *   trace_probes   each node asks its guests for their addresses
 *   trace_here     each node compares its steps with its kernel;
 *                  trace_flow has the connection that its host's firewall must accept
 *   trace          queries the nodes, and derives the verdict */
#ifndef KAR_AGENT_QUERY_TRACE_H
#define KAR_AGENT_QUERY_TRACE_H

#include "agent/state.h"

struct agent_task *agent_trace(
    void *ctx, const struct value *params, bool here, const struct agent_sink *sink);

#endif
