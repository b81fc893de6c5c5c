#!/usr/bin/env bash
# One subnet on two interfaces, and a node that joins without an address in a subnet.
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"

overlaps() { node 1 doctor -o json | gojq -r '.checks[] | select(.name == "subnets") | .what'; }
says() { node "$@" 2>&1 </dev/null; }

nodes_make 2
nodes_wire eth1
nodes_wire eth2 10.2.0
machine_make router eth1 10.9.0.254/24
node_start 1 && node_start 2 && node_ready 1 && node_ready 2
node 1 init --node n1 >/dev/null || exit 1

# --- overlaps ---------------------------------------------------------------------------------------
must 1 switch create red --address 10.1.0.254/24,10.1.0.250/24,fd00:1::1/64
check_none "two addresses of one interface are no overlap" found warning "$LAB_DIR/out"
check_has "a plan warns" "$(says 1 switch create blue --address 10.1.0.253/24 --dry-run)" "warning: subnet 10.1.0.0/24 is on both"
out=$(says 1 switch create blue --address 10.1.0.253/24)
check "the warning needs no consent" $? 0
check_has "and names both" "$out" "warning: subnet 10.1.0.0/24 is on both blue and red of n1"
check "doctor names it" "$(overlaps)" "subnet 10.1.0.0/24 is on both blue and red of n1"
check_none "another edit does not repeat it" found warning <<<"$(says 1 switch set blue --ageing-s 100)"
check_has "IPv6" "$(says 1 switch set blue --address fd00:1::2/64)" "subnet fd00:1::/64 is on both"
check_has "a part of a subnet" "$(says 1 switch set blue --address 10.1.0.129/25)" "subnet 10.1.0.128/25 is on both red and blue"
check_has "the host's own subnet" "$(says 1 switch set blue --address 10.2.0.99/24)" "subnet 10.2.0.0/24 is on both blue and eth2"
check_none "a /32 is no subnet" found warning <<<"$(says 1 switch set blue --address 10.1.0.7/32)"
check_none "doctor has cleared" overlaps
must 1 switch create lan --uplink eth2 --address 10.2.0.99/24
check_none "an address that moves with its uplink is no overlap" found subnet "$LAB_DIR/out"
check_none "nor for doctor" overlaps
check_has "and it is still taken" "$(says 1 switch set blue --address 10.2.0.1/24 --yes)" "address 10.2.0.1 is taken on n1"

# --- a node without its address ---------------------------------------------------------------------
state() { node 2 "$1" show "$2" -o json | gojq -r '.status.n2 | "\(.state): \(.reason.actions[0].command)"'; }
is_not() { [ "$(state "$1" "$2" 2>&1)" = "$3" ] || state "$1" "$2" 2>&1; }
give="waiting: karctl switch set storage --address n2=ADDRESS/LENGTH"

must 1 switch create storage --node all --uplink eth1 --address n1=10.9.0.1/24 --gateway 10.9.0.254
must 1 route create backup --node all --to 10.50.0.0/16 --via 10.9.0.254
must 1 overlay create green --node all --underlay storage
read -r token < <(node 1 token create -o name)
node 2 join "$token" --name n2 --yes >"$LAB_DIR/out" 2>&1
until_none 60 "the switch waits for its address" is_not switch storage "$give"
until_none 60 "so does a route through its subnet" is_not route backup "$give"
until_none 60 "and an overlay on it" is_not overlay green "$give"
must 2 switch set storage --address n2=10.9.0.2/24
check "the fix works" "$(reaches n2 10.9.0.254)" yes
check "and leaves the other node's address" "$(reaches n2 10.9.0.1)" yes
until_none 60 "the switch is active" is_not switch storage "active: null"
until_none 60 "so is the route" is_not route backup "active: null"
check_none "no log has a fault" nodes_log_faults
lab_end
