#!/usr/bin/env bash
# Ports get addresses that work, also on a node without a quorum. The overlay has no router, so that any
# kernel can run this; tests/sim/address_scenarios.c has restores, removals and full subnets.
#
#     a ── n1 ─┬─ overlay web, 10.1.0.0/24
#     b ── n2 ─┤
#     c ── n3 ─┘   n3's management link is cut while c is created
#
# test: netns 15s 30%
. "$(dirname "$0")/tenant_lib.sh"

guest() { node "$1" port show "$2" -o json | gojq -r ".guest.$3"; } # node, port, member
usage() { node "$1" overlay show web -o json | gojq -r '.guest_addresses | "\(.used) \(.reserved) \(.free)"'; }
state() { node "$1" port show "$2" -o json | gojq -r ".status.n$1.state"; }
mac_of() { ip -n "$1" -j link show eth0 | gojq -r '.[0].address'; }
refused() { # what, part of the message, arguments of karctl
    local out
    out=$(node 1 "${@:3}" 2>&1)
    check "$1: refused" $? 3
    check_has "$1: message" "$out" "$2"
}

tenant_cluster 3
tenant_apply <<<'{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, subnet: 10.1.0.0/24}}
{kind: port, name: plain, nodes: [n1], spec: {switch: web}}'
check "a port without a guard gets nothing" "$(guest 1 plain ipv4) $(usage 1)" "null 0 0 251"

printed=$(node 1 port create a --switch web --type veth --guard)
a=$(guest 1 a ipv4)
check_has "port create prints the addresses" "$printed" "guest of a:  MAC $(guest 1 a mac)  IPv4 $a"
until_is "every node has a reserve" "1 24 226" usage 3
node 2 port create b --switch web --type veth --address 10.1.0.12 >/dev/null
tenant_guest 1 a "$a/24"
tenant_guest 2 b 10.1.0.12/24
check "the guests have their ports' MAC addresses" "$(mac_of a) $(mac_of b)" "$(guest 1 a mac) $(guest 2 b mac)"
check "a reaches b" "$(pings a 10.1.0.12)" yes

check_has "a file without the addresses keeps them" \
    "$(node 1 apply -f - <<<'{kind: port, name: a, spec: {switch: web, type: veth, guard: true}}')" "nothing to change"
refused "another port's address" "it is the address of port n2/b" port create x --switch web --address 10.1.0.12
refused "an endpoint's address" "an endpoint" port create x --switch web --address 10.1.0.2
refused "a subnet without a named address" "cannot keep address 10.1.0.12" overlay set web --subnet 10.2.0.0/24 --yes

node 1 port create vm --switch web --guard >/dev/null
check_has "QEMU gets the MAC address" "$(node 1 port show vm --for qemu)" "mac=$(guest 1 vm mac),"
check_has "so does libvirt" "$(node 1 port show vm --for libvirt)" "<mac address='$(guest 1 vm mac)'/>"
before="$(guest 1 vm mac) $(guest 1 vm ipv4)"
node 1 port move vm --to n2 --yes >/dev/null
until_is "the port has moved" active state 2 vm
check "a move keeps the addresses" "$(guest 2 vm mac) $(guest 2 vm ipv4)" "$before"

ip link set eth0-3 down
has_quorum() { node "$1" metrics | sed -n 's/^kar_ledger_available //p'; }
until_is "n3 has no quorum" 0 has_quorum 3
node 3 port create c --switch web --type veth --guard >/dev/null
c=$(guest 3 c ipv4)
tenant_guest 3 c "$c/24"
check "a guest that n3 has served alone reaches a" "$(pings c "$a")" yes
state_of_n3() { node 1 overlay show web -o json | gojq -r .status.n3.state; }
until_is "n1 has noticed" unreachable state_of_n3
refused "an address of an unreachable node's reserve" "n3 has reserved $c" port create x --switch web --address "$c"
ip link set eth0-3 up
until_is "the ledger has all four, and the reserves are full" "4 24 223" usage 1
check_has "the metrics count them" "$(node 1 metrics | found '^kar_guest_addresses.*used')" "} 4"

nodes_stop
check_end
