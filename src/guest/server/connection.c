/* connection.c: a guest's DNS connection. Its queries are answered one after the other.
 *
 *     reading ──► waiting for the relay ──► writing ──► reading
 *
 * It is closed when reading or writing takes too long, however many bytes trickle meanwhile. */
#include <stdlib.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "base/mem.h"
#include "guest/server/server.h"
#include "service/control_unix.h"

struct connection {
    LIST_ENTRY(connection) entry;
    struct watch watch;
    struct listener *listener;
    struct ip from;
    struct quota_ticket ticket;
    struct buf in, out;
    bool waiting;
    time_ms until;
};

static void connection_free(struct server *s, struct connection *c)
{
    if (c->waiting)
        relays_cancel(s, c->listener, c);
    LIST_REMOVE(c, entry);
    watch_close(s, &c->watch);
    quota_release(&s->connection_quota, &c->ticket);
    buf_done(&c->in);
    buf_done(&c->out);
    free(c);
}

static void restart_timer(struct server *s, struct connection *c)
{
    c->until = s->now + DNS_STALLED_MS;
    server_wake_at(s, c->until);
}

static bool read_query(struct server *s, struct connection *c)
{
    struct client client;
    int r = stream_read(c->watch.fd, &c->in, DNS_QUERY_MAX);
    if (r <= 0)
        return r == 0;
    if (!client_by_address(&s->table, c->listener->segment, &c->from, &client))
        return false;
    size_t n = c->in.n - STREAM_HEAD;
    c->in.n = 0;
    c->waiting = true;
    watch_change(s, &c->watch, 0);
    return relay_or_answer(s, &(struct asker){c->listener, c}, &client, c->in.p + STREAM_HEAD, n);
}

static bool write_reply(struct server *s, struct connection *c)
{
    int r = stream_write(c->watch.fd, &c->out);
    if (r == 1) {
        restart_timer(s, c);
        watch_change(s, &c->watch, EPOLLIN);
    }
    return r >= 0;
}

/* While it waits, only an error is an event. */
static void on_ready(struct server *s, struct watch *w)
{
    struct connection *c = w->ctx;
    if (c->waiting || !(c->out.n ? write_reply(s, c) : read_query(s, c)))
        connection_free(s, c);
}

void connection_reply(struct server *s, struct connection *c, const struct buf *reply)
{
    c->waiting = false;
    restart_timer(s, c);
    stream_add(&c->out, reply);
    watch_change(s, &c->watch, EPOLLOUT);
}

static bool admit(struct server *s, struct connection *c)
{
    struct sockaddr_storage from = {0};
    struct client client;
    if (getpeername(c->watch.fd, (struct sockaddr *)&from, &(socklen_t){sizeof(from)}) < 0)
        return false;
    c->from = guest_sockaddr_ip(&from);
    if (!client_by_address(&s->table, c->listener->segment, &c->from, &client) ||
        !client_admit(&client, PROTOCOL_DNS, s->now))
        return false;
    if (quota_take(&s->connection_quota, &QUOTA_CONNECTIONS, &client, &c->ticket))
        return true;
    segment_count(client.segment, GUEST_DNS_LIMITED);
    return false;
}

void connection_accept(struct server *s, struct listener *l, int listening)
{
    int fd = control_accept(listening, &s->spare);
    if (fd < 0)
        return;
    struct connection *c = MEM_NEW(struct connection);
    *c = (struct connection){.watch = {fd, on_ready, c}, .listener = l};
    if (!admit(s, c)) {
        close(fd);
        free(c);
        return;
    }
    LIST_INSERT_HEAD(&s->connections, c, entry);
    restart_timer(s, c);
    if (!watch_start(s, &c->watch, EPOLLIN))
        connection_free(s, c);
}

void connections_expire(struct server *s, const struct listener *l)
{
    for (struct connection *c = LIST_FIRST(&s->connections), *next; c; c = next) {
        next = LIST_NEXT(c, entry);
        if (l ? c->listener == l : !c->waiting && c->until <= s->now)
            connection_free(s, c);
        else if (!c->waiting)
            server_wake_at(s, c->until);
    }
}
