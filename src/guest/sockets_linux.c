/* sockets_linux.c: see guest/sockets_linux.h.
 *
 * Sockets that are bound to different interfaces never collide, so tenants may have the same
 * gateway address. Binding is free, so it does not depend on when the bridge gets its addresses.
 * The standard ports are used only where the packet filter does not steer guests to kar's own.
 * Steering removes the checksum of a UDP request. */
#include "guest/sockets_linux.h"

#include <errno.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <unistd.h>

#include "base/guest_ports.h"

enum { BACKLOG = 128, STREAM_BUFFER_BYTES = 16384 };

static const struct {
    int family, type;
    uint16_t port, own_port;
    const char *purpose;
} sockets[GUEST_SOCKET_COUNT] = {
    [GUEST_SOCKET_DHCP] = {AF_INET, SOCK_DGRAM, DHCP_SERVER_PORT, GUEST_DHCP_OWN_PORT, "DHCP"},
    [GUEST_SOCKET_UDP4] = {AF_INET, SOCK_DGRAM, DNS_PORT, GUEST_DNS_OWN_PORT, "DNS over UDP"},
    [GUEST_SOCKET_TCP4] = {AF_INET, SOCK_STREAM, DNS_PORT, GUEST_DNS_OWN_PORT, "DNS over TCP"},
    [GUEST_SOCKET_RA] = {AF_INET6, SOCK_RAW, 0, 0, "router advertisements"},
    [GUEST_SOCKET_UDP6] = {AF_INET6, SOCK_DGRAM, DNS_PORT, GUEST_DNS_OWN_PORT,
        "DNS over UDP and IPv6"},
    [GUEST_SOCKET_TCP6] = {AF_INET6, SOCK_STREAM, DNS_PORT, GUEST_DNS_OWN_PORT,
        "DNS over TCP and IPv6"},
};

socklen_t guest_sockaddr(
    const struct ip *ip, uint16_t port, uint32_t link, struct sockaddr_storage *ret)
{
    struct sockaddr_in *v4 = (struct sockaddr_in *)ret;
    struct sockaddr_in6 *v6 = (struct sockaddr_in6 *)ret;
    if (ip->family == 4) {
        *v4 = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port)};
        memcpy(&v4->sin_addr, ip->b, sizeof(v4->sin_addr));
        return sizeof(*v4);
    }
    *v6 = (struct sockaddr_in6){
        .sin6_family = AF_INET6, .sin6_port = htons(port), .sin6_scope_id = link};
    memcpy(&v6->sin6_addr, ip->b, sizeof(v6->sin6_addr));
    return sizeof(*v6);
}

struct ip guest_sockaddr_ip(const struct sockaddr_storage *a)
{
    struct ip ip = {.family = a->ss_family == AF_INET ? 4 : 6};
    if (ip.family == 4)
        memcpy(ip.b, &((const struct sockaddr_in *)a)->sin_addr, sizeof(struct in_addr));
    else
        memcpy(ip.b, &((const struct sockaddr_in6 *)a)->sin6_addr, sizeof(struct in6_addr));
    return ip;
}

static uint16_t port_of(const struct guest_segment *s, enum guest_socket which)
{
    return s->is_steered ? sockets[which].own_port : sockets[which].port;
}

static bool set(int fd, int level, int option, int value)
{
    return setsockopt(fd, level, option, &value, sizeof(value)) == 0;
}

/* Replies have no checksum. Linux would leave it for the device to complete, which a virtio guest
 * with offloading never does, and DHCP clients that read raw frames verify it themselves. */
static bool listen_to_dhcp(int fd)
{
    return set(fd, SOL_SOCKET, SO_BROADCAST, 1) && set(fd, SOL_SOCKET, SO_NO_CHECK, 1);
}

static bool listen_to_solicitations(int fd, uint32_t link)
{
    const struct ipv6_mreq all_routers = {{.s6_addr = {0xff, 2, [15] = 2}}, link};
    struct icmp6_filter filter;
    ICMP6_FILTER_SETBLOCKALL(&filter);
    ICMP6_FILTER_SETPASS(ND_ROUTER_SOLICIT, &filter);
    return setsockopt(fd, IPPROTO_ICMPV6, ICMP6_FILTER, &filter, sizeof(filter)) == 0 &&
           setsockopt(fd, IPPROTO_IPV6, IPV6_JOIN_GROUP, &all_routers, sizeof(all_routers)) == 0 &&
           set(fd, IPPROTO_IPV6, IPV6_RECVHOPLIMIT, 1) &&
           set(fd, IPPROTO_IPV6, IPV6_UNICAST_HOPS, ND_HOP_LIMIT) &&
           set(fd, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, ND_HOP_LIMIT) &&
           set(fd, IPPROTO_IPV6, IPV6_MULTICAST_LOOP, 0);
}

