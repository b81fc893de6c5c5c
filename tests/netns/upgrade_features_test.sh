#!/usr/bin/env bash
# A cluster of version 0.2 is upgraded node by node. The settings of 0.3 are refused while one node is
# old, and all work afterwards. A host of version 0.2 can no longer join then.
#
#      n1 ─┐ eth1 198.51.100.N: the underlay      eth2: free      n4 stays old
#      n2 ─┼─ outside: 198.51.100.9
#      n3 ─┘
#
# test: netnslong 40s 30%
# needs: geneve gretap wireguard
here=$(dirname "$0")
. "$here/release.sh"
release_build abe17c4
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"
new_kard=$KARD new_karctl=$KARCTL
KARD=$release_kard KARCTL=$release_karctl

nodes_make 4
nodes_wire eth1
nodes_wire eth2
nodes_n=3
machine_make outside eth1 198.51.100.9/24
node_start 4
nodes_join
nodes_address eth1 198.51.100
must 1 overlay create old --node all --underlay eth1 --vni 5001
for i in 1 2; do guest_make $i old$i old 10.1.0.$i/24; done
nodes_acceptors 3
KARD=$new_kard KARCTL=$new_karctl

upgrade() { # number
    kill -TERM "${node_pid[$1]}"
    wait "${node_pid[$1]}"
    node_start "$1"
    node_ready "$1"
    nodes_settle 120
    check "the cluster is in sync after n$1" "$nodes_lack" ""
    until_none "n1 knows the version of n$1" lacks " $("$KARD" --version | awk '{ print $2 }')" version_row "$1"
}
version_row() { node 1 node list -o wide | grep "^n$1 "; }
refused() { # karctl's arguments
    check_has "$* waits for n3" "$(node 1 "$@" --yes 2>&1)" "upgrade kar on n3"
}
# An overlay on n1 and n2 with a guest on each; prints whether they reach each other.
carries() { # number of the subnet, name, options
    local i
    must 1 overlay create "$2" --node n1,n2 --underlay eth1 "${@:3}"
    for i in 1 2; do guest_make $i "$2$i" "$2" "10.$1.0.$i/24"; done
    check "$2 carries traffic" "$(reaches_patiently "${2}1" "10.$1.0.2")" yes
}
old_host_joins() {
    "$release_karctl" --socket "$LAB_DIR/n4/run/kard/kard.sock" join "$(node 1 token create -o name 2>/dev/null)" 2>&1
}

upgrade 1
upgrade 2
refused overlay set old --learning gossip
refused overlay set old --subnet 10.1.0.0/24
refused overlay set old --group 239.1.1.1
refused overlay set old --encrypt
refused overlay create new --node n1,n2 --underlay eth1 --encapsulation geneve
refused vale create fast --node n1 --overlay old
refused vale create my-vale --node n1
refused nic set eth2 --node n1 --gro on
refused switch create pool --node all --address-pool 10.9.0.0/24
refused port create roaming --switch old --node n1,n2
check_has "so does a drain" "$(node 1 node drain n2 2>&1)" n3
check "the old overlay still works" "$(reaches old1 10.1.0.2)" yes
upgrade 3

must 3 overlay set old --learning gossip
check "guests reach each other by gossip" "$(reaches old2 10.1.0.1)" yes
on old2 ip neighbour flush all
reaches old2 10.1.0.1 >/dev/null
until_none "the last node to be upgraded has their addresses" lacks 10.1.0.2 ip -n n3 neighbour show dev old
check_has "an old host cannot join a cluster that uses a new setting" "$(old_host_joins)" "too old"

must 2 nic set eth2 --node all --gro on
check "one NIC object tunes every node" "$(on n3 ethtool --json -k eth2 | gojq '.[0]["generic-receive-offload"].active')" true
must 2 switch create pool --node all --uplink eth2 --address-pool 10.9.0.0/24
must 2 overlay create hosts --node all --underlay pool --subnet 10.8.0.0/24
address=$(ip -n n3 -4 -j address show dev hosts | gojq -r '.[0].addr_info[0].local')
check "hosts reach each other in a subnet, over addresses from a pool" "$(reaches n1 "$address")" yes

carries 2 multi --vni 5002 --group 239.1.1.1 --source-ports 50000-50100 \
    --static mac=52:54:00:00:00:09,address=10.2.0.9,endpoint=198.51.100.9
ip -n outside -batch - <<'END'
link add vx up address 52:54:00:00:00:09 type vxlan id 5002 dstport 4789 group 239.1.1.1 dev eth0
address add 10.2.0.9/24 dev vx
END
check "a static endpoint is reached" "$(reaches multi1 10.2.0.9)" yes
if section "Geneve, gretap and encryption" wireguard geneve gretap; then
    carries 3 gnv --encapsulation geneve
    carries 4 gre --encapsulation gretap
    carries 5 secret --encrypt --learning gossip
fi

out=$(node 1 node drain n3 2>&1)
check "a node without guests is drained ($out)" $? 0
node 1 node undrain n3 >/dev/null
check "the cabling of all nodes is known" "$(node 1 topology -o json | gojq '.nodes | length')" 3

nodes_n=4 nodes_stop
check_none "no faults in the logs" nodes_log_faults
lab_end
