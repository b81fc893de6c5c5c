/* relay.c: asks upstream servers on a guest's behalf, by the guest's own transport.
 *
 * Each attempt has a connected socket of its own, so a forged reply has to guess its random port
 * and its random id (RFC 5452). There is no cache, which tenants could probe or poison for each
 * other. A server that fails or is silent is followed by the next; after the last comes SERVFAIL.
 */
#include <errno.h>
#include <stdlib.h>
#include <sys/epoll.h>

#include "base/crypto.h"
#include "base/mem.h"
#include "guest/server/server.h"

enum { ATTEMPT_MS = 2000, ATTEMPTS = 3 };

struct relay {
    LIST_ENTRY(relay) entry;
    struct watch watch;
    struct asker asker;
    struct dns_query query;
    struct quota_ticket ticket;
    struct buf in, out; /* of TCP */
    uint16_t id;
    unsigned server, attempts; /* server: modulo their number */
    time_ms until;
};

static void send_reply(struct server *s, const struct asker *to, const struct buf *reply)
{
    if (to->connection)
        connection_reply(s, to->connection, reply);
    else
        sendto(to->fd, reply->p, reply->n, 0, (const struct sockaddr *)&to->address, to->address_n);
}

static void relay_free(struct server *s, struct relay *r)
{
    LIST_REMOVE(r, entry);
    watch_close(s, &r->watch);
    quota_release(&s->relay_quota, &r->ticket);
    buf_done(&r->in);
    buf_done(&r->out);
    free(r);
}

static void finish(struct server *s, struct relay *r, struct buf *reply, enum guest_counter result)
{
    segment_count(r->asker.listener->segment, result);
    send_reply(s, &r->asker, reply);
    buf_done(reply);
    relay_free(s, r);
}

static bool ask(struct server *s, struct relay *r, const struct ip *server)
{
    bool tcp = r->asker.connection != NULL;
    struct sockaddr_storage to;
    socklen_t to_n = guest_sockaddr(server, DNS_PORT, 0, &to);
    struct buf query = BUF_INIT;
    r->watch.fd = socket(
        to.ss_family, (tcp ? SOCK_STREAM : SOCK_DGRAM) | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (r->watch.fd < 0 ||
        (connect(r->watch.fd, (struct sockaddr *)&to, to_n) < 0 && errno != EINPROGRESS))
        return false;
    crypto_random(&r->id, sizeof(r->id));
    dns_relay_query(&r->query, r->id, &query);
    r->in.n = r->out.n = 0;
    if (tcp)
        stream_add(&r->out, &query);
    bool sent = tcp || send(r->watch.fd, query.p, query.n, 0) > 0;
    buf_done(&query);
    return sent && watch_start(s, &r->watch, tcp ? EPOLLOUT : EPOLLIN);
}

/* The tenant's next query begins with the server that this one got to. */
static void attempt(struct server *s, struct relay *r)
{
    const struct segment *segment = r->asker.listener->segment;
    const struct guest_servers *servers = &segment->is.upstream;
    struct buf reply = BUF_INIT;
    while (servers->n > 0 && r->attempts < ATTEMPTS) {
        watch_close(s, &r->watch);
        if (r->attempts++ > 0)
            segment->tenant->upstream = ++r->server;
        if (ask(s, r, &servers->v[r->server % servers->n])) {
            r->until = s->now + ATTEMPT_MS;
            server_wake_at(s, r->until);
            return;
        }
    }
    dns_relay_failed(&r->query, &reply);
    finish(s, r, &reply, GUEST_DNS_FAILED);
}

/* Results as of stream_read. A datagram that is not the reply is ignored. */
static int receive_udp(struct relay *r, struct buf *reply)
{
    uint8_t p[DNS_UDP_MAX + 1];
    ssize_t n = recv(r->watch.fd, p, sizeof(p), 0);
    if (n < 0)
        return errno == EAGAIN ? 0 : -1;
    return dns_relay_reply(&r->query, r->id, p, (size_t)n, reply);
}

static int exchange_tcp(struct server *s, struct relay *r, struct buf *reply)
{
    if (r->out.n > 0) {
        int written = stream_write(r->watch.fd, &r->out);
        if (written == 1)
            watch_change(s, &r->watch, EPOLLIN);
        return written < 0 ? -1 : 0;
    }
    int got = stream_read(r->watch.fd, &r->in, DNS_TCP_MAX);
    if (got < 1)
        return got;
    return dns_relay_reply(&r->query, r->id, r->in.p + STREAM_HEAD, r->in.n - STREAM_HEAD, reply)
               ? 1
               : -1;
}

static void on_ready(struct server *s, struct watch *w)
{
    struct relay *r = w->ctx;
    struct buf reply = BUF_INIT;
    int got = r->asker.connection ? exchange_tcp(s, r, &reply) : receive_udp(r, &reply);
    if (got < 0)
        attempt(s, r);
    else if (got == 1)
        finish(s, r, &reply, GUEST_DNS_RELAYED);
}

static bool relay_start(struct server *s, const struct asker *asker, const struct client *client,
    const struct dns_query *query)
{
    struct quota_ticket ticket;
    if (!quota_take(&s->relay_quota, &QUOTA_RELAYS, client, &ticket)) {
        segment_count(client->segment, GUEST_DNS_LIMITED);
        return false;
    }
    struct relay *r = MEM_NEW(struct relay);
    *r = (struct relay){.watch = {-1, on_ready, r},
        .asker = *asker,
        .query = *query,
        .ticket = ticket,
        .server = client->segment->tenant->upstream};
    LIST_INSERT_HEAD(&s->relays, r, entry);
    attempt(s, r);
    return true;
}

bool relay_or_answer(struct server *s, const struct asker *asker, const struct client *client,
    const uint8_t *p, size_t n)
{
    struct dns_query query;
    struct buf reply = BUF_INIT;
    if (!client_admit(client, PROTOCOL_DNS, s->now))
        return false;
    enum dns_verdict verdict = dns_answer(
        &s->table, client->segment, p, n, asker->connection != NULL, &query, &reply);
    if (verdict == DNS_REPLY)
        send_reply(s, asker, &reply);
    buf_done(&reply);
    return verdict == DNS_RELAY ? relay_start(s, asker, client, &query) : verdict == DNS_REPLY;
}

void relays_cancel(struct server *s, const struct listener *l, const struct connection *c)
{
    for (struct relay *r = LIST_FIRST(&s->relays), *next; r; r = next) {
        next = LIST_NEXT(r, entry);
        if (r->asker.listener == l && (!c || r->asker.connection == c))
            relay_free(s, r);
    }
}

void relays_expire(struct server *s)
{
    for (struct relay *r = LIST_FIRST(&s->relays), *next; r; r = next) {
        next = LIST_NEXT(r, entry);
        if (r->until <= s->now)
            attempt(s, r);
        else
            server_wake_at(s, r->until);
    }
}
