# Bonds and VLANs. eth1 and eth2 of each node are bond0, on one switch that filters VLANs:
#
#     bond0 ── vlan guests (10) ── switch lan: guests l1, l2 at 10.2.0.N
#           ── vlan storage (20), 10.20.0.N ── overlay red: port idle of n2
#           ── vlan lane (30) ── vale fast: port app of n2
# shellcheck shell=bash disable=SC2016 # the commands of a row are expanded when they run
needs vlan bond
nodes_make 3
nodes_wire eth1
nodes_wire eth2
ip link set eth1 type bridge vlan_filtering 1
for i in 1 2 3; do echo "link set eth2-$i master eth1"; done | ip -batch -
for port in eth{1,2}-{1,2,3}; do echo "vlan add dev $port vid 10-30"; done | bridge -batch -
KARD_ROOT=$LAB_DIR/n2 vale_start nsenter --net=/run/netns/n2 --
nodes_join
must 1 apply --timeout 3m -f - <<END
{kind: bond, name: bond0, nodes: all, spec: {members: [eth1, eth2], mode: active-backup}}
---
{kind: vlan, name: guests, nodes: all, spec: {parent: bond0, tag: 10}}
---
{kind: switch, name: lan, nodes: all, spec: {uplink: guests}}
---
{kind: vlan, name: storage, nodes: [n1, n2], spec: {parent: bond0, tag: 20, address: {n1: [10.20.0.1/24], n2: [10.20.0.2/24]}}}
---
{kind: vlan, name: lane, nodes: [n2], spec: {parent: bond0, tag: 30}}
---
{kind: vale, name: fast, nodes: [n2], spec: {vlan: lane}}
---
{kind: port, name: app, nodes: [n2], spec: {vale: fast, type: memif}}
END
must 1 overlay create red --node n1,n2 --vlan storage
must 2 port create idle --switch red --type tap
for i in 1 2; do guest_make $i l$i lan 10.2.0.$i/24; done

cables() { for wire in eth1 eth2; do ip link set $wire-2 "$1"; done; }
trunk() { for wire in eth1 eth2; do bridge vlan "$1" dev $wire-2 vid "${@:2}"; done; }
# shellcheck disable=SC2317
named() { # text of a reason: the objects that have it
    node 1 status -o json | gojq -r --arg what "$1" \
        '[.not_active[] | select(.reason.what | contains($what)) | "\(.node)/\(.name)"] | sort | join(" ") | "<\(.)>"'
}

dead="bond0 has no link on n2: all its members are down (eth1, eth2)"
bond_cut() {
    cables down
    expect "everything on the bond names it" lacks \
        "<n2/app n2/bond0 n2/fast n2/guests n2/idle n2/l2 n2/lan n2/lane n2/red n2/storage>" named "$dead"
    must 1 vlan create late --node n2 --parent bond0 --tag 11 && must 1 vlan delete late
}
fault bond_dead packets="l1 10.2.0.2" why=l2 inject=bond_cut cause="$dead" \
    metric='^kar_link_down.*"bond0"' alert=KarLinkDown \
    offer="check the cables of eth1, eth2" fix="cables up"

unheard="no other node is reachable with tag 10 on bond0 of n2"
trunk_cut() {
    trunk delete 10
    expect "only the node at fault is named" lacks "<n2/guests>" named "no other node"
}
vlan=(packets="l1 10.2.0.2" why=l2 "cause=$unheard" metric='^kar_object_not_active.*"guests"' alert=KarObjectDown
    "offer=allow VLAN 10 on the switch port of bond0 of n2" fix="trunk add 10")
fault trunk_missing "${vlan[@]}" inject=trunk_cut

tag_stripped() {
    trunk add 10 untagged
    expect "the reason" unsaid "arrive untagged" 1 status
}
fault tag_stripped "${vlan[@]}" inject=tag_stripped

ip netns add store
ip link add eth1-store up master eth1 type veth peer name eth0 netns store &&
    bridge vlan add dev eth1-store vid 25 pvid untagged && ip -n store -batch - <<<$'link set eth0 up\naddress add 10.25.0.9/24 dev eth0'
check_has "an address on a VLAN that does not exist yet is probed" \
    "$(node 1 vlan create more --node n2 --parent bond0 --tag 25 --address 10.25.0.9/24 --dry-run 2>&1)" \
    "already has the address 10.25.0.9"
