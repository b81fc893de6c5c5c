/* echo_uv.c: whether an address answers, asked by ICMP echo (RFC 792, RFC 4443 §4.1).
 *
 * Happy path: a raw socket for the question, bound to its interface and address; a request with a
 * random body, an answer with the same one, done. A socket each, since there are few at a time and
 * the kernel then filters by interface and address for us.
 *
 * Failure modes: no answer after ECHO_REQUESTS; the right to raw sockets or the interface is
 * lacking (the error is the answer). Whatever else arrives, of whatever length, is not an answer:
 * it has not got the body.
 *
 * With `asks_hop`, each repeated request is accompanied by one for the next hop's link-layer
 * address. All questions share the sockets for that.
 *
 * A health check has the same life cycle, with the socket of service_check_linux.h. */
#include "kard/echo_uv.h"

#include <errno.h>
#include <linux/icmp.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/crypto.h"
#include "base/mem.h"
#include "base/name.h"
#include "kard/probe_linux.h"
#include "kard/service_check_linux.h"
#include "kard/transport_stream_uv.h"

enum { BODY_BYTES = 32, HEAD_BYTES = 8, DATAGRAM_BYTES = 256, READS_MAX = 64 };

struct question {
    struct echo_uv *owner;
    struct question *next;
    uint64_t number;
    struct echo_ask ask;
    struct echo_answer answer;
    int fd;
    unsigned sent, requests;
    struct service_exchange service;
    struct probe_route route; /* to the next hop, which is `via`; once that has been asked */
    time_ms began;
    int64_t sent_ns[ECHO_REQUESTS];
    uint8_t body[BODY_BYTES];
    uv_poll_t poll;
    uv_timer_t timer;
    int handles;
    bool over;
};

struct echo_uv {
    struct echo echo;
    uv_loop_t *loop; /* NULL before start and after stop */
    echo_answer_fn answer;
    void *answer_ctx;
    struct question *questions;
    struct probe_linux neighbours;
};

/* --- the next hop ----------------------------------------------------------------------------- */

static void solicit_hop(struct question *q)
{
    const struct probe_wire *wire = &q->owner->neighbours.wire;
    const struct echo_ask *ask = &q->ask;
    struct probe_route *r = &q->route;
    if (!wire->route(wire->ctx, ask->from.family ? &ask->from : NULL, &ask->to, r))
        return;
    if (ask->link[0] && strcmp(ask->link, r->link) != 0) { /* the request is bound to its link */
        ifname_copy(r->link, ask->link);
        r->via.family = 0;
    }
    if (!r->via.family)
        r->via = ask->to;
    if (wire->solicit(wire->ctx, r->link, &r->source, &r->via))
        q->answer.hop = HOP_SILENT;
}

static void receive_hops(struct echo_uv *e)
{
    enum { REPLIES_MAX = 4 * ECHO_ASKED_MAX };
    const struct probe_wire *wire = &e->neighbours.wire;
    char link[IFNAME_BYTES];
    struct ip ip;
    for (int i = 0; i < REPLIES_MAX && wire->receive(wire->ctx, link, &ip); i++)
        for (struct question *q = e->questions; q; q = q->next)
            if (q->answer.hop == HOP_SILENT && ip_cmp(&q->route.via, &ip) == 0 &&
                strcmp(q->route.link, link) == 0)
                q->answer.hop = ip_cmp(&ip, &q->ask.to) == 0 ? HOP_TARGET : HOP_GATEWAY;
}

static void close_hops_if_idle(struct echo_uv *e)
{
    for (const struct question *q = e->questions; q; q = q->next)
        if (q->ask.asks_hop)
            return;
    e->neighbours.wire.close(e->neighbours.wire.ctx);
}

/* --- the end of a question -------------------------------------------------------------------- */

