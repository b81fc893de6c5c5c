/* firewall_verdict.h: what the firewalls of a port do to the first packet of a connection. Pure. */
#ifndef KAR_INTENT_KINDS_FIREWALL_VERDICT_H
#define KAR_INTENT_KINDS_FIREWALL_VERDICT_H

#include "intent/intent.h"

struct firewall_packet { /* as it is on the port, after any address translation */
    bool out;            /* the guest sends it */
    struct ip src, dst;
    uint8_t protocol;          /* 1 or 58 is an echo request */
    uint16_t port;             /* destination port */
    const struct object *peer; /* the port at the other end; NULL: none, or not known */
};

struct firewall_verdict {
    enum {
        FIREWALL_NONE,      /* passes: the port has no firewall */
        FIREWALL_BUILT_IN,  /* passes: DHCP, IGMP, or DNS to the gateway */
        FIREWALL_OUT_UNSET, /* passes: none of its firewalls has outbound rules */
        FIREWALL_RULE,      /* passes by `rule` of `firewall` */
        FIREWALL_DROPPED,   /* no rule allows it */
    } kind;
    const struct object *firewall;
    size_t rule; /* index in the field `in` or `out`; of several, the one that the kernel counts */
};

/* `port` may be the overlay or the switch of a guest that has no port. */
struct firewall_verdict firewall_verdict(
    const struct intent *in, const struct object *port, const struct firewall_packet *packet);

#endif
