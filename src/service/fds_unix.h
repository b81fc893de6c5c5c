/* fds_unix.h: UNIX sockets that carry descriptors beside their bytes. Errors are -errno. */
#ifndef KAR_SERVICE_FDS_UNIX_H
#define KAR_SERVICE_FDS_UNIX_H

#include <sys/types.h>

enum { FDS_MAX = 8 }; /* a memory table of vhost-user has the most */

struct fds {
    int v[FDS_MAX]; /* -1: taken */
    size_t n;
};

/* Descriptor i is the caller's from now on; -1 if there is none. */
int fds_take(struct fds *fds, size_t i);
/* Closes those that nobody took. */
void fds_close(struct fds *fds);

/* Non-blocking sockets of `type`. Listening replaces a socket file that is there. */
int fds_connect(const char *path, int type);
int fds_listen(const char *path, int type);
/* All n bytes at once, or an error. fds may be NULL. */
int fds_send(int fd, const void *p, size_t n, const struct fds *fds);
/* The number of bytes, 0 at the end. Descriptors are appended to `fds`; -EMSGSIZE if they, or the
 * bytes of a datagram, do not fit. */
ssize_t fds_receive(int fd, void *p, size_t n, struct fds *fds);

#endif
