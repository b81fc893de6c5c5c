/* converge_inner.h: the state and the functions that only the files of converge/ use. */
#ifndef KAR_AGENT_CONVERGE_CONVERGE_INNER_H
#define KAR_AGENT_CONVERGE_CONVERGE_INNER_H

#include "agent/converge/converge.h"
#include "agent/converge/link_events.h"
#include "netcfg/state/link_scope.h"

struct converge {
    struct reconcile *reconcile;
    struct reconcile_actions due; /* RA_DUMP and RA_APPLY; those from `done` on are outstanding */
    size_t done;
    time_ms retry_at; /* none of them is carried out earlier */
    time_ms timer;
    bool is_advancing;  /* the kernel may have slices of work left (`advance` in kernel.h) */
    time_ms resume_at;  /* the end of the pause after such a slice */
    time_ms applied_ms; /* spent on operations since converge was last idle */

    /* failover.c */
    struct map failovers; /* router ID → FULL_…: why it was refreshed since then */
    struct map edited;    /* the IDs of the objects that were edited since then */

    /* journal.c */
    struct plan undo; /* found at the start */
    bool has_undo;
    uint64_t journal;             /* key of the undo journal in the store */
    struct borrowed loans;        /* the saved values that the store has */
    struct borrowed loans_new;    /* being written */
    struct borrowed loans_over;   /* restored, and perhaps not deleted yet */
    struct hostrows hostrows;     /* the host's own rows that moved, as the store has them */
    struct hostrows hostrows_new; /* being written */
    bool journal_waits;           /* the next journal is being written */
    bool clear_due;               /* an obsolete journal may still be in the store */
    unsigned clears;              /* commits in progress that delete it */
    time_ms clear_at;             /* when a failed one is repeated, or TIME_NEVER */
    unsigned waiting;             /* commits that must be durable before converge is idle */

    enum render_reason stale;        /* the first reason why a full render is due */
    bool scope_due;                  /* an incremental render is due (incremental.c) */
    struct buf inputs;               /* of the last render (render_inputs) */
    bool rendered_live;              /* it also depended on the state of kar's own links */
    struct incremental *incremental; /* incremental.c */
    uint64_t shortcuts;              /* how often a full render was avoided (render_audit.c) */
    struct link_events link_events;
    struct foreign_links foreign_links; /* of reconcile's actual state */
    bool fresh_actual;    /* the kernel has announced no change since that state was read */
    bool restored;        /* it has been idle once since the start */
    bool quiet;           /* it is idle, and has announced that */
    struct map rebuilds;  /* names of the links that are still to be recreated (rebuild.h) */
    struct netstate look; /* the last dump that reconcile did not request */
    struct converge_stats stats;
};

/* --- converge.c --- */

/* Passes an event to reconcile, and carries out or queues its actions. */
void converge_feed(struct agent *a, struct reconcile_event *ev);
/* The kernel's operation `look`. Logs its errors. */
int converge_look(
    struct agent *a, const struct link_names *names, struct netstate *ret, bool *ret_more);
/* Carries out operations, and counts them. ret_results has p->n rows. Errors: ERR_KERNEL. */
int converge_apply(struct agent *a, const struct plan *p, struct kop_result *ret_results);
/* Encodes what rendering reads of the host. */
void converge_inputs(struct agent *a, const struct netstate *actual, struct buf *ret);

/* --- access.c --- */

/* Whether the reconciler has nothing to do, although a render may be due. */
bool converge_is_between_plans(const struct agent *a);

/* --- compare.c --- */

/* Both append a line for each correction that the full path would make. The second one uses the
 * present verdicts. */
void compare_verdicts(const struct agent *a, struct buf *ret);
void compare_render(struct agent *a, const struct netstate *actual, struct buf *ret);
/* For tests: prints such lines and aborts, unless there are none. */
void compare_abort_if_any(const struct agent *a, struct buf *differences, const char *subject);
/* For tests: aborts if the verdicts, the desired state or the known links differ from those of a
 * full render and dump. */
void converge_compare_with_full(struct agent *a);

/* --- desired.c --- */

/* Recomputes intent_in_effect. */
void converge_amend(struct agent *a);
/* converge_render for the scope of a change, on top of the current desired state. */
void converge_render_scope(struct agent *a, const struct intent *in, const struct ledger *l,
    const struct verdicts *v, const struct netstate *actual, const struct render_scope *scope,
    struct netstate *ret_desired, struct render_notes *ret_notes);

/* --- disown.c --- */

/* Decides which parts of a dump belong to this node's objects. */
void converge_disown(const struct agent *a, struct netstate *s);

/* --- failover.c --- */

void failover_note(struct agent *a, const object_id *object, enum render_reason reason);
void failover_note_edit(struct agent *a, const struct object *o);
/* Between the slices of a long plan: applies the failover of one router. false: none was due. */
bool failover_work(struct agent *a);
/* The kernel has everything that was noted. */
void failover_forget(struct agent *a);

/* --- first_guest.c --- */

/* Whether the kernel has nothing of kar. */
bool converge_is_new_boot(const struct netstate *actual);

/* --- forwarding_upgrade.c --- */

void forwarding_upgrade(struct agent *a, const struct netstate *actual);

/* --- journal.c --- */

/* Errors: ERR_STORE_*. */
int journal_load(struct agent *a, struct err *e);
/* Stores the inverse of a plan and the values that it overrides, then feeds RE_JOURNAL_DONE. */
void journal_write(struct agent *a, const struct plan *undo, const struct borrowed *loans);
/* Stores a saved value that no plan has made. */
void journal_note_loan(struct agent *a, const struct loan *l);
/* Deletes the journal, and these saved values, which have been restored. */
void journal_clear(struct agent *a, const struct borrowed *loans);
/* Repeats a deletion that has failed. false: none was due. */
bool journal_work(struct agent *a);

#endif
