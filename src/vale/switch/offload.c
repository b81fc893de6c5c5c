/* offload.c: see switch/offload.h. Works on a copy, since the sender may rewrite the headers. */
#include "vale/switch/offload.h"

#include <netinet/in.h>
#include <netinet/tcp.h>

enum {
    GSO_UDP_L4 = 5,       /* of virtio 1.2, which Debian 12's headers lack */
    OFFLOAD_UDP = 1 << 7, /* no port takes it */
    GSO_SIZE_MIN = 8,     /* the least that Linux's TCP sends */
    SEGMENTS_MAX = 1024,  /* of one frame: 64 KiB in segments of 64 bytes */
    HEADERS_MAX = 256,
    GROUP = 64, /* segments sent at once */
    TH_CWR_BIT = 0x80,
};

struct layout {
    unsigned version;
    uint8_t protocol;
    uint32_t ip, transport, payload; /* offsets */
};

static unsigned gso_type(const struct frame *f)
{
    return f->offload.gso_type & ~(unsigned)VIRTIO_NET_HDR_GSO_ECN;
}

bool offload_check(struct frame *f)
{
    struct virtio_net_hdr *h = &f->offload;
    unsigned type = gso_type(f);
    h->flags &= VIRTIO_NET_HDR_F_NEEDS_CSUM;
    if (h->hdr_len > f->bytes) /* only a hint */
        h->hdr_len = 0;
    if (h->flags &&
        (h->csum_start < FRAME_BYTES_MIN || 2U + h->csum_start + h->csum_offset > f->bytes))
        return false;
    if (!h->gso_type)
        return true;
    return h->gso_size >= GSO_SIZE_MIN && f->bytes / h->gso_size <= SEGMENTS_MAX &&
           (type == VIRTIO_NET_HDR_GSO_TCPV4 || type == VIRTIO_NET_HDR_GSO_TCPV6 ||
               type == GSO_UDP_L4);
}

unsigned offload_needs(const struct frame *f)
{
    static const uint8_t of_type[] = {[VIRTIO_NET_HDR_GSO_TCPV4] = OFFLOAD_TCP4,
        [VIRTIO_NET_HDR_GSO_TCPV6] = OFFLOAD_TCP6,
        [GSO_UDP_L4] = OFFLOAD_UDP};
    return of_type[gso_type(f)] | (f->offload.flags ? OFFLOAD_CHECKSUM : 0U) |
           (f->offload.gso_type & VIRTIO_NET_HDR_GSO_ECN ? OFFLOAD_ECN : 0U);
}

/* RFC 1071: the sum is the same in either byte order, and of words of any width. */
static uint64_t sum(const uint8_t *p, uint32_t n)
{
    uint64_t total = 0, word;
    for (; n >= sizeof(word); p += sizeof(word), n -= (uint32_t)sizeof(word)) {
        memcpy(&word, p, sizeof(word));
        total += (word >> 32) + (uint32_t)word;
    }
    word = 0;
    memcpy(&word, p, n);
    return total + (word >> 32) + (uint32_t)word;
}

/* To UDP, zero means that there is no checksum: it takes the other form of zero. */
static void put_checksum(uint8_t *at, uint64_t total, bool is_udp)
{
    while (total >> 16)
        total = (total >> 16) + (total & 0xffff);
    uint16_t checksum = is_udp && total == 0xffff ? 0xffff : (uint16_t)~total;
    memcpy(at, &checksum, sizeof(checksum));
}

static uint32_t get16(const uint8_t *p)
{
    return (uint32_t)p[0] << 8 | p[1];
}

static void put16(uint8_t *p, uint32_t x)
{
    p[0] = (uint8_t)(x >> 8);
    p[1] = (uint8_t)x;
}

static bool layout_read(const struct frame *f, const uint8_t *p, struct layout *l)
{
    uint32_t n = f->bytes < HEADERS_MAX ? f->bytes : HEADERS_MAX;
    bool is_tcp = gso_type(f) != GSO_UDP_L4;
    uint32_t fixed = is_tcp ? 20 : 8;
    l->version = frame_find_ip(p, n, &l->ip);
    if (!l->version)
        return false;
    l->protocol = p[l->ip + (l->version == 4 ? 9 : 6)];
    l->transport = l->ip + (l->version == 4 ? (p[l->ip] & 15U) * 4 : 40);
    while (l->version == 6 && l->transport + 2 <= n &&
           (l->protocol == IPPROTO_HOPOPTS || l->protocol == IPPROTO_DSTOPTS)) {
        l->protocol = p[l->transport];
        l->transport += (p[l->transport + 1] + 1U) * 8;
    }
    if (l->protocol != (is_tcp ? IPPROTO_TCP : IPPROTO_UDP) || l->transport < l->ip + 20 ||
        l->transport + fixed > n || (f->offload.flags && f->offload.csum_start != l->transport))
        return false;
    l->payload = l->transport + (is_tcp ? (p[l->transport + 12] >> 4) * 4U : fixed);
    return l->payload >= l->transport + fixed && l->payload <= n;
}

