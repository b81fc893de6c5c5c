/* bypass_linux.h: loads the BPF programs of a netdev port (bpf/bypass.c) with an empty table. */
#ifndef KAR_VALE_BYPASS_LINUX_H
#define KAR_VALE_BYPASS_LINUX_H

#include "base/err.h"
#include "service/fds_unix.h"

enum { BYPASS_FD_DECIDE, BYPASS_FD_FORWARD, BYPASS_FD_PUSH_TAG, BYPASS_FD_TABLE, BYPASS_FDS };

/* The descriptors are the caller's. Errors: ERR_DENIED, ERR_KERNEL_LACKS, ERR_LIMIT. */
int bypass_load(struct fds *ret, struct err *e);

#endif
