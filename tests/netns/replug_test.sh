#!/usr/bin/env bash
# Ports of type existing under hypervisors that reuse names and replug running guests. `plug` has the
# steps of Proxmox VE. Each guest has its port's address 10.1.0.20, and the forged 10.1.0.99.
#
#     w (10.1.0.11) -- lan -- [fwpr100p0 -- fwbr100i0 --] veth100i0 -- guest
#     x (10.1.0.12) -- vmbr0, which kar does not manage
#
# test: netns 50s 30%
# needs: vlan_filtering bridge_conntrack ifb
# shellcheck disable=SC2317 # scenarios are called by name
here=$(dirname "$0")
. "$here/release.sh"
release_build 7df7290e
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"

mac=bc:24:11:00:00:01 other_mac=bc:24:11:00:00:02
host() { printf '%s\n' "$@" | ip -n n1 -batch - || exit 1; }
link() { ip -n n1 -j link show dev "$1" | gojq -r ".[0].$2"; }
vlans() { bridge -n n1 -j vlan show dev "$1" | gojq -r '[.[].vlans[].vlan] | join(" ")'; }
status() { node 1 status -o wide || [ $? = 1 ]; } # 1: not converged
reported() { until_none "status: $1" lacks "$1" status; }
uses() { until_is "port $1 uses $2" "$2 active" eval "node 1 port show $1 -o json | gojq -r '[.live.n1.ifname, .status.n1.state] | join(\" \")'"; }
restart() { node_kill 1 && "$@" && node_start 1 && node_ready 1; }

start() { # interface, MAC address, IP address; the namespace has the interface's name
    [ -e "/run/netns/$1" ] || ip netns add "$1"
    host "link add $1 up address fe:${2#*:} type veth peer name eth0 address $2 netns $1"
    printf '%s\n' "link set eth0 up" "address add "{"${3:-10.1.0.20}",10.1.0.99}"/24 dev eth0" | ip -n "$1" -batch -
}
plug() { # bridge, "firewall" or "", tag
    local port=veth100i0
    host "link set veth100i0 nomaster"
    ip -n n1 link delete fwln100i0 2>/dev/null && host "link delete fwbr100i0"
    [ -z "${2:-}" ] || port=fwpr100p0
    [ -z "${2:-}" ] || host "link add fwbr100i0 up type bridge" "link add fwln100i0 up type veth peer name $port" "link set $port up"
    host "link set $port master $1"
    [ -z "${3:-}" ] || { bridge -n n1 vlan del dev "$port" vid 1-4094 2>/dev/null; bridge -n n1 vlan add dev "$port" vid "$3" pvid untagged; }
    [ -z "${2:-}" ] || host "link set "{fwln,veth}"100i0 master fwbr100i0"
}
sends() { # guest, source: whether its packets get to w
    counter_start w "ip saddr $2"
    on "$1" ping -b -c 2 -i 0.1 -W 0.1 -I "$2" 10.1.0.255 >/dev/null 2>&1
    counted w
}
guarded() { check "$1" "$(reaches "$2" 10.1.0.11) $(sends "$2" 10.1.0.20) $(sends "$2" 10.1.0.99)" "yes some none"; }
without_kard() { # what, guest, command…
    kill -STOP "${node_pid[1]}"
    "${@:3}"
    check "$1: nothing passes before kard reacts" "$(sends "$2" 10.1.0.99)" none
    kill -CONT "${node_pid[1]}"
}
port() { must 1 port create "$1" --type existing --switch lan --guest-mac "$mac" --address 10.1.0.20 "${@:2}"; }

# Version 0.5 has attached the interface, and saved its former settings.
upgrade() {
    start veth100i0 "$mac"
    port veth100i0
    node_kill 2 && node_start 2 && node_ready 2
    restart true
    guarded "a port of 0.5 keeps its guard" veth100i0
    plug lan firewall
    uses veth100i0 fwpr100p0
    guarded "and follows its guest" veth100i0
    must 1 port delete veth100i0
    host "link delete "{veth,fwln,fwbr}100i0
}

scenario_firewall_box() {
    local name
    start veth100i0 "$mac"
    plug lan firewall
    check "without a port, forged packets pass" "$(reaches veth100i0 10.1.0.11) $(sends veth100i0 10.1.0.99)" "yes some"
    for name in fwpr100p0 veth100i0; do
        port "$name" --node all
        guarded "port $name guards the guest behind its firewall bridge" veth100i0
        without_kard unticked veth100i0 plug lan
        uses "$name" veth100i0
        guarded "the guard has followed" veth100i0
        must 1 port set "$name" --flood-pps 500
        without_kard ticked veth100i0 plug lan firewall
        uses "$name" fwpr100p0
        guarded "the guard has followed back" veth100i0
        must 1 port delete "$name"
        check "the interfaces stay" "$(link veth100i0 master) $(link fwpr100p0 master)" "fwbr100i0 lan"
    done
    host "link delete "{veth,fwln,fwbr}100i0
}