/* Makes the frame's headers h those of its segment number i, which has this payload. */
static void fill_headers(const struct frame *f, const struct layout *l, uint8_t *h, uint32_t i,
    const struct segment *payload)
{
    uint8_t *ip = h + l->ip, *t = h + l->transport;
    uint32_t end = l->payload + payload->bytes, before = i * f->offload.gso_size;
    bool is_udp = l->protocol == IPPROTO_UDP;
    if (l->version == 4) {
        put16(ip + 2, end - l->ip);
        put16(ip + 4, get16(ip + 4) + i);
        put16(ip + 10, 0);
        put_checksum(ip + 10, sum(ip, l->transport - l->ip), false);
    } else {
        put16(ip + 4, end - l->ip - 40);
    }
    if (is_udp) {
        put16(t + 4, end - l->transport);
    } else {
        uint32_t sequence = (get16(t + 4) << 16 | get16(t + 6)) + before;
        put16(t + 4, sequence >> 16);
        put16(t + 6, sequence);
        t[13] &= (uint8_t) ~(
            (i ? TH_CWR_BIT : 0) | (before + end < f->bytes ? TH_FIN | TH_PUSH : 0));
    }
    uint8_t *checksum = t + (is_udp ? 6 : 16);
    uint64_t pseudo = (l->version == 4 ? sum(ip + 12, 8) : sum(ip + 8, 32)) +
                      htonl(l->protocol + end - l->transport);
    put16(checksum, 0);
    put_checksum(checksum,
        pseudo + sum(t, l->payload - l->transport) + sum(payload->data, payload->bytes), is_udp);
}

static bool send_segments(struct port *p, const struct frame *f, uint8_t *copy, uint64_t *bytes)
{
    uint8_t headers[GROUP][HEADERS_MAX];
    struct segment payloads[GROUP];
    struct frame group[GROUP];
    struct layout l;
    if (!layout_read(f, copy, &l))
        return false;
    for (uint32_t i = 0, at = l.payload; i == 0 || at < f->bytes; i++) {
        uint32_t k = i % GROUP, left = f->bytes - at;
        uint32_t size = left < f->offload.gso_size ? left : f->offload.gso_size;
        payloads[k] = (struct segment){copy + at, size};
        memcpy(headers[k], copy, l.payload);
        fill_headers(f, &l, headers[k], i, &payloads[k]);
        group[k] = (struct frame){headers[k], l.payload, l.payload + size, &payloads[k]};
        at += size;
        if ((k + 1 == GROUP || at == f->bytes) && p->ops->send(p, group, k + 1, bytes) <= k)
            return false;
    }
    return true;
}

static bool send_finished(struct port *p, const struct frame *f, uint64_t *bytes)
{
    uint8_t copy[FRAME_BYTES_MAX];
    const struct virtio_net_hdr *h = &f->offload;
    struct frame_reader r = frame_reader(f);
    frame_read(&r, copy, f->bytes);
    if (h->gso_type)
        return send_segments(p, f, copy, bytes);
    put_checksum(copy + h->csum_start + h->csum_offset,
        sum(copy + h->csum_start, f->bytes - h->csum_start), h->csum_offset == 6);
    return p->ops->send(p, &(struct frame){copy, f->bytes, f->bytes}, 1, bytes);
}

unsigned offload_send(struct port *p, const struct frame *v, unsigned n, uint64_t *bytes)
{
    unsigned delivered = 0, from = 0;
    for (unsigned i = 0; i <= n; i++) {
        if (i < n && !(offload_needs(&v[i]) & ~p->offloads))
            continue;
        if (i > from)
            delivered += p->ops->send(p, v + from, i - from, bytes);
        if (i < n)
            delivered += send_finished(p, &v[i], bytes);
        from = i + 1;
    }
    return delivered;
}
