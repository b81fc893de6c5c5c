/* ra.h: router advertisements (RFC 4861) with the prefix for SLAAC, the MTU, and name servers and
 * search domain (RFC 8106). The kernel adds and checks the checksums. */
#ifndef KAR_GUEST_CORE_RA_H
#define KAR_GUEST_CORE_RA_H

#include "guest/core/table.h"

/* Appends an advertisement. `withdraws`: the last one, which ends all lifetimes. */
void ra_write(const struct segment *s, bool withdraws, struct buf *ret);
/* The solicitation is untrusted. true: an advertisement is to be sent to `from`. One from the
 * unspecified address brings the next multicast forward instead. */
bool ra_solicited(const struct table *t, struct segment *s, const struct ip *from, int hop_limit,
    const uint8_t *p, size_t n, time_ms now);
/* The multicast that was due at s->advertise_at was sent, or has failed: sets the next time. */
void ra_schedule(struct segment *s, bool sent, uint32_t random, time_ms now);

#endif