static void question_free(struct question *q)
{
    for (struct question **at = &q->owner->questions; *at; at = &(*at)->next)
        if (*at == q) {
            *at = q->next;
            break;
        }
    if (q->ask.asks_hop)
        close_hops_if_idle(q->owner);
    buf_done(&q->service.request);
    free(q);
}

static void on_closed(uv_handle_t *h)
{
    struct question *q = h->data;
    if (--q->handles > 0)
        return;
    if (q->fd >= 0)
        close(q->fd);
    question_free(q);
}

static void question_close(struct question *q)
{
    if (q->over)
        return;
    q->over = true;
    if (q->fd >= 0)
        uv_close((uv_handle_t *)&q->poll, on_closed);
    uv_close((uv_handle_t *)&q->timer, on_closed);
}

static void question_answer(struct question *q)
{
    struct echo_uv *e = q->owner;
    if (q->over)
        return;
    q->answer.after_ms = clock_monotonic() - q->began;
    question_close(q);
    if (e->loop)
        e->answer(e->answer_ctx, q->number, &q->answer);
}

/* --- packets ---------------------------------------------------------------------------------- */

static uint16_t checksum(const uint8_t *p, size_t n) /* RFC 1071, of an even number of bytes */
{
    uint32_t sum = 0;
    for (size_t i = 0; i + 1 < n; i += 2)
        sum += (uint32_t)(p[i] << 8 | p[i + 1]);
    sum = (sum >> 16) + (sum & 0xffff);
    return (uint16_t) ~(sum + (sum >> 16));
}

static void send_request(struct question *q)
{
    enum { IPV4_HEAD_BYTES = 20, IPV6_HEAD_BYTES = 40 };
    size_t ip_head = q->ask.to.family == 4 ? IPV4_HEAD_BYTES : IPV6_HEAD_BYTES;
    size_t bytes = q->ask.size >= ECHO_SIZE_MIN ? q->ask.size - ip_head : HEAD_BYTES + BODY_BYTES;
    uint8_t *p = mem_alloc(bytes); /* padded with zeroes, which add nothing to the checksum */
    struct sockaddr_storage to;
    p[0] = q->ask.to.family == 4 ? ICMP_ECHO : ICMP6_ECHO_REQUEST;
    memcpy(p + 4, q->body, 2); /* identifier */
    p[7] = (uint8_t)++q->sent; /* sequence number */
    memcpy(p + HEAD_BYTES, q->body, BODY_BYTES);
    if (q->ask.to.family == 4) { /* the kernel does it for IPv6 */
        uint16_t sum = checksum(p, HEAD_BYTES + BODY_BYTES);
        p[2] = (uint8_t)(sum >> 8);
        p[3] = (uint8_t)sum;
    }
    endpoint_to_sockaddr(&(struct endpoint){.ip = q->ask.to}, &to);
    q->sent_ns[q->sent - 1] = clock_monotonic_ns();
    ssize_t n = sendto(q->fd, p, bytes, MSG_DONTWAIT | MSG_NOSIGNAL, (struct sockaddr *)&to,
        q->ask.to.family == 4 ? sizeof(struct sockaddr_in) : sizeof(struct sockaddr_in6));
    q->answer.error = n < 0 ? errno : 0;
    free(p);
}

/* A raw IPv4 socket gives the IP header too; its length is the packet's own word.
 * Returns the number of the request that is answered; 0: none. */
static unsigned answered(const struct question *q, const uint8_t *p, size_t n)
{
    size_t head = q->ask.to.family == 4 && n > 0 ? (size_t)(p[0] & 15) * 4 : 0;
    uint8_t reply = q->ask.to.family == 4 ? ICMP_ECHOREPLY : ICMP6_ECHO_REPLY;
    if (n < head || n - head < HEAD_BYTES + BODY_BYTES)
        return 0;
    bool ours = p[head] == reply && p[head + 1] == 0 &&
                memcmp(p + head + HEAD_BYTES, q->body, BODY_BYTES) == 0;
    return ours && p[head + 7] <= q->sent ? p[head + 7] : 0;
}

