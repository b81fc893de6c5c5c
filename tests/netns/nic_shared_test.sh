#!/usr/bin/env bash
# One nic object for several nodes, and a node's own object beside it.
#
# test: netns 5s 45%
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"

# shellcheck disable=SC2317
mtus() { for i in 1 2 3; do ip -n "n$i" -j link show eth1; done | gojq -sj 'map(.[0].mtu | tostring) | join(" ")'; }
expect() { until_none "$1" lacks "$2" mtus; }
run() { # karctl's arguments, on n1
    out=$(node 1 "$@" 2>&1)
    check "$* ($out)" $? 0
}

nodes_make 3
nodes_wire eth1
nodes_join

run nic set eth1 --node all --mtu 1400 --address n1=10.9.0.1/24,n2=10.9.0.2/24
expect "all nodes" "1400 1400 1400"
check_has "per-node addresses pass packets" "$(nsenter --net=/run/netns/n1 ping -c 1 -w 30 10.9.0.2)" "1 received"

run nic set n2/eth1 --mtu 1300
expect "a node's own object overrides" "1400 1300 1400"
check_has "and begins with the shared values" "$(ip -n n2 -o address show eth1)" 10.9.0.2/24
run nic set eth1 --mtu 1450
check_has "the name alone is the shared object, with a warning" "$out" "nic eth1 does not apply to n2"
expect "which leaves that node alone" "1450 1300 1450"

node 1 export nic >"$LAB_DIR/nics.yaml"
run diff -f "$LAB_DIR/nics.yaml"
run nic delete n2/eth1
expect "without its own object the node has the shared one" "1450 1450 1450"
run apply -f "$LAB_DIR/nics.yaml"
expect "a file has both" "1450 1300 1450"
run undo "$(node 1 history --limit 1 -o name)"
expect "undo" "1450 1450 1450"
check_has "nothing to delete" "$(node 1 nic delete n3/eth1 2>&1)" "eth1 on n3 has no settings of its own"
check_has "one shared object of a name" "$(node 1 nic set eth1 --node n1,n2 --mtu 1300 2>&1)" \
    "nic eth1 is not configured on exactly n1,n2"

run node label n3 rack=b
run nic set eth1 --nodes rack=b --unset address
expect "a selector; the other nodes are restored" "1500 1500 1450"
run node label n1 rack=b
expect "a node that gets the label" "1450 1500 1450"
run nic delete eth1 --node rack=b
expect "deleted" "1500 1500 1500"

nodes_stop
check_none "logs" nodes_log_faults
lab_end
