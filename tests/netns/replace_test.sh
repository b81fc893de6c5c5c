#!/usr/bin/env bash
# A host burns down, and a new one takes its place: its name, its VLANs and switches, its end of a
# tunnel.
#
#      n1 ── eth0 ─┬─ wire        eth1 of all: one more wire, for tunnels
#      n2 ── eth0 ─┤  dies
#      n3 ── eth0 ─┘  joins as "spare", and is n2 afterwards
#
# test: netns 15s 20%
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"

link_mtu() { ip -n "$1" -j link show dev "$2" 2>/dev/null | gojq -r '.[0].mtu' 2>/dev/null; }
said() { # number, karctl's arguments: what it says, and its exit code
    local code
    node "$@" 2>&1
    code=$?
    echo "exit $code"
}
token() { node 1 token create -o name | head -n 1; }
member() { node "${2:-3}" node list -o json | gojq -r --arg n "$1" '.[] | select(.name == $n).member.member'; }

nodes_make 3
nodes_wire eth1
for i in 1 2 3; do node_start $i; done
for i in 1 2 3; do node_ready $i; done
node 1 init --node n1 >/dev/null || exit 1
node 2 join "$(token)" --name n2 >/dev/null || exit 1
node 1 node label n2 rack=a >/dev/null
node 1 switch create local --node n2 --address 10.9.0.2/24 >/dev/null
node 1 switch create wide --node n1,n2 --address n1=10.8.0.1/24 --address n2=10.8.0.2/24 >/dev/null
node 1 switch create racked --node rack=a >/dev/null
for i in 1 2; do node 1 nic set n$i/eth1 --address 198.51.100.$i/24 --yes >/dev/null; done
node 1 overlay create blue --underlay eth1 --yes \
    --endpoint node=n1,address=198.51.100.1 --endpoint node=n2,address=198.51.100.2 >/dev/null 2>&1
until_is "the tunnel stands" 1450 link_mtu n2 blue

# --- the host is gone, a new one comes ------------------------------------------------------------
text=$(said 3 join "$(token)" --name n2)
check_has "its name is taken" "$text" "node n2 already exists"
check_has "and what to do is said" "$text" "karctl node replace OLD"
node 3 join "$(token)" --name spare >/dev/null || exit 1
node 1 switch create own --node spare >/dev/null
text=$(said 3 node replace n2)
check_has "who is alive is not replaced" "$text" "n2 is still running"
check_has "and nothing happens" "$text" "exit 3"
node_kill 2
for link in $(ip -n n2 -j link | gojq -r '.[].ifname'); do ip -n n2 link set "$link" down; done
for i in 1 3; do until_is "its silence is seen on n$i" unreachable member n2 $i; done

text=$(said 3 node replace n2 --dry-run)
check_has "the plan has the old node" "$text" "- node n2"
check_has "and the new name" "$text" "name: spare"
check_has "and what is made here" "$text" "Create switch local"
check_has "it warns" "$text" "both hosts will use these addresses"
check_none "and nothing has happened" ifname_of local -n n3
check_has "another node says the same" "$(said 1 node replace n2 spare --dry-run)" "Create switch local"
text=$(said 3 node replace n2)
check_has "it asks for consent" "$text" "add --yes"
check "and nothing has happened" "$(member spare)" alive
text=$(said 3 node replace n2 --yes -m 'new mainboard')
check_has "it is done" "$text" "exit 0"
check "the local switch is on the new host" "$(link_mtu n3 local)" 1500
check_has "with its address" "$(ip -n n3 addr show dev local)" "10.9.0.2/24"
check_has "the wide one has the old host's address" "$(ip -n n3 addr show dev wide)" "10.8.0.2/24"
check "labels select it" "$(link_mtu n3 racked)" 1500
check "what it had before stays" "$(link_mtu n3 own)" 1500
check "the tunnel stands again" "$(link_mtu n3 blue)" 1450
until_is "at the other end, too" 1450 link_mtu n1 blue
until_is "there are two nodes" "n1 n2" sh -c '"$KARCTL" --socket "$0" node list -o json | gojq -r "[.[].name] | join(\" \")"' \
    "$LAB_DIR/n1/run/kard/kard.sock"
check "n2 is still running" "$(member n2)" alive
until_is "and all is well" 0 sh -c '"$KARCTL" --socket "$0" status >/dev/null; echo $?' "$LAB_DIR/n1/run/kard/kard.sock"
check "nothing is left over" "$(node 1 conflicts)" "no conflicts"

# The old host was only unplugged. It hears that it was replaced, and changes nothing any more.
node_start 2
node_ready 2
for link in $(ip -n n2 -j link | gojq -r '.[].ifname'); do ip -n n2 link set "$link" up; done
until_is "the old host is told" true sh -c '"$KARCTL" --socket "$0" status -o json | gojq .removed' \
    "$LAB_DIR/n2/run/kard/kard.sock"
nodes_stop
lab_end
