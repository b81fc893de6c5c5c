/* part_reject.h: the sets by which routers refuse IPv6 packets that cannot leave. */
#ifndef KAR_NETCFG_NFTABLES_PART_REJECT_H
#define KAR_NETCFG_NFTABLES_PART_REJECT_H

#include "netcfg/nftables/part.h"

/* The packet mark of a refusal, which belongs to no tracked connection. Firewalls admit it. */
#define REJECT_MARK "0x6b000072"

enum reject_set {
    REJECT_GATEWAYS,  /* gateway MAC address of a router without an IPv6 default route */
    REJECT_SUBNETS,   /* that address . subnet of an overlay */
    REJECT_ON_LINK,   /* that address . prefix on the exit switch */
    REJECT_HOST_ENDS, /* outer end of an exit by the host */
};

#endif
