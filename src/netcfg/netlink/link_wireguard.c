/* link_wireguard.c: kar's WireGuard interface needs IPv6, also on a host that turns it off by
 * default: the kernel refuses both its address and a tunnel on it otherwise. */
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "netcfg/netlink/kernel_nl.h"

static int open_disable_ipv6(const char *link, int flags)
{
    char path[64];
    snprintf(path, sizeof(path), "/proc/sys/net/ipv6/conf/%.*s/disable_ipv6", IFNAME_MAX, link);
    return open(path, flags | O_CLOEXEC);
}

bool wireguard_has_ipv6(const char *link)
{
    char disabled = '0';
    int fd = open_disable_ipv6(link, O_RDONLY);
    if (fd < 0)
        return true; /* nothing could be repaired */
    bool off = read(fd, &disabled, 1) == 1 && disabled != '0';
    close(fd);
    return !off;
}

/* A failure shows when the address is added. */
void wireguard_enable_ipv6(const char *link)
{
    int fd = wireguard_has_ipv6(link) ? -1 : open_disable_ipv6(link, O_WRONLY);
    if (fd < 0)
        return;
    ssize_t n = write(fd, "0", 1);
    (void)n;
    close(fd);
}
