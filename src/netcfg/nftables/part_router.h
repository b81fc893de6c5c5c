/* part_router.h: the sets of the routers' packet filter (part_router.c). */
#ifndef KAR_NETCFG_NFTABLES_PART_ROUTER_H
#define KAR_NETCFG_NFTABLES_PART_ROUTER_H

#include "netcfg/nftables/part.h"

enum router_set {
    ROUTER_VRFS,      /* VRF */
    ROUTER_SWITCHES,  /* switch of a routed overlay */
    ROUTER_GATEWAYS4, /* switch . address */
    ROUTER_GATEWAYS6,
    ROUTER_TUNNELS, /* VXLAN device of a routed overlay */
    ROUTER_BRIDGED, /* bridge . the same bridge */
    ROUTER_LINKS, /* any other member of a VRF: a transit tunnel, or an end of an exit or peering */
};

#endif
