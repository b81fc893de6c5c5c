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
    JOB_REST_MS = 2000,    /* the longest wait for the kernel to be at rest */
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

/* Makes the draft of a change of the agents' own when its turn has come; what it puts into `b` is
 * committed with it. */
typedef int (*job_make_fn)(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e);

struct job {
    struct agent_task task; /* first */
    struct agent *agent;
    enum job_state state;
    struct identity *founding; /* cluster.init: who we are once it is durable; else NULL */
    job_make_fn make;          /* NULL: the documents of `ask` */
    bool judged;               /* what it makes passes the gates of documents */
    void *make_ctx;
    void (*make_free)(void *ctx);
    struct agent_change_ask ask; /* with its own copies of all texts */
    struct draft draft;
    uint64_t generation;      /* of the agent, when it was drafted */
    struct asked_nodes asked; /* what the nodes that it touches say of it */
    bool validated;           /* `asked` is about this draft, or an equivalent one */
    uint64_t validated_generation;
    bool reconsiders; /* it was rejected, and waits for the changes in progress */
    bool needs_lease;
    struct edit_lease *lease;  /* until the commit; NULL: none */
    struct node_names unasked; /* the nodes that the lease did not cover */
    unsigned attempts;         /* that the ledger has rejected */
    bool retries;              /* WITHDRAWING: it is queued again afterwards */
    change_id awaits;          /* the change that is asked about; zero: it is our own */
    struct others others;      /* the other nodes that it touches */
    bool here;                 /* it touches this one; known where others are */
    struct err refused;        /* WITHDRAWING: why */
    struct map ops;            /* object id → its operation, once the draft is sealed */
    struct {
        const struct op **v; /* those of objects that may wait for a lease or an underlay address */
        size_t n, cap;
    } leased;
    time_ms started, committed, deadline;
};

struct jobs {
    bool look; /* one may have ended */ /* of the agent, in the order in which they came */
    struct job **v;
    size_t n, cap;
};

/* The API's functions. */
struct agent_task *agent_change(
    void *ctx, const struct agent_change_ask *ask, const struct agent_sink *sink);
void job_forget(struct agent *a, struct job *j);

/* For membership/init.c: a job whose draft is ready to be committed with what `b` holds already.
 * Takes draft and identity over. */
struct agent_task *job_found(struct agent *a, struct draft *draft, struct identity *founding,
    struct store_batch *b, const struct agent_sink *sink);
/* Queues one; ctx is taken over. Answered when it is durable, as a change that is not waited for.
 */
struct agent_task *job_make(struct agent *a, job_make_fn make, void *ctx,
    void (*free_ctx)(void *ctx), const struct agent_sink *sink);
/* The same, answered as a change that is waited for: once every node that it touches is at rest. */
struct agent_task *job_make_awaited(struct agent *a, job_make_fn make, void *ctx,
    void (*free_ctx)(void *ctx), time_ms timeout_ms, const struct agent_sink *sink);
/* The same, but every node that it touches checks it, and warnings are confirmed, as with
 * documents. What `make` puts into its batch is lost. */
struct agent_task *job_make_judged(struct agent *a, job_make_fn make, void *ctx,
    void (*free_ctx)(void *ctx), const struct agent_node_ask *ask, const struct agent_sink *sink);
/* The same, but only the plan of it is made, at once, as with documents. */
struct agent_task *job_plan(struct agent *a, job_make_fn make, void *ctx,
    void (*free_ctx)(void *ctx), const struct agent_sink *sink);
/* Makes a job that one of these has just queued take an edit lease; NULL is passed through. Its
 * `make` may then run several times, and what it puts into its batch is lost. */
struct agent_task *job_with_lease(struct agent_task *queued);
/* How far a change is on this node: answered when it is settled, or in timeout_ms. */
struct agent_task *job_await(
    struct agent *a, const change_id *id, time_ms timeout_ms, const struct agent_sink *sink);
/* Another node has come to its end with it: perhaps the job has too. */
void job_look(struct agent *a, struct job *j);
/* Changes came in. */
void jobs_arrived(struct agent *a);
bool jobs_found(const struct agent *a); /* whether a cluster is being founded */

bool jobs_committing(const struct agent *a);

#endif
