/* lldp.c: the parser and the writer of LLDP frames. Pure; allocates nothing.
 *
 * After the Ethernet header come TLVs: 7 bits of type, 9 of length, the value. The first three are
 * chassis, port and time to live, each once (IEEE 802.1AB, 8.2). */
#include "agent/probe/lldp.h"

#include <string.h>

#include "base/id.h"
#include "base/utf8.h"

enum { ETHERNET_BYTES = 14, ETHERNET_MIN_BYTES = 60, VLAN_ID_MAX = 4094 };
enum {
    TLV_END,
    TLV_CHASSIS,
    TLV_PORT,
    TLV_TTL,
    TLV_PORT_DESCRIPTION,
    TLV_SYSTEM,
    TLV_DESCRIPTION,
    TLV_ADDRESS = 8,
    TLV_ORGANIZATION = 127,
};
enum { CHASSIS_MAC = 4, PORT_MAC = 3 }; /* subtypes; the next one of each is a network address */
enum { PORT_IFNAME = 5, NO_SUBTYPE = 0 };
enum { DOT1_PORT_VLAN = 1, DOT1_VLAN_NAME = 3 };

static uint16_t be16(const uint8_t *p)
{
    return (uint16_t)(p[0] << 8 | p[1]);
}

/* Some switches count the terminating zero. */
static size_t without_zeros(const uint8_t *p, size_t n)
{
    while (n && p[n - 1] == 0)
        n--;
    return n;
}

static void text_read(const uint8_t *p, size_t n, char ret[LLDP_TEXT])
{
    const char *s = (const char *)p;
    size_t out = 0;
    n = without_zeros(p, n < LLDP_TEXT ? n : LLDP_TEXT - 1);
    for (size_t i = 0; i < n;) {
        size_t bytes = utf8_char_bytes(s + i, n - i);
        if (bytes && utf8_printable(s + i, bytes) && !utf8_is_unseen(utf8_decode(s + i, bytes))) {
            memcpy(ret + out, s + i, bytes);
            out += bytes;
        } else {
            ret[out++] = s[i] == '\n' || s[i] == '\r' || s[i] == '\t' ? ' ' : '?';
        }
        i += bytes ? bytes : 1;
    }
    ret[out] = '\0';
}

/* IANA's address family, then the address. */
static bool address_read(const uint8_t *p, size_t n, struct ip *ret)
{
    if (!(n == 5 && p[0] == 1) && !(n == 17 && p[0] == 2))
        return false;
    *ret = (struct ip){.family = n == 5 ? 4 : 6};
    memcpy(ret->b, p + 1, n - 1);
    return true;
}

/* A subtype, then the identifier; one that is no text is given in hexadecimal. */
static bool id_read(const uint8_t *p, size_t n, unsigned subtype_mac, char ret[LLDP_TEXT])
{
    struct mac mac;
    struct ip ip;
    if (n < 2 || n > LLDP_TEXT)
        return false;
    const uint8_t *id = p + 1;
    size_t id_n = n - 1, text_n = without_zeros(id, id_n);
    if (p[0] == subtype_mac && id_n == sizeof(mac.b)) {
        memcpy(mac.b, id, sizeof(mac.b));
        mac_format(&mac, ret);
    } else if (p[0] == subtype_mac + 1 && address_read(id, id_n, &ip)) {
        ip_format(&ip, ret);
    } else if (text_n && utf8_printable((const char *)id, text_n)) {
        text_read(id, text_n, ret);
    } else {
        hex_encode(id, id_n < LLDP_TEXT / 2 ? id_n : LLDP_TEXT / 2 - 1, ret);
    }
    return true;
}

/* IEEE 802.1Q, annex D. */
static void vlan_read(const uint8_t *p, size_t n, struct lldp *ret)
{
    static const uint8_t dot1[] = {0x00, 0x80, 0xc2};
    uint16_t id = n >= 6 && memcmp(p, dot1, sizeof(dot1)) == 0 ? be16(p + 4) : 0;
    if (id == 0 || id > VLAN_ID_MAX)
        return;
    if (p[3] == DOT1_PORT_VLAN)
        ret->vlan = id;
    else if (p[3] == DOT1_VLAN_NAME && ret->vlans_n < LLDP_VLANS_MAX)
        ret->vlans[ret->vlans_n++] = id;
}

