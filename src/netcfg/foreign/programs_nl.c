/* programs_nl.c: detects the XDP program and the foreign tc filters of a link (foreign/read.h).
 *
 * Happy path: one request for the link, and a dump of its filters at each place that can have
 * some. Failure modes: a link or qdisc that does not exist has none. */
#include <errno.h>
#include <linux/if_link.h>
#include <linux/pkt_sched.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/foreign/read.h"
#include "netcfg/rows/table.h"
#include "netlink/client.h"

static void take_link(void *found, struct nlmsghdr *h)
{
    const struct nlattr *xdp = nlmsg_find_attr(h, sizeof(struct ifinfomsg), IFLA_XDP);
    uint8_t mode = XDP_ATTACHED_NONE;
    if (xdp != NULL)
        nl_attr_read(nla_find(nla_data(xdp), nla_len(xdp), IFLA_XDP_ATTACHED), &mode, 1);
    *(bool *)found |= mode != XDP_ATTACHED_NONE;
}

static void take_filter(void *found, struct nlmsghdr *h)
{
    const struct tcmsg *m = nlmsg_data(h);
    if (h->nlmsg_type == RTM_NEWTFILTER && nlmsg_valid_hdr(h, sizeof(*m)))
        *(bool *)found |= (m->tcm_info >> 16) - TRAFFIC_FIRST_PRIORITY >= TRAFFIC_QDISC;
}

int foreign_program_read(struct kernel *k, uint32_t index, struct err *e)
{
    static const uint32_t parents[] = {
        0, TC_H_MAKE(TC_H_CLSACT, TC_H_MIN_INGRESS), TC_H_MAKE(TC_H_CLSACT, TC_H_MIN_EGRESS)};
    const struct ifinfomsg link = {.ifi_index = (int)index};
    struct nl_client *c = nl_client_open(NETLINK_ROUTE, NL_CLIENT_PARTIAL_DUMPS);
    bool found = false;
    int error = c == NULL
                    ? errno
                    : nl_client_request(c, nl_request_new(RTM_GETLINK, 0, &link, sizeof(link)),
                          take_link, &found);
    (void)k;
    for (size_t i = 0; i < ARRAY_LEN(parents) && error == 0; i++) {
        const struct tcmsg place = {.tcm_ifindex = (int)index, .tcm_parent = parents[i]};
        error = nl_client_dump(c, nl_request_new(RTM_GETTFILTER, NLM_F_DUMP, &place, sizeof(place)),
            take_filter, NULL, &found);
    }
    nl_client_close(c);
    if (error == 0 || error == ENODEV || error == EOPNOTSUPP)
        return found;
    return err_set(e, ERR_KERNEL, what("cannot read the tc filters of an interface"),
        why("%s", strerror(error)), fix("try again in a moment"));
}
