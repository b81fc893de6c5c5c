/* job.h: changes in progress, from the request to the reply.
 *
 *   QUEUED ──► CHECKING ──► COMMITTING ──► CONVERGING ──► reply
 *
 * A rejection, a dry run or a failed write ends a job early. Another node's request for the
 * progress of its change is also a job: AWAITING the change, then CONVERGING.
 *
 * Changes are drafted and committed one at a time, so each is validated against all earlier ones.
 * Any number can be converging, or CHECKING: waiting for their edit lease (edit_lease/holder.h) and
 * for validation by other nodes (changes/preflight.h). Edits of one object keep their order of
 * arrival. */
#ifndef KAR_AGENT_CHANGES_JOB_H
#define KAR_AGENT_CHANGES_JOB_H

#include "agent/changes/preflight.h"
#include "agent/changes/rollout.h"
#include "agent/draft/draft.h"
#include "agent/edit_lease/holder.h"

enum {
    JOB_REST_MS = 2000,    /* the longest wait for converge to become idle */
    JOB_URGENT_MS = 600,   /* a guest waits so long for another node to validate, or to apply */
    JOB_ATTEMPTS_MAX = 16, /* to get an address that kar chooses */
};

enum job_state {
    JOB_QUEUED,
    JOB_CHECKING,
    JOB_COMMITTING,
    JOB_AWAITING,
    JOB_CONVERGING,
    JOB_WITHDRAWING, /* refused by the ledger: changes/withdraw.h */
    JOB_STATES
};

/* Drafts an agent-generated change when its job starts. Records added to `b` are committed with
 * it. */
typedef int (*job_make_fn)(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e);

struct job {
    struct agent_task task; /* first */
    struct agent *agent;
    enum job_state state;
    struct identity *founding; /* cluster.init: this node's identity after the commit; else NULL */
    job_make_fn make;          /* NULL: the documents of `ask` */
    bool judged;               /* the result of `make` is validated like documents */
    void *make_ctx;
    void (*make_free)(void *ctx);
    struct agent_change_ask ask; /* with its own copies of all texts */
    struct draft draft;
    uint64_t generation;      /* of the agent, when it was drafted */
    struct asked_nodes asked; /* validation by the affected nodes */
    bool validated;           /* `asked` is about this draft, or an equivalent one */
    uint64_t validated_generation;
    bool reconsiders; /* it was rejected, and waits for the changes in progress */
    bool needs_lease;
    bool urgent;          /* changes/port_urgency.h; as of the last validation */
    time_ms others_until; /* urgent: the present step then stops awaiting other nodes; 0: never */
    struct edit_lease *lease;  /* until the commit; NULL: none */
    struct node_names unasked; /* the nodes that the lease did not cover */
    unsigned attempts;         /* that the ledger has rejected */
    bool retries;              /* WITHDRAWING: it is queued again afterwards */
    change_id awaits;          /* the change that another node asks about; zero: a local one */
    struct others others;      /* the other affected nodes */
    bool here;                 /* this node is affected; set together with `others` */
    struct err refused;        /* WITHDRAWING: why */
    struct map ops;            /* object id → its operation, once the draft is sealed */
    struct {
        const struct op **v; /* those of objects that may wait for a lease or an underlay address */
        size_t n, cap;
    } leased;
    time_ms started, committed, deadline;
};

struct jobs {
    bool look;      /* a job may have ended */
    struct job **v; /* in order of arrival */
    size_t n, cap;
    time_ms stepped_at; /* when a job last went on while converge was at rest */
};

/* The API handlers. */
struct agent_task *agent_change(
    void *ctx, const struct agent_change_ask *ask, const struct agent_sink *sink);
void job_forget(struct agent *a, struct job *j);

/* For membership/init.c: commits a finished draft together with the records in `b`. Takes ownership
 * of the draft and the identity. */
struct agent_task *job_found(struct agent *a, struct draft *draft, struct identity *founding,
    struct store_batch *b, const struct agent_sink *sink);
/* Queues an agent-generated change, and takes ownership of ctx. Replies once it is durable. */
struct agent_task *job_make(struct agent *a, job_make_fn make, void *ctx,
    void (*free_ctx)(void *ctx), const struct agent_sink *sink);
/* Like job_make, but replies once the change has settled on every affected node. */
struct agent_task *job_make_awaited(struct agent *a, job_make_fn make, void *ctx,
    void (*free_ctx)(void *ctx), time_ms timeout_ms, const struct agent_sink *sink);
/* Like job_make, but every affected node validates the change, and warnings need consent, as with
 * documents. The batch of `make` is discarded. */
struct agent_task *job_make_judged(struct agent *a, job_make_fn make, void *ctx,
    void (*free_ctx)(void *ctx), const struct agent_node_ask *ask, const struct agent_sink *sink);
/* The dry run of job_make_judged; it starts at once. */
struct agent_task *job_plan(struct agent *a, job_make_fn make, void *ctx,
    void (*free_ctx)(void *ctx), const struct agent_sink *sink);
/* Makes a job that one of these has just queued take an edit lease; NULL is passed through. Its
 * `make` may then run several times, and its batch is discarded. */
struct agent_task *job_with_lease(struct agent_task *queued);
/* Makes the other nodes summarize their plans for a job that has just begun, as for documents. NULL
 * is passed through. */
struct agent_task *job_with_summaries(struct agent_task *begun, const struct value *details);
/* Replies with the state of a change on this node once it has settled, or after timeout_ms. */
struct agent_task *job_await(
    struct agent *a, const change_id *id, time_ms timeout_ms, const struct agent_sink *sink);
/* Ends the job if it is complete. Called when another node has reported its final state. */
void job_look(struct agent *a, struct job *j);
/* Resumes the AWAITING jobs whose change has arrived. */
void jobs_arrived(struct agent *a);
bool jobs_found(const struct agent *a); /* whether a cluster is being created */

bool jobs_committing(const struct agent *a);

#endif
