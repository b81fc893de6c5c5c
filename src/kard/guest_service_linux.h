/* guest_service_linux.h: agent/tenant/guest_service_wire.h over kard-guest's control socket. */
#ifndef KAR_KARD_GUEST_SERVICE_LINUX_H
#define KAR_KARD_GUEST_SERVICE_LINUX_H

#include "agent/tenant/guest_service_wire.h"

/* `root` is that of --root, and must outlive it. */
struct guest_service_wire *guest_service_linux_new(const char *root, const char *store_dir);
void guest_service_linux_free(struct guest_service_wire *w);
/* Readable when `receive` has something. */
int guest_service_linux_fd(const struct guest_service_wire *w);

#endif
