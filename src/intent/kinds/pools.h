/* pools.h: reads the address pools and subnets of an object, and what was assigned from them. Pure.
 *
 * An overlay's subnets are the pools of its endpoints. Assigned values are stored in the object, in
 * the read-only fields `assigned` and `assigned_subnet` (docs/adr/0045). */
#ifndef KAR_INTENT_KINDS_POOLS_H
#define KAR_INTENT_KINDS_POOLS_H

#include "schema/object.h"
#include "schema/pool.h"

enum { POOLS_MAX = 4 };

struct address_pools {
    struct address_pool v[POOLS_MAX];
    size_t n;
};

/* Whether the object has a pool or a subnet, or something that was assigned from one. */
bool pools_are_used(const struct object *o);
/* Whether a field stores assigned values. */
bool pools_field_is_assigned(const char *field);
/* The pools from each of which a node gets one address. A routed overlay has none. */
struct address_pools pools_of(const struct object *o);
/* The subnets of an overlay or a switch, and none of other kinds. */
struct address_pools subnets_of_overlay(const struct object *o);
/* Whether the field `subnet` has the word "auto". */
bool subnet_is_auto(const struct object *o);

/* Whether the node takes addresses from the pools: it has neither its own nor DHCP. */
bool pools_serve(const struct object *o, const char *node);
/* The address that the node was assigned from this pool. false: none. */
bool pool_address(
    const struct object *o, const char *node, const struct address_pool *p, struct ip *ret);
/* Whether the node still lacks an address from one of the pools. `o` and `ret` may be NULL. */
bool pools_lack(const struct object *o, const char *node, struct address_pool *ret);

#endif
