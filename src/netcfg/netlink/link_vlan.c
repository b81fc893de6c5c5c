/* link_vlan.c: an 802.1Q or 802.1ad sub-interface; its parent is IFLA_LINK. */
#include <errno.h>
#include <linux/if_link.h>

#include "netcfg/netlink/kernel_nl.h"

static int vlan_verify(const struct netif *l, struct kop_result *ret)
{
    if (netif_has(l, NA_VLAN_ID) && netif_name(l, NA_PARENT)[0] != '\0')
        return 0;
    kop_result_set(ret, EINVAL, "a VLAN needs a parent and a tag");
    return -ERR_KERNEL;
}

static int vlan_fill_top(struct nl_msg *m, const struct netif *l)
{
    return nla_put_u32(m, IFLA_LINK, link_index(netif_name(l, NA_PARENT)));
}

const struct linkkind_ops link_vlan = {.verify = vlan_verify, .fill_top = vlan_fill_top};
