/* tunnel_inner.h: the state of tunnel monitoring, shared by its files.
 *
 *   tunnel ──► mesh ──► end ──► path ──► far host
 *      └───► exception ──────────┘
 *
 * Overlays with the same endpoints form a mesh, and all meshes share the path to a remote endpoint.
 * A pair of tunnel and path has state of its own, an exception, only while it differs from the rest
 * of its mesh. Memory therefore grows with overlays plus nodes. */
#ifndef KAR_AGENT_HEALTH_TUNNEL_INNER_H
#define KAR_AGENT_HEALTH_TUNNEL_INNER_H

#include "agent/health/loss.h"
#include "agent/health/overload.h"
#include "agent/health/path_mtu.h"
#include "agent/health/tunnel.h"
#include "agent/probe/echo.h"
#include "agent/probe/hello.h"
#include "agent/probe/nat.h"
#include "agent/state.h"

enum {
    VISITS_PER_POLL = 512, /* of paths, of ends and of exceptions */
    DEAF_MS = 900, /* minimum duration of a one-way fault; an endpoint reports recovery at once */
};

enum end_class {
    END_WELL,
    END_SILENT,    /* its host does not answer beside the tunnel either */
    END_UNCARRIED, /* its host and its agent answer, but nothing comes through the tunnel */
    END_DEAF,      /* it is heard and hears nothing of us */
    END_CLASSES
};

/* What is known of a host beside its tunnels: one ping tells for all of them. */
struct far_host {
    struct agent *agent;
    struct echo_ask ask;
    uint64_t ping;       /* under way; 0: none */
    time_ms ping_at;     /* not again before */
    time_ms told;        /* when the last one was answered, or not */
    bool answers;        /* the last one */
    bool ever_answered;  /* any, since it last ignored one: silence means something */
    enum echo_hop hop;   /* what ARP or ND added to the last one */
    time_ms mute_at;     /* when a measurement went unanswered; 0: a ping was answered since */
    bool no_route;       /* the last one could not be sent for that reason */
    unsigned paths;      /* that lead to it */
    uint32_t route_link; /* index of the interface that the route to it leaves by; 0: unknown */
    bool route_in_mesh;  /* that interface leads to it in a routed mesh (host/mesh_links.h) */
    int64_t rtt_us;      /* of the last ping; 0: it was not answered */
    uint64_t measuring;  /* a ping under way that only renews rtt_us; 0: none */
    time_ms measured;
    uint16_t wrapping; /* bytes that WireGuard adds to the pings, if they go through it */
    struct path_mtu path;
    uint32_t searches; /* for the path MTU, begun so far */
    uint16_t needed;   /* the largest packet of its tunnels, since the last search began */
    uint64_t probing;  /* a probe of the path MTU under way; 0: none */
    time_ms search_at;
};

/* How a tunnel's packets leave this node. Compared as bytes. */
struct transport {
    enum linkkind kind;
    struct ip local, group; /* family 0: none */
    uint16_t port;
    bool encrypted, filtered;
    bool in_mesh;             /* other interfaces have the address too (host/mesh_links.h) */
    char under[IFNAME_BYTES]; /* the underlay interface; "": routes decide */
    uint32_t only_link;       /* its index, where the packet filter enforces it; otherwise 0 */
    uint32_t mtu;             /* of the device */
};

/* Requests for an overdue keepalive. {0}: none is overdue. */
struct requests {
    time_ms due, first, last;
    time_ms expired; /* when enough of them are unanswered; 0: more are needed */
    unsigned n;
    bool pending; /* the next one waits to be sent */
};

struct path_key {
    struct far_host *host;
    node_id node; /* zero: an endpoint outside the cluster, which sends no keepalives */
    struct ip group;
    enum linkkind kind;
    uint16_t port;
    bool encrypted, filtered;
};

