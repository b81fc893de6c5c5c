/* part_zones.h: the sets that decide which packets are tracked, and in which conntrack zone. */
#ifndef KAR_NETCFG_NFTABLES_PART_ZONES_H
#define KAR_NETCFG_NFTABLES_PART_ZONES_H

#include "netcfg/nftables/part.h"

enum zones_set {
    ZONES_OF_BRIDGES,           /* bridge: conntrack zone */
    ZONES_OF_TAGS,              /* VLAN, bridge: the same for tagged frames */
    ZONES_OF_PVIDS,             /* and for untagged ones */
    ZONES_OF_HOST,              /* bridge, VRF or link of an exit: the same in the IP layer */
    ZONES_ROUTED,               /* the bridges and VRFs of routers */
    ZONES_TRACKED,              /* bridges that have a router or a firewall */
    ZONES_UNTRACKED_FRAMES,     /* EtherTypes that are not tracked in other bridges */
    ZONES_UNTRACKED_TUNNELS,    /* IP families in which the packets of overlays are not tracked */
    ZONES_UNTRACKED_BROADCASTS, /* and those of broadcasts that have lost their entry */
    ZONES_FOREIGN, /* IP family, another program's bridge: the zone that its rules give */
    /* Dynamic, of lost broadcasts: bridge, source, destination, protocol, port. */
    ZONES_LOST4,
    ZONES_LOST6,
    ZONES_SHARED_FRAMES, /* EtherTypes that firewall bridges track in the host's zone */
    /* Dynamic, of the host's NAT towards them: the MAC addresses of host and guest, and their
       ports. */
    ZONES_TRANSLATED,
    ZONES_TRANSLATED_ICMP, /* the same with the ports as an error quotes them */
    /* The addresses and identification of such a datagram in fragments. */
    ZONES_FRAGMENTED4,
    ZONES_FRAGMENTED6,
};

/* For frames that br_netfilter shows to the IP layer, and that must not meet the host's NAT. */
#define ZONE_BRIDGED 0x5fff

#endif
