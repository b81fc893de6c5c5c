/* preflight.h: every node that a change affects validates it against its live kernel before it is
 * accepted anywhere.
 *
 *   origin                                         each affected node that is reachable
 *   draft ──► change.check {change, force, … } ──► up to date? ──► forks ──► check_node_start
 *     └─► check_node_start (here)                                                 │
 *   errors, warnings, operations of all ◄──────── {node, errors, warnings} ◄──────┘
 *
 * Nothing is stored meanwhile, and changes of other objects proceed. If the intent has changed, the
 * draft is rebuilt before it is committed (changes/job_commit.c). A node that is unreachable or
 * does not respond is `waiting`; gossip/call.h has the timeout. */
#ifndef KAR_AGENT_CHANGES_PREFLIGHT_H
#define KAR_AGENT_CHANGES_PREFLIGHT_H

#include "agent/draft/draft.h"

enum {
    CHECK_ASKING_MAX = 64,  /* our questions under way, of all changes; the rest waits its turn */
    CHECK_SERVED_MAX = 512, /* others' questions here, as many as the protocol lets through */
    CHECK_JUDGING_MAX = 32, /* of them judged at once: each holds forks of the intent */
    CHECK_KNOWN_MS = 2000,  /* who is asked waits so long for what the asker knows */
    CHECK_TEXT_BYTES = 45 * 1024, /* of a change in one text of the question */
};

/* --- this node's own judgement ---------------------------------------------------------------- */

/* What a node judges takes time where it has to try something. Placed by the caller, who leaves it
 * where it is until `done` or check_node_forget. */
struct node_check {
    struct agent *agent;
    struct draft *draft;
    bool force;
    bool over;
    struct far_check *far;      /* under way; NULL: none */
    struct arp_check *arp;      /* the same */
    struct errs errs, warnings; /* what was found by trying; at = "/docs/<operation>…" */
    void (*done)(void *ctx);
    void *ctx;
};
/* Judges the draft against the live kernel here: its errors, warnings and operations come into the
 * draft at once, what takes longer into x. `done` (may be NULL) is called once, possibly before
 * this returns; then x->over is true. `draft` must outlive the check. */
void check_node_start(struct agent *a, struct draft *draft, bool force, struct node_check *x,
    void (*done)(void *ctx), void *ctx);
/* Before or after its end: frees what it holds; done is not called any more. */
void check_node_forget(struct node_check *x);

/* --- asking: part of a job -------------------------------------------------------------------- */

struct job;
struct asked_node; /* one other node */
struct asked_nodes {
    struct asked_node **v; /* in the order of the members */
    size_t n, cap;
    size_t next;         /* the first that was not asked yet */
    size_t left;         /* of which nothing is known yet */
    struct value *texts; /* the change as it is sent, once somebody is asked */
    struct node_check here;
    unsigned rounds; /* how often all were asked */
};

/* Judges here, and begins to ask. The job's draft must stay as it is until all is over. */
void asked_start(struct agent *a, struct job *j);
bool asked_over(const struct job *j);
bool asked_rejected(const struct job *j);
/* Whether another node has rejected the draft with this code. */
bool asked_rejected_with(const struct job *j, enum err_code code);
/* Asks whoever is next; true: something was done. */
bool asked_work(struct agent *a);
/* What the nodes said comes to the draft's errors and warnings, whatever draft it is by now. */
void asked_judge(struct agent *a, struct job *j);
/* Entries of a plan's `nodes`, behind ours. */
void asked_values(const struct job *j, struct value *nodes);
/* The plan of the i-th node that was asked; NULL: it gave none. */
const struct value *asked_plan(const struct job *j, size_t i);
/* How long the connectivity check can take on another node; with NULL, on any node. */
time_ms asked_check_ms(const struct job *j, const char *node);
/* Operations planned on a node; false: it did not say. */
bool asked_operations(const struct job *j, const char *node, size_t *ret);
void asked_done(struct asked_nodes *l);

enum { CHECK_RECENT_MAX = 16 }; /* changes accepted last that a question names */

struct served_check;
struct checking { /* of the agent */
    struct {
        struct asked_node **v; /* ours under way, at most CHECK_ASKING_MAX */
        size_t n, cap;
    } asking;
    struct served_check *served; /* others' under way here, in the order in which they came */
    size_t served_n, judging;
    change_id recent[CHECK_RECENT_MAX]; /* a ring */
    size_t recent_n;                    /* ever accepted */
};
void checking_done(struct agent *a);

/* --- being asked (changes/preflight_serve.c)
 * -------------------------------------------------------- */

/* The API's function. */
struct agent_task *agent_change_check(
    void *ctx, const struct agent_check_ask *ask, const struct agent_sink *sink);
/* A change was accepted here: who asks next names it. */
void check_accepted(struct agent *a, const change_id *id);

#endif
