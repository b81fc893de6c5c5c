#!/usr/bin/env bash
# The link-level fields of bonds, VLANs and switches, and their MAC addresses and MTUs, with packets.
#
#      eth1, eth2, eth3 ──── sw 192.0.2.1/24, a bridge in the namespace far; VLANs 10, 20 and 10.30 on it
#
# test: netns 5s 20%
# needs: bond vlan vlan_filtering
here=$(dirname "$0")
. "$here/lib.sh"

lab_nics eth1 eth2 eth3
ip netns add far
ip -n far -batch - <<<'link add sw address 02:00:00:00:46:ff type bridge forward_delay 0
addr add 192.0.2.1/24 dev sw
addr add 2001:db8::1/64 dev sw nodad
link set sw up'
for i in 1 2 3; do ip link set eth$i-far netns far && ip -n far link set eth$i-far mtu 9000 master sw up; done
kard_start
karctl init --node n1 >/dev/null || exit 1

sys() { (cd /sys/class/net && cut -d' ' -f1 "$@" | paste -sd' '); }
run() {
    local out
    out=$(karctl "$@" --yes --force 2>&1)
    check "karctl $* ($out)" $? 0
}
pings() { ping -c 1 -W 1 "$@" >/dev/null 2>&1 && echo yes || echo no; }
reaches() { until_is "$1" yes pings "${@:2}"; }
read -r mac1 mac2 mac3 < <(sys eth{1,2,3}/address)

# --- the MAC address of a switch ---------------------------------------------------------------------
run switch create vmbr0 --uplink eth1
generated=$(sys vmbr0/address)
check "a switch without the host does not use the NIC's MAC address" "$([ "$generated" != "$mac1" ] && echo ok)" ok
ip addr add 192.0.2.3/24 dev eth1
until_is "it does when the host's address arrives later" "$mac1" sys vmbr0/address
reaches "the gateway" 192.0.2.1
ip addr add 2001:db8::3/64 dev vmbr0 nodad
reaches "and over IPv6" 2001:db8::1
ip -n far -batch - <<<"neigh replace 192.0.2.3 dev sw lladdr $mac1 nud reachable
neigh replace 2001:db8::3 dev sw lladdr $mac1 nud reachable"
sleep 1.1 # Linux ignores an update within a second of the last one
run switch set vmbr0 --mac 02:00:00:00:46:01
known() { ip -n far -j neigh | gojq -r 'map(select(.dst | IN("192.0.2.3", "2001:db8::3")).lladdr) | join(" ")'; }
until_is "neighbours are told the new MAC address" "02:00:00:00:46:01 02:00:00:00:46:01" known
check "switch.mac" "$(sys vmbr0/address)" 02:00:00:00:46:01
run switch delete vmbr0
ip addr flush dev eth1
run switch create vmbr0 --uplink eth2 --address 192.0.2.3/24
check "a switch with an address of its own has the NIC's MAC address" "$(sys vmbr0/address)" "$mac2"
run switch delete vmbr0

section "bonds, stacked VLANs and uplink_vlans" bond vlan vlan_filtering || lab_end

# --- MTU, primary and delays -------------------------------------------------------------------------
ip -batch - <<<'link set eth1 mtu 9000
link set eth2 mtu 8000'
run bond create up0 --members eth1,eth2 --primary eth2 --updelay 400 --downdelay 200 --address 192.0.2.3/24
check "the smallest MTU of the members, the first one's MAC address" "$(sys up0/{mtu,address})" "8000 $mac1"
check "delays and primary" "$(sys up0/bonding/{updelay,downdelay,primary})" "400 200 eth2"
until_is "the primary is active" eth2 sys up0/bonding/active_slave
reaches "jumbo frames" -M "do" -s 7900 192.0.2.1
run bond set up0 --miimon 200 --primary eth1
check "delays do not scale with miimon" "$(sys up0/bonding/{miimon,updelay,downdelay,primary})" "200 400 200 eth1"

# --- ARP monitoring: a failure behind the next switch port, which the link does not show ---------------
run bond set up0 --unset miimon --unset updelay --unset downdelay --arp-interval 500 --arp-ip-target 192.0.2.1,192.0.2.9 \
    --arp-validate active
check "the ARP monitor" "$(sys up0/bonding/{miimon,arp_interval,arp_validate}) $(</sys/class/net/up0/bonding/arp_ip_target)" \
    "0 500 active 192.0.2.1 192.0.2.9"
ip -n far link set eth1-far nomaster arp off
until_is "it fails over" eth2 sys up0/bonding/active_slave
reaches "over the backup" 192.0.2.1
ip -n far link set eth1-far master sw arp on
run bond set up0 --unset arp_interval --unset arp_ip_target --unset arp_validate --unset primary
check "back to the MII monitor" \
    "$(sys up0/bonding/{miimon,updelay,arp_interval})|$(cat /sys/class/net/up0/bonding/{arp_ip_target,primary})" "100 0 0|"

