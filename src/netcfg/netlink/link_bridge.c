/* link_bridge.c: a new bridge does not learn from link-local frames, such as LLDP. They can bypass
 * all nftables hooks (seen on 7.3), so a guarded guest could take another's MAC address with one.
 */
#include "netcfg/netlink/kernel_nl.h"

#include <linux/if_bridge.h>

static int bridge_fill_info(struct nl_msg *m, const struct netif *l)
{
    const struct br_boolopt_multi on = {1U << BR_BOOLOPT_NO_LL_LEARN, 1U << BR_BOOLOPT_NO_LL_LEARN};
    (void)l;
    return nla_put(m, IFLA_BR_MULTI_BOOLOPT, sizeof(on), &on);
}

const struct linkkind_ops link_bridge = {.fill_info = bridge_fill_info};
