#!/usr/bin/env bash
# The host configurations with bonds in lab/examples become active, and packets of the host and its guests pass.
#
#      eth1 … eth4 ──── the namespace far: a top-of-rack switch and router, wired anew for each example
#
# test: netns 1s 15%
# test.vm: vm,vmasan 25s 100%
# needs: bond vlan vlan_filtering
here=$(dirname "$0")
. "$here/lib.sh"

section "the examples with bonds" bond vlan vlan_filtering || lab_end_skipped
lab_nics eth1 eth2 eth3 eth4
ip netns add far
for i in 1 2 3 4; do ip link set eth$i-far netns far mtu 9000; done
kard_start
karctl init --node n1 >/dev/null || exit 1

far() { ip -n far -batch - <<<"$1" || exit 1; }
answers() { "$@" -c 1 -W 1 >/dev/null 2>&1 && echo yes || echo no; }
reaches() { until_is "$example: $1" yes answers "${@:2}"; }
not_active() { karctl status -o json | gojq -c .not_active; }
begin() { # EXAMPLE
    example=$1
    karctl apply -f "$lab_source/lab/examples/$example.yaml" --label example --prune --yes --force --no-wait >"$LAB_DIR/out" 2>&1 ||
        check "$example is accepted" "$(<"$LAB_DIR/out")" success
    until_is "$example: every object is active" "[]" not_active
}
end() { # interfaces of far to remove
    local name
    karctl apply -f - --label example --prune --yes --force --timeout 5m >"$LAB_DIR/out" 2>&1 \
        <<<'{kind: switch, name: none, spec: {}}' || check "$example is removed" "$(<"$LAB_DIR/out")" success
    for name in "$@"; do ip -n far link delete "$name"; done
}
guest() { # NAME SWITCH ADDRESS [VLAN]: attached as a hypervisor does it
    ip netns add "$1"
    ip link add "$1" mtu 9000 master "$2" up type veth peer name eth0 mtu 9000 netns "$1"
    [ $# = 3 ] || bridge vlan add dev "$1" vid "$4" pvid untagged
    ip -n "$1" -batch - <<<"link set eth0 up"$'\n'"addr add $3 dev eth0"
}
jumbo=(-M "do" -s 8972)

# --- OpenStack -----------------------------------------------------------------------------------------
far 'link add po0 mtu 9000 up type bond mode 802.3ad lacp_rate fast miimon 100
link set eth3-far master po0
link set eth4-far master po0
link add link po0 name v10 up type vlan id 10
link add link po0 name v30 up type vlan id 30
link add link po0 name v40 up type vlan id 40
link add link po0 name v200 up type vlan id 200
addr add 172.29.236.1/22 dev v10
addr add 172.29.240.1/22 dev v30
addr add 198.51.100.1/22 dev v40
addr add 10.0.200.1/24 dev v200
addr add 203.0.113.1/32 dev lo
link set lo up'
begin openstack-host
reaches "jumbo frames on the management network" ping "${jumbo[@]}" 172.29.236.1
reaches "and on the tunnel network" ping "${jumbo[@]}" 172.29.240.1
reaches "a host beyond the gateway" ping 203.0.113.1
guest g1 br-vlan 10.9.9.9/32
ip -n g1 -batch - <<<'link add link eth0 name v200 up type vlan id 200
addr add 10.0.200.2/24 dev v200'
reaches "a guest in a provider VLAN" ip netns exec g1 ping 10.0.200.1
ip link delete g1
end po0

# --- a bond of bonds -----------------------------------------------------------------------------------
far 'link add sw up type bridge forward_delay 0
link add po0 mtu 9000 master sw up type bond mode 802.3ad miimon 100
link add po1 mtu 9000 master sw up type bond mode 802.3ad miimon 100
link set eth3-far master po0
link set eth4-far master po0
link set eth1-far master po1
link set eth2-far master po1
link add link sw name v300 up type vlan id 300
addr add 192.0.2.1/24 dev sw
addr add 10.0.30.1/24 dev v300'
begin bond-of-bonds
active=(cat /sys/class/net/bond2/bonding/active_slave)
until_is "$example: the fast bond is active" bond0 "${active[@]}"
reaches "jumbo frames to the gateway" ping "${jumbo[@]}" 192.0.2.1
guest g2 vmbr0 10.0.30.2/24 300
reaches "a guest in a VLAN" ip netns exec g2 ping 10.0.30.1
far $'link set eth3-far down\nlink set eth4-far down'
until_is "$example: the slow bond takes over" bond1 "${active[@]}"
reaches "the host over the slow bond" ping 203.0.113.1
reaches "the guest over the slow bond" ip netns exec g2 ping 10.0.30.1
far $'link set eth3-far up\nlink set eth4-far up'
until_is "$example: the fast bond returns" bond0 "${active[@]}"
reaches "the host over the fast bond" ping 203.0.113.1
ip link delete g2
end sw po0 po1

# --- KubeVirt ------------------------------------------------------------------------------------------
far 'link add sw up type bridge forward_delay 0
link set eth3-far master sw up
link set eth4-far master sw up
link set eth2-far up
link add link sw name v1044 up type vlan id 1044
link add link eth2-far name v150 up type vlan id 150
link add link eth2-far name v250 up type vlan id 250
addr add 10.10.44.1/24 dev v1044
addr add 10.0.150.1/24 dev v150
addr add 10.0.250.1/24 dev v250'
begin kubevirt-node
guest g3 br-ext2 10.10.44.2/24
guest g4 br-vms 10.0.150.2/24 150
guest g5 br-vms 10.0.250.2/24 250
reaches "a guest on the bond's VLAN, with jumbo frames" ip netns exec g3 ping "${jumbo[@]}" 10.10.44.1
reaches "a guest in a VLAN that the uplink admits" ip netns exec g4 ping 10.0.150.1
check "$example: none in another VLAN" "$(answers ip netns exec g5 ping 10.0.250.1)" no
lab_end
