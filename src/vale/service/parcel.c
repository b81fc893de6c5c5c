/* parcel.c: see service/parcel.h. The first message has a memfd with the bytes, the others have the
 * descriptors. Each begins with the number of descriptors that later messages have. */
#include "vale/service/parcel.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

enum { MESSAGE_FDS_MAX = 253 }; /* the kernel's SCM_MAX_FD */

union rights {
    struct cmsghdr header;
    char room[CMSG_SPACE(MESSAGE_FDS_MAX * sizeof(int))];
};

static int send_fds(int socket, const int *v, size_t n, uint64_t left)
{
    union rights rights = {.room = {0}};
    struct msghdr m = {.msg_iov = &(struct iovec){&left, sizeof(left)},
        .msg_iovlen = 1,
        .msg_control = &rights,
        .msg_controllen = CMSG_SPACE(n * sizeof(int))};
    rights.header = (struct cmsghdr){
        .cmsg_len = CMSG_LEN(n * sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
    memcpy(rights.room + CMSG_LEN(0), v, n * sizeof(int));
    if (sendmsg(socket, &m, MSG_NOSIGNAL | MSG_DONTWAIT) < 0)
        return errno == EAGAIN ? -ENOBUFS : -errno;
    return 0;
}

static int send_bytes(int socket, const struct parcel *p)
{
    int fd = memfd_create("vale-state", MFD_CLOEXEC);
    if (fd < 0)
        return -errno;
    int r = write(fd, p->bytes.p, p->bytes.n) == (ssize_t)p->bytes.n
                ? send_fds(socket, &fd, 1, p->fds.n)
                : -ENOMEM;
    close(fd);
    return r;
}

int parcel_pack(const struct parcel *p)
{
    int ends[2];
    if (p->bytes.n > PARCEL_BYTES_MAX || p->fds.n > PARCEL_FDS_MAX)
        return -EMSGSIZE;
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0)
        return -errno;
    int r = send_bytes(ends[0], p);
    for (size_t at = 0, n; r == 0 && at < p->fds.n; at += n) {
        n = p->fds.n - at < MESSAGE_FDS_MAX ? p->fds.n - at : MESSAGE_FDS_MAX;
        r = send_fds(ends[0], p->fds.v + at, n, p->fds.n - at - n);
    }
    close(ends[0]);
    if (r < 0)
        close(ends[1]);
    return r < 0 ? r : ends[1];
}

static int receive_fds(int socket, struct saved_fds *to, uint64_t *ret_left)
{
    union rights rights;
    uint64_t left = 0;
    struct msghdr m = {.msg_iov = &(struct iovec){&left, sizeof(left)},
        .msg_iovlen = 1,
        .msg_control = &rights,
        .msg_controllen = sizeof(rights)};
    ssize_t n = recvmsg(socket, &m, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
    if (n < 0)
        return -errno;
    for (struct cmsghdr *c = CMSG_FIRSTHDR(&m); c; c = CMSG_NXTHDR(&m, c))
        for (size_t at = 0; c->cmsg_type == SCM_RIGHTS && CMSG_LEN(at) < c->cmsg_len;
             at += sizeof(int)) {
            int fd;
            memcpy(&fd, CMSG_DATA(c) + at, sizeof(fd));
            VEC_PUSH(to, fd);
        }
    if (m.msg_flags & MSG_CTRUNC)
        return -EMFILE;
    *ret_left = left;
    return n == sizeof(left) && to->n <= PARCEL_FDS_MAX ? 0 : -EBADMSG;
}

static int read_bytes(int fd, struct buf *ret)
{
    struct stat st;
    if (fstat(fd, &st) < 0 || !S_ISREG(st.st_mode) || st.st_size > PARCEL_BYTES_MAX)
        return -EBADMSG;
    buf_reserve(ret, (size_t)st.st_size);
    if (pread(fd, ret->p, (size_t)st.st_size, 0) != st.st_size)
        return -EBADMSG;
    ret->n = (size_t)st.st_size;
    return 0;
}

int parcel_unpack(int fd, struct parcel *ret)
{
    uint64_t left = 0;
    int r = receive_fds(fd, &ret->fds, &left);
    if (r == 0)
        r = ret->fds.n == 1 ? read_bytes(ret->fds.v[0], &ret->bytes) : -EBADMSG;
    parcel_close(ret);
    while (r == 0 && left)
        r = receive_fds(fd, &ret->fds, &left);
    close(fd);
    return r;
}

void parcel_close(struct parcel *p)
{
    for (size_t i = 0; i < p->fds.n; i++)
        if (p->fds.v[i] >= 0)
            close(p->fds.v[i]);
    p->fds.n = 0;
}

void parcel_done(struct parcel *p)
{
    buf_done(&p->bytes);
    free(p->fds.v);
    *p = (struct parcel){0};
}
