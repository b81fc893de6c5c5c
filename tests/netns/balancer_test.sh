#!/usr/bin/env bash
# Load balancers by real packets, with guards, firewalls and limits on. BALANCER_STEPS chooses steps.
#
#     red   web:  a 10.1.0.11 (n1)  b .12 (n2)  e .14 (n1)  m .15 (migrates)    db: d 10.2.0.11 (n3)
#     blue  shop: x 10.1.0.11 (n1)
#
# test: netnslong 1s 15%
# test.vm: kernel 400s 100%
# needs: vrf bridge_conntrack br_netfilter
# shellcheck disable=SC2317 # the steps are called by name
. "$(dirname "$0")/exit_lib.sh"
. "$(dirname "$0")/open_flows.sh"

on_switch='exit: public, exit_nodes: [n1], address: [203.0.113.100/24, "2001:db8::100/64"], gateway: [203.0.113.254, "2001:db8::254"]'
red() { # its exit, the members of each balancer
    local entry list=""
    for entry in "${@:2}"; do list+="{check: none, $entry}, "; done
    tenant_apply <<<"{kind: router, name: red, nodes: all, spec: {$1, forwards: [${list%, }]}}"
}
port() { # name, node, switch, address
    printf '{kind: port, name: %s, nodes: [n%d], spec: {type: veth, switch: %s, address: %s, firewall: http}}\n' "$@"
}
reaches() { until_is "$1" "$2" flows spread "${@:3:4}" "${7:-30}"; } # what, answers, protocol, client, address, port, flows
is_closed() { check "$1" "$(flows spread "${@:2}" 1)" none; }        # what, protocol, client, address, port
pin() { check "$1 opens" "$(flows pin "$@")" yes; }                  # flow, protocol, client, server, address, port
is_with() { until_is "$1" "$3" flows who "$2" 4; }                   # what, flow, server
move() { # guest, node, address
    must 1 port set "$1" --nodes "n$2"
    wait_until quietly ip -n "n$2" link set "$1-gst" netns "$1"
    ip -n "$1" -batch - <<<"link set $1-gst name eth0 up
        address add $3/24 dev eth0
        route add default via ${3%.*}.1"
}

both='tcp: 80, udp: 80'
inside=("address: 10.1.0.50, $both, targets: [b, d, e]" "address: 198.18.0.9, $both, targets: [b, d]"
    "address: 10.1.0.50, tcp: 81, targets: [\"a:80\"]" "address: 10.1.0.50, tcp: 82, affinity: client, targets: [\"b:80\", \"d:80\", \"e:80\"]"
    "address: 10.1.0.50, tcp: 83, targets: [gone]" "address: \"fd00:1::50\", $both, targets: [\"fd00:1::12\", \"fd00:1::14\"]"
    "address: \"fd00:99::1\", tcp: 80, targets: [\"fd00:1::12\"]" "address: \"fd00:1::50\", tcp: 81, targets: [\"[fd00:1::11]:80\"]")

inside_works() { # when, the client that a guest sees when it reaches itself, the same for IPv6
    local protocol
    for protocol in tcp udp; do
        reaches "$1: $protocol reaches every target, which sees the client" "b/10.1.0.11 d/10.1.0.11 e/10.1.0.11" $protocol a 10.1.0.50 80
        reaches "$1: $protocol by IPv6" "b/fd00:1::11 e/fd00:1::11" $protocol a fd00:1::50 80
    done
    reaches "$1: an address in no subnet" "b/10.1.0.11 d/10.1.0.11" tcp a 198.18.0.9 80
    reaches "$1: and such an IPv6 address" b/fd00:1::11 tcp a fd00:99::1 80 2
    reaches "$1: from another subnet" a/10.2.0.11 tcp d 10.1.0.50 81 2
    reaches "$1: a target reaches itself" "a/$2" tcp a 10.1.0.50 81 2
    reaches "$1: also by IPv6" "a/$3" tcp a fd00:1::50 81 2
}

