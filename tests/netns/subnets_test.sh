#!/usr/bin/env bash
# Address pools and overlay subnets: every node gets an address that answers, also one that joins later.
#
#      guest red1 ── n1 ─┬─ eth0 192.0.2.0/24 (management)
#     guest blue1 ──┘    │
#               n2, n3 ──┴─ eth1, the uplink of the switch fabric, with a pool
#
# test: netns 15s 40%
# needs: bond dummy vlan
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"

addresses() { # node, interface
    ip -n "n$1" -j address show "$2" 2>/dev/null |
        gojq -r '[.[0].addr_info[] | select(.scope == "global") | "\(.local)/\(.prefixlen)"] | sort | join(" ")'
}
gets() { until_is "$1" "$4" addresses "$2" "$3"; } # what, node, interface, addresses
passes() { on "$1" ping -c 2 -i 0.2 -W 0.5 "$2" >/dev/null 2>&1 && echo yes || echo no; }
refused() { # what, part of the message, arguments of karctl
    local out
    out=$(node 2 "${@:3}" 2>&1)
    check "$1: refused" $? 3
    check_has "$1: message" "$out" "$2"
}
join() { node "$1" join "$(node 1 token create -o name)" --name "n$1" >/dev/null; }

nodes_make 3
nodes_wire eth1
nodes_wire eth2
for i in 1 2 3; do node_start $i; done
for i in 1 2 3; do node_ready $i; done
node 1 init --node n1 >/dev/null || exit 1

# --- each kind -----------------------------------------------------------------------------------

kind() { # kind, name, prefix length of the address, options
    must 1 "$1" "$([ "$1" = nic ] && echo set || echo create)" "$2" --node n1 --address-pool 10.7.0.0/24 "${@:4}"
    check "$1: an address" "$(addresses 1 "$2")" "10.7.0.1/$3"
    must 1 "$1" set "$2" --node n1 --address-pool 10.7.0.50-10.7.0.59/24
    check "$1: another pool" "$(addresses 1 "$2")" "10.7.0.50/$3"
    must 1 "$1" set "$2" --node n1 --unset address_pool
    check_none "$1: no pool" addresses 1 "$2"
    must 1 "$1" delete "$2" --node n1
}
kind nic eth2 24
if section vlan vlan; then kind vlan t110 24 --parent eth2 --tag 110; fi
if section bond bond; then kind bond up0 24 --members eth2; fi
if section loopback dummy; then kind loopback lo0 32; fi
if [ -n "${KAR_HOST_LACKS_ONLY:-}" ]; then
    nodes_stop
    check_end
    exit
fi

# --- a pool as the underlay of overlays with subnets ---------------------------------------------

join 2
must 2 switch create fabric --node all --uplink eth1 --address-pool 198.51.100.10-198.51.100.99/24
check "each node has its own address" "$(addresses 1 fabric) $(addresses 2 fabric)" "198.51.100.10/24 198.51.100.11/24"
check_has "a dry run shows the addresses" \
    "$(node 2 overlay create red --node all --underlay fabric --subnet 10.99.0.0/24 --dry-run)" "10.99.0.2/24"
must 2 overlay create red --node all --underlay fabric --subnet 10.99.0.0/24,fd00:99::/64
check "the endpoint has its addresses" "$(addresses 2 red)" "10.99.0.2/24 fd00:99::2/64"
check "endpoints reach each other" "$(reaches n1 10.99.0.2) $(reaches n1 fd00:99::2)" "yes yes"
refused "an overlapping subnet" "overlay red" overlay create blue --node all --underlay fabric --subnet 10.99.0.128/25
refused "the subnet of the underlay" "switch fabric" overlay create blue --node all --underlay fabric --subnet 198.51.100.0/24
must 1 cluster set --subnet-pool 10.99.0.0/23
must 1 overlay create blue --node all --underlay fabric --subnet auto
check "an automatic subnet is a free one" "$(addresses 2 blue)" 10.99.1.2/24
refused "a full subnet pool" "no subnet is left" overlay create green --node all --underlay fabric --subnet auto
check_has "the list shows it" "$(node 1 overlay list)" 10.99.1.0/24
check_has "why finds an endpoint" "$(node 1 why 10.99.0.2)" "switch red, on n2"
check_has "the metrics count the addresses" "$(node 1 metrics | found '^kar_pool_assigned_addresses.*fabric')" "} 2"

