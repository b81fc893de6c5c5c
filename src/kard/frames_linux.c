/* frames_linux.c: packet sockets with filters (packet(7)).
 *
 * One socket receives ARP on all links. Beacons are tapped on each VLAN parent, because a switch or
 * vale above the VLAN takes its frames before a socket for their EtherType would get them.
 *
 * Failure modes: without CAP_NET_RAW nothing is sent or received, logged once. */
#include "kard/frames_linux.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/log.h"
#include "base/mem.h"

enum { TYPE_AT = 12, ARP_SENDER_AT = 28, ARP_TARGET_AT = 38, TAG_MASK = 0xfff };
enum { TAP_QUEUE_BYTES = 1 << 20 };

#define LOAD(size, at) ((struct sock_filter)BPF_STMT(BPF_LD | (size) | BPF_ABS, at))
#define SKIP_UNLESS(value, n) ((struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ, value, 0, n))
#define RETURN(bytes) ((struct sock_filter)BPF_STMT(BPF_RET, bytes))

/* It receives nothing until it is bound. */
static int socket_open(struct frames_linux *f)
{
    int fd = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0 && !f->warned)
        log_line(LOG_WARN, "cannot probe addresses and VLANs: %s", strerror(errno));
    f->warned |= fd < 0;
    return fd;
}

static bool socket_listen(int fd, const struct sock_fprog *filter, uint16_t protocol, uint32_t link)
{
    const struct sockaddr_ll at = {
        .sll_family = AF_PACKET, .sll_protocol = htons(protocol), .sll_ifindex = (int)link};
    return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, filter, sizeof(*filter)) == 0 &&
           bind(fd, (const struct sockaddr *)&at, sizeof(at)) == 0;
}

static void send_frame(void *ctx, const struct frame *frame)
{
    struct frames_linux *f = ctx;
    struct sockaddr_ll to = {.sll_family = AF_PACKET, .sll_ifindex = (int)frame->link};
    memcpy(&to.sll_protocol, frame->b + TYPE_AT, sizeof(to.sll_protocol));
    if (f->out < 0)
        f->out = socket_open(f);
    if (f->out >= 0)
        (void)sendto(f->out, frame->b, frame->n, 0, (struct sockaddr *)&to, sizeof(to));
}

/* The reply to a probe has the probe's sender address, 0.0.0.0, as its target. */
static void watch_arp(void *ctx, const struct ip *v, size_t n)
{
    struct frames_linux *f = ctx;
    struct sock_filter code[2 * FRAME_ADDRESSES_MAX + 5] = {LOAD(BPF_W, ARP_TARGET_AT),
        SKIP_UNLESS(0, 1), RETURN(FRAME_BYTES), LOAD(BPF_W, ARP_SENDER_AT)};
    struct sock_fprog filter = {.len = 4, .filter = code};
    for (size_t i = 0; i < n && i < FRAME_ADDRESSES_MAX; i++) {
        uint32_t address;
        memcpy(&address, v[i].b, sizeof(address));
        code[filter.len++] = SKIP_UNLESS(ntohl(address), 1);
        code[filter.len++] = RETURN(FRAME_BYTES);
    }
    code[filter.len++] = RETURN(0);
    if (f->arp < 0)
        f->arp = socket_open(f);
    if (f->arp >= 0 && !socket_listen(f->arp, &filter, ETH_P_ARP, 0))
        log_line(LOG_WARN, "cannot listen for ARP packets: %s", strerror(errno));
}

static int tap_open(struct frames_linux *f, uint32_t link)
{
    struct sock_filter code[] = {
        LOAD(BPF_H, TYPE_AT), SKIP_UNLESS(BEACON_ETHERTYPE, 1), RETURN(FRAME_BYTES), RETURN(0)};
    const struct sock_fprog filter = {.len = ARRAY_LEN(code), .filter = code};
    const int on = 1, bytes = TAP_QUEUE_BYTES;
    int fd = socket_open(f);
    if (fd < 0)
        return -1;
    if (setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, sizeof(bytes)) < 0)
        (void)setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof(bytes));
    if (setsockopt(fd, SOL_PACKET, PACKET_IGNORE_OUTGOING, &on, sizeof(on)) == 0 &&
        setsockopt(fd, SOL_PACKET, PACKET_AUXDATA, &on, sizeof(on)) == 0 &&
        socket_listen(fd, &filter, ETH_P_ALL, link))
        return fd;
    close(fd);
    return -1;
}

static bool watch_beacons(void *ctx, const uint32_t *links, size_t n)
{
    struct frames_linux *f = ctx;
    struct beacon_tap taps[FRAME_PARENTS_MAX];
    size_t taps_n = 0;
    for (size_t i = 0; i < n && i < FRAME_PARENTS_MAX; i++) {
        size_t k = 0;
        while (k < f->taps_n && f->taps[k].link != links[i])
            k++;
        int fd = k < f->taps_n ? f->taps[k].fd : tap_open(f, links[i]);
        if (k < f->taps_n)
            f->taps[k] = f->taps[--f->taps_n];
        if (fd >= 0)
            taps[taps_n++] = (struct beacon_tap){links[i], fd};
    }
    for (size_t k = 0; k < f->taps_n; k++)
        close(f->taps[k].fd);
    memcpy(f->taps, taps, taps_n * sizeof(*taps));
    f->taps_n = taps_n;
    return taps_n == n;
}

static bool receive_on(int fd, struct frame *ret)
{
    union {
        struct cmsghdr head;
        char bytes[CMSG_SPACE(sizeof(struct tpacket_auxdata))];
    } control = {.bytes = {0}};
    struct tpacket_auxdata aux;
    struct sockaddr_ll from = {0};
    struct iovec io = {ret->b, sizeof(ret->b)};
    struct msghdr m = {.msg_name = &from,
        .msg_namelen = sizeof(from),
        .msg_iov = &io,
        .msg_iovlen = 1,
        .msg_control = &control,
        .msg_controllen = sizeof(control)};
    ssize_t n = fd >= 0 ? recvmsg(fd, &m, 0) : -1;
    if (n < 0)
        return false;
    memcpy(&aux, CMSG_DATA(&control.head), sizeof(aux));
    ret->link = (uint32_t)from.sll_ifindex;
    ret->tag = aux.tp_status & TP_STATUS_VLAN_VALID ? aux.tp_vlan_tci & TAG_MASK : 0;
    ret->foreign = from.sll_pkttype == PACKET_OTHERHOST;
    ret->n = (uint8_t)n;
    return true;
}

/* The taps take turns, so that a flood on one does not starve the others. */
static bool receive(void *ctx, enum frame_class class, struct frame *ret)
{
    struct frames_linux *f = ctx;
    if (class == FRAME_ARP)
        return receive_on(f->arp, ret);
    for (size_t i = 0; i < f->taps_n; i++)
        if (receive_on(f->taps[f->next_tap++ % f->taps_n].fd, ret))
            return true;
    return false;
}

const struct frame_wire *frames_linux_init(struct frames_linux *f)
{
    *f = (struct frames_linux){
        .wire = {f, send_frame, watch_arp, watch_beacons, receive}, .out = -1, .arp = -1};
    return &f->wire;
}
