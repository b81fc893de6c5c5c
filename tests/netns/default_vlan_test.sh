#!/usr/bin/env bash
# The default VLAN that kard gives to another program's port never displaces the one that the program sets.
#
#      vf (switch with VLAN filtering) --- vnet1, vnet2: attached first and given a PVID later, as by a hypervisor
#
# test: netns 4s 10%
# test.vm: vm,vmasan 12s 100%
# needs: vlan_filtering
. "$(dirname "$0")/lib.sh"

section "a guest's VLAN, set while kard adds the default" vlan_filtering || lab_end_skipped
export KAR_POINT=$LAB_DIR/point
kard_start
karctl init --node n1 >/dev/null || exit 1
karctl switch create vf --vlan-filtering >/dev/null || exit 1

vlans() { bridge -j vlan show dev "$1" | gojq -c '[.[0].vlans[]? | [.vlan, .flags[]?]]'; }
stalls() { grep -c "^point $1 .*stalls" "$LAB_DIR/kard.log"; }

n=0
for point in kernel-run default-vlan; do # after the plan is made, and after the last check
    n=$((n + 1))
    echo "$point 1 2000" >"$KAR_POINT"
    ip link add vnet$n master vf up type veth peer name far$n
    until_is "kard stalls at $point" 1 stalls $point
    bridge vlan add dev vnet$n vid 300 pvid untagged
    ip link add plain$n master vf up type veth peer name plain$n-far
    until_is "$point: a later guest gets the default" '[[1,"PVID","Egress Untagged"]]' vlans plain$n
    check "$point: the first one stays in its VLAN" "$(vlans vnet$n)" '[[300,"PVID","Egress Untagged"]]'
done
lab_end
