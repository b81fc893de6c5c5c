/* link_effect.h: decides whether a change of the kernel's links can alter the desired state, the
 * plan or a health check (docs/adr/0076). It lists the changes that cannot; any other is relevant.
 *
 * The cost depends on the changed links. Only a changed address or route is compared with the
 * addresses that this node uses. */
#ifndef KAR_AGENT_CONVERGE_LINK_EFFECT_H
#define KAR_AGENT_CONVERGE_LINK_EFFECT_H

#include "agent/state.h"
#include "netcfg/state/netstate.h"

enum link_effect { /* each includes those before it */
    EFFECT_NONE,   /* only links that no object names or depends on have changed */
    EFFECT_GUEST,  /* a guest has connected or disconnected, or has taken the peer of its veth */
    EFFECT_RELEVANT,
};

/* Whether the last render says all that depends on links. A blocked object, for example, may be
 * waiting for any of them. */
bool link_effects_are_known(struct agent *a);
/* Of the change between two parts of the kernel's state that have the same names. */
enum link_effect link_effect_of(
    struct agent *a, const struct netstate *before, const struct netstate *after);
/* Whether nothing but its own port, if it has one, depends on this link of `s`. `port` may be a
 * deleted object, or NULL. */
bool link_is_private(
    struct agent *a, const struct netstate *s, const struct netif *l, const object_id *port);

#endif
