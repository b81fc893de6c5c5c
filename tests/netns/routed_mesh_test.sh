#!/usr/bin/env bash
# Overlays on three nodes that are cabled to each other, with the filter on. Each node has one address on
# both mesh NICs, or on its loopback, and a route to each neighbour with a detour through the other.
#
#      guest red1 ── n1 eth1 ───── eth2 n2 ── guest red2      10.15.15.N on eth1, eth2 and eth3
#                      eth2        eth1                       10.15.16.N on lo
#                       └─ eth1 n3 eth2 ┘                     eth3 of n1 ── lodger, without a route
#                    guest red3 ─┘                            eth0 192.0.2.0/24 ── neighbour
#
# test: netns 60s 25%
# needs: wireguard geneve
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"

next() { echo $(($1 % 3 + 1)); }
previous() { echo $((($1 + 1) % 3 + 1)); }
states() { node 1 overlay show "$1" -o json | gojq -r '[.status[].state] | join(" ")'; }
ends() { node 1 overlay show "$1" -o json | gojq -r '[.. | .ends? // empty | .[].state] | unique | join(" ")'; }
carries() { # what, overlay, its subnet
    local i
    for i in 1 2 3; do check "$1: from n$i" "$(reaches_patiently "$2$i" "$3.$(next $i)")" yes; done
    until_is "$1: active" "active active active" states "$2"
    until_is "$1: keepalives arrive" reached ends "$2"
}
is_stopped() { # what, overlay, command…
    must 1 overlay set "$2" --filter=false
    check "without the filter: $1" "$("${@:3}")" some
    must 1 overlay set "$2" --unset filter
    check "stopped: $1" "$("${@:3}")" none
}
# The cables pass a bridge each, so that both NICs can lose their link and stay up.
cable() { ip -batch - <<<"link set a$1 $2"$'\n'"link set b$1 $2"; } # the node at whose eth1 it is, up|down

