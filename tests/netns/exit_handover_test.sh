#!/usr/bin/env bash
# Planned handovers of an exit switch keep its connections: a drain, a removal from exit_nodes, and a node that leaves.
# Prints the longest pause of each. The arguments are steps.
#
#     far ── outside ── public (n1, n2)      203.0.113.100, 2001:db8::100
#                       web: a 10.1.0.11 on n1, b .12 on n2, c .13 on n3; all have a firewall
#
# test: netnslong 1s 15%
# test.vm: kernel 300s 100%
# needs: vrf bridge_conntrack br_netfilter
# shellcheck disable=SC2317 # the steps are called by name
. "$(dirname "$0")/exit_lib.sh"
. "$(dirname "$0")/streams.sh"

other() { echo $((3 - active)); }
moved() { # what
    active=$(other)
    until_is "$1: n$active alone has the address" n$active holders 203.0.113.100
    streams_survive "$1"
    echo "pause_ms $1: $(streams pause)"
}
drain() { said=$(node 3 node drain "$@" 2>&1); }
exit_states() { node 3 node drain "$1" -o json | gojq -r '[.exits[] | "\(.router) \(.state)"] | sort | join(", ")'; }

step_drain() {
    local old
    for _ in 1 2; do
        old=$active
        streams pause >/dev/null
        drain n$old
        check_has "the drain reports the move" "$said" "the exit of router red has moved to n$(other), with its connections"
        check "and has waited for it" "$(holders 203.0.113.100)" "n$(other)"
        moved "${1:-drain} of n$old"
        must 3 node undrain n$old
    done
    check_has "the metric" "$(node $active metrics)" 'kar_exit_connections_lost_total{name="red"} 0'
}

step_bridged() {
    br_netfilter 1
    step_drain "drain with br_netfilter"
    br_netfilter 0
}

# The standby already tracks the flows of its own guest, and they need several pages.
step_many() {
    local old=$active i
    for i in 1 2; do on n$i sysctl -qw net.netfilter.nf_conntrack_udp_timeout=120 || exit 1; done
    on "$([ $old = 1 ] && echo b || echo a)" python3 -c 'import socket, time
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
for port in range(10000, 14500):
    s.sendto(b"x", ("198.18.0.9", port))
    time.sleep(0.001)'
    streams pause >/dev/null
    drain n$old
    check_has "thousands of flows move" "$said" "has moved to n$(other), with its connections"
    moved "drain with many flows"
    check "the new exit node translates them" \
        "$(($(on n$active conntrack -L -p udp --reply-dst 203.0.113.100 2>/dev/null | wc -l) > 4096))" 1
    must 3 node undrain n$old
}

step_no_gateway() {
    local old=$active
    ip link set "eth3-$(other)" nomaster || exit 1
    drain n$old
    check_has "a standby without gateway is named" "$said" "does not answer the ARP probes of n$(other)"
    streams_survive "the exit has stayed"
    ip link set "eth3-$(other)" master eth2 || exit 1
    moved "the repair of the standby"
    must 3 node undrain n$old
}

step_stays() {
    local standby
    standby=$(other)
    drain n"$standby"
    drain n$active
    check_has "a drained standby takes nothing" "$said" "each other exit node is unreachable, drained"
    must 3 node pause n$active
    must 3 node undrain n"$standby"
    until_none "nor does a paused node give it up" lacks "n$active is paused" node 3 node drain n$active
    check "it has stayed" "$(holders 203.0.113.100)" n$active
    must 3 node resume n$active
    moved "the end of the pause"
    must 3 node undrain n"$(other)"

    tenant_apply <<<'{kind: router, name: solo, nodes: [n3], spec: {exit: host, host_networks: allow}}
        {kind: router, name: host, nodes: all, spec: {exit: host, host_networks: allow, exit_nodes: [n3]}}'
    until_is "exits that cannot move are named" "host stays, solo local" exit_states n3
    drain n3
    check_has "with the reason" "$said" "n3 is its only exit node"
    must 3 node undrain n3
    must 3 router delete solo host
}

step_removal() {
    local old=$active
    streams pause >/dev/null
    must 3 router set red --exit-nodes n"$(other)"
    moved "removal from exit_nodes"
    must 3 router set red --exit-nodes n$old
    moved "a new exit node"
    must 3 router set red --exit-nodes n1,n2
}

# The guest of the node that goes loses its tunnels.
step_leave() {
    local old=$active
    must $old leave
    check "a node that leaves has handed its exit over" "$(holders 203.0.113.100)" "n$(other)"
    active=$(other)
    check_none "the other guests' connections go on" found -vE "^($([ $old = 1 ] && echo a || echo b)-|hairpin|balancer|none)" <(streams broken | tr ' ' '\n')

    must 3 router set red --exit-nodes n$active,n3
    must 3 node remove n$active --force
    until_is "a removed node gives its exit up" n3 holders 203.0.113.100
    check "and the next one forwards" "$(pings c 198.18.0.9)" yes
}

exit_cluster 3
br_netfilter 0
forwards='{tcp: 2001, to: "a:80"}, {tcp: 2002, to: "b:80"}, {tcp: 2003, to: "c:80"}, {tcp: 81, check: none, targets: ["a:80", "b:80", "c:80"]}'
tenant_apply <<END
{kind: switch, name: public, nodes: all, spec: {uplink: eth3}}
{kind: router, name: red, nodes: all, spec: {exit: public, host_networks: allow, exit_nodes: [n1, n2], address: [203.0.113.100/24, "2001:db8::100/64"], gateway: [203.0.113.254, "2001:db8::254"], forwards: [$forwards]}}
{kind: firewall, name: http, spec: {in: [{tcp: 80}]}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: port, name: a, nodes: [n1], spec: {switch: web, type: veth, address: 10.1.0.11, firewall: [http]}}
{kind: port, name: b, nodes: [n2], spec: {switch: web, type: veth, address: 10.1.0.12, firewall: [http]}}
{kind: port, name: c, nodes: [n3], spec: {switch: web, type: veth, address: 10.1.0.13, firewall: [http]}}
END
i=0
for guest in a b c; do
    i=$((i + 1))
    tenant_guest $i $guest 10.1.0.1$i/24 fd00:1::1$i/64
    check "$guest reaches the outside" "$(pings $guest 198.18.0.9) $(pings $guest 2001:db8:9::9)" "yes yes"
    streams serve $guest 80 >/dev/null
    [ $i != 1 ] || streams serve far 80 >/dev/null
    # The guests use the same source ports, so the exit has to change them.
    streams_open <<END
$guest-down tcp down $guest 198.18.0.9 80 40001
$guest-up tcp up $guest 198.18.0.9 80 40002
$guest-idle tcp idle $guest 198.18.0.9 80 40003
$guest-ipv6 tcp down $guest 2001:db8:9::9 80 40004
$guest-udp-down udp down $guest 203.0.113.254 80 40005
$guest-udp-up udp up $guest 198.18.0.9 80 40006
$guest-forward tcp down far 203.0.113.100 200$i
END
done
streams_open <<'END'
hairpin tcp down a 203.0.113.100 2002
balancer-1 tcp down far 203.0.113.100 81
balancer-2 tcp down far 203.0.113.100 81
balancer-3 tcp up far 203.0.113.100 81
END
active=$(holders 203.0.113.100)
active=${active#n}
[ $# != 0 ] || set -- drain bridged many no_gateway stays removal leave
for step; do "step_$step"; done
check_none "the logs" nodes_log_faults
[ -z "${SHOW_LOGS:-}" ] || tail -n 60 "$LAB_DIR"/n?.log
lab_end
