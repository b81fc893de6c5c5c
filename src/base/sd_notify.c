/* sd_notify.c: one datagram to $NOTIFY_SOCKET (sd_notify(3)); "@" stands for an abstract name. */
#include "base/sd_notify.h"

#include <errno.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum { STATE_BYTES = 128, FIRST_PASSED_FD = 3 }; /* sd_listen_fds(3) */

/* `passed` may be -1. */
static int notify(const char *state, int passed)
{
    const char *path = getenv("NOTIFY_SOCKET");
    struct sockaddr_un a = {.sun_family = AF_UNIX};
    if (!path || !path[0] || strlen(path) >= sizeof(a.sun_path))
        return -ENOENT;
    memcpy(a.sun_path, path, strlen(path));
    if (path[0] == '@')
        a.sun_path[0] = '\0';
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0)
        return -errno;
    union {
        struct cmsghdr header;
        char room[CMSG_SPACE(sizeof(int))];
    } rights = {.room = {0}};
    rights.header = (struct cmsghdr){
        .cmsg_len = CMSG_LEN(sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
    memcpy(rights.room + CMSG_LEN(0), &passed, sizeof(passed));
    struct msghdr m = {.msg_name = &a,
        .msg_namelen = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + strlen(path)),
        .msg_iov = &(struct iovec){(void *)state, strlen(state)},
        .msg_iovlen = 1,
        .msg_control = passed < 0 ? NULL : &rights,
        .msg_controllen = passed < 0 ? 0 : sizeof(rights)};
    int r = sendmsg(fd, &m, MSG_NOSIGNAL) < 0 ? -errno : 0;
    close(fd);
    return r;
}

void sd_notify_send(const char *state)
{
    notify(state, -1);
}

int sd_notify_store(const char *name, int fd)
{
    char state[STATE_BYTES];
    snprintf(state, sizeof(state), "FDSTORE=1\nFDPOLL=0\nFDNAME=%s", name);
    return notify(state, fd);
}

int sd_passed_fd(const char *name)
{
    const char *pid = getenv("LISTEN_PID"), *names = getenv("LISTEN_FDNAMES");
    if (!pid || strtoll(pid, NULL, 10) != (long long)getpid() || !names || strcmp(names, name) != 0)
        return -1;
    return FIRST_PASSED_FD;
}

int sd_stored_fd(const char *name)
{
    char state[STATE_BYTES];
    if (sd_passed_fd(name) < 0)
        return -1;
    snprintf(state, sizeof(state), "FDSTOREREMOVE=1\nFDNAME=%s", name);
    notify(state, -1);
    return FIRST_PASSED_FD;
}

time_ms sd_watchdog_ms(void)
{
    const char *usec = getenv("WATCHDOG_USEC"), *pid = getenv("WATCHDOG_PID");
    if (!usec || (pid && strtoll(pid, NULL, 10) != (long long)getpid()))
        return 0;
    long long n = strtoll(usec, NULL, 10);
    return n > 0 ? n / 2000 : 0;
}
