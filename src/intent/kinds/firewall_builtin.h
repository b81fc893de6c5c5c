/* firewall_builtin.h: the table of the traffic that every firewall allows.
 *
 * netcfg/nftables/part_firewall.c expands it to nftables rules, and firewall_verdict.c to the
 * conditions that explain a packet. Each defines RULE(terms, action, comment) and these terms, all
 * of which must match:
 *
 *   IS_ARP, IS_ND, IS_MLD       ARP or RARP; neighbour discovery; multicast listener discovery
 *   IS_IP(v)                    IP version 4 or 6
 *   IPV4_PROTOCOL(n)
 *   UDP_FROM(n), UDP_TO(n)      source port; destination port
 *   TCP_OR_UDP_TO(n)
 *   TO_MULTICAST4, TO_BROADCAST4
 *   PEER_IS_GATEWAY(d, v)       the other end is the gateway of the port's overlay; d is IN or OUT
 *   NOT_ROUTED(d)               the port's switch has no router
 *
 * The action PACKET accepts one packet. CONNECTION also admits the replies to an outbound packet.
 *
 * The comments and the order of rules and terms are part of the ruleset's checksum, which versions
 * of kar compare. */
#ifndef KAR_INTENT_KINDS_FIREWALL_BUILTIN_H
#define KAR_INTENT_KINDS_FIREWALL_BUILTIN_H

/* clang-format off */
#define FIREWALL_BUILTIN_BOTH(RULE) \
    RULE(IS_ARP,                                             PACKET,     "ARP and RARP"), \
    RULE(IS_ND,                                              PACKET,     "neighbour discovery"), \
    RULE(IS_MLD,                                             PACKET,     "MLD"), \
    RULE(TO_MULTICAST4 IPV4_PROTOCOL(2),                     PACKET,     "IGMP")

#define FIREWALL_BUILTIN_IN(RULE) \
    FIREWALL_BUILTIN_BOTH(RULE), \
    RULE(UDP_FROM(67) UDP_TO(68) PEER_IS_GATEWAY(IN, 4),     PACKET,     "DHCP of the gateway"), \
    RULE(UDP_FROM(67) UDP_TO(68) IS_IP(4) NOT_ROUTED(IN),    PACKET,     "DHCP"), \
    RULE(UDP_FROM(547) UDP_TO(546) IS_IP(6) NOT_ROUTED(IN),  PACKET,     "DHCPv6")

#define FIREWALL_BUILTIN_OUT(RULE) \
    FIREWALL_BUILTIN_BOTH(RULE), \
    RULE(UDP_FROM(68) UDP_TO(67) TO_BROADCAST4,              PACKET,     "DHCP"), \
    RULE(UDP_TO(67) UDP_FROM(68) PEER_IS_GATEWAY(OUT, 4),    PACKET,     "DHCP of the gateway"), \
    RULE(UDP_TO(67) UDP_FROM(68) IS_IP(4) NOT_ROUTED(OUT),   PACKET,     "DHCP"), \
    RULE(UDP_TO(547) UDP_FROM(546) IS_IP(6) NOT_ROUTED(OUT), PACKET,     "DHCPv6"), \
    RULE(TCP_OR_UDP_TO(53) PEER_IS_GATEWAY(OUT, 4),          CONNECTION, "DNS of the gateway"), \
    RULE(TCP_OR_UDP_TO(53) PEER_IS_GATEWAY(OUT, 6),          CONNECTION, "DNS of the gateway")
/* clang-format on */

#endif
