/* state.h: the state that the agent's files share; only they and their tests include it.
 *
 * It has this node's identity and mode, the replicated data, and a pointer to the state of each
 * component (component_table.h). */
#ifndef KAR_AGENT_STATE_H
#define KAR_AGENT_STATE_H

#include "agent/agent.h"
#include "agent/component.h"
#include "base/log.h"
#include "base/map.h"
#include "intent/ledger/ledger.h"

/* --- client requests in progress -------------------------------------------------------------- */

enum task_type { TASK_JOB, TASK_WATCH, TASK_ERRAND, TASK_SURVEY, TASK_PING, TASK_MOVE };

struct agent_task {
    enum task_type type;
    struct agent_sink sink;
    bool heard; /* a client is listening */
};

struct deferred_reply;
struct gossip_actions;

/* --- drift ------------------------------------------------------------------------------------ */

struct drift { /* an external change, detected and repaired */
    object_id object;
    time_ms wall;
    struct err said;
    char kind[16], name[OBJECT_NAME_MAX + 1];
};

/* --- shared state ----------------------------------------------------------------------------- */

struct agent_join {
    struct join *step;         /* in progress; NULL: none */
    struct identity *identity; /* this node's identity after the join */
    char *name;
    struct deferred_reply *deferred_reply; /* for the caller of join or leave */
    bool dry;                              /* a dry run */
    bool storing;                          /* the admission is being committed */
    bool told;                   /* the store has META "joined": the members listed at admission */
    bool leaving;                /* this node's removal has yet to reach another member */
    struct value *asked;         /* author and message of a leave that waits for replication */
    bool announces;              /* the leave has yet to be announced */
    bool wiping;                 /* the store is being erased */
    bool forced;                 /* leave even if no node replaces this one as acceptor */
    struct acceptors successors; /* named by the removal that we voted for; they must receive it */
    time_ms until;               /* the deadline for leaving */
    time_ms began;
    struct deferred_reply *waiter;  /* the caller of join, while the node catches up; NULL: none */
    time_ms report_at, advanced_at; /* the next event for it; when `done` last changed */
    uint64_t done;                  /* as in struct catch_up */
    struct err first_boot;          /* why the join from a file waits; code 0: it does not */
};

struct pause {         /* of this node; only converge/pause.c writes it */
    time_ms until;     /* wall; 0: no operator has paused it */
    struct err reason; /* shown for waiting objects: "paused until 17:45 UTC" */
    time_ms check_at;  /* when the wall clock is read again */
    time_ms cut;       /* wall: the pause until then ended with a reboot */
    bool rebooted;     /* the host has rebooted during a pause */
};

struct former_cluster { /* whose host network this node keeps; only rollback/kept.c writes it */
    const char *node;   /* this node's name there; NULL: nothing is kept */
    cluster_id id;
    const struct map *objects; /* the set of their IDs */
};

struct identity {
    cluster_id cluster;
    node_id self;
    struct key_secret key;
    struct dh_secret session; /* of its sessions with other nodes */
    uint64_t stream;          /* the stream of this node's next change */
};

struct agent {
    struct agent_options opt;
    struct agent_api api;
    struct store *store;
    struct kernel *kernel;
    time_ms started;
    const struct component *const *components; /* the table, ended by NULL */
    /* Carries out and frees the actions of a protocol step; also called during a yield. */
    void (*carry_out)(struct agent *a, struct gossip_actions *actions);
    bool stopping; /* no new change is accepted */
    bool closing;  /* completions are only recorded */

    bool founded; /* in a cluster; otherwise `identity` is zero */
    struct identity identity;
    char node[NODE_NAME_MAX + 1];
    uint64_t seq; /* the last durable change in this node's stream */
    change_id prev;
    bool stream_is_known; /* cluster/stream.h: no other node has more of it */
    bool ledger_is_known; /* another member has the same, or the only other one is unreachable */
    struct {
        size_t removed; /* the number of removed members */
        time_ms from;   /* when that changed; earlier answers are ignored */
    } stream_asked;
    bool store_is_old; /* other nodes sent changes of this node that its store lacked */
    time_ms edited_at; /* an operator's last change on this node; 0: none since the start */
    hlc hlc_at_start;  /* of the store, when gossip began */
    hlc hlc;

    uint64_t epoch; /* the stored number of starts */
    bool removed;   /* from the cluster: the kernel is left unchanged */
    struct agent_join join;
    struct former_cluster former;
    struct ip login; /* the host's address at which the operator who set it up is logged in */

    struct intent *intent;  /* as replicated; see intent_in_effect */
    struct intent *amended; /* with this node's amendments; NULL: it has none */
    struct ledger *ledger;
    uint64_t generation;           /* how often intent or ledger changed */
    struct verdicts *verdicts;     /* on this node, for `intent` */
    struct history *history;       /* cluster/change_log.h */
    struct checkpoint *checkpoint; /* the compacted history: intent/history/checkpoint.h */
    struct members *members;       /* cluster/members.h */
    struct gossip *gossip;         /* the protocol; NULL: it has not started */

    void *states[COMPONENT_COUNT]; /* of the components, by row and by name */
#define COMPONENT_STATE(name, state) state *name;
    COMPONENTS(COMPONENT_STATE)
};

/* The configuration that this node's kernel follows: the cluster's, with the objects that the node
 * has rolled back or keeps from a former cluster. Valid until the next INPUT_CONFIG. */
static inline const struct intent *intent_in_effect(const struct agent *a)
{
    return a->amended ? a->amended : a->intent;
}

/* Why this node leaves its kernel unchanged; NULL: it is not paused. */
static inline const struct err *agent_paused(const struct agent *a)
{
    return a->pause->reason.code ? &a->pause->reason : NULL;
}

/* --- runtime.c -------------------------------------------------------------------------------- */

time_ms agent_now(const struct agent *a);
time_ms agent_wall(const struct agent *a);
/* The boot id of the host; "" if it is unknown. */
const char *agent_boot(const struct agent *a);
void agent_log(const struct agent *a, enum log_level level, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
struct value *time_value(time_ms wall); /* RFC 3339 text */

#endif
