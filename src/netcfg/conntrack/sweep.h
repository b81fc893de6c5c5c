/* sweep.h: collects the changes that outdate tracked connections, and decides for each connection
 * how it must follow (docs/adr/0072). Pure.
 *
 * Linux translates a connection as it did its first packet, a firewall admits it once, and every
 * packet keeps the entry alive. A flow that never pauses would therefore never see a change. */
#ifndef KAR_NETCFG_CONNTRACK_SWEEP_H
#define KAR_NETCFG_CONNTRACK_SWEEP_H

#include "netcfg/kernel/connection.h"
#include "netcfg/plan/plan.h"

struct sweep;

struct sweep *sweep_new(void);
void sweep_free(struct sweep *s); /* accepts NULL */

/* What a sweep knows of a port. */
struct sweep_port {
    object_id id;
    struct mac mac;
    struct ip ips[2]; /* IPv4 and IPv6; family 0: none */
    uint16_t zone;
    bool is_here;
    bool is_pending; /* its addresses are not granted yet */
};

struct rerouted_prefixes { /* a router's routes via guests, before and after a change */
    struct rerouted_prefix {
        struct prefix prefix;
        bool has_moved; /* to or from a port, or between two */
    } * v;
    size_t n, cap;
};

/* An earlier agent may have ended before its sweep. */
void sweep_note_start(struct sweep *s, const struct netstate *actual);
/* These operations are about to change `actual` into `desired`. */
void sweep_note_plan(struct sweep *s, const struct plan *plan, const struct netstate *actual,
    const struct netstate *desired);
/* The port that had this address no longer has it. Its connections are deleted. */
void sweep_note_release(struct sweep *s, uint16_t zone, const struct ip *ip);
/* Deletes the connections of the addresses whose longest prefix in `l` has moved. */
void sweep_note_rerouting(struct sweep *s, uint16_t zone, const struct rerouted_prefixes *l);
/* The port that has this address has moved to another node. */
void sweep_note_departure(struct sweep *s, uint16_t zone, const struct ip *ip);
/* It has moved to this node, and its router has load balancers. */
void sweep_note_arrival(struct sweep *s, uint16_t zone, const struct ip *ip);
/* Before the plan that removes a port whose addresses are all released. Its elements then outdate
 * no other port's connections. */
void sweep_note_deletion(struct sweep *s, const struct sweep_port *port);

bool sweep_is_due(const struct sweep *s);
/* Reads what it needs of the kernel's state after the changes. The result refers only to `s`. */
struct connection_visitor sweep_prepare(struct sweep *s, const struct netstate *actual);

#endif
