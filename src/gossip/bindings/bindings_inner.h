/* bindings_inner.h: private to the bindings and the protocol's step.
 *
 *   overlay ─┬─► table, one for each node ─► adverts, in the order of their versions
 *            └─► address, by hash ─────────► adverts of all nodes: one of them wins
 *
 * bindings.c has the overlays and the queries, bindings_merge.c the adverts and their winners,
 * bindings_local.c what this node advertises, bindings_send.c and bindings_pull.c the two sides of
 * the replication. */
#ifndef KAR_GOSSIP_BINDINGS_BINDINGS_INNER_H
#define KAR_GOSSIP_BINDINGS_BINDINGS_INNER_H

#include "base/map.h"
#include "gossip/bindings/bindings.h"
#include "gossip/bindings/bindings_codec.h"
#include "gossip/bucket.h"
#include "gossip/outbox.h"
#include "gossip/peers.h"

enum {
    BINDINGS_COPY_MAX = 2 * BINDINGS_NODE_MAX, /* of one node: a snapshot, and what it replaces */
    BINDINGS_TOMBSTONES_MAX = 4096, /* per overlay; a node that missed more gets a snapshot */
    BINDINGS_ADOPT_MAX = 256,       /* IP addresses that follow a MAC address to this node */
    BINDINGS_RETRY_MS = 200,        /* an unanswered pull is repeated after this, doubled … */
    BINDINGS_RETRY_MAX_MS = 10000,  /* … up to this */
    BINDINGS_RECOVER_MS = 10000,    /* to fetch the move counters of the previous start */
    BINDINGS_TICK_MS = 100,         /* the unit of the times in struct address */
};

/* One node's advertisement of one address. */
struct advert {
    struct advert *prev, *next;        /* in its table */
    struct advert *sibling;            /* of the same address */
    struct advert **ip_link, *ip_next; /* of an IP address: in `ips` of its MAC address */
    struct address *address;
    struct table *table;
    uint64_t version;
    uint32_t moves, port;
    uint32_t generation; /* of the snapshot that last had it */
    struct mac mac;
    uint8_t state; /* enum advert_state */
};

/* A MAC or IP address that is advertised, has IP addresses, or is to be reported as gone. */
struct address {
    struct address *chain;       /* in its hash bucket */
    struct address *prev, *next; /* in the queue of changes */
    struct overlay *overlay;
    struct advert *adverts, *ips;
    const struct table *winner, *other; /* as of the last merge, … */
    uint32_t moves;
    uint32_t moved[BINDING_MOVES_MAX - 1], frozen_at; /* ticks, the latest first; 0: never */
    struct mac mac; /* … as is the MAC address of an IP address */
    struct ip ip;
    bool queued;
    bool known; /* the caller may have an entry for it */
};

/* Another node that shares an overlay with this one. */
struct origin {
    node_id id;
    size_t tables, adverts;
    uint64_t run, versions[BINDINGS_VERSION_BUCKETS]; /* as published; run 0: none */
    struct budget pulled, served;
};

/* The adverts of one node in one overlay. */
struct table {
    struct origin *origin;
    struct advert *first, *last;
    size_t n;
    uint64_t run;     /* 0: nothing has arrived */
    uint64_t version; /* it has all changes up to this one */
    uint64_t floor;   /* withdrawals up to this version can no longer be listed */
    /* Copies only. */
    bool listed;     /* during bindings_overlay_set */
    bool partial;    /* further pages are to come from `server` */
    bool unverified; /* it is relayed or truncated: a snapshot of the origin is to replace it */
    node_id server, asked;
    uint64_t since; /* the head at which the incoming snapshot began; 0: none */
    uint32_t generation;
    uint64_t pushed_run, pushed_head; /* the latest push since the last pull */
    uint32_t request;                 /* unanswered; 0: none */
    unsigned tries;
    size_t relay; /* cursor in the overlay's tables */
    time_ms asked_at, due;
};

enum overlay_phase {
    PHASE_RESTORING,  /* until bindings_overlay_ready */
    PHASE_RECOVERING, /* the move counters of restored addresses are fetched from other nodes */
    PHASE_RUNNING,
};

struct overlay {
    object_id id;
    struct bindings *all;
    enum overlay_phase phase;
    bool restored;    /* it has restored local addresses */
    size_t misses;    /* answers without a copy of the previous table */
    bool thaw_others; /* BINDINGS_THAW is to be sent */
    struct table own;
    struct table previous; /* pulls this node's table of the previous start; it has no adverts */
    struct map tables;     /* node_id → struct table *, of the other nodes */
    struct map ports;      /* uint32_t → struct binding_count * */
    struct address **buckets;
    size_t buckets_n, addresses_n;
    struct {
        struct delta_entry *v;
        size_t n, cap;
    } tombstones;
    uint64_t pushed;  /* own.version at the last push */
    unsigned repeats; /* announcements since then */
    time_ms repeat_at, recover_until, thaw_at, due;
    struct bindings_status status;
};