plan=$(node 3 join "$(node 1 token create -o name)" --dry-run 2>&1)
check_has "a dry run of a join shows the underlay address" "$plan" "Add address 198.51.100.12/24 to fabric"
check_has "and the one in the overlay" "$plan" "Add address 10.99.0.3/24 to red"
check_none "and no obstacle, nor another node's address" found -E 'would not become active|10\.99\.0\.[12]/' <<<"$plan"
join 3
gets "a node that joins gets an underlay address" 3 fabric 198.51.100.12/24
gets "and addresses in the overlay" 3 red "10.99.0.3/24 fd00:99::3/64"
check "it reaches the others there" "$(reaches n3 10.99.0.1) $(reaches n3 10.99.1.2)" "yes yes"

# --- guests reach that address and nothing else of the host --------------------------------------

guest_make 1 red1 red 10.99.0.200/24
guest_make 1 blue1 blue 10.99.1.200/24
on n1 sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
ip -n red1 route add default via 10.99.0.1
ip -n blue1 route add default via 10.99.1.1
check "a guest reaches the endpoints" "$(reaches red1 10.99.0.1) $(reaches red1 10.99.0.3)" "yes yes"
check "but not the host's other addresses, nor another overlay" "$(passes red1 192.0.2.1) $(passes red1 10.99.1.200)" "no no"
answered() { # whether blue1 gets the answer to a ping that red1 sends from blue1's address
    counter_start blue1 'icmp type echo-reply'
    ip -n red1 address add 10.99.1.200/32 dev eth0
    on red1 ping -c 2 -i 0.2 -W 0.5 -I 10.99.1.200 10.99.0.1 >/dev/null
    ip -n red1 address delete 10.99.1.200/32 dev eth0
    counted blue1
}
check "a guest cannot make the host answer into another overlay" "$(answered)" none
# "Fragmentation needed, MTU 1400" about a ping from n1 to n2 on the underlay.
path_mtu() {
    on red1 perl -MSocket -e 'my $m = pack("H*", "0304000000000578" . "450005dc000040004001" . "0000c633640ac633640b0000000000000000");
        my $sum = unpack("%32n*", $m); $sum = ($sum & 0xffff) + ($sum >> 16) while $sum >> 16;
        substr($m, 2, 2) = pack("n", ~$sum & 0xffff);
        socket(S, AF_INET, SOCK_RAW, 1) && send(S, $m, 0, sockaddr_in(0, inet_aton("10.99.0.1"))) or die $!' &&
        reaches red1 10.99.0.1 >/dev/null && ip -n n1 -j route get 198.51.100.11 | gojq '.[0].metrics[0].mtu // 1500'
}
check "nor lower the MTU of the underlay" "$(path_mtu)" 1500
check_has "nft lists the rules" "$(on n1 nft list ruleset)" "from an overlay with a subnet"
node_kill 1
on n1 nft flush set inet kar confined
check "which the filter prevents" "$(reaches red1 192.0.2.1) $(reaches red1 10.99.1.200)" "yes yes"
check "as it does the other two" "$(answered) $(path_mtu)" "some 1400"
ip -n n1 route flush cache
ip -n n1 address flush dev red scope global
node_start 1
node_ready 1
gets "a restart repairs the same addresses" 1 red "10.99.0.1/24 fd00:99::1/64"
until_none "and the filter" lacks '"red" . "red"' on n1 nft list set inet kar confined

must 1 overlay create quiet --node all --underlay fabric --subnet 10.96.0.0/24,fd00:96::/64 --learning gossip
check "endpoints reach each other without flooding" "$(reaches n3 10.96.0.2) $(reaches n1 fd00:96::3)" "yes yes"

