/* part_fence.h: the sets of the fence around borrowed forwarding (host/forwarding.h). */
#ifndef KAR_NETCFG_NFTABLES_PART_FENCE_H
#define KAR_NETCFG_NFTABLES_PART_FENCE_H

#include "netcfg/nftables/part.h"

enum fence_set {
    /* IP family . index of an interface of the host, with HOST_LINK_BIT. Like the borrowed setting,
     * the index stays when the interface is renamed. */
    FENCE_LINKS,
    FENCE_FAMILIES, /* IP family that is fenced on all interfaces */
    /* With OLD_FORWARDING_KEPT, the host routes everything but packets between these: */
    FENCE_OLD,         /* IP family . interface */
    FENCE_OLD_BRIDGES, /* except within one: bridge . the same bridge */
};

/* With br_netfilter, bridged frames pass the hook `forward` from these interfaces as if they were
 * routed. In `postrouting` they have no input interface, but packets of IPVS and ipvlan have one
 * although they were not forwarded. So a bit of the priority leads from the one hook to the other.
 * Of tc's classes, only those of qdiscs with a handle from 4000: to 7fff: or from c000: on have it.
 */
#define MAY_BE_BRIDGED "meta iifkind { \"bridge\", \"vlan\" } "
#define FENCED_BIT "0x40000000"

#endif
