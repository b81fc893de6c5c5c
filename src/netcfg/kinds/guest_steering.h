/* guest_steering.h: where guests reach kard-guest on its own ports (nftables/part_steering.h). */
#ifndef KAR_NETCFG_KINDS_GUEST_STEERING_H
#define KAR_NETCFG_KINDS_GUEST_STEERING_H

#include "netcfg/state/netstate.h"

struct renderer;

/* After all links. A kernel that lacks KF_NFT_PAYLOAD gets no elements, and blocks no network. */
void render_guest_steering(struct renderer *r);
/* `link` has the address of a network's server. */
bool netstate_is_steered(const struct netstate *s, const char *link);

#endif
