/* crowd.h: thousands of gossip instances on virtual time, without the agents around them.
 *
 * Each node is a real gossip_step with its sessions and handshakes; only the ciphers are null
 * (crowd_crypto.c). All nodes share one list of members and one copy of each record. The same seed
 * gives the same run. */
#ifndef KAR_TEST_CROWD_H
#define KAR_TEST_CROWD_H

#include "base/map.h"
#include "base/rng.h"
#include "gossip/member/member.h"

/* What takes time, in microseconds. */
enum {
    CROWD_HOP_MIN_US = 500,
    CROWD_HOP_MAX_US = 1000,
    CROWD_SEND_US = 10,           /* a packet; those of one node leave one after the other */
    CROWD_HANDSHAKE_US = 300,     /* the same for INITIATION and RESPONSE */
    CROWD_RETRANSMIT_US = 200000, /* a lost write on a connection: Linux's least timeout */
    CROWD_APPLY_US = 100,         /* a record; one after the other, and then … */
    CROWD_SYNC_US = 2000,         /* … until it is durable */
};
enum { CROWD_LOSS_PPM = 10000, CROWD_TYPES = 256 };

/* A change or slot. */
struct crowd_record {
    struct change_ref ref; /* a slot has only seq and id */
    struct buf bytes;
    int64_t made_us, last_us; /* durable at its origin, and at the latest node so far */
    bool *stored;             /* by node */
    unsigned stored_n;
    uint64_t bytes_sent; /* of its payload, by all nodes */
};

/* What was sent, lost or not. */
struct crowd_traffic {
    uint64_t datagrams, bytes, handshakes, connections;
};

struct crowd_node {
    struct crowd *crowd;
    unsigned index;
    struct gossip *g; /* NULL: it is down */
    struct member_record member;
    struct key_secret identity;
    struct dh_secret session;
    uint32_t epoch;
    /* A test may set these three. */
    int64_t paused_until_us; /* it does nothing before; packets wait */
    int64_t delay_us;        /* added to every packet from and to it */
    int64_t apply_us;
    struct crowd_traffic sent;
    int64_t timer_us, sending_until_us, applying_until_us;
    const struct crowd_record *last; /* its own latest change */
    uint64_t slots;
    struct map links; /* stream number → struct crowd_link */
};

struct crowd {
    struct crowd_node *node;
    unsigned n, up_n;
    int64_t now_us;
    struct rng rng;
    unsigned loss_ppm;
    /* Optional: sees every action before it is carried out; decides that a packet is lost. */
    void (*on_action)(struct crowd_node *x, const struct gossip_action *a);
    bool (*is_cut)(const struct crowd_node *from, const struct crowd_node *to);
    void *ctx;
    struct crowd_traffic sent;
    uint64_t messages[CROWD_TYPES], message_bytes[CROWD_TYPES]; /* sent, by enum message_type */
    uint64_t steps;
    /* The harness's own. */
    struct member_names names;
    struct map by_id, records;
    const struct crowd_record *last_slot;
    struct {
        struct crowd_due *v;
        size_t n, cap;
    } queue;
    uint64_t order;
};

/* n members, all down. */
struct crowd *crowd_new(unsigned n, uint64_t seed);
void crowd_free(struct crowd *c);
/* A start keeps what the node has stored. A kill is that of the process: its connections end. */
void crowd_start(struct crowd_node *x);
void crowd_kill(struct crowd_node *x);
/* Starts all that are down, evenly over this time. */
void crowd_start_all(struct crowd *c, time_ms over_ms);
/* The first start of all, over a second, as if each had already learned that all are alive. */
void crowd_start_warm(struct crowd *c);
void crowd_run_ms(struct crowd *c, time_ms ms);
time_ms crowd_now(const struct crowd *c);
void crowd_step(struct crowd_node *x, const struct gossip_event *ev);
struct crowd_node *crowd_find(const struct crowd *c, const node_id *id);
/* A drawn node that is up. */
struct crowd_node *crowd_any(struct crowd *c);

/* x has made a change with so much text, or the next slot, and it is durable there now. */
const struct crowd_record *crowd_change(struct crowd_node *x, size_t text_bytes);
const struct crowd_record *crowd_slot(struct crowd_node *x);

/* --- between the harness's files -------------------------------------------------------------- */

struct gossip_view crowd_view(struct crowd_node *x);
/* Notes that ev->change or ev->slot is durable at x. */
void crowd_stored(struct crowd_node *x, const struct gossip_event *ev);
/* Counts the messages and payloads in a packet. */
void crowd_count(struct crowd *c, const uint8_t *packet, size_t n);
void crowd_records_free(struct crowd *c);

#endif
