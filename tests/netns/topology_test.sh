#!/usr/bin/env bash
# `karctl topology` on real cables: the leaf-spine lab equals the file that made it, also with two cables
# swapped and a node down. Then switches that speak no LLDP.
#
# test: netns 10s 35%
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"
chmod 711 "$LAB_DIR"
export KAR_LAB_RUN=$LAB_DIR/labs KAR_LAB=one
mkdir "$KAR_LAB_RUN"

lab() { "$lab_source/lab/lab" "$@" </dev/null; }
on() { lab exec "$1" karctl "${@:2}"; }

# Both print a line for each end of a cable and for each segment.
planned() ( # topology file
    . "$lab_source/lab/lib/say.sh"
    . "$lab_source/lab/lib/lab_topology.sh"
    topology_read "$1"
    declare -A members=()
    for i in "${!end_node[@]}"; do
        k=${end_other[i]}
        if [ -n "$k" ]; then
            echo "${end_node[i]}:${end_link[i]} node ${end_node[k]}:${end_link[k]}"
        else
            members[${end_segment[i]}]+="${end_node[i]}:${end_link[i]}"$'\n'
        fi
    done
    for list in "${members[@]}"; do echo "segment $(printf %s "$list" | sort | paste -sd ' ')"; done
)
found_by() { # karctl of a node
    { "$@" topology -o json 2>/dev/null || [ $? = 1 ]; } | gojq -r '
        (.nodes[] | .name as $node | .nics[] | select(.peer.type != "segment")
            | "\($node):\(.name) \(.peer.type) \(.peer.name):\(.peer.port)"),
        (.segments[] | "segment " + ([.nics[] | "\(.node):\(.nic)"] | sort | join(" "))),
        (.switches[] | "switch \(.name)")'
}
differs_from() { diff <(planned "$1" | sort) <(found_by "${@:2}" | sort); } # file, karctl of a node
cabling_check() { on "$1" doctor -o json | gojq -r '.checks[] | select(.name == "cabling") | "\(.result): \(.what)"'; }

# --- leaves and spines ---------------------------------------------------------------------------
file=$lab_source/lab/topologies/leaf-spine
lab up --native --topology "$file" >"$LAB_DIR/up" 2>&1 || { cat "$LAB_DIR/up" && exit 1; }
check "the file has cables and a segment" "$(planned "$file" | wc -l)" 9
until_none "the topology equals the file" differs_from "$file" on spine1
out=$(on leaf1 topology)
check "nothing differs" $? 0
check_has "the tree" "$out" $'node leaf2\n|- eth0  segment 1\n|- eth1  spine1 eth2\n`- eth2  spine2 eth2'
check "one node" "$(on leaf1 topology --node spine2 -o name)" spine2
on leaf1 topology --node none 2>/dev/null
check "an unknown node" $? 3
until_none "doctor" lacks "ok: connected NICs with an LLDP neighbor: 2 of 3; kard announces this host" cabling_check leaf2

# The cables of leaf2 are pulled, and its ports exchange their names before they are plugged in again.
lab cut leaf2 eth1 eth2
unplugged() { on leaf1 topology -o json | gojq '[.nodes[].nics[] | select(.link | not)] | length | select(. != 4)'; }
until_none "both ends of two cables have no link" unplugged
lab exec leaf2 sh -c 'for step in "eth1 down" "eth2 down" "eth1 name old" "eth2 name eth1 up" "old name eth2 up"; do
    ip link set $step; done'
lab heal leaf2
sed 's/leaf2:eth1/leaf2:old/; s/leaf2:eth2/leaf2:eth1/; s/leaf2:old/leaf2:eth2/' "$file" >"$LAB_DIR/swapped"
until_none "the topology follows the cables" differs_from "$LAB_DIR/swapped" on spine1
out=$(on spine1 topology)
check "swapped cables: the exit status" $? 1
check_has "swapped cables are named" "$out" "leaf2 and leaf1 are cabled differently
    why: leaf2 has eth1 on spine2 and eth2 on spine1, but leaf1 has eth1 on spine1 and eth2 on spine2"
check "once" "$(grep -c 'cabled differently' <<<"$out")" 1
until_none "also by doctor" lacks "warn: leaf2 and leaf1 are cabled differently" cabling_check leaf2
check "and by a metric" "$(on leaf2 metrics | grep '^kar_cabling')" "kar_cabling_differs 1"
check_has "a spine is fine" "$(cabling_check spine1)" "ok: "
on leaf2 node label leaf1 rack=a >/dev/null && on leaf2 node label leaf2 rack=b >/dev/null
check_has "hosts of different racks are not compared" "$(cabling_check leaf2)" "ok: "
on leaf2 topology >/dev/null
check "nor by topology" $? 0

lab kill spine2
out=$(on leaf1 topology 2>&1)
check_has "a node that does not respond is named" "$out" "no data from spine2"
check_has "and its cables are known from their other ends" "$out" '`- eth2  spine2 eth1'
lab down

# --- switches without LLDP -----------------------------------------------------------------------
# eth0 has addresses, the switch of eth1 floods LLDP, and eth2 carries only guests.
nodes_make 3
nodes_wire eth1
nodes_wire eth2
ip link set eth1 type bridge group_fwd_mask 0x4000
nodes_join
node 1 switch create lan --node all --uplink eth2 --yes --timeout 2m >/dev/null 2>&1
for i in 1 2 3; do
    node $i port create g$i --switch lan --type veth --timeout 2m >/dev/null && ip netns add g$i &&
        ip -n n$i link set g$i-gst netns g$i name eth0 &&
        ip -n g$i -batch - <<<"address add 10.9.0.$i/24 dev eth0"$'\nlink set eth0 up' || exit 1
done
printf '%s\n' 'management 192.0.2.0/24' 'nodes n 3' 'segment flooding eth1' 'segment guests eth2' >"$LAB_DIR/segments"
segments_differ() {
    for i in 2 3; do nsenter --net=/run/netns/g1 ping -c 1 -W 1 10.9.0.$i >/dev/null; done
    differs_from "$LAB_DIR/segments" node 2
}
until_none "hosts that hear each other share a segment" segments_differ
check_none "no agent's log has a fault" nodes_log_faults
nodes_stop
lab_end
