/* hooks.c: see hooks.h.
 *
 * A hook has one base chain, and a further one only where connection tracking, NAT, another table
 * or a firewall's verdict lies between two steps. A chain that is entered by `jump` must not accept
 * a packet that a later rule here concerns.
 *
 * Every rule here is paid for by all packets of the host. Put the cheapest match first: a
 * comparison costs a sixth of a lookup by name. tests/netns/packet_path_test.sh counts both.
 *
 * When an upgrade replaces the tables, a packet in flight passes the old rules or the new ones only
 * if the new chain comes after the old one. Hence priorities such as -309: they follow those that
 * version 0.4 had for the same filters. */
#include "netcfg/nftables/hooks.h"

#include "intent/ifname.h"
#include "netcfg/nftables/host_links.h"
#include "netcfg/nftables/part_balancer.h"
#include "netcfg/nftables/part_exit.h"
#include "netcfg/nftables/part_fence.h"
#include "netcfg/nftables/part_guard.h"
#include "netcfg/nftables/part_steering.h"
#include "netcfg/nftables/ruleset.h"
#include "netcfg/state/tunnels.h"

/* clang-format off */
#define FILTER(hook, priority) "type filter hook " hook " priority " #priority
#define NAT(hook, priority) "type nat hook " hook " priority " #priority

#define BOTH(RULE) RULE("ip", "4", USE_TUNNELS4), RULE("ip6", "6", USE_TUNNELS6)
#define UDP "meta l4proto 17 "
#define ENDPOINT(ip, v, address, link) RULESET_TUNNEL " . " ip " " address " . " link " @endpoints" v
/* The first fragment would skip the reassembly for which the others wait. */
#define WHOLE_4 "ip frag-off & 0x3fff == 0 "
#define WHOLE_6 "ip6 nexthdr 17 "
#define UNTRACK_IN(whole, ip, v, use) \
    {UDP whole ENDPOINT(ip, v, "saddr", "iifname") " notrack accept", "from an endpoint", (use) | USE_UNTRACKED_TUNNELS}
#define UNTRACK_ROUTED_IN(whole, ip, v, use) \
    {UDP whole RULESET_TUNNEL " . " ip " saddr @routed" v " notrack accept", "from an endpoint", \
        (use) | USE_ROUTED_TUNNELS | USE_UNTRACKED_TUNNELS}
#define ACCEPT_IN(ip, v, use) {UDP ENDPOINT(ip, v, "saddr", "iifname") " accept", "from an endpoint, on the underlay", use}
#define ACCEPT_OUT(ip, v, use) \
    {UDP ENDPOINT(ip, v, "daddr", "oifname") " notrack accept", "to an endpoint, on the underlay", (use) | USE_UNTRACKED_TUNNELS}, \
    {UDP ENDPOINT(ip, v, "daddr", "oifname") " accept", "to an endpoint, on the underlay", use, USE_UNTRACKED_TUNNELS}

#define ISOLATED {"iifname @isolated counter drop", "the host has no address on this switch"}
/* A bridge passes frames for the addresses that IEEE 802.1Q reserves up on the port, not on itself.
 * No IP or ARP traffic uses them, but a guest could. */
#define TO_RESERVED "ether daddr & ff:ff:ff:ff:ff:f0 == 01:80:c2:00:00:00 "
#define RESERVED {"meta pkttype multicast " TO_RESERVED "counter drop", "bypasses its bridge"}
/* An element is the switch's name twice, because nft cannot compare the input interface with the
 * output interface. */
#define FROM_CONFINED "iifname . iifname @confined "
/* The names of the links of exits and peerings. */
#define ROUTER_LINK "\"x*\""
#define SERVICE_LINK "\"" SERVICE_LINK_PREFIX "*\""
#define SERVICE_PORT "\"" SERVICE_PORT_PREFIX "*\""
#define HOST_LINK(index, op) index " | " NFT_TEXT(HOST_LINK_BIT) op " @" HOST_LINKS " "
#define NOT_TUNNEL(group) group " != " NFT_TEXT(TUNNEL_GROUP) " "
/* An overlay's firewall also applies to a tunnel that another program has moved into its switch. */
#define FIREWALLS(group, chain) \
    {NOT_TUNNEL(group) "goto " chain, "the firewalls of ports", USE_FIREWALL, USE_OVERLAY_FIREWALL}, \
    {"goto " chain, "the firewalls of ports and overlays", USE_FIREWALL | USE_OVERLAY_FIREWALL}