/* Connections inherit the limits, which bound a guest's share of the host's TCP memory, also after
 * they are closed. */
static bool listen_to_connections(int fd)
{
    return set(fd, SOL_SOCKET, SO_RCVBUF, STREAM_BUFFER_BYTES) &&
           set(fd, SOL_SOCKET, SO_SNDBUF, STREAM_BUFFER_BYTES) &&
           set(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, DNS_STALLED_MS) && listen(fd, BACKLOG) == 0;
}

static bool set_up(int fd, const struct guest_segment *s, enum guest_socket which)
{
    bool v4 = sockets[which].family == AF_INET;
    struct ip local = v4 ? s->gateway4.ip : s->gateway6.ip;
    struct sockaddr_storage at;
    if (which == GUEST_SOCKET_DHCP)
        local = (struct ip){.family = 4};
    if (which == GUEST_SOCKET_RA)
        local = (struct ip){6, {0xfe, 0x80, [15] = 1}};
    socklen_t at_n = guest_sockaddr(&local, port_of(s, which), s->link, &at);
    return set(fd, SOL_SOCKET, SO_BINDTOIFINDEX, (int)s->link) &&
           set(fd, SOL_SOCKET, SO_REUSEADDR, 1) &&
           set(fd, v4 ? IPPROTO_IP : IPPROTO_IPV6, v4 ? IP_FREEBIND : IPV6_FREEBIND, 1) &&
           (which != GUEST_SOCKET_DHCP || listen_to_dhcp(fd)) &&
           (which != GUEST_SOCKET_UDP6 || set(fd, IPPROTO_UDP, UDP_NO_CHECK6_RX, 1)) &&
           (which != GUEST_SOCKET_RA || listen_to_solicitations(fd, s->link)) &&
           bind(fd, (struct sockaddr *)&at, at_n) == 0 &&
           (sockets[which].type != SOCK_STREAM || listen_to_connections(fd));
}

static void failed(
    const struct guest_segment *s, enum guest_socket which, const char *name, struct err *e)
{
    const int error = errno;
    const bool is_tcp = sockets[which].type == SOCK_STREAM;
    const char *what_ = what("cannot serve %s on %s", sockets[which].purpose, name);
    if (error != EADDRINUSE)
        err_set(e, ERR_IO, what_, why("opening its socket failed: %s", strerror(error)),
            fix("check that kard has CAP_NET_RAW and CAP_NET_BIND_SERVICE, and that IPv6 is "
                "enabled if the network has an IPv6 subnet"));
    else
        err_set(e, ERR_IN_USE, what_,
            why("another program listens on %s port %u", is_tcp ? "TCP" : "UDP", port_of(s, which)),
            fix("make that program listen on its own addresses only, or on another port; to find "
                "it: ss -%clpn sport = :%u",
                is_tcp ? 't' : 'u', port_of(s, which)));
}

unsigned guest_sockets_open(
    const struct guest_segment *s, unsigned held, const char *name, struct fds *ret, struct err *e)
{
    const unsigned wanted = guest_segment_sockets(s) & ~held;
    unsigned opened = 0, failures = 0;
    *ret = (struct fds){0};
    for (enum guest_socket i = 0; i < GUEST_SOCKET_COUNT; i++) {
        if (!(wanted & 1U << i))
            continue;
        int fd = socket(sockets[i].family, sockets[i].type | SOCK_NONBLOCK | SOCK_CLOEXEC,
            i == GUEST_SOCKET_RA ? IPPROTO_ICMPV6 : 0);
        if (fd >= 0 && set_up(fd, s, i)) {
            ret->v[ret->n++] = fd;
            opened |= 1U << i;
            continue;
        }
        if (failures++ == 0)
            failed(s, i, name, e);
        if (fd >= 0)
            close(fd);
    }
    return opened;
}
