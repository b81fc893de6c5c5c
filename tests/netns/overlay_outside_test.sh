#!/usr/bin/env bash
# VTEPs outside the cluster, made with ip(8), in VXLAN overlays: by static entries, by an imported SmartOS
# mapping, on a UDP port of their own, and in multicast groups.
#
#      guest g1 ── n1 ─┬─ eth1 198.51.100.0/24 ─┬─ vtep      .9, with the machine 10.1.0.9
#      guest g2 ── n2 ─┘                        └─ stranger  .8
#
# test: netns 15s 35%
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"
. "$here/capture.sh"

far=52:54:00:00:00:09
entries() { # of a MAC address on n1
    on n1 bridge -j fdb show | gojq -r --arg mac "$1" '[.[] | select(.mac == $mac and .vlan == null)
        | [.dst // "bridge", .port // empty, .state] | map(tostring) | join(" ")] | sort | join(", ")'
}
neighbours() { ip -n n1 -j neigh show dev red nud permanent | gojq -r 'map("\(.dst) \(.lladdr)") | sort | join(", ")'; }
lacks_entries() { [ "$(entries $far) $(neighbours)" = "$1" ] || echo "not repaired"; }
vtep_device() { # name, address, arguments of the device
    ip -n vtep -batch - <<<"link add $1 address $far up type vxlan ${*:3}"$'\n'"address add $2 dev $1" || exit 1
}

nodes_make 2
nodes_wire eth1
machine_make vtep eth1 198.51.100.9/24
machine_make stranger eth1 198.51.100.8/24
nodes_join
for i in 1 2; do must 1 nic set eth1 --node n$i --address 198.51.100.$i/24,fd00:51::$i/64; done

# --- static entries ------------------------------------------------------------------------------

must 1 overlay create red --node all --underlay eth1 --vni 5001
guest_make 1 g1 red 10.1.0.1/24 fd00:1::1/64
guest_make 2 g2 red 10.1.0.2/24
vtep_device red 10.1.0.9/24 id 5001 remote 198.51.100.1 dstport 4789
ip -n vtep address add fd00:1::9/64 dev red nodad
counter_start g1 'arp saddr ip 10.1.0.9'
on vtep ping -c 1 -W 0.5 10.1.0.1 >/dev/null
check "a VTEP without an entry is dropped" "$(counted g1)" none
ip -n vtep neigh flush dev red

printf '\xef\xbb\xbf{\r\n"52:54:0:0:0:9": {"ip": "198.51.100.9", "port": 4789, "arp": "10.1.0.9", "ndp": "fd00:1::9"},\r
"52:54:00:00:00:0a": {"ip": "198.51.100.9", "port": 4789, "arp": "10.1.0.10", "dhcp-proxy": "52:54:0:0:0:9"}}\r\n' >"$LAB_DIR/hosts.json"
plan=$(node 1 overlay import red "$LAB_DIR/hosts.json" --dry-run 2>&1)
check_has "the plan names the entries" "$plan" "Add a static entry for $far"
check_has "and warns about announcements" "$plan" "does not forward gratuitous ARP"
must 1 overlay import red "$LAB_DIR/hosts.json"
wanted="198.51.100.9 permanent, bridge static 10.1.0.10 52:54:00:00:00:0a, 10.1.0.9 $far, fd00:1::9 $far"
check "the kernel has the entries" "$(entries $far) $(neighbours)" "$wanted"
counter_start vtep 'arp operation request ether daddr ff:ff:ff:ff:ff:ff' red
counter_start n2 'udp dport 4789 @th,128,48 0x525400000009' eth1
check "a guest reaches the machine" "$(reaches g1 10.1.0.9) $(reaches g1 fd00:1::9)" "yes yes"
check "its frames are not flooded" "$(counted n2)" none
on g1 ping -c 1 -W 1 10.1.0.10 >/dev/null
check "the node answers ARP for a machine that is off" "$(ip -n g1 -j neigh show 10.1.0.10 | gojq -r '.[0].lladdr')" 52:54:00:00:00:0a
check "no ARP request went to the VTEP" "$(counted vtep)" none
check "other addresses are still resolved" "$(reaches g1 10.1.0.2)" yes
check "a stranger does not get in" "$(intrude stranger g1 id 5001 remote 198.51.100.1)" none
check "the VTEP is monitored" "$(node 1 overlay show red -o json | gojq -r '.live.n1.ends | map(.address) | sort | join(" ")')" \
    "198.51.100.2 198.51.100.9"
check_has "why names the VTEP" "$(node 1 why $far)" "forwards to 198.51.100.9"
check_has "the MAC table has the entry" "$(node 1 switch macs red | grep -m 1 $far)" 198.51.100.9

device=$(ip -n n1 -j link show type vxlan | gojq -r '.[0].ifname')
on n1 bridge fdb delete $far dev "$device" master
until_none "a deleted bridge entry is repaired" lacks_entries "$wanted"
on n1 bridge fdb replace $far dev "$device" dst 198.51.100.8 self
ip -n n1 neigh delete 10.1.0.9 dev red
until_none "so are the tunnel's entry and the neighbour" lacks_entries "$wanted"
node_kill 1
ip -n n1 link delete "$device"
node_start 1
node_ready 1
until_none "a restart restores them" lacks_entries "$wanted"

