/* netns_proc.h: finds the container that has the peer of a veth, using /proc and netlink. */
#ifndef KAR_KARD_NETNS_PROC_H
#define KAR_KARD_NETNS_PROC_H

#include "base/map.h"

enum { CONTAINER_NAME_MAX = 63 };

struct containers {
    struct map by_number; /* of the network namespace → name, owned */
    bool read;
};

/* The container in whose network namespace the far end of an interface is. NULL when it is in none,
 * or when we may not look (as in vm_proc.h). Reads /proc once, until containers_done. */
const char *container_of(struct containers *c, const char *ifname);
/* The MTU of the far end of an interface, wherever it is; 0: it has none, or we may not look. */
uint32_t container_mtu_of(const char *ifname);
/* Whether the network namespace of this number still exists. */
bool container_exists(uint32_t number);
void containers_done(struct containers *c);

/* The container's name out of /proc/PID/cgroup: a machine's name (systemd-nspawn, LXC), else the
 * beginning of its id (Podman, Docker). "" when the process is in none. */
void container_name_from_cgroup(const char *text, char ret_name[CONTAINER_NAME_MAX + 1]);

#endif
