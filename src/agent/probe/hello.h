/* hello.h: the keepalives that the endpoints of a tunnel exchange through it to detect failures.
 *
 * A keepalive is an Ethernet frame sent on the tunnel's device, so it takes the same path as
 * guest traffic: the same encapsulation, UDP port, VNI and firewalls. Its destination is an
 * address that bridges do not forward (IEEE 802.1Q, table 8-1), so guests can neither see nor
 * inject one.
 *
 * Keepalives are not authenticated. They report reachability only, and never affect the
 * configuration. */
#ifndef KAR_AGENT_PROBE_HELLO_H
#define KAR_AGENT_PROBE_HELLO_H

#include "base/addr.h"
#include "base/id.h"

enum {
    HELLO_ETHERTYPE = 0x88b5, /* IEEE 802: local experiments */
    HELLO_UNHEARD_MAX = 16,   /* named in one: the others are named when these are heard again */
    HELLO_FRAME_MAX = 320,
    HELLO_BATCH = 64, /* frames carried at once */
};

struct hello {
    struct mac mac; /* of the device that it leaves through */
    node_id from;
    uint32_t mtu;                       /* of the sender's end */
    bool asks;                          /* wants an answer at once */
    node_id unheard[HELLO_UNHEARD_MAX]; /* ends of which the sender hears nothing */
    size_t unheard_n;
    bool has_sequence; /* version 0.2 sends none */
    uint16_t sequence;
};

struct hello_frame {
    uint32_t link; /* index of the device */
    uint16_t n;
    uint8_t b[HELLO_FRAME_MAX];
};

void hello_write(const struct hello *h, uint32_t link, struct hello_frame *ret);
/* false: it is none. */
bool hello_read(const struct hello_frame *f, struct hello *ret);

/* What carries frames: hello_linux.c, or a test. Both only take what there is now: nobody is woken
 * by one that arrives. */
struct hello_wire {
    void *ctx;
    void (*send)(void *ctx, const struct hello_frame *v, size_t n); /* at most HELLO_BATCH */
    size_t (*receive)(void *ctx, struct hello_frame v[HELLO_BATCH]);
};

/* Of the calling thread's network namespace. A node that may not open its socket sends nothing, and
 * says so when it is first asked to. */
struct hello_wire *hello_linux_new(void);
void hello_linux_free(struct hello_wire *w);

#endif