step_inside() {
    local before
    before=$(full_renders apply 1 2 3)
    red "exit: none" "${inside[@]}"
    inside_works "no exit" 10.1.0.50 fd00:1::50
    check "affinity keeps a client on one target" "$(flows spread tcp a 10.1.0.50 82 20 | grep -cx './10.1.0.11')" 1
    is_closed "another router's guest does not reach it" tcp x 10.1.0.50 80
    is_closed "a balancer without a target is closed" tcp a 10.1.0.50 83
    is_closed "the gateway's DNS is not at its address" tcp a 10.1.0.50 53
    is_closed "nor is a service of the host" tcp a 10.1.0.50 22
    check_has "the gateway keeps its IPv6 source address" "$(ip -n n1 route get fd00:1::14 vrf red)" "src fd00:1::1 "
    ip -n e address add fd00:1::50/64 dev eth0 nodad
    counter_start a 'ip6 saddr fd00:1::50 icmpv6 type echo-request'
    check "a guarded guest reaches its neighbour" "$(pings e fd00:1::11 -I fd00:1::14)" yes
    quietly on e ping -n -c 2 -w 2 -I fd00:1::50 fd00:1::11
    check "but not from the balancer's address" "$(counted a)" none
    ip -n e address delete fd00:1::50/64 dev eth0
    check_none "nft can load its own listing" eval "on n1 nft list ruleset | unshare -n nft -c -f -"

    pin stays tcp a b 10.1.0.50 80
    pin udp-stays udp a b 10.1.0.50 80
    pin ends tcp a d 10.1.0.50 80
    pin moves udp a d 10.1.0.50 80
    check "a large transfer" "$(flows who stays 60 300000)" b
    check "a fragmented datagram" "$(flows who udp-stays 20 4000)" b
    red "exit: none" "address: 10.1.0.50, $both, targets: [b, e, late]"
    check "an idle client of a removed target gets a reset" "$(flows await ends)" reset
    check_has "a UDP flow moves" " b e " " $(flows who moves 10) "
    is_with "the others stay" stays b
    tenant_apply < <(port late 3 db 10.2.0.12)
    tenant_guest 3 late 10.2.0.12/24
    flows serve late 10.2.0.12 80 >/dev/null
    reaches "a new port joins on every node" "b/10.1.0.11 e/10.1.0.11 late/10.1.0.11" tcp a 10.1.0.50 80
    must 1 port set late --address 10.2.0.13
    until_none "its new address follows" lacks 10.2.0.13 on n1 nft list map inet kar balancer_buckets4
    must 1 port delete late --force
    reaches "and so does its deletion" "b/10.1.0.11 e/10.1.0.11" tcp a 10.1.0.50 80
    is_with "a connection survives all that" stays b
    is_with "and so does a UDP flow" udp-stays b
    red "exit: none"
    check "it ends with the balancer" "$(flows who stays 4)" none
    check "no change of a balancer or target renders fully" "$(full_renders apply 1 2 3)" "$before"
}

step_firewall() {
    red "exit: none" "address: 10.1.0.50, tcp: 8080, targets: [\"b:80\", \"e:80\"]"
    must 1 firewall set http --in tcp=80,from=db
    reaches "a target's rules admit the client's address" "b/10.2.0.11 e/10.2.0.11" tcp d 10.1.0.50 8080
    is_closed "and refuse another" tcp a 10.1.0.50 8080
    must 1 firewall set http --in tcp=80 --out tcp=8080,to=10.1.0.50
    reaches "a client's rules see the balancer" "b/10.1.0.11 e/10.1.0.11" tcp a 10.1.0.50 8080
    is_closed "and do not open the target" tcp a 10.1.0.12 80
    tenant_apply <<<"$http"
}

step_migration() {
    local server
    red "exit: none" "address: 10.1.0.50, tcp: 80, targets: [b, d, e]" "address: 10.1.0.50, tcp: 81, targets: [\"m:80\"]"
    reaches "all targets are in use" "b/10.1.0.15 d/10.1.0.15 e/10.1.0.15" tcp m 10.1.0.50 80
    for server in b d e; do pin to-$server tcp m $server 10.1.0.50 80; done
    pin to-m tcp a m 10.1.0.50 81
    move m 2 10.1.0.15
    for server in b d e; do is_with "a migrated client keeps its connection to $server" to-$server $server; done
    is_with "and a migrated target its own" to-m m
    node_kill 2
    node_start 2
    nodes_settle 120
    for server in b d e; do is_with "that to $server survives a restart of the agent" to-$server $server; done
}

