/* part_exit.h: the sets of routers' exits. kinds/router_exit.h has the links.
 */
#ifndef KAR_NETCFG_NFTABLES_PART_EXIT_H
#define KAR_NETCFG_NFTABLES_PART_EXIT_H

#include "netcfg/nftables/part.h"

/* The packet mark that opens the gate of an exit (TRAFFIC_GATE). The veth's other end clears it. */
#define EXIT_MARK 0x6b617278

#define ROUTER_ZONES "24576-32767"
/* Not inside a router, where an address of the host may be a guest's, nor in a bridge that the
 * packet only passes. */
#define ON_HOST "ct zone 0 "

/* Each set from EXIT_BLOCKED on is for IPv4, and the next one is the same for IPv6. */
enum exit_set {
    EXIT_INNER_ENDS,
    EXIT_SWITCH_ENDS,                   /* inner ends whose outer end is in a switch */
    EXIT_ROUTED_ENDS,                   /* inner ends without NAT */
    EXIT_HOST_ENDS,                     /* outer ends of the host */
    EXIT_CLOSED_ENDS,                   /* switch ends and host ends with `host_networks: block` */
    EXIT_READY,                         /* IP families */
    EXIT_BLOCKED,                       /* any source . destination */
    EXIT_SUBNETS = EXIT_BLOCKED + 2,    /* inner end . subnet of its guests */
    EXIT_ADDRESSES = EXIT_SUBNETS + 2,  /* inner end . its address */
    EXIT_SNAT = EXIT_ADDRESSES + 2,     /* inner end → source */
    EXIT_FLOAT_OUT = EXIT_SNAT + 2,     /* inner end . guest → floating address */
    EXIT_FLOAT_IN = EXIT_FLOAT_OUT + 2, /* input interface . floating address → guest */
    EXIT_PORTS = EXIT_FLOAT_IN + 2, /* input interface . address . protocol . port → guest . port */
    EXIT_HAIRPIN = EXIT_PORTS + 2,     /* switch . subnet of the client → source */
    EXIT_PUBLISHED = EXIT_HAIRPIN + 2, /* protocol . port of the host → address of an inner end */
    EXIT_RANGES = EXIT_PUBLISHED + 2,  /* input interface . address . protocol . ports → guest */
    EXIT_PUBLISHED_RANGES = EXIT_RANGES + 2,        /* as EXIT_PUBLISHED */
    EXIT_HOST_NETWORKS = EXIT_PUBLISHED_RANGES + 2, /* any address . subnet of a node */
    EXIT_PUBLIC = EXIT_HOST_NETWORKS + 2,           /* outside address of any router */
    EXIT_SETS = EXIT_PUBLIC + 2
};

/* The set for the address's IP family. */
static inline unsigned exit_set_of(enum exit_set set, const struct ip *ip)
{
    return (unsigned)set + (ip->family == 6);
}

#endif
