# Firewalls and fabrics that cut the ends of a tunnel off from each other.
# shellcheck shell=bash disable=SC2016 # the commands of a row are expanded when they run
faults_lab
tunnel=("packets=r1 10.1.0.2" why=r2 metric=^kar_tunnel_ends_unreached alert=KarObjectDown)

blocks="the firewall of n2 blocks tunnel packets (UDP port 4789)"

fault port_dropped_inbound "${tunnel[@]}" \
    inject="firewall n2 input udp dport 4789 drop" cause="$blocks" teardown="firewall_off n2" \
    offer="nft insert rule inet fault input 'ip saddr 198.51.100.0/24 udp dport 4789 accept'"

fault port_dropped_outbound "${tunnel[@]}" \
    inject="firewall n2 output udp dport 4789 drop" cause="$blocks" teardown="firewall_off n2" \
    offer="nft insert rule inet fault output 'ip daddr 198.51.100.0/24 udp dport 4789 accept'"

fault switch_port_misconfigured "${tunnel[@]}" \
    inject="ip link set eth1-2 nomaster" cause="no answer through eth1" \
    offer="check the cable, trunk and VLAN tag of eth1" fix="ip link set eth1-2 master eth1"

fault route_leaves_elsewhere "${tunnel[@]}" alert=KarObjectImpaired \
    inject="ip -n n2 route add 198.51.100.1/32 via 192.0.2.1" cause="not routed through eth1" \
    offer="route 198.51.100.1 through eth1" fix="ip -n n2 route replace 198.51.100.1/32 dev eth1"
