/* evaluate.h: runs a foreign chain on a packet of which only parts are known. Pure, and private to
 * foreign/. Where a rule may or may not match, both ways are followed. */
#ifndef KAR_NETCFG_FOREIGN_EVALUATE_H
#define KAR_NETCFG_FOREIGN_EVALUATE_H

#include "netcfg/foreign/crossing.h"

enum { /* offsets in their headers */
    SENDER_AT = 6,
    ETHERTYPE_AT = 12,
    FRAGMENT_AT = 6,
    PROTOCOL_AT = 9,
    SRC4_AT = 12,
    DST4_AT = 16,
    NEXT_HEADER_AT = 6,
    HOP_LIMIT_AT = 7,
    SRC6_AT = 8,
    DST6_AT = 24,
    SPORT_AT = 0,
    DPORT_AT = 2,
    TCP_FLAGS_AT = 13,
};

struct bits { /* a value, of which the bits in `known` are certain */
    uint8_t value[2 * FOREIGN_VALUE_BYTES], known[2 * FOREIGN_VALUE_BYTES];
};

struct packet_view { /* the packet as one chain sees it */
    const struct crossing *crossing;
    const char *in, *out;        /* "": none; NULL: not known */
    struct bits headers[3];      /* by NFT_PAYLOAD_…_HEADER */
    unsigned src_type, dst_type; /* RTN_…; 0: not known */
    enum tracked_state state;
    enum truth is_untracked; /* by a foreign rule */
    enum truth has_zone;     /* the same; if certainly, it is `zone` */
    uint16_t zone;
    uint32_t mark, mark_known;
    bool is_forwarded, reads_state;
};

static inline enum truth truth_of(bool b)
{
    return b ? TRUTH_YES : TRUTH_NO;
}
static inline enum truth truth_and(enum truth a, enum truth b)
{
    return a < b ? a : b;
}
static inline enum truth truth_or(enum truth a, enum truth b)
{
    return a > b ? a : b;
}
static inline enum truth truth_unless(bool inverts, enum truth t)
{
    return inverts ? TRUTH_YES - t : t;
}

void bits_put(struct bits *b, size_t at, const void *value, size_t n);
/* Whether the bits of `mask` (NULL: all) have this value. */
enum truth bits_equal(
    const struct bits *b, size_t at, const void *value, const void *mask, size_t n);
/* Compares as memcmp does. n is at most FOREIGN_VALUE_BYTES. */
enum truth bits_within(
    const struct bits *b, size_t at, const void *first, const void *last, size_t n);
/* The bit of `ct state`; 0: not known. */
uint32_t view_state_bit(struct packet_view *p);

/* Whether the chain drops the packet. Unless it does not, sets `chain` and `rule` of ret. */
enum truth hook_drops(const struct foreign_hook *h, struct packet_view *p, struct objection *ret);

#endif
