#!/usr/bin/env bash
# The subnet of a switch beside the host's routes and policy rules: refused if they are first, and
# reported if they come later.
#
#     a ── guests ── n1 ── eth2 ── far (the default gateway)
#                     └─── eth0 ── office, 192.0.2.50 (a router or VPN, with 10.50.0.9 and fd00:50::9)
#
# test: netns 20s 20%
. "$(dirname "$0")/lease_lib.sh"

host() { ip -n n1 -batch - || exit 1; }
create() { node 1 switch create "$1" --nat --yes "${@:2}" 2>&1; }
status() { node 1 status >/dev/null 2>&1; echo $?; }
reported() { # what, text
    switch_says "$1" "$2" guests
    until_is "$1: status" 1 status
}
# Runs the command at the end of the printed fix, or that of its action.
repaired() { # what, action=ID if it has one
    local fix
    fix=$(node 1 switch show guests -o json | gojq -r '.status.n1.reason.fix | sub("^[^:]*: "; "")')
    # shellcheck disable=SC2046,SC2086
    if [ $# = 1 ]; then on n1 $fix; else must 1 $(node 1 status | sed -n 's/.*run: karctl //p') --yes; fi
    until_is "$1: the fix clears it" 0 status
    check "$1: and works" "$(pings a 203.0.113.254) $(pings a 2001:db8::254)" "yes yes"
}

tenant_wires 1
machine_make office eth0 192.0.2.50/24
printf 'address add %s dev eth0 nodad\n' 10.50.0.9/32 fd00:a::50/64 fd00:50::9/128 | ip -n office -batch - 2>/dev/null
ip -n n1 address add fd00:a::1/64 dev eth0 nodad
tenant_guest_service 1
nodes_join

# --- the route is first ---
refused() { # what, subnet, route
    host <<<"route add $3"
    check_has "$1 is refused" "$(create bad --subnet "$2")" "n1 has the route ${3%% *}"
    host <<<"route delete $3"
}
host <<<'route add default via 192.0.2.50 table 9
    route add ::/0 via fd00:a::50 table 9
    rule add priority 9 to 10.50.0.9 lookup 9
    rule add priority 5270 lookup 52'
ip -n n1 -6 -batch - <<<$'rule add priority 9 to fd00:50::9 lookup 9\nrule add priority 5270 lookup 52'
check_has "a rule for a part of it is refused" "$(create bad --subnet 10.50.0.0/24)" "rule 9: from all to 10.50.0.9/32 lookup 9"
ip -n n1 rule delete priority 9
ip -n n1 -6 rule delete priority 9
host <<<'route add 10.50.0.0/16 via 192.0.2.50 proto bgp
    route add fd00:50::/48 via fd00:a::50 table 52'
check_has "a routing daemon's wider route is refused" "$(create bad --subnet 10.50.0.0/24)" "route 10.50.0.0/16 via 192.0.2.50"
check_has "and one of IPv6 in a VPN's table" "$(create bad --subnet fd00:50::/64)" "route fd00:50::/48 via fd00:a::50 dev eth0 table 52"
check "the host still reaches both" "$(pings n1 10.50.0.9) $(pings n1 fd00:50::9)" "yes yes"
refused "an equal route" 10.51.0.0/24 "10.51.0.0/24 via 192.0.2.50 metric 100"
refused "a narrower route" 10.51.0.0/24 "10.51.0.7/32 via 192.0.2.50 table 52"

# --- automatic subnets ---
automatic() { create auto --dry-run | grep -oE '(10|192\.168)\.[0-9.]+\.1/24' | head -n 1; }
first=$(automatic)
host <<<"route add ${first%.*}.77 via 192.0.2.50 table 52 proto bird"
second=$(automatic)
check "an automatic subnet avoids a route" "${second%%.*} $([ "$first" != "$second" ] && echo other)" "10 other"
host <<<"route add 10.0.0.0/8 via 192.0.2.50"
check_has "also one to all of 10.0.0.0/8" "$(automatic)" 192.168.2
host <<<"route delete 10.0.0.0/8"

# --- what is no conflict ---
host <<<'route add 10.20.0.0/24 via 192.0.2.50 table 77
    route add unreachable 10.0.0.0/8
    route add 0.0.0.0/1 via 203.0.113.254
    route add default via 203.0.113.254 table 51820
    rule add priority 100 not fwmark 51820 lookup 51820
    rule add priority 99 lookup main suppress_prefixlength 0'
must 1 switch create guests --subnet 10.20.0.0/24,fd00:20::/64 --nat
plug 1 a guests
lease a >/dev/null
ip -n a -batch - <<<$'address add fd00:20::a/64 dev eth0\nroute replace ::/0 via fd00:20::1'
check "a full tunnel, an unused table and a discarding route do no harm" \
    "$(pings a 203.0.113.254) $(pings a 2001:db8::254) $(status)" "yes yes 0"
host <<<$'rule delete priority 100\nrule delete priority 99'

# --- the route comes later ---
host <<<'route add 10.20.0.0/16 via 192.0.2.50'
until_none "doctor warns of a wider route" lacks "route 10.20.0.0/16" node 1 doctor
node_kill 1
ip -n n1 link delete guests
node_start 1
node_ready 1
nodes_settle "$patience"
ip -n n1 link set v-a master guests
check "beside which the switch works after a reboot" "$(pings a 203.0.113.254) $(status)" "yes 0"
host <<<'route delete 10.20.0.0/16
    route add 10.20.0.0/24 via 192.0.2.50 table 52 proto bgp'
reported "a daemon's route in a VPN's table" "10.20.0.0/24 via 192.0.2.50 dev eth0 table 52"
repaired "that route"
host <<<$'route add default via 203.0.113.254 table 78\nrule add priority 6000 from 10.20.0.0/24 lookup 78'
reported "a rule that also takes the gateway's answers" "rule 6000"
repaired "that rule" action=subnet-first
host <<<'route add ::/0 via 2001:db8::254 table 52'
reported "a default route before the main table" "finds the route ::/0"
repaired "that default route" action=subnet-first
host <<<$'route replace 10.20.0.0/24 via 192.0.2.50\nroute delete 10.20.0.0/24'
reported "a route that was replaced" "has no route to subnet 10.20.0.0/24"
repaired "the replaced route"

check_none "no fault in the logs" nodes_log_faults
nodes_stop
lab_end
