/* lower_link.c: see overlay/lower_link.h. */
#include "agent/overlay/lower_link.h"

#include "agent/converge/converge.h"
#include "agent/overlay/encryption.h"
#include "netcfg/host/mesh_links.h"
#include "netcfg/state/tunnels.h"

const struct netif *lower_link(
    const struct agent *a, const struct netstate *s, const struct netif *l)
{
    struct ip local = l->attr[NA_VX_LOCAL].ip;
    const struct netif *below = encryption_underlay(a, s, l, &local);
    if (!below && netif_name(l, NA_PARENT)[0])
        below = netstate_link(s, netif_name(l, NA_PARENT));
    if (!below || !l->ours || !netif_is_tunnel(l) ||
        !overlay_may_use_mesh(intent_get(intent_in_effect(a), &l->owner)))
        return below;
    if (!local.family) /* a Geneve device has none */
        local = netstate_address(s, below->name);
    return mesh_working_link(s, below, &local);
}