struct bindings_options {
    node_id self;
    uint32_t epoch;
    uint64_t seed; /* random */
    const struct gossip_view *view;
    struct peers peers;
};

struct bindings {
    struct bindings_options opt;
    struct origin self;  /* with the versions for the published status */
    uint64_t counter;    /* the last version, of any overlay */
    uint32_t requests;   /* the last pull */
    struct map overlays; /* object_id → struct overlay * */
    struct map origins;  /* node_id → struct origin * */
    size_t copies_n;     /* adverts of other nodes */
    struct address *changed, *changed_last;
    time_ms due;
    struct bindings_stats stats;
};

/* --- bindings.c: for the protocol's step ------------------------------------------------------ */

struct bindings *bindings_new(const struct bindings_options *opt);
void bindings_free(struct bindings *b);
/* BINDINGS, BINDINGS_PULL or BINDINGS_THAW of an authenticated member.
 * Errors, for statistics: ERR_SYNTAX, ERR_LIMIT. */
int bindings_message(struct bindings *b, const node_id *from, const struct message *msg,
    time_ms now, struct outbox *out);
/* GE_MEMBERS: drops the bindings of removed nodes. */
void bindings_members(struct bindings *b, time_ms now);
/* Sends what is due; cheap if nothing is. */
void bindings_tick(struct bindings *b, time_ms now, struct outbox *out);
time_ms bindings_deadline(const struct bindings *b);

/* NULL: it is not set. */
struct overlay *bindings_overlay(const struct bindings *b, const object_id *id);
/* Of another node; NULL: it is not in the overlay. */
struct table *overlay_table(const struct overlay *o, const node_id *node);
void overlay_wake(struct overlay *o, time_ms at);
/* The overlay's next version. */
uint64_t overlay_stamp(struct overlay *o);
bool table_is_dead(const struct overlay *o, const struct table *t);

/* --- bindings_merge.c ------------------------------------------------------------------------- */

/* By `ip`, or by `mac` if that has no family. */
struct address *address_find(const struct overlay *o, const struct mac *mac, const struct ip *ip);
/* These two accept NULL. */
struct advert *address_advert(const struct address *a, const struct table *t);
struct advert *address_winner(const struct address *a);
void address_describe(const struct address *a, struct binding *ret);
/* Adds it to the queue of changes, or removes it. */
void address_queue(struct address *a);
void address_unqueue(struct address *a);
uint32_t address_tick(time_ms now);

/* Adds or replaces an advert, and merges; the version of a local one is assigned here. A local
 * advert that loses is withdrawn. */
void advert_put(
    struct overlay *o, struct table *t, const struct delta_entry *x, uint32_t port, time_ms now);
/* Removes it and merges. A local MAC address is removed with its local IP addresses. */
void advert_remove(struct advert *v, time_ms now);
struct delta_entry advert_entry(const struct advert *v);
/* Of a local advert. */
void advert_set_port(struct advert *v, uint32_t port);
/* Removes the adverts of earlier generations. */
void table_sweep(struct table *t, time_ms now);
/* Frees all addresses and adverts without merging. */
void overlay_clear(struct overlay *o);

/* --- bindings_local.c ------------------------------------------------------------------------- */

/* Thaws this node's duplicates: all, or those whose time is up. */
void overlay_thaw(struct overlay *o, bool all, time_ms now);

/* --- bindings_send.c -------------------------------------------------------------------------- */

/* Pushes new changes, and repeats the version. */
void overlay_push(struct overlay *o, time_ms now, struct outbox *out);
/* Announces the version to all of the overlay's nodes. */
void overlay_announce(struct overlay *o);
/* Errors: ERR_LIMIT. */
int overlay_serve(struct overlay *o, struct origin *to, const struct delta_pull *pull, time_ms now,
    struct outbox *out);

/* --- bindings_pull.c -------------------------------------------------------------------------- */

/* Sends the pulls that are due. */
void overlay_pull(struct overlay *o, time_ms now, struct outbox *out);
void overlay_delta(
    struct overlay *o, const node_id *from, const struct bindings_delta *d, time_ms now);
/* GA_MEMBER: a member's state has changed. */
void bindings_member(struct bindings *b, const node_id *id, time_ms now);

#endif
