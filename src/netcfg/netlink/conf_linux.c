/* conf_linux.c: see netcfg/netlink/conf_linux.h. */
#include "netcfg/netlink/conf_linux.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static int conf_open(unsigned family, const char *link, const char *name, int mode)
{
    char path[96];
    snprintf(path, sizeof(path), "/proc/sys/net/ipv%u/conf/%s/%s", family, link, name);
    return open(path, mode | O_CLOEXEC);
}

int conf_read(unsigned family, const char *link, const char *name)
{
    char text[16] = "";
    int fd = conf_open(family, link, name, O_RDONLY);
    if (fd < 0)
        return -1;
    ssize_t n = read(fd, text, sizeof(text) - 1);
    close(fd);
    return n > 0 && isdigit((unsigned char)text[0]) ? (int)strtol(text, NULL, 10) : -1;
}

int conf_write(unsigned family, const char *link, const char *name, unsigned value)
{
    int fd = conf_open(family, link, name, O_WRONLY);
    int failed = fd < 0 || dprintf(fd, "%u", value) < 0 ? errno : 0;
    if (fd >= 0)
        close(fd);
    return failed;
}