static void on_readable(uv_poll_t *h, int status, int events)
{
    struct question *q = h->data;
    uint8_t p[DATAGRAM_BYTES];
    (void)events;
    if (status < 0) /* libuv stops the handle at an error of the socket; recv takes it away */
        uv_poll_start(h, UV_READABLE, on_readable);
    for (int i = 0; i < READS_MAX && !q->over; i++) {
        ssize_t n = recv(q->fd, p, sizeof(p), MSG_DONTWAIT);
        if (n < 0)
            return;
        unsigned seq = answered(q, p, (size_t)n);
        if (seq) {
            q->answer.rtt_us = (clock_monotonic_ns() - q->sent_ns[seq - 1] + 999) / 1000;
            q->answer.heard = true;
            q->answer.error = 0;
            question_answer(q);
        }
    }
}

static void on_timer(uv_timer_t *t)
{
    struct question *q = t->data;
    if (q->fd >= 0) /* after a pause of the process timers run before sockets are read */
        on_readable(&q->poll, 0, UV_READABLE);
    if (q->answer.hop == HOP_SILENT)
        receive_hops(q->owner);
    if (q->fd < 0 || q->over || q->ask.once || q->sent >= q->requests) {
        question_answer(q);
        return;
    }
    send_request(q);
    if (q->ask.asks_hop && q->answer.hop <= HOP_SILENT)
        solicit_hop(q);
}

/* --- a question ------------------------------------------------------------------------------- */

static int set_fragmentation(int fd, const struct echo_ask *ask)
{
    int v4 = ask->may_fragment ? IP_PMTUDISC_DONT : IP_PMTUDISC_DO, v6 = !ask->may_fragment;
    if (ask->size == 0)
        return 0;
    return ask->to.family == 4 ? setsockopt(fd, IPPROTO_IP, IP_MTU_DISCOVER, &v4, sizeof(v4))
                               : setsockopt(fd, IPPROTO_IPV6, IPV6_DONTFRAG, &v6, sizeof(v6));
}

static int open_socket(const struct echo_ask *ask)
{
    bool v4 = ask->to.family == 4;
    struct sockaddr_storage from;
    struct icmp_filter only4 = {.data = ~(1U << ICMP_ECHOREPLY)};
    struct icmp6_filter only6;
    int fd = socket(v4 ? AF_INET : AF_INET6, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK,
        v4 ? IPPROTO_ICMP : IPPROTO_ICMPV6);
    if (fd < 0)
        return -1;
    ICMP6_FILTER_SETBLOCKALL(&only6);
    ICMP6_FILTER_SETPASS(ICMP6_ECHO_REPLY, &only6);
    struct ip any = {.family = ask->to.family};
    endpoint_to_sockaddr(&(struct endpoint){.ip = ask->from.family ? ask->from : any}, &from);
    if (setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, ask->link,
            (socklen_t)strnlen(ask->link, IFNAME_BYTES)) == 0 &&
        (v4 ? setsockopt(fd, SOL_RAW, ICMP_FILTER, &only4, sizeof(only4))
            : setsockopt(fd, IPPROTO_ICMPV6, ICMP6_FILTER, &only6, sizeof(only6))) == 0 &&
        set_fragmentation(fd, ask) == 0 &&
        bind(fd, (struct sockaddr *)&from,
            v4 ? sizeof(struct sockaddr_in) : sizeof(struct sockaddr_in6)) == 0)
        return fd;
    int error = errno;
    close(fd);
    errno = error;
    return -1;
}

static struct question *question_new(struct echo_uv *e, uint64_t number, const struct echo_ask *ask)
{
    struct question *q = MEM_NEW(struct question);
    *q = (struct question){
        .owner = e, .next = e->questions, .number = number, .ask = *ask, .handles = 1};
    e->questions = q;
    q->began = clock_monotonic();
    uv_update_time(e->loop);
    uv_timer_init(e->loop, &q->timer);
    q->timer.data = q;
    return q;
}

