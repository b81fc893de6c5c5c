/* converge.h: renders this node's configuration, and reconciles the kernel with it. */
#ifndef KAR_AGENT_CONVERGE_CONVERGE_H
#define KAR_AGENT_CONVERGE_CONVERGE_H

#include "agent/converge/render_reason.h"
#include "agent/state.h"
#include "netcfg/reconcile/reconcile.h"

/* Reads the kernel, calls the components' `start` and renders. Errors: ERR_KERNEL. */
int converge_start(struct agent *a, struct err *e);

/* --- signals --- */

/* The changes noted by incremental.h are in the intent and the ledger now. Sends INPUT_CONFIG. */
void agent_intent_changed(struct agent *a);
/* Like agent_intent_changed, when the result of an `amend` hook or the node's mode has changed. */
void converge_reconfigure(struct agent *a, enum render_reason reason);
/* Requests a full render, because a component's render inputs have changed. */
void converge_invalidate(struct agent *a, enum render_reason reason);
/* Requests a new dump and a full render, because kar now owns other links or addresses. */
void converge_look_again(struct agent *a, enum render_reason reason);
/* The kernel has changed without announcing it. */
void converge_kernel_changed(struct agent *a);
/* Requests another INPUT_IDLE. */
void converge_wake(struct agent *a);
/* Holds back the kernel operations that are due, or releases them. */
void converge_hold(struct agent *a, bool held);
/* These enclose a commit that has to be durable before converge is idle. */
void converge_commit_began(struct agent *a);
void converge_commit_ended(struct agent *a);
/* Commits records whose loss is harmless, and empties the batch. Nothing waits for them. */
void converge_store_note(struct agent *a, struct store_batch *b);

/* --- the kernel --- */

/* The current state; the kernel is read only if it has changed. Valid until the next call.
 * Errors: ERR_KERNEL. */
int converge_actual(struct agent *a, const struct netstate **ret, struct err *e);
/* A new dump with counters; the caller's. */
int converge_dump_stats(struct agent *a, struct netstate *ret, struct err *e);
/* The same for the links of these names, with their rows. Only their own counters are read. */
int converge_look_stats(
    struct agent *a, const struct link_names *names, struct netstate *ret, struct err *e);
/* Without reading the kernel: its state at the last read, the desired one, and the difference. */
const struct netstate *converge_last_actual(const struct agent *a);
const struct netstate *converge_desired(const struct agent *a);
const struct plan *converge_pending(const struct agent *a);
const struct render_notes *converge_notes(const struct agent *a);
/* The saved values of overridden settings, and the host's rows that have moved to switches. */
const struct borrowed *converge_loans(const struct agent *a);
const struct hostrows *converge_hostrows(const struct agent *a);
bool converge_each_guest(const struct agent *a, size_t *cursor, struct reconcile_guest *ret);
/* The reconciler's state of an object. Both ret_ may be NULL; ret_since is monotonic. */
enum object_state converge_state(
    const struct agent *a, const object_id *id, struct err *ret_reason, time_ms *ret_since);

/* --- rendering --- */

/* The desired state for an intent, with this node's amendments. Both ret_ are the caller's. */
void converge_render(struct agent *a, const struct intent *in, const struct ledger *l,
    const struct verdicts *v, const struct netstate *actual, struct netstate *ret_desired,
    struct render_notes *ret_notes);
/* This host with the components' render inputs. */
struct render_host converge_host(struct agent *a, const struct netstate *actual);
/* Marks the links of other clusters as foreign, for the dry run of a join. */
void converge_disown_for(const struct agent *a, const cluster_id *cluster, struct netstate *s);
/* Whether anything is desired of the kernel: by the cluster, or as a kept network. */
bool converge_is_active(const struct agent *a);
/* Whether only a kept network is rendered, because the node is in no cluster. */
bool converge_is_alone(const struct agent *a);
/* This node's name and cluster in the objects that it renders. */
const char *converge_node(const struct agent *a);
const cluster_id *converge_cluster(const struct agent *a);

/* Renders the scope of an object again, after news about it that is no change of the intent. If it
 * has no scope, all objects are rendered for this reason. */
void converge_refresh(struct agent *a, const object_id *object, enum render_reason reason);

/* --- progress --- */

/* Whether it has nothing left to do. */
bool converge_is_quiet(const struct agent *a);
/* Whether it has also sent INPUT_IDLE. Objects may have failed. */
bool converge_at_rest(const struct agent *a);
bool converge_is_converged(const struct agent *a);
bool converge_render_is_due(const struct agent *a);
/* Whether the kernel has announced no change since converge_last_actual was read. */
bool converge_is_current(const struct agent *a);
/* Whether the store may still have the undo journal of a finished plan. */
bool converge_has_journal(const struct agent *a);

struct converge_stats { /* since the start */
    uint64_t operations, failures, apply_ms;
    uint64_t dumps, looks; /* reads of all links, and of some */
    struct render_counts renders;
};

const struct converge_stats *converge_stats(const struct agent *a);
void converge_count_preview(struct agent *a, enum render_reason reason);

#endif
