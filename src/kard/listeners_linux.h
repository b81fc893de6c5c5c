/* listeners_linux.h: the host's listening sockets, its BGP connections, and its ephemeral ports. */
#ifndef KAR_KARD_LISTENERS_LINUX_H
#define KAR_KARD_LISTENERS_LINUX_H

#include "agent/host.h"

/* The member `listeners` of struct host. It finds none in a kernel without sock_diag. */
void listeners_each(void *ctx, host_listener_fn fn, void *fn_ctx);
/* The member `bgp_connections`. */
bool listeners_bgp_connections(void *ctx, struct bgp_connections *ret);
/* The member `has_ephemeral_port`. */
bool listeners_has_ephemeral_port(void *ctx, uint16_t first, uint16_t last);

#endif