# A guest that is given a node's addresses by mistake does not keep them.
guest_make 2 quiet2 quiet 10.96.0.200/24 10.96.0.3/24
on quiet2 ping -c 1 -W 0.2 -I 10.96.0.3 10.96.0.77 >/dev/null
ip -n quiet2 address delete 10.96.0.3/24 dev eth0
on quiet2 ping -c 1 -W 0.2 10.96.0.78 >/dev/null
until_none "the guest's own address is learned" lacks extern_learn ip -n n1 neighbour show nud all to 10.96.0.200
check_none "the node's is not" eval 'ip -n n1 neighbour show nud all to 10.96.0.3 | found extern_learn'
taken=$(ip -n n1 -j link show quiet | gojq -r '.[0].address')
# One frame only: with more, the address is frozen as a duplicate.
on quiet2 perl -e 'socket(S, 17, 3, 0) && send(S, pack("H120", "ffffffffffff$ARGV[0]88b5"), 0,
    pack("SnIx12", 17, 0, $ARGV[1])) or die $!' "${taken//:/}" "$(ip -n quiet2 -j link show eth0 | gojq '.[0].ifindex')"
check "the guest sends from the MAC address of n1's switch" $? 0
until_none "a node takes its MAC address back" lacks "$taken dev vx-" eval "bridge -n n2 fdb show br quiet | grep master"
check "and is reached" "$(reaches n2 10.96.0.1) $(reaches n3 10.96.0.1)" "yes yes"

# --- changed, released and reused ----------------------------------------------------------------

node 1 overlay set red --subnet 10.97.0.0/24 --confirm 1h --yes >/dev/null 2>&1
gets "a change that waits for confirmation" 2 red 10.97.0.2/24
must 1 confirm --rollback
gets "is rolled back with its addresses" 2 red "10.99.0.2/24 fd00:99::2/64"
nodes_settle 60
check "the rollback is granted" "$nodes_lack" ""
must 1 overlay set red --subnet 10.98.0.0/24
gets "a new subnet replaces the addresses" 3 red 10.98.0.3/24
must 1 overlay create green --node all --underlay fabric --subnet auto
gets "the old one is free again" 2 green 10.99.0.2/24
must 1 overlay set red --unset subnet
gets "without a subnet there is no address" 2 red ""
until_none "and the host is isolated again" lacks '"red"' on n2 nft list set inet kar isolated

# --- an overlay as the uplink of a switch, and a shared nic object -------------------------------

must 1 switch create outer --node all --uplink green
gets "the address moves to the switch" 2 outer 10.99.0.2/24
check "and answers there" "$(reaches n3 10.99.0.2)" yes
must 1 nic set eth2 --node all --address-pool 10.6.0.0/24
check "one nic object gives each node an address" "$(addresses 2 eth2) $(reaches n3 10.6.0.1)" "10.6.0.2/24 yes"
must 1 nic set eth2 --node n2 --mtu 1400
check "a node with settings of its own keeps it" "$(addresses 2 eth2)" 10.6.0.2/24
must 1 nic delete eth2 --node n2
gets "also when it drops them" 2 eth2 10.6.0.2/24
must 1 nic delete eth2 --node all

# --- automatic subnets and the hosts' routes -----------------------------------------------------

automatic() { node 1 overlay create "$1" --node n1,n2 --underlay fabric --subnet auto --yes "${@:2}" 2>&1; }
must 1 cluster set --subnet-pool 10.80.0.0/22
ip -n n2 route add default via 192.0.2.3
for i in 0 1 2 3; do ip -n n3 address add 10.80.$i.77/32 dev lo; done
must 1 route create storage --node n2 --to 10.80.0.0/23 --via 192.0.2.3
for name in one two; do
    check_none "overlay $name hides no route" found '^error' <<<"$(automatic $name)"
done
check "the host still reaches the routed network" "$(reaches n2 10.80.0.77) $(reaches n2 10.80.1.77)" "yes yes"
check_has "the rest of the pool is refused" "$(automatic three)" "overlaps a route of n2"
must 1 cluster set --subnet-pool 10.81.0.0/16
ip -n n2 route add 10.0.0.0/8 via 192.0.2.3
check_has "another program's route is respected too" "$(automatic four --dry-run)" "n2 has the route 10.0.0.0/8 via 192.0.2.3"
check_has "unless the change is forced" \
    "$(node 1 overlay create four --node n1,n2 --underlay fabric --subnet 10.81.0.0/24 --force --dry-run 2>&1)" 10.81.0.2/24

check_none "no conflict is left" nodes_undecided
nodes_stop
check_none "no fault in the logs" nodes_log_faults
check_end
