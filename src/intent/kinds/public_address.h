/* public_address.h: where the nodes of an encrypted overlay reach each other across NAT
 * (docs/adr/0047). Pure. */
#ifndef KAR_INTENT_KINDS_PUBLIC_ADDRESS_H
#define KAR_INTENT_KINDS_PUBLIC_ADDRESS_H

#include "intent/kinds/ends.h"

#define PUBLIC_ADDRESS_FIELD "public_address"
#define PUBLIC_PORT_FIELD "public_port"
#define SITE_FIELD "site"

/* Family 0: the node, which may be NULL, has none of this IP family. `family` 0: of any. */
struct ip node_public_address(const struct object *node, uint8_t family);
uint16_t node_public_port(const struct object *node);
/* Another node with this public address and port; NULL if there is none. */
const struct object *public_port_holder(
    const struct intent *in, const struct object *node, const struct ip *address, uint16_t port);
/* The node's public port if it is free at this address, else the next free one. */
uint16_t public_port_free(
    const struct intent *in, const struct object *node, const struct ip *address);

/* Whether both name the same site or, unless both name one, have the same public address. */
bool nodes_share_site(const struct object *a, const struct object *b, uint8_t family);
/* Whether they do not, and one of them has a public address. */
bool nodes_cross_nat(const struct object *a, const struct object *b, uint8_t family);
/* The same for two endpoints of an overlay; false unless it is encrypted. Their underlay addresses
 * then need not reach each other, and may be equal. */
bool ends_cross_nat(const struct intent *in, const struct object *overlay, const struct end *a,
    const struct end *b);
/* Whether two versions of a node differ in these fields. Either may be NULL. */
bool node_site_differs(const struct object *a, const struct object *b);

#endif
