/* component.h: the descriptor by which a feature takes part in the agent.
 *
 * A feature defines NAME_component in its own file, and has a row in component_table.h. Every
 * member of the descriptor is optional. Hooks are called in the order of the table; `stop`, `reset`
 * and `done` in the opposite order. */
#ifndef KAR_AGENT_COMPONENT_H
#define KAR_AGENT_COMPONENT_H

#include "agent/component_table.h"
#include "agent/delta.h"
#include "agent/exposition.h"

struct checks;
struct words;

/* A component always works on an ordinary member. These flags add other modes of the node. */
enum {
    RUNS_PAUSED = 1 << 0,
    RUNS_REMOVED = 1 << 1,
    RUNS_WITHOUT_CLUSTER = 1 << 2,
    RUNS_STOPPING = 1 << 3,
    RUNS_AS_MEMBER = RUNS_PAUSED,
    RUNS_UNTIL_STOP = RUNS_PAUSED | RUNS_REMOVED | RUNS_WITHOUT_CLUSTER,
    RUNS_ALWAYS = RUNS_UNTIL_STOP | RUNS_STOPPING,
};

/* Of equally severe faults of an object, the one with the first rank is shown: causes come before
 * their effects. Within a rank the order of the table decides. */
enum fault_rank {
    RANK_OBJECT,
    RANK_LINK,
    RANK_SWITCHING,
    RANK_ADDRESS,
    RANK_PATH,
    RANK_SERVICE,
    FAULT_RANKS
};

/* Conditions that a lower layer has to know of. */
enum condition {
    COND_COMMITTING,       /* a commit with data of the cluster is in progress */
    COND_AWAITS_MANAGER,   /* another network manager has yet to configure an interface */
    COND_RENDER_PENDING,   /* it is about to request a full render */
    COND_UNCONVERGED,      /* the node is not converged, although the kernel may be */
    COND_BACK_END_DIFFERS, /* a back end outside the kernel may differ from the configuration */
    COND_BACK_END_UNSEEN,  /* one has yet to report what it has */
    COND_BACK_END_USED,    /* one may have ports that kar has created since the host booted */
    COND_BACK_END_NEWER,   /* when kard started, one had a port that the database has never had */
};

struct startup {
    const struct netstate *actual;
    bool skip_undo; /* set by a hook: the undo journal must not be applied */
};

struct status_member {
    const char *key;
    struct value *(*value)(const struct agent *a); /* the caller's; NULL leaves the member out */
};

struct component {
    /* --- life cycle --- */
    size_t state_bytes; /* of a->NAME, zeroed; every state is readable until the last `done` */
    void (*init)(struct agent *a);
    int (*load)(struct agent *a, struct err *e);       /* its records, after the history */
    void (*start)(struct agent *a, struct startup *s); /* before the first render */
    void (*stop)(struct agent *a); /* answers waiting clients; may be called twice */
    void (*done)(struct agent *a); /* frees what its state owns; the store may be closed */
    /* When the node leaves its cluster, a component goes through stop, done, init and load. One
     * that survives, because it belongs to the host, gets `reset` instead. */
    bool survives_leave;
    void (*reset)(struct agent *a);

    /* --- work --- */
    unsigned runs;                 /* RUNS_*: the modes in which the next two are called */
    bool (*work)(struct agent *a); /* one bounded piece; false: nothing was due */
    time_ms (*deadline)(const struct agent *a);
    unsigned inputs; /* INPUT_*; delivered in every mode */
    void (*changed)(struct agent *a, const struct delta *d);
    bool (*reports)(const struct agent *a, enum condition c);

    /* --- converge --- */
    /* A copy of `in` with the objects that this node uses instead, the caller's; NULL: none. */
    struct intent *(*amend)(struct agent *a, const struct intent *in);
    void (*render_inputs)(struct agent *a, struct render_host *host);
    void (*render_gate)(struct render_gate *gate, bool draft);   /* its context is the agent */
    void (*claim)(const struct agent *a, struct netstate *dump); /* marks more rows as kar's */
    bool (*pauses)(const struct agent *a, struct err *ret_reason);
    /* Adds the running guests that its back end would disconnect at the end of a pause. With
     * `only_unknown`, those whose port the database has never had (rollback/leftovers.h). */
    void (*leftover_guests)(const struct agent *a, bool only_unknown, struct words *ret);

    /* --- the states of objects (status/object_state.h) --- */
    /* true: this state replaces all others. ret_since is wall time. */
    bool (*override_state)(const struct agent *a, const object_id *id, enum object_state *ret_state,
        struct err *ret_reason, time_ms *ret_since);
    /* For an object that the reconciler has as active or pending. true: the object also lives in a
     * back end, whose state may have replaced that. `since` is monotonic. */
    bool (*back_end_state)(const struct agent *a, const struct object *o, enum object_state *state,
        struct err *reason, time_ms *since);
    void (*faults)(struct agent *a); /* calls health_note for each (status/health.h) */
    enum fault_rank fault_rank;
    /* How long after a start it may take to find a fault, if that can exceed PROBING_MS. */
    time_ms (*probing_ms)(const struct agent *a);

    /* --- reports --- */
    struct status_member publish; /* of the status that this node sends to the others */
    /* That member may be long. It is sent in the annex, and composed only after status_publish. */
    bool publishes_list;
    struct status_member status; /* of the method `status` */
    void (*doctor)(const struct agent *a, struct checks *l);
    const struct metric *const *metrics; /* METRIC_LIST */
    void (*sample)(
        struct agent *a, struct exposition *x); /* outside a cluster only if it survives */
};

#define COMPONENT_DECLARATION(name, state) extern const struct component name##_component;
COMPONENTS(COMPONENT_DECLARATION)

#define COMPONENT_INDEX(name, state) COMPONENT_##name,
enum { COMPONENTS(COMPONENT_INDEX) COMPONENT_COUNT };

/* Visits the descriptors that have this hook. */
#define FOR_COMPONENTS(a, c, hook)                                                               \
    for (const struct component *const *row_ = (a)->components, *c; (c = *row_) != NULL; row_++) \
        if (c->hook)

void components_init(struct agent *a);
/* Errors: ERR_STORE_*. */
int components_load(struct agent *a, struct err *e);
void components_stop(struct agent *a);
void components_done(struct agent *a);
/* See `survives_leave`. The store has been erased. */
void components_leave(struct agent *a);

/* Whether any component reports the condition. */
bool components_report(const struct agent *a, enum condition c);
/* Whether its `runs` covers the node's present mode. */
bool component_runs(const struct agent *a, const struct component *c);

#endif
