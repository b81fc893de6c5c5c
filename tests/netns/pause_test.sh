#!/usr/bin/env bash
# A node whose kernel is left as it is for a while: asked for on another one, seen everywhere, over
# a restart, until the time is over or somebody ends it.
#
#      n1 ── eth0 ─┬─ wire        eth1 of both: one more wire, for VLANs
#      n2 ── eth0 ─┘
#
# test: netns 10s 25%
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

nodes_make 2
nodes_wire eth1
nodes_join
node 1 switch create lan --node all >/dev/null
until_is "the switch is on n2" 1500 link_mtu n2 lan

# --- asked for on another node ---------------------------------------------------------------------
text=$(said 1 node pause n2 --for 30m -m 'new cables')
check_has "n1 pauses n2" "$text" "n2 is paused until "
check_has "and it is done" "$text" "exit 0"
until_is "status says so" " n2 ! paused  1 active" \
    sh -c '"$KARCTL" --socket "$0" status | grep -o "^ n2 ! paused  1 active"' "$LAB_DIR/n1/run/kard/kard.sock"
check_has "until when and by whom" "$(node 1 status)" "; paused until $(date -u -d '+30 min' +%H:)"
check_has "node list too" "$(node 1 node list)" " by $(id -un) on n1"
check_has "doctor too" "$(node 2 doctor)" "! paused: paused until "
check_has "drift too" "$(node 1 drift --node n2)" "paused until "

ip -n n2 link set lan mtu 1400
until_is "a hand is seen" "drift: mtu set externally to 1400" \
    sh -c '"$KARCTL" --socket "$0" drift -o json | gojq -r ".standing[0].text"' "$LAB_DIR/n2/run/kard/kard.sock"
text=$(said 1 switch create red --node all)
check_has "a change is made where it can" "$text" " n1 + active"
check_has "and waits where it cannot" "$text" "switch red waiting: paused until "
check_has "which is no failure" "$text" "exit 0"
check_none "nothing of it is in the kernel" ifname_of red -n n2
check_has "the plan says so before" "$(node 1 switch create blue --node n2 --dry-run)" " n2 ! waiting: paused until "

# --- over a crash of kard ----------------------------------------------------------------------------
node_kill 2
node_start 2
node_ready 2
until_is "after a restart it is still paused" paused \
    sh -c '"$KARCTL" --socket "$0" status | sed -n "s/^ n2 . \([a-z]*\) .*/\1/p"' "$LAB_DIR/n2/run/kard/kard.sock"
sleep 1
check "what was done by hand stays" "$(link_mtu n2 lan)" 1400
check_none "what waits still waits" ifname_of red -n n2

# --- the end ----------------------------------------------------------------------------------------
text=$(node 2 node resume --dry-run)
check_has "what a resume would do" "$text" "Create switch red"
check_has "all of it" "$text" "Change the MTU of lan from "
check_has "n2 goes on" "$(said 2 node resume)" "exit 0"
check "what waited is there at once" "$(link_mtu n2 red)" 1500
check "what was done by hand is repaired" "$(link_mtu n2 lan)" 1500
check_has "nothing is paused any more" "$(said 2 node resume)" "the node is not paused"

node 1 node pause n2 --for 4s >/dev/null
ip -n n2 link set lan mtu 1400
sleep 1
check "a short pause" "$(link_mtu n2 lan)" 1400
until_is "ends by itself" 1500 link_mtu n2 lan
check "and no node says otherwise" "$(node 1 status -o json | gojq -c '[.nodes[].paused]')" "[null,null]"
until_is "the node itself says so, too" "pause of node n2 expired" \
    sh -c '"$KARCTL" --socket "$0" history --limit 1 -o json | gojq -r ".[0].message"' "$LAB_DIR/n1/run/kard/kard.sock"
check "and its object no longer tells of it" "$(node 1 node show n2 -o json | gojq .spec.paused_until)" null

# --- a tunnel is not made at one end only ----------------------------------------------------------
nodes_address eth1 198.51.100
node 1 node pause n2 >/dev/null
text=$(said 1 overlay create green --underlay eth1 --yes \
    --endpoint node=n1,address=198.51.100.1 --endpoint node=n2,address=198.51.100.2)
check_has "the other end waits" "$text" "n2 reports: paused until "
check_none "nothing of it is there" ifname_of green -n n1
node 2 node resume >/dev/null
until_is "both ends come afterwards" 1450 link_mtu n1 green
until_is "on the other node, too" 1450 link_mtu n2 green

nodes_stop
lab_end
