/* link_vxlan.c: a VTEP (RFC 7348). Its parent is IFLA_VXLAN_LINK; IFLA_VXLAN_GROUP is only ever a
 * multicast group: unicast endpoints are forwarding entries, because the kernel keeps the entry of
 * a former remote when the remote changes (seen on 6.1). */
#include <errno.h>
#include <linux/if_link.h>

#include "netcfg/netlink/kernel_nl.h"

static int vxlan_verify(const struct netif *l, struct kop_result *ret)
{
    if (netif_has(l, NA_VX_ID))
        return 0;
    kop_result_set(ret, EINVAL, "a VXLAN needs a VNI");
    return -ERR_KERNEL;
}

static int vxlan_fill_info(struct nl_msg *m, const struct netif *l)
{
    const char *parent = netif_name(l, NA_PARENT);
    return parent[0] == '\0' ? 0 : nla_put_u32(m, IFLA_VXLAN_LINK, link_index(parent));
}

const struct linkkind_ops link_vxlan = {.verify = vxlan_verify, .fill_info = vxlan_fill_info};
