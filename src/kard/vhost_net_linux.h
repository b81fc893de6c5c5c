/* vhost_net_linux.h: whether a user's QEMU can open /dev/vhost-net. */
#ifndef KAR_KARD_VHOST_NET_LINUX_H
#define KAR_KARD_VHOST_NET_LINUX_H

#include "agent/host.h"

/* Decided by the device's owner, group and mode, because kard's sandbox cannot open it. An ACL is
 * not read. */
enum vhost_net vhost_net_access(void *ctx, uint32_t uid);

#endif
