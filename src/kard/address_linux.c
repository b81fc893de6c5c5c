/* address_linux.c: reads /proc/net/if_inet6, and asks the kernel's routes by connecting a datagram
 * socket, which sends nothing, or as `ip route get` does. What cannot be asked is not known. */
#include "kard/address_linux.h"

#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/err.h"
#include "base/id.h"

/* "fd00…01 02 40 00 48 eth1": address, index, length, scope, flags, name; all hexadecimal. */
size_t address_duplicates(void *ctx, struct duplicate ret[DUPLICATES_MAX])
{
    char line[128], address[33], name[IFNAME_BYTES];
    unsigned flags;
    size_t n = 0;
    (void)ctx;
    FILE *f = fopen("/proc/net/if_inet6", "re");
    while (f && n < DUPLICATES_MAX && fgets(line, sizeof(line), f)) {
        if (sscanf(line, "%32s %*x %*x %*x %x %15s", address, &flags, name) != 3 ||
            !(flags & IFA_F_DADFAILED))
            continue;
        struct duplicate *d = &ret[n];
        *d = (struct duplicate){.ip.family = 6};
        memcpy(d->link, name, sizeof(d->link));
        n += hex_decode(address, d->ip.b, sizeof(d->ip.b)) == 0;
    }
    if (f)
        fclose(f);
    return n;
}

union address {
    struct sockaddr sa;
    struct sockaddr_in in4;
    struct sockaddr_in6 in6;
};

static socklen_t address_of(const struct ip *ip, in_port_t port, union address *ret)
{
    memset(ret, 0, sizeof(*ret));
    if (ip->family == 4) {
        ret->in4.sin_family = AF_INET;
        ret->in4.sin_port = port;
        memcpy(&ret->in4.sin_addr, ip->b, 4);
        return sizeof(ret->in4);
    }
    ret->in6.sin6_family = AF_INET6;
    ret->in6.sin6_port = port;
    memcpy(&ret->in6.sin6_addr, ip->b, 16);
    return sizeof(ret->in6);
}

uint32_t address_mtu_to(void *ctx, const struct ip *from, const struct ip *to)
{
    enum { PORT_ANY = 9 }; /* nothing is sent there */
    union address a, b;
    int mtu = 0;
    socklen_t n = sizeof(mtu), a_n = address_of(from, 0, &a), b_n = address_of(to, PORT_ANY, &b);
    bool v4 = to->family == 4;
    (void)ctx;
    int fd = socket(v4 ? AF_INET : AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    bool known = fd >= 0 && bind(fd, &a.sa, a_n) == 0 && connect(fd, &b.sa, b_n) == 0 &&
                 getsockopt(fd, v4 ? IPPROTO_IP : IPPROTO_IPV6, v4 ? IP_MTU : IPV6_MTU, &mtu, &n) ==
                     0;
    if (fd >= 0)
        close(fd);
    return known && mtu > 0 ? (uint32_t)mtu : 0;
}

union route_message {
    struct nlmsghdr head;
    char bytes[1024];
};

static void add_address(union route_message *m, uint16_t type, const struct ip *ip)
{
    struct rtattr *a = (struct rtattr *)(m->bytes + m->head.nlmsg_len);
    *a = (struct rtattr){(uint16_t)RTA_LENGTH(ip_bits(ip) / 8), type};
    memcpy(RTA_DATA(a), ip->b, ip_bits(ip) / 8);
    m->head.nlmsg_len += a->rta_len;
}

struct route_answer {
    uint32_t index; /* 0: there is no route */
    uint8_t type;   /* RTN_… */
    struct ip via, source;
};

static struct ip ip_of(const char *bytes, size_t n)
{
    struct ip ip = {.family = n == 4 ? 4 : n == sizeof(ip.b) ? 6 : 0};
    if (ip.family)
        memcpy(ip.b, bytes, n);
    return ip;
}

static struct route_answer route_of(const union route_message *m, size_t n)
{
    struct route_answer r = {0};
    struct rtattr a;
    if (n < NLMSG_SPACE(sizeof(struct rtmsg)) || m->head.nlmsg_type != RTM_NEWROUTE)
        return r;
    r.type = ((const struct rtmsg *)NLMSG_DATA(&m->head))->rtm_type;
    for (size_t at = NLMSG_SPACE(sizeof(struct rtmsg)); at + sizeof(a) <= n;
         at += RTA_ALIGN(a.rta_len)) {
        memcpy(&a, m->bytes + at, sizeof(a));
        if (a.rta_len < sizeof(a) || at + a.rta_len > n)
            break;
        const char *data = m->bytes + at + sizeof(a);
        size_t len = a.rta_len - sizeof(a);
        if (a.rta_type == RTA_OIF && len == sizeof(r.index))
            memcpy(&r.index, data, len);
        else if (a.rta_type == RTA_PREFSRC)
            r.source = ip_of(data, len);
        else if (a.rta_type == RTA_GATEWAY)
            r.via = ip_of(data, len);
        else if (a.rta_type == RTA_VIA && len > sizeof(struct rtvia))
            r.via = ip_of(data + sizeof(struct rtvia), len - sizeof(struct rtvia));
    }
    return r;
}

/* from may be NULL. The kernel answers before send returns. */
static struct route_answer route_get(const struct ip *from, const struct ip *to)
{
    union route_message m = {{NLMSG_SPACE(sizeof(struct rtmsg)), RTM_GETROUTE, NLM_F_REQUEST}};
    *(struct rtmsg *)NLMSG_DATA(&m.head) = (struct rtmsg){
        .rtm_family = to->family == 4 ? AF_INET : AF_INET6,
        .rtm_dst_len = (uint8_t)ip_bits(to),
        .rtm_src_len = from ? (uint8_t)ip_bits(from) : 0};
    add_address(&m, RTA_DST, to);
    if (from)
        add_address(&m, RTA_SRC, from);
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE);
    ssize_t n = fd >= 0 && send(fd, &m, m.head.nlmsg_len, 0) > 0 ? recv(fd, &m, sizeof(m), 0) : -1;
    if (fd >= 0)
        close(fd);
    return route_of(&m, n > 0 ? (size_t)n : 0);
}

uint32_t address_link_to(void *ctx, const struct ip *from, const struct ip *to)
{
    (void)ctx;
    return route_get(from, to).index;
}

bool address_route(void *ctx, const struct ip *from, const struct ip *to, struct probe_route *ret)
{
    struct route_answer r = route_get(from, to);
    (void)ctx;
    *ret = (struct probe_route){.via = r.via, .source = from ? *from : r.source};
    return r.index && r.type == RTN_UNICAST && if_indextoname(r.index, ret->link);
}
