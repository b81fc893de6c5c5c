/* overload.h: records and reports that this node has lost probes itself. The health checks do not
 * hold silence from that time against other nodes. */
#ifndef KAR_AGENT_HEALTH_OVERLOAD_H
#define KAR_AGENT_HEALTH_OVERLOAD_H

#include "base/err.h"
#include "base/time.h"

struct agent;
struct checks;

enum { OVERLOAD_SHOWN_MS = 60000 };

enum overload_cause {
    OVERLOAD_SOCKET,
    OVERLOAD_BUDGET,
    OVERLOAD_STALL,
    OVERLOAD_BEACONS, /* of VLANs; the others concern the keepalives of tunnels */
    OVERLOAD_CAUSES
};

struct overload {
    time_ms at, keepalives_at; /* the last one, and the last that lost keepalives; 0: none */
    enum overload_cause cause;
    uint64_t counts[OVERLOAD_CAUSES];
};

void overload_note(struct agent *a, enum overload_cause cause);
/* Whether this node may have lost a keepalive at or after `since`. */
bool overload_since(const struct agent *a, time_ms since);
/* false: there was none within OVERLOAD_SHOWN_MS. */
bool overload_reason(const struct agent *a, struct err *ret);
void overload_check(const struct agent *a, struct checks *l);
const char *overload_cause_text(enum overload_cause cause);

#endif
