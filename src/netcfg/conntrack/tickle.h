/* tickle.h: makes an idle TCP client send a segment, so that it can get a reset.
 *
 * A reset needs the sequence number that the client expects, which conntrack does not tell. But a
 * client answers a stray SYN-ACK with an ACK that has this number (RFC 9293, 3.10.7.4), and a
 * server that does not know the connection answers that with a reset. Stateful firewalls on the way
 * pass a SYN-ACK, while they may drop an ACK outside the window. */
#ifndef KAR_NETCFG_CONNTRACK_TICKLE_H
#define KAR_NETCFG_CONNTRACK_TICKLE_H

#include "netcfg/kernel/connection.h"

/* Sends it once, by the routes of this VRF. If that fails, the client gets its reset only when it
 * sends by itself. */
void tickle_send(
    const char *vrf, const struct connection_end *from, const struct connection_end *to);

#endif
