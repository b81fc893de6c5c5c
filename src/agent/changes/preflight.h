/* preflight.h: every node that a change affects validates it against its live kernel before it is
 * accepted anywhere.
 *
 *   origin                                         each affected node that is reachable
 *   draft ──► change.check {change, force, … } ──► up to date? ──► forks ──► check_node_start
 *     └─► check_node_start (here)                                                 │
 *   errors, warnings, operations of all ◄──────── {node, errors, warnings} ◄──────┘
 *
 * Many nodes send summaries of their plans (changes/plan_summary.h).
 *
 * Nothing is stored meanwhile, and changes of other objects proceed. If the intent has changed, the
 * draft is rebuilt before it is committed (changes/job_commit.c). A node that is unreachable or
 * does not respond is `waiting`; gossip/call.h has the timeout. */
#ifndef KAR_AGENT_CHANGES_PREFLIGHT_H
#define KAR_AGENT_CHANGES_PREFLIGHT_H

#include "agent/draft/draft.h"

enum {
    CHECK_ASKING_MAX = 64,  /* concurrent outgoing requests, of all changes; the rest are queued */
    CHECK_SERVED_MAX = 512, /* incoming requests; as many as the protocol allows */
    CHECK_JUDGING_MAX = 32, /* of those, validated concurrently: each has forks of the intent */
    CHECK_KNOWN_MS = 2000,  /* the longest wait for the requester's recent changes */
    CHECK_TEXT_BYTES = 45 * 1024, /* of a change, per string of the request */
};

/* --- local validation ------------------------------------------------------------------------- */

/* A local validation, asynchronous if it sends probes. The caller allocates it, and must not move
 * it before `done` or check_node_forget. */
struct node_check {
    struct agent *agent;
    struct draft *draft;
    bool force;
    bool over;
    struct far_check *far;      /* under way; NULL: none */
    struct arp_check *arp;      /* the same */
    struct errs errs, warnings; /* results of the probes; at = "/docs/<operation>…" */
    void (*done)(void *ctx);
    void *ctx;
};
/* Validates the draft against this node's kernel. Errors, warnings and operations are added to the
 * draft at once, the results of probes later to x. `done` (may be NULL) is called once, possibly
 * before this returns; then x->over is true. `draft` must outlive the check. */
void check_node_start(struct agent *a, struct draft *draft, bool force, struct node_check *x,
    void (*done)(void *ctx), void *ctx);
/* Frees a running or finished check; `done` is not called afterwards. */
void check_node_forget(struct node_check *x);

/* --- outgoing requests of a job --------------------------------------------------------------- */

struct job;
struct asked_node; /* one other node */
struct asked_nodes {
    struct asked_node **v; /* in the order of the members */
    size_t n, cap;
    size_t next;         /* the first that was not asked yet */
    size_t left;         /* outstanding results */
    struct value *texts; /* the encoded change; NULL before the first request */
    struct node_check here;
    unsigned rounds; /* how often all were asked */
};

/* Validates locally, and queues the requests. The draft must not change before asked_over. */
void asked_start(struct agent *a, struct job *j);
/* Stops waiting for the other nodes. */
void asked_give_up(struct agent *a, struct job *j);
/* Whether the node was to validate the draft, and did not. */
bool asked_in_vain(const struct job *j, const char *node);
bool asked_over(const struct job *j);
bool asked_rejected(const struct job *j);
/* Whether another node has rejected the draft with this code. */
bool asked_rejected_with(const struct job *j, enum err_code code);
/* Sends queued requests; true: it sent any. */
bool asked_work(struct agent *a);
/* Adds the nodes' errors and warnings to the job's draft, which may have been rebuilt since. */
void asked_judge(struct agent *a, struct job *j);
/* Appends the other nodes' entries to a plan's `nodes`. */
void asked_values(const struct job *j, struct value *nodes);
/* The plan of the i-th node that was asked; NULL: it gave none. */
const struct value *asked_plan(const struct job *j, size_t i);
/* How long the lockout check can take on another node; with NULL, on any node. */
time_ms asked_check_ms(const struct job *j, const char *node);
/* The number of operations planned on a node; false: it returned no plan. */
bool asked_operations(const struct job *j, const char *node, size_t *ret);
void asked_done(struct asked_nodes *l);

enum { CHECK_RECENT_MAX = 16 }; /* recently accepted changes that a request lists */

struct served_check;
struct checking { /* of the agent */
    struct {
        struct asked_node **v; /* outgoing requests, at most CHECK_ASKING_MAX */
        size_t n, cap;
    } asking;
    struct served_check *served; /* incoming requests, in order of arrival */
    size_t served_n, judging;
    change_id recent[CHECK_RECENT_MAX]; /* a ring */
    size_t recent_n;                    /* ever accepted */
};
void checking_done(struct agent *a);

/* --- incoming requests (changes/preflight_serve.c) -------------------------------------------- */

/* The API handler. */
struct agent_task *agent_change_check(
    void *ctx, const struct agent_check_ask *ask, const struct agent_sink *sink);
/* Records an accepted change, which later outgoing requests list as recent. */
void check_accepted(struct agent *a, const change_id *id);

#endif
