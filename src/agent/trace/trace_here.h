/* trace_here.h: this node's part of a trace: compares its steps with its kernel. */
#ifndef KAR_AGENT_QUERY_TRACE_HERE_H
#define KAR_AGENT_QUERY_TRACE_HERE_H

#include "agent/state.h"

/* Without `checks` in the parameters: {guests: {NAME: [port ID]}, addresses: [ADDRESS]}, for the
 * running guests and the addresses of this host that `from` and `to` name. With them
 * (trace/trace_path.h, each with its `node`): {findings: [{index, state?, reason?, unchecked?,
 * exit_node?, flow_checked?, own_address?, diverted?}]} for those of this node. `state` is
 * "dropped", "unknown" or "degraded", and absent if the kernel does what the configuration says.
 * `exit_node` is the one that the kernel uses, or empty. `own_address` means that the destination
 * which a switch was to translate is this host, and `diverted` that another program's NAT takes the
 * packet. Checks with `search` give {located: {ADDRESS: ID}} instead (trace/trace_guests.h). The
 * parameters may come from a faulty node. */
struct value *trace_here(struct agent *a, const struct value *params);
/* The member `addresses` of that result. */
struct value *trace_own_addresses(const struct agent *a, const struct value *params);

#endif
