/* adopt.h: adopts another program's interface as an object without changing it, and releases it.
 *
 * An object with `adopt` takes over the interface of its name. The link's ownership tag has the
 * role ADOPT_ROLE, so deleting the object removes only the tag. This also works after a crash,
 * when kard no longer has the object. */
#ifndef KAR_NETCFG_ADOPT_H
#define KAR_NETCFG_ADOPT_H

#include <string.h>

#include "base/map.h"
#include "netcfg/state/netstate.h"
#include "schema/object.h"

#define ADOPT_ROLE "host"

/* Whether the object takes over what has its name. */
static inline bool object_adopts(const struct object *o)
{
    return object_is(o, "adopt", NULL);
}

static inline bool netif_is_adopted(const struct netif *l)
{
    return l->ours && strcmp(l->role, ADOPT_ROLE) == 0;
}

/* Whether a bridge port is a NIC, a bond or a VLAN rather than a guest's interface. The NICs of a
 * container are veths named ethN. */
bool adopt_may_be_uplink(const struct netif *l);

/* The names of such ports of a bridge, as a list for the caller. The one whose MAC address the
 * bridge has is the first. */
struct value *adopt_uplinks(const struct netstate *s, const struct netif *bridge);

/* Sets `native_vlan` if these uplinks share one other than the default. Older nodes cannot edit an
 * object that has the field. */
void adopt_native_vlan(const struct netstate *s, const struct netif *bridge,
    const struct value *uplinks, struct value *spec);

/* {kind, spec} of the switch, bond or VLAN that says of the interface what is so: the plan that
 * makes it an object changes nothing but its mark. NULL: it is none that can be adopted. The
 * caller's. */
struct value *adopt_document(
    const struct netstate *s, const struct netif *l, const struct map *declared);

#endif
