/* kernel_feature.c: how a kernel feature is called in messages to operators. */
#include "netcfg/kernel/kernel_feature.h"

#include "netcfg/state/linkkind.h"

const char *kernel_feature_text(enum kernel_feature f)
{
    static const char *const text[KF_COUNT] = {
        [KF_ALTNAME] = "alternative interface names (5.5)",
        [KF_ADDR_PROTO] = "address protocols (5.18)",
        [KF_BR_VLAN_FILTERING] = "VLAN filtering on bridges",
        [KF_BR_FDB_MAX] = "a limit for a bridge's MAC table (6.7)",
        [KF_IPV6] = "IPv6",
        [KF_FORCE_FORWARDING] = "IPv6 forwarding per interface (6.17)",
        [KF_FQ_CODEL] = "the qdisc fq_codel (sch_fq_codel)",
        [KF_FQ] = "the qdisc fq (sch_fq)",
        [KF_NFTABLES] = "nftables",
        [KF_NFT_BRIDGE] = "nftables for bridges (NF_TABLES_BRIDGE)",
        [KF_NFT_CONNTRACK] =
            "connection tracking on bridges (nf_conntrack_bridge, nft_meta_bridge)",
        [KF_NFT_NAT] = "NAT with nftables (nft_nat, nft_masq)",
        [KF_NFT_REJECT] = "rejects with nftables (nft_reject_bridge, nft_reject_inet)",
        [KF_NFT_CONNLIMIT] =
            "connection limits on bridges (nft_connlimit, nft_numgen, NF_CONNTRACK_TIMEOUT)",
        [KF_NFT_DROP_LOG] = "dynamic nftables sets on bridges (nft_limit)",
        [KF_NFT_BALANCER] = "load balancing with nftables (nft_hash, nft_nat, nft_socket)",
        [KF_NFT_PAYLOAD] = "header rewriting with nftables",
    };
    for (size_t k = 0; k < LINK_KINDS; k++)
        if (linkkinds[k].needs == f)
            return linkkinds[k].feature;
    return text[f];
}

const char *kernel_feature_advice(enum kernel_feature f)
{
    if (f == KF_ALTNAME || f == KF_ADDR_PROTO || f == KF_BR_FDB_MAX)
        return "boot a kernel of that version or a later one";
    if (f == KF_BR_VLAN_FILTERING || f == KF_IPV6)
        return "boot a kernel that has this feature enabled";
    return "load the kernel module, or boot a kernel with this feature";
}

bool kernel_feature_require(const struct kernel_features *features, enum kernel_feature f)
{
    return features->has[f] ||
           (kernel_feature_is_probed_late(f) && features->probe != NULL && features->probe(f));
}
