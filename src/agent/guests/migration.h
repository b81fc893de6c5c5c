/* migration.h: a guest's connections to load balancers follow it to its next node, which has to
 * translate them from then on (tenant/transfer.h). */
#ifndef KAR_AGENT_GUESTS_MIGRATION_H
#define KAR_AGENT_GUESTS_MIGRATION_H

#include "agent/guests/presence.h"
#include "agent/tenant/transfer.h"
#include "agent/tenant/transfer_source.h"

struct migration { /* of a port that spans nodes; starts as {0} */
    enum presence presence;
    /* to this node */
    node_id from; /* the last other node that ran the guest */
    struct transfer *transfer;
    bool has_replaced;
    time_ms until, ask_at;
    /* from this node */
    struct transfer_source source;
    time_ms releases_at; /* 0: the guest has not just left */
};

/* The guest's presence on this node has changed. */
void migration_note(
    struct agent *a, struct migration *m, const struct object *port, enum presence p);
/* Another guest, which may be a target of this one, is about to run on this node. */
void migration_note_other_arrival(struct agent *a, struct migration *m, const struct object *port);
/* Returns when to call it again, unless transfer_is_due before. */
time_ms migration_work(struct agent *a, struct migration *m, const struct object *port);
/* The result of connections.fetch. Errors: ERR_STALE, ERR_KERNEL. */
int migration_answer(struct agent *a, struct migration *m, const struct object *port,
    const node_id *to, const struct value *params, struct value **ret, struct err *e);
void migration_done(struct migration *m);

#endif