/* false: the socket is unusable, and errno becomes the answer. */
static bool question_poll(struct question *q, bool is_usable, int events, uv_poll_cb callback)
{
    if (is_usable && uv_poll_init(q->owner->loop, &q->poll, q->fd) == 0) {
        q->handles++;
        q->poll.data = q;
        uv_poll_start(&q->poll, events, callback);
        return true;
    }
    q->answer.error = errno;
    if (q->fd >= 0)
        close(q->fd);
    q->fd = -1;
    uv_timer_start(&q->timer, on_timer, 0, 0); /* not from within the question */
    return false;
}

static void ping(struct question *q, bool is_check)
{
    crypto_random(q->body, sizeof(q->body));
    q->requests = is_check ? SERVICE_ANSWER_MS / ECHO_EACH_MS : ECHO_REQUESTS;
    q->fd = open_socket(&q->ask);
    if (!question_poll(q, q->fd >= 0 && (!is_check || service_socket_mark(q->fd) == 0), UV_READABLE,
            on_readable))
        return;
    send_request(q);
    uv_update_time(q->owner->loop);
    uv_timer_start(&q->timer, on_timer, q->ask.once ? ECHO_REQUESTS * ECHO_EACH_MS : ECHO_EACH_MS,
        ECHO_EACH_MS);
}

static void start(void *ctx, uint64_t number, const struct echo_ask *ask)
{
    struct echo_uv *e = ctx;
    if (e->loop)
        ping(question_new(e, number, ask), false);
}

/* --- health checks ---------------------------------------------------------------------------- */

static void service_advance(struct question *q, bool is_last);

static void on_service_event(uv_poll_t *h, int status, int events)
{
    (void)events;
    service_advance(h->data, status < 0);
}

static void on_service_timer(uv_timer_t *t)
{
    service_advance(t->data, true);
}

static void service_advance(struct question *q, bool is_last)
{
    bool was_connected = q->service.is_connected;
    bool is_final = service_socket_step(q->fd, &q->service, &q->answer);
    if (!is_final && q->service.is_connected != was_connected) {
        uv_update_time(q->timer.loop);
        uv_poll_start(&q->poll, UV_READABLE, on_service_event);
        uv_timer_start(&q->timer, on_service_timer, SERVICE_HTTP_MS, 0);
    } else if (is_final || is_last) {
        question_answer(q);
    }
}

static void check(void *ctx, uint64_t number, const struct service_check *c)
{
    struct echo_uv *e = ctx;
    if (!e->loop)
        return;
    struct question *q = question_new(e, number, &c->route);
    if (c->type == CHECK_PING) {
        ping(q, true);
        return;
    }
    q->fd = service_socket_open(c, &q->service);
    if (question_poll(
            q, q->fd >= 0, c->type == CHECK_UDP ? UV_READABLE : UV_WRITABLE, on_service_event))
        uv_timer_start(&q->timer, on_service_timer, SERVICE_ANSWER_MS, 0);
}

/* --- life ------------------------------------------------------------------------------------- */

struct echo_uv *echo_uv_new(void)
{
    struct echo_uv *e = MEM_NEW(struct echo_uv);
    e->echo = (struct echo){.ctx = e, .start = start, .check = check};
    probe_linux_init(&e->neighbours);
    return e;
}

const struct echo *echo_uv_interface(const struct echo_uv *e)
{
    return &e->echo;
}

void echo_uv_start(struct echo_uv *e, uv_loop_t *loop, echo_answer_fn answer, void *ctx)
{
    e->loop = loop;
    e->answer = answer;
    e->answer_ctx = ctx;
}

void echo_uv_stop(struct echo_uv *e)
{
    e->loop = NULL;
    for (struct question *q = e->questions; q; q = q->next)
        question_close(q);
}

void echo_uv_free(struct echo_uv *e)
{
    free(e);
}
