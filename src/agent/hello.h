/* hello.h: what the ends of a tunnel say to each other through it, so that each notices when
 * nothing arrives any more.
 *
 * An Ethernet frame that goes into the tunnel's own device, so it takes the way that guests' frames
 * take: the same encapsulation, UDP port, VNI and firewalls. It goes to an address that bridges
 * keep to themselves (IEEE 802.1Q, table 8-1): no guest sees one, none can send one through.
 *
 * Nobody's identity is proved by it: it speaks of whether a way is there, never of what is wanted.
 */
#ifndef KAR_AGENT_HELLO_H
#define KAR_AGENT_HELLO_H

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
