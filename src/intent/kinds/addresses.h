/* addresses.h: the static addresses and gateways that an object gives its interface. Pure. */
#ifndef KAR_INTENT_KINDS_ADDRESSES_H
#define KAR_INTENT_KINDS_ADDRESSES_H

#include "base/addr.h"
#include "schema/object.h"

struct static_address {
    struct prefix prefix;
    struct ip peer; /* family 0: none */
};

/* for (size_t i = 0; addresses_each(o, node, &i, &a);). The nth peer of an IP family belongs to the
 * nth address of that family. */
bool addresses_each(
    const struct object *o, const char *node, size_t *cursor, struct static_address *ret);
/* A peer for which the object has no address. false: there is none. */
bool addresses_spare_peer(const struct object *o, const char *node, struct ip *ret);
/* Whether the object has this address as a /32 or /128. */
bool addresses_has_host_prefix(const struct object *o, const char *node, const struct ip *ip);

struct static_gateway {
    const char *field; /* "gateway" or "gateway6" */
    struct ip ip;
};

/* for (size_t i = 0; addresses_each_gateway(o, node, &i, &g);). None for a kind without gateways.
 */
bool addresses_each_gateway(
    const struct object *o, const char *node, size_t *cursor, struct static_gateway *ret);
/* Whether the gateway is on the link without being in a subnet of the object: `onlink` is set, or
 * the object has a /32, a /128 or a peer address, which have no subnet to share with a router. */
bool addresses_gateway_is_onlink(
    const struct object *o, const char *node, const struct ip *gateway);

enum { GATEWAY_METRIC = 1024 }; /* behind the host's own routes (adr/0005); a VLAN adds its tag */
/* The metric of the routes through the object's gateways, and of those of its lease. */
uint32_t addresses_gateway_metric(const struct object *o, const char *node);
/* Whether the object's gateway gives a default route of this IP family and metric. */
bool addresses_has_default_route(
    const struct object *o, const char *node, unsigned family, uint64_t metric);

#endif
