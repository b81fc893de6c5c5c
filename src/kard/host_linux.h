/* host_linux.h: the machine that kard runs on. */
#ifndef KAR_KARD_HOST_LINUX_H
#define KAR_KARD_HOST_LINUX_H

#include "agent/host.h"

struct agent;

/* store_dir: where free space matters. `root` is that of --root, and must outlive it. The result
 * is the caller's (host_linux_free). */
struct host *host_linux_new(const char *store_dir, const char *root);
/* The agent knows which processes use its vhost-user and memif ports. NULL: it is closed. */
void host_linux_set_agent(struct host *host, const struct agent *agent);
void host_linux_free(struct host *host);

#endif
