/* macs.h: the MAC tables of the switches on one or all nodes: the port and owner of each
 * address. */
#ifndef KAR_AGENT_QUERY_MACS_H
#define KAR_AGENT_QUERY_MACS_H

#include "agent/state.h"

/* How an address comes to a switch. */
enum mac_from {
    MAC_FROM_PORT,   /* a guest of this host */
    MAC_FROM_UPLINK, /* the network that the switch hangs on */
    MAC_FROM_TUNNEL, /* another end of the switch's overlay */
};

enum mac_from mac_from_port(
    const struct agent *a, const struct netstate *s, const struct netif *port);
/* The node that an end of an overlay stands on, by the end's address; NULL: it is not known. */
const char *mac_end_node(const struct agent *a, const struct object *overlay, const struct ip *end);
/* Who is behind a port: what its object says, else the VM or container that is found there. NULL:
 * not known. Valid until the next call. */
const char *mac_guest(const struct agent *a, const char *port);

/* What one bridge has learned, at most API_MACS_OTHERWISE of it: [{mac, switch, vlan?, node, port,
 * from, behind?, end?, guest?, idle_s}]. */
struct value *macs_of_bridge(
    const struct agent *a, const struct netstate *s, const struct netif *bridge);

struct agent_task *agent_switch_macs(
    void *ctx, const struct agent_macs_ask *ask, const struct agent_sink *sink);

#endif
