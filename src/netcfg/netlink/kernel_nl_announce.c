/* kernel_nl_announce.c: tells the neighbours that an interface has another MAC address.
 *
 * Linux does so only with the sysctls arp_notify and ndisc_notify, which are off by default.
 * Without it, neighbours send to the old address until their entries expire. Best effort: a
 * gratuitous ARP request (RFC 5227) or an unsolicited neighbour advertisement (RFC 4861, 7.2.6) for
 * each address. */
#include <arpa/inet.h>
#include <netinet/icmp6.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/packet_socket.h"
#include "netcfg/kernel/driver.h"
#include "netcfg/netlink/kernel_nl.h"
#include "rules/kinds/vlan.h"

static void announce_ipv4(const struct netif *l, const struct ip *ip)
{
    struct {
        uint8_t head[8], sender_mac[6], sender[4], target_mac[6], target[4];
    } arp = {.head = {0, 1, 8, 0, 6, 4, 0, 1}}; /* Ethernet, IPv4, their lengths, request */
    int fd = packet_socket_open(&(struct packet_socket_options){.payload_only = true});
    if (fd < 0)
        return;
    memcpy(arp.sender_mac, &l->attr[NA_MAC].mac, sizeof(arp.sender_mac));
    memcpy(arp.sender, ip->b, sizeof(arp.sender));
    memcpy(arp.target, ip->b, sizeof(arp.target));
    (void)packet_socket_broadcast(fd, ETH_P_ARP, l->index, &arp, sizeof(arp));
    close(fd);
}

static void announce_ipv6(const struct netif *l, const struct ip *ip)
{
    const int hops = 255;
    struct {
        struct nd_neighbor_advert advert;
        uint8_t option, units, mac[6];
    } m = {.option = ND_OPT_TARGET_LINKADDR, .units = 1};
    struct sockaddr_in6 to = {.sin6_family = AF_INET6, .sin6_scope_id = l->index};
    int fd = socket(AF_INET6, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_ICMPV6);
    if (fd < 0)
        return;
    (void)inet_pton(AF_INET6, "ff02::1", &to.sin6_addr);
    m.advert.nd_na_type = ND_NEIGHBOR_ADVERT;
    m.advert.nd_na_flags_reserved = ND_NA_FLAG_OVERRIDE;
    memcpy(&m.advert.nd_na_target, ip->b, sizeof(m.advert.nd_na_target));
    memcpy(m.mac, &l->attr[NA_MAC].mac, sizeof(m.mac));
    if (setsockopt(fd, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, &hops, sizeof(hops)) == 0)
        (void)sendto(fd, &m, sizeof(m), 0, (struct sockaddr *)&to, sizeof(to));
    close(fd);
}

void address_announce(struct kernel *k, const struct netif *l, const struct ip *address)
{
    (void)k;
    (address->family == 4 ? announce_ipv4 : announce_ipv6)(l, address);
}

static bool sets_mac(const struct kop *op, const struct kop_result *result)
{
    return op->type == KOP_LINK_SET && result->code == 0 && netif_has(op->link, NA_MAC) &&
           (op->link->kind == LINK_BOND || op->link->kind == LINK_BRIDGE);
}

/* VLANs inherit the MAC address of their parent. */
static bool is_or_inherits(const struct netstate *s, const struct netif *l, const char *name)
{
    for (unsigned i = 0; l != NULL && i <= VLANS_STACKED_MAX; i++) {
        if (strcmp(l->name, name) == 0)
            return true;
        l = l->kind == LINK_VLAN ? netstate_link(s, netif_name(l, NA_PARENT)) : NULL;
    }
    return false;
}

void macs_announce(
    struct kernel_nl *k, const struct kop *ops, size_t n, const struct kop_result *results)
{
    struct netstate s = {0};
    struct err ignored;
    for (size_t i = 0; i < n; i++) {
        if (!sets_mac(&ops[i], &results[i]))
            continue;
        if (s.links.n == 0 && state_read(k, false, &s, &ignored) != 0)
            break;
        for (size_t j = 0; j < s.addrs.n; j++) {
            const struct ip *ip = &s.addrs.v[j].prefix.ip;
            const struct netif *l = netstate_link(&s, s.addrs.v[j].link);
            if (is_or_inherits(&s, l, ops[i].link->name))
                address_announce(NULL, l, ip);
        }
    }
    netstate_done(&s);
}
