#!/usr/bin/env bash
# The native VLAN of a switch's uplinks, on a switch that kar created and on an adopted bridge.
#
#   far: 192.0.2.1 untagged, 10.0.1.1 in VLAN 1, 10.0.20.1 in VLAN 20 --- eth1 -- lan -- guest
#
# test: netns 4s 10%
# test.vm: vm 70s 100%
# needs: vlan vlan_filtering
. "$(dirname "$0")/lib.sh"

section "native VLANs" vlan vlan_filtering || lab_end_skipped
echo 1 >/proc/sys/net/ipv6/conf/default/disable_ipv6
lab_nics eth1 eth2
ip netns add far && ip netns add guest && ip link set eth1-far netns far || exit 1
ip -n far -batch - <<<'link set eth1-far up
addr add 192.0.2.1/24 dev eth1-far
link add v1 link eth1-far up type vlan id 1
addr add 10.0.1.1/24 dev v1
link add v20 link eth1-far up type vlan id 20
addr add 10.0.20.1/24 dev v20' || exit 1
ip netns exec far sh -c 'echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore' # each address only in its VLAN

run() { out=$(karctl "$@" 2>&1 </dev/null); }
works() { run "$@" || { echo "karctl $*: $out" && exit 1; }; }
vlans() { bridge vlan show dev "$1" | sed '1d; s/^[a-z][^ ]*//; s/PVID Egress Untagged/native/' | xargs; }
reaches() { ip netns exec guest ping -c 1 -W "${2:-10}" "$1" >/dev/null 2>&1 && echo yes || echo no; }
host_reaches() { ping -c 1 -W 2 "$1" >/dev/null 2>&1 && echo yes || echo no; }
state() { karctl switch show "$1" -o json | gojq -r '.status.n1 | [.state, .reason.what // empty] | join(": ")'; }

kard_start
works init --node n1

# --- a switch of kar's -------------------------------------------------------------------------------
works switch create lan --uplink eth1,eth2 --vlan-filtering --native-vlan 20 --yes
works port create vm --switch lan --type veth --vlan 20
ip link set vm-gst netns guest
ip -n guest -batch - <<<'link set vm-gst up
addr add 192.0.2.50/24 dev vm-gst
addr add 10.0.1.50/24 dev vm-gst
addr add 10.0.20.50/24 dev vm-gst'
check "both uplinks have it" "$(vlans eth1), $(vlans eth2)" "1 20 native, 1 20 native"
check "a guest in the native VLAN is untagged on the wire" "$(reaches 192.0.2.1)" yes
bridge vlan add dev eth1 vid 30 pvid untagged
until_is "an external change is repaired" "1 20 native" vlans eth1

works switch set lan --uplink eth1 --native-vlan 0 --yes
check "without one, the guest's VLAN is tagged" "$(vlans eth1) $(reaches 10.0.20.1)" "1 20 yes"
works port set vm --unset vlan --yes
check "and so is VLAN 1" "$(reaches 10.0.1.1) $(reaches 192.0.2.1 1)" "yes no"
works switch set lan --unset native-vlan --yes
check "VLAN 1 is the default" "$(vlans eth1) $(reaches 192.0.2.1)" "1 native yes"

# --- the host is on the switch -----------------------------------------------------------------------
works switch set lan --address 192.0.2.9/24 --gateway 192.0.2.1 --yes
until_is "the host reaches its gateway" yes host_reaches 192.0.2.1
run switch set lan --native-vlan 20
check "a change that moves the host needs consent" $? 3
check_has "and says so" "$out" "the addresses of lan leave the untagged network"
run switch set lan --native-vlan 20 --yes --timeout 2m
until_is "if it cuts the host off, it is rolled back" "1 native" vlans eth1
check_has "by the connectivity check" "$(<"$LAB_DIR/kard.log")" "rolling back"
until_is "and the host is back" yes host_reaches 192.0.2.1
works port delete vm --yes
works switch delete lan --yes --force

# --- an adopted bridge, as bridge-pvid 5 and bridge-vids 20 make it ----------------------------------
reload() {
    bridge -batch - <<<'vlan add dev eth1 vid 5 pvid untagged
vlan add dev eth1 vid 20'
    bridge vlan del dev eth1 vid "$1"
}
ip link add vmbr0 up type bridge vlan_filtering 1 && ip link set eth1 master vmbr0 && reload 1
ip link add vmbr1 up type bridge vlan_filtering 1 && ip link set eth2 master vmbr1
bridge vlan add dev eth2 vid 30 && bridge vlan del dev eth2 vid 1
karctl import >"$LAB_DIR/host.yaml" 2>"$LAB_DIR/omitted"
check_none "import leaves out no VLAN" found VLAN "$LAB_DIR/omitted"
check "it reads a native VLAN, and none" "$(grep native_vlan "$LAB_DIR/host.yaml" | xargs)" "native_vlan: 5 native_vlan: 0"
works apply -f "$LAB_DIR/host.yaml"
check "adoption changes nothing" "$(vlans eth1), $(vlans eth2), $(state vmbr0)" "5 native 20, 30, active"

works switch set vmbr0 --native-vlan 7 --yes
check "an edit replaces it" "$(vlans eth1)" "7 native 20"
until_is "and is complete" active state vmbr0
reload 7
until_is "also after a reload" "7 native 20" vlans eth1
works switch set vmbr0 --unset native-vlan --yes
until_is "unset, it is the manager's again" "5 native 20" vlans eth1
works apply --yes -f <(karctl import 2>/dev/null)
bridge vlan add dev eth1 vid 6 pvid untagged && bridge vlan del dev eth1 vid 5
until_is "the manager's change is reported" "degraded: vmbr0 differs on n1: native_vlan is 6 on the host and 5 in kar" state vmbr0
check "and kept" "$(vlans eth1)" "6 native 20"
works drift resolve --take host --yes
until_is "until the object follows" active state vmbr0

kard_stop
ip link del vmbr0 && ip link del vmbr1 # a boot without the manager
kard_start
until_is "kar recreates the bridge with its VLANs" "6 native 20" vlans eth1
until_is "and the other without a native VLAN" 30 vlans eth2
lab_end