scenario_quiet_guest() {
    start veth100i0 "$mac"
    ip -n veth100i0 link set eth0 down
    plug lan firewall
    port veth100i0
    host "address add 10.9.0.1/24 dev fwbr100i0"
    on n1 ping -b -w 7 10.9.0.255 >/dev/null 2>&1
    check "frames of the firewall bridge are not taken for another guest's" \
        "$(node 1 port show veth100i0 -o json | gojq -r .status.n1.state)" active
    must 1 port delete veth100i0
    host "link delete "{veth,fwln,fwbr}100i0
}

scenario_reused_id() {
    start veth100i0 "$mac"
    port veth100i0 --node all
    guarded "a new port attaches its interface" veth100i0
    restart plug vmbr0
    reported "veth100i0 is attached to vmbr0 instead of lan"
    check_has "a guest without its filter is a fault" "$(status)" "not converged"
    check "a change of the bridge stays" "$(reaches veth100i0 10.1.0.12)" yes
    host "link delete veth100i0"
    start veth100i0 "$other_mac" 10.1.0.21
    reported "veth100i0 is not attached"
    plug vmbr0
    check "the next guest works on its own bridge" "$(reaches veth100i0 10.1.0.12)" yes
    plug lan
    until_none "in the same switch it is reported" lacks "belongs to another guest" eval 'sends veth100i0 10.1.0.21; status'
    check "and blocked" "$(sends veth100i0 10.1.0.21)" none
    plug lan firewall
    until_none "also behind a firewall bridge" lacks "fwpr100p0 on n1 belongs to another guest" eval 'sends veth100i0 10.1.0.21; status'
    plug lan
    must 1 port set veth100i0 --guest-mac "$other_mac" --address 10.1.0.21
    uses veth100i0 veth100i0
    must 1 switch create second --node all
    must 1 port set veth100i0 --switch second
    check "a command moves the guest" "$(link veth100i0 master)" second
    host "link set veth100i0 nomaster"
    until_is "a detached guest is reattached" second link veth100i0 master
    plug lan
    reported "veth100i0 is attached to lan instead of second"
    plug vmbr0
    must 1 port delete veth100i0
    check "deleting the port restores nothing" "$(link veth100i0 master)" vmbr0
    host "link delete veth100i0"
}

domain() { start "$1" "$2" "${4:-}" && host "link set $1 master $3"; } # interface, MAC address, bridge, IP address
scenario_libvirt() {
    domain vnet0 "$mac" lan
    port vnet0
    host "link delete vnet0" "tuntap add vnet0 mode tap" "link set vnet0 address fe:24:11:00:00:02 master lan"
    reported "vnet0 on n1 belongs to another guest"
    without_kard restarted vnet1 domain vnet1 "$mac" lan
    uses vnet0 vnet1
    guarded "the guard has followed the MAC address" vnet1
    host "link delete vnet0"
    domain vnet0 "$other_mac" lan 10.1.0.21
    check "the guest with the old name is not filtered" "$(reaches vnet0 10.1.0.11)" yes
    ip -n vnet0 link set eth0 address "$mac"
    check "it gains nothing by forging the address" "$(sends vnet0 10.1.0.21)" none
    domain vnet2 "$mac" lan
    reported "vnet1 and vnet2 on n1 have the same guest MAC address"
    check "nor does a clone" "$(sends vnet2 10.1.0.20)" none
    host "link delete vnet2"
    uses vnet0 vnet1
    domain vnet3 "$mac" vmbr0
    check "another network may use the address" "$(reaches vnet3 10.1.0.12)" yes
    must 1 port set vnet0 --flood-pps 500
    restart true
    uses vnet0 vnet1
    guarded "the port's guest is unaffected" vnet1
    must 1 port delete vnet0
    host "link delete vnet"{0,1,3}
}

scenario_unset_fields() {
    start veth100i0 "$mac"
    host "link set veth100i0 mtu 1400 master vmbr0 down" "link set vmbr0 mtu 1500"
    must 1 port create veth100i0 --type existing --switch vmbr0 --flood-pps 500
    check "the MTU and the state stay" "$(link veth100i0 mtu) $(link veth100i0 operstate)" "1400 DOWN"
    must 1 port delete veth100i0
    host "link delete veth100i0"
}

scenario_overlay() {
    host "address flush dev eth1" "link add vmbr1 up type bridge" "link set eth1 master vmbr1" "address add 198.51.100.1/24 dev vmbr1"
    ip -n n2 -batch - <<<$'link set eth1 down\nlink set eth1 name vmbr1 up'
    must 1 overlay create red --node all --underlay vmbr1 --learning gossip
    guest_make 2 far red 10.1.0.13/24
    start veth100i0 "$mac"
    plug red
    must 1 port create fwpr100p0 --node all --type existing --switch red --guest-mac "$mac" --address 10.1.0.20
    check "another node reaches the guest" "$(reaches veth100i0 10.1.0.13) $(reaches far 10.1.0.20)" "yes yes"
    until_is "and knows where it runs" n1 eval "node 2 port show fwpr100p0 -o json | gojq -r .guest_node"
    must 1 adopt switch vmbr1
    check "its underlay can be adopted" "$(reaches far 10.1.0.20)" yes
    plug red firewall
    uses fwpr100p0 fwpr100p0
    check "also after a replug" "$(reaches far 10.1.0.20)" yes
    must 1 port delete fwpr100p0
    host "link delete "{veth,fwln,fwbr}100i0
}

