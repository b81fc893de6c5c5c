/* echo.h: the interface through which the agent pings an address from a given link.
 *
 * Like network.h it has two implementations: echo_uv.c sends ICMP echo requests, and the
 * simulation answers from a table. Every request completes exactly once, asynchronously, through
 * agent_echoed. */
#ifndef KAR_AGENT_PROBE_ECHO_H
#define KAR_AGENT_PROBE_ECHO_H

#include "base/addr.h"
#include "base/time.h"

enum {
    ECHO_REQUESTS = 4,  /* sent before an address is called silent, */
    ECHO_EACH_MS = 250, /* so far apart: the first ones may be lost to ARP */
    ECHO_ASKED_MAX = 256,
    ECHO_SIZE_MIN = 80, /* an IPv6 header, an ICMP header and a random body */
};

struct echo_ask {
    char link[IFNAME_BYTES]; /* out of this interface and in by it; "": any */
    struct ip from, to;      /* of one family; from may be none */
    bool once;               /* a single request, waited for as long as several */
    bool may_fragment; /* of a request with a size; otherwise it is sent whole or not at all */
    uint16_t size;     /* of the IP packet; 0, or below ECHO_SIZE_MIN: small */
    bool asks_hop;     /* while no answer comes, also ask the next hop by ARP or ND */
};

/* Many hosts answer no ping, but their firewalls pass ARP and neighbour discovery. */
enum echo_hop {
    HOP_UNASKED,
    HOP_SILENT,
    HOP_GATEWAY, /* a gateway has answered; what is behind it is not known */
    HOP_TARGET,  /* the address itself has answered */
};

struct echo_answer {
    int error;            /* errno when no request could be sent, as the last one said; else 0 */
    bool heard;           /* an answer came */
    time_ms after_ms;     /* how long it took */
    int64_t rtt_us;       /* of the request that was answered */
    unsigned http_status; /* of an HTTP check; 0: none */
    enum echo_hop hop;    /* unless `heard` */
};

struct service_check;

struct echo {
    void *ctx;
    void (*start)(void *ctx, uint64_t number, const struct echo_ask *ask);
    void (*check)(void *ctx, uint64_t number, const struct service_check *c); /* may be NULL */
};

struct agent;

void agent_echoed(struct agent *a, uint64_t number, const struct echo_answer *answer);

#endif
