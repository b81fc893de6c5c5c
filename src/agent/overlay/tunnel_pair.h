/* tunnel_pair.h: a handshake: a point-to-point tunnel is created once both endpoints are ready
 * (docs/adr/0019).
 *
 *   rendered, except for the peer ──► ready ──► overlay.hold ──► yes ──► recorded ──► created
 *                                       ▲            │
 *                                       └── no, or timeout: retry with backoff
 *
 * Only a ready endpoint sends the request, so one exchange informs both nodes. Each records the
 * result durably before it creates its endpoint, and needs no handshake after a restart. */
#ifndef KAR_AGENT_OVERLAY_TUNNEL_PAIR_H
#define KAR_AGENT_OVERLAY_TUNNEL_PAIR_H

#include "api/agent.h"
#include "netcfg/render/render.h"

struct agent;

enum {
    TUNNEL_PAIR_ASK_MAX = 256,        /* tunnels per request: 9 KiB */
    TUNNEL_PAIR_AGAIN_MS_MIN = 250,   /* retry delay after a refusal … */
    TUNNEL_PAIR_AGAIN_MS_MAX = 30000, /* … doubled, up to this */
    TUNNEL_PAIR_GRACE_MS = 5000,      /* a tunnel is `applying` this long, then `waiting` */
};

struct tunnel_pair { /* a tunnel with one endpoint on this node */
    object_id object;
    node_id peer; /* the node of the remote endpoint */
    bool held;    /* both endpoints have confirmed */
    bool ready;   /* only the peer's confirmation is missing */
    bool waits;   /* the wait is not transient; see `reason` */
    bool said;    /* `reason` came from the peer */
    struct err *reason;
    time_ms since;     /* when it became ready */
    time_ms at, pause; /* time of the next request; retry delay */
};

struct tunnel_pair_commit;
struct tunnel_pairs {
    struct map by_object;               /* object id → struct tunnel_pair */
    struct map peers;                   /* node id → struct tunnel_pair_ask */
    struct tunnel_pair_commit *commits; /* in progress */
    time_ms at;                         /* the next deadline, or TIME_NEVER */
};

/* The known state of the remote endpoint, for struct render_gate. */
enum render_pair tunnel_pair_of(
    struct agent *a, const struct object *overlay, const char *node, struct err *ret_reason);

/* The method overlay.hold: `from` is ready for these tunnels. Answers for each whether this node is
 * ready too. */
struct agent_task *agent_overlay_hold(
    void *ctx, const node_id *from, const struct value *objects, const struct agent_sink *sink);

/* --- shared by tunnel_pair*.c ----------------------------------------------------------------- */

struct tunnel_pair *tunnel_pair_find(const struct agent *a, const object_id *id);
/* The node of the remote endpoint. false: not a point-to-point tunnel of this node. */
bool tunnel_pair_peer_of(const struct agent *a, const struct object *overlay, node_id *ret_peer);
/* `peer` has confirmed these tunnels, which are ready here. They are planned at once; the journal
 * of that plan is committed after the records, and shares their sync. */
void tunnel_pair_record(struct agent *a, const node_id *peer, const object_id *v, size_t n);
/* Schedules a retry with backoff. `why_not`: a lasting reason to report, or NULL. `said`: that
 * reason came from the peer. */
void tunnel_pair_again(
    struct agent *a, struct tunnel_pair *h, const struct err *why_not, bool said);

/* Sends the due requests to each reachable peer. */
void tunnel_pair_ask(struct agent *a);
/* Whether a request to this peer is in flight. */
bool tunnel_pair_is_asked(const struct agent *a, const node_id *peer);
void tunnel_pair_asks_done(struct agent *a);

#endif
