/* fds_unix.c: see service/fds_unix.h. Uses the C library alone, since libkarvale contains it. */
#include "service/fds_unix.h"

#include <errno.h>
#include <stdbool.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

enum { BACKLOG = 16 };

union rights {
    struct cmsghdr header;
    char room[CMSG_SPACE(FDS_MAX * sizeof(int))];
};

int fds_take(struct fds *fds, size_t i)
{
    if (i >= fds->n)
        return -1;
    int fd = fds->v[i];
    fds->v[i] = -1;
    return fd;
}

void fds_close(struct fds *fds)
{
    for (size_t i = 0; i < fds->n; i++)
        if (fds->v[i] >= 0)
            close(fds->v[i]);
    fds->n = 0;
}

static int socket_for(const char *path, int type, struct sockaddr_un *ret)
{
    *ret = (struct sockaddr_un){.sun_family = AF_UNIX};
    if (strlen(path) >= sizeof(ret->sun_path))
        return -ENAMETOOLONG;
    memcpy(ret->sun_path, path, strlen(path));
    int fd = socket(AF_UNIX, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    return fd < 0 ? -errno : fd;
}

static int give_up(int fd)
{
    int r = -errno;
    close(fd);
    return r;
}

int fds_connect(const char *path, int type)
{
    struct sockaddr_un to;
    int fd = socket_for(path, type, &to);
    if (fd >= 0 && connect(fd, (struct sockaddr *)&to, sizeof(to)) < 0)
        return give_up(fd);
    return fd;
}

int fds_listen(const char *path, int type)
{
    struct sockaddr_un at;
    struct stat st;
    int fd = socket_for(path, type, &at);
    if (fd < 0)
        return fd;
    if (lstat(path, &st) == 0 && S_ISSOCK(st.st_mode))
        unlink(path);
    if (bind(fd, (struct sockaddr *)&at, sizeof(at)) < 0 || listen(fd, BACKLOG) < 0)
        return give_up(fd);
    return fd;
}

int fds_send(int fd, const void *p, size_t n, const struct fds *fds)
{
    union rights rights = {.room = {0}};
    struct msghdr m = {.msg_iov = &(struct iovec){(void *)p, n}, .msg_iovlen = 1};
    if (fds && fds->n) {
        size_t bytes = fds->n * sizeof(int);
        rights.header = (struct cmsghdr){
            .cmsg_len = CMSG_LEN(bytes), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
        memcpy(rights.room + CMSG_LEN(0), fds->v, bytes);
        m.msg_control = &rights;
        m.msg_controllen = CMSG_SPACE(bytes);
    }
    ssize_t sent = sendmsg(fd, &m, MSG_NOSIGNAL | MSG_DONTWAIT);
    return sent < 0 ? -errno : (size_t)sent < n ? -EAGAIN : 0;
}

ssize_t fds_receive(int fd, void *p, size_t n, struct fds *fds)
{
    union rights rights;
    struct msghdr m = {.msg_iov = &(struct iovec){p, n},
        .msg_iovlen = 1,
        .msg_control = &rights,
        .msg_controllen = sizeof(rights)};
    ssize_t got = recvmsg(fd, &m, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
    if (got < 0)
        return -errno;
    bool fits = !(m.msg_flags & (MSG_TRUNC | MSG_CTRUNC));
    for (struct cmsghdr *c = CMSG_FIRSTHDR(&m); c; c = CMSG_NXTHDR(&m, c))
        for (size_t at = 0; c->cmsg_type == SCM_RIGHTS && CMSG_LEN(at) < c->cmsg_len;
             at += sizeof(int)) {
            int passed;
            memcpy(&passed, CMSG_DATA(c) + at, sizeof(passed));
            fits = fits && fds->n < FDS_MAX;
            if (fits)
                fds->v[fds->n++] = passed;
            else
                close(passed);
        }
    return fits ? got : -EMSGSIZE;
}
