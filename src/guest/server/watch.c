/* watch.c: the sockets and the time that kard-guest waits for. */
#include <sys/epoll.h>
#include <unistd.h>

#include "guest/server/server.h"

enum { TIMER_STEP_MS = 50 }; /* deadlines are rounded up, since each expiry walks all lists */

bool watch_start(struct server *s, struct watch *w, uint32_t events)
{
    if (epoll_ctl(s->epoll, EPOLL_CTL_ADD, w->fd, &(struct epoll_event){events, {.ptr = w}}) == 0)
        return true;
    watch_close(s, w);
    return false;
}

void watch_change(struct server *s, struct watch *w, uint32_t events)
{
    epoll_ctl(s->epoll, EPOLL_CTL_MOD, w->fd, &(struct epoll_event){events, {.ptr = w}});
}

/* kard may still have the socket open, in which case closing alone would leave it in the set. */
void watch_close(struct server *s, struct watch *w)
{
    if (w->fd < 0)
        return;
    epoll_ctl(s->epoll, EPOLL_CTL_DEL, w->fd, NULL);
    close(w->fd);
    w->fd = -1;
}

void server_wake_at(struct server *s, time_ms at)
{
    at += TIMER_STEP_MS - at % TIMER_STEP_MS;
    if (at < s->timer_at)
        s->timer_at = at;
}
