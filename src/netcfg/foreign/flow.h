/* flow.h: checks a guest's connection, or a tunnel, against the foreign rules of one node. Pure. */
#ifndef KAR_NETCFG_FOREIGN_FLOW_H
#define KAR_NETCFG_FOREIGN_FLOW_H

#include "intent/intent.h"
#include "netcfg/foreign/crossing.h"

/* The port of a guest of Proxmox VE that has a firewall bridge, and no rules of its own. */
#define FLOW_FIREWALLED_GUEST "fwpr0p0"

enum flow_place { FLOW_OUTSIDE, FLOW_GATEWAY, FLOW_HERE, FLOW_ELSEWHERE };

struct flow_end {
    enum flow_place place;
    const struct object *network; /* of a guest */
    const char *port;             /* of the bridge that leads to it; NULL: not known */
    struct endpoint_address address;
    struct mac mac; /* of a guest; zero: not known */
};

struct guest_flow {
    const struct object *router;    /* NULL: it is bridged, or the host is the gateway */
    struct flow_end client, server; /* both outside: the server is the router's own address */
    uint8_t family, protocol;
    uint8_t discovery; /* the ICMPv6 type of a solicitation; 0: none */
    bool is_forwarded; /* the client sends to `published` */
    struct endpoint_address published;
    bool exits_here;   /* this node is the active exit */
    bool hides_client; /* its address only selects the route, and stands for any */
    bool hides_server; /* the same */
    bool is_untracked; /* its first packet */
    bool is_traced;    /* one connection of a trace, not a sample of a network's traffic */
};

struct flow_site {
    const struct foreign_rules *rules;
    const struct netstate *actual;
    const struct intent *in;
    const char *node;
    /* The host's interface and source address towards an address; NULL: it has no route. */
    const struct netif *(*route)(
        const struct flow_site *s, const struct ip *to, struct ip *ret_source);
    /* Server number i of those to which the host relays the DNS queries of a router or switch. */
    bool (*upstream)(const struct flow_site *s, const struct object *o, size_t i, struct ip *ret);
    const void *ctx;
    bool has_firewall_bridges;
    struct map *crossed; /* a set that gets the names of the interfaces on the way; may be NULL */
};

/* The first packet and its reply, as far as they cross this node. */
void flow_check(const struct flow_site *s, const struct guest_flow *f, struct objections *ret);
/* The packets of a tunnel device from and to a remote endpoint. */
void flow_check_tunnel(const struct flow_site *s, const struct netif *tunnel, const struct ip *peer,
    enum tracked_state state, struct objections *ret);
/* Any new TCP connection between two ports of a bridge. */
void flow_check_bridge(const struct flow_site *s, const char *bridge, uint8_t family,
    enum truth has_reverse_path, struct objections *ret);
/* The DNS queries of the host, over UDP and TCP. */
void flow_check_query(const struct flow_site *s, const struct ip *server, struct objections *ret);
/* The certain objections to a packet for the host that it would accept as new. */
void flow_check_lost(const struct flow_site *s, const struct crossing *c, struct objections *ret);
/* Whether the host accepts an untracked broadcast or multicast on some bridge, where it would drop
 * a new one. */
bool flow_admits_untracked(const struct flow_site *s);
/* New connections to a port of kar that authenticates its senders, from and to a peer. An address
 * of family 0 stands for any that is reached through `link`. */
void flow_check_port(const struct flow_site *s, const struct netif *link, const struct ip *peer,
    uint8_t protocol, struct endpoint_address own, struct objections *ret);
/* Whether another program's destination NAT takes this port of an address of the host. */
bool flow_is_published(
    const struct flow_site *s, const struct netaddr *a, uint8_t protocol, uint16_t port);
/* Calls `fn` with the numbers in tables with NAT that may be a port, or the first of a range. Only
 * at these can flow_is_published turn true. A number may come several times. */
void flow_each_nat_port(const struct flow_site *s, void (*fn)(void *ctx, uint16_t port), void *ctx);
/* Whether this node is the router's active exit for an IP family. */
bool flow_exits_here(const struct flow_site *s, const struct object *router, uint8_t family);

#endif
