/* link_nl.c: device data from rtnetlink: virtual functions, missed packets and the qdisc. */
#include <linux/gen_stats.h>
#include <linux/if_link.h>
#include <linux/pkt_sched.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <string.h>

#include "netcfg/device/io.h"
#include "netlink/client.h"

struct reading {
    const struct netif *l;
    struct device_report *out;
};

/* Copies the beginning of an attribute. false: it is absent or shorter. */
static bool take(const struct nlattr *a, void *ret, size_t bytes)
{
    if (a == NULL || (size_t)nla_len(a) < bytes)
        return false;
    memcpy(ret, nla_data(a), bytes);
    return true;
}

static struct setting_value *value_of(const struct reading *r, enum setting_id id, uint32_t vf)
{
    return &device_row(&r->out->state, r->l, id, vf)->value;
}

/* A driver that lacks spoof checking or trust reports -1. */
static void take_vf(const struct reading *r, struct nlattr *info)
{
    struct nlattr *tb[IFLA_VF_MAX + 1];
    struct ifla_vf_mac mac;
    struct ifla_vf_vlan vlan;
    struct ifla_vf_trust flag;
    if (nla_parse_nested(tb, IFLA_VF_MAX, info, NULL) < 0 ||
        !take(tb[IFLA_VF_MAC], &mac, sizeof(mac)) || mac.vf > SETTING_INDEX_MAX)
        return;
    memcpy(value_of(r, SET_VF_MAC, mac.vf), mac.mac, sizeof(struct mac));
    if (take(tb[IFLA_VF_VLAN], &vlan, sizeof(vlan)))
        *value_of(r, SET_VF_VLAN, mac.vf) = (struct setting_value){{vlan.vlan, vlan.qos}};
    if (take(tb[IFLA_VF_SPOOFCHK], &flag, sizeof(flag)) && flag.setting != UINT32_MAX)
        value_of(r, SET_VF_SPOOF_CHECK, mac.vf)->w[0] = flag.setting != 0;
    if (take(tb[IFLA_VF_TRUST], &flag, sizeof(flag)) && flag.setting != UINT32_MAX)
        value_of(r, SET_VF_TRUST, mac.vf)->w[0] = flag.setting != 0;
}

static void take_link(void *ctx, struct nlmsghdr *h)
{
    const struct reading *r = ctx;
    struct nlattr *tb[IFLA_MAX + 1], *vf;
    struct rtnl_link_stats64 s;
    uint32_t limit;
    int left;
    if (nlmsg_parse(h, sizeof(struct ifinfomsg), tb, IFLA_MAX, NULL) < 0)
        return;
    if (take(tb[IFLA_TXQLEN], &limit, sizeof(limit)))
        r->out->queue_limit = limit;
    if (take(tb[IFLA_STATS64], &s, offsetof(struct rtnl_link_stats64, tx_aborted_errors))) {
        r->out->rx_packets = s.rx_packets;
        /* Some drivers count one loss in both. */
        r->out->rx_missed = s.rx_missed_errors > s.rx_fifo_errors ? s.rx_missed_errors
                                                                  : s.rx_fifo_errors;
    }
    if (tb[IFLA_VFINFO_LIST] == NULL)
        return;
    nla_for_each_nested(vf, tb[IFLA_VFINFO_LIST], left)
    {
        take_vf(r, vf);
    }
}

void device_link_read(struct nl_client *rtnl, const struct netif *l, struct device_report *ret)
{
    const struct ifinfomsg header = {.ifi_index = (int)l->index};
    struct nl_msg *m = nl_request_new(RTM_GETLINK, 0, &header, sizeof(header));
    nla_put_u32(m, IFLA_EXT_MASK, RTEXT_FILTER_VF); /* SKIP_STATS may drop IFLA_STATS64 too */
    (void)nl_client_request(rtnl, m, take_link, &(struct reading){l, ret});
}

/* The root of a multiqueue device has the sums of all queues. */
static void take_qdisc(void *ctx, struct nlmsghdr *h)
{
    const struct reading *r = ctx;
    const struct tcmsg *tc = nlmsg_data(h);
    struct gnet_stats_queue q;
    if (!nlmsg_valid_hdr(h, sizeof(*tc)) || tc->tcm_ifindex != (int)r->l->index ||
        tc->tcm_parent != TC_H_ROOT)
        return;
    const struct nlattr *stats = nlmsg_find_attr(h, sizeof(*tc), TCA_STATS2);
    if (stats == NULL ||
        !take(nla_find(nla_data(stats), nla_len(stats), TCA_STATS_QUEUE), &q, sizeof(q)))
        return;
    r->out->queued_packets = q.qlen;
    r->out->queued_bytes = q.backlog;
    r->out->queue_drops = q.drops;
}

void device_qdisc_read(struct nl_client *rtnl, const struct netif *l, struct device_report *ret)
{
    const struct tcmsg header = {.tcm_ifindex = (int)l->index};
    (void)nl_client_dump(rtnl, nl_request_new(RTM_GETQDISC, 0, &header, sizeof(header)), take_qdisc,
        NULL, &(struct reading){l, ret});
}

void device_vf_write(struct nl_client *rtnl, const struct netsetting *x, struct kop_result *ret)
{
    const struct ifinfomsg header = {0};
    struct nl_msg *m = nl_request_new(RTM_SETLINK, 0, &header, sizeof(header));
    nla_put_string(m, IFLA_IFNAME, x->link);
    struct nlattr *list = nla_nest_start(m, IFLA_VFINFO_LIST);
    struct nlattr *info = nla_nest_start(m, IFLA_VF_INFO);
    struct ifla_vf_mac mac = {.vf = x->index};
    const struct ifla_vf_vlan vlan = {x->index, x->value.w[0], x->value.w[1]};
    const struct ifla_vf_trust flag = {x->index, x->value.w[0]};
    memcpy(mac.mac, x->value.w, sizeof(struct mac));
    if (x->id == SET_VF_MAC)
        nla_put(m, IFLA_VF_MAC, sizeof(mac), &mac);
    else if (x->id == SET_VF_VLAN)
        nla_put(m, IFLA_VF_VLAN, sizeof(vlan), &vlan);
    else
        nla_put(m, x->id == SET_VF_TRUST ? IFLA_VF_TRUST : IFLA_VF_SPOOFCHK, sizeof(flag), &flag);
    nla_nest_end(m, info);
    nla_nest_end(m, list);
    device_request(rtnl, m, ret);
}
