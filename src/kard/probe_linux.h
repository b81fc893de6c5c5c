/* probe_linux.h: agent/probe/probe.h on this host's kernel. */
#ifndef KAR_KARD_PROBE_LINUX_H
#define KAR_KARD_PROBE_LINUX_H

#include "agent/probe/probe.h"

struct probe_linux {
    struct probe_wire wire;
    int arp, nd; /* sockets; -1: closed */
};

/* The sockets are open only from a request until `close`. */
const struct probe_wire *probe_linux_init(struct probe_linux *p);

#endif
