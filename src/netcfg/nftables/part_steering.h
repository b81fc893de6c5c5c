/* part_steering.h: the sets of the rules that lead guests from ports 53 and 67 to the ports of
 * kard-guest. */
#ifndef KAR_NETCFG_NFTABLES_PART_STEERING_H
#define KAR_NETCFG_NFTABLES_PART_STEERING_H

#include "base/guest_ports.h"
#include "netcfg/nftables/part.h"

/* The interface is the one that the hooks see: for a routed overlay, its VRF, and for a DHCP
 * broadcast its bridge. */
enum steering_set {
    STEERING_DHCP, /* interface */
    STEERING_DNS4, /* interface . the server's address */
    STEERING_DNS6,
};

/* For the hooks, which compare a port with them before any lookup. */
#define STEERED_PORTS "53-67"
#define OWN_PORTS NFT_TEXT(GUEST_DNS_OWN_PORT) "-" NFT_TEXT(GUEST_DHCP_OWN_PORT)

#endif
