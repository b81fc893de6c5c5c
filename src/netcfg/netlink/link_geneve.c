/* link_geneve.c: a Geneve tunnel to one remote endpoint (RFC 8926).
 *
 * Linux cannot bind it to an interface. The filter, the plan and the health checks need its
 * underlay all the same, so the device records that interface's index in its group number. */
#include <errno.h>
#include <linux/if_link.h>

#include "netcfg/netlink/kernel_nl.h"

enum { GROUP_UNDERLAY = 0x50000000, GROUP_INDEX_MASK = 0x0fffffff };

uint32_t geneve_parent_index(const struct nlattr *group)
{
    uint64_t u = 0;
    (void)take_uint(group, 4, &u);
    return (u & ~(uint64_t)GROUP_INDEX_MASK) == GROUP_UNDERLAY ? (uint32_t)u & GROUP_INDEX_MASK : 0;
}

static int geneve_verify(const struct netif *l, struct kop_result *ret)
{
    if (netif_has(l, NA_VX_ID) && netif_has(l, NA_VX_REMOTE))
        return 0;
    kop_result_set(ret, EINVAL, "a Geneve tunnel needs a VNI and a remote address");
    return -ERR_KERNEL;
}

static int geneve_fill_top(struct nl_msg *m, const struct netif *l)
{
    const char *parent = netif_name(l, NA_PARENT);
    return parent[0] == '\0' ? 0 : nla_put_u32(m, IFLA_GROUP, GROUP_UNDERLAY | link_index(parent));
}

const struct linkkind_ops link_geneve = {.verify = geneve_verify, .fill_top = geneve_fill_top};
