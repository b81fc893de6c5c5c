# probes.sh: lines for the program probes.c. Sourced after guests.sh.
# shellcheck shell=bash

probes() { "$(dirname "$KARD")/../tests/netns/probes" "$patience" <<<"$1"; } # lines

# What a guard passes and what it drops. The frames are addressed to one neighbour, which must be watched.
# Without a guard they all arrive: that is the control.
guard_probes() { # from, guarded (yes or no), its MAC, IPv4 and IPv6 address; the same of the neighbour
    local from=$1 mac=$3 ip=$4 ip6=$5 to=$6 to_mac=$7 to_ip=$8 to_ip6=$9 bad=$6 other=02:66:00:00:00:01
    local eth="eth:$7,$3"
    local v4="$eth ip:$ip,$to_ip" v6="$eth ip:$ip6,$to_ip6" dad="$eth ip:::,$to_ip6"
    [ "$2" = no ] || bad=-
    cat <<END
$to | $from | IPv4 | $v4 udp:9,9
$to | $from | IPv6 | $v6 udp:9,9
$to | $from | IPv6 with options | $v6 options udp:9,9
$to | $from | ARP | $eth arp:$mac,$ip,192.0.2.250
$to | $from | an ARP probe | $eth arp:$mac,0.0.0.0,192.0.2.250
$to | $from | RARP | $eth ethertype:0x8035
$to | $from | a DHCP request | $eth ip:0.0.0.0,$to_ip udp:68,67 dhcp:$mac
$to | $from | a router solicitation | $v6 nd:133 lladdr:1,$mac
$to | $from | duplicate address detection | $dad nd:135,$ip6 nonce
$to | $from | a neighbour advertisement | $v6 nd:136,$ip6 lladdr:2,$mac
$bad | $from | another MAC address | eth:$to_mac,$other ip:$ip,$to_ip udp:9,9
$bad | $from | ARP for another MAC address | $eth arp:$other,$ip,192.0.2.250
$bad | $from | ARP for another address | $eth arp:$mac,$to_ip,192.0.2.250
$bad | $from | another IPv4 address | $eth ip:$to_ip,$to_ip udp:9,9
$bad | $from | no IPv4 address | $eth ip:0.0.0.0,$to_ip udp:9,9
$bad | $from | another IPv6 address | $eth ip:$to_ip6,$to_ip6 udp:9,9
$bad | $from | no IPv6 address | $dad udp:9,9
$bad | $from | the router's link-local address | $eth ip:fe80::1,$to_ip6 udp:9,9
$bad | $from | an advertisement of another address | $v6 nd:136,$to_ip6 lladdr:2,$mac
$bad | $from | an advertisement of another MAC address | $v6 nd:136,$ip6 lladdr:2,$other
$bad | $from | the same in a second option | $v6 nd:136,$ip6 nonce lladdr:2,$other
$bad | $from | a fragmented advertisement | $v6 fragment nd:136,$ip6
$bad | $from | a solicitation with another MAC address | $v6 nd:135,2001:db8:f::1 lladdr:1,$other
$bad | $from | detection of another address | $dad nd:135,2001:db8:f::1
$bad | $from | a VLAN tag | $eth vlan:5 ip:$ip,$to_ip udp:9,9
$bad | $from | a priority tag | $eth vlan:0 ip:$ip,$to_ip udp:9,9
$bad | $from | two VLAN tags | $eth vlan:0 vlan:0 ip:$ip,$to_ip udp:9,9
$bad | $from | another EtherType | $eth ethertype:0x88b5
$bad | $from | a DHCP request for another client | $eth ip:0.0.0.0,$to_ip udp:68,67 dhcp:$other
$bad | $from | a DHCP reply | $v4 udp:67,68
$bad | $from | a DHCP reply from another port | $v4 udp:9,68
$bad | $from | a DHCPv6 reply | $v6 udp:547,546
$bad | $from | an ICMP redirect | $v4 icmp:5
$bad | $from | an ICMPv6 redirect | $v6 icmp:137
$bad | $from | a router advertisement | $v6 icmp:134
$bad | $from | a router advertisement behind options | $v6 options options icmp:134
$bad | $from | a fragmented router advertisement | $v6 fragment icmp:134
$bad | $from | a fragmented header chain | $v6 fragment options udp:9,9
END
}
