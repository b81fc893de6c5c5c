/* lower_link.h: the interface through which a link's packets leave. */
#ifndef KAR_AGENT_OVERLAY_LOWER_LINK_H
#define KAR_AGENT_OVERLAY_LOWER_LINK_H

#include "netcfg/state/netstate.h"

struct agent;

/* Its parent, or the underlay of a tunnel, also of an encrypted one. In a routed mesh, an interface
 * that has a link takes the place of an underlay that has none. NULL: there is none. */
const struct netif *lower_link(
    const struct agent *a, const struct netstate *s, const struct netif *l);

#endif
