/* router_addresses.h: the table of all addresses of a router. Pure.
 *
 * Concurrent changes can break what the rules check. A route or a peer's subnet then yields to the
 * uses that rank above it, with the same result on every node. */
#ifndef KAR_INTENT_KINDS_ROUTER_ADDRESSES_H
#define KAR_INTENT_KINDS_ROUTER_ADDRESSES_H

#include "intent/kinds/address_table.h"

/* All entries but those of its peers. `router` may be NULL. */
void router_own_addresses(
    const struct intent *in, const struct object *router, struct address_table *ret);
/* The same, followed by those of its peers. */
void router_addresses(
    const struct intent *in, const struct object *router, struct address_table *ret);
/* address_table_find for one address. false: none. `ret` may be NULL. */
bool router_address_at(const struct intent *in, const struct object *router, const struct ip *ip,
    unsigned uses, struct address_entry *ret);

#endif
