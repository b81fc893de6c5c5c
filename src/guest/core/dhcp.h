/* dhcp.h: a DHCPv4 server (RFC 2131) that stores nothing: a MAC address gets the address that the
 * table has for it, so every node answers alike. kard adds the leases of guests without a port to
 * the table, and learns of their requests as events (guest/core/lease_events.h). */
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
    struct mac waits;  /* without a reply: the request can be answered once this MAC address has a
                          lease; zero: it cannot */
};

/* The request is untrusted. true: `reply`, empty before, is to be sent to ret_to. */
bool dhcp_answer(struct table *t, struct segment *s, const uint8_t *p, size_t n, time_ms now,
    struct buf *reply, struct dhcp_recipients *ret_to);

#endif