struct tunnel_path {
    struct path_key key;
    struct far_host *host;
    struct ip address; /* of the endpoint; across NAT, the public one if it has one */
    bool crosses_nat;  /* by the configuration (intent/kinds/public_address.h) */
    size_t place;      /* in the list of all */
    struct {
        struct mesh **v;
        size_t n, cap;
    } meshes;
    struct mesh *lead; /* the largest of them */
    enum end_class class;
    bool is_member, drained;
    bool reached;      /* by gossip */
    bool ever_heard;   /* `rotates` and `via` are valid */
    bool rotates;      /* by its last keepalive */
    bool legacy;       /* its node expects a keepalive on every tunnel every HELLO_EACH_MS */
    bool unheard;      /* our keepalives name it */
    object_id via;     /* the overlay of its last keepalive */
    time_ms interval;  /* that its node has announced; 0: none */
    time_ms heard;     /* the last keepalive; before the first: when the path was added */
    time_ms resumed;   /* the first keepalive after a silence */
    time_ms busy_at;   /* the last keepalive with `busy` */
    time_ms witnessed; /* since when its agent is known to run during this silence; 0: it is not */
    time_ms host_down_at;         /* when failed pings last explained its silence */
    time_ms deaf_since;           /* 0: it hears us */
    time_ms recovered;            /* the last keepalive on a tunnel that was in doubt */
    unsigned recoveries;          /* such keepalives in close succession */
    const struct mesh *deaf_mesh; /* in which it said so; only compared */
    struct requests requests;
    const struct tunnel *request_tunnel; /* chosen for the next one; only compared */
};

/* What the keepalives of a remote endpoint show beyond its reachability. */
struct measures {
    uint32_t mtu;         /* there; 0: unknown */
    bool unlike;          /* it has differed from ours for longer than a change takes */
    time_ms unlike_since; /* 0: it does not differ */
    struct loss loss;
    unsigned reported_loss; /* percent, as its state says; 0: it is not lossy */
};

/* A remote endpoint of all tunnels of a mesh. */
struct tunnel_end {
    struct tunnel_path *path;
    /* Its rotation. The position also advances when a keepalive is overdue. */
    object_id position;
    uint32_t turn, step_ms;
    uint16_t overlays; /* 0: its rotation is unknown */
    time_ms turned;    /* the last keepalive of the rotation */
    time_ms due;       /* of the next one */
    time_ms heard;     /* any keepalive; 0: none */

    struct measures measures;
    uint32_t other_mtu;   /* of the last keepalive, if it differed from measures.mtu */
    uint16_t lost;        /* since the last keepalive of the rotation */
    time_ms sampled;      /* for measures.loss */
    uint32_t path_size;   /* of its largest packets, when the path was last checked */
    uint32_t path_search; /* the first of the host's searches that counts for this size */
    uint16_t path_limit;  /* the path MTU, if the tunnels' packets exceed it; otherwise 0 */
};

struct exception {
    struct tunnel *tunnel;
    struct tunnel_path *path;
    size_t place;    /* in the list of all */
    unsigned misses; /* rounds in a row without its keepalive */
    time_ms missed;  /* the first of them */
    time_ms heard;   /* before the first keepalive: when the exception was added */
    struct requests requests;
    bool uncarried, deaf;
    time_ms deaf_since;
    struct measures measures; /* mtu 0: as in the rest of the mesh */
};

/* The faults of the ends of a mesh, without those of drained nodes. */
struct mesh_summary {
    uint64_t generation; /* of struct tunnels */
    size_t lost_n, drained_n, without_handshake;
    size_t dead_n;            /* of the lost: those whose nodes gossip does not reach either */
    size_t lossy_n, narrow_n; /* of the others */
    size_t silent_n;
    const struct tunnel_end *silent; /* the first of the lost whose host does not answer */
    const struct tunnel_end *lost, *dead, *unlike, *lossy, *narrow; /* the first of each */
    unsigned loss_percent, path_mtu;                                /* the worst */
    int64_t rtt_us;
};

struct mesh {
    struct buf key;
    struct transport transport;
    unsigned overhead; /* bytes that its packets have beyond the MTU */
    struct {
        struct tunnel **v; /* by overlay ID, the order of the rotation */
        size_t n, cap;
    } tunnels;
    struct {
        struct tunnel_end *v;
        size_t n, cap;
    } ends;
    struct tunnel_end **by_node; /* the ends that are members */
    size_t members;
    uint64_t config; /* of struct tunnels, when the ends were resolved */
    time_ms heard;   /* from any end */
    bool leads;      /* some path depends on it for its keepalives */
    size_t legacy_paths;
    object_id position;
    uint32_t turn;
    int64_t step_us, next_us; /* of the rotation */
    struct mesh_summary summary;
};

