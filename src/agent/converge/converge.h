/* converge.h: reads this node's kernel and reconciles it with the desired state. */
#ifndef KAR_AGENT_CONVERGE_CONVERGE_H
#define KAR_AGENT_CONVERGE_CONVERGE_H

#include "agent/state.h"
#include "netcfg/reconcile/reconcile.h"
#include "netcfg/state/link_scope.h"

struct converge {
    struct reconcile *reconcile;
    struct reconcile_actions due; /* RA_DUMP and RA_APPLY not carried out yet, from `done` on */
    size_t done;
    struct borrowed loans;        /* that stand in the store */
    struct borrowed loans_new;    /* on their way there */
    struct borrowed loans_over;   /* settled, perhaps still there */
    struct hostrows hostrows;     /* the host's own rows that moved, as the store has them */
    struct hostrows hostrows_new; /* on their way there */
    struct bootwaits bootwaits;   /* boot.c */
    struct buf bootwaits_stored;  /* their record, as it was last read or written */
    time_ms bootwaits_retry;      /* when a failed write is repeated, or TIME_NEVER */
    bool clear_due;               /* an undo that is not needed any more is perhaps still there */
    bool journal_waits;           /* the next undo is on its way there */
    unsigned clears;              /* commits under way that remove them */
    time_ms clear_at;             /* when it is tried again; TIME_NEVER: need not */
    time_ms retry_at;             /* nothing that is due is carried out before */
    uint64_t journal;             /* key of the undo in the store */
    unsigned waiting;             /* commits of ours that are not durable yet */
    time_ms timer;
    bool stale_desired;                 /* the intent moved: render before anything else */
    struct buf inputs;                  /* of the last rendering (render_inputs) */
    bool rendered_live;                 /* and it depends on more than these */
    struct incremental *incremental;    /* incremental.h */
    struct foreign_links foreign_links; /* of reconcile's actual state */
    bool fresh_actual;    /* reconcile's actual state is the kernel's, as far as events tell */
    bool restored;        /* quiet once since the start */
    bool quiet;           /* nothing is under way: told to the jobs when it becomes true */
    struct map rebuilds;  /* names of the links that are still to be recreated (rebuild.h) */
    struct netstate look; /* the last dump that was not asked for by reconcile */
    struct drift drifts[AGENT_DRIFT_MAX];
    size_t drifts_n;   /* ever seen; the ring holds the last ones */
    size_t drifts_put; /* how many of them were given to the store (repair_log.h) */
    struct {
        uint64_t operations, failures, ms;
    } applied; /* since the start */
};

void converge_make(struct agent *a);
int converge_start(struct agent *a, struct plan *undo, struct err *e);
void converge_done(struct agent *a);
/* The kernel is left as it is from now on, and `reason` said of what waits; NULL: it goes on. */
void converge_pause(struct agent *a, const struct err *reason);
/* Reads the kernel and renders again, because other links or addresses count as ours now. */
void converge_look_again(struct agent *a);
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
/* For incremental.c: an event for reconcile, whose actions are carried out; what rendering reads of
 * the host; what another cluster made here is foreign. */
void converge_feed(struct agent *a, struct reconcile_event *ev);
void converge_inputs(struct agent *a, const struct netstate *actual, struct buf *ret);
void converge_disown(const struct agent *a, struct netstate *s);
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

#endif
