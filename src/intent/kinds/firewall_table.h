/* firewall_table.h: compiles the rules of a firewall into layers of matches. Pure.
 *
 * The matches of one layer do not overlap, so the kernel can search a layer with one set lookup,
 * however many rules it has. */
#ifndef KAR_INTENT_KINDS_FIREWALL_TABLE_H
#define KAR_INTENT_KINDS_FIREWALL_TABLE_H

#include "intent/kinds/firewall.h"

enum {
    FIREWALL_MATCHES_MAX = 16384, /* in each direction: services times prefixes, over all rules */
    FIREWALL_LAYERS_MAX = 64,     /* in each direction */
};

/* Where the names in rules have their meaning: a router, else an overlay, else one VLAN of a
 * switch. Other networks may have the same addresses. */
struct firewall_network {
    const struct object *overlay; /* the one that the guest is in; NULL: a plain switch */
    uint64_t key;                 /* equal for the same network */
};

struct firewall_network firewall_network_of_overlay(
    const struct intent *in, const struct object *overlay);
struct firewall_network firewall_network_of_port(
    const struct intent *in, const struct object *port);
/* For a port, an overlay or a switch. */
struct firewall_network firewall_network_of(const struct intent *in, const struct object *o);

enum match_type { MATCH_OVERLAY, MATCH_MEMBERS, MATCH_PREFIX, MATCH_ANY }; /* in search order */

struct firewall_match {
    enum match_type type;
    const struct object *members; /* MATCH_MEMBERS: the firewall whose ports are the peers */
    struct prefix prefix;         /* MATCH_OVERLAY and MATCH_PREFIX */
    uint8_t depth;                /* how many other prefixes of its type contain this one */
    bool is_split;                /* its rule has exceptions */
    uint8_t protocol;             /* 0: any */
    uint16_t first, last;         /* destination ports */
    size_t rule;                  /* index in the field `in` or `out` */
};

struct firewall_table { /* in search order; the caller frees v */
    struct firewall_match *v;
    size_t n, cap;
};

/* With a network, the matches for the peers that are given by name; with NULL, all others. Where
 * rules for the same peer overlap, only one of them gets the match. */
struct firewall_table firewall_table_of(const struct intent *in, const struct object *firewall,
    enum firewall_direction d, const struct firewall_network *network);
bool firewall_same_layer(const struct firewall_match *a, const struct firewall_match *b);

/* The most matches and layers that the rules of one direction can need in any network. The
 * count ends soon after FIREWALL_MATCHES_MAX. */
void firewall_table_size(const struct intent *in, const struct object *firewall,
    enum firewall_direction d, size_t *ret_matches, size_t *ret_layers);

/* The addresses by which rules recognise a port that has a firewall, beside its MAC address.
 * Returns their number. */
enum { FIREWALL_MEMBER_IPS_MAX = 18 };
size_t firewall_member_ips(
    const struct intent *in, const struct object *port, struct ip ret[FIREWALL_MEMBER_IPS_MAX]);

#endif