#define PASSED_GATE {"meta mark " NFT_TEXT(EXIT_MARK) " meta mark set 0", "has passed the gate of an exit", USE_EXIT}
/* A server that ignores "fragmentation needed" would stall. The kernel only lowers the option. */
#define CLAMP_MSS(from) "tcp flags & syn == syn iifname @" from " tcp option maxseg size set rt mtu"
#define PENDING(hook) {"jump pending_" hook, "guests that wait for their filter", USE_PENDING}

static const struct nft_chain chains[] = {
    /* --- inet --------------------------------------------------------------------------------- */

    /* After NAT, and before the host's firewall, whose verdict still applies. */
    {TABLE_INET, "input", FILTER("input", -3), NFT_RULES(
        RESERVED,
        {"meta pkttype != host ct state invalid jump zone_lost", "a bridge may have taken its entry", USE_ZONES},
        {"iifname @" GUEST_LINKS " jump input_from_guests", "from a switch or a router"},
        {"meta l4proto 6 accept", "not a tunnel"},
        BOTH(ACCEPT_IN),
        {"goto tunnel_input", "may be a tunnel"})},
    {TABLE_INET, "input_from_guests", NULL, NFT_RULES(
        ISOLATED,
        {"iifname " SERVICE_LINK " iifname @service_links goto service_input", "to the DHCP server of a switch", USE_SERVICE_LINKS},
        {"ct direction reply iifname @nat_switches goto nat_reply_input", "a guest answers the host", USE_NAT},
        {FROM_CONFINED "jump confined_input", "from an overlay with a subnet", USE_CONFINED},
        {IS_HEALTH_CHECK "ct direction reply iifname @router_vrfs goto balancer_check_reply", "a health check", USE_BALANCER},
        {"jump router_input", "from a router's networks", USE_ROUTER},
        {"iifname @exit_host_ends goto exit_input", "from an exit", USE_EXIT})},
    /* After every firewall. Only the confirmation of a connection follows. */
    {TABLE_INET, "input_late", FILTER("input", 2147483646), NFT_RULES(
        {"th dport " STEERED_PORTS " goto steering_input", "may be for kard-guest"},
        {"th dport " OWN_PORTS " goto steering_bypass", "the ports of kard-guest"}),
        .uses = USE_STEERING},

    /* Reassembly has priority -400, and skips untracked packets. */
    {TABLE_INET, "prerouting", FILTER("prerouting", -410), NFT_RULES(
        PASSED_GATE,
        {"ct state established accept", "tracked by its bridge"},
        UNTRACK_IN(WHOLE_4, "ip", "4", USE_TUNNELS4),
        UNTRACK_IN(WHOLE_6, "ip6", "6", USE_TUNNELS6),
        {HOST_LINK("iif", "") "accept", "the host tracks it as usual", 0, USE_ROUTED_TUNNELS},
        {"meta l4proto != 17 " HOST_LINK("iif", "") "accept", "the host tracks it as usual", USE_ROUTED_TUNNELS},
        {"ct zone set iifname map @zones_of_host accept", "a tenant has its own addresses"},
        {"ct zone set meta nfproto . iifname map @zones_foreign accept", "as the host's rules would", USE_FOREIGN_ZONES},
        UNTRACK_ROUTED_IN(WHOLE_4, "ip", "4", USE_TUNNELS4),
        UNTRACK_ROUTED_IN(WHOLE_6, "ip6", "6", USE_TUNNELS6),
        {"meta iifkind \"bridge\" jump nat_passing", "may be between a guest and a switch with NAT", USE_NAT},
        {"ct state untracked meta iifkind { \"bridge\", \"vlan\", \"macvlan\", \"ipvlan\" } goto zone_from_bridge",
            "exempted in its bridge"}),
        .uses = USE_ZONES},
    /* Also after the host's own rules for zones, which have priority -300. */
    {TABLE_INET, "prerouting_reassembled", FILTER("prerouting", -279), NFT_RULES(
        {"iifname " ROUTER_LINK " goto peering_prerouting", "from a peer or an exit", USE_PEERING},
        {"meta iifkind \"bridge\" ct state != untracked goto nat_passing", "may be between a guest and a switch with NAT", USE_NAT, USE_ZONES}),
        .uses = USE_PEERING | USE_NAT},
    /* Balancers come before exits, whose floating addresses take all ports. */
    {TABLE_INET, "prerouting_nat", NAT("prerouting", -101), NFT_RULES(
        {"jump balancer_dnat", "load balancers", USE_BALANCER},
        {"iifname != @isolated jump nat_destination", "forwards of switches", USE_NAT},
        {"jump exit_dnat", "forwards", USE_EXIT},
        {"meta nfproto @foreign_nat_families goto foreign_dnat", "before the host's NAT", USE_FOREIGN_NAT}),
        .uses = USE_BALANCER | USE_EXIT | USE_NAT | USE_FOREIGN_NAT},
    /* After destination NAT, and after the marks of the host's policy routing. */
    {TABLE_INET, "prerouting_translated", FILTER("prerouting", 10), NFT_RULES(
        {"ct status snat,dnat iifname . ether daddr @hairpin_switches goto hairpin_prerouting", "br_netfilter would bridge it", USE_HAIRPIN},
        {"meta nfproto ipv6 iifname @reject_host_ends goto reject_prerouting", "from an exit by the host", USE_REJECT_ON_HOST}),
        .uses = USE_HAIRPIN | USE_REJECT_ON_HOST},

    /* Before any rule of the host that drops invalid packets. */
    {TABLE_INET, "forward_early", FILTER("forward", -300), NFT_RULES(
        {"ct state invalid goto zone_forward", "may be valid for its port", USE_ZONES}),
        .uses = USE_ROUTER},
    /* With br_netfilter, bridged frames pass this hook, too: in and out through the same switch.
     * The counters of bridged_nl.c follow this chain, so that its drops are not the host's. */
    {TABLE_INET, "forward", FILTER("forward", -9), NFT_RULES(
        {"iifname @router_vrfs goto forward_routed", "routed within a tenant", USE_ROUTER},
        {CLAMP_MSS("nat_switches"), "the way out may have a smaller MTU", USE_NAT},
        {CLAMP_MSS("exit_host_ends"), "the way out may have a smaller MTU", USE_EXIT},
        /* The source is translated only after a first packet has passed nat_leaving. */
        {"ct status snat ct direction original iifname . oifname @nat_exits goto tunnel_forward", "an open connection through NAT", USE_NAT},
        {"iifname @nat_switches goto nat_from_guest", "from a switch with NAT", USE_NAT},
        {"oifname @nat_switches goto nat_to_guest", "to a switch with NAT", USE_NAT},
        {"iifname @isolated goto isolated_forward", "from a switch without an address"},
        {FROM_CONFINED "goto confined_forward", "from an overlay with a subnet", USE_CONFINED},
        {"jump router_forward", "outside a VRF", USE_ROUTER},
        {"jump fence_forward", "between the host's own networks", USE_FENCE},
        {"goto forward_routed", "routed by the host"})},
    {TABLE_INET, "forward_routed", NULL, NFT_RULES(
        {"oifname . oifname @confined counter drop", "routed into an overlay", USE_CONFINED},
        {"meta l4proto != 6 goto tunnel_forward", "may be a tunnel"})},
    {TABLE_INET, "forward_exit", FILTER("forward", -3), NFT_RULES(
        {"iifname != " ROUTER_LINK " oifname != " ROUTER_LINK " meta sdifname != " ROUTER_LINK " accept", "not through an exit"},
        {"jump exit_forward", "the filter of exits"},
        {"goto limit_forward", "the limits of exits", USE_EXIT_LIMITS}),
        .uses = USE_EXIT},

    /* Connection tracking has priority -200. */
    {TABLE_INET, "output", FILTER("output", -300), NFT_RULES(
        {"th sport " OWN_PORTS " jump steering_output", "may be from kard-guest", USE_STEERING},
        BOTH(ACCEPT_OUT),
        {HOST_LINK("oif", " !=") "ct zone set oifname map @zones_of_host", "a tenant has its own addresses", USE_ZONES},
        {"meta l4proto 6 accept", "not a tunnel"},
        {"icmpv6 type destination-unreachable jump reject_output", "a refusal", USE_REJECT_ON_HOST},
        {"meta l4proto != 17 jump router_output", "may be a redirect", USE_ROUTER},
        {"goto tunnel_output", "may be a tunnel"})},
    {TABLE_INET, "output_nat", NAT("output", -101), NFT_RULES(
        /* The host's rules may have changed the packet's copy of the mark. */
        {"socket mark " NFT_TEXT(CHECK_REQUEST_MARK) " " SET_LABEL(HEALTH_CHECK), "a health check", USE_BALANCER},
        {"jump nat_destination", "forwards of switches", USE_NAT},
        {"goto exit_dnat_local", "forwards", USE_EXIT}),
        .uses = USE_BALANCER | USE_EXIT | USE_NAT},

    /* No other rule comes between these two, so none can change the priority. */
    {TABLE_INET, "forward_late", FILTER("forward", 2147483646), NFT_RULES(
        {MAY_BE_BRIDGED "goto fence", "between the host's own networks"}),
        .uses = USE_FENCE},
    {TABLE_INET, "postrouting_early", FILTER("postrouting", -2147483647), NFT_RULES(
        {"meta priority & " FENCED_BIT " != 0 goto fence_postrouting", "the fence has set this"}),
        .uses = USE_FENCE},
    {TABLE_INET, "postrouting_nat", NAT("postrouting", 99), NFT_RULES(
        {IS_BALANCED "ct status dnat oifname @zones_routed jump balancer_source", "a balanced connection", USE_BALANCER},
        {"iifname @nat_switches goto nat_source", "from a switch with NAT", USE_NAT},
        {"jump exit_snat", "exits", USE_EXIT},
        {"ct zone " ROUTER_ZONES " goto keep_source", "before the host's NAT", USE_FOREIGN_NAT | USE_ZONES}),
        .uses = USE_BALANCER | USE_EXIT | USE_NAT | USE_FOREIGN_NAT},
    {TABLE_INET, "postrouting", FILTER("postrouting", 111), NFT_RULES(
        {"oifname " ROUTER_LINK " oifname @exit_inner_ends goto exit_gate", "to an exit"}),
        .uses = USE_EXIT},

    /* --- arp ---------------------------------------------------------------------------------- */

    {TABLE_ARP, "input", FILTER("input", -9), NFT_RULES(
        ISOLATED,
        RESERVED,
        {"arp daddr ip @service_addresses iifname != " SERVICE_LINK " counter drop", "only the DHCP server's link answers", USE_SERVICE_LINKS})},

    /* --- bridge ------------------------------------------------------------------------------- */

    /* Before connection tracking, which reassembles fragments. The first zone that a frame gets is
     * final. */
    {TABLE_BRIDGE, "prerouting", FILTER("prerouting", -309), NFT_RULES(
        PENDING("prerouting"),
        {NOT_TUNNEL("iifgroup") "iifname @guard_ports jump guard_frame", "from a guarded port", USE_GUARD},
        {"meta pkttype != other @ll,0,8 & 1 == 1 iifname @guard_flood drop", "broadcast and multicast above the limit", USE_STORM_CONTROL},
        {NOT_TUNNEL("iifgroup") "iifname @limit_mac_ports jump limit_mac", "from a port with a limit", USE_MAC_LIMITS},
        {"udp sport 67 udp dport 68 iifname != @service_ports jump dhcp_server_seen", "from another DHCP server", USE_SERVICE_LINKS},
        PASSED_GATE,
        {"meta ibrname \"fwbr*\" jump zone_of_translated", "may be of the host's NAT", USE_FIREWALL_BRIDGES},
        {"meta ibrname != @zones_tracked notrack accept", "no router and no firewall", USE_UNTRACKED_FRAMES},
        {"jump zone_of_vlan", "a VLAN has its own addresses", USE_VLAN_ZONES},
        {"ct zone set meta ibrname map @zones_of_bridges", "a tenant has its own addresses", USE_BRIDGE_TRACKING}),
        .uses = USE_PENDING | USE_GUARD | USE_STORM_CONTROL | USE_MAC_LIMITS | USE_SERVICE_LINKS | USE_ZONES},
    {TABLE_BRIDGE, "prerouting_tracked", FILTER("prerouting", -149), NFT_RULES(
        FIREWALLS("iifgroup", "fw_from_guest")),
        .uses = USE_FIREWALL},
    /* Only the IP layer can restore the source of a balanced reply, which is addressed to the client.
     * Of the protocols up to UDP, only frames in bridges without a router are untracked. */
    {TABLE_BRIDGE, "prerouting_admitted", FILTER("prerouting", -139), NFT_RULES(
        {"ct state established accept", "counted before", 0, USE_BALANCER},
        {"ct state untracked meta l4proto <= 17 accept", "no router and no firewall"},
        {"ct state != established jump limit_prerouting", "not counted yet", USE_LIMITS},
        {"ct status dnat ct direction reply meta pkttype other " TO_GATEWAY, "a reply passes the gateway", USE_BALANCER},
        {"meta pkttype other ct status & (confirmed | snat) != confirmed goto balancer_direct", "may clash with a balanced connection", USE_BALANCER}),
        .uses = USE_LIMITS | USE_BALANCER},

    /* Frames for the reserved addresses skip prerouting, and on some kernels this hook, too
     * (netlink/link_bridge.c). The bridge takes part in STP with them. */
    {TABLE_BRIDGE, "input", FILTER("input", 1), NFT_RULES(
        PENDING("input"),
        {TO_RESERVED "iifname @guard_ports goto guard_drop_protocol", "for the bridge itself", USE_GUARD},
        {"ether type ip6 ether daddr @reject_gateways goto reject_request", "to a gateway", USE_REJECT_AT_GATEWAY},
        {"udp dport 67 meta ibrname @dhcp_gateways goto dhcp_limit", "to the DHCP server of a gateway", USE_DHCP_LIMITS}),
        .uses = USE_PENDING | USE_GUARD | USE_REJECT_AT_GATEWAY | USE_DHCP_LIMITS},
    {TABLE_BRIDGE, "forward", FILTER("forward", -9), NFT_RULES(
        PENDING("forward"),
        {"iifname " SERVICE_PORT " iifname @service_ports goto service_reply", "from the DHCP server of a switch", USE_SERVICE_LINKS},
        {"oifname " SERVICE_PORT " oifname @service_ports goto service_request", "to the DHCP server of a switch", USE_SERVICE_LINKS},
        {"meta ibrname @isolating_switches goto isolate_guests", "the switch isolates its guests", USE_ISOLATED_GUESTS}),
        .uses = USE_PENDING | USE_SERVICE_LINKS | USE_ISOLATED_GUESTS},
    {TABLE_BRIDGE, "output", FILTER("output", 1), NFT_RULES(
        {"ether type " NFT_TEXT(GUARD_CLAIM_TYPE) " jump guard_claim", "from the agent to the guard", USE_PRIVATE_ADDRESSES},
        PENDING("output"),
        {IS_HEALTH_CHECK "oifname @router_tunnels drop", "the guest would answer its own node", USE_BALANCER},
        {"ct state != established meta obrname @limit_routed jump limit_from_gateway", "from a router", USE_LIMITS},
        {HAS_LABEL(DETOUR) "ct direction original goto balancer_detour_end", "a direct connection to a target", USE_BALANCER},
        {"ether type ip6 ether saddr @reject_gateways goto reject_answer", "from a gateway", USE_REJECT_AT_GATEWAY}),
        .uses = USE_PRIVATE_ADDRESSES | USE_PENDING | USE_BALANCER | USE_LIMITS | USE_REJECT_AT_GATEWAY},
    {TABLE_BRIDGE, "postrouting", FILTER("postrouting", 1), NFT_RULES(
        {"meta l4proto != 6 jump router_postrouting", "may be for the gateway's services", USE_ROUTER},
        {"oifname \"fwpr*\" meta protocol @zones_shared_frames ct status snat,dnat ct direction original ct zone 0 jump zone_note_translated",
            "translated, and to a firewall bridge", USE_FIREWALL_BRIDGES | USE_BRIDGE_TRACKING},
        FIREWALLS("oifgroup", "fw_to_guest")),
        .uses = USE_ROUTER | USE_FIREWALL | USE_FIREWALL_BRIDGES},
};
/* clang-format on */

const struct nft_part nft_hooks = {"hooks", NULL, 0, NFT_LIST(chains), .needs = 0};
