/* uplinks.h: the uplinks of a switch as the kernel has them. Pure. */
#ifndef KAR_NETCFG_UPLINKS_H
#define KAR_NETCFG_UPLINKS_H

#include "intent/kinds/uplinks.h"
#include "netcfg/state/netstate.h"

enum { NATIVE_VLAN_OTHER = -1 };

/* Whether the object names the link as an uplink. `o` may be NULL or of any kind. */
bool uplinks_include(
    const struct intent *in, const struct object *o, const char *node, const struct netif *l);

/* The native VLAN of a bridge port. NATIVE_VLAN_OTHER: its PVID is sent with a tag. */
int uplink_native_vlan(const struct netstate *s, const char *link);
/* The same of all ports in the list; NATIVE_VLAN_OTHER also if they differ, or if there are none.
 */
int uplinks_common_native_vlan(const struct netstate *s, const struct value *links);

#endif
