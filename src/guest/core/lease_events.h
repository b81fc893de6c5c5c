/* lease_events.h: what kard has yet to learn of the guests without a port. Only the latest event of
 * each guest is kept, so renewals wait for a stopped kard without piling up. */
#ifndef KAR_GUEST_CORE_LEASE_EVENTS_H
#define KAR_GUEST_CORE_LEASE_EVENTS_H

#include "guest/core/table.h"

enum {
    LEASE_EVENTS_MAX = 65536,
    LEASE_WISHES_MAX = 1024, /* beyond so many events, guests without a lease have to ask again */
};

void lease_events_add(struct table *t, const struct guest_lease_event *x);
/* The message `leases` (guest/config.h) with the oldest events; the caller's. */
struct value *lease_events_message(const struct table *t);
/* Forgets the events of that message. */
void lease_events_sent(struct table *t, const struct value *message);

#endif
