#!/usr/bin/env bash
# The parent VLAN of a fast switch: taken, used, and given back.
#
#      guest a ── fast ── lane (tag 110, 10.9.0.254) ── eth1 ── far (tag 110, 10.9.0.9)
#
# test: netns 1s 30%
# needs: vlan
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/vale.sh"
. "$here/try.sh"

refused() { # what, part of the text, arguments of karctl
    try "${@:3}"
    check "$1: exit" "$code" 3
    check_has "$1: text" "$err" "$2"
}
host_has() { ip -o -4 address show dev lane | grep -o '10.9.0.254/24' && ip route show default; }

vale_start
kard_start
does init --node n1
section "the parent of a vale" vlan || lab_end_skipped
ip netns add far && ip link add link eth1-far name eth0 netns far type vlan id 110 &&
    ip -n far address add 10.9.0.9/24 dev eth0 && ip -n far link set eth0 up || exit 1
does vlan create lane --parent eth1 --tag 110 --address 10.9.0.254/24 --gateway 10.9.0.9
until_is "the VLAN is the management interface" lane ask .spec.management node show n1
before=$(host_has)
refused "the only address" "which is required for management" vale create fast --vlan lane --yes
ip address add 192.0.2.1/24 dev eth2
refused "the management VLAN asks" "lane is the management interface of n1" vale create fast --vlan lane
does node set n1 --management eth2 --yes
ip link add link lane name vm0 type macvlan
refused "a VLAN that a VM uses" "interface vm0, which kar does not manage" vale create fast --vlan lane --yes
ip link delete vm0

does vale create fast --vlan lane --yes
does port create a --vale fast --type veth
guest a 1
check "the guest reaches the VLAN" "$(reaches a 10.9.0.9)" yes
check "the label" "$(ask '.[].live.n1.label' vale list)" "Fully Connected"
check_none "the host has no address there" ip -4 address show dev lane
refused "a switch on the parent" "lane is the parent of vale n1/fast" switch create lan --uplink lane --yes
does vlan create other --parent eth1 --tag 120
refused "a second parent asks" "second parent VLAN" vale create two --vlan other

ip link delete lane
check "a deleted parent is made and attached again" "$(reaches a 10.9.0.9)" yes

does vale set fast --unset vlan --yes
check "address and gateway are back" "$(host_has)" "$before"
check "the host is reached again" "$(reaches far 10.9.0.254)" yes
check "the guest is isolated" "$(reaches a 10.9.0.9 0)" no
check_has "the VLAN is not promiscuous" "$(ip -d link show dev lane)" "promiscuity 0"

does vale set fast --vlan other --yes
does vlan delete other --yes
check "without its parent" "$(ask '[.status.n1.state, .live.n1.label]' vale show fast)" '["degraded","Isolated"]'
does vale set fast --vlan lane --yes
vale_kill
does vale delete fast --yes
check "the VLAN comes back without the service, too" "$(reaches far 10.9.0.254)" yes
lab_end
