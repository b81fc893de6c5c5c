/* watch.c: the sockets that the control thread waits for. */
#include <errno.h>
#include <sys/epoll.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/log.h"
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

void watch_close(struct service *s, struct watch *w)
{
    watch_stop(s, w);
    if (w->fd >= 0)
        close(w->fd);
    w->fd = -1;
}

/* The socket keeps its inode in use, so no other file can have that number. */
int watch_listen(struct service *s, struct watch *w, const char *path, int type, struct err *e)
{
    struct stat st;
    bool exists = lstat(path, &st) == 0;
    if (w->fd >= 0 && exists && st.st_dev == w->device && st.st_ino == w->inode)
        return 0;
    if (w->fd >= 0)
        log_line(LOG_WARN, "the socket %s was %s; creating it again", path,
            exists ? "replaced, perhaps by a guest that runs as the server" : "deleted");
    watch_close(s, w);
    int fd = control_listen(path, type);
    if (fd < 0)
        return err_set(e, ERR_IO, what("kard-vale cannot listen on %s", path), strerror(-fd),
            fix("give kard-vale its own directory with a short path, and a sufficient limit on "
                "open files"));
    exists = lstat(path, &st) == 0;
    *w = (struct watch){fd, w->readable, w->ctx, exists ? st.st_dev : 0, exists ? st.st_ino : 0};
    watch_start(s, w);
    return 0;
}

int watch_accept(struct service *s, const struct watch *w, uid_t allowed, struct ucred *ret_who)
{
    int fd = control_accept(w->fd, &s->spare);
    if (fd < 0)
        return -1;
    if (control_peer(fd, allowed, ret_who))
        return fd;
    close(fd);
    return -1;
}

bool watch_is_socket(int fd, int type)
{
    int is = 0;
    return getsockopt(fd, SOL_SOCKET, SO_TYPE, &is, &(socklen_t){sizeof(is)}) == 0 && is == type;
}

struct value *watch_save(const struct watch *w, struct saved_fds *fds)
{
    struct value *v = value_map();
    saved_put_fd(fds, v, "socket", w->fd);
    value_set_int(v, "device", (int64_t)w->device);
    value_set_int(v, "inode", (int64_t)w->inode);
    return v;
}

void watch_restore(
    struct service *s, struct watch *w, int type, const struct value *from, struct saved_fds *fds)
{
    w->fd = saved_take_fd(fds, from, "socket");
    w->device = (uint64_t)value_get_int(from, "device", 0);
    w->inode = (uint64_t)value_get_int(from, "inode", 0);
    if (watch_is_socket(w->fd, type))
        watch_start(s, w);
    else
        watch_close(s, w);
}
