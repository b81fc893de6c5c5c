/* converge.h: reads this node's kernel and reconciles it with the desired state. */
#ifndef KAR_AGENT_CONVERGE_CONVERGE_H
#define KAR_AGENT_CONVERGE_CONVERGE_H

#include "agent/converge/render_reason.h"
#include "agent/state.h"
#include "netcfg/reconcile/reconcile.h"
#include "netcfg/state/link_scope.h"

void converge_make(struct agent *a);
int converge_start(struct agent *a, struct err *e);
void converge_done(struct agent *a);
/* Holds back the kernel operations that are due, or releases them. */
void converge_hold(struct agent *a, bool held);
/* One bounded piece of work; false: nothing was due. */
bool converge_work(struct agent *a);
time_ms converge_deadline(const struct agent *a);
/* The kernel's state now: reconcile's when nothing happened since, else a new look.
 * Valid until the next call. Errors: ERR_KERNEL. */
int converge_actual(struct agent *a, const struct netstate **ret, struct err *e);
/* Without reading the kernel: its state at the last read, the desired one, and the difference that
 * is left. */
const struct netstate *converge_last_actual(const struct agent *a);
const struct netstate *converge_desired(const struct agent *a);
const struct plan *converge_pending(const struct agent *a);
/* The kernel's state now, with counters: a copy that is the caller's. */
int converge_dump_stats(struct agent *a, struct netstate *ret, struct err *e);
/* What an intent asks of this node's kernel, as it is. Both ret_ are the caller's. */
void converge_render(struct agent *a, const struct intent *in, const struct ledger *l,
    const struct verdicts *v, const struct netstate *actual, struct netstate *ret_desired,
    struct render_notes *ret_notes);
/* The same for the scope of a change, on top of the current desired state. */
void converge_render_scope(struct agent *a, const struct intent *in, const struct ledger *l,
    const struct verdicts *v, const struct netstate *actual, struct netstate *ret_desired,
    struct render_notes *ret_notes);
/* The intent or the ledger changed: what follows from them is taken again. Whoever publishes states
 * is told of it, wholly or of the objects that a small change names. */
void agent_intent_changed(struct agent *a);
/* For the dry run of a join, which renders for a cluster that this node is not in. */
void converge_disown_for(const struct agent *a, const cluster_id *cluster, struct netstate *s);
struct render_host converge_host(struct agent *a, const struct netstate *actual);
/* Tell the log, watchers, jobs and other nodes of a new state (reason may be NULL), or a repair. */
void converge_tell_status(
    struct agent *a, const object_id *id, enum object_state is, const struct err *reason);
void converge_tell_drift(struct agent *a, const object_id *id, const struct err *reason);
/* Commits records whose loss is harmless, and empties the batch. Nothing waits for them. */
void converge_store_note(struct agent *a, struct store_batch *b);
/* Whether anything is desired of the kernel: by the cluster, or by converge/kept.h. */
bool converge_is_active(const struct agent *a);
/* This node's name and cluster in the objects that it renders. */
const char *converge_node(const struct agent *a);
const cluster_id *converge_cluster(const struct agent *a);
/* Whether no commit of its own is under way. */
bool converge_is_idle(const struct agent *a);
/* The cluster is left: only the kept network is still wanted. */
void converge_forget(struct agent *a);
/* Whether nothing more happens until something new comes. */
bool converge_is_quiet(const struct agent *a);
/* The same as it was told to the jobs: the kernel is as it was last wanted, or has failed to be. */
bool converge_at_rest(const struct agent *a);
/* Requests a full render. */
void converge_invalidate(struct agent *a, enum render_reason reason);
/* The same after a new dump, because other links or addresses count as kar's now. */
void converge_look_again(struct agent *a, enum render_reason reason);
/* The kernel has changed without announcing it. */
void converge_kernel_changed(struct agent *a);
/* Converge is not idle between these two, which enclose a commit. */
void converge_commit_began(struct agent *a);
void converge_commit_ended(struct agent *a);
/* Makes converge announce once more that it is idle. */
void converge_wake(struct agent *a);
bool converge_render_is_due(const struct agent *a);
bool converge_is_current(const struct agent *a);
bool converge_has_journal(const struct agent *a);
bool converge_is_converged(const struct agent *a);
const struct render_notes *converge_notes(const struct agent *a);
const struct borrowed *converge_loans(const struct agent *a);
const struct hostrows *converge_hostrows(const struct agent *a);
enum object_state converge_state(
    const struct agent *a, const object_id *id, struct err *ret_reason, time_ms *ret_since);

struct converge_stats { /* since the start */
    uint64_t operations, failures, apply_ms;
    struct render_counts renders;
};

const struct converge_stats *converge_stats(const struct agent *a);
void converge_count_preview(struct agent *a, enum render_reason reason);
int converge_load(struct agent *a, struct err *e);

#endif
