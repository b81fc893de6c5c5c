/* address_table.h: the uses that prefixes have in one router, and which of them may overlap. Pure.
 *
 * router_addresses.h fills the whole table of a router. A new use needs a row and a column of the
 * matrix; allocation, rules, rendering and traces then take it into account. */
#ifndef KAR_INTENT_KINDS_ADDRESS_TABLE_H
#define KAR_INTENT_KINDS_ADDRESS_TABLE_H

#include "intent/intent.h"

/* In order of precedence, which decides after concurrent changes. */
enum address_use {
    ADDRESS_SUBNET,       /* of an overlay */
    ADDRESS_EXIT_SUBNET,  /* of the exit switch */
    ADDRESS_EXIT_GATEWAY, /* the next hop there */
    ADDRESS_OUTSIDE,      /* the router's own, or that of a forward or an outside load balancer */
    ADDRESS_GUEST_ROUTE,
    ADDRESS_BALANCER,    /* of an inside load balancer */
    ADDRESS_PEER_SUBNET, /* as far as the router accepts it */
    ADDRESS_USES,
};

/* Sets of uses. Packets for the inside ones do not leave by the exit. */
enum {
    ADDRESSES_OF_GUESTS = 1 << ADDRESS_SUBNET | 1 << ADDRESS_GUEST_ROUTE,
    ADDRESSES_INSIDE = ADDRESSES_OF_GUESTS | 1 << ADDRESS_BALANCER | 1 << ADDRESS_PEER_SUBNET,
};

enum overlap { OVERLAP_ALLOWED, OVERLAP_WARNED, OVERLAP_REFUSED };

enum overlap address_uses_overlap(enum address_use a, enum address_use b);

struct address_entry {
    struct prefix prefix;
    enum address_use use;
    const struct object *owner;   /* the overlay, also a peer's; the port of a route; the router */
    const struct object *overlay; /* that leads to it; NULL for the router's own addresses */
    size_t forward;               /* 1 + its index in `forwards`; 0: another field has it */
    bool is_inactive;             /* a route or a peer's subnet that is not in effect */
};

struct address_table {
    struct address_entry *v; /* the caller's to free */
    size_t n, cap;
};

void address_table_add_subnets(struct address_table *t, const struct object *overlay);
/* The entries that follow from the router's own fields. An address has one entry for each use. */
void address_table_add_router(struct address_table *t, const struct object *router);

/* The first entry that a prefix of this use must not overlap, of those whose use does not rank
 * below it. NULL: none. */
const struct address_entry *address_table_rival(
    const struct address_table *t, const struct prefix *p, enum address_use use);
/* The active entry of one of these uses with the longest prefix that contains the address. */
const struct address_entry *address_table_find(
    const struct address_table *t, const struct ip *ip, unsigned uses);
/* Keeps the active entries of these uses that are inside no other one, ordered by address. */
void address_table_keep_outermost(struct address_table *t, unsigned uses);

#endif
