/* guest_probe.c: see guest_probe.h. Puts the Ethernet and IPv6 headers around probe.h's packets. */
#include "agent/probe/guest_probe.h"

#include <string.h>

#include "agent/probe/probe.h"

enum { ETHERNET_BYTES = 14, IPV6_BYTES = 40, ICMPV6 = 58, ND_HOP_LIMIT = 255 };

static const uint8_t TYPE_ARP[] = {0x08, 0x06}, TYPE_IPV6[] = {0x86, 0xdd};

void icmpv6_seal(uint8_t *ip, size_t n)
{
    uint32_t sum = ICMPV6 + (uint32_t)n;
    for (size_t i = 8; i < IPV6_BYTES + n; i += 2)
        sum += (uint32_t)ip[i] << 8 | ip[i + 1];
    while (sum >> 16)
        sum = (sum & 0xffff) + (sum >> 16);
    ip[IPV6_BYTES + 2] = (uint8_t)(~sum >> 8);
    ip[IPV6_BYTES + 3] = (uint8_t)~sum;
}

/* The source is link-local and not ::, which a guest would take for a rival of its address. */
static size_t solicitation(const struct mac *from, const struct ip *target, uint8_t *ip)
{
    const uint8_t *m = from->b, *t = target->b;
    const uint8_t source[16] = {
        0xfe, 0x80, [8] = m[0] ^ 2, m[1], m[2], 0xff, 0xfe, m[3], m[4], m[5]};
    const uint8_t group[16] = {0xff, 2, [11] = 1, 0xff, t[13], t[14], t[15]};
    size_t n = probe_request(from, &(struct ip){0}, target, ip + IPV6_BYTES);
    memcpy(ip, (uint8_t[]){0x60, 0, 0, 0, 0, (uint8_t)n, ICMPV6, ND_HOP_LIMIT}, 8);
    memcpy(ip + 8, source, sizeof(source));
    memcpy(ip + 24, group, sizeof(group));
    icmpv6_seal(ip, n);
    return IPV6_BYTES + n;
}

void guest_request(const struct mac *from, const struct ip *target, struct guest_frame *ret)
{
    const uint8_t *t = target->b;
    uint8_t *p = ret->bytes, *payload = p + ETHERNET_BYTES;
    memcpy(p + 6, from->b, sizeof(from->b));
    if (target->family == 4) {
        memset(p, 0xff, 6);
        memcpy(p + 12, TYPE_ARP, 2);
        ret->n = ETHERNET_BYTES + probe_request(from, &(struct ip){0}, target, payload);
    } else {
        memcpy(p, (uint8_t[]){0x33, 0x33, 0xff, t[13], t[14], t[15]}, 6);
        memcpy(p + 12, TYPE_IPV6, 2);
        ret->n = ETHERNET_BYTES + solicitation(from, target, payload);
    }
}

bool guest_reply(const struct guest_frame *f, struct ip *ret_ip, struct mac *ret_mac)
{
    const uint8_t *payload = f->bytes + ETHERNET_BYTES;
    if (f->n < ETHERNET_BYTES)
        return false;
    size_t n = f->n - ETHERNET_BYTES;
    memcpy(ret_mac->b, f->bytes + 6, sizeof(ret_mac->b));
    if (!mac_is_unicast(ret_mac))
        return false;
    if (memcmp(f->bytes + 12, TYPE_ARP, 2) == 0)
        return probe_reply(4, payload, n, ret_ip);
    return memcmp(f->bytes + 12, TYPE_IPV6, 2) == 0 && n > IPV6_BYTES && payload[6] == ICMPV6 &&
           probe_reply(6, payload + IPV6_BYTES, n - IPV6_BYTES, ret_ip);
}
