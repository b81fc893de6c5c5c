#!/usr/bin/env bash
# What router advertisements gave stays theirs, a renamed switch keeps the host's configuration, and
# what cannot follow an interface is named before the change. The rest: carry_test.sh.
#
# test: netnslong 25s 20%
# needs: macvlan
here=$(dirname "$0")
. "$here/lib.sh"

ip netns add router && ip -n router link set lo up || exit 1
ip netns exec router sh -c "echo 1 >/proc/sys/net/ipv6/conf/all/forwarding" # or hosts drop it as a router
# With a second link-local address, the source of the advertisements would change once that is usable.
add_nic() {
    ip link add "$1" up type veth peer name "$1" netns router && ip -n router link set "$1" addrgenmode none &&
        ip -n router link set "$1" up && ip -n router address add fe80::1/64 dev "$1" nodad || exit 1
}

kard_start
karctl init --node n1 >/dev/null || exit 1

# --- router advertisements ----------------------------------------------------------------------------
# Sent one by one, as by a router that answers no solicitation: the prefix 2001:db8:NET::/64.
advertise() { # NIC, NET (two hexadecimal digits), lifetime in units of 256 s (two too)
    local life="\\x00\\x00\\x$3\\x00" zeros='\x00\x00\x00\x00'
    printf '%b' "\\x86\\x00\\x00\\x00\\x40\\x00\\x$3\\x00$zeros$zeros\\x03\\x04\\x40\\xc0$life$life$zeros" \
        "\\x20\\x01\\x0d\\xb8\\x00\\x$2\\x00\\x00$zeros$zeros" >"$LAB_DIR/advertisement"
    ip netns exec router socat -u "$LAB_DIR/advertisement" \
        "IP6-SENDTO:[ff02::1]:58,so-bindtodevice=$1,setsockopt-int=41:18:255"
}
addresses() { ip -j -6 address show scope global | gojq -r '.[] | .ifname as $i | .addr_info[] | select(.local) | "\(.local) \($i)"' | grep "^2001:db8:$1:"; }
lifetime() { ip -j -6 address show to "2001:db8:$1::/64" | gojq '[.[].addr_info[].valid_life_time | values][0] / 256 | ceil'; }
routers() { ip -j -6 route show default | gojq -r '[.[] | "\(.dev) \(.protocol)"] | join(", ")'; }
on_link() { ip -j -6 route show "2001:db8:$1::/64" | gojq -r '[.[].dev] | join(", ")'; }
answers() { ping -c 1 -W 1 "$1" >/dev/null && echo yes; }
advertised() { advertise "$1" "$2" "$3" && "${@:4}"; }

slaac() { # situation, NIC, NET, who installs the routes (kernel or manager), their metric
    local what=$1 nic=$2 net=$3 had
    ip -n router address add "2001:db8:$net::1/64" dev "$nic" nodad
    ip -n router address add "fd00::$net/128" dev lo
    [ "$4" = manager ] || until_is "$what: the host has a router" "$nic ra" advertised "$nic" "$net" 04 routers
    until_is "$what: and reaches it" yes answers "fd00::$net"
    until_is "$what: duplicate detection is over" "" ip -6 address show dev "$nic" tentative
    had=$(addresses "$net")
    karctl switch create "sw$net" --uplink "$nic" --yes >/dev/null 2>&1
    check "$what: the switch is active" $? 0
    check "$what: the address has moved" "$(addresses "$net")" "${had% *} sw$net"
    until_is "$what: packets pass before the next advertisement" yes answers "fd00::$net"
    until_is "$what: the switch learns the route" "sw$net ra" advertised "$nic" "$net" 08 routers
    check_has "$what: with the metric that it had" "$(ip -6 route show default)" "metric ${5:-1024} "
    until_is "$what: the address is renewed" 8 lifetime "$net"
    check "$what: and is still the only one" "$(addresses "$net")" "${had% *} sw$net"
    until_is "$what: the prefix is on the switch alone" "sw$net" on_link "$net"
    karctl switch delete "sw$net" --yes >/dev/null 2>&1
    check "$what: the address is back" "$(addresses "$net")" "$had"
    until_is "$what: packets pass again" yes answers "fd00::$net"
    [ "$4" = manager ] || until_is "$what: the NIC learns the route again" "$nic ra" advertised "$nic" "$net" 08 routers
    karctl switch create "sw$net" --uplink "$nic" --yes >/dev/null 2>&1
    until_is "$what: so does a second switch" "sw$net ra" advertised "$nic" "$net" 08 routers
    until_is "$what: the router withdraws it" "" advertised "$nic" "$net" 00 routers
    until_is "$what: kar has nothing left to do" 0 eval 'kard_settled; echo $?'
    check "$what: and has not put it back" "$(routers)." .
}

add_nic eth1
slaac "SLAAC" eth1 11 kernel

add_nic eth2
echo 2 >/proc/sys/net/ipv6/conf/eth2/accept_ra
echo 1 >/proc/sys/net/ipv6/conf/eth2/forwarding
slaac "accept_ra=2 on a router" eth2 12 kernel

add_nic eth3 # as NetworkManager does it
echo 0 >/proc/sys/net/ipv6/conf/eth3/accept_ra
ip address add 2001:db8:13::a1b2:c3d4:e5f6:789/64 dev eth3 noprefixroute nodad valid_lft 1000 preferred_lft 1000
ip route add 2001:db8:13::/64 dev eth3 proto ra metric 100
ip route add default via fe80::1 dev eth3 proto ra metric 100
slaac "a manager's stable-privacy address" eth3 13 manager 100

