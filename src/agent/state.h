/* state.h: the state that the agent's files share; only they and their tests include it.
 *
 * It has this node's identity, and a pointer to each part. A part is defined in the header named
 * beside its pointer, or privately in its own file. kard/agent.c creates the parts. */
#ifndef KAR_AGENT_STATE_H
#define KAR_AGENT_STATE_H

#include "agent/agent.h"
#include "agent/events.h"
#include "agent/record.h"
#include "base/log.h"
#include "base/map.h"

/* --- what is under way for somebody (changes/job.c, membership/init.c, watch.c) ------------- */

enum task_type { TASK_JOB, TASK_WATCH, TASK_ERRAND, TASK_SURVEY, TASK_PING, TASK_MOVE };

struct agent_task {
    enum task_type type;
    struct agent_sink sink;
    bool heard; /* somebody listens */
};

struct deferred_reply;
struct watch;

/* --- what is told of ------------------------------------------------------------------------- */

struct drift { /* somebody's hand, seen and repaired */
    object_id object;
    time_ms wall;
    struct err said;
    char kind[16], name[OBJECT_NAME_MAX + 1];
};

/* --- what other parts keep here: their headers say what they do ------------------------------- */

struct agent_join {
    struct join *step;         /* under way; NULL: none */
    struct identity *identity; /* who we are to be */
    char *name;
    struct deferred_reply *deferred_reply; /* who waits for it: joining or leaving */
    bool dry;                              /* only a preview is asked for */
    bool storing;                          /* the admission is on its way to the store */
    bool told;           /* META "joined" is in the store: members that we were told of */
    bool leaving;        /* our removal is made, somebody has still to hear it */
    struct value *asked; /* author and message of a leave that waits for replication */
    bool announces;      /* the others have yet to learn that it leaves */
    bool wiping;         /* the store is being emptied */
    bool forced;         /* it leaves also if nobody takes its place as acceptor */
    struct acceptors
        successors; /* named by our removal, which we voted for: they must hear of it */
    time_ms until;  /* of leaving */
    time_ms began;
    struct deferred_reply *waiter;  /* the caller of join, while the node catches up; NULL: none */
    time_ms report_at, advanced_at; /* the next event for it; when `done` last changed */
    uint64_t done;                  /* as in struct catch_up */
    struct err first_boot;          /* why the join from a file waits; code 0: it does not */
};

struct pause {         /* of this node */
    time_ms until;     /* wall; 0: it is not paused */
    struct err reason; /* what waits says so: "paused until 17:45 UTC" */
};

struct identity {
    cluster_id cluster;
    node_id self;
    struct key_secret key;
    struct dh_secret session; /* of its sessions with other nodes */
    uint64_t stream;          /* the one that our next change continues */
};

struct agent {
    struct agent_options opt;
    struct agent_api api;
    struct store *store;
    struct kernel *kernel;
    time_ms started;
    const struct agent_listener *listeners; /* of events.h */
    size_t listeners_n;
    bool stopping; /* no new change is taken */
    bool closing;  /* what comes back is only noted */

    bool founded; /* a cluster is there; before that `is` is zero */
    struct identity identity;
    char node[NODE_NAME_MAX + 1];
    uint64_t seq; /* our last durable change in our stream */
    change_id prev;
    bool stream_is_known; /* stream.h: nobody has more of it than we do */
    bool ledger_is_known; /* another member has the same, or the only other one is away */
    struct {
        size_t removed; /* members; when that number changes, … */
        time_ms from;   /* … the others are heard anew */
    } stream_asked;
    bool store_is_old; /* others gave back changes of ours */
    time_ms edited_at; /* an operator's last change on this node; 0: none since the start */
    hlc hlc_at_start;  /* of the store, when gossip began */
    hlc hlc;

    struct {
        void **v;
        size_t n, cap;
    } part_states; /* of PART_NEW */
    struct intent *intent;
    struct ledger *ledger;
    struct confirmations *confirmations;         /* confirmation.h */
    struct ledger_queue *queue;                  /* ledger/queue.c */
    struct voting *voting;                       /* ledger/vote.c */
    struct voter_incarnation *voter_incarnation; /* ledger/voter_incarnation.h */
    struct verdicts *verdicts;                   /* of this node, for the intent as it is */
    struct history *history;                     /* change_log.h */
    struct checkpoint *checkpoint;               /* what is collected: intent/checkpoint.h */
    struct compaction *compaction;               /* compaction.h */

    struct members *members;   /* members.h */
    struct gossip *gossip;     /* the protocol's step; NULL: this node is alone, or not ready */
    struct protocol *protocol; /* peers/protocol.h */
    struct intake *intakes;    /* under way to the store */
    uint64_t epoch;            /* starts so far, as the store has it */
    struct tokens *tokens;     /* token_table.h */
    struct agent_join join;
    struct pool_keeper *pool_keeper; /* membership/pool_keeper.c */
    struct api_tokens *api_tokens;   /* api_tokens.h */
    struct agent_calls *calls;       /* peers/call.c */
    struct agent_echoes *echoes;     /* converge/reachability.c */
    struct agent_fact *fact;         /* converge/published_state.c */
    struct agent_vnis *vnis;         /* converge/vnis.c */
    struct vni_reuse *vni_reuse;     /* converge/vni_reuse.h */
    struct agent_health *health;     /* converge/health.c, and its parts: */
    struct tunnels *tunnels;
    struct gateways *gateways;
    struct duplicates *duplicates;
    struct collisions *collisions;
    struct lacp_watch *lacp;
    struct carriers *carriers;
    struct lost_nics *lost_nics;
    struct presences *presences;
    struct arrivals *arrivals;
    struct exits *exits;
    struct arp_watch *arp;
    struct vlan_watches *vlan_watches;
    struct neighbors *neighbors;     /* neighbors.c */
    struct cabled_nics *cabled_nics; /* converge/cabled_nics.c */
    struct checking *checking;       /* changes/preflight.h */
    uint64_t generation;             /* how often intent or ledger changed */
    bool removed;                    /* from the cluster: the kernel is left as it is */
    struct pause pause;
    time_ms pause_at;           /* the wall clock is looked at again */
    time_ms pause_cut;          /* wall: the pause until then ended with a reboot */
    time_ms self_at, self_last; /* node_self.c: our own object is looked at; was changed */
    struct {
        unsigned merges; /* in a row */
        bool is_merge;   /* of the last draft */
    } self_edit;
    struct { /* membership/take_over.c */
        time_ms hand_back_at;
        struct deferred_reply *waiter; /* gets `result` when the kernel is at rest; NULL: none */
        struct value *result;
    } take_over;
    struct ip login; /* converge/management.c: where who set this node up is logged in */

