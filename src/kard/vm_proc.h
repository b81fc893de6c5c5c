/* vm_proc.h: finds the virtual machine or container behind an interface, using /proc. */
#ifndef KAR_KARD_VM_PROC_H
#define KAR_KARD_VM_PROC_H

#include "base/time.h"
#include "kard/netns_proc.h"

enum { VM_NAME_MAX = 63 };

struct vms {
    struct map by_ifname; /* interface → struct vm */
    struct containers containers;
    time_ms seen; /* when /proc was read */
};

/* The VM (QEMU's -name, else "process PID") whose process has this TAP open, or the container that
 * has the far end of this pair; NULL when there is none, or when we may not look (without
 * CAP_SYS_PTRACE only into our own user's processes). Reads /proc at most once a second. Valid
 * until the next call. */
const char *vms_of(struct vms *v, const char *ifname, time_ms now);
/* The MTU that it was started with, or that the far end has; 0: unknown. */
uint32_t vms_mtu_of(struct vms *v, const char *ifname, time_ms now);
void vms_done(struct vms *v);

/* The name out of a process's arguments, as /proc/PID/cmdline has them. "" when there is none. */
void vm_name_from_arguments(const char *arguments, size_t n, char ret_name[VM_NAME_MAX + 1]);

/* The least host_mtu= that QEMU tells a guest of; 0: none. */
uint32_t vm_mtu_from_arguments(const char *arguments, size_t n);

#endif
