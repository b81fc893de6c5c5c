/* probe.c: see probe.h. */
#include "agent/probe/probe.h"

#include <string.h>

enum { ARP_BYTES = 28, ARP_REQUEST = 1, ARP_REPLY = 2 };
enum { ND_BYTES = 24, ND_SOLICITATION = 135, ND_ADVERTISEMENT = 136, ND_SOLICITED = 0x40 };

/* Ethernet, IPv4, their address lengths, and the high byte of the operation. */
static const uint8_t ARP_HEAD[] = {0, 1, 8, 0, 6, 4, 0};

size_t probe_request(const struct mac *mac, const struct ip *source, const struct ip *target,
    uint8_t ret[PROBE_BYTES_MAX])
{
    memset(ret, 0, PROBE_BYTES_MAX);
    if (target->family == 4) {
        memcpy(ret, ARP_HEAD, sizeof(ARP_HEAD));
        ret[7] = ARP_REQUEST;
        memcpy(ret + 8, mac->b, sizeof(mac->b));
        if (source->family == 4)
            memcpy(ret + 14, source->b, 4);
        memcpy(ret + 24, target->b, 4);
        return ARP_BYTES;
    }
    ret[0] = ND_SOLICITATION;
    memcpy(ret + 8, target->b, sizeof(target->b));
    ret[ND_BYTES] = 1;     /* option: source link-layer address */
    ret[ND_BYTES + 1] = 1; /* its length, in units of 8 bytes */
    memcpy(ret + ND_BYTES + 2, mac->b, sizeof(mac->b));
    return ND_BYTES + 8;
}

bool probe_reply(unsigned family, const uint8_t *p, size_t n, struct ip *ret_target)
{
    *ret_target = (struct ip){.family = (uint8_t)family};
    if (family == 4) {
        if (n < ARP_BYTES || memcmp(p, ARP_HEAD, sizeof(ARP_HEAD)) != 0 || p[7] != ARP_REPLY)
            return false;
        memcpy(ret_target->b, p + 14, 4);
        return true;
    }
    if (n < ND_BYTES || p[0] != ND_ADVERTISEMENT || p[1] != 0 || !(p[4] & ND_SOLICITED))
        return false;
    memcpy(ret_target->b, p + 8, sizeof(ret_target->b));
    return true;
}