struct tunnel {
    object_id overlay;
    rev_id revision; /* of the overlay */
    uint64_t config; /* of struct tunnels, when its mesh was chosen */
    struct mesh *mesh;
    uint32_t link; /* index of its device */
    struct {
        uint32_t *v; /* with a device for each endpoint: those that lead to members */
        size_t n, cap;
    } links;
    bool shared; /* `link` leads to some endpoint */
    struct mac mac;
    uint16_t sequence; /* of the next keepalive */
    uint64_t scan;     /* of struct tunnels, when it was last found */
    time_ms added, heard, said, asked;
    unsigned missed;       /* keepalives since `heard`, of all ends */
    struct map exceptions; /* by path */
    bool owes_answer, queued[2];
};

/* Keepalives outside the rotation. Each kind has its own budget. */
enum extra { EXTRA_ANSWER, EXTRA_REQUEST, EXTRAS };

struct extra_queue {
    struct tunnel **v;
    size_t n, cap;
    int64_t credit; /* in thousandths of a packet */
};

struct tunnels {
    struct map by_overlay; /* object id → tunnel */
    struct map by_link;    /* index of a device → tunnel */
    struct {
        struct mesh **v;
        size_t n, cap, next, next_end;
        struct map by_key;
    } meshes;
    struct {
        struct tunnel_path **v;
        size_t n, cap, next;
        struct map by_key;
    } paths;
    struct {
        struct exception **v;
        size_t n, cap, next;
        uint64_t refused; /* for lack of room */
    } exceptions;
    struct map agents;    /* node → whether its agent answers */
    struct map nat_peers; /* node → evidence of NAT */
    struct map hosts;     /* what is pinged → whether it answers */
    unsigned pings, measurements, searches, witnesses, nat_requests; /* under way */

    uint64_t config;     /* counts the changes that may move endpoints */
    uint64_t scanned;    /* `config` at the last full scan */
    uint64_t scan;       /* counts the full scans */
    uint64_t generation; /* counts the changes of verdicts */
    bool cover_stale, schedule_stale;
    bool is_scanning;        /* a scan yields, and paths lack their `lead` until it ends */
    bool is_checked;         /* no path has been unchecked at some poll since the start */
    unsigned polls;          /* only the first ones are counted */
    time_ms interval, round; /* in which every path, and every tunnel, gets a keepalive */
    size_t largest;          /* members of a mesh */
    struct extra_queue extras[EXTRAS];
    time_ms credited, busy_until;
    time_ms at, read_at; /* of the next poll, and of the next read */
    time_ms report_at;   /* of a fault that a new tunnel has deferred; 0: there is none */

    struct transport mesh_checked; /* the last one of this scan whose `in_mesh` was looked up */

    struct overload overload;
    uint64_t sent, received, dropped; /* packets */
    uint64_t visits; /* of ends, paths and exceptions outside of sending and receiving */
};

static inline time_ms longer(time_ms x, time_ms y)
{
    return x > y ? x : y;
}

/* Every request reaches all ends, so a large mesh makes few, and shares them. */
static inline bool mesh_is_large(const struct mesh *m)
{
    return m->members > MESH_SMALL_MAX;
}

/* --- tunnel_mesh.c --- */

/* Puts the tunnel into the mesh of its overlay, with up-to-date ends. `names` is an empty map that
 * the calls of one scan share; the caller frees it. */
void mesh_join(struct agent *a, struct tunnel *t, const struct object *overlay,
    const struct transport *transport, struct map *names);
void mesh_leave(struct agent *a, struct tunnel *t);
/* Frees the meshes without tunnels, and the paths without meshes. */
void meshes_sweep(struct agent *a);
/* NULL: the node has no end in the mesh. */
struct tunnel_end *mesh_end(const struct mesh *m, const node_id *node);
/* The next tunnel in the order of the rotation. */
struct tunnel *mesh_after(const struct mesh *m, const object_id *overlay);

/* --- tunnel_send.c --- */

/* Recomputes the intervals if they are stale. */
void schedule_update(struct agent *a);
void hellos_send(struct agent *a, time_ms now);
void tunnel_queue(struct agent *a, struct tunnel *t, enum extra kind);
void tunnel_unqueue(struct agent *a, struct tunnel *t);
uint32_t overlay_tag(const object_id *overlay);
/* Advances the requests for a keepalive that is overdue in the mesh. true: one is pending. */
bool requests_are_due(const struct agent *a, struct requests *r, const struct mesh *m);
bool requests_expired(const struct requests *r, time_ms now);
/* Another node has sent the same request, whose answer reaches all. */
void requests_overheard(const struct agent *a, struct requests *r, const struct mesh *m);

