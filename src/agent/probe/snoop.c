/* snoop.c: see snoop.h. */
#include "agent/probe/snoop.h"

#include <string.h>

#include "base/id.h"

enum { ETHERNET_BYTES = 14, SOURCE_AT = 6, TYPE_AT = 12 };
enum { ARP_BYTES = 28, ARP_REQUEST = 1, ARP_REPLY = 2 };
enum { IPV6_BYTES = 40, ICMPV6 = 58, ND_HOP_LIMIT = 255, ND_BYTES = 24, OPTION_BYTES = 8 };
enum { ROUTER_ADVERTISEMENT = 134, SOLICITATION = 135, ADVERTISEMENT = 136, TARGET_MAC = 2 };
enum { FLAG_ROUTER = 0x80, FLAG_SOLICITED = 0x40, FLAG_OVERRIDE = 0x20 };

static const uint8_t TYPE_ARP[] = {0x08, 0x06}, TYPE_IPV6[] = {0x86, 0xdd};
/* Ethernet, IPv4, their address lengths, and the high byte of the operation. */
static const uint8_t ARP_HEAD[] = {0, 1, 8, 0, 6, 4, 0};

static bool read_arp(const uint8_t *p, size_t n, struct snooped *ret)
{
    if (n < ARP_BYTES || memcmp(p, ARP_HEAD, sizeof(ARP_HEAD)) != 0 ||
        (p[7] != ARP_REQUEST && p[7] != ARP_REPLY) ||
        memcmp(p + 8, ret->mac.b, sizeof(ret->mac.b)) != 0)
        return false;
    ret->ip.family = 4;
    memcpy(ret->ip.b, p + 14, 4);
    ret->gratuitous = memcmp(p + 14, p + 24, 4) == 0;
    return p[14] != 0 && p[14] < 240;
}

/* An advertisement with a MAC address and without the override flag is for an anycast or proxied
 * address (RFC 4861 §7.2.4), which may be in several places. */
static bool read_advertisement(const uint8_t *nd, size_t n, struct snooped *ret)
{
    const uint8_t *option = nd + ND_BYTES;
    if (n < ND_BYTES)
        return false;
    if (n >= ND_BYTES + OPTION_BYTES && option[0] == TARGET_MAC &&
        (!(nd[4] & FLAG_OVERRIDE) || memcmp(option + 2, ret->mac.b, sizeof(ret->mac.b)) != 0))
        return false;
    ret->type = nd[4] & FLAG_ROUTER ? SNOOP_ROUTER : SNOOP_HOST;
    ret->gratuitous = !(nd[4] & FLAG_SOLICITED);
    memcpy(ret->ip.b, nd + 8, sizeof(ret->ip.b));
    return true;
}

static bool read_nd(const uint8_t *p, size_t n, struct snooped *ret)
{
    const uint8_t *nd = p + IPV6_BYTES;
    if (n < IPV6_BYTES + 2 || p[6] != ICMPV6 || p[7] != ND_HOP_LIMIT || nd[1] != 0)
        return false;
    ret->ip.family = 6;
    if (nd[0] == ADVERTISEMENT)
        return read_advertisement(nd, n - IPV6_BYTES, ret);
    if (nd[0] == SOLICITATION && n >= IPV6_BYTES + ND_BYTES &&
        hex_is_zero(p + 8, sizeof(ret->ip.b))) {
        ret->type = SNOOP_TENTATIVE;
        memcpy(ret->ip.b, nd + 8, sizeof(ret->ip.b));
        return true;
    }
    memcpy(ret->ip.b, p + 8, sizeof(ret->ip.b));
    ret->type = nd[0] == ROUTER_ADVERTISEMENT ? SNOOP_ROUTER : SNOOP_SOLICITING;
    return nd[0] == ROUTER_ADVERTISEMENT || (nd[0] == SOLICITATION && p[24] == 0xff);
}

bool snoop_read(const struct guest_frame *f, struct snooped *ret)
{
    const uint8_t *type = f->bytes + TYPE_AT, *payload = f->bytes + ETHERNET_BYTES;
    *ret = (struct snooped){.type = SNOOP_HOST};
    if (f->n < ETHERNET_BYTES)
        return false;
    size_t n = f->n - ETHERNET_BYTES;
    memcpy(ret->mac.b, f->bytes + SOURCE_AT, sizeof(ret->mac.b));
    bool read = memcmp(type, TYPE_ARP, 2) == 0
                    ? read_arp(payload, n, ret)
                    : memcmp(type, TYPE_IPV6, 2) == 0 && read_nd(payload, n, ret);
    return read && mac_is_unicast(&ret->mac) && !hex_is_zero(ret->ip.b, sizeof(ret->ip.b)) &&
           !ip_is_multicast(&ret->ip) && !ip_is_loopback(&ret->ip) && !ip_is_mapped(&ret->ip);
}

static size_t write_arp(const struct snooped *s, uint8_t *p)
{
    memcpy(p, ARP_HEAD, sizeof(ARP_HEAD));
    p[7] = ARP_REQUEST;
    memcpy(p + 8, s->mac.b, sizeof(s->mac.b));
    memcpy(p + 14, s->ip.b, 4);
    memcpy(p + 24, s->ip.b, 4);
    return ARP_BYTES;
}

static size_t write_nd(const struct snooped *s, uint8_t *p)
{
    static const uint8_t head[] = {0x60, 0, 0, 0, 0, ND_BYTES + OPTION_BYTES, ICMPV6, ND_HOP_LIMIT};
    static const uint8_t all_nodes[16] = {0xff, 2, [15] = 1};
    uint8_t *nd = p + IPV6_BYTES;
    memcpy(p, head, sizeof(head));
    memcpy(p + 8, s->ip.b, sizeof(s->ip.b));
    memcpy(p + 24, all_nodes, sizeof(all_nodes));
    nd[0] = ADVERTISEMENT;
    nd[4] = s->type == SNOOP_ROUTER ? FLAG_ROUTER | FLAG_OVERRIDE : FLAG_OVERRIDE;
    memcpy(nd + 8, s->ip.b, sizeof(s->ip.b));
    nd[ND_BYTES] = TARGET_MAC;
    nd[ND_BYTES + 1] = 1;
    memcpy(nd + ND_BYTES + 2, s->mac.b, sizeof(s->mac.b));
    icmpv6_seal(p, ND_BYTES + OPTION_BYTES);
    return IPV6_BYTES + ND_BYTES + OPTION_BYTES;
}

void snoop_announcement(const struct snooped *s, struct guest_frame *ret)
{
    static const uint8_t all_nodes[] = {0x33, 0x33, 0, 0, 0, 1};
    uint8_t *p = memset(ret->bytes, 0, sizeof(ret->bytes));
    bool v4 = s->ip.family == 4;
    if (v4)
        memset(p, 0xff, sizeof(all_nodes));
    else
        memcpy(p, all_nodes, sizeof(all_nodes));
    memcpy(p + SOURCE_AT, s->mac.b, sizeof(s->mac.b));
    memcpy(p + TYPE_AT, v4 ? TYPE_ARP : TYPE_IPV6, 2);
    ret->n = ETHERNET_BYTES + (v4 ? write_arp : write_nd)(s, p + ETHERNET_BYTES);
}
