/* part_peering.h: the sets of the filter between routers that peer (docs/adr/0081). */
#ifndef KAR_NETCFG_NFTABLES_PART_PEERING_H
#define KAR_NETCFG_NFTABLES_PART_PEERING_H

#include "netcfg/nftables/part.h"

/* Each set from PEERING_SOURCES on is for IPv4, and the next one is the same for IPv6. */
enum peering_set {
    PEERING_ENDS,
    PEERING_SCANS,
    /* An end . a subnet of its peer, which it admits; or an exit . the same, which it drops. */
    PEERING_SOURCES,
    PEERING_DESTINATIONS = PEERING_SOURCES + 2, /* an end . a subnet of its own router */
    PEERING_RECENT = PEERING_DESTINATIONS + 2,
    PEERING_SETS = PEERING_RECENT + 2
};

#endif
