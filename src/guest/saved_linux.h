/* saved_linux.h: the file from which kard-guest starts without kard.
 *
 * Its first line identifies the protocol, the boot and the network namespace, outside of which its
 * interface indexes mean nothing. Each further line is a message `segment` or `ports` of
 * guest/config.h. Only kard writes it, because it decides where privileged sockets are opened. */
#ifndef KAR_GUEST_SAVED_LINUX_H
#define KAR_GUEST_SAVED_LINUX_H

#include <sys/types.h>

#include "guest/config.h"

/* The file is kard-guest/table, beside the control socket. After an error there is none.
 * Errors: ERR_IO. */
int guest_saved_write(
    const char *socket_path, const struct buf *lines, bool appends, struct err *e);
void guest_saved_delete(const char *socket_path);
/* Visits its messages; none if it is missing, outdated, or of a user who may not control the
 * service. */
void guest_saved_read(const char *socket_path, uid_t controller,
    void (*visit)(void *ctx, const struct value *message), void *ctx);

#endif
