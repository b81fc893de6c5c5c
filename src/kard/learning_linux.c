/* learning_linux.c: two rtnetlink sockets and one packet socket, open only while an overlay learns
 * by gossip.
 *
 * The packet socket taps all interfaces, because a bridge takes a port's frames before a socket for
 * their EtherType would get them. A socket for each port would cost an RCU grace period to close.
 *
 * Failure modes: an interface that sends more than FRAMES_PER_SECOND is filtered out in the kernel
 * for a second, so it cannot fill the queue of the others. Without CAP_NET_RAW no IP address is
 * learned, logged once, and ARP is flooded. */
#include "kard/learning_linux.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "base/log.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/packet_socket.h"
#include "base/time.h"
#include "base/yield.h"
#include "kard/learning_message.h"

enum {
    QUEUE_BYTES = 16 << 20, /* the notifications of 10,000 addresses that arrive at once */
    RECEIVE_BYTES = 32768,  /* the largest datagram of a dump */
    NOTIFICATION_BYTES = 512,
    WRITE_BATCH = 128,
    FRAMES_PER_SECOND = 4096,
    MUTED_MAX = 128,
};
enum { TYPE_AT = 12, NEXT_HEADER_AT = 20, ICMP_TYPE_AT = 54, ND_FIRST = 134, ND_LAST = 136 };

struct learning_linux {
    struct learning_wire wire;
    int poll, notifications, requests, frames; /* -1: closed */
    bool overrun; /* notifications were dropped, and older ones are still queued */
    uint32_t sequence;
    uint8_t *in;
    struct map counts; /* interface index → its frames since `since`, as a pointer */
    time_ms since;
    uint32_t muted[MUTED_MAX];
    size_t muted_n;
};

/* --- frames ----------------------------------------------------------------------------------- */

#define LOAD(size, at) BPF_STMT(BPF_LD | (size) | BPF_ABS, (uint32_t)(at))

static bool filter_attach(const struct learning_linux *l)
{
    static const struct sock_filter select[] = {
        LOAD(BPF_H, TYPE_AT),
        BPF_JUMP(BPF_JMP | BPF_JEQ, ETH_P_ARP, 6, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ, ETH_P_IPV6, 0, 7),
        LOAD(BPF_B, NEXT_HEADER_AT),
        BPF_JUMP(BPF_JMP | BPF_JEQ, IPPROTO_ICMPV6, 0, 5),
        LOAD(BPF_B, ICMP_TYPE_AT),
        BPF_JUMP(BPF_JMP | BPF_JGE, ND_FIRST, 0, 3),
        BPF_JUMP(BPF_JMP | BPF_JGT, ND_LAST, 2, 0),
        LOAD(BPF_W, SKF_AD_OFF + SKF_AD_VLAN_TAG_PRESENT),
        BPF_JUMP(BPF_JMP | BPF_JEQ, 0, 1, 0),
        BPF_STMT(BPF_RET, 0),
        LOAD(BPF_W, SKF_AD_OFF + SKF_AD_IFINDEX),
    };
    struct sock_filter code[ARRAY_LEN(select) + (size_t)2 * MUTED_MAX + 1];
    size_t n = ARRAY_LEN(select);
    memcpy(code, select, sizeof(select));
    for (size_t i = 0; i < l->muted_n; i++) {
        code[n++] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ, l->muted[i], 0, 1);
        code[n++] = (struct sock_filter)BPF_STMT(BPF_RET, 0);
    }
    code[n++] = (struct sock_filter)BPF_STMT(BPF_RET, GUEST_FRAME_MAX);
    return sockopt_filter(l->frames, code, n);
}

static void counts_expire(struct learning_linux *l)
{
    time_ms now = clock_monotonic();
    if (now - l->since < 1000)
        return;
    l->since = now;
    map_done(&l->counts);
    l->counts = MAP_INIT;
    if (l->muted_n == 0)
        return;
    l->muted_n = 0;
    (void)filter_attach(l);
}

