/* reconcile.h: converge: plan, make the undo durable, apply, verify, and again when either side
 * drifts. A pure step: events in, actions out.
 *
 *          desired or kernel changed         differs          undo durable
 *   IDLE --------------------------> DUMP -----------> JOURNAL -----------> APPLY
 *    ^ ^        nothing differs        |                  |                 |   |
 *    | +-------------------------------+     not durable  |      results,   |   | some object's
 *    |                                                    v      all well   |   | operation failed
 *    |                 failed twice                    BACKOFF              |   v
 *    |               +---------------------------------> | to DUMP          | REVERT: undo what was
 *    |               |                                   v                  |   | done for it
 *    |  verified  VERIFY <--------------------------------------------------+---+
 *    +------------ | ^
 *   journal clear  | +-- the first time: JOURNAL at once
 *
 * An object whose operation failed is `failed` until its retry (after a backoff, or when it is
 * edited). If the first plan of a cycle only referred to a link that had vanished (ENODEV), it is
 * planned again at once. An attribute that is changed back FIGHTS_MAX times within FIGHTS_MS is
 * `contested`, and its repairs pause for growing intervals.
 *
 * A journal found at start, or a call that failed in the middle, is undone first:
 *
 *   NEW, APPLY, REVERT --> UNDO_DUMP --> UNDO_APPLY --> UNDO_VERIFY --> IDLE, journal clear
 *                              ^-- UNDO_WAIT <--- not undone yet ---+
 *
 * A small change (RE_INCREMENTAL) takes the same path, with the plan, the verifying dump and the
 * object states limited to the affected links. Any problem falls back to a full cycle.
 *
 * While paused (RE_PAUSE), differences are reported but not applied: DUMP and VERIFY lead to IDLE.
 * A cycle that was under way when the pause began is finished or undone. */
#ifndef KAR_NETCFG_RECONCILE_H
#define KAR_NETCFG_RECONCILE_H

#include "base/time.h"
#include "netcfg/host/borrow.h"
#include "netcfg/kernel/kernel.h"
#include "netcfg/render/render.h"
#include "netcfg/state/link_scope.h"

enum {
    /* A plan is applied in slices, between which requests are served. Their size adapts to the
     * speed of the previous ones: deleting a bridge takes 20 ms, a thousand addresses less. Links
     * are deleted faster together than one by one. */
    RECONCILE_SLICE_MIN = 32,
    RECONCILE_SLICE_MAX = 1024,
    RECONCILE_SLICE_MS = 500,
    RECONCILE_COALESCE_MS = 2, /* events that come together are one repair */
    RECONCILE_RETRY_MS_MIN = 500,
    RECONCILE_RETRY_MS_MAX = 60000,
    RECONCILE_FIGHTS_MAX = 5,    /* repairs of one attribute within FIGHTS_MS: then contested */
    RECONCILE_FIGHTS_MS = 30000, /* on a busy host a round takes seconds */
    /* Then it is tried again; doubles each time. The first pause is short because most fights end
     * by themselves: systemd-networkd reconfigures a NIC each time that it leaves a bridge. */
    RECONCILE_CONTESTED_MS_MIN = 3000,
    RECONCILE_CONTESTED_MS_MAX = 3600000,
    RECONCILE_UNDO_TRIES = 3, /* then the journal is dropped; tagged links are repaired anyway */
};

enum object_state { /* status of an object on a node */
    OBJ_PENDING,
    OBJ_WAITING,
    OBJ_APPLYING,
    OBJ_ACTIVE,
    OBJ_NO_CONNECTIVITY,
    OBJ_DEGRADED,
    OBJ_BLOCKED,
    OBJ_CONFLICTED,
    OBJ_HELD,
    OBJ_FAILED,
    OBJ_CONTESTED,
    OBJ_ROLLED_BACK,
    OBJ_STATES
};
const char *object_state_text(enum object_state s); /* "no-connectivity" */

enum reconcile_event_type {
    RE_START,   /* after boot; `undo` is the journal found, or NULL */
    RE_DESIRED, /* a new desired state and render notes (taken over) */
    /* The answer to RA_DUMP (taken over). Rendering depends on the actual state, so RE_DESIRED
     * with what this dump renders to comes just before it; an equal one costs a comparison. */
    RE_ACTUAL,
    RE_INCREMENTAL,    /* a new desired state of a few links, when reconcile_is_still */
    RE_KERNEL_CHANGED, /* something in the kernel changed */
    RE_JOURNAL_DONE,   /* RA_JOURNAL is durable, or failed (code) */
    RE_RESULTS,        /* the answer to RA_APPLY: code of the call, one row per operation */
    RE_TIMER,
    RE_PAUSE, /* applies nothing from now on, because of `reason`; NULL resumes */
};

