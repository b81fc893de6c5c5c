/* part_fence.h: the sets of the fence around borrowed forwarding (host/forwarding.h). */
#ifndef KAR_NETCFG_NFTABLES_PART_FENCE_H
#define KAR_NETCFG_NFTABLES_PART_FENCE_H

#include "netcfg/nftables/part.h"

enum fence_set {
    FENCE_LINKS,    /* IP family . interface of the host */
    FENCE_FAMILIES, /* IP family that is fenced on all interfaces */
    FENCE_EXEMPT,   /* interface to which fenced ones may forward (old_forwarding_exempts) */
};

/* With br_netfilter, bridged frames pass the hook `forward` from these interfaces as if they were
 * routed. In `postrouting` only routed packets have an input interface. */
#define MAY_BE_BRIDGED "meta iifkind { \"bridge\", \"vlan\" } "

#endif
