#!/usr/bin/env bash
# The NIC that has the host's address becomes a member of a bond, and is given back. Who speaks to the host
# meanwhile does not notice, as with the uplink of a switch (uplink_test.sh); nor when kard is killed in
# the middle, or when the address is leased.
#
#      host: eth1 192.0.2.3/24, default via .1 ──┐
#            eth2 ───────────────────────────────┴── sw 192.0.2.1/24, a bridge in the namespace far
#
# test: netns 5s 15%
# needs: bond
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/reachable.sh"
rounds=${KAR_BOND_ROUNDS:-3}
RANDOM=${KAR_SEED:=1}
echo "seed $KAR_SEED, $rounds rounds"

lab_nics eth1 eth2
ip netns add far
ip -n far link set lo up
ip -n far link add sw type bridge forward_delay 0
for i in 1 2; do ip link set eth$i-far netns far && ip -n far link set eth$i-far master sw up; done
ip -n far link set sw up
ip -n far addr add 192.0.2.1/24 dev sw
if ! section "the host's address on a bond" bond; then
    ip addr add 192.0.2.3/24 dev eth1
    kard_start
    karctl init --node n1 >/dev/null || exit 1
    for _ in $(seq 1 30); do ping -c 1 -W 1 192.0.2.1 >/dev/null && break; done # the cable may take its time
    unnoticed "refused" eval '! karctl bond create up0 --members eth1,eth2'
    check "the address stays where it is" "$(where 192.0.2.3)" eth1
    lab_end_skipped
fi
ip addr add 192.0.2.3/24 dev eth1
ip addr add fd00:2::3/64 dev eth1 nodad
ip route add default via 192.0.2.1
ip route add 198.51.100.0/24 via 192.0.2.1 src 192.0.2.3 metric 50
mac=$(cat /sys/class/net/eth1/address)

kernel_snapshot >"$LAB_DIR/before"
kard_start
karctl init --node n1 >/dev/null || exit 1

# --- a static address ----------------------------------------------------------------------------
session_begin 192.0.2.3
unnoticed "bond create up0" karctl bond create up0 --members eth2,eth1
check "the address is on the bond" "$(where 192.0.2.3)" up0
check "the IPv6 address is on the bond" "$(where fd00:2::3)" up0
check "the default route" "$(route_to default)" "up0 0"
check "another route keeps metric and source" "$(route_to 198.51.100.0/24)" "up0 50 192.0.2.3"
check "neighbours know its hardware address" "$(cat /sys/class/net/up0/address)" "$mac"
check "nothing differs" "$(karctl drift -o json | gojq -c .standing)" "[]"
unnoticed "a switch on the bond" karctl switch create vmbr0 --uplink up0
check "the address is on the switch" "$(where 192.0.2.3) $(route_to default)" "vmbr0 vmbr0 0"
unnoticed "switch delete vmbr0" karctl switch delete vmbr0
check "the address is on the bond again" "$(where 192.0.2.3) $(route_to default)" "up0 up0 0"
ip link delete up0
wait_until eval '[ "$(where 192.0.2.3)" = up0 ] && kard_settled'
check "deleted by hand, the bond comes back with the address" "$(where 192.0.2.3) $(route_to default)" "up0 up0 0"
unnoticed "bond delete up0" karctl bond delete up0
session_lives "a static address"
kernel_snapshot >"$LAB_DIR/after"
check_none "all is as before" diff "$LAB_DIR/before" "$LAB_DIR/after"

# --- killed in the middle ------------------------------------------------------------------------
session_begin 192.0.2.3
there=0
for ((round = 1; round <= rounds; round++)); do
    [ $there = 0 ] && verb="create up0 --members eth1,eth2" || verb="delete up0"
    # shellcheck disable=SC2086
    killed_during $round karctl bond $verb --force # else the restart rolls it back
    there=$(karctl bond list -o name | grep -c up0)
    [ "$there" = 1 ] && want=up0 || want=eth1
    check "round $round: address and default route are where they belong" \
        "$(where 192.0.2.3) $(route_to default)" "$want $want 0"
done
[ "$there" = 0 ] || karctl bond delete up0 >/dev/null
session_lives "killed $rounds times"

# --- its NIC leaves the bond ---------------------------------------------------------------------
karctl bond create up0 --members eth1,eth2 >/dev/null
karctl bond set up0 --members eth2 >/dev/null
check "the address stays on the bond" "$(where 192.0.2.3) $(route_to default)" "up0 up0 0"
for _ in $(seq 1 30); do ping -c 1 -W 1 192.0.2.1 >/dev/null && break; done
check "which reaches the gateway by the other member" "$(ping -c 1 -W 5 192.0.2.1 >/dev/null && echo yes)" yes
karctl bond delete up0 >/dev/null
check "and returns the address to that one" "$(where 192.0.2.3) $(route_to default)" "eth2 eth2 0"
ip addr flush dev eth2 scope global

# --- an address by DHCP --------------------------------------------------------------------------
ip addr flush dev eth1
lease_of_the_host sw
check "a lease on the NIC" "$(where 192.0.2.50)" eth1
session_begin 192.0.2.50
karctl bond create up0 --members eth1,eth2 >/dev/null
check "the lease is on the bond" "$(where 192.0.2.50)" up0
sleep 15 # longer than it was granted for
check "where it is renewed" "$(where 192.0.2.50)" up0
check_has "by a client of kar's" "$(cat "$LAB_DIR/leases" "$LAB_DIR/kard.log")" "up0 obtained the DHCP lease 192.0.2.50/24"
karctl bond delete up0 >/dev/null
check "and gives it back" "$(where 192.0.2.50)" eth1
session_lives "a lease"
lab_end
