/* link_peer_linux.c: see link_peer_linux.h.
 *
 * The kernel numbers the namespaces that our links lead into. A veth has the number of its peer's
 * (IFLA_LINK_NETNSID), and RTM_GETNSID returns that of a process. */
#include "kard/link_peer_linux.h"

#include <linux/net_namespace.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { ANSWER_BYTES = 16384 /* a link with all its attributes has about 2 KiB */ };

/* One request with one 32-bit attribute; the 8- or 32-bit attribute `wanted` of its answer, or -1.
 */
static int ask(int fd, struct nlmsghdr *h, unsigned short wanted, size_t head)
{
    union {
        struct nlmsghdr h;
        char bytes[ANSWER_BYTES];
    } in;
    h->nlmsg_flags = NLM_F_REQUEST;
    if (send(fd, h, h->nlmsg_len, 0) < 0)
        return -1;
    ssize_t n = recv(fd, &in, sizeof(in), 0);
    if (n < 0 || !NLMSG_OK(&in.h, (size_t)n) || in.h.nlmsg_type == NLMSG_ERROR)
        return -1;
    size_t left = in.h.nlmsg_len - NLMSG_LENGTH(head);
    const struct rtattr *a = (const struct rtattr *)((char *)NLMSG_DATA(&in.h) + NLMSG_ALIGN(head));
    for (; in.h.nlmsg_len > NLMSG_LENGTH(head) && RTA_OK(a, left); a = RTA_NEXT(a, left)) {
        int value;
        if (a->rta_type == wanted && RTA_PAYLOAD(a) == 1)
            return *(const uint8_t *)RTA_DATA(a);
        if (a->rta_type != wanted || RTA_PAYLOAD(a) < sizeof(value))
            continue;
        memcpy(&value, RTA_DATA(a), sizeof(value));
        return value;
    }
    return -1;
}

/* An attribute of an interface of a namespace, -1: of ours. */
static int link_attribute(int fd, int number, int index, unsigned short wanted)
{
    struct {
        struct nlmsghdr h;
        struct ifinfomsg i;
        struct rtattr a;
        int number;
    } q = {.h = {.nlmsg_len = NLMSG_LENGTH(sizeof(q.i)), .nlmsg_type = RTM_GETLINK},
        .i = {.ifi_index = index},
        .a = {.rta_len = RTA_LENGTH(sizeof(number)), .rta_type = IFLA_TARGET_NETNSID},
        .number = number};
    if (number >= 0)
        q.h.nlmsg_len = sizeof(q);
    return index > 0 ? ask(fd, &q.h, wanted, sizeof(q.i)) : -1;
}

/* by: NETNSA_PID, or NETNSA_NSID to see whether a number is in use. */
static int number_by(int fd, unsigned short by, unsigned key)
{
    struct {
        struct nlmsghdr h;
        struct rtgenmsg g;
        char pad[NLMSG_ALIGN(sizeof(struct rtgenmsg)) - sizeof(struct rtgenmsg)];
        struct rtattr a;
        unsigned key;
    } q = {.h = {.nlmsg_len = sizeof(q), .nlmsg_type = RTM_GETNSID},
        .a = {.rta_len = RTA_LENGTH(sizeof(key)), .rta_type = by},
        .key = key};
    return ask(fd, &q.h, NETNSA_NSID, sizeof(q.g));
}

static int route_socket(void)
{
    return socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
}

struct link_peer link_peer_of(const char *ifname)
{
    int index = (int)if_nametoindex(ifname), fd = index > 0 ? route_socket() : -1;
    struct link_peer peer = {.exists = index > 0, .netns = -1};
    if (fd < 0)
        return peer;
    peer.netns = link_attribute(fd, -1, index, IFLA_LINK_NETNSID);
    peer.carrier = link_attribute(fd, -1, index, IFLA_CARRIER) == 1;
    close(fd);
    return peer;
}

uint32_t link_peer_mtu(const char *ifname)
{
    int index = (int)if_nametoindex(ifname), fd = route_socket();
    if (fd < 0)
        return 0;
    int mtu = link_attribute(fd, link_attribute(fd, -1, index, IFLA_LINK_NETNSID),
        link_attribute(fd, -1, index, IFLA_LINK), IFLA_MTU);
    close(fd);
    return mtu > 0 ? (uint32_t)mtu : 0;
}

static int netns_id(unsigned short by, uint32_t key)
{
    int fd = route_socket();
    if (fd < 0)
        return -1;
    int id = number_by(fd, by, key);
    close(fd);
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