# --- a renamed switch ---------------------------------------------------------------------------------
configuration() { # of this interface, with its name hidden
    {
        ip -o address show dev "$1" scope global | cut -d' ' -f2-
        ip route show table all dev "$1" | grep -v 'fe80\|ff00'
        ip rule | grep -w "$1"
        ip neighbour show dev "$1" nud permanent
        ip nexthop show dev "$1"
    } | sed "s/$1/IT/g; s/ linkdown//; s/  */ /g" | sort
}
add_nic eth4
ip address add 10.4.0.2/24 dev eth4
karctl switch create old --uplink eth4 --yes >/dev/null 2>&1
ip -batch - <<'BATCH' || exit 1
address add 2001:db8:4::2/64 dev old nodad
route add 10.40.0.0/16 via 10.4.0.1 mtu 1400
route add fd04::/64 via 2001:db8:4::1
rule add pref 40 iif old table 40
neighbour add 10.4.0.77 lladdr 02:00:00:00:00:77 dev old nud permanent
nexthop add id 40 via 10.4.0.1 dev old
route add 10.41.0.0/16 nhid 40
BATCH
had=$(configuration old)
karctl switch rename old new --yes >"$LAB_DIR/said" 2>&1
check "a switch is renamed" "$? $(grep error "$LAB_DIR/said")" "0 "
until_is "it keeps what others configured on it" "$had" configuration new
check_none "no rule names the old one" eval 'ip rule | sed -n /old/p'

# --- policy rules of one priority ---------------------------------------------------------------------
tables() { ip -j rule show pref "$1" | gojq -r 'map(.table) | join(" ")'; }
reordered() { sed -n 's/^warning: the order of the policy rules with priority \([0-9]*\) .*/\1/p' "$LAB_DIR/said" | xargs; }
add_nic eth9
ip -batch - <<'BATCH' || exit 1
rule add pref 91 iif eth9 table 1
rule add pref 91 from 10.9.0.0/24 table 2
rule add pref 92 from 10.9.0.0/24 table 1
rule add pref 92 iif eth9 table 2
rule add pref 93 iif eth9 table 1
rule add pref 93 iif lo table 2
rule add pref 94 iif eth9 table 1
rule add pref 94 from 10.9.0.0/24 table 1
rule add pref 95 iif eth9 table 2
rule add pref 95 iif eth9 table 3
rule add pref 95 iif eth9 table 1
address add 10.9.0.2/24 dev eth9
BATCH
karctl switch create sw9 --uplink eth9 --yes >"$LAB_DIR/said" 2>&1
check "a rule that moves goes behind the others" "$(tables 91)" "2 1"
check "the change warns only where that matters" "$(reordered)" 91
check "rules that move together keep their order" "$(tables 95)" "2 3 1"
ip rule add pref 92 to 10.90.0.0/24 table 3
karctl switch rename sw9 sw10 --yes >"$LAB_DIR/said" 2>&1
check "a rename does the same" "$(reordered), $(tables 92), $(tables 95)" "92, 1 3 2, 2 3 1"
ip rule add pref 93 to 10.90.0.0/24 table 3
karctl switch delete sw10 --yes >"$LAB_DIR/said" 2>&1
check "and so does the return to the NIC" "$(reordered), $(tables 93), $(tables 95)" "93, 2 3 1, 2 3 1"

add_nic eth8
ip address add 10.8.0.2/24 dev eth8
ip neighbour add 10.8.0.77 lladdr 02:00:00:00:00:77 dev eth8 nud permanent
karctl switch create sw8 --uplink eth8 --dry-run -v >"$LAB_DIR/said" 2>&1
check_has "the plan names a static neighbour" "$(<"$LAB_DIR/said")" "add neighbour 10.8.0.77 to sw8"
ip neighbour delete 10.8.0.77 dev eth8
karctl switch create sw8 --uplink eth8 --yes >/dev/null 2>&1
check_none "one that was deleted does not come back" ip neighbour show dev sw8 nud permanent

# --- what cannot follow -------------------------------------------------------------------------------
refused() { # what, NIC, part of the message, options…
    local said
    said=$(karctl switch create "on-$2" --uplink "$2" --yes "${@:4}" 2>&1)
    check "$1: refused" $? 3
    check_has "$1: named" "$said" "$3"
    check_none "$1: nothing was changed" ifname_of "on-$2"
}
forced() {
    karctl switch create "on-$2" --uplink "$2" --yes --force >/dev/null 2>&1
    check "$1: --force accepts it" $? 0
}

add_nic eth5
if section "macvlan guests" macvlan; then
    ip link add link eth5 name direct0 type macvlan mode bridge
    refused "a macvlan" eth5 "macvlan interface direct0" --force
    ip netns add container && ip link set direct0 netns container
    refused "a macvlan in a container" eth5 "direct0 of a container"
fi

add_nic eth6
ip address add 10.6.0.2/24 dev eth6
ip route add 10.60.0.0/16 via 10.6.0.1 proto bgp
ip route add 10.61.0.0/16 via 10.6.0.1 proto bgp
refused "a daemon's routes" eth6 "2 routes of a routing daemon"
forced "a daemon's routes" eth6

add_nic eth7
ip address add 10.7.0.2/24 dev eth7
ip link add theirs type vxlan id 7 dev eth7 dstport 4790
refused "a tunnel bound to the NIC" eth7 "theirs on n1 is bound to eth7"
ip link delete theirs
# shellcheck disable=SC2046
ip route add 10.70.0.0/16 $(printf 'nexthop via 10.7.0.%d ' {10..18})
refused "nine next hops" eth7 "the route to 10.70.0.0/16"
ip route delete 10.70.0.0/16
ip address add 2001:db8:7::2/128 dev eth7 valid_lft 1000 preferred_lft 1000
refused "a DHCPv6 lease" eth7 "DHCPv6 address 2001:db8:7::2"
forced "a DHCPv6 lease" eth7
lab_end
