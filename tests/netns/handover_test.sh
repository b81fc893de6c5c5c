#!/usr/bin/env bash
# kard is killed before each datagram that it sends to the kernel while the host's NIC joins or leaves a
# switch or bond. Whatever it has done by then, the host answers its neighbour and a routed client, in both
# IP families. Its neighbour cache is emptied first: an old entry would hide a route over a bridge port.
#
#      host: eth1 192.0.2.3, fd00:2::3 ──┐
#            eth2 ───────────────────────┴── sw 192.0.2.1, fd00:2::1 in the namespace far,
#                                            the router to 203.0.113.1 and fd00:9::1
#
# test: netns 10s 40%
# needs: bond vlan_filtering
here=$(dirname "$0")
. "$here/lib.sh"

lab_nics eth1 eth2
ip netns add far
ip -n far link set lo up
ip -n far link add sw type bridge forward_delay 0 mcast_snooping 0
for i in 1 2; do ip link set eth$i-far netns far && ip -n far link set eth$i-far master sw up; done
ip -n far link set sw up
ip -n far addr add 192.0.2.1/24 dev sw
ip -n far addr add fd00:2::1/64 dev sw nodad
ip -n far addr add 203.0.113.1/32 dev lo
ip -n far addr add fd00:9::1/128 dev lo
echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore # eth2 must not answer for eth1
ip addr add 192.0.2.3/24 dev eth1
ip addr add fd00:2::3/64 dev eth1 nodad
ip route add default via 192.0.2.1
ip route add default via fd00:2::1
# 20 rows, the documented limit, make a plan longer than the reconciler's first slice.
printf 'route add 10.%s.0.0/16 via 192.0.2.1\n' {1..16} | ip -batch -
# The kernel deletes this route if the host is without its address for a moment.
lab_nics eth3
ip route add 10.99.0.0/16 dev eth3 src 192.0.2.3

export KAR_POINT=$LAB_DIR/point
kard_start
karctl init --node n1 >/dev/null || exit 1

unanswered() { # prints the clients that get no answer
    local pair
    ip neigh flush all
    for pair in "192.0.2.1 192.0.2.3" "203.0.113.1 192.0.2.3" "fd00:2::1 fd00:2::3" "fd00:9::1 fd00:2::3"; do
        quietly ip netns exec far ping -c 1 -W 3 -I "${pair% *}" "${pair#* }" || echo "${pair% *}"
    done
}

completes() { # arguments of karctl…
    quietly karctl "$@" --yes --force
    check "$*: done" $? 0
}

killed_before() { # datagram, arguments of karctl…; false if the change has fewer datagrams
    local code=0
    until_none "${*:2}: kard is idle before" kard_settled
    echo "kernel-datagram $1" >"$KAR_POINT"
    quietly karctl "${@:2}" --yes --force || code=$?
    : >"$KAR_POINT"
    [ $code = 4 ] || check "${*:2}: done" $code 0
    # The exit status tells of a kill that came after the reply, too. A new process counts afresh.
    if kard_stop 2>/dev/null; then
        until_none "${*:2}: the host answers after the whole change" unanswered
        kard_start
        return 1
    fi
    check "${*:2}: kard died at the point" "$(grep -v '^[0-9]' "$LAB_DIR/kard.log" | tail -n 1)" \
        "point kernel-datagram $1: dies here"
    echo "restarted" >>"$LAB_DIR/kard.log"
    until_none "${*:2}: the host answers after a kill before datagram $1" unanswered
    kard_start
    until_none "${*:2}: no drift is left after a kill before datagram $1" kard_settled
    until_none "${*:2}: the host answers after the restart" unanswered
}

each_datagram() { # a change, the change that reverses it
    local n change kills=0
    local -A finished=()
    # shellcheck disable=SC2086
    for ((n = 1; ${#finished[@]} < 2 && n <= 40; n++)); do
        for change; do
            if [ -n "${finished[$change]:-}" ]; then
                completes $change
            elif killed_before $n $change; then
                kills=$((kills + 1))
            else
                finished[$change]=1
            fi
        done
    done
    check "$1: kard was killed, and the last datagram was reached" "$((kills > 1)) ${#finished[@]}" "1 2"
    check_has "$2: the host was never without its address" "$(ip route show dev eth3)" 10.99.0.0/16
    check "$2: the routes are on $home" "$({ ip -4 -j route show default && ip -6 -j route show default; } |
        gojq -rs 'map(.[].dev) | join(" ")')" "$home $home"
}

# The kernel may reset this value when the carrier arrives late, so the caller repeats the move.
moved_ipv6_mtu() {
    quietly karctl switch create vmbr0 --uplink eth1 --yes --force && cat /proc/sys/net/ipv6/conf/vmbr0/mtu
    quietly karctl switch delete vmbr0 --yes --force
}

home=eth1
if [ -z "${KAR_HOST_LACKS_ONLY:-}" ]; then
    each_datagram "switch create vmbr0 --uplink eth1" "switch delete vmbr0"
    completes switch create vmbr0
    each_datagram "switch set vmbr0 --uplink eth1" "switch set vmbr0 --unset uplink"
    completes switch set vmbr0 --uplink eth2
    each_datagram "switch set vmbr0 --uplink eth1" "switch set vmbr0 --uplink eth2"
    completes switch delete vmbr0
    ip link set eth1 mtu 9000 && echo 8000 >/proc/sys/net/ipv6/conf/eth1/mtu
    until_is "the IPv6 MTU is copied after the switch has got its MTU" 8000 moved_ipv6_mtu
    ip link set eth1 mtu 1500
fi
if section "a switch that filters VLANs" vlan_filtering; then
    each_datagram "switch create vmbr0 --uplink eth1 --vlan-filtering" "switch delete vmbr0"
fi
if section "a bond, and a switch on it" bond; then
    each_datagram "bond create up0 --members eth1,eth2" "bond delete up0"
    completes bond create up0 --members eth1,eth2
    home=up0
    each_datagram "switch create vmbr0 --uplink up0" "switch delete vmbr0"
fi
check_none "no sanitizer reported a fault" found Sanitizer "$LAB_DIR/kard.log"
lab_end
