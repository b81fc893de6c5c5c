/* link_peer_linux.c: see link_peer_linux.h.
 *
 * The kernel assigns an ID to each namespace that has a peer of one of this namespace's links.
 * IFLA_LINK_NETNSID has the ID for a veth, and RTM_GETNSID returns that for a process. */
#include "kard/link_peer_linux.h"

#include <linux/net_namespace.h>
#include <linux/rtnetlink.h>
#include <net/if.h>

#include "netlink/client.h"

struct link_reply {
    int netns, peer;
    uint32_t mtu;
    uint8_t carrier;
};

/* After a failure `take` is not called, so the caller's defaults remain. */
static void ask(struct nl_msg *m, nl_message_fn take, void *ctx)
{
    struct nl_client *c = nl_client_open(NETLINK_ROUTE, 0);
    if (c)
        (void)nl_client_request(c, m, take, ctx);
    else
        nlmsg_free(m);
    nl_client_close(c);
}

static void take_link(void *ctx, struct nlmsghdr *h)
{
    struct link_reply *l = ctx;
    struct nlattr *tb[IFLA_MAX + 1];
    if (nlmsg_parse(h, sizeof(struct ifinfomsg), tb, IFLA_MAX, NULL) < 0)
        return;
    (void)nl_attr_read(tb[IFLA_LINK_NETNSID], &l->netns, sizeof(l->netns));
    (void)nl_attr_read(tb[IFLA_LINK], &l->peer, sizeof(l->peer));
    (void)nl_attr_read(tb[IFLA_MTU], &l->mtu, sizeof(l->mtu));
    (void)nl_attr_read(tb[IFLA_CARRIER], &l->carrier, sizeof(l->carrier));
}

/* netns -1 is this namespace. */
static struct link_reply link_get(int netns, int index)
{
    const struct ifinfomsg head = {.ifi_index = index};
    struct link_reply l = {.netns = -1};
    if (index <= 0)
        return l;
    struct nl_msg *m = nl_request_new(RTM_GETLINK, 0, &head, sizeof(head));
    if (netns >= 0)
        nla_put_s32(m, IFLA_TARGET_NETNSID, netns);
    ask(m, take_link, &l);
    return l;
}

struct link_peer link_peer_of(const char *ifname)
{
    int index = (int)if_nametoindex(ifname);
    const struct link_reply l = link_get(-1, index);
    return (struct link_peer){.exists = index > 0, .carrier = l.carrier == 1, .netns = l.netns};
}

uint32_t link_peer_mtu(const char *ifname)
{
    const struct link_reply l = link_get(-1, (int)if_nametoindex(ifname));
    return link_get(l.netns, l.peer).mtu;
}

static void take_id(void *id, struct nlmsghdr *h)
{
    (void)nl_attr_read(nlmsg_find_attr(h, sizeof(struct rtgenmsg), NETNSA_NSID), id, sizeof(int));
}

/* by: NETNSA_PID, or NETNSA_NSID to check whether an ID is in use. */
static int netns_id(unsigned short by, uint32_t key)
{
    const struct rtgenmsg head = {0};
    struct nl_msg *m = nl_request_new(RTM_GETNSID, 0, &head, sizeof(head));
    int id = -1;
    nla_put_u32(m, by, key);
    ask(m, take_id, &id);
    return id;
}

int netns_id_of_process(uint32_t pid)
{
    return netns_id(NETNSA_PID, pid);
}

bool netns_id_exists(uint32_t id)
{
    return netns_id(NETNSA_NSID, id) >= 0;
}
