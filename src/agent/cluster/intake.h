/* intake.h: changes and slots from other nodes that are being written to the store.
 *
 * changes/commit.c writes them; the ledger reads them to vote in the same sync. */
#ifndef KAR_AGENT_CLUSTER_INTAKE_H
#define KAR_AGENT_CLUSTER_INTAKE_H

#include <stdbool.h>
#include <stddef.h>

/* Changes and slots that came together, in their order: one batch, one commit. */
struct intake {
    struct agent *agent;
    struct intake *next; /* of those under way */
    struct intake_item {
        struct change *change; /* one of the two */
        struct slot *slot;
    } * v;
    size_t n, cap;
};

/* Whether the batch has a change of the stream that this node's next change would continue. */
bool intake_extends_own_stream(const struct intake *t);

#endif
