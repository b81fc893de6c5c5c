/* hostrows.h: the host's own addresses and routes that follow an interface into a switch, or into a
 * bond of which it becomes a member: all that is said of switches here holds for bonds. Pure.
 *
 * A port of a bridge no longer receives IP: what the host had on an interface that becomes the
 * uplink of a switch works on only on the switch. So the addresses and routes that others gave to
 * the interface (ifupdown, a DHCP client, a hand) move to the switch, and back when the switch goes
 * or lets go of the interface. render (render_hostrows.c) says where they belong; such a row of a
 * netstate names its interface as `home`. An IPv4 lease moves too: the host's own client hears no
 * server on a port of a bridge, so kar renews it on the switch. What moved is stored before the
 * first operation, so that a switch that somebody deletes by hand comes back with the host's
 * address. */
#ifndef KAR_NETCFG_HOSTROWS_H
#define KAR_NETCFG_HOSTROWS_H

#include "netcfg/state/netstate.h"

enum { HOSTROWS_MAX = 4096 }; /* of each list; a stored one with more was not written by us */

struct hostrows {
    struct {
        struct netaddr *v;
        size_t n, cap;
    } addrs;
    struct {
        struct netroute *v;
        size_t n, cap;
    } routes;
};

void hostrows_done(struct hostrows *h);
/* Those of a desired state. ret is the caller's (hostrows_done). */
void hostrows_of(const struct netstate *desired, struct hostrows *ret);
/* Appends what `from` has beyond `h`. */
void hostrows_merge(struct hostrows *h, const struct hostrows *from);
/* Whether both have the same rows with the same homes; where the rows are now does not matter. */
bool hostrows_equal(const struct hostrows *a, const struct hostrows *b);

/* Whether others gave this to the interface, and it goes where the interface goes. */
bool netaddr_is_hosts(const struct netaddr *a);
bool netroute_is_hosts(const struct netroute *r);
/* Whether a row with this `home` is deleted from `link` because that joins a switch now. */
bool hostrow_follows_uplink(const char *home, const struct netlink *link);
/* The same address or route, wherever it is. */
bool netaddr_same_anywhere(const struct netaddr *a, const struct netaddr *b);
bool netroute_same_anywhere(const struct netroute *a, const struct netroute *b);

/* The lease that moved to this switch, NULL when there is none. */
const struct netaddr *hostrows_lease(const struct hostrows *h, const char *link);

struct value *hostrows_to_value(const struct hostrows *h);
/* Errors: ERR_SYNTAX. */
int hostrows_from_value(const struct value *v, struct hostrows *ret, struct err *e);

#endif
