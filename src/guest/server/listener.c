/* listener.c: the sockets of a segment. Each event reads a few packets, so that a flood on one
 * segment takes turns with the others. A reply that cannot be sent is lost; the guest asks again.
 */
#include <netinet/in.h>
#include <stdlib.h>
#include <sys/epoll.h>

#include "base/crypto.h"
#include "base/mem.h"
#include "guest/core/dhcp.h"
#include "guest/core/ra.h"
#include "guest/server/server.h"

enum { PACKET_MAX = 1500, READS_MAX = 16 };

static const struct ip BROADCAST = {4, {255, 255, 255, 255}};
static const struct ip ALL_NODES = {6, {0xff, 2, [15] = 1}};

struct packet {
    struct asker from;
    int hop_limit; /* of ICMPv6 */
    size_t n;
    uint8_t p[PACKET_MAX];
};

static bool receive(const struct watch *w, struct packet *ret)
{
    union {
        struct cmsghdr header;
        char room[CMSG_SPACE(sizeof(int))];
    } control;
    struct msghdr m = {.msg_name = &ret->from.address,
        .msg_namelen = sizeof(ret->from.address),
        .msg_iov = &(struct iovec){ret->p, sizeof(ret->p)},
        .msg_iovlen = 1,
        .msg_control = &control,
        .msg_controllen = sizeof(control)};
    ret->from = (struct asker){.listener = w->ctx, .fd = w->fd};
    ssize_t n = recvmsg(w->fd, &m, 0);
    if (n < 0)
        return false;
    const struct cmsghdr *c = CMSG_FIRSTHDR(&m);
    ret->n = (size_t)n;
    ret->from.address_n = m.msg_namelen;
    ret->hop_limit = 0;
    if (c && c->cmsg_level == IPPROTO_IPV6 && c->cmsg_type == IPV6_HOPLIMIT)
        memcpy(&ret->hop_limit, CMSG_DATA(c), sizeof(ret->hop_limit));
    return true;
}

static bool send_to(const struct listener *l, enum guest_socket which, const struct ip *ip,
    uint16_t port, const struct buf *b)
{
    struct sockaddr_storage to;
    socklen_t to_n = guest_sockaddr(ip, port, l->segment->is.link, &to);
    return sendto(l->sockets[which].fd, b->p, b->n, 0, (struct sockaddr *)&to, to_n) > 0;
}

static bool advertise(const struct listener *l, const struct ip *to, bool withdraws)
{
    struct buf b = BUF_INIT;
    ra_write(l->segment, withdraws, &b);
    bool sent = send_to(l, GUEST_SOCKET_RA, to, 0, &b);
    buf_done(&b);
    return sent;
}

void listener_serve_dhcp(struct server *s, const struct listener *l, const uint8_t *p, size_t n)
{
    struct buf reply = BUF_INIT;
    struct dhcp_recipients to;
    if (!dhcp_answer(&s->table, l->segment, p, n, s->now, &reply, &to)) {
        if (mac_is_unicast(&to.waits))
            waiting_add(s, l->segment, &to.waits, p, n);
        return;
    }
    if (to.broadcast)
        send_to(l, GUEST_SOCKET_DHCP, &BROADCAST, DHCP_CLIENT_PORT, &reply);
    if (to.unicast.family)
        send_to(l, GUEST_SOCKET_DHCP, &to.unicast, DHCP_CLIENT_PORT, &reply);
    buf_done(&reply);
}

static void serve(struct server *s, enum guest_socket which, const struct packet *x)
{
    const struct listener *l = x->from.listener;
    struct ip from = guest_sockaddr_ip(&x->from.address);
    struct client client;
    if (which == GUEST_SOCKET_DHCP) {
        listener_serve_dhcp(s, l, x->p, x->n);
    } else if (which == GUEST_SOCKET_RA) {
        if (ra_solicited(&s->table, l->segment, &from, x->hop_limit, x->p, x->n, s->now))
            advertise(l, &from, false);
        server_wake_at(s, l->segment->advertise_at);
    } else if (client_by_address(&s->table, l->segment, &from, &client)) {
        relay_or_answer(s, &x->from, &client, x->p, x->n);
    } else {
        segment_count(l->segment, GUEST_DNS_INVALID);
    }
}

static void on_ready(struct server *s, struct watch *w)
{
    struct listener *l = w->ctx;
    enum guest_socket which = (enum guest_socket)(w - l->sockets);
    struct packet packet;
    if (which == GUEST_SOCKET_TCP4 || which == GUEST_SOCKET_TCP6)
        connection_accept(s, l, w->fd);
    else
        for (int i = 0; i < READS_MAX && receive(w, &packet); i++)
            serve(s, which, &packet);
}

unsigned listener_sockets(const struct listener *l)
{
    unsigned held = 0;
    for (enum guest_socket i = 0; l && i < GUEST_SOCKET_COUNT; i++)
        held |= l->sockets[i].fd >= 0 ? 1U << i : 0;
    return held;
}

static struct listener *listener_new(struct segment *segment)
{
    struct listener *l = MEM_NEW(struct listener);
    l->segment = segment;
    for (size_t i = 0; i < GUEST_SOCKET_COUNT; i++)
        l->sockets[i] = (struct watch){-1, on_ready, l};
    return l;
}

/* If one cannot be watched, kard passes it again after its next poll. */
void listener_add(struct server *s, struct segment *segment, unsigned which, struct fds *fds)
{
    size_t next = 0;
    if (!segment->listener)
        segment->listener = listener_new(segment);
    for (enum guest_socket i = 0; i < GUEST_SOCKET_COUNT; i++) {
        struct watch *w = &segment->listener->sockets[i];
        if (!(which & 1U << i))
            continue;
        if (w->fd < 0 && (w->fd = fds_take(fds, next)) >= 0)
            watch_start(s, w, EPOLLIN);
        next++;
    }
    if (which & 1U << GUEST_SOCKET_RA)
        segment->advertise_at = segment->advertisements = 0;
}

void listener_close(void *server, struct segment *segment, const struct guest_segment *next)
{
    struct listener *l = segment->listener;
    if (l->sockets[GUEST_SOCKET_RA].fd >= 0 && (!next || !next->gateway6.ip.family))
        advertise(l, &ALL_NODES, true);
    relays_cancel(server, l, NULL);
    probe_cancel(server, l);
    connections_expire(server, l);
    for (size_t i = 0; i < GUEST_SOCKET_COUNT; i++)
        watch_close(server, &l->sockets[i]);
    free(l);
    segment->listener = NULL;
}

void listeners_expire(struct server *s)
{
    void *p;
    for (size_t i = 0; map_each(&s->table.segments, &i, NULL, NULL, &p);) {
        struct segment *segment = p;
        uint32_t jitter;
        if (!segment->listener || segment->listener->sockets[GUEST_SOCKET_RA].fd < 0)
            continue;
        if (segment->advertise_at <= s->now) {
            crypto_random(&jitter, sizeof(jitter));
            ra_schedule(segment, advertise(segment->listener, &ALL_NODES, false), jitter, s->now);
        }
        server_wake_at(s, segment->advertise_at);
    }
}
