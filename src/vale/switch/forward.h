/* forward.h: one learning switch. It takes a batch from a port, learns the sources, looks the
 * destinations up, and copies each frame once: from the sender's memory to the receiver's.
 *
 * A switch has one forwarder for each of its workers. They share the MAC table and the ports: each
 * receives from the ports that it owns, and sends to all. Knows no clock: `now_ns` comes in. */
#ifndef KAR_VALE_SWITCH_FORWARD_H
#define KAR_VALE_SWITCH_FORWARD_H

#include "vale/switch/fdb.h"

struct outbox;

struct port_list {
    unsigned n;
    struct port *v[VALE_PORTS_MAX];
};

struct forwarder {
    struct vale_switch_config config;
    uint8_t index;                         /* among those of its switch; 0 has the table */
    struct port_list running, owned;       /* the second is a part of the first */
    struct port *by_number[UINT8_MAX + 1]; /* of those that run */
    int64_t aged_ns;
    struct fdb fdb;
    /* Until forwarder_flush: */
    struct outbox *outboxes;    /* by the receiver's number */
    struct port_list receivers; /* that have frames in their outbox, or have not been flushed */
    struct port_list senders;   /* whose frames are in outboxes */
    uint64_t waiting_bytes;     /* of these frames */
    unsigned offloads;          /* that frames of the present turn need */
    int64_t now_ns;             /* of the last turn */
    /* The worker's, to poll idle ports less often: */
    struct port_list active;
    int64_t active_ns[UINT8_MAX + 1]; /* by number: when the port last had frames */
    int64_t scan_ns;                  /* when all owned ports are polled next */
};

void forwarder_init(
    struct forwarder *f, const struct vale_switch_config *c, uint64_t random, int64_t now_ns);
/* A further forwarder of the switch of `first`, without ports. It must be done before `first`. */
void forwarder_init_beside(struct forwarder *f, const struct forwarder *first, uint8_t index);
void forwarder_done(struct forwarder *f);
/* It owns the port if p->owner is its index. */
void forwarder_start(struct forwarder *f, struct port *p);
/* The port's addresses stay known, and frames to them are dropped. */
void forwarder_stop(struct forwarder *f, struct port *p);

enum turn {
    TURN_IDLE,
    TURN_FORWARDED,
    TURN_THROTTLED, /* too many of the port's frames reached nobody; ask again soon */
};

/* Takes one batch of a port that it owns. Frames of a batch for several receivers may wait, to be
 * delivered together with those of the next ports. */
enum turn forwarder_turn(struct forwarder *f, struct port *from, int64_t now_ns);
/* After the ports had one turn each, and before any other call: delivers what waits. A receiver
 * sees a few frames only now, since telling it costs as much as twenty frames. */
void forwarder_flush(struct forwarder *f);
/* Ages addresses, and has the ports that it owns do what they do regularly. */
void forwarder_tick(struct forwarder *f, int64_t now_ns);

#endif
