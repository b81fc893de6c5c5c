/* conf_linux.c: see netcfg/netlink/conf_linux.h. */
#include "netcfg/netlink/conf_linux.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

static int conf_open(unsigned family, const char *link, const char *name, int mode)
{
    char path[96];
    snprintf(path, sizeof(path), "/proc/sys/net/ipv%u/conf/%s/%s", family, link, name);
    return open(path, mode | O_CLOEXEC);
}

int conf_read(unsigned family, const char *link, const char *name)
{
    char digit = 0;
    int fd = conf_open(family, link, name, O_RDONLY);
    if (fd < 0)
        return -1;
    ssize_t n = read(fd, &digit, 1);
    close(fd);
    return n == 1 && digit >= '0' && digit <= '9' ? digit - '0' : -1;
}

int conf_write(unsigned family, const char *link, const char *name, unsigned value)
{
    const char digit = (char)('0' + value);
    int fd = conf_open(family, link, name, O_WRONLY);
    int failed = fd < 0 || write(fd, &digit, 1) != 1 ? errno : 0;
    if (fd >= 0)
        close(fd);
    return failed;
}
