/* control_unix.c: see service/control_unix.h. */
#include "service/control_unix.h"

#include <errno.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"

int control_send(int fd, const struct value *message, const struct fds *fds)
{
    struct buf text = BUF_INIT;
    value_to_json(message, 0, &text);
    int r = fds_send(fd, text.p, text.n, fds);
    buf_done(&text);
    return r;
}

int control_receive(int fd, struct value **ret, struct fds *ret_fds)
{
    struct fds fds = {0};
    struct err e;
    char *text = mem_resize(NULL, CONTROL_MESSAGE_MAX);
    ssize_t n = fds_receive(fd, text, CONTROL_MESSAGE_MAX, &fds);
    int r = n == -EAGAIN ? 0 : n == 0 ? -EPIPE : (int)n;
    if (n > 0)
        r = value_from_json(text, (size_t)n, ret, &e) < 0 ? -EBADMSG : 1;
    free(text);
    if (r == 1 && ret_fds)
        *ret_fds = fds;
    else
        fds_close(&fds);
    return r;
}

int control_listen(const char *path, int type)
{
    unlink(path);
    mode_t mask = umask(0111);
    int fd = fds_listen(path, type);
    umask(mask);
    return fd;
}

bool control_user(const char *service, const char *name, uid_t *ret)
{
    const struct passwd *user = getpwnam(name ? name : "kard");
    if (!user && name) {
        fprintf(
            stderr, "%s: there is no user %s; specify the user that runs kard\n", service, name);
        return false;
    }
    *ret = user ? user->pw_uid : 0;
    return true;
}

bool control_permits(uid_t uid, uid_t allowed)
{
    return uid == 0 || uid == allowed || uid == geteuid();
}

bool control_peer(int fd, uid_t allowed, struct ucred *ret_who)
{
    return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, ret_who, &(socklen_t){sizeof(*ret_who)}) == 0 &&
           control_permits(ret_who->uid, allowed);
}

int control_accept(int listener, int *spare)
{
    int fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd < 0 && errno == EMFILE) {
        close(*spare);
        close(accept4(listener, NULL, NULL, 0));
        *spare = dup(STDERR_FILENO);
    }
    return fd;
}