for bad in '[]' '{"52:54:00:00:00:01": {"port": 4789}}' '{"ff:ff:ff:ff:ff:ff": {"ip": "198.51.100.9"}}' \
    '{"52:54:00:00:00:01": {"ip": "198.51.100.9", "arp": "fd00::1"}}' '{"52:54:00:00:00:01": {"ip": "198.51.100.9", "port": 0}}' '{'; do
    out=$(node 1 overlay import red - <<<"$bad" 2>&1)
    check "refused: $bad ($out)" "$(($? != 0)) $(lacks_entries "$wanted")" "1 "
done

ip -n vtep link delete red
vtep_device red 10.1.0.9/24 id 5001 dstport 8472
on vtep bridge fdb append 00:00:00:00:00:00 dev red dst 198.51.100.1 port 4789
ip -n vtep link set red type vxlan nolearning
must 1 overlay set red --learning off --static mac=$far,endpoint=198.51.100.9,port=8472
check "an entry with a port" "$(entries $far) $(neighbours)" "198.51.100.9 8472 permanent, bridge static "
ip -n g1 neigh flush dev eth0
check "a guest reaches a VTEP on another port" "$(reaches g1 10.1.0.9)" yes
must 1 overlay import red - <<<'{}'
check "an empty mapping removes the entries" "$(entries $far)|$(entries 00:00:00:00:00:00)" "|198.51.100.2 permanent"
check "and ARP suppression" "$(on n1 bridge -d -j link show dev "$device" | gojq '.[0].neigh_suppress')" false
ip -n vtep link delete red
must 1 overlay set red --unset learning

# --- multicast groups and source ports -----------------------------------------------------------

flooding() { on n1 bridge -j fdb show dev "$device" | gojq -r 'map(select(.mac == "00:00:00:00:00:00") | .dst) | join(" ")'; }
packets() { on "$1" nft list table netdev count | sed -n 's/.*packets \([0-9]*\) .*/\1/p'; }
ends_of() { node 1 overlay show "$1" -o json | gojq -r '.live.n1.ends[] | "\(.node) \(.state)"'; }

must 1 overlay set red --group 239.1.1.1 --source-ports 50000-50100 --static mac=52:54:00:00:00:0a,endpoint=198.51.100.9
check "one entry floods to the group" "$(flooding)" 239.1.1.1
vtep_device red 10.1.0.9/24 id 5001 group 239.1.1.1 dev eth0 dstport 4789
ip -n g1 neigh flush dev eth0
capture_start eth1-1 'udp port 4789'
check "guests reach each other and a VTEP in the group" "$(reaches g1 10.1.0.2) $(reaches g2 10.1.0.9) $(reaches g1 10.1.0.9)" "yes yes yes"
counter_start g2 'ip daddr 10.1.0.255'
on g1 ping -b -c 1 -W 0.2 10.1.0.255 >/dev/null 2>&1
check "a broadcast arrives once" "$(reaches g1 10.1.0.2) $(packets g2)" "yes 1"
capture_stop n1 198.51.100.2
check "tshark: broadcasts go to the group, unicast to the endpoint, from the range of ports" \
    "$(dissected vxlan 'vxlan && icmp.type == 8 && ip.src == 198.51.100.1' ip.dst vxlan.vni udp.srcport |
        sed -E 's/ 50(0[0-9]{2}|100)$/ in range/' | sort -u | xargs)" \
    "198.51.100.2,10.1.0.2 5001 in range 198.51.100.9,10.1.0.9 5001 in range 239.1.1.1,10.1.0.255 5001 in range"
until_none "keepalives pass through the group" lacks "n2 reached" ends_of red
must 1 overlay set red --learning gossip --static mac=$far,address=10.1.0.9,endpoint=198.51.100.9
ip -n g1 neigh flush dev eth0
check "a group and static entries work with learning by gossip" "$(reaches g1 10.1.0.2) $(reaches g1 10.1.0.9)" "yes yes"
must 1 overlay set red --unset learning
check "a stranger in the group does not get in" "$(intrude stranger g1 id 5001 group 239.1.1.1 dev eth0)" none
must 1 overlay set red --filter=false
check "except without the filter" "$(intrude stranger g1 id 5001 group 239.1.1.1 dev eth0)" some
on n1 bridge fdb delete 00:00:00:00:00:00 dev "$device" self
until_none "the entry of the group is repaired" lacks 239.1.1.1 flooding
must 1 overlay set red --unset group --unset filter --unset static
check "without the group each endpoint has an entry" "$(flooding) $(reaches g1 10.1.0.2)" "198.51.100.2 yes"

ip -n vtep address add fd00:51::9/64 dev eth0 nodad
ip -n stranger address add fd00:51::8/64 dev eth0 nodad
must 1 overlay create six --underlay eth1 --vni 5006 --group ff05::100 \
    --endpoint 'node=n1,address=fd00:51::1;node=n2,address=fd00:51::2;address=fd00:51::9'
guest_make 1 six1 six 10.6.0.1/24
guest_make 2 six2 six 10.6.0.2/24
vtep_device six 10.6.0.9/24 id 5006 group ff05::100 local fd00:51::9 dev eth0 dstport 4789
check "an IPv6 group" "$(reaches six1 10.6.0.2) $(reaches six1 10.6.0.9)" "yes yes"
check "and its stranger" "$(intrude stranger six1 id 5006 group ff05::100 local fd00:51::8 dev eth0)" none

check_none "no fault in a log" nodes_log_faults
nodes_stop
lab_end