    struct converge *converge;                       /* converge/converge.h */
    struct netstate *address_record;                 /* converge/address_record.h */
    struct boot *boot;                               /* converge/boot.c */
    struct repair_log *repair_log;                   /* converge/repair_log.c */
    struct kept *kept;                               /* converge/kept.h */
    struct recovery *recovery;                       /* converge/recovery.c */
    struct encryption *encryption;                   /* converge/encryption.c */
    struct firewall_watch *firewall;                 /* converge/firewall.c */
    struct detached_ports *detached;                 /* converge/detached.c */
    struct learning *learning;                       /* converge/learning.h */
    struct baseline *baseline;                       /* converge/baseline.h */
    struct guard *guard;                             /* changes/guard.c */
    struct tunnel_pairs *tunnel_pairs;               /* converge/tunnel_pair.h */
    struct incoming_preflights *incoming_preflights; /* converge/preflight_incoming.c */
    struct agent_dhcp *dhcp;                         /* converge/dhcp.h */
    struct agent_dns *dns;                           /* converge/dns.c */
    struct root_helper *helper;                      /* root_helper.c */
    struct agent_vale *vale;                         /* converge/vale.c */
    struct guest_service *guest_service;             /* converge/guest_service.c */
    struct edit_leases *edit_leases;                 /* edit_lease/holder.c */
    struct grantor *grantor;                         /* edit_lease/grantor.c */
    struct fresh_read *fresh_reads;                  /* edit_lease/fresh_read.c: in progress */
    struct jobs *jobs;                               /* changes/job.h */
    bool jobs_look;                                  /* one may be over already */
    struct sampler *sampler;                         /* monitor/sampler.h */
    struct alert_hook *alert_hook;                   /* alert_hook.h */
    struct own_reserve *reserve;                     /* ledger/own_reserve.c */
    struct reserve_keeper *reserve_keeper;           /* membership/reserve_keeper.c */
    struct watches *watches;                         /* watch.c */
    struct deferred_replies *deferred_replies;       /* reply.c */
    struct ping *pings;                              /* query/ping.c: under way */
    struct port_move *port_moves;                    /* changes/port_move.c: under way */
    struct guest_searches *guest_searches;           /* query/guest_search.c */
    struct survey *surveys;                          /* peers/survey.c: under way */
};

/* --- self.c ----------------------------------------------------------------------------- */

/* A part's state, zeroed. The agent frees it after the `done` of every part, so a `done` may still
 * read the others. */
void *agent_part_new(struct agent *a, size_t bytes);
#define PART_NEW(a, type) ((type *)agent_part_new(a, sizeof(type)))

time_ms agent_now(const struct agent *a);
time_ms agent_wall(const struct agent *a);
/* The boot id of the host; "" if it is unknown. */
const char *agent_boot(const struct agent *a);
void agent_log(const struct agent *a, enum log_level level, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
/* Errors: ERR_NO_CLUSTER. */
int agent_founded(const struct agent *a, struct err *e);
/* The same, and not removed from it, and it knows what the others know: it may change things.
 * Errors: ERR_NO_CLUSTER, ERR_DENIED, ERR_BUSY. */
int agent_is_member(const struct agent *a, struct err *e);
/* {cluster: {name, id}, node: {name, id}}; both null before a cluster is founded. */
struct value *agent_identity_value(const struct agent *a);
/* Our name, from the node object. */
void agent_name_read(struct agent *a);
/* NULL, or a node of the cluster. Errors: ERR_NODE_UNKNOWN. */
int agent_node_known(const struct agent *a, const char *node, struct err *e);

/* Whether this node hears the member of this name now. */
bool agent_reaches(const struct agent *a, const char *node);
struct value *time_value(time_ms wall); /* RFC 3339 text */

/* --- watch.c ---------------------------------------------------------------------------- */

struct agent_task *agent_watch(
    void *ctx, const struct agent_watch_ask *ask, const struct agent_sink *sink);
void watches_make(struct agent *a);
void watch_forget(struct agent *a, struct watch *w);
void watches_done(struct agent *a);
void watch_object(
    struct agent *a, const struct object *o, const char *state, const struct err *reason);
/* The same on another node; `reason` as a value, or NULL. */
void watch_object_at(struct agent *a, const struct object *o, const char *node, const char *state,
    const struct value *reason);
bool watch_wants_objects(const struct agent *a);
bool watch_wants_nics(const struct agent *a);
void watch_member(struct agent *a, const char *name, const char *state);
void watch_change(struct agent *a, const struct change *c);
void watch_confirm(struct agent *a, struct value *confirm); /* takes it over */
void watch_drift(struct agent *a, const struct drift *d, bool standing);
void watch_nic(struct agent *a, const char *name, const char *state, bool link);

#endif
