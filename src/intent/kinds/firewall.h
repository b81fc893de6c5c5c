/* firewall.h: reads firewalls and their rules, and finds those of a port. Pure.
 *
 * What cannot be read or resolved allows nothing. None of these functions knows whether an object
 * is admitted. */
#ifndef KAR_INTENT_KINDS_FIREWALL_H
#define KAR_INTENT_KINDS_FIREWALL_H

#include "intent/intent.h"

enum {
    FIREWALL_RULES_MAX = 4096, /* in each direction */
    FIREWALLS_LISTED_MAX = 8,  /* by one port, overlay or switch */
};

enum firewall_direction { FIREWALL_IN, FIREWALL_OUT }; /* as seen by the guest */

/* "in" or "out", and the member of its rules that lists peers: "from" or "to". */
const char *firewall_direction_field(enum firewall_direction d);
const char *firewall_peers_field(enum firewall_direction d);

struct firewall_rule {
    size_t index;                  /* in the field `in` or `out` */
    const struct value *tcp, *udp; /* destination ports (firewall_each_range); NULL: not allowed */
    bool icmp;                     /* ICMP and ICMPv6 */
    const struct value *protocols; /* others, for firewall_each_protocol; NULL: none */
    bool any_protocol;             /* it has none of these four */
    const struct value *peers;     /* for firewall_each_peer; NULL: any */
    const struct value *except;    /* a list of prefixes that are no peers; NULL: none */
};

/* for (size_t i = 0; firewall_each_rule(firewall, FIREWALL_IN, &i, &rule);) */
bool firewall_each_rule(const struct object *firewall, enum firewall_direction d, size_t *cursor,
    struct firewall_rule *ret);
/* for (size_t i = 0; firewall_each_range(rule.tcp, &i, &range);), ascending. */
bool firewall_each_range(const struct value *ports, size_t *cursor, struct uint_range *ret);

/* for (size_t i = 0; firewall_each_protocol(&rule, &i, &number);) */
bool firewall_each_protocol(const struct firewall_rule *rule, size_t *cursor, uint8_t *ret);

struct firewall_peer {
    enum { PEER_ANY, PEER_PREFIX, PEER_OVERLAY, PEER_FIREWALL } type;
    struct prefix prefix;        /* PEER_PREFIX */
    const struct object *object; /* the overlay (its subnets) or firewall (its ports' addresses) */
};

/* for (size_t i = 0; firewall_each_peer(in, &rule, &i, &peer);). A rule without peers yields
 * PEER_ANY once. "none" and unknown names yield nothing. The caller subtracts `except`
 * (firewall_except.h). */
bool firewall_each_peer(const struct intent *in, const struct firewall_rule *rule, size_t *cursor,
    struct firewall_peer *ret);
/* Appends "tcp 22,80 protocol esp from web except 10.1.0.5/32". */
void firewall_rule_text(
    const struct firewall_rule *rule, enum firewall_direction d, struct buf *ret);

struct port_firewalls {
    /* The port's, then its overlay's and its switch's; each once. */
    const struct object *v[3 * FIREWALLS_LISTED_MAX];
    size_t n;
    bool filters_in;  /* a firewall is named, even if it does not exist */
    bool filters_out; /* one of them has `out`, or does not exist; else everything may go out */
    bool is_missing;  /* one that is named does not exist */
};

bool firewalls_include(const struct port_firewalls *l, const struct object *firewall);
/* The switch object that the port is attached to; NULL: none. */
const struct object *port_switch(const struct intent *in, const struct object *port);
/* The overlay that the port is attached to, or that is the uplink of its switch; NULL: none. */
const struct object *firewall_overlay_of(const struct intent *in, const struct object *port);
/* Those that a port, an overlay or a switch lists itself. */
struct port_firewalls firewalls_listed_by(const struct intent *in, const struct object *o);
struct port_firewalls port_firewalls_of(const struct intent *in, const struct object *port);
/* The same for a port, or for the guests without one of an overlay or a switch. */
struct port_firewalls guest_firewalls_of(const struct intent *in, const struct object *o);
/* for (size_t i = 0; (port = firewall_each_port(in, firewall, &i));): the ports of all nodes that
 * it applies to. A whole loop visits every port of `in`. */
const struct object *firewall_each_port(
    const struct intent *in, const struct object *firewall, size_t *cursor);

#endif