/* An optional TLV that is unknown or malformed is skipped. */
static bool tlv_read(unsigned type, const uint8_t *p, size_t n, struct lldp *ret)
{
    switch (type) {
    case TLV_CHASSIS:
        return id_read(p, n, CHASSIS_MAC, ret->chassis);
    case TLV_PORT:
        return id_read(p, n, PORT_MAC, ret->port);
    case TLV_TTL:
        ret->ttl_s = n >= 2 ? be16(p) : 0;
        return n >= 2;
    case TLV_PORT_DESCRIPTION:
        text_read(p, n, ret->port_description);
        break;
    case TLV_SYSTEM:
        text_read(p, n, ret->system);
        break;
    case TLV_DESCRIPTION:
        text_read(p, n, ret->description);
        break;
    case TLV_ADDRESS:
        if (n && p[0] < n && !ret->address.family)
            address_read(p + 1, p[0], &ret->address);
        break;
    case TLV_ORGANIZATION:
        vlan_read(p, n, ret);
        break;
    default:
        break;
    }
    return true;
}

bool lldp_parse(const uint8_t *frame, size_t n, struct lldp *ret)
{
    /* No bridge forwards this group, so the sender is at the other end of the cable. */
    static const uint8_t nearest_bridge[] = LLDP_GROUP;
    unsigned count = 0;
    if (n < ETHERNET_BYTES || memcmp(frame, nearest_bridge, sizeof(nearest_bridge)) != 0 ||
        be16(frame + 12) != LLDP_ETHERTYPE)
        return false;
    memset(ret, 0, sizeof(*ret));
    for (size_t at = ETHERNET_BYTES; n - at >= 2 && frame[at] >> 1 != TLV_END;) {
        unsigned type = frame[at] >> 1;
        size_t length = be16(frame + at) & 0x1ff;
        bool in_order = ++count <= TLV_TTL ? type == count : type > TLV_TTL;
        at += 2;
        if (!in_order || length > n - at || !tlv_read(type, frame + at, length, ret))
            return false;
        at += length;
    }
    return count >= TLV_TTL;
}

/* Returns the end of the TLV. */
static uint8_t *tlv_write(uint8_t *p, unsigned type, uint8_t subtype, const void *value, size_t n)
{
    size_t length = n + (subtype != NO_SUBTYPE);
    *p++ = (uint8_t)(type << 1 | length >> 8);
    *p++ = (uint8_t)length;
    if (subtype != NO_SUBTYPE)
        *p++ = subtype;
    memcpy(p, value, n);
    return p + n;
}

static uint8_t *text_write(uint8_t *p, unsigned type, uint8_t subtype, const char *text)
{
    return tlv_write(p, type, subtype, text, strnlen(text, LLDP_TEXT - 1));
}

size_t lldp_write(const struct lldp_announcement *x, uint8_t ret[LLDP_FRAME_BYTES])
{
    static const uint8_t nearest_bridge[] = LLDP_GROUP;
    const uint8_t ttl[] = {(uint8_t)(x->ttl_s >> 8), (uint8_t)x->ttl_s};
    uint8_t *p = ret + ETHERNET_BYTES;
    memset(ret, 0, LLDP_FRAME_BYTES); /* the End TLV and the padding */
    memcpy(ret, nearest_bridge, sizeof(nearest_bridge));
    memcpy(ret + 6, x->source.b, sizeof(x->source.b));
    ret[12] = LLDP_ETHERTYPE >> 8;
    ret[13] = LLDP_ETHERTYPE & 0xff;
    p = tlv_write(p, TLV_CHASSIS, CHASSIS_MAC, x->chassis.b, sizeof(x->chassis.b));
    p = text_write(p, TLV_PORT, PORT_IFNAME, x->port);
    p = tlv_write(p, TLV_TTL, NO_SUBTYPE, ttl, sizeof(ttl));
    if (x->ttl_s) { /* a shutdown frame has only the mandatory TLVs (9.1.2.2) */
        p = text_write(p, TLV_PORT_DESCRIPTION, NO_SUBTYPE, x->port);
        p = text_write(p, TLV_SYSTEM, NO_SUBTYPE, x->system);
        p = text_write(p, TLV_DESCRIPTION, NO_SUBTYPE, "kar network agent");
    }
    size_t n = (size_t)(p - ret) + 2;
    return n < ETHERNET_MIN_BYTES ? ETHERNET_MIN_BYTES : n;
}