scenario_vlans() {
    section "the hypervisor's VLANs" vlan_filtering || return 0
    must 1 switch create tagged --uplink eth2 --vlan-filtering
    start veth100i0 "$mac"
    plug tagged "" 20
    must 1 port create veth100i0 --type existing --switch tagged --flood-pps 500
    check "the guest and the uplink keep the tag" "$(vlans veth100i0), $(vlans eth2)" "20, 1 20"
    plug tagged firewall 30
    until_is "the uplink follows a new tag" "1 30" vlans eth2
    must 1 port set veth100i0 --vlan 40
    check "a field overrides it" "$(vlans fwpr100p0)" 40
    plug tagged ""
    reported "veth100i0 is not in VLAN 40"
    bridge -n n1 -batch - <<<$'vlan add dev veth100i0 vid 2-20\nvlan add dev veth100i0 vid 1 pvid untagged'
    until_is "an untagged guest gets the port's VLAN" 40 vlans veth100i0
    plug tagged "" 50
    reported "veth100i0 is in VLAN 50 instead of 40"
    must 1 port set veth100i0 --unset vlan
    check "the hypervisor's later edit stays" "$(vlans veth100i0), $(vlans eth2)" "50, 1 50"
    must 1 port delete veth100i0
    host "link delete veth100i0"
}

scenario_renamed() {
    rename() { host "link set $1 down" "link set $1 name $2" "link set $2 up"; }
    start tap-old "$mac"
    port tap-old
    guarded "the guest is guarded" tap-old
    rename tap-old tap-new
    reported "tap-old has been renamed to tap-new"
    check "the port is blocked" "$(node 1 port show tap-old -o json | gojq -r .status.n1.state)" blocked
    check "because forged packets pass" "$(sends tap-old 10.1.0.99)" some
    restart true
    check "also after a restart" "$(node 1 port show tap-old -o json | gojq -r .status.n1.state)" blocked
    rename tap-new tap-old
    uses tap-old tap-old
    guarded "with its old name it is guarded again" tap-old
    restart rename tap-old tap-new
    reported "tap-old has been renamed to tap-new"
    check_has "a rename while kard is stopped is a fault too" "$(status)" "not converged"
    must 1 port rename tap-old tap-new
    uses tap-new tap-new
    guarded "and so it is with the port renamed" tap-old
    rename tap-new tap-old
    reported "tap-new has been renamed to tap-old"
    echo another-boot >"$LAB_DIR/boot_id"
    restart mount --bind "$LAB_DIR/boot_id" /proc/sys/kernel/random/boot_id
    reported "there is no interface tap-new on n1 yet" # an index means nothing after a reboot
    restart umount /proc/sys/kernel/random/boot_id
    host "link delete tap-old"
    reported "there is no interface tap-new on n1 yet"
    must 1 port delete tap-new
}

scenario_firewall_and_rate() {
    section "a firewall follows" bridge_conntrack && section "a rate limit follows" ifb || return 0
    local box
    must 1 firewall create closed
    start veth100i0 "$mac"
    plug lan firewall
    port fwpr100p0 --firewall closed --rate-mbit 10
    for box in veth100i0: fwpr100p0:firewall; do
        counter_start veth100i0 'icmp type echo-request'
        on w ping -q -i 0.02 -w 5 10.1.0.20 >/dev/null &
        plug lan "${box#*:}"
        wait $!
        uses fwpr100p0 "${box%:*}"
        check "the guest gets out" "$(reaches veth100i0 10.1.0.11)" yes
        on w ping -c 1 -W 1 10.1.0.20 >/dev/null
        check "nothing gets in" "$(counted veth100i0)" none
        check_has "the rate limit" "$(tc -n n1 qdisc show dev "${box%:*}")" "rate 10Mbit"
    done
    must 1 port delete fwpr100p0
    host "link delete "{veth,fwln,fwbr}100i0
}

nodes_make 2
nodes_wire eth1 198.51.100
nodes_wire eth2
KARD=$release_kard nodes_join
must 1 switch create lan --node all
guest_make 1 w lan 10.1.0.11/24
host "link add vmbr0 up type bridge"
domain x 02:00:00:00:00:12 vmbr0 10.1.0.12
upgrade
[[ $# != 0 || -z ${KAR_HOST_LACKS_ONLY:-} ]] || set -- vlans firewall_and_rate
[ $# != 0 ] || set -- firewall_box quiet_guest reused_id renamed libvirt unset_fields overlay vlans firewall_and_rate
for scenario; do "scenario_$scenario"; done
check_none "no agent's log has a fault" nodes_log_faults
nodes_stop
lab_end