# --- a released member ---------------------------------------------------------------------------------
reaches "the gateway knows the bond" 192.0.2.1
run bond set up0 --members eth2
check "a released member has its MAC address and MTU to itself" "$(sys eth1/{address,mtu} up0/address)" "$mac1 9000 $mac2"
run bond set up0 --mac 02:00:00:00:46:02
run bond set up0 --members eth3
check "bond.mac survives a change of all members" "$(sys up0/address eth2/address)" "02:00:00:00:46:02 $mac2"
reaches "with that address" 192.0.2.1
run bond delete up0

# --- a bond of bonds -----------------------------------------------------------------------------------
ip addr add 192.0.2.3/24 dev eth2
run bond create fast --members eth1
run bond create slow --members eth2
run bond create both --members fast,slow --primary fast
check "the host's MAC address and the smallest MTU reach all levels" "$(sys {both,fast,eth1}/{address,mtu})" \
    "$mac2 8000 $mac2 8000 $mac2 8000"
reaches "the host's address follows to the outer bond" -I both 192.0.2.1
run bond rename fast quick
check "members and primary follow a rename" "$(karctl bond show both -o json | gojq -c '.spec | [.members, .primary]')" \
    '[["quick","slow"],"quick"]'
run bond delete both
check "the inner bonds are on their own again" "$(sys {quick,slow}/{address,mtu})" "$mac1 9000 $mac2 8000"
reaches "with the host's address" -I slow 192.0.2.1
run bond delete quick
run bond delete slow
ip addr flush dev eth2

# --- an adopted bond that is recreated -----------------------------------------------------------------
ip -batch - <<<'link add theirs address 02:00:00:00:46:03 type bond mode active-backup miimon 50 updelay 100 resend_igmp 7 primary_reselect failure num_grat_arp 3
link set eth1 down
link set eth1 master theirs
link set theirs up'
run adopt bond theirs
run bond set theirs --mode balance-tlb --unset updelay
check "it keeps the settings that kar has no field for" \
    "$(sys theirs/address theirs/bonding/{mode,updelay,resend_igmp,primary_reselect,num_grat_arp})" \
    "02:00:00:00:46:03 balance-tlb 100 7 failure 3"
run release bond theirs
ip link delete theirs

# --- a VLAN on a VLAN, and the VLANs of an uplink --------------------------------------------------------
ip -n far -batch - <<<'link add link sw name v10 up type vlan id 10
link add link sw name v20 up type vlan id 20
link add link v10 name v10.30 up type vlan id 30
addr add 10.0.10.1/24 dev v10
addr add 10.0.20.1/24 dev v20
addr add 10.0.30.1/24 dev v10.30'
run apply -f - <<<'{kind: vlan, name: inner, spec: {parent: outer, tag: 30, address: 10.0.30.2/24}}
---
{kind: vlan, name: outer, spec: {parent: eth3, tag: 10}}'
reaches "with two tags" 10.0.30.1
run vlan delete inner
run vlan delete outer
run apply -f - <<<'{kind: switch, name: lan, spec: {uplink: eth3, vlan_filtering: true, uplink_vlans: [10, 100-102]}}
---
{kind: vlan, name: h10, spec: {parent: lan, tag: 10, address: 10.0.10.2/24}}
---
{kind: vlan, name: h20, spec: {parent: lan, tag: 20, address: 10.0.20.2/24}}'
vids() { bridge -j vlan show dev "$1" | gojq -r '[.[].vlans[].vlan] | join(" ")'; }
check "switch.uplink_vlans" "$(vids eth3)" "1 10 100 101 102"
reaches "an admitted VLAN" 10.0.10.1
check "another VLAN stays inside the switch" "$(pings 10.0.20.1)" no
run switch set lan --unset uplink_vlans
reaches "without the field, every VLAN in use" 10.0.20.1
ip -batch - <<<'link add br9 up type bridge vlan_filtering 1
link set eth2 master br9'
bridge -batch - <<<'vlan add dev eth2 vid 5 pvid untagged
vlan add dev eth2 vid 6-8'
run apply -f - <<<'{kind: switch, name: br9, spec: {adopt: true, uplink: eth2, vlan_filtering: true, uplink_vlans: [7, 9]}}'
check "an adopted bridge keeps its untagged VLANs" "$(vids eth2)" "1 5 7 9"
check "eth3 has its MAC address" "$(sys eth3/address)" "$mac3"
until_is "nothing is left to do" settled eval 'kard_settled && echo settled || echo "$standing"'
lab_end
