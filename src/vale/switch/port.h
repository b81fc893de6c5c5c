/* port.h: the interface between the switch and a port of any type.
 *
 * The control thread has a port while it is stopped. While it runs, one of the switch's workers
 * owns it, and calls receive, release, want_wakeups and tick. Every worker of the switch calls send
 * and flush, one at a time and never during tick. So the two directions must share no state that
 * changes, and need no locks of their own. Nothing here may block. */
#ifndef KAR_VALE_SWITCH_PORT_H
#define KAR_VALE_SWITCH_PORT_H

#include "vale/counters.h"
#include "vale/switch/frame.h"
#include "vale/switch/spinlock.h"

enum { PORT_QUEUES_MAX = 16 }; /* in each direction */

/* Work left to do in a frame that a port can pass on; the switch does the rest for it. */
enum port_offloads {
    OFFLOAD_CHECKSUM = 1 << 0,
    OFFLOAD_TCP4 = 1 << 1,
    OFFLOAD_TCP6 = 1 << 2,
    OFFLOAD_ECN = 1 << 3,
};

struct port;

struct port_ops {
    /* Puts up to `most` frames into the batch, and returns how many; 0 only if none waits. */
    unsigned (*receive)(struct port *p, struct batch *b, unsigned most);
    /* After a receive of at least one frame: the sender may use their memory again. */
    void (*release)(struct port *p);
    /* Copies up to VALE_BATCH_MAX frames out, dropping those without room. Returns how many were
     * delivered, and adds their bytes. */
    unsigned (*send)(struct port *p, const struct frame *v, unsigned n, uint64_t *bytes);
    /* The rest may be NULL. Whether the sender has to signal new frames, since the worker sleeps.
     */
    void (*want_wakeups)(struct port *p, bool wanted);
    /* Shows the guest what was sent, and signals it if it sleeps. Called before the port stops. */
    void (*flush)(struct port *p);
    /* The switch has learned that a MAC address is behind this port, or has forgotten it. This
     * and the next come from any worker, at any time. */
    void (*mac_changed)(struct port *p, const uint8_t mac[6], bool known);
    /* Asked 16 times in an ageing time: whether frames from the address have bypassed the worker
     * since the last question. */
    bool (*mac_was_active)(struct port *p, const uint8_t mac[6]);
    /* Three to five times a second, also while no frame comes. */
    void (*tick)(struct port *p);
};

struct port {
    /* Set by the port's type. */
    const struct port_ops *ops;
    unsigned offloads;
    _Atomic(const char *) fault; /* port_fail */
    /* Set by the service. */
    struct vale_counters *counters;
    uint8_t number; /* on its switch, from 1 */
    uint8_t owner;  /* the index of the worker that receives from it */
    bool shared;    /* the switch has several workers */
    /* Set by the port's type. Here, it keeps what follows out of the cache line above. */
    int wakeups[PORT_QUEUES_MAX]; /* polled for input, edge-triggered, while the worker sleeps */
    unsigned wakeups_n;
    struct spinlock sending; /* if it is shared */
    /* The owner's. */
    int64_t flood_ns; /* the time up to which its allowance of flooded frames is spent */
    int64_t waste_ns; /* the same for frames that reached nobody */
};

/* Disables the port: the worker leaves it alone from now on, and the service disconnects it.
 * `reason` is a constant; the first one stays. Safe in a signal handler. Returns false. */
static inline bool port_fail(struct port *p, const char *reason)
{
    const char *none = NULL;
    atomic_compare_exchange_strong(&p->fault, &none, reason);
    return false;
}

static inline bool port_has_failed(const struct port *p)
{
    return atomic_load_explicit(&p->fault, memory_order_relaxed) != NULL;
}

#endif
