/* dhcp.h: a DHCPv4 server without leases (RFC 2131): a port's MAC address always gets the port's
 * address, so every node answers alike and nothing has to be stored. */
#ifndef KAR_GUEST_CORE_DHCP_H
#define KAR_GUEST_CORE_DHCP_H

#include "guest/core/table.h"

enum {
    DHCP_LEASE_S = 86400,
    DHCP_RENEW_S = 3600,  /* early, so that changes arrive and most of the lease is always left */
    DHCP_REBIND_S = 3660, /* the broadcast finds a gateway that has another address by now */
    DHCP_REPLY_MAX = 548, /* unless the client accepts more (RFC 2131, 2) */
};

struct dhcp_recipients {
    bool broadcast;
    struct ip unicast; /* family 0: none */
};

/* The request is untrusted. true: `reply`, empty before, is to be sent to ret_to. */
bool dhcp_answer(const struct table *t, struct segment *s, const uint8_t *p, size_t n, time_ms now,
    struct buf *reply, struct dhcp_recipients *ret_to);

#endif
