/* trace_host.h: what other programs of this host do to the connection of a trace: their firewalls,
 * NAT and tc filters, and the firewalls of Proxmox VE's guests. */
#ifndef KAR_AGENT_TRACE_TRACE_HOST_H
#define KAR_AGENT_TRACE_TRACE_HOST_H

#include "agent/query/way_step.h"
#include "netcfg/foreign/flow.h"

/* These return the step's state, "dropped" or "unknown", and its reason; NULL: nothing objects. */
const char *trace_host_flow(struct way *w, struct guest_flow *f, struct err *ret);
/* Keepalives take seconds to show a new rule, but they decide what the rules leave open. */
const char *trace_host_tunnel(struct way *w, const struct netif *tunnel, const struct ip *peer,
    bool has_keepalives, struct err *ret);
/* Whether another program translates this port of the host's address before kar's rules can drop
 * the packet. `destination` is the member of a check (trace/trace_path.h). */
bool trace_host_diverts(
    struct way *w, const char *link, const struct value *destination, struct err *ret);

#endif
