/* flow.c: see switch/flow.h. */
#include "vale/switch/flow.h"

#include <netinet/in.h>

enum { HEADERS_MAX = 96 }; /* two VLAN tags, IPv4 with all options, the ports */

static uint32_t mix(uint32_t hash, const uint8_t *p, unsigned words)
{
    for (uint32_t word; words--; p += sizeof(word)) {
        memcpy(&word, p, sizeof(word));
        hash = (hash ^ hash >> 15 ^ word) * 0x9e3779b1U;
    }
    return hash;
}

static uint32_t flow_hash(const struct frame *f)
{
    uint8_t h[HEADERS_MAX];
    uint32_t n = f->bytes < sizeof(h) ? f->bytes : sizeof(h), ip = 0;
    struct frame_reader r = frame_reader(f);
    frame_read(&r, h, n);
    unsigned version = frame_find_ip(h, n, &ip);
    if (!version)
        return mix(0, h, 3);
    bool v4 = version == 4, is_fragment = v4 && (h[ip + 6] & 0x3f || h[ip + 7]);
    uint32_t hash = v4 ? mix(0, h + ip + 12, 2) : mix(0, h + ip + 8, 8);
    uint32_t ports = ip + (v4 ? (h[ip] & 15U) * 4 : 40);
    uint8_t protocol = h[ip + (v4 ? 9 : 6)];
    if ((protocol == IPPROTO_TCP || protocol == IPPROTO_UDP) && !is_fragment && ports + 4 <= n)
        hash = mix(hash, h + ports, 1);
    return hash;
}

unsigned flow_spread(struct port *p, unsigned queues_n, flow_send_fn *send, const struct frame *v,
    unsigned n, uint64_t *bytes)
{
    uint8_t queues[VALE_BATCH_MAX];
    struct frame share[VALE_BATCH_MAX];
    unsigned delivered = 0;
    if (queues_n == 1)
        return send(p, 0, v, n, bytes);
    for (unsigned i = 0; i < n; i++)
        queues[i] = (uint8_t)((uint64_t)flow_hash(&v[i]) * queues_n >> 32);
    for (unsigned q = 0; q < queues_n; q++) {
        unsigned share_n = 0;
        for (unsigned i = 0; i < n; i++)
            if (queues[i] == q)
                share[share_n++] = v[i];
        if (share_n)
            delivered += send(p, q, share, share_n, bytes);
    }
    return delivered;
}
