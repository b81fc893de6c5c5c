/* floating.h: tells a host's static addresses from those that keepalived, Pacemaker or the like
 * move between hosts. kar would add such an address again after a failover. Pure. */
#ifndef KAR_NETCFG_HOST_FLOATING_H
#define KAR_NETCFG_HOST_FLOATING_H

#include "base/map.h"
#include "netcfg/host/maker.h"
#include "schema/value.h"

/* The set of the addresses in the managers' files, and in the list `more`, which may be NULL. The
 * caller's (map_done). */
struct map declared_addresses(const struct host_files *files, const struct value *more);
bool address_is_declared(const struct map *declared, const struct ip *ip);

enum address_origin {
    ADDRESS_STATIC,
    ADDRESS_PROBABLY_STATIC,   /* a further one of its subnet; the files say nothing of the link */
    ADDRESS_PROBABLY_FLOATING, /* a /32 or /128 beside a subnet; likewise */
    ADDRESS_FLOATING,          /* the files have other addresses of the link, but not this one */
};
/* Of an address without a lifetime, in a sorted state. */
enum address_origin address_origin(
    const struct map *declared, const struct netstate *s, const struct netaddr *a);

/* The static address by which tunnels use a link, or the bridge to which its addresses have moved:
 * `current` while that is there, else the first that does not seem to float. Family 0: none. */
struct ip host_underlay_address(
    const struct netstate *s, const char *link, const struct ip *current);

#endif
