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
    TUNNEL_PAIR_ASK_MAX = 256,        /* tunnels of one question: 9 KiB */
    TUNNEL_PAIR_AGAIN_MS_MIN = 250,   /* until a no is asked again … */
    TUNNEL_PAIR_AGAIN_MS_MAX = 30000, /* … doubled, up to this */
    TUNNEL_PAIR_GRACE_MS = 5000, /* so long a tunnel is said to be applied, then to be waiting */
};

struct tunnel_pair { /* a tunnel with one end here */
    object_id object;
    node_id peer; /* where the other one is */
    bool held;    /* by both */
    bool ready;   /* nothing but the other end is lacking here */
    bool waits;   /* and that is going to last: `reason` */
    bool said;    /* the other end says so, not this one of it */
    struct err *reason;
    time_ms since;     /* it is ready */
    time_ms at, pause; /* when it is asked about again */
};

struct tunnel_pair_commit;
struct tunnel_pairs {
    struct map by_object;               /* object id → struct tunnel_pair */
    struct map peers;                   /* node id → the question under way there */
    struct tunnel_pair_commit *commits; /* records under way to the store */
    time_ms at;                         /* when something is due; TIME_NEVER: nothing is */
};

/* For rendering: the other end, as far as it is known (struct render_gate). */
enum render_pair tunnel_pair_of(
    struct agent *a, const struct object *overlay, const char *node, struct err *ret_reason);

/* The API's function: another node is ready for these tunnels; for each, whether this one is. */
struct agent_task *agent_overlay_hold(
    void *ctx, const node_id *from, const struct value *objects, const struct agent_sink *sink);

/* --- between overlay/tunnel_pair.c and overlay/tunnel_pair_ask.c
 * ------------------------------------------------ */

struct tunnel_pair *tunnel_pair_find(const struct agent *a, const object_id *id);
/* Who has the other end of a tunnel with one end here. false: it is no such tunnel. */
bool tunnel_pair_peer_of(const struct agent *a, const struct object *overlay, node_id *ret_peer);
/* `peer` holds these tunnels, which are ready here. They are planned at once; the journal of that
 * plan is committed behind the records, and shares their sync. */
void tunnel_pair_record(struct agent *a, const node_id *peer, const object_id *v, size_t n);
/* Not now: asked about again after a pause; `why_not` (NULL: none to tell), which the other end
 * said or not, is going to last. */
void tunnel_pair_again(
    struct agent *a, struct tunnel_pair *h, const struct err *why_not, bool said);

/* overlay/tunnel_pair_ask.c: asks each member that is reached about what is due. */
void tunnel_pair_ask(struct agent *a);
/* Whether a question to this member is under way. */
bool tunnel_pair_is_asked(const struct agent *a, const node_id *peer);
void tunnel_pair_asks_done(struct agent *a);

#endif