nodes_make 3
for i in 1 2 3; do
    on n$i sh -c 'cd /proc/sys/net/ipv4; echo 1 >ip_forward; echo 1 >conf/all/ignore_routes_with_linkdown
        for f in conf/*/rp_filter; do echo 0 >$f; done'
    ip -batch - <<END || exit 1
link add cable$i up type bridge
link add a$i up master cable$i type veth peer name eth1 netns n$i
link add b$i up master cable$i type veth peer name eth2 netns n$(next $i)
END
done
ip netns add lodger
ip link add eth3 netns n1 type veth peer name eth0 netns lodger
ip -n n1 -batch - <<<$'link set eth3 up\naddress add 10.15.15.1/32 dev eth3'
ip -n lodger link set eth0 up
for i in 1 2 3; do
    ip -n n$i -batch - <<END || exit 1
link set eth1 up
link set eth2 up
address add 10.15.15.$i/32 dev eth1
address add 10.15.15.$i/32 dev eth2
address add 10.15.16.$i/32 dev lo
route add 10.15.15.$(next $i) dev eth1
route add 10.15.15.$(previous $i) dev eth2
route add 10.15.16.$(next $i) via 10.15.15.$(next $i)
route add 10.15.16.$(previous $i) via 10.15.15.$(previous $i)
END
done
machine_make neighbour eth0 192.0.2.9/24
nodes_join

must 1 overlay create red --node all --underlay eth1 --vni 5001
must 1 overlay create blue --node all --underlay lo --vni 5002
for i in 1 2 3; do
    guest_make $i red$i red 10.1.0.$i/24
    guest_make $i blue$i blue 10.2.0.$i/24
done
carries "one address on two NICs" red 10.1.0
carries "a loopback" blue 10.2.0

other() { # name, subnet, options
    must 1 overlay create "$1" --node all --underlay eth1 --timeout 3m "${@:3}"
    for i in 1 2 3; do guest_make $i "$1$i" "$1" "$2.$i/24"; done
    carries "$1" "$1" "$2"
}
if section "an encrypted overlay" wireguard; then other secret 10.3.0 --encrypt; fi
if section "Geneve" geneve; then other gnv 10.4.0 --encapsulation geneve; fi
[ -z "${KAR_HOST_LACKS_ONLY:-}" ] || { nodes_stop && lab_end; }

# --- strangers and guests ------------------------------------------------------------------------

ip -n neighbour -batch - <<<$'address add 10.15.15.3/32 dev eth0\nroute add 10.15.15.1 via 192.0.2.1 src 192.0.2.9
route add 10.15.16.1 via 192.0.2.1'
is_stopped "an endpoint's address on the management network" red \
    intrude neighbour red1 id 5001 local 10.15.15.3 remote 10.15.15.1
is_stopped "a stranger's address, to a loopback" blue intrude neighbour blue1 id 5002 local 192.0.2.9 remote 10.15.16.1
ip -n lodger -batch - <<<$'address add 10.15.15.3/32 dev eth0\nroute add 10.15.15.1 dev eth0'
is_stopped "an endpoint's address on a NIC that has the address, but no route to it" red \
    intrude lodger red1 id 5001 local 10.15.15.3 remote 10.15.15.1
machine_make stranger cable3 10.15.15.9/24
is_stopped "another address on a mesh cable" red intrude stranger red1 id 5001 remote 10.15.15.1

# As on a rented server, the guests' switch has the host's address too.
ip netns add tenant
ip -n n1 -batch - <<<$'link add rented up type bridge\naddress add 10.15.15.1/24 dev rented
link add tenant up master rented type veth peer name eth0 netns tenant'
ip -n tenant -batch - <<<$'link set eth0 up\naddress add 10.15.15.77/32 dev eth0'
ip -n tenant route add default via 10.15.15.1 dev eth0 onlink
on n1 nft 'table ip nat { chain out { type nat hook postrouting priority 100; ip saddr 10.15.15.77 masquerade; }; }'
is_stopped "a guest that NAT gives the address of an endpoint" red intrude tenant red3 id 5001 remote 10.15.15.3
ip -n tenant address add 10.15.15.3/32 dev eth0
is_stopped "a guest with the address of an endpoint" red intrude tenant red1 id 5001 local 10.15.15.3 remote 10.15.15.1
ip -n n1 link delete rented

# --- faults --------------------------------------------------------------------------------------

ip -n n1 route add 10.15.15.3 via 192.0.2.3 table 7 && ip -n n1 rule add table 7 priority 7
until_none "status names a route that leaves the mesh" lacks "the route to 10.15.15.3 uses eth0" node 1 status
ip -n n1 rule delete priority 7
carries "the route is gone" red 10.1.0

ip link set a3 nomaster
until_none "status names the NIC that leads to the silent node" \
    lacks "n3 (10.15.15.3): no answer through eth2" node 1 overlay show red
ip link set a3 master cable3

cable 1 down
until_is "without a detour, a cable cuts off one pair" "degraded degraded active" states red
until_is "also of an overlay on a loopback" "degraded degraded active" states blue
check_has "which has no route then" "$(node 1 overlay show blue)" "n2 (10.15.16.2): no route"
check "and the other cable still carries the overlay" "$(reaches red1 10.1.0.3)" yes

# The nodes at the failed cable get their detours from kar, the third one has none.
for net in 15 16; do
    must 1 route create "detour$net" --node n1,n2 --to "n1=10.15.$net.2/32,n2=10.15.$net.1/32" \
        --via n1=10.15.15.3%eth2,n2=10.15.15.3%eth1 --metric 2000
done
carries "a detour" red 10.1.0
carries "a detour to a loopback" blue 10.2.0
check_has "why follows the NIC that has a link" "$(node 1 why red1 2>&1)" eth2
cable 1 up
carries "the cable is back" red 10.1.0

# --- the whole mesh in one change, with a subnet as in the Proxmox VE wiki -------------------------

for i in 1 2 3; do must 1 port delete red$i blue$i --force; done
must 1 overlay delete red blue
must 1 route delete detour15 detour16
for i in 1 2 3; do ip -n n$i -batch - <<<$'address flush dev eth1\naddress flush dev eth2'; done
ip -n n1 link delete eth3
must 1 apply -f - <<END
$(for i in 1 2 3; do
    for nic in eth1 eth2; do echo "{kind: nic, name: $nic, nodes: n$i, spec: {address: 10.15.17.$i/24}}"$'\n---'; done
    echo "{kind: route, name: next, nodes: n$i, spec: {to: 10.15.17.$(next $i)/32, via: eth1}}"$'\n---'
    echo "{kind: route, name: previous, nodes: n$i, spec: {to: 10.15.17.$(previous $i)/32, via: eth2}}"$'\n---'
done)
{kind: overlay, name: own, nodes: all, spec: {underlay: eth1}}
END
for i in 1 2 3; do guest_make $i own$i own 10.6.0.$i/24; done
carries "kar's own addresses and routes" own 10.6.0
check_none "the filter is no drift" found -i "tunnel filter" "$LAB_DIR"/n?.log

check_none "no fault in a log" nodes_log_faults
nodes_stop
lab_end
