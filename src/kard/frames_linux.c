/* frames_linux.c: packet sockets with filters (packet(7)).
 *
 * One socket receives ARP on all links. Beacons are tapped on each VLAN parent, because a switch or
 * vale above the VLAN takes its frames before a socket for their EtherType would get them.
 *
 * Failure modes: without CAP_NET_RAW nothing is sent or received, logged once. */
#include "kard/frames_linux.h"

#include <arpa/inet.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/log.h"
#include "base/mem.h"
#include "base/packet_socket.h"

enum { TYPE_AT = 12, ARP_SENDER_AT = 28, ARP_TARGET_AT = 38 };
enum { TAP_QUEUE_BYTES = 1 << 20 };

#define LOAD(size, at) ((struct sock_filter)BPF_STMT(BPF_LD | (size) | BPF_ABS, at))
#define SKIP_UNLESS(value, n) ((struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ, value, 0, n))
#define RETURN(bytes) ((struct sock_filter)BPF_STMT(BPF_RET, bytes))

/* ENODEV is not logged: a link may be deleted at any time. */
static int socket_open(struct frames_linux *f, const struct packet_socket_options *o)
{
    int fd = packet_socket_open(o);
    if (fd < 0 && errno != ENODEV && !f->warned) {
        log_line(LOG_WARN, "cannot probe addresses and VLANs: %s", strerror(errno));
        f->warned = true;
    }
    return fd;
}

static void send_frame(void *ctx, const struct frame *frame)
{
    struct frames_linux *f = ctx;
    if (f->out < 0)
        f->out = socket_open(f, &(struct packet_socket_options){0});
    (void)packet_socket_send(f->out, frame->link, frame->b, frame->n);
}

/* The reply to a probe has the probe's sender address, 0.0.0.0, as its target. */
static void watch_arp(void *ctx, const struct ip *v, size_t n)
{
    struct frames_linux *f = ctx;
    struct sock_filter code[2 * FRAME_ADDRESSES_MAX + 5] = {LOAD(BPF_W, ARP_TARGET_AT),
        SKIP_UNLESS(0, 1), RETURN(FRAME_BYTES), LOAD(BPF_W, ARP_SENDER_AT)};
    size_t code_n = 4;
    for (size_t i = 0; i < n && i < FRAME_ADDRESSES_MAX; i++) {
        uint32_t address;
        memcpy(&address, v[i].b, sizeof(address));
        code[code_n++] = SKIP_UNLESS(ntohl(address), 1);
        code[code_n++] = RETURN(FRAME_BYTES);
    }
    code[code_n++] = RETURN(0);
    if (f->arp < 0)
        f->arp = socket_open(f, &(struct packet_socket_options){0});
    if (f->arp >= 0 &&
        (!sockopt_filter(f->arp, code, code_n) || !packet_socket_bind(f->arp, ETH_P_ARP, 0)))
        log_line(LOG_WARN, "cannot listen for ARP packets: %s", strerror(errno));
}

static int tap_open(struct frames_linux *f, uint32_t link)
{
    struct sock_filter code[] = {
        LOAD(BPF_H, TYPE_AT), SKIP_UNLESS(BEACON_ETHERTYPE, 1), RETURN(FRAME_BYTES), RETURN(0)};
    const struct packet_socket_options o = {.protocol = ETH_P_ALL,
        .link = link,
        .filter = code,
        .filter_n = ARRAY_LEN(code),
        .queue_bytes = TAP_QUEUE_BYTES,
        .incoming_only = true,
        .vlan_tags = true};
    return socket_open(f, &o);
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
    struct packet_arrival got;
    if (!packet_socket_receive(fd, ret->b, sizeof(ret->b), &got))
        return false;
    ret->link = got.link;
    ret->tag = got.tag;
    ret->foreign = got.type == PACKET_OTHERHOST;
    ret->n = (uint8_t)got.n;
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
