/* forward.h: one learning switch. It takes a batch from a port, learns the sources, looks the
 * destinations up, and copies each frame once: from the sender's memory to the receiver's.
 *
 * Knows no threads and no clock: `now_ns` comes in. */
#ifndef KAR_VALE_SWITCH_FORWARD_H
#define KAR_VALE_SWITCH_FORWARD_H

#include "vale/switch/fdb.h"

struct forwarder {
    struct vale_switch_config config;
    struct port *running[VALE_PORTS_MAX];
    unsigned running_n;
    struct port *by_number[UINT8_MAX + 1]; /* of those that run */
    int64_t aged_ns;
    struct fdb fdb;
};

void forwarder_init(
    struct forwarder *f, const struct vale_switch_config *c, uint64_t random, int64_t now_ns);
void forwarder_done(struct forwarder *f);
void forwarder_start(struct forwarder *f, struct port *p);
/* The port's addresses stay known, and frames to them are dropped. */
void forwarder_stop(struct forwarder *f, struct port *p);

enum turn {
    TURN_IDLE,
    TURN_FORWARDED,
    TURN_THROTTLED, /* too many of the port's frames reached nobody; ask again soon */
};

/* Forwards one batch of a running port. */
enum turn forwarder_turn(struct forwarder *f, struct port *from, int64_t now_ns);
/* After all ports had their turn. A receiver that gets a few frames from each of many senders sees
 * them only now, since telling it costs as much as twenty frames. */
void forwarder_flush(struct forwarder *f);
/* Ages addresses, and has the ports do what they do regularly. */
void forwarder_tick(struct forwarder *f, int64_t now_ns);

#endif
