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
    HELLO_ASKED_MAX = 8,
    HELLO_FRAME_MAX = 448,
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

    /* Versions before 0.4 send none of the rest, and use every tunnel every 2 s. */
    bool rotates;
    bool in_turn;                   /* part of the rotation; otherwise a request or an answer */
    bool busy;                      /* the sender's answers are delayed by its rate limit */
    size_t unheard_here;            /* the first of `unheard` are unheard only in this overlay */
    uint32_t overlay;               /* the first bytes of its ID */
    uint32_t turn;                  /* counts the keepalives of the rotation */
    uint16_t overlays;              /* in the rotation */
    uint32_t step_ms;               /* until the next keepalive of the rotation */
    uint32_t path_ms;               /* the longest interval on any path of the sender */
    node_id asked[HELLO_ASKED_MAX]; /* with `asks`: the nodes that should answer; none: all */
    size_t asked_n;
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
    /* The frames lost to a full receive queue since the last call. May be NULL. */
    uint64_t (*dropped)(void *ctx);
};

/* Of the calling thread's network namespace. A node that may not open its socket sends nothing, and
 * says so when it is first asked to. */
struct hello_wire *hello_linux_new(void);
void hello_linux_free(struct hello_wire *w);

#endif
