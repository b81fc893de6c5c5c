#!/usr/bin/env bash
# In a cluster with a node of version 0.4, the newer node can have several uplinks and a querier, and
# the older one keeps its single uplink.
#
# test: netnslong 10s 30%
here=$(dirname "$0")
. "$here/release.sh"
release_build d363fe49
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"
new_kard=$KARD new_karctl=$KARCTL
KARD=$release_kard KARCTL=$release_karctl

nodes_make 2
nodes_wire eth1
nodes_wire eth2
nodes_join
must 1 switch create lan --node all --uplink eth1 --stp
KARD=$new_kard KARCTL=$new_karctl
kill -TERM "${node_pid[1]}" && wait "${node_pid[1]}"
node_start 1
node_ready 1
nodes_settle 120

ports() { ip -n "$1" -j link show master lan | gojq -r 'map(.ifname) | join(" ")'; }
must 1 switch set lan --uplink eth2
until_is "one uplink works on the older node" eth2 ports n2
for options in "--uplink eth1,eth2" "--multicast-querier" "--vlan-filtering --native-vlan 0"; do
    # shellcheck disable=SC2086
    check_has "$options waits for it" "$(node 1 switch set lan $options --yes 2>&1)" "upgrade kar on n2"
done
must 1 switch set lan --uplink n1=eth1,eth2,n2=eth1
check "only the newer node has several" "$(ports n1), $(ports n2)" "eth1 eth2, eth1"
must 1 switch create own --multicast-querier
nodes_settle 120
check "both nodes are in sync" "$nodes_lack" ""
lab_end
