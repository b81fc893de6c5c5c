/* fact.h: replicates the status that each node publishes (Scuttlebutt, van Renesse et al. 2008:
 * one writer each, the highest version wins).
 *
 * A fact is one signed record per node, kept in memory only: a small head, and an annex that may be
 * large and costs nothing while it is unchanged. Its version is the epoch of the node's start and a
 * counter. The node pushes the difference from the previous version (fact_record.h), in a large
 * cluster along fact_relay.h. Every probe carries a fingerprint of all facts; if that differs, a
 * digest of versions finds the stale ones. A fact is dropped when its node is removed, or has been
 * dead or stopped for FACT_KEEP_MS. Facts of dead nodes are not part of the fingerprint. */
#ifndef KAR_GOSSIP_FACT_H
#define KAR_GOSSIP_FACT_H

#include "gossip/outbox.h"
#include "gossip/peers.h"
#include "gossip/step.h"

enum {
    FACTS_SUMMARY_BYTES = 8,
    FACTS_BYTES_MAX = 2 * GOSSIP_ANNEXES_BYTES, /* of all nodes together */
    FACT_KEEP_MS = 60000,                       /* after its node was held for dead */
    FACT_DIGEST_MAX = 1024,                     /* versions in one digest: 28 KiB */
    FACT_PULL_MAX = 64,                         /* nodes that one pull names */
    FACT_ANSWER_BYTES_MAX = 128 * 1024,
    FACT_GAP_MS = 1000,      /* between two digests to one member; doubled … */
    FACT_GAP_MAX_MS = 60000, /* … up to this while they bring nothing */
    FACT_SETTLE_MS = 100, /* among many FACT_GAP_MS holds for all members together, and is doubled
                             while facts come more often than this */
    FACT_SERVE_BYTES_PER_S = 4 << 20, /* to one member */
};

struct facts;

struct facts_options {
    node_id self;
    cluster_id cluster;
    uint32_t epoch;
    struct key_secret identity; /* copied, wiped by facts_free */
    const struct gossip_view *view;
    struct peers peers;
    struct entropy entropy;
};

struct fact_news {
    struct gossip_action *v; /* GA_FACT; the caller may take them over */
    size_t n, cap;
    uint32_t own_epoch; /* for GA_EPOCH; 0: none */
};
void fact_news_done(struct fact_news *l);

struct facts *facts_new(const struct facts_options *opt, time_ms now);
void facts_free(struct facts *f);

/* GE_FACT; the same content again is not published. Errors: ERR_LIMIT. */
int facts_set(struct facts *f, const struct gossip_event *ev, time_ms now, struct outbox *out);

/* Any MESSAGE_FACT* of an authenticated member.
 * Errors, for statistics: ERR_SYNTAX, ERR_SIGNATURE, ERR_LIMIT. */
int facts_message(struct facts *f, const node_id *from, const struct message *msg, time_ms now,
    struct outbox *out, struct fact_news *news);

/* Rides on PING and ACK beside replica_summary: appends FACTS_SUMMARY_BYTES. */
void facts_summary(const struct facts *f, struct buf *ret);
int facts_summary_heard(struct facts *f, const node_id *from, const uint8_t *p, size_t n,
    time_ms now, struct outbox *out);

/* GA_MEMBER's news: the dead are forgotten after a while, the living are not. */
void facts_member(struct facts *f, const node_id *id, enum member_state state, time_ms now);
/* GE_MEMBERS: who is no member is forgotten at once. */
void facts_members(struct facts *f, time_ms now, struct fact_news *news);

void facts_tick(struct facts *f, time_ms now, struct outbox *out, struct fact_news *news);
time_ms facts_deadline(const struct facts *f);

#endif
