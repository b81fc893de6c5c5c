/* guest_ports.h: the ports on which kard-guest listens, so that ports 53 and 67 stay free for the
 * host's own servers. The packet filter rewrites them (netcfg/nftables/part_steering.c). */
#ifndef KAR_BASE_GUEST_PORTS_H
#define KAR_BASE_GUEST_PORTS_H

#define GUEST_DNS_OWN_PORT 8753
#define GUEST_DHCP_OWN_PORT 8754

#endif