static bool receive_frame(void *ctx, struct guest_frame *ret)
{
    struct learning_linux *l = ctx;
    struct packet_arrival got;
    if (l->frames < 0)
        return false;
    counts_expire(l);
    if (!packet_socket_receive(l->frames, ret->bytes, sizeof(ret->bytes), &got))
        return false;
    ret->n = got.n;
    ret->link = got.link;
    uintptr_t count = (uintptr_t)map_get(&l->counts, &ret->link, sizeof(ret->link)) + 1;
    map_set(&l->counts, &ret->link, sizeof(ret->link), (void *)count);
    if (count == FRAMES_PER_SECOND && l->muted_n < MUTED_MAX) {
        l->muted[l->muted_n++] = ret->link;
        (void)filter_attach(l);
    }
    return true;
}

static void send_frame(void *ctx, const struct guest_frame *f)
{
    const struct learning_linux *l = ctx;
    (void)packet_socket_send(l->frames, f->link, f->bytes, f->n);
}

/* --- entries ---------------------------------------------------------------------------------- */

/* After an overrun the kernel drops notifications silently until the queue is empty. The loss is
 * reported only then, so that the dump comes after the last of them. */
static bool read_notifications(void *ctx, size_t max, struct table_entries *ret)
{
    enum { BATCH = RECEIVE_BYTES / NOTIFICATION_BYTES };
    struct learning_linux *l = ctx;
    struct mmsghdr m[BATCH];
    struct iovec io[BATCH];
    struct table_entry x;
    for (size_t i = 0; i < BATCH; i++) {
        io[i] = (struct iovec){l->in + i * NOTIFICATION_BYTES, NOTIFICATION_BYTES};
        m[i] = (struct mmsghdr){.msg_hdr = {.msg_iov = &io[i], .msg_iovlen = 1}};
    }
    for (size_t read = 0; read < max; read += BATCH) {
        int n = recvmmsg(l->notifications, m, BATCH, MSG_DONTWAIT, NULL);
        if (n < 0 && errno == ENOBUFS) {
            l->overrun = true;
            continue;
        }
        for (int i = 0; i < n; i++)
            if (learning_message_read(io[i].iov_base, m[i].msg_len, &x))
                VEC_PUSH(ret, x);
        if (n < BATCH) {
            bool complete = !l->overrun;
            l->overrun = false;
            return complete;
        }
    }
    return true;
}

/* The errno of an error message, or of the end of a dump. */
static int errno_of(const struct nlmsghdr *h)
{
    int code = 0;
    if (h->nlmsg_len >= NLMSG_LENGTH(sizeof(code)))
        memcpy(&code, (const uint8_t *)h + NLMSG_HDRLEN, sizeof(code));
    return -code;
}

/* The message at *at of the n bytes that were received; NULL: there is no more. */
static const struct nlmsghdr *message_next(const struct learning_linux *l, size_t n, size_t *at)
{
    if (*at + sizeof(struct nlmsghdr) > n)
        return NULL;
    const struct nlmsghdr *h = (const void *)(l->in + *at);
    if (h->nlmsg_len < sizeof(*h) || h->nlmsg_len > n - *at)
        return NULL;
    *at += NLMSG_ALIGN(h->nlmsg_len);
    return h;
}

static int send_requests(const struct learning_linux *l, struct buf *b)
{
    int r = send(l->requests, b->p, b->n, 0) < 0 ? errno : 0;
    buf_done(b);
    return r;
}

/* The kernel fills each datagram of a dump during the call that reads the one before. */
static int dump_table(
    struct learning_linux *l, uint32_t bridge, bool neighbours, struct table_entries *ret)
{
    struct buf b = BUF_INIT;
    struct table_entry x;
    const struct nlmsghdr *h;
    learning_message_dump(bridge, neighbours, ++l->sequence, &b);
    int r = send_requests(l, &b);
    while (r == 0) {
        ssize_t n = recv(l->requests, l->in, RECEIVE_BYTES, 0);
        if (n < 0)
            return errno;
        for (size_t at = 0; (h = message_next(l, (size_t)n, &at));) {
            if (h->nlmsg_seq != l->sequence)
                continue;
            if (h->nlmsg_type == NLMSG_DONE || h->nlmsg_type == NLMSG_ERROR)
                return errno_of(h);
            if (ret->n < TABLE_DUMP_MAX &&
                learning_message_read((const uint8_t *)h, h->nlmsg_len, &x))
                VEC_PUSH(ret, x);
        }
        yield();
    }
    return r;
}

static int dump(void *ctx, uint32_t bridge, struct table_entries *ret)
{
    int r = dump_table(ctx, bridge, false, ret);
    return r != 0 ? r : dump_table(ctx, bridge, true, ret);
}

