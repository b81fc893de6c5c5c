/* guest_parse.h: extracts the names of guests from files of /proc and of container managers. Pure.
 *
 * Any local user controls this input. A name is printable ASCII, and "" if there is none. */
#ifndef KAR_HELPER_GUEST_PARSE_H
#define KAR_HELPER_GUEST_PARSE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/addr.h"

enum { GUEST_NAME_MAX = 63, CONTAINER_ID_BYTES = 65 };

struct guest_name {
    char s[GUEST_NAME_MAX + 1];
};

/* `arguments` is /proc/PID/cmdline: n bytes, followed by a NUL. */
struct guest_name guest_parse_qemu(const char *arguments, size_t n);
struct guest_name guest_parse_conmon(const char *arguments, size_t n);
/* The smallest host_mtu among QEMU's devices; 0: none. */
uint32_t guest_parse_mtu(const char *arguments, size_t n);

struct container {
    enum { CONTAINER_OTHER, CONTAINER_PODMAN, CONTAINER_DOCKER, CONTAINER_PROXMOX } manager;
    struct guest_name name;      /* of the last three only the id, abbreviated */
    char id[CONTAINER_ID_BYTES]; /* theirs in full: only hexadecimal digits */
};
/* The outermost container in /proc/PID/cgroup. */
struct container guest_parse_cgroup(const char *text);
/* Docker's config.v2.json, and the LXC configuration that Proxmox VE generates. */
struct guest_name guest_parse_docker(const char *json, size_t n);
struct guest_name guest_parse_lxc(const char *text);

/* /proc/PID/stat: the program's name. ret_parent is 0 if there is none. */
struct guest_name guest_parse_stat(const char *text, uint32_t *ret_parent);
/* /proc/PID/fdinfo/FD of /dev/net/tun: the interface that it is attached to. */
bool guest_parse_fdinfo(const char *text, char ret_link[IFNAME_BYTES]);

#endif
