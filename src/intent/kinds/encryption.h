/* encryption.h: what follows from an overlay's field `encrypt` (docs/adr/0047). Pure.
 *
 * The tunnel of an encrypted overlay runs over the node's WireGuard interface, between IPv6
 * link-local addresses. Linux ties such a tunnel to that interface in both directions. */
#ifndef KAR_INTENT_KINDS_ENCRYPTION_H
#define KAR_INTENT_KINDS_ENCRYPTION_H

#include "intent/intent.h"

#define WIREGUARD_LINK "kar-wg"

enum {
    WIREGUARD_PORT = 8749,
    WIREGUARD_KEEPALIVE_S = 25, /* across NAT; Linux forgets an unanswered UDP flow after 30 s */
    WIREGUARD_PREFIX_LEN = 80,  /* fe80::86:0:0:0/80 has the addresses of all nodes */
    /* What an encrypted tunnel adds to a clear one: the inner IPv6 header, the outer UDP header,
     * and WireGuard's header and tag. */
    ENCRYPTION_OVERHEAD = 40 + 8 + 32,
};

/* false for NULL and for other kinds. */
bool overlay_is_encrypted(const struct object *o);
/* The field that cannot be combined with `encrypt`; NULL if there is none. */
const char *encryption_obstacle(const struct object *overlay);

/* The node's address on its WireGuard interface. Family 0: there is no such node. */
struct ip wireguard_address(const struct intent *in, const char *node);
bool ip_is_wireguard_address(const struct ip *ip);

#endif
