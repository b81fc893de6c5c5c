#!/usr/bin/env bash
# What is dead is not called active: tunnels whose ends do not reach each other, for whatever reason,
# and gateways that are away, are told within 5 s on every node, and so is that they are back.
#
#      n1 ── eth0 ─┐             eth1 ─┐
#      n2 ── eth0 ─┼─ gossip     eth1 ─┼─ fabric, 198.51.100.N/24, carries the tunnels
#      n3 ── eth0 ─┘             eth1 ─┘     gateway 198.51.100.254
#
# test: netns 65s 15%
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"

# What status on n1 says of an object on a node: "state: what is wrong", or that nothing is.
seen() { # kind, name, node
    node 1 status -o json | gojq -r --arg k "$1" --arg o "$2" --arg n "$3" '
        [.not_active[] | select(.kind == $k and .name == $o and .node == $n) | .state + ": " + .reason.what]
        | first // "active"'
}
says() { node 1 overlay show "$1" -o json | gojq -r ".status.$2.reason | .why + \": \" + .fix"; }

stays() { # seconds, what, expected, command…
    local what=$2 want=$3 is="" until=$((SECONDS + $1))
    shift 3
    while is=$("$@"); [ "$is" = "$want" ] && [ $SECONDS -lt $until ]; do sleep 0.2; done
    check "$what" "$is" "$want"
}

nodes_make 3
nodes_wire eth1 198.51.100
ip addr add 198.51.100.254/24 dev eth1
nodes_join
nodes_settle 30 || check "the cluster is at rest" "$nodes_lack" ""
nodes_address eth1 198.51.100
node 1 apply --yes -f - >"$LAB_DIR/out" 2>&1 <<'Y'
{kind: overlay, name: blue, spec: {underlay: eth1, endpoints: [{node: n2, address: 198.51.100.2}, {node: n3, address: 198.51.100.3}]}}
---
{kind: overlay, name: mesh, nodes: all, spec: {underlay: eth1}}
Y
code=$?
check "two tunnels ($(cat "$LAB_DIR/out"))" "$code" 0
node 1 nic set eth1 --node n1 --gateway 198.51.100.254 >"$LAB_DIR/out" 2>&1
code=$?
check "a gateway ($(cat "$LAB_DIR/out"))" "$code" 0
stays 6 "a tunnel that works is active" "active" seen overlay blue n2

# --- a firewall between the hosts: pings pass, the tunnel's port does not --------------------------
drop() { nft 'table bridge t { chain c { type filter hook forward priority 0; oifname "eth1-3" udp dport 4789 drop; }; }'; }
drop || exit 1
until_is "a firewall that drops the tunnel's port is noticed where nothing comes" \
    "no-connectivity: n2 (198.51.100.2): no tunnel packets arrive" seen overlay blue n3
check_has "and the reason names the port" "$(says blue n3)" "UDP port 4789"
until_is "and at the other end" \
    "no-connectivity: n3 (198.51.100.3): does not receive this node's tunnel packets" seen overlay blue n2
until_is "a mesh that has lost one of two ends is degraded" \
    "degraded: n3 (198.51.100.3): does not receive this node's tunnel packets" seen overlay mesh n1
node 3 status >"$LAB_DIR/out"
check "status ends with 1" $? 1
check_has "doctor names it, too" "$(node 3 doctor)" "no tunnel packets arrive"
nft delete table bridge t
until_is "it works again without the firewall" "active" seen overlay blue n3
until_is "for both" "active" seen overlay blue n2

# --- a cut wire ------------------------------------------------------------------------------------
ip link set eth1-3 down
until_is "a cut wire is noticed" "no-connectivity: n3 (198.51.100.3): no answer through eth1" seen overlay blue n2
until_is "the cut end names its NIC" "no-connectivity: eth1 has no link on n3" seen overlay blue n3
ip link set eth1-3 up
until_is "it is whole again" "active" seen overlay blue n2

# --- an agent that is away: its host's network runs on ---------------------------------------------
node_kill 3 2>/dev/null
check "the agent of n3 is killed" $? 0
stays 8 "its tunnel still works" "active" seen overlay blue n2
node_start 3
node_ready 3
stays 5 "and does when it is back" "active" seen overlay blue n2

# --- a dead host, whose cable is repaired before its agent starts ----------------------------------
ip link set eth1-3 nomaster
until_is "a silent host is noticed" "degraded: n3 (198.51.100.3): no answer through eth1" seen overlay mesh n1
node_kill 3 2>/dev/null
for i in 1 2; do until_none "n$i finds it unreachable" lacks unreachable node $i node list; done
node 1 overlay create late --node all --underlay eth1 --yes >"$LAB_DIR/out" 2>&1
code=$?
check "an overlay is created without it ($(cat "$LAB_DIR/out"))" "$code" 0
until_is "and then reports it" "degraded: n3 (198.51.100.3): no answer through eth1" seen overlay late n1
ip link set eth1-3 master eth1
until_is "its tunnels recover without its agent" active seen overlay mesh n1
node_start 3
node_ready 3
node 1 overlay delete late --yes >/dev/null 2>&1
check "the overlay is deleted" $? 0

# --- gateways --------------------------------------------------------------------------------------
check "a gateway that answers" "$(seen nic eth1 n1)" "active"
ip addr del 198.51.100.254/24 dev eth1
until_is "a gateway that is away" "no-connectivity: gateway 198.51.100.254 does not answer through eth1" seen nic eth1 n1
ip addr add 198.51.100.254/24 dev eth1
until_is "a gateway that is back" "active" seen nic eth1 n1

# --- an address that another host has --------------------------------------------------------------
ip -6 addr add fd00:1::99/64 dev eth1 nodad
node 1 nic set eth1 --node n1 --address 198.51.100.1/24,fd00:1::99/64 --yes >/dev/null
until_is "a duplicate address" "degraded: another host on eth1 also has the address fd00:1::99" seen nic eth1 n1
ip -6 addr del fd00:1::99/64 dev eth1
ip -n n1 -6 addr del fd00:1::99/64 dev eth1
until_is "the fix that is offered works" "active" seen nic eth1 n1

# --- a tunnel between loopback addresses, which routes lead to -------------------------------------
for i in 1 2; do
    ip -n n$i addr add 203.0.113.$i/32 dev lo
    ip -n n$i route add 203.0.113.$((3 - i)) via 198.51.100.$((3 - i)) src 203.0.113.$i mtu 1400
done
node 1 apply --yes -f - >"$LAB_DIR/out" 2>&1 <<'Y'
{kind: overlay, name: routed, spec: {underlay: lo, endpoints: [{node: n1, address: 203.0.113.1}, {node: n2, address: 203.0.113.2}]}}
Y
code=$?
check "a tunnel between loopback addresses ($(cat "$LAB_DIR/out"))" "$code" 0
ip -n n1 addr add 10.9.0.1/24 dev routed
ip -n n2 addr add 10.9.0.2/24 dev routed
nsenter --net=/run/netns/n1 ping -c 1 -W 5 10.9.0.2 >/dev/null
check "it carries frames" $? 0
check "its MTU is that of the way" "$(ip -n n1 -j link show routed | gojq '.[0].mtu')" 1350
stays 5 "and it is active" "active" seen overlay routed n1
ip -n n2 link set eth1 down
until_is "until the way is gone" "no-connectivity: n2 (203.0.113.2): no answer through lo" seen overlay routed n1

nodes_stop
check_none "no log has a fault" nodes_log_faults
lab_end
