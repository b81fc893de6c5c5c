/* part_zones.h: the maps that give packets their conntrack zone. */
#ifndef KAR_NETCFG_NFTABLES_PART_ZONES_H
#define KAR_NETCFG_NFTABLES_PART_ZONES_H

#include "netcfg/nftables/part.h"

enum zones_set {
    ZONES_OF_BRIDGES, /* bridge: conntrack zone */
    ZONES_OF_TAGS,    /* VLAN, bridge: the same for tagged frames */
    ZONES_OF_PVIDS,   /* and for untagged ones */
    ZONES_OF_HOST,    /* bridge, VRF or link of an exit: the same in the IP layer */
    ZONES_ROUTED,     /* the bridges and VRFs of routers */
};

#endif
