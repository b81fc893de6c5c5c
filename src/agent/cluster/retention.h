/* retention.h: how much history the cluster keeps, by age and by size (docs/adr/0077). */
#ifndef KAR_AGENT_CLUSTER_RETENTION_H
#define KAR_AGENT_CLUSTER_RETENTION_H

#include "agent/state.h"

enum {
    DAY_MS = 86400000,
    /* No node agrees to compact a younger change, whatever the size of the history. */
    RETENTION_AGE_MIN_MS = 300000,
};

struct retention {
    int64_t days;   /* history_days */
    uint64_t bytes; /* history_mib */
};
struct retention retention_of(const struct agent *a);

/* The time of the newest compacted change; 0: nothing is compacted. */
time_ms retention_compacted_until(const struct agent *a);
/* Whether the size limit has made the history shorter than history_days. */
bool retention_is_shortened(const struct agent *a);
/* Says how far back the history reaches and why, with a fix. Something has been compacted. */
void retention_explain(const struct agent *a, struct err *ret);
/* `compacted` of history.list and of the status. NULL: nothing is compacted. */
struct value *retention_value(const struct agent *a);

#endif