/* The kernel handles requests within send(), so their errors are waiting when it returns. */
static void write_batch(
    struct learning_linux *l, const struct table_entry *v, size_t n, int *ret_errnos)
{
    struct buf b = BUF_INIT;
    const struct nlmsghdr *h;
    uint32_t first = l->sequence + 1;
    for (size_t i = 0; i < n; i++)
        learning_message_write(&v[i], ++l->sequence, &b);
    int r = send_requests(l, &b);
    for (size_t i = 0; i < n; i++)
        ret_errnos[i] = r;
    for (ssize_t got; (got = recv(l->requests, l->in, RECEIVE_BYTES, 0)) > 0;)
        for (size_t at = 0; (h = message_next(l, (size_t)got, &at));)
            if (h->nlmsg_type == NLMSG_ERROR && h->nlmsg_seq - first < n)
                ret_errnos[h->nlmsg_seq - first] = errno_of(h);
}

static void write_entries(void *ctx, const struct table_entry *v, size_t n, int *ret_errnos)
{
    for (size_t i = 0; i < n; i += WRITE_BATCH) {
        write_batch(ctx, v + i, n - i < WRITE_BATCH ? n - i : WRITE_BATCH, ret_errnos + i);
        yield();
    }
}

/* --- sockets ---------------------------------------------------------------------------------- */

static void close_socket(int *fd)
{
    if (*fd >= 0)
        close(*fd);
    *fd = -1;
}

static int open_socket(int family, int protocol)
{
    const int bytes = QUEUE_BYTES;
    int fd = socket(family, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, protocol);
    if (fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, sizeof(bytes)) < 0)
        (void)setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof(bytes));
    return fd;
}

static bool watch(const struct learning_linux *l, int fd)
{
    return epoll_ctl(l->poll, EPOLL_CTL_ADD, fd, &(struct epoll_event){.events = EPOLLIN}) == 0;
}

static bool open_netlink(struct learning_linux *l)
{
    const struct sockaddr_nl group = {.nl_family = AF_NETLINK, .nl_groups = RTMGRP_NEIGH};
    const int on = 1;
    l->requests = open_socket(AF_NETLINK, NETLINK_ROUTE);
    l->notifications = open_socket(AF_NETLINK, NETLINK_ROUTE);
    return l->requests >= 0 && l->notifications >= 0 &&
           setsockopt(l->requests, SOL_NETLINK, NETLINK_GET_STRICT_CHK, &on, sizeof(on)) == 0 &&
           bind(l->notifications, (const struct sockaddr *)&group, sizeof(group)) == 0 &&
           watch(l, l->notifications);
}

static bool open_frames(struct learning_linux *l)
{
    l->frames = packet_socket_open(
        &(struct packet_socket_options){.queue_bytes = QUEUE_BYTES, .incoming_only = true});
    return l->frames >= 0 && filter_attach(l) && packet_socket_bind(l->frames, ETH_P_ALL, 0) &&
           watch(l, l->frames);
}

static int set_listening(void *ctx, bool on)
{
    struct learning_linux *l = ctx;
    close_socket(&l->notifications);
    close_socket(&l->requests);
    close_socket(&l->frames);
    if (!on)
        return 0;
    if (!open_netlink(l)) {
        int r = errno;
        (void)set_listening(l, false);
        return r;
    }
    if (!l->in)
        l->in = mem_alloc(RECEIVE_BYTES);
    if (!open_frames(l)) {
        log_line(LOG_WARN, "cannot learn the IP addresses of guests: %s", strerror(errno));
        close_socket(&l->frames);
    }
    return 0;
}

struct learning_wire *learning_linux_new(void)
{
    struct learning_linux *l = MEM_NEW(struct learning_linux);
    l->wire = (struct learning_wire){
        l, set_listening, read_notifications, dump, write_entries, receive_frame, send_frame};
    l->poll = epoll_create1(EPOLL_CLOEXEC);
    l->notifications = l->requests = l->frames = -1;
    return &l->wire;
}

int learning_linux_fd(const struct learning_wire *w)
{
    return ((const struct learning_linux *)w->ctx)->poll;
}

void learning_linux_free(struct learning_wire *w)
{
    struct learning_linux *l = w->ctx;
    (void)set_listening(l, false);
    close_socket(&l->poll);
    map_done(&l->counts);
    free(l->in);
    free(l);
}
