/* hello_linux.c: carries hellos (hello.h) over one packet socket for all tunnels (packet(7)).
 *
 * Happy path: frames are sent and received in batches, when the agent polls. Failure modes: without
 * CAP_NET_RAW there is no socket, logged once; a frame for a deleted or congested device is lost.
 */

#include "agent/probe/hello.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/log.h"
#include "base/mem.h"
#include "base/packet_socket.h"

enum { QUEUE_BYTES = 4 << 20 }; /* about 10,000 frames */

struct hello_linux {
    struct hello_wire wire;
    int fd; /* -1: none */
    bool tried;
};

static bool is_open(struct hello_linux *h)
{
    if (h->tried)
        return h->fd >= 0;
    h->tried = true;
    h->fd = packet_socket_open(
        &(struct packet_socket_options){.protocol = HELLO_ETHERTYPE, .queue_bytes = QUEUE_BYTES});
    if (h->fd < 0)
        log_line(LOG_WARN, "cannot watch tunnels: %s", strerror(errno));
    return h->fd >= 0;
}

static void send_all(void *ctx, const struct hello_frame *v, size_t n)
{
    struct mmsghdr m[HELLO_BATCH];
    struct iovec io[HELLO_BATCH];
    struct sockaddr_ll to[HELLO_BATCH];
    struct hello_linux *h = ctx;
    if (!is_open(h))
        return;
    n = n < HELLO_BATCH ? n : HELLO_BATCH;
    for (size_t i = 0; i < n; i++) {
        to[i] = packet_socket_address(HELLO_ETHERTYPE, v[i].link);
        io[i] = (struct iovec){.iov_base = (void *)(uintptr_t)v[i].b, .iov_len = v[i].n};
        m[i] = (struct mmsghdr){.msg_hdr = {.msg_name = &to[i],
                                    .msg_namelen = sizeof(to[i]),
                                    .msg_iov = &io[i],
                                    .msg_iovlen = 1}};
    }
    for (size_t i = 0; i < n; i++) { /* sendmmsg stops at a frame that fails; skip that one */
        int sent = sendmmsg(h->fd, m + i, (unsigned)(n - i), MSG_DONTWAIT | MSG_NOSIGNAL);
        i += sent > 0 ? (size_t)sent : 0;
    }
}

static size_t receive_all(void *ctx, struct hello_frame v[HELLO_BATCH])
{
    struct mmsghdr m[HELLO_BATCH];
    struct iovec io[HELLO_BATCH];
    struct sockaddr_ll from[HELLO_BATCH];
    struct hello_linux *h = ctx;
    if (!is_open(h))
        return 0;
    for (size_t i = 0; i < HELLO_BATCH; i++) {
        io[i] = (struct iovec){.iov_base = v[i].b, .iov_len = sizeof(v[i].b)};
        m[i] = (struct mmsghdr){.msg_hdr = {.msg_name = &from[i],
                                    .msg_namelen = sizeof(from[i]),
                                    .msg_iov = &io[i],
                                    .msg_iovlen = 1}};
    }
    int n = recvmmsg(h->fd, m, HELLO_BATCH, MSG_DONTWAIT, NULL);
    for (int i = 0; i < n; i++) {
        bool heard = from[i].sll_pkttype != PACKET_OUTGOING;
        v[i].link = heard ? (uint32_t)from[i].sll_ifindex : 0;
        v[i].n = (uint16_t)m[i].msg_len;
    }
    return n > 0 ? (size_t)n : 0;
}

/* Reading the statistics resets them. */
static uint64_t take_drops(void *ctx)
{
    const struct hello_linux *h = ctx;
    struct tpacket_stats stats = {0};
    socklen_t n = sizeof(stats);
    if (h->fd < 0 || getsockopt(h->fd, SOL_PACKET, PACKET_STATISTICS, &stats, &n) < 0)
        return 0;
    return stats.tp_drops;
}

struct hello_wire *hello_linux_new(void)
{
    struct hello_linux *h = MEM_NEW(struct hello_linux);
    *h = (struct hello_linux){
        .wire = {.ctx = h, .send = send_all, .receive = receive_all, .dropped = take_drops},
        .fd = -1};
    return &h->wire;
}

void hello_linux_free(struct hello_wire *w)
{
    struct hello_linux *h = w ? w->ctx : NULL;
    if (h && h->fd >= 0)
        close(h->fd);
    free(h);
}
