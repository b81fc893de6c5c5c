/* listeners_linux.h: the host's listening sockets, and its ephemeral ports. */
#ifndef KAR_KARD_LISTENERS_LINUX_H
#define KAR_KARD_LISTENERS_LINUX_H

#include "agent/host.h"

/* The member `listeners` of struct host. It finds none in a kernel without sock_diag. */
void listeners_each(void *ctx, host_listener_fn fn, void *fn_ctx);
/* The member `has_ephemeral_port`. */
bool listeners_has_ephemeral_port(void *ctx, uint16_t first, uint16_t last);

#endif
