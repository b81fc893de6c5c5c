/* bindings_codec.c: encodes and validates the messages of the bindings. */
#include "gossip/bindings/bindings_codec.h"

#include "base/err.h"

static size_t ip_bytes(const struct ip *ip)
{
    return ip->family == 4 ? 4 : ip->family == 6 ? 16 : 0;
}

bool binding_is_valid(const struct mac *mac, const struct ip *ip)
{
    static const uint8_t broadcast[] = {255, 255, 255, 255};
    if (!mac_is_unicast(mac) || (ip->family != 0 && ip->family != 4 && ip->family != 6))
        return false;
    if (ip->family == 4 && memcmp(ip->b, broadcast, sizeof(broadcast)) == 0)
        return false;
    return ip->family == 0 || !(hex_is_zero(ip->b, ip_bytes(ip)) || ip_is_multicast(ip) ||
                                  ip_is_loopback(ip) || ip_is_mapped(ip));
}

void delta_encode(struct buf *b, const struct bindings_delta *d)
{
    buf_add(b, d->overlay.b, ID_BYTES);
    buf_add(b, d->origin.b, ID_BYTES);
    bytes_add_u64(b, d->run);
    bytes_add_u64(b, d->base);
    bytes_add_u64(b, d->to);
    bytes_add_u64(b, d->head);
    bytes_add_u32(b, d->request);
    buf_add(b, d->entries.p, d->entries.n);
}

void delta_entry_encode(struct buf *b, const struct delta_entry *x)
{
    bytes_add_u64(b, x->version);
    bytes_add_u8(b, x->state);
    bytes_add_u32(b, x->moves);
    buf_add(b, x->mac.b, sizeof(x->mac.b));
    bytes_add_u8(b, x->ip.family);
    buf_add(b, x->ip.b, ip_bytes(&x->ip));
}

bool delta_entry_next(struct bytes *in, struct delta_entry *ret)
{
    if (in->n == 0)
        return false;
    *ret = (struct delta_entry){.version = bytes_u64(in)};
    ret->state = bytes_u8(in);
    ret->moves = bytes_u32(in);
    bytes_copy(in, ret->mac.b, sizeof(ret->mac.b));
    ret->ip.family = bytes_u8(in);
    bytes_copy(in, ret->ip.b, ip_bytes(&ret->ip));
    if (ret->state >= ADVERT_STATES || !binding_is_valid(&ret->mac, &ret->ip))
        in->bad = true;
    return !in->bad;
}

int delta_decode(const uint8_t *p, size_t n, struct bindings_delta *ret)
{
    struct bytes in = {.p = p, .n = n};
    struct delta_entry x;
    bytes_copy(&in, ret->overlay.b, ID_BYTES);
    bytes_copy(&in, ret->origin.b, ID_BYTES);
    ret->run = bytes_u64(&in);
    ret->base = bytes_u64(&in);
    ret->to = bytes_u64(&in);
    ret->head = bytes_u64(&in);
    ret->request = bytes_u32(&in);
    ret->entries = in;
    if (in.bad || n > DELTA_BYTES_MAX || ret->run == 0 || ret->to == 0 || ret->base > ret->to ||
        ret->to > ret->head || (ret->request == 0 && ret->base == 0))
        return -ERR_SYNTAX;
    for (uint64_t last = ret->base; delta_entry_next(&in, &x); last = x.version)
        if (x.version <= last || x.version > ret->to)
            return -ERR_SYNTAX;
    return bytes_end(&in) ? 0 : -ERR_SYNTAX;
}

void delta_pull_encode(struct buf *b, const struct delta_pull *x)
{
    buf_add(b, x->overlay.b, ID_BYTES);
    buf_add(b, x->origin.b, ID_BYTES);
    bytes_add_u64(b, x->run);
    bytes_add_u64(b, x->after);
    bytes_add_u64(b, x->since);
    bytes_add_u32(b, x->request);
}

int delta_pull_decode(const uint8_t *p, size_t n, struct delta_pull *ret)
{
    struct bytes in = {.p = p, .n = n};
    bytes_copy(&in, ret->overlay.b, ID_BYTES);
    bytes_copy(&in, ret->origin.b, ID_BYTES);
    ret->run = bytes_u64(&in);
    ret->after = bytes_u64(&in);
    ret->since = bytes_u64(&in);
    ret->request = bytes_u32(&in);
    return bytes_end(&in) && ret->request != 0 ? 0 : -ERR_SYNTAX;
}
