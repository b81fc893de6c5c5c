/* probe_linux.c: see kard/probe_linux.h.
 *
 * One socket per family serves all links, because closing a packet socket blocks for an RCU grace
 * period. A request that cannot be sent counts as lost. */
#include "kard/probe_linux.h"

#include <arpa/inet.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/icmp6.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/packet_socket.h"
#include "kard/address_linux.h"

enum { READS_MAX = 1024, ND_HOP_LIMIT = 255 };

union pktinfo_control {
    struct cmsghdr head;
    char bytes[CMSG_SPACE(sizeof(struct in6_pktinfo))];
};

static int open_nd(void)
{
    struct icmp6_filter only;
    int hops = ND_HOP_LIMIT, on = 1;
    int fd = socket(AF_INET6, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_ICMPV6);
    if (fd < 0)
        return -1;
    ICMP6_FILTER_SETBLOCKALL(&only);
    ICMP6_FILTER_SETPASS(ND_NEIGHBOR_ADVERT, &only);
    if (setsockopt(fd, IPPROTO_ICMPV6, ICMP6_FILTER, &only, sizeof(only)) == 0 &&
        setsockopt(fd, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, &hops, sizeof(hops)) == 0 &&
        setsockopt(fd, IPPROTO_IPV6, IPV6_RECVPKTINFO, &on, sizeof(on)) == 0)
        return fd;
    close(fd);
    return -1;
}

/* false: the link is not Ethernet, or does not resolve addresses. */
static bool link_read(int fd, const char *link, int *ret_index, struct mac *ret_mac)
{
    struct ifreq r = {0};
    snprintf(r.ifr_name, sizeof(r.ifr_name), "%s", link);
    if (ioctl(fd, SIOCGIFFLAGS, &r) < 0 || r.ifr_flags & IFF_NOARP ||
        ioctl(fd, SIOCGIFHWADDR, &r) < 0 || r.ifr_hwaddr.sa_family != ARPHRD_ETHER)
        return false;
    memcpy(ret_mac->b, r.ifr_hwaddr.sa_data, sizeof(ret_mac->b));
    if (ioctl(fd, SIOCGIFINDEX, &r) < 0)
        return false;
    *ret_index = r.ifr_ifindex;
    return true;
}

/* To the target's solicited-node multicast address (RFC 4291, 2.7.1). */
static void send_nd(
    int fd, int index, const struct ip *source, const struct ip *target, struct iovec *packet)
{
    struct sockaddr_in6 to = {.sin6_family = AF_INET6,
        .sin6_addr.s6_addr = {0xff, 2, [11] = 1, 0xff, target->b[13], target->b[14], target->b[15]},
        .sin6_scope_id = (uint32_t)index};
    struct in6_pktinfo info = {.ipi6_ifindex = (unsigned)index};
    union pktinfo_control control = {.bytes = {0}};
    struct msghdr m = {.msg_name = &to,
        .msg_namelen = sizeof(to),
        .msg_iov = packet,
        .msg_iovlen = 1,
        .msg_control = &control,
        .msg_controllen = sizeof(control)};
    if (source->family == 6)
        memcpy(&info.ipi6_addr, source->b, sizeof(source->b));
    control.head.cmsg_len = CMSG_LEN(sizeof(info));
    control.head.cmsg_level = IPPROTO_IPV6;
    control.head.cmsg_type = IPV6_PKTINFO;
    memcpy(CMSG_DATA(&control.head), &info, sizeof(info));
    (void)sendmsg(fd, &m, 0);
}

static bool solicit(void *ctx, const char *link, const struct ip *source, const struct ip *target)
{
    struct probe_linux *p = ctx;
    uint8_t bytes[PROBE_BYTES_MAX];
    struct mac mac;
    int index;
    if (target->family == 4 && p->arp < 0)
        p->arp = packet_socket_open(
            &(struct packet_socket_options){.protocol = ETH_P_ARP, .payload_only = true});
    if (target->family == 6 && p->nd < 0)
        p->nd = open_nd();
    if (!link_read(target->family == 4 ? p->arp : p->nd, link, &index, &mac))
        return false;
    struct iovec packet = {bytes, probe_request(&mac, source, target, bytes)};
    if (target->family == 4)
        (void)packet_socket_broadcast(p->arp, ETH_P_ARP, (uint32_t)index, bytes, packet.iov_len);
    else
        send_nd(p->nd, index, source, target, &packet);
    return true;
}

/* Each returns the index of the link on which a reply arrived; 0: none is waiting. */

static unsigned receive_arp(int fd, struct ip *ret_target)
{
    uint8_t bytes[PROBE_BYTES_MAX];
    struct packet_arrival got;
    for (int i = 0; i < READS_MAX && packet_socket_receive(fd, bytes, sizeof(bytes), &got); i++)
        if ((got.type == PACKET_HOST || got.type == PACKET_BROADCAST) &&
            probe_reply(4, bytes, got.n, ret_target))
            return got.link;
    return 0;
}

static unsigned receive_nd(int fd, struct ip *ret_target)
{
    for (int i = 0; fd >= 0 && i < READS_MAX; i++) {
        uint8_t bytes[PROBE_BYTES_MAX];
        struct iovec packet = {bytes, sizeof(bytes)};
        struct in6_pktinfo info;
        union pktinfo_control control = {.bytes = {0}};
        struct msghdr m = {.msg_iov = &packet,
            .msg_iovlen = 1,
            .msg_control = &control,
            .msg_controllen = sizeof(control)};
        ssize_t n = recvmsg(fd, &m, 0);
        if (n < 0)
            break;
        memcpy(&info, CMSG_DATA(&control.head), sizeof(info));
        if (control.head.cmsg_type == IPV6_PKTINFO && probe_reply(6, bytes, (size_t)n, ret_target))
            return info.ipi6_ifindex;
    }
    return 0;
}

static bool receive(void *ctx, char ret_link[IFNAME_BYTES], struct ip *ret_target)
{
    const struct probe_linux *p = ctx;
    unsigned index = receive_arp(p->arp, ret_target);
    index = index ? index : receive_nd(p->nd, ret_target);
    return index && if_indextoname(index, ret_link);
}

static void close_sockets(void *ctx)
{
    struct probe_linux *p = ctx;
    if (p->arp >= 0)
        close(p->arp);
    if (p->nd >= 0)
        close(p->nd);
    p->arp = p->nd = -1;
}

const struct probe_wire *probe_linux_init(struct probe_linux *p)
{
    *p = (struct probe_linux){
        .wire = {p, address_route, solicit, receive, close_sockets}, .arp = -1, .nd = -1};
    return &p->wire;
}
