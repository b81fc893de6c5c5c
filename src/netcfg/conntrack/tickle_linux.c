/* tickle_linux.c: see conntrack/tickle.h. */
#include "netcfg/conntrack/tickle.h"

#include <linux/ip.h>
#include <netinet/in.h>
#include <netinet/ip6.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { HOPS = 64 };

static uint32_t sum_of(const uint8_t *p, size_t n)
{
    uint32_t sum = 0;
    for (size_t i = 0; i < n; i += 2)
        sum += (uint32_t)p[i] << 8 | p[i + 1];
    return sum;
}

static struct tcphdr segment_of(const struct connection_end *from, const struct connection_end *to)
{
    const size_t bytes = from->ip.family == 4 ? 4 : 16;
    struct tcphdr tcp = {.th_sport = htons(from->port),
        .th_dport = htons(to->port),
        .th_ack = htonl(1), /* with 0, a new conntrack entry would take it for a handshake */
        .th_off = sizeof(tcp) / 4,
        .th_flags = TH_SYN | TH_ACK};
    uint32_t sum = sum_of(from->ip.b, bytes) + sum_of(to->ip.b, bytes) + IPPROTO_TCP +
                   (uint32_t)sizeof(tcp) + sum_of((const uint8_t *)&tcp, sizeof(tcp));
    while (sum > UINT16_MAX)
        sum = (sum & UINT16_MAX) + (sum >> 16);
    tcp.th_sum = htons((uint16_t)~sum);
    return tcp;
}

/* The kernel completes the header. */
static void send4(int fd, const struct connection_end *from, const struct connection_end *to)
{
    struct sockaddr_in at = {.sin_family = AF_INET};
    struct {
        struct iphdr ip;
        struct tcphdr tcp;
    } p = {{.version = 4, .ihl = sizeof(p.ip) / 4, .ttl = HOPS, .protocol = IPPROTO_TCP},
        segment_of(from, to)};
    memcpy(&p.ip.saddr, from->ip.b, sizeof(p.ip.saddr));
    memcpy(&p.ip.daddr, to->ip.b, sizeof(p.ip.daddr));
    at.sin_addr.s_addr = p.ip.daddr;
    (void)sendto(fd, &p, sizeof(p), 0, (const struct sockaddr *)&at, sizeof(at));
}

static void send6(int fd, const struct connection_end *from, const struct connection_end *to)
{
    struct sockaddr_in6 at = {.sin6_family = AF_INET6};
    struct {
        struct ip6_hdr ip;
        struct tcphdr tcp;
    } p = {.tcp = segment_of(from, to)};
    p.ip.ip6_vfc = 6 << 4;
    p.ip.ip6_plen = htons(sizeof(p.tcp));
    p.ip.ip6_nxt = IPPROTO_TCP;
    p.ip.ip6_hlim = HOPS;
    memcpy(&p.ip.ip6_src, from->ip.b, sizeof(p.ip.ip6_src));
    memcpy(&p.ip.ip6_dst, to->ip.b, sizeof(p.ip.ip6_dst));
    at.sin6_addr = p.ip.ip6_dst;
    (void)sendto(fd, &p, sizeof(p), 0, (const struct sockaddr *)&at, sizeof(at));
}

void tickle_send(
    const char *vrf, const struct connection_end *from, const struct connection_end *to)
{
    const bool is_ipv4 = from->ip.family == 4;
    int fd = socket(
        is_ipv4 ? AF_INET : AF_INET6, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_RAW);
    if (fd < 0)
        return;
    if (vrf[0] != '\0' &&
        setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, vrf, (socklen_t)strlen(vrf)) == 0)
        (is_ipv4 ? send4 : send6)(fd, from, to);
    close(fd);
}
