/* guest_network.h: reads the settings by which a network serves guests that have no port. Pure.
 *
 *   a switch with `subnet`         the host is the gateway, with or without NAT
 *   a switch with `dhcp_range`     the site has the router, and the DHCP server its own link
 *   an overlay with `dhcp_range`   its router serves them beside its ports
 *
 * Each function accepts NULL and objects of any kind. */
#ifndef KAR_INTENT_KINDS_GUEST_NETWORK_H
#define KAR_INTENT_KINDS_GUEST_NETWORK_H

#include "intent/kinds/router.h"
#include "schema/pool.h"

enum {
    LEASE_RANGE_MAX = 8192, /* addresses */
    STATIC_LEASES_MAX = 4096,
    GUEST_DNS_SERVERS_MAX = 4,
};

bool switch_has_subnet(const struct object *o);
bool switch_has_nat(const struct object *o);
bool switch_has_service_link(const struct object *o);
/* Whether any of these is true, or it has a firewall or isolates its guests. */
bool switch_has_guest_settings(const struct object *o);

/* The overlay or the switch object of a port; NULL: it has neither. */
const struct object *port_network(const struct intent *in, const struct object *port);
/* The same if kard-guest serves the port: in a routed overlay, or on such a switch if the port has
 * a MAC address and an address of the subnet. */
const struct object *port_served_network(const struct intent *in, const struct object *port);

/* The address at which kard-guest answers, with the length of the subnet. false: it does not serve
 * this IP family. */
bool guest_server_address(const struct object *o, uint8_t family, struct prefix *ret);
/* The IPv4 default gateway that guests get. false: none. */
bool guest_router_address(const struct object *o, struct ip *ret);
/* The servers of `dhcp_dns`. Returns their number. */
size_t guest_dns_servers(const struct object *o, struct ip ret[GUEST_DNS_SERVERS_MAX]);
/* The VLAN that is served; 0: the switch does not filter VLANs. */
uint16_t guest_vlan(const struct object *o);

/* The field `dhcp_range` as it is written. */
bool dhcp_range_field(const struct object *o, struct address_pool *ret);
/* The addresses that may be leased: at most LEASE_RANGE_MAX. They may include the server's own.
 * false: it has no leases, or a range that is not part of its subnet. */
bool lease_range_of(const struct object *o, struct address_pool *ret);
/* The address with this number, counted from 0, and the number of an address of the range. */
struct ip lease_range_at(const struct address_pool *range, uint32_t position);
uint32_t lease_range_position(const struct address_pool *range, const struct ip *ip);
uint32_t lease_seconds(const struct object *o);
uint32_t leases_per_port(const struct object *o);

struct static_lease {
    struct mac mac;
    struct ip address;
    const char *name; /* "": none */
    size_t index;     /* in the field `static_leases` */
};
/* for (size_t i = 0; static_leases_each(o, &i, &lease);) */
bool static_leases_each(const struct object *o, size_t *cursor, struct static_lease *ret);

/* Sets `to` of a forward of the switch that names a static lease. false: the target is no guest's
 * address in a subnet of the switch. */
bool switch_forward_resolve(const struct object *o, struct router_forward *f);

#endif
