/* gossip_inner.h: private to the protocol's step: gossip.c combines the parts, gossip_in.c
 * dispatches received messages to them, and gossip_out.c sends their output. */
#ifndef KAR_GOSSIP_GOSSIP_INNER_H
#define KAR_GOSSIP_GOSSIP_INNER_H

#include "base/map.h"
#include "gossip/call.h"
#include "gossip/fact.h"
#include "gossip/frame.h"
#include "gossip/member/member.h"
#include "gossip/replica/replica.h"
#include "gossip/session/joins.h"
#include "gossip/session/session.h"

enum {
    WAIT_BYTES_MAX = 1 << 20, /* letters to one member that wait for a session; beyond, the oldest
                                 go: four answers to a pull */
    WAIT_LETTERS_MAX = 1024,
    WAIT_MS = 5000,        /* … for so long; then they are asked for again, or no longer true */
    STREAM_RETRY_MS = 500, /* a stream that led nowhere is tried again after this … */
    STREAM_RETRY_MAX_MS = 16000, /* … doubled, up to this */
    DRAW_ANY_MAX = 64,       /* among more members recent ones are drawn: they need no handshake */
    SUMMARY_CLOCK_BYTES = 8, /* of what rides on probes: the wall clock */
    REMOVAL_AGAIN_MS = 1000, /* who is out is told so again after this, if it speaks */
};

/* What is kept of a member while letters wait for it, or connections to it fail. */
struct peer {
    node_id id;
    struct outbox wait; /* letters, oldest first */
    size_t wait_bytes;
    time_ms wait_until;
    bool listed;           /* in gossip.ready */
    unsigned stream_fails; /* in a row */
    time_ms stream_after;  /* none is opened before */
};

struct gossip {
    struct gossip_options opt;
    time_ms now;          /* of the step under way */
    bool clocked;         /* GE_CLOCK came: */
    time_ms clock_ahead;  /* our wall clock less `now` */
    time_ms rtt;          /* typical of our probes */
    struct roster roster; /* v NULL: read when it is needed */
    struct sessions *sessions;
    struct members *members;
    struct replica *replica;
    struct facts *facts;
    struct bindings *bindings;
    struct calls *calls;
    struct joins *joins;
    struct streams streams;
    struct gossip_view session_view; /* removal.c */
    struct map told;                 /* node_id → what who is out was told */
    struct map peers;                /* node_id → struct peer * */
    size_t waiting_n;                /* peers with letters that wait */
    struct {
        node_id *v;
        size_t n, cap;
    } ready; /* peers to be sent to at the end of this step */
    /* What the parts say in this step. */
    struct outbox out;
    struct replica_out replica_out;
    struct member_news member_news;
    struct fact_news fact_news;
    struct {
        struct change **v;
        size_t n, cap;
    } introduced; /* admissions that were shown, and believed */
    struct gossip_stats stats;
};

/* --- gossip.c --------------------------------------------------------------------------------- */

/* A slot of format 1 is the founder's, whose key hashes to the cluster's id.
 * Errors: ERR_SIGNATURE. */
int gossip_slot_verify(const struct gossip *g, const struct slot *s, struct err *e);

/* --- removal.c -------------------------------------------------------------------------------- */

/* Fills session_view: the members that may have a session. */
void removal_view(struct gossip *g);
void removal_done(struct gossip *g);
/* A member that is out: it hears so now, unless it was told the same already. */
void removal_tell(
    struct gossip *g, const struct member_record *m, time_ms now, struct gossip_actions *ret);
/* Something came from a member. true: it is out; it was told so, and nothing of it counts. */
bool removal_answer(struct gossip *g, const struct session_in *in, const struct endpoint *at,
    time_ms now, struct gossip_actions *ret);
/* A member says that we are out (n 0: and shows nothing). Errors: ERR_SYNTAX, ERR_SIGNATURE: what
 * it shows is no proof. */
int removal_heard(const struct gossip *g, const node_id *by, const uint8_t *p, size_t n,
    struct gossip_actions *ret);

/* --- gossip_in.c ------------------------------------------------------------------------------ */

void gossip_datagram(
    struct gossip *g, const struct gossip_event *ev, time_ms now, struct gossip_actions *ret);
void gossip_stream(
    struct gossip *g, const struct gossip_event *ev, time_ms now, struct gossip_actions *ret);

/* --- gossip_out.c ----------------------------------------------------------------------------- */

/* There is a session now: what waits for it goes at the end of this step. */
void gossip_up(struct gossip *g, const node_id *peer);
/* A stream of ours led nowhere: another way, later. */
void gossip_stream_failed(struct gossip *g, const node_id *peer, time_ms now);
void gossip_stream_worked(struct gossip *g, const node_id *peer);
/* The next stream to it may be opened at once. */
void gossip_stream_retry(struct gossip *g, const node_id *peer);
/* Forgets what is kept for sending to it. */
void gossip_peer_forget(struct gossip *g, const node_id *peer);
/* Joins letters to packets, seals them, and sends what there is a session for. */
void gossip_send(struct gossip *g, time_ms now, struct gossip_actions *ret);
/* Letters that waited for too long are dropped. */
void gossip_wait_tick(struct gossip *g, time_ms now);
time_ms gossip_wait_deadline(const struct gossip *g);
void gossip_peers_done(struct gossip *g);

#endif
