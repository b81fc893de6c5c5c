/* probe.h: ARP and neighbour discovery on behalf of the agent, and the host's routing decision.
 *
 * An interface like echo.h: probe_linux.c implements it with sockets, a test with a table. The
 * functions below encode and decode the packets, and are pure. */
#ifndef KAR_AGENT_PROBE_PROBE_H
#define KAR_AGENT_PROBE_PROBE_H

#include "base/addr.h"

enum { PROBE_BYTES_MAX = 32 };

struct probe_route { /* the result of `ip route get` */
    char link[IFNAME_BYTES];
    struct ip via;    /* family 0: the destination is on the link */
    struct ip source; /* family 0: none */
};

struct probe_wire {
    void *ctx;
    /* false: no unicast route leads there. Sends no packet. `from` may be NULL. */
    bool (*route)(void *ctx, const struct ip *from, const struct ip *to, struct probe_route *ret);
    /* Sends one request. false: the link does not use ARP or neighbour discovery. */
    bool (*solicit)(void *ctx, const char *link, const struct ip *source, const struct ip *target);
    /* The next reply, without waiting. false: there is none. */
    bool (*receive)(void *ctx, char ret_link[IFNAME_BYTES], struct ip *ret_target);
    /* Stops receiving and discards unread replies, until the next request. */
    void (*close)(void *ctx);
};

/* An ARP request (RFC 826) or a neighbour solicitation (RFC 4861), by the target's family. The
 * kernel adds the ICMPv6 checksum. Returns the length. */
size_t probe_request(const struct mac *mac, const struct ip *source, const struct ip *target,
    uint8_t ret[PROBE_BYTES_MAX]);
/* The address that an ARP reply (family 4) or a solicited neighbour advertisement (family 6)
 * answers for. The packet is untrusted. false: it is neither. */
bool probe_reply(unsigned family, const uint8_t *p, size_t n, struct ip *ret_target);

#endif
