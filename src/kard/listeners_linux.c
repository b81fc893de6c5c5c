/* listeners_linux.c: uses sock_diag(7), because /proc/net/tcp lists every connection, and tells
 * neither a socket's interface nor whether it also accepts IPv4. */
#include "kard/listeners_linux.h"

#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "base/map.h"
#include "netlink/client.h"

struct listing {
    host_listener_fn fn;
    void *ctx;
    bool is_udp;
};

static void take(void *ctx, struct nlmsghdr *h)
{
    const struct listing *x = ctx;
    const struct inet_diag_msg *m = nlmsg_data(h);
    uint8_t only_ipv6 = 0;
    if (!nlmsg_valid_hdr(h, sizeof(*m)))
        return;
    struct host_listener l = {.ip.family = m->idiag_family == AF_INET ? 4 : 6,
        .port = ntohs(m->id.idiag_sport),
        .is_udp = x->is_udp,
        .link = m->id.idiag_if};
    memcpy(l.ip.b, m->id.idiag_src, ip_bits(&l.ip) / 8);
    nl_attr_read(nlmsg_find_attr(h, sizeof(*m), INET_DIAG_SKV6ONLY), &only_ipv6, sizeof(only_ipv6));
    if (!ip_is_mapped(&l.ip))
        x->fn(x->ctx, &l);
    if (ip_is_mapped(&l.ip) || (!only_ipv6 && ip_cmp(&l.ip, &(struct ip){.family = 6}) == 0)) {
        l.ip = (struct ip){.family = 4};
        memcpy(l.ip.b, &m->id.idiag_src[3], sizeof(m->id.idiag_src[3]));
        x->fn(x->ctx, &l);
    }
}

static void list(struct nl_client *c, uint8_t family, struct listing *x)
{
    const struct inet_diag_req_v2 request = {.sdiag_family = family,
        .sdiag_protocol = x->is_udp ? IPPROTO_UDP : IPPROTO_TCP,
        .idiag_states = 1U << (x->is_udp ? TCP_CLOSE : TCP_LISTEN)};
    nl_client_dump(
        c, nl_request_new(SOCK_DIAG_BY_FAMILY, 0, &request, sizeof(request)), take, NULL, x);
}

void listeners_each(void *ctx, host_listener_fn fn, void *fn_ctx)
{
    struct nl_client *c = nl_client_open(NETLINK_SOCK_DIAG, 0);
    (void)ctx;
    for (int is_udp = 0; c && is_udp <= 1; is_udp++) {
        struct listing x = {fn, fn_ctx, is_udp};
        list(c, AF_INET, &x);
        list(c, AF_INET6, &x);
    }
    nl_client_close(c);
}

static void count_connection(void *ctx, struct nlmsghdr *h)
{
    struct bgp_connections *all = ctx;
    const struct inet_diag_msg *m = nlmsg_data(h);
    if (!nlmsg_valid_hdr(h, sizeof(*m)))
        return;
    all->n++;
    all->digest += map_hash(0, &m->id, sizeof(m->id));
}

/* The kernel filters a dump by one local and one remote port. */
bool listeners_bgp_connections(void *ctx, struct bgp_connections *ret)
{
    enum { BGP_PORT = 179 };
    struct nl_client *c = nl_client_open(NETLINK_SOCK_DIAG, 0);
    bool is_listed = c != NULL;
    (void)ctx;
    *ret = (struct bgp_connections){0};
    for (int i = 0; is_listed && i < 4; i++) {
        const struct inet_diag_req_v2 request = {.sdiag_family = i < 2 ? AF_INET : AF_INET6,
            .sdiag_protocol = IPPROTO_TCP,
            .idiag_states = 1U << TCP_ESTABLISHED,
            .id = {htons(i % 2 ? BGP_PORT : 0), htons(i % 2 ? 0 : BGP_PORT)}};
        int r = nl_client_dump(c, nl_request_new(SOCK_DIAG_BY_FAMILY, 0, &request, sizeof(request)),
            count_connection, NULL, ret);
        is_listed = r == 0 || request.sdiag_family == AF_INET6;
    }
    nl_client_close(c);
    return is_listed;
}

/* The first port from `port` on that is not in the ascending list "8080,10000-20000". */
static unsigned long first_unreserved(const char *list, unsigned long port)
{
    for (char *end; *list >= '0' && *list <= '9'; list = end + (*end == ',')) {
        unsigned long first = strtoul(list, &end, 10);
        unsigned long last = *end == '-' ? strtoul(end + 1, &end, 10) : first;
        if (port >= first && port <= last)
            port = last + 1;
    }
    return port;
}

/* Both settings apply to IPv6 too. */
bool listeners_has_ephemeral_port(void *ctx, uint16_t first, uint16_t last)
{
    enum { TEXT_MAX = 1 << 18 };
    struct buf range = BUF_INIT, reserved = BUF_INIT;
    char *end;
    (void)ctx;
    (void)file_read("/proc/sys/net/ipv4/ip_local_port_range", TEXT_MAX, &range, NULL);
    (void)file_read("/proc/sys/net/ipv4/ip_local_reserved_ports", TEXT_MAX, &reserved, NULL);
    unsigned long low = strtoul(buf_cstr(&range), &end, 10), high = strtoul(end, NULL, 10);
    unsigned long port = first_unreserved(buf_cstr(&reserved), first > low ? first : low);
    buf_done(&range);
    buf_done(&reserved);
    return port <= last && port <= high;
}
