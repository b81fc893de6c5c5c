# packets_hand.sh: the network of bench/packets, built with ip and nft. Sourced by packets_rig.sh.
#
# The hosts have no rule until the tenant arrives. Its rules serve one tenant, and have neither a filter for
# tunnel packets nor limits.
# shellcheck shell=bash
hand_gateway_mac=02:00:00:00:00:01

hand_on_both() { "$1" 1 "$2" "$3" && "$1" 2 "$3" "$2"; } # a function of (1 or 2, its host, the other host), hosts

hand_plain_host() {
    ip -n "n$2" -batch - <<END && guest_start hand plain "$1"
address add 198.51.100.$2/24 dev eth1
link add name br9 up type bridge
link add name vx9 up mtu 1450 master br9 type vxlan id 9 local 198.51.100.$2 remote 198.51.100.$3 dstport 4789 udpcsum
link add name plain$1 up mtu 1450 master br9 type veth peer name plain$1-gst mtu 1450
END
}

hand_router() { # 1 or 2, its host, the other host
    local i net mac address4 address6 tunnel="local 198.51.100.$2 remote 198.51.100.$3 dstport 4789 udpcsum nolearning"
    echo "link add name acme up type vrf table 1"
    for i in 1 2; do
        guest_addresses routed $i
        echo "link add name br$net up address $hand_gateway_mac master acme type bridge
            link add name vx$net up mtu 1450 master br$net type vxlan id $net $tunnel
            link set vx$net type bridge_slave learning off
            address add 10.$net.0.1/24 dev br$net
            address add fd00:$net::1/64 dev br$net nodad
            address add fe80::1/64 dev br$net nodad
            neighbour add $address4 lladdr $mac dev br$net
            neighbour add $address6 lladdr $mac dev br$net"
        [ $i != "$1" ] ||
            echo "link add name routed$i up mtu 1450 master br$net type veth peer name routed$i-gst mtu 1450 address $mac"
    done
}

hand_tenant_host() {
    local net mac address4 address6
    guest_addresses routed "$1"
    on "n$2" sysctl -q net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 net.ipv4.conf.{all,default}.send_redirects=0 &&
        hand_router "$@" | ip -n "n$2" -batch - && on "n$2" nft -f - <<END && guest_start hand routed "$1"
table bridge hand {
    set ports { type ifname; elements = { routed$1 }; }
    set sources4 { type ifname . ether_addr . ipv4_addr; elements = { routed$1 . $mac . $address4 }; }
    set sources6 {
        type ifname . ether_addr . ipv6_addr
        elements = { routed$1 . $mac . $address6, routed$1 . $mac . fe80::${address6#*::} }
    }
    chain guard {
        type filter hook prerouting priority -300
        ct zone set 1
        iifname . ether saddr . ip saddr @sources4 accept
        iifname . ether saddr . ip6 saddr @sources6 accept
        iifname . ether saddr . arp saddr ip @sources4 accept
        iifname @ports drop
    }
    chain firewall {
        type filter hook postrouting priority 0
        oifname != @ports accept
        ct state established,related accept
        ether type arp accept
        meta l4proto { icmp, ipv6-icmp } accept
        ip saddr 10.1.0.0/24 meta l4proto { tcp, udp } th dport $open_port accept
        ip6 saddr fd00:1::/64 meta l4proto { tcp, udp } th dport $open_port accept
        drop
    }
}
END
}

# The exit leaks routes between the VRF and the host. The target's host routes a reply into the client's subnet,
# so the client's host must take it from the bridge to undo the translation.
hand_services_host() {
    local net mac address4 address6
    guest_addresses routed 2
    ip -n "n$2" -batch - <<END && on "n$2" nft -f - <<END
route add default via 203.0.113.254 dev eth2 table 1
route add 203.0.113.0/24 dev eth2 table 1
route add ::/0 via 2001:db8::254 dev eth2 table 1
route add 2001:db8::/64 dev eth2 table 1
route add 10.$1.0.0/24 dev br$1
route add fd00:$1::/64 dev br$1
END
table inet hand {
    chain zone {
        type filter hook prerouting priority raw
        iif eth2 ct zone set 1
    }
    chain balancer {
        type nat hook prerouting priority dstnat
        ip daddr $balancer4 meta l4proto { tcp, udp } th dport $open_port dnat ip to numgen inc mod 1 map { 0 : $address4 }
        ip6 daddr $balancer6 meta l4proto { tcp, udp } th dport $open_port dnat ip6 to numgen inc mod 1 map { 0 : $address6 }
    }
    chain exit {
        type nat hook postrouting priority srcnat
        oif eth2 masquerade
    }
}
table bridge hand {
    chain balancer_reply {
        type filter hook prerouting priority -100
        ct status dnat ct direction reply meta pkttype set host ether daddr set $hand_gateway_mac
    }
}
END
}

hand_plain() { hand_on_both hand_plain_host "$@"; }
hand_overlays() { :; } # unchanged, as the reference for kar's time
hand_tenant() { hand_on_both hand_tenant_host "$@"; }
hand_services() { hand_on_both hand_services_host "$@"; }
