#!/usr/bin/env bash
# Imported addresses and routes follow their NIC into a switch, and return with their attributes.
#
# test: netns 8s 15%
here=$(dirname "$0")
. "$here/lib.sh"

lab_nics eth1
ip netns add far && ip link set eth1-far netns far || exit 1
ip -n far -batch - <<<'link set eth1-far up
link set lo up
addr add 192.0.2.1/24 dev eth1-far
addr add 2001:db8::1/64 dev eth1-far nodad
addr add 10.20.0.1 dev lo
addr add 2001:db8:1::1 dev lo' || exit 1
ip -batch - <<<'addr add 192.0.2.3/24 dev eth1
addr add 2001:db8::3/64 dev eth1 nodad
addr add 2001:db8::4/64 dev eth1 nodad preferred_lft 0
route add default via 192.0.2.1
route add default via 2001:db8::1 mtu 1400
route add 10.20.0.0/16 via 192.0.2.1 metric 50
route add 2001:db8:1::/48 via 2001:db8::1' || exit 1

rows_on() { # interface
    ip -j addr show dev "$1" | gojq -c '.[].addr_info[] | select(.scope == "global") | del(.label)' | sort
    { ip -4 route show dev "$1" proto boot && ip -6 route show dev "$1" proto boot; } | sed 's/linkdown //' | sort
}
differences_on() { diff "$LAB_DIR/before" <(rows_on "$1"); }
inactive_routes() { karctl route list | awk 'NR > 1 && $NF != "active"; END { if (NR != 3) print NR " lines" }'; }

expect_on() { # step, interface
    until_none "$1: $2 has the addresses and routes" differences_on "$2"
    until_none "$1: the routes are active" inactive_routes
    until_none "$1: no drift is left" kard_settled
    for target in 10.20.0.1 2001:db8:1::1; do
        ping -c 1 -w 10 $target >/dev/null
        check "$1: $target answers" $? 0
    done
}

rows_on eth1 >"$LAB_DIR/before"
check "three addresses and four routes are compared" "$(wc -l <"$LAB_DIR/before")" 7
kard_start
karctl init --node n1 >/dev/null || exit 1
karctl import 2>/dev/null | karctl apply -f - --yes >/dev/null || exit 1

karctl switch create lan --uplink eth1 --yes >/dev/null || exit 1
expect_on "in the switch" lan
check_none "nothing stays on the port" rows_on eth1
kard_stop
kard_start
expect_on "after a restart" lan
karctl switch delete lan --yes >/dev/null || exit 1
expect_on "without the switch" eth1
lab_end
