#!/usr/bin/env bash
# An overlay whose underlay NIC is also the uplink of a switch with guests of its own.
#
# test: netns 15s 30%
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"

mtu_of() { ip -n n1 -j link show dev "$1" | gojq '.[0].mtu'; }
passes_full_frames() { on g1 ping -c 1 -W 2 -M "do" -s 1422 10.1.0.2 >/dev/null 2>&1 && echo yes; }

nodes_make 2
nodes_wire eth1
nodes_join
nodes_address eth1 198.51.100
must 1 switch create lan --node all --uplink eth1 --yes
must 1 overlay create blue --node all --underlay eth1 --timeout 1m
for i in 1 2; do guest_make $i g$i blue 10.1.0.$i/24; done
until_is "the guests exchange full frames" yes passes_full_frames

check_has "a port with a small MTU warns" "$(node 1 port create small --switch lan --mtu 1400 2>&1)" \
    "lowers the MTU of switch lan from 1500 to 1400"
until_is "the overlay follows its switch" 1350 mtu_of blue
must 1 switch set lan --mtu 1500 --yes
until_is "the suggested fix restores its MTU" 1450 mtu_of blue
until_is "and the guests' full frames" yes passes_full_frames
lab_end
