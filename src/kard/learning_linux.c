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
    MESSAGES_PER_YIELD = 256,
    WRITE_BATCH = 128,
    FRAMES_PER_SECOND = 4096,
    MUTED_MAX = 128,
};
enum { TYPE_AT = 12, NEXT_HEADER_AT = 20, ICMP_TYPE_AT = 54, ND_FIRST = 134, ND_LAST = 136 };

struct learning_linux {
    struct learning_wire wire;
    int poll, frames;                           /* -1: closed */
    struct nl_client *notifications, *requests; /* NULL: closed */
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

static void take_entry(void *ctx, struct nlmsghdr *h)
{
    struct table_entries *entries = ctx;
    struct table_entry x;
    if (learning_message_read(h, &x))
        VEC_PUSH(entries, x);
}

static bool read_notifications(void *ctx, size_t max, struct table_entries *ret)
{
    const struct learning_linux *l = ctx;
    return !l->notifications || nl_client_drain_small(l->notifications, max, take_entry, ret) == 0;
}

/* The agent gets only the errno, and decides whether it is a fault. */
static void log_refusal(const struct learning_linux *l)
{
    const char *text = nl_client_text(l->requests);
    if (text[0])
        log_line(LOG_DETAIL, "the kernel refused a request for learned addresses: %s", text);
}

struct dumping {
    struct table_entries *entries;
    size_t messages;
};

static void take_dumped(void *ctx, struct nlmsghdr *h)
{
    struct dumping *d = ctx;
    if (d->entries->n < TABLE_DUMP_MAX)
        take_entry(d->entries, h);
    if (++d->messages % MESSAGES_PER_YIELD == 0)
        yield();
}

/* An interrupted dump is sufficient, because notifications report the changes. */
static int dump_table(
    struct learning_linux *l, uint32_t bridge, bool neighbours, struct table_entries *ret)
{
    if (!l->requests)
        return EBADF;
    int r = nl_client_dump(l->requests, learning_message_dump(bridge, neighbours), take_dumped,
        NULL, &(struct dumping){.entries = ret});
    log_refusal(l);
    yield();
    return r == EAGAIN ? 0 : r;
}

static int dump(void *ctx, uint32_t bridge, struct table_entries *ret)
{
    int r = dump_table(ctx, bridge, false, ret);
    return r != 0 ? r : dump_table(ctx, bridge, true, ret);
}

static void take_errno(void *errnos, size_t request, struct nlmsghdr *h)
{
    ((int *)errnos)[request] = nl_ack_errno(h);
}

static void write_batch(
    struct learning_linux *l, const struct table_entry *v, size_t n, int *ret_errnos)
{
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < n; i++)
        nl_batch_add(&b, learning_message_write(&v[i]));
    memset(ret_errnos, 0, n * sizeof(*ret_errnos));
    int r = l->requests ? nl_client_batch(l->requests, &b, take_errno, ret_errnos) : EBADF;
    buf_done(&b);
    if (r == 0 || r == ENOBUFS)
        log_refusal(l);
    else
        for (size_t i = 0; i < n; i++)
            ret_errnos[i] = r;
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

static struct nl_client *open_client(void)
{
    struct nl_client *c = nl_client_open(NETLINK_ROUTE, NL_CLIENT_STRICT);
    if (c)
        sockopt_buffer(nl_client_fd(c), SO_RCVBUF, QUEUE_BYTES);
    return c;
}

static bool watch(const struct learning_linux *l, int fd)
{
    return epoll_ctl(l->poll, EPOLL_CTL_ADD, fd, &(struct epoll_event){.events = EPOLLIN}) == 0;
}

static bool open_netlink(struct learning_linux *l)
{
    l->requests = open_client();
    l->notifications = l->requests ? open_client() : NULL;
    return l->notifications && nl_client_join(l->notifications, RTNLGRP_NEIGH) == 0 &&
           watch(l, nl_client_fd(l->notifications));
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
    nl_client_close(l->notifications);
    nl_client_close(l->requests);
    l->notifications = l->requests = NULL;
    close_socket(&l->frames);
    if (!on)
        return 0;
    if (!open_netlink(l)) {
        int r = errno;
        (void)set_listening(l, false);
        return r;
    }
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
    l->frames = -1;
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
    free(l);
}