/* --- tunnel_path.c; like every *_look, path_look returns whether a verdict has changed --- */

/* `named`: the keepalive says that its sender hears nothing of us on this path. */
void path_hears(
    struct agent *a, struct tunnel_path *p, struct tunnel *t, const struct hello *h, bool named);
bool path_look(struct agent *a, struct tunnel_path *p, time_ms now);
/* A tunnel of the path has lost a keepalive, and then received one. */
void path_note_recovery(const struct agent *a, struct tunnel_path *p);
/* Whether that keeps happening, so that a few more lost keepalives prove nothing. */
bool path_loses_packets(const struct agent *a, const struct tunnel_path *p);
/* Whether a keepalive is expected on it, and since the start has neither come nor been missed. */
bool path_is_unchecked(const struct agent *a, const struct tunnel_path *p, time_ms now);
/* Copies what gossip knows of its node. */
void path_read_member(struct agent *a, struct tunnel_path *p);
bool path_is_silent(const struct agent *a, const struct tunnel_path *p, time_ms now);
/* Gossip has reached or lost its node a moment ago, so its status may be that of an earlier run. */
bool path_is_starting(const struct agent *a, const struct tunnel_path *p, time_ms now);
/* The route to the endpoint does not use the underlay interface, so the packet filter drops the
 * tunnel's packets. Pings do not show that: they are bound to the underlay. */
bool path_is_misrouted(const struct tunnel_path *p);
/* Whether, by its published status, the node has its endpoint of the tunnel and uses it. */
bool path_expects(const struct agent *a, const struct tunnel_path *p, const struct tunnel *t);

/* --- tunnel_end.c --- */

void tunnel_hears(struct agent *a, struct tunnel *t, const struct hello *h);
bool end_look(struct agent *a, struct mesh *m, struct tunnel_end *e, time_ms now);
/* The local MTU has changed, perhaps as a fault advised: verdicts about the old one end. */
void end_reconfigured(const struct mesh *m, struct tunnel_end *e);
bool measures_look(struct measures *x, uint32_t own_mtu, time_ms now);

/* --- tunnel_exception.c --- */

struct exception *exception_find(const struct tunnel *t, const struct tunnel_path *p);
/* Finds or adds it. NULL: there is no room. */
struct exception *exception_of(struct agent *a, struct tunnel *t, struct tunnel_path *p);
/* Whether exceptions that are not faults may be added or kept. */
bool exceptions_have_room(const struct agent *a);
/* Drops those whose path has left the tunnel's mesh; all of them if it has no mesh. */
void exceptions_prune(struct agent *a, struct tunnel *t);
/* May free it. */
bool exception_look(struct agent *a, struct exception *x, time_ms now);

/* --- tunnel_report.c --- */

extern const struct metric *const tunnel_metrics[];
struct value *tunnels_status(const struct agent *a);
void tunnels_judge(struct agent *a);
void tunnels_sample(struct agent *a, struct exposition *x);

/* --- far_host.c --- */

/* The host of an address, as a tunnel reaches it; to be released. */
struct far_host *far_host_of(struct agent *a, const struct transport *t, const struct ip *to);
/* The same for a node across NAT, whose host is reached only through WireGuard. */
struct far_host *far_host_across_nat(struct agent *a, const struct transport *t, const char *node);
void far_host_release(struct far_host *h);
/* Looks route_link up. */
void far_host_route(struct far_host *h);
/* NULL: it is not known. */
const struct netif *far_host_route_link(const struct far_host *h);
/* Unless it was pinged a moment ago; looks the route up, too. */
void far_host_ping(struct far_host *h);
/* Renews its round-trip time when that is old. */
void far_host_measure(struct far_host *h, time_ms now);
/* Checks from time to time that packets of this size reach it. */
void far_host_check_path(struct far_host *h, uint16_t size, time_ms now);

/* --- tunnel_nat.c --- */

/* For a silent path: renews its evidence from time to time. true: a request is in flight. */
bool path_look_for_nat(struct agent *a, const struct tunnel_path *p, time_ms now);
/* NULL: there is none, or it does not concern the path. */
const struct nat_evidence *path_nat_evidence(const struct agent *a, const struct tunnel_path *p);
void nat_peers_done(struct agent *a);

/* --- witness.c --- */

/* Whether a node's agent was there at a time. */
bool witness_saw(struct agent *a, const node_id *node, time_ms since);
void witnesses_done(struct agent *a);

#endif
