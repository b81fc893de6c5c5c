#!/usr/bin/env bash
# Ports on several nodes, and `port move`, with containers that a third node pings. Virtual machines:
# tests/vm/port_move_test.sh.
#
#     web ── n1 ──┐
#     (web) ─ n2 ─┼── overlay red
#     db ─── n3 ──┘
#
# test: netns 20s 20%
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"

said() { # number, karctl's arguments
    node "$@" 2>&1
    echo "exit $?"
}
ask() { node "$1" "${@:3}" -o json | gojq -rc "$2"; } # number, program of gojq, karctl's arguments
holders() { for i in 1 2 3; do ip -n n$i link show "$1" >/dev/null 2>&1 && printf n%s $i; done; }
start_web() { # node, namespace
    ip netns add "$2" && ip -n "n$1" link set web-gst netns "$2" name eth0 address 02:00:00:00:00:01 &&
        ip -n "$2" -batch - <<<$'address add 10.1.0.1/24 dev eth0\nlink set eth0 up' || exit 1
}

nodes_make 3
nodes_wire eth1 198.51.100
nodes_join
must 1 overlay create red --underlay eth1 --timeout 2m \
    --endpoint=node=n{1\,address=198.51.100.1,2\,address=198.51.100.2,3\,address=198.51.100.3} --no-wait
until_is "the overlay is up" '["active"]' ask 1 '[.status[].state] | unique' overlay show red
guest_make 3 db red 10.1.0.3/24

# --- without a guest --------------------------------------------------------------------------------

must 1 port create web --switch red --type veth --owner web1
check_has "a dry run shows the plan" "$(said 3 port move web --to n2 --dry-run)" "n2"
check "and changes nothing" "$(holders web)" n1
check "an idle port moves at once" "$(ask 3 '[.moved, .from]' port move n1/web --to n2)" '[true,["n1"]]'
until_is "its interface has moved" n2 holders web
check_has "repeating that changes nothing" "$(said 1 port move n1/web --to n2)" "nothing to change"
check_has "the new node is required" "$(said 1 port move web)" "needs --to"
check "and must exist" "$(node 1 port move web --to n9 -o json 2>&1 | gojq -c '.error | [.code, .at]')" '["node-unknown","/to"]'
must 2 port create capture --switch red
must 2 port set web --mirror capture
check_has "a move ends a mirror that cannot follow" "$(said 1 port move web --to n1)" "ends the mirror of port web"
must 2 port delete capture

# --- the guest stays --------------------------------------------------------------------------------

start_web 1 old
check "the guest is reached" "$(reaches db 10.1.0.1)" yes
check_has "a dry run tells of the wait" "$(said 3 port move web --to n2 --dry-run)" "waits for the guest on n2"
text=$(said 3 port move web --to n2 --timeout 1s)
check_has "the move times out" "$text" "exit 6"
check_has "and names the reason" "$text" "has not moved in time"
until_is "the port is on both nodes" n1n2 holders web
check "the guest keeps its interface" "$(reaches db 10.1.0.1)" yes
where='[.guest_node, .status.n1.presence, .status.n2.presence, .status[].state]'
until_is "a third node knows where it is" '["n1","running","none","active","active"]' ask 3 "$where" port show web
listed() { node 3 port list | sed -nE 's/^web +(n[0-9]) .* ([a-z]+) +active.*/\1 \2/p' | paste -sd ' '; }
until_is "the list says so" "n1 connected n2 elsewhere" listed
check "and the metric" "$(for i in 1 2; do node $i metrics | grep ^kar_port_guest_running; done | tr '\n' ' ')" \
    'kar_port_guest_running{name="web"} 1 kar_port_guest_running{name="web"} 0 '
until_none "the cluster is healthy" lacks "exit 0" said 2 status
for name in web web1; do
    until_is "why $name begins at the guest" '["n1",null,["n1"]]' \
        ask 2 '[.node, .broken, [.steps[] | select(.kind == "port").node]]' why $name
done
until_is "a plan and its warning name the guest once" '["n1 web1","web1"]' \
    ask 2 '[(.nodes[] | .node + " " + (.vms[]? | select(.port == "web").name)), (.warnings[].what | scan("web1"))]' \
    overlay delete red --dry-run

must 2 port move web --to n1
until_is "moving it back removes the new node" n1 holders web

# --- the guest moves --------------------------------------------------------------------------------

"$KARCTL" --socket "$LAB_DIR/n3/run/kard/kard.sock" port move web --to n2 >"$LAB_DIR/move" 2>&1 &
mover=$!
until_none "the move reports its progress" lacks "waiting for the guest to migrate from n1 to n2" cat "$LAB_DIR/move"
node_kill 3
wait $mover
check "it ends with its agent" $? 4
node_start 3
start_web 2 new
until_none "a guest on each node is not unplugged" \
    lacks "guests are running on both n1 and n2" said 2 port move web --to n2 --timeout 1s
check "both keep the port" "$(holders web)" n1n2
until_is "and neither counts as its guest" null ask 2 .guest_node port show web
node 1 port move web --to n2 -o json >"$LAB_DIR/move" &
mover=$!
ip netns delete old
wait $mover
check "the repeated move ends when the old guest is gone" "$(gojq -c '[.moved, .timed_out]' "$LAB_DIR/move")" '[true,false]'
until_is "the old node is dropped" n2 holders web
check "the guest is reached on its new node" "$(reaches new 10.1.0.3) $(reaches db 10.1.0.1)" "yes yes"
node_ready 3
until_is "why follows it" n2 ask 3 .node why web1

# --- other ports, and nodes that come and go --------------------------------------------------------

must 1 port create vnet7 --switch red --type existing --node all --no-wait
until_is "a hypervisor's port needs no interface" '["active","active","active"]' ask 1 '[.status[].state]' port show vnet7
ip netns add third && ip -n n3 link add vnet7 type veth peer name eth0 netns third &&
    ip -n third -batch - <<<$'address add 10.1.0.7/24 dev eth0\nlink set eth0 up'
check "and is attached where one appears" "$(reaches third 10.1.0.1)" yes
until_is "which is where its guest is" n3 ask 1 .guest_node port show vnet7
check_has "a port on all nodes is not moved" "$(said 1 port move vnet7 --to n2)" "cannot be moved"

must 1 port set web --nodes n2,n3 --no-wait
until_is "a node is added by hand" n2n3 holders web
must 1 node rename n2 m2
until_is "a renamed node keeps port and guest" '[["m2","n3"],"m2"]' ask 1 '[.nodes, .guest_node]' port show web
node_kill 2
until_none "a node that does not respond keeps the port" \
    lacks "m2 cannot tell whether it has the guest" said 1 port move web --to n3 --no-wait
check "and the guest its interface" "$(ask 1 .nodes port show web) $(reaches db 10.1.0.1)" '["m2","n3"] yes'
check "unless the move is forced" "$(ask 1 .moved port move web --to n3 --force)" true
node_start 2
until_is "which that node applies when it returns" n3 holders web

check_none "no log shows a fault" nodes_log_faults
nodes_stop
lab_end
