/* limit.h: rates and quotas, so that no guest and no tenant takes the service from others. */
#ifndef KAR_GUEST_CORE_LIMIT_H
#define KAR_GUEST_CORE_LIMIT_H

#include "guest/core/table.h"

enum {
    LIMIT_DHCP_PER_S = 5,
    LIMIT_DHCP_BURST = 20,
    LIMIT_RA_PER_S = 2,
    LIMIT_RA_BURST = 10,
    LIMIT_DNS_PER_S = 200,
    LIMIT_DNS_BURST = 400,
    LIMIT_STRANGERS = 8, /* all sources of a segment that are no port's count as so many ports */
};

/* The sender of a request: a port, or else one of the segment's slots for strangers. A guest's
 * temporary IPv6 addresses and shared addresses are strangers. Valid until the table changes. */
struct client {
    struct segment *segment;
    struct port *port;
    uint8_t slot;
};

/* false: no guest of the segment has such an address, so an answer would go elsewhere. */
bool client_by_address(
    const struct table *t, struct segment *s, const struct ip *from, struct client *ret);
/* Counts one request. false: it exceeds the rate, and was counted as limited. */
bool client_admit(const struct client *c, enum guest_protocol protocol, time_ms now);

/* Things that a client holds for a while. A tenant may always have `reserved`, and more while the
 * total is below `all`. One guest can fill all slots for strangers, so those of a tenant have a
 * limit together. */
struct quota_limits {
    unsigned client, tenant, reserved, all, strangers;
};
extern const struct quota_limits QUOTA_RELAYS, QUOTA_CONNECTIONS;

struct quota {
    struct map held; /* ticket, or its first one or two members → unsigned */
    unsigned all;
};

struct quota_ticket { /* outlives changes of the table */
    object_id tenant;
    bool is_stranger;
    object_id client;
    uint8_t slot;
};

/* false: a limit is reached. */
bool quota_take(struct quota *q, const struct quota_limits *limits, const struct client *c,
    struct quota_ticket *ret);
void quota_release(struct quota *q, const struct quota_ticket *ticket);
void quota_done(struct quota *q);

#endif
