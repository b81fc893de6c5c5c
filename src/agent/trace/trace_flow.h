/* trace_flow.h: the connection that a node checks against its host's firewall, as the member `flow`
 * of a check: {router?, client, server, family, protocol, published?}. An end is {network?, port?,
 * node?, address?, number}, with IDs for objects; a network without a port is its gateway. Pure. */
#ifndef KAR_AGENT_QUERY_TRACE_FLOW_H
#define KAR_AGENT_QUERY_TRACE_FLOW_H

#include "netcfg/foreign/flow.h"

/* The value is untrusted. false: it is malformed, or names objects that this node lacks. */
bool trace_flow_read(const struct flow_site *site, const struct value *v, struct guest_flow *ret);

#endif