step_switch() {
    local protocol outside=("$both, targets: [b, d, e]" "address: 203.0.113.101, tcp: 80, targets: [b, d]"
        "address: \"2001:db8::100\", tcp: 80, targets: [\"fd00:1::12\", \"fd00:1::14\"]" "address: 198.18.0.9, tcp: 81, targets: [\"b:80\"]")
    tenant_apply <<<"{kind: router, name: red, nodes: all, spec: {$on_switch, forwards: [{tcp: 80, to: b}]}}"
    pin forwarded tcp far b 203.0.113.100 80
    red "$on_switch" "${outside[@]}"
    is_with "a forward that becomes a balancer keeps its connections" forwarded b
    for protocol in tcp udp; do
        reaches "$protocol from outside" "b/203.0.113.254 d/203.0.113.254 e/203.0.113.254" $protocol far 203.0.113.100 80
    done
    reaches "another address of the exit" "b/203.0.113.254 d/203.0.113.254" tcp far 203.0.113.101 80
    reaches "IPv6 from outside" "b/2001:db8::254 e/2001:db8::254" tcp far 2001:db8::100 80
    reaches "a guest of another node uses the outside address" "b/10.2.0.11 d/203.0.113.100 e/10.2.0.11" tcp d 203.0.113.100 80
    is_closed "another port of an inside address does not leave" tcp d 198.18.0.9 80
    ip -n d link set eth0 mtu 1500 # so that only an ICMP error tells the client the overlay's MTU
    pin large tcp far d 203.0.113.101 80
    ip -n d link set eth0 mtu 1450
    check "path MTU discovery" "$(flows who large 60 20000)" d
    check_has "has told the client" "$(ip -n far route get 203.0.113.101)" "mtu 1450"
    pin outside-moves udp far d 203.0.113.100 80
    pin outside-ends tcp far d 203.0.113.100 80
    pin outside6-ends tcp far b 2001:db8::100 80
    must 1 router remove-target red fd00:1::12 --yes
    check "an idle IPv6 client outside gets a reset" "$(flows await outside6-ends)" reset

    red "$on_switch, nat: false" "$both, targets: [b]" "${outside[3]}" "address: 10.1.0.50, tcp: 80, targets: [b]"
    ip -n far route add 10.1.0.0/24 via 203.0.113.100
    reaches "without NAT" b/203.0.113.254 tcp far 203.0.113.100 80 2
    check "and so does an IPv4 client" "$(flows await outside-ends)" reset
    is_with "a flow from outside leaves a removed target" outside-moves b
    reaches "guests are reachable" b/203.0.113.254 tcp far 10.1.0.12 80 1
    is_closed "an inside balancer is not" tcp far 10.1.0.50 80
    ip -n far route delete 10.1.0.0/24

    tenant_apply <<<"{kind: router, name: red, nodes: all, spec: {$on_switch, forwards: [{tcp: 22, to: a}, {check: none, $both, targets: [b, e]}]}}"
    reaches "hairpin NAT of a forward does not hide a client" "b/10.1.0.11 e/10.1.0.11" tcp a 203.0.113.100 80
    pin reopened udp far e 203.0.113.100 80
    red "$on_switch" "$both, targets: [b]"
    flows push reopened e >/dev/null
    is_with "a removed target cannot reopen its flow" reopened b
}

step_host() {
    local entry='tcp: 8080, udp: 8080, targets: ["b:80", "d:80", "e:80"]'
    red "exit: host, exit_nodes: [n2]" "$entry"
    reaches "a port of the exit node" "b/203.0.113.254 d/203.0.113.254 e/203.0.113.254" tcp far 203.0.113.2 8080
    is_closed "and of no other" tcp far 203.0.113.1 8080
    red "exit: host" "$entry" 'tcp: 8086, targets: ["[fd00:1::14]:80"]'
    reaches "without exit nodes, each node has its own targets" e/203.0.113.254 tcp far 203.0.113.1 8080 10
    reaches "also for UDP" d/203.0.113.254 udp far 203.0.113.3 8080 10
    reaches "and IPv6" e/2001:db8::254 tcp far 2001:db8::1 8086 2
    is_closed "a node without a target has no port" tcp far 2001:db8::2 8086
}

step_bridged() {
    br_netfilter 1
    red "exit: host" "${inside[@]}"
    node_kill 1 # so that it sees the setting at once
    node_start 1
    inside_works br_netfilter 10.1.0.50 fd00:1::50
    br_netfilter 0
}

http='{kind: firewall, name: http, spec: {in: [{tcp: 80, udp: 80, icmp: true}]}}'
exit_cluster 3
br_netfilter 0
tenant_apply <<END
{kind: switch, name: public, nodes: [n1], spec: {uplink: eth3}}
{kind: router, name: red, nodes: all, spec: {exit: none, host_networks: allow}}
{kind: router, name: blue, nodes: all, spec: {host_networks: allow}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: overlay, name: db, nodes: all, spec: {underlay: eth1, router: red, subnet: 10.2.0.0/24}}
{kind: overlay, name: shop, nodes: all, spec: {underlay: eth1, router: blue, subnet: 10.1.0.0/24}}
$http
$(port a 1 web 10.1.0.11; port b 2 web 10.1.0.12; port e 1 web 10.1.0.14; port m 1 web 10.1.0.15)
$(port d 3 db 10.2.0.11; port x 1 shop 10.1.0.11)
END
for guest in 1:a:11 2:b:12 1:e:14; do
    IFS=: read -r i name last <<<"$guest"
    tenant_guest "$i" "$name" "10.1.0.$last/24" "fd00:1::$last/64"
    flows serve "$name" "fd00:1::$last" 80 >/dev/null
    flows serve "$name" "10.1.0.$last" 80 >/dev/null
done
for to in fd00:1::50 fd00:99::1; do ip -n a route add $to via fe80::1 dev eth0 src fd00:1::11; done # not its address from SLAAC
ip -n a route replace fd00:1::50 dev eth0 src fd00:1::11
tenant_guest 1 m 10.1.0.15/24
tenant_guest 3 d 10.2.0.11/24
tenant_guest 1 x 10.1.0.11/24
on n1 sysctl -qw net.ipv4.tcp_l3mdev_accept=1
for server in "m 10.1.0.15 80" "d 10.2.0.11 80" "far 198.18.0.9 80" "n1 :: 22"; do flows serve "$server" >/dev/null; done
nodes_settle 120

for step in ${BALANCER_STEPS:-inside firewall migration switch host bridged}; do "step_$step"; done
check_none "the logs" nodes_log_faults
lab_end
