/* guest.h: guest ports that other programs (libvirt, systemd-nspawn, Podman) or an operator
 * attached to kar's bridges. No object refers to them, but each connects a VM or container.
 * Pure. */
#ifndef KAR_NETCFG_GUEST_H
#define KAR_NETCFG_GUEST_H

#include "netcfg/state/netstate.h"

/* The bridge of ours that the link is in without an object's doing; NULL: it is no guest. */
const struct netif *guest_bridge(
    const struct netif *l, const struct netstate *actual, const struct netstate *desired);

struct guest_links { /* point into the actual state */
    const struct netif **v;
    size_t n, cap;
};
/* All of them. */
void guests_find(
    const struct netstate *actual, const struct netstate *desired, struct guest_links *ret);
/* Those of `all` whose frames go through `below`: a bridge, a port of one, or what such a port
 * stands on. */
void guests_above(const struct guest_links *all, const struct netif *below,
    const struct netstate *actual, struct guest_links *ret);
void guest_links_done(struct guest_links *l);

/* Proxmox VE's firewall puts a bridge of its own between a guest and the switch, whose port is then
 * fwpr<ID>p<N>. ret is the name of the guest's interface, <type><ID>i<N>, where `type` is "tap" for
 * a VM and "veth" for a container. false: `port` has another name. */
bool guest_behind_firewall(const char *port, const char *type, char ret[IFNAME_BYTES]);

#endif