/* The state of the links in a scope (link_scope.h). */
struct reconcile_incremental {
    struct link_names names;
    struct netstate was, is, actual; /* desired before and after, and actual */
    struct render_notes notes;       /* of the objects */
    struct map objects;              /* the IDs of their owners */
};

/* A member that is taken over leaves the caller's struct empty. */
struct reconcile_event {
    enum reconcile_event_type type;
    int code; /* RE_ACTUAL (then `state` is not read), RE_JOURNAL_DONE, RE_RESULTS: 0 or -ERR_* */
    struct plan *undo;          /* RE_START (taken over); NULL: none was found */
    struct borrowed *borrowed;  /* RE_START: the saved values (taken over); or NULL */
    struct netstate *state;     /* RE_DESIRED, RE_ACTUAL */
    struct render_notes *notes; /* RE_DESIRED */
    struct reconcile_incremental *incremental; /* RE_INCREMENTAL (taken over) */
    const struct kop_result *results;          /* RE_RESULTS */
    time_ms took;                              /* RE_RESULTS: the call */
    const struct err *reason;                  /* RE_PAUSE: copied */
};

enum reconcile_action_type {
    RA_DUMP,          /* ask the kernel for its state, or for that of reconcile_names, answer with
                         RE_ACTUAL */
    RA_JOURNAL,       /* make `plan` (the undo) durable in place of an earlier one, and `loans`;
                         answer with RE_JOURNAL_DONE */
    RA_JOURNAL_CLEAR, /* delete the undo and the restored `loans`; no answer */
    RA_APPLY,         /* carry out plan[from, from + n), answer with RE_RESULTS */
    RA_TIMER,         /* call RE_TIMER at `at` (replaces the former timer; TIME_NEVER: none) */
    RA_STATUS,    /* the state of one object changed; OBJ_PENDING: it is deleted, and gone here */
    RA_DRIFT,     /* an external change is being repaired; `reason` describes it */
    RA_CONVERGED, /* plan empty, verified */
};

struct reconcile_action {
    enum reconcile_action_type type;
    const struct plan *plan; /* RA_JOURNAL, RA_APPLY: valid until the answer */
    size_t from, n;
    const struct borrowed *loans;
    time_ms at;
    object_id object; /* RA_STATUS, RA_DRIFT */
    enum object_state state;
    struct err *reason; /* NULL: none; freed with the list */
};

struct reconcile_actions {
    struct reconcile_action *v;
    size_t n, cap;
};

struct reconcile;

struct reconcile *reconcile_new(void);
void reconcile_free(struct reconcile *r);
/* The caller carries the actions out in their order; answers may come at once or later. */
void reconcile_step(struct reconcile *r, struct reconcile_event *ev, time_ms now,
    struct reconcile_actions *ret_actions);
void reconcile_actions_done(struct reconcile_actions *a);

/* The state of an object here; OBJ_PENDING when it is not known. ret_reason, ret_since may be NULL.
 */
enum object_state reconcile_status(
    const struct reconcile *r, const object_id *id, struct err *ret_reason, time_ms *ret_since);
/* The unresolved drift, as the next repair. Empty when converged. */
const struct plan *reconcile_pending(const struct reconcile *r);
const struct netstate *reconcile_desired(const struct reconcile *r);
const struct netstate *reconcile_actual(const struct reconcile *r);
/* Of the links in the current scope (reconcile_names), or all. */
const struct netstate *reconcile_actual_in_scope(const struct reconcile *r);
/* Nothing differs, nothing failed or is contested. */
bool reconcile_converged(const struct reconcile *r);
/* The same, and nothing is under way, paused or waited for. */
bool reconcile_is_still(const struct reconcile *r);
/* Updates a part of the actual state (link_scope_cut) while reconcile_is_still. The caller knows
 * that the difference needs no operation. false: `before` is not such a part. */
bool reconcile_update_actual(
    struct reconcile *r, const struct netstate *before, const struct netstate *after);
/* The links in the current scope; NULL: all. */
const struct link_names *reconcile_names(const struct reconcile *r);
/* The IDs of the objects in the current scope; NULL: all. */
const struct map *reconcile_incremental_objects(const struct reconcile *r);
/* Ends the current scope. */
void reconcile_widen(struct reconcile *r);
const struct render_notes *reconcile_notes(const struct reconcile *r);

struct reconcile_guest { /* another program's port, which a bridge of this name gets */
    const char *name, *bridge;
    object_id owner; /* of the bridge in which it is or was */
};
bool reconcile_each_guest(
    const struct reconcile *r, size_t *cursor, time_ms now, struct reconcile_guest *ret);

#endif
