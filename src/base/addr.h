/* addr.h: MAC, IP addresses and prefixes as values and as text. */
#ifndef KAR_BASE_ADDR_H
#define KAR_BASE_ADDR_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
    MAC_TEXT = 18,
    IP_TEXT = 46,
    PREFIX_TEXT = 50,
    IP_PORT_TEXT = 54,
    IFNAME_MAX = 15,
    IFNAME_BYTES = 16,
    IPV6_MTU_MIN =
        1280 /* RFC 8200 §5: the kernel has no IPv6 on a link with less, nor any setting of it */
};

struct mac {
    uint8_t b[6];
};

/* family 0: none. IPv4 stands in the first four bytes, the rest is zero, so memcmp compares. */
struct ip {
    uint8_t family; /* 0, 4 or 6 */
    uint8_t b[16];
};

struct prefix {
    struct ip ip; /* host bits kept: an interface address is a prefix too */
    uint8_t len;
};

/* aa:bb:cc:dd:ee:ff, aa-bb-cc-dd-ee-ff (Windows, IEEE), aabb.ccdd.eeff (Cisco) or aabbccddeeff.
 * Errors: ERR_SYNTAX */
int mac_parse(const char *text, struct mac *ret);
char *mac_format(const struct mac *m, char ret_text[MAC_TEXT]);
bool mac_is_unicast(const struct mac *m); /* not multicast, not zero */

int ip_parse(const char *text, struct ip *ret); /* Errors: ERR_SYNTAX */
/* The addresses that stand as words in a text: for (const char *p = text; ip_scan(&p, &ip);) */
bool ip_scan(const char **cursor, struct ip *ret);
char *ip_format(const struct ip *a, char ret_text[IP_TEXT]);
int ip_cmp(const struct ip *a, const struct ip *b);
unsigned ip_bits(const struct ip *a); /* 32 or 128 */
/* Whoever has an IPv6 address has its whole /64: where places or turns are shared out, an owner is
 * an IPv4 address or a /64. ip_owner_bytes: as many bytes of the struct say which. */
size_t ip_owner_bytes(const struct ip *a);
bool ip_same_owner(const struct ip *a, const struct ip *b);
bool ip_is_multicast(const struct ip *a);
bool ip_is_loopback(const struct ip *a);
bool ip_is_link_local(const struct ip *a);
bool ip_is_mapped(const struct ip *a); /* ::ffff:10.0.0.1: an IPv4 address in IPv6's clothes */

/* "10.0.0.1:8747", "[2001:db8::1]:8747"; without a port (and brackets) it is `otherwise`.
 * Errors: ERR_SYNTAX */
int ip_port_parse(const char *text, uint16_t otherwise, struct ip *ret, uint16_t *ret_port);
/* The same, with the port left out where it is `otherwise`. */
char *ip_port_format(
    const struct ip *a, uint16_t port, uint16_t otherwise, char ret_text[IP_PORT_TEXT]);

/* a.b.c.d/len, a.b.c.d/255.255.255.0 or v6/len; the length is required. */
int prefix_parse(const char *text, struct prefix *ret);
char *prefix_format(const struct prefix *p, char ret_text[PREFIX_TEXT]);
int prefix_cmp(const struct prefix *a, const struct prefix *b);
bool prefix_contains(const struct prefix *net, const struct ip *a);
bool prefix_same_subnet(const struct prefix *a, const struct prefix *b);
/* Whether it stands for the whole subnet: the first or last address of an IPv4 subnet, which no
 * host has (RFC 1122 §3.2.1.3). */
bool prefix_is_edge(const struct prefix *net, const struct ip *a);
struct prefix prefix_network(const struct prefix *p); /* host bits cleared */

/* An interface name that kar accepts: [A-Za-z][A-Za-z0-9._-]{0,14}. */
bool ifname_valid(const char *name);
/* Whether two names mean one interface: letter case and derivation (name.h) do not matter. */
bool ifname_same(const char *a, const char *b);

#endif
