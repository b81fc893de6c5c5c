/* element.h: the elements of the sets of parts (part.h): from typed values to rows, which have the
 * kernel's bytes, and back. Pure. */
#ifndef KAR_NETCFG_NFTABLES_ELEMENT_H
#define KAR_NETCFG_NFTABLES_ELEMENT_H

#include <string.h>

#include "base/buf.h"
#include "netcfg/state/netstate.h"

enum nft_field {
    NFT_NONE,
    NFT_IFNAME,
    NFT_IPV4,
    NFT_IPV6,
    NFT_MAC,
    NFT_PORT,
    NFT_PROTO,
    NFT_NFPROTO,
    NFT_MARK,     /* any number of 32 bits */
    NFT_PRIORITY, /* the same, for rules that keep it in the packet's priority */
    NFT_ZONE,
    NFT_RAW48,  /* a MAC address that is matched as @th,N,48 */
    NFT_RAW64,  /* the first half of an IPv6 address, matched as @th,N,64 */
    NFT_RAW128, /* an IPv6 address that is matched as @th,N,128 */
};

enum { ELEMENT_KEY_FIELDS = 5, ELEMENT_DATA_FIELDS = 2 };

/* The value of one field, or a range of values. */
struct datum {
    union {
        char text[IFNAME_BYTES];
        struct ip ip;
        struct mac mac;
        uint32_t number;
    };
    union {
        struct ip last_ip;
        uint32_t last_number;
    };
};

struct datum datum_name(const char *name);
struct datum datum_ip(const struct ip *ip);
struct datum datum_prefix(const struct prefix *p);
struct datum datum_ip_range(const struct ip *first, const struct ip *last);
struct datum datum_mac(const struct mac *mac);
struct datum datum_number(uint32_t n);
struct datum datum_range(uint32_t first, uint32_t last);

struct element {
    unsigned part, set;
    const char *link; /* the interface in whose incremental scope it is; need not exist */
    const object_id *owner;
    struct datum key[ELEMENT_KEY_FIELDS], data[ELEMENT_DATA_FIELDS];
    uint32_t limit;     /* NFT_LIMITS: packets per second or minute, and the burst */
    uint32_t timeout_s; /* NFT_TIMEOUTS; 0: none */
};

struct netelement element_row(const struct element *e);
void element_add(struct netstate *s, const struct element *e);
/* Field number i of a row's key, and of its data. */
struct datum element_field(const struct netelement *e, size_t i);
struct datum element_data(const struct netelement *e, size_t i);

/* The bytes that the fields take in the kernel. */
size_t element_key_bytes(const struct netelement *e);
size_t element_data_bytes(const struct netelement *e);
/* Whether element_row can give this row. Rows from the kernel and the journal are checked so. */
bool element_is_valid(const struct netelement *e);

/* nft(8) has no escapes in strings, and * is a wildcard, but Linux allows almost any byte in an
 * interface name. */
bool nft_name_is_plain(const char *name);
/* Whether a script can have the element. */
bool element_is_plain(const struct netelement *e);
/* `"vm1" . 10.0.0.0-10.0.0.255`, and ` : DATA` if it has data; for a script, or for people. */
void element_format_key(const struct netelement *e, bool script, struct buf *ret);
void element_format_data(const struct netelement *e, bool script, struct buf *ret);
/* The declaration of the types of its set: "type ifname . ipv4_addr : mark". */
struct nft_set;
void element_format_type(const struct nft_set *set, struct buf *ret);

/* The `link` of elements that serve the whole host, or all of its exits. No interface has such a
 * name, so a scope has them only if it changes them. */
#define ELEMENTS_OF_HOST "the host"
#define ELEMENTS_OF_EXITS "-exits"
static inline bool element_is_host_wide(const struct netelement *e)
{
    return strcmp(e->link, ELEMENTS_OF_HOST) == 0 || strcmp(e->link, ELEMENTS_OF_EXITS) == 0;
}

#endif
