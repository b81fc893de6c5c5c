#!/usr/bin/env bash
# The first thing done on a new host: the NIC that has its address and default route becomes the uplink
# of a switch, and is let go again. Who speaks to the host meanwhile does not notice: a TCP connection
# lives, and the host answers as soon as each change is done. The same with a DHCP client of the
# host's, and when kard is killed in the middle.
#
#      host: eth1 192.0.2.3/24, default via .1 ---- eth1-far 192.0.2.1/24 in the namespace far
#             └── vmbr0, and host20 in its VLAN 20         └── far20 (VLAN 20)
#
# test: netns 30s 20% KAR_UPLINK_ROUNDS=6
# test.all: netnslong 45s 25%
# needs: vlan vlan_filtering
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/reachable.sh"
rounds=${KAR_UPLINK_ROUNDS:-20}
RANDOM=${KAR_SEED:=1}
echo "seed $KAR_SEED, $rounds rounds"

lab_nics eth1
ip netns add far
ip link set eth1-far netns far
ip -n far link set lo up
ip -n far addr add 192.0.2.1/24 dev eth1-far
ip -n far link set eth1-far up
ip addr add 192.0.2.3/24 dev eth1
ip addr add fd00:2::3/64 dev eth1 nodad
ip route add default via 192.0.2.1
ip route add 198.51.100.0/24 via 192.0.2.1 src 192.0.2.3 metric 50

kernel_snapshot >"$LAB_DIR/before"
kard_start
karctl init --node n1 >/dev/null || exit 1

# --- a static address ----------------------------------------------------------------------------
session_begin 192.0.2.3
out=$(karctl switch create vmbr0 --uplink eth1 --dry-run 2>&1)
check_has "the plan shows where the address goes" "$out" "Move address 192.0.2.3/24 from eth1 to vmbr0"
check_has "and the route" "$out" "Move the default route via 192.0.2.1 from eth1 to vmbr0"
unnoticed "switch create vmbr0" karctl switch create vmbr0 --uplink eth1
check "the address is on the switch" "$(where 192.0.2.3)" vmbr0
check "the IPv6 address is on the switch" "$(where fd00:2::3)" vmbr0
check "the default route" "$(route_to default)" "vmbr0 0"
check "another route keeps metric and source" "$(route_to 198.51.100.0/24)" "vmbr0 50 192.0.2.3"
check "nothing differs" "$(karctl drift -o json | gojq -c .standing)" "[]"
if section "the host in a VLAN of its switch" vlan; then
    ip -n far link add link eth1-far name far20 type vlan id 20
    ip -n far addr add 10.20.0.1/24 dev far20
    ip -n far link set far20 up
    unnoticed "vlan create host20" karctl vlan create host20 --parent vmbr0 --tag 20 --address 10.20.0.3/24
    check "the host answers in VLAN 20 of its switch" "$(ping -c 3 -i 0.2 -W 5 10.20.0.1 >/dev/null; echo $?)" 0
    if section "the host on a switch that filters VLANs" vlan_filtering; then
        karctl switch set vmbr0 --vlan-filtering --yes >/dev/null
        check "also when the switch filters VLANs" "$(ping -c 3 -i 0.2 -W 5 10.20.0.1 >/dev/null; echo $?)" 0
        karctl switch set vmbr0 --no-vlan-filtering --yes >/dev/null
    fi
    unnoticed "vlan delete host20" karctl vlan delete host20
fi
if [ -n "${KAR_HOST_LACKS_ONLY:-}" ]; then
    unnoticed "switch delete vmbr0" karctl switch delete vmbr0
    session_lives "a static address"
    lab_end
fi
ip link delete vmbr0
wait_until eval '[ "$(where 192.0.2.3)" = vmbr0 ] && kard_settled'
check "deleted by hand, the switch comes back with the address" "$(where 192.0.2.3)" vmbr0
check "and with the default route" "$(route_to default)" "vmbr0 0"
unnoticed "switch delete vmbr0" karctl switch delete vmbr0
session_lives "a static address"
kernel_snapshot >"$LAB_DIR/after"
check_none "all is as before" diff "$LAB_DIR/before" "$LAB_DIR/after"

# --- an interface that has settings of kar's already ---------------------------------------------
karctl nic set eth1 --mtu 1500 --yes >/dev/null
karctl switch create vmbr0 --uplink eth1 >/dev/null
check "the address has moved" "$(where 192.0.2.3)" vmbr0
check_none "which is nobody's doing by hand" eval "karctl drift | found 'external change: add'"
karctl switch delete vmbr0 >/dev/null
karctl nic delete eth1 --yes >/dev/null

# --- others' addresses on the switch -------------------------------------------------------------
karctl switch create lan --address 10.50.0.1/24 >/dev/null
ip addr add 10.50.0.100/24 dev lan
karctl switch set lan --address 10.50.0.2/24 --yes >/dev/null
check "an address that keepalived or a CNI plugin gave stays when ours changes" "$(where 10.50.0.100)" lan
karctl switch delete lan --yes >/dev/null

# --- killed in the middle ------------------------------------------------------------------------
session_begin 192.0.2.3
there=0
for ((round = 1; round <= rounds; round++)); do
    [ $there = 0 ] && verb="create vmbr0 --uplink eth1" || verb="delete vmbr0"
    # shellcheck disable=SC2086
    killed_during $round karctl switch $verb --force # else the restart rolls it back
    there=$(karctl switch list -o name | grep -c vmbr0)
    [ "$there" = 1 ] && want=vmbr0 || want=eth1
    check "round $round: the address is where it belongs" "$(where 192.0.2.3)" $want
    check "round $round: the default route, too" "$(route_to default)" "$want 0"
done
[ "$there" = 0 ] || karctl switch delete vmbr0 >/dev/null
session_lives "killed $rounds times"

# --- an address by DHCP --------------------------------------------------------------------------
# On a port of a bridge the host's own client hears no server.
ip addr flush dev eth1
lease_of_the_host eth1-far
check "a lease on the NIC" "$(where 192.0.2.50)" eth1
session_begin 192.0.2.50
karctl switch create vmbr0 --uplink eth1 >/dev/null
check "the lease is on the switch" "$(where 192.0.2.50)" vmbr0
sleep 15 # longer than it was granted for: the host's own client hears no server now
check "where it is renewed" "$(where 192.0.2.50)" vmbr0
check_none "and is never without it" found 'vmbr0 has lost its DHCP lease' "$LAB_DIR/kard.log"
check_has "by a client of kar's" "$(cat "$LAB_DIR/leases" "$LAB_DIR/kard.log")" "vmbr0 obtained the DHCP lease 192.0.2.50/24"
karctl switch delete vmbr0 >/dev/null
check "and gives it back" "$(where 192.0.2.50)" eth1
session_lives "a lease"
lab_end
