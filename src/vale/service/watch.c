/* watch.c: the sockets that the control thread waits for. */
#include <errno.h>
#include <sys/epoll.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"
#include "vale/service/service.h"

void watch_start(struct service *s, struct watch *w)
{
    struct epoll_event event = {EPOLLIN, {.ptr = w}};
    if (epoll_ctl(s->epoll, EPOLL_CTL_ADD, w->fd, &event) < 0 && errno != EEXIST)
        mem_exhausted();
}

void watch_stop(struct service *s, struct watch *w)
{
    if (w->fd >= 0)
        epoll_ctl(s->epoll, EPOLL_CTL_DEL, w->fd, NULL);
}

int watch_listen(struct service *s, struct watch *w, const char *path, int type, struct err *e)
{
    mode_t mask = umask(0111);
    int fd = fds_listen(path, type);
    umask(mask);
    if (fd < 0)
        return err_set(e, ERR_IO, what("kard-vale cannot listen on %s", path), strerror(-fd),
            fix("give kard-vale its own directory with a short path, and a sufficient limit on "
                "open files"));
    w->fd = fd;
    watch_start(s, w);
    return 0;
}

int watch_accept(struct service *s, const struct watch *w, uid_t allowed, struct ucred *ret_who)
{
    int fd = accept4(w->fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd < 0 && errno == EMFILE) { /* left waiting, the connection would wake us for ever */
        close(s->spare);
        close(accept4(w->fd, NULL, NULL, 0));
        s->spare = dup(s->epoll);
    }
    if (fd < 0)
        return -1;
    if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, ret_who, &(socklen_t){sizeof(*ret_who)}) == 0 &&
        (ret_who->uid == 0 || ret_who->uid == allowed || ret_who->uid == geteuid()))
        return fd;
    close(fd);
    return -1;
}
