#!/usr/bin/env bash
# The management interface follows the host's address, wherever another program or kar moves it.
#
#      n1 ── eth0 (192.0.2.1 at first), eth1, eth2
#
# test: netns 1s 70%
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"

marked() { node 1 nic list -o json | gojq -r '[.[] | select(.management) | .name] | join(" ")'; }
risk() { node 1 "$@" --dry-run -o json | gojq -r '.risks[]? | select(.type == "management") | .interface'; }
warned() { node 1 "$@" --dry-run -o json | gojq -r '.warnings[] | select(.code == "management") | .what'; }
move() { ip -n n1 addr del 192.0.2.1/24 dev "$1" && ip -n n1 addr add 192.0.2.1/24 dev "$2" || exit 1; }

nodes_make 1
nodes_wire eth1
nodes_wire eth2 198.51.100
nodes_join
check "found at init" "$(marked)" eth0
check "a change of it is a risk" "$(risk nic set eth0 --mtu 1400)" eth0
check "and needs --yes" "$(warned nic set eth0 --mtu 1400)" "eth0 is the management interface of n1"

move eth0 eth1
until_none "node list shows the new one" lacks eth1 node 1 node list
check "it follows the address" "$(marked)" eth1
check "so does the risk" "$(risk nic set eth1 --mtu 1400)" eth1
check "also of a route that takes a part of its subnet" \
    "$(risk route create part --to 192.0.2.128/25 --via 198.51.100.9)" eth1
node 1 switch create lan >/dev/null
check "or of a port that takes it" "$(risk port create eth1 --switch lan --type existing --force)" eth1
check_none "the old interface is no risk" risk nic set eth0 --mtu 1400
check_none "and needs no --yes" warned nic set eth0 --mtu 1400
check_has "doctor" "$(node 1 doctor)" "eth1 is the management interface"
node 1 nic set eth1 --mtu 1400 >/dev/null 2>&1
check "a script that changed eth1 still does" $? 0

node 1 switch create br --uplink eth1 >/dev/null 2>&1
check "the uplink beneath a switch counts" "$(marked)" eth1
check "its risk names the switch" "$(risk nic set eth1 --mtu 1300)" br
check_none "a port of that switch is no risk" risk port create vm --switch br

node 1 node set n1 --management eth2 >/dev/null 2>&1
check "the field wins while its interface has an address" "$(marked)" eth2

nodes_stop
check_none "no faults in the logs" nodes_log_faults
lab_end
