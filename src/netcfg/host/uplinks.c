/* uplinks.c: see uplinks.h. */
#include "netcfg/host/uplinks.h"

#include <string.h>

#include "intent/ifname.h"
#include "netcfg/state/altname.h"

bool uplinks_include(
    const struct intent *in, const struct object *o, const char *node, const struct netif *l)
{
    const char *name;
    for (size_t i = 0; (name = uplinks_each(o, node, &i)) != NULL;)
        if (netif_is_named(l, intent_ifname(in, node, name)))
            return true;
    return false;
}

int uplink_native_vlan(const struct netstate *s, const char *link)
{
    ROWS_OF_LINK(s->vlans, i, link)
    {
        if (s->vlans.v[i].pvid)
            return s->vlans.v[i].untagged ? s->vlans.v[i].vid : NATIVE_VLAN_OTHER;
    }
    return NATIVE_VLAN_NONE;
}

int uplinks_common_native_vlan(const struct netstate *s, const struct value *links)
{
    int vid = links->n > 0 ? uplink_native_vlan(s, links->v[0]->s) : NATIVE_VLAN_OTHER;
    for (size_t i = 1; i < links->n; i++)
        if (uplink_native_vlan(s, links->v[i]->s) != vid)
            return NATIVE_VLAN_OTHER;
    return vid;
}
