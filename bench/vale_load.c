/* vale_load.c: see vale_load.h. One thread plays all guests. */
#include "vale_load.h"

#include <arpa/inet.h>
#include <netinet/ip.h>
#include <netinet/udp.h>
#include <string.h>
#include <unistd.h>

#include "base/time.h"
#include "bench.h"

enum { BURST = 64, HEADER = 14, LINE = 64, FLOODER = 2, PAYLOAD_MAX = 9000 };

static _Alignas(64) uint8_t payload[PAYLOAD_MAX];

void payload_write(uint8_t *frame, unsigned bytes)
{
    if (!payload[1])
        for (size_t i = 0; i < sizeof(payload); i++)
            payload[i] = (uint8_t)(i % 251);
    memcpy(frame, payload, bytes);
}

void payload_check(const uint8_t *frame, unsigned bytes)
{
    /* In two parts, so that no load of the long one straddles cache lines. */
    if (memcmp(frame + HEADER, payload + HEADER, LINE - HEADER) != 0 ||
        memcmp(frame + LINE, payload + LINE, bytes - LINE) != 0)
        die("a frame arrived damaged");
}

/* Address k of those behind a port. */
static uint64_t mac_of(unsigned port, uint64_t k)
{
    return 0x02 | port << 8 | k << 16;
}

/* Open vSwitch finds a flow in its caches by the hash of these headers. */
static void write_udp(uint8_t *p, unsigned bytes, uint64_t from, uint64_t to)
{
    struct {
        struct iphdr ip;
        struct udphdr udp;
    } h = {{.version = 4,
               .ihl = 5,
               .tot_len = htons((uint16_t)(bytes - HEADER)),
               .ttl = 64,
               .protocol = IPPROTO_UDP,
               .saddr = (uint32_t)from,
               .daddr = (uint32_t)to},
        {.source = htons(9), .dest = htons(9), .len = htons((uint16_t)(bytes - HEADER - 20))}};
    memcpy(p + HEADER - 2, "\x08\x00", 2);
    memcpy(p + HEADER, &h, sizeof(h));
}

static void write_frame(const struct setup *is, unsigned port, uint64_t number, uint8_t *p)
{
    uint32_t k = is->macs ? (uint32_t)number % (is->macs / 2) : 0;
    bool to_all = is->traffic == BROADCAST || (is->traffic == FLOODED && port == FLOODER);
    unsigned peer = is->traffic == SCATTERED ? (2 * (unsigned)number + 1) % is->ports : port ^ 1;
    uint64_t to = to_all ? UINT64_MAX : mac_of(peer, k), from = mac_of(port, k) | UINT64_C(0xb588)
                                                                                      << 48;
    if (is->traffic == PAYLOAD)
        payload_write(p, is->bytes);
    memcpy(p, &to, sizeof(to));
    memcpy(p + 6, &from, sizeof(from));
    if (is->guests != LIBKARVALE)
        write_udp(p, is->bytes, from, to);
}

unsigned load_send(struct rig *r, unsigned port, unsigned most)
{
    struct karvale_frame v[BURST];
    struct virtio *virtio = r->virtios[port];
    most = most < BURST ? most : BURST;
    unsigned n = virtio ? virtio_reserve(virtio, v, most)
                        : karvale_reserve(r->ports[port], v, most);
    bool prepared = r->sent[port] >= r->is.slots && r->is.traffic != PAYLOAD && !r->is.macs;
    for (unsigned i = 0; i < n; i++) {
        v[i].bytes = r->is.bytes;
        if (!prepared)
            write_frame(&r->is, port, r->sent[port] + i, v[i].data);
    }
    if (virtio)
        virtio_send(virtio, v, n);
    else
        karvale_send(r->ports[port], v, n);
    r->sent[port] += n;
    return n;
}

unsigned load_receive(struct rig *r, unsigned port)
{
    struct karvale_frame v[BURST];
    struct virtio *virtio = r->virtios[port];
    unsigned all = 0, n;
    do {
        n = virtio ? virtio_receive(virtio, v, BURST) : karvale_receive(r->ports[port], v, BURST);
        for (unsigned i = 0; r->is.traffic == PAYLOAD && i < n; i++)
            payload_check(v[i].data, r->is.bytes);
        all += n;
    } while (n);
    return all;
}

/* The receivers say where their addresses are. */
static void introduce(struct rig *r)
{
    for (unsigned port = 1; port < r->is.ports; port += 2)
        while (r->sent[port] <= r->is.macs / 2)
            load_send(r, port, BURST);
}

/* After each 64 rounds, which is far more often than QEMU does it. */
static void collect_logs(struct rig *r)
{
    for (unsigned port = 0; r->is.guests == MIGRATING && port < r->is.ports; port++)
        r->dirty_pages += virtio_collect_log(r->virtios[port]);
}

static uint64_t round_of(struct rig *r)
{
    uint64_t received = 0;
    for (unsigned port = 0, n = r->is.traffic == ONE_PAIR ? 2 : r->is.ports; port < n; port++)
        if (r->is.traffic == BROADCAST ? port > 0 : port % 2)
            received += load_receive(r, port);
        else
            load_send(r, port, BURST);
    return received;
}

double load_rate(struct rig *r, unsigned ms)
{
    uint64_t frames = 0;
    if (r->is.contestant >= MEMCPY)
        return floor_copy_rate(&r->is, ms);
    if (!has_dpdk_guests(&r->is))
        introduce(r);
    else
        frames -= rig_dpdk_frames(r);
    int64_t began = clock_monotonic_ns();
    while (!has_dpdk_guests(&r->is) && clock_monotonic_ns() - began < ms * INT64_C(1000000)) {
        for (int i = 0; i < 64; i++)
            frames += round_of(r);
        collect_logs(r);
    }
    if (has_dpdk_guests(&r->is)) {
        usleep(ms * 1000);
        frames += rig_dpdk_frames(r);
    }
    return (double)frames * 1e3 / (double)(clock_monotonic_ns() - began);
}
