/* link_gretap.c: Ethernet in GRE to one remote endpoint, with a key (RFC 2784, RFC 2890). */
#include <arpa/inet.h>
#include <errno.h>

#include "netcfg/netlink/kernel_nl.h"

/* After the C library's headers, whose definitions it would otherwise repeat. */
#include <linux/if_tunnel.h>

static int gretap_verify(const struct netif *l, struct kop_result *ret)
{
    if (netif_has(l, NA_VX_ID) && l->attr[NA_VX_REMOTE].ip.family == 4)
        return 0;
    kop_result_set(ret, EINVAL, "a gretap tunnel needs a key and a remote IPv4 address");
    return -ERR_KERNEL;
}

/* Outer packets may be fragmented, as those of VXLAN and Geneve are: a bridged guest would not
 * learn of a smaller path MTU. */
static int gretap_fill_info(struct nl_msg *m, const struct netif *l)
{
    const char *parent = netif_name(l, NA_PARENT);
    nla_put_u16(m, IFLA_GRE_IFLAGS, GRE_KEY);
    nla_put_u16(m, IFLA_GRE_OFLAGS, GRE_KEY);
    nla_put_u32(m, IFLA_GRE_OKEY, htonl((uint32_t)netif_uint(l, NA_VX_ID)));
    nla_put_u8(m, IFLA_GRE_PMTUDISC, 0);
    nla_put_u8(m, IFLA_GRE_IGNORE_DF, 1);
    return parent[0] == '\0' ? 0 : nla_put_u32(m, IFLA_GRE_LINK, link_index(parent));
}

const struct linkkind_ops link_gretap = {.verify = gretap_verify, .fill_info = gretap_fill_info};
