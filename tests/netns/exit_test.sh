#!/bin/bash
# Each kind of exit and forward by real packets, and what a guest must not reach through one.
# EXIT_STEPS chooses steps.
#
#     red   web:  a 10.1.0.11 on n1, b 10.1.0.12 on n2     db: c 10.2.0.13 on n3
#     blue  shop: x 10.1.0.11 on n1                        (encrypted, if the kernel has WireGuard)
#
# test: netnslong 1s 15%
# test.vm: kernel 500s 100%
# needs: vrf wireguard
. "$(dirname "$0")/exit_lib.sh"

router() { # name, members of its spec
    tenant_apply <<<"{kind: router, name: $1, nodes: all, spec: {$2}}"
}
public='exit: public, exit_nodes: [n1, n2], gateway: [203.0.113.254, "2001:db8::254"]'
red_public="$public"', address: [203.0.113.100/24, "2001:db8::100/64"]'
red_state() { node "$1" router show red -o json | gojq -r ".status.n$1 | \"\(.state): \(.reason.what) (\(.reason.why))\""; }
udp_echo() { on far socat -t 2 - "UDP:$1:$2" <<<udp; } # address, port
holder() { exit_node 3 "$1" | tr -d n; }

# Both keep their connection open until the other one has its own.
same_port_twice() {
    local guest pids=()
    for guest in a x; do
        mkfifo "$LAB_DIR/$guest.in"
        nsenter --net=/run/netns/$guest socat - TCP:198.18.0.9:80,sp=5000,reuseaddr <>"$LAB_DIR/$guest.in" >"$LAB_DIR/$guest.out" &
        pids+=($!)
        until_none "$guest connects from port 5000" lacks far cat "$LAB_DIR/$guest.out"
    done
    for guest in a x; do
        echo "from-$guest" 1<>"$LAB_DIR/$guest.in"
        until_none "and gets its own data back" lacks "from-$guest" cat "$LAB_DIR/$guest.out"
    done
    kill "${pids[@]}"
    rm "$LAB_DIR"/[ax].in
}

# All that the nodes have, known to kar or not, a machine on the underlay, and a metadata service.
forbidden=(192.0.2.{1,2} 198.51.100.{1,2,77} 203.0.113.{1,2,3} 2001:db8::{1,2} 169.254.169.254)
nothing_forbidden() { # when, guest
    check_none "$1: $2 reaches no node, underlay or link-local address" answering "$2" "${forbidden[@]}" "203.0.113.1,22" "203.0.113.3,22"
}

# Counts all packets of guests that arrive anywhere; a lost reply would hide them from ping.
leaks() { # guest
    local n
    for n in far n1; do
        on $n nft -f - <<<'table inet t; delete table inet t
            table inet t { chain c { type filter hook prerouting priority -400; iifname "eth0" udp dport 7777 counter; iifname "xh-*" udp dport 7777 counter; }; }'
    done
    on "$1" bash -c 'for to in 198.18.0.9 203.0.113.1 2001:db8:9::9 2001:db8::1; do echo >/dev/udp/$to/7777; done' 2>/dev/null
    sleep 2
    { on far nft list table inet t && on n1 nft list table inet t; } | found 'packets [1-9]'
}

fails_closed() { # when; n1 is the exit of a
    check_has "$1: the counter of leaks counts" "$(leaks a)" packets
    kill -STOP "${node_pid[1]}"
    on n1 nft flush ruleset
    check_none "$1: without rules and agent nothing leaves" leaks a
    kill -CONT "${node_pid[1]}"
    check_has "$1: the agent repairs the rules" "$(ask a 198.18.0.9 80)" far
}

step_host() {
    local ports='forwards: [{tcp: 8080, to: "10.1.0.12:80"}, {tcp: 8086, to: "[fd00:1::11]:80"}, {udp: 5353, to: "10.1.0.11:53"}]'
    router red "exit: host, $ports"
    router blue 'exit: host, forwards: [{tcp: 8081, to: "10.1.0.11:80"}]'
    check "host: each node is the exit of its guests" "$(ask a 198.18.0.9 80), $(ask c 198.18.0.9 80)" "far 203.0.113.1, far 203.0.113.3"
    check "host: IPv6" "$(ask a 2001:db8:9::9 80)" "far $(full6 2001 db8 0 1)"
    same_port_twice
    check "host: a TCP port, with the client's address" "$(ask far 203.0.113.2 8080)" "b 203.0.113.254"
    check "host: an IPv6 port" "$(ask far 2001:db8::1 8086)" "a $(full6 2001 db8 0 254)"
    until_is "host: a UDP port" udp udp_echo 203.0.113.1 5353
    check_none "host: a port is open on its guest's node only" answering far 203.0.113.1,8080
    check "host: from the host itself" "$(ask n2 203.0.113.2 8080)" "b 203.0.113.2"
    check_has "host: hairpin" "$(ask b 203.0.113.2 8080)" "b "
    check_has "host: from another tenant" "$(ask a 203.0.113.1 8081)" "x "
    check "host: the forbidden addresses answer the host" "$(answering n1 "${forbidden[@]}" | wc -l)" ${#forbidden[@]}
    nothing_forbidden host a
    ip -n far route add 10.1.0.0/24 via 203.0.113.1
    ip -n far route add 169.254.64.0/18 via 203.0.113.1
    local inner
    inner=$(ip -n n1 -4 route | sed -n 's/^\(169[0-9.]*\) dev xh-.*/\1,8081/p')
    # shellcheck disable=SC2086
    check_none "host: a neighbour cannot route into a tenant" answering far 10.1.0.11 $inner
    ip -n far route flush via 203.0.113.1
    on n1 nft 'add table inet other; add chain inet other forward { type filter hook forward priority 0; policy drop; };
        add rule inet other forward iifname "red" accept'
    check_none "host: the host's own firewall applies" answering a 198.18.0.9
    until_none "host: doctor names it" lacks "the firewall of n1 blocks router red" node 1 doctor
    on n1 sh -c "$(node 1 doctor -o json | gojq -r '.checks[] | select(.what | contains("blocks router red")).fix' | head -n 1)"
    check "host: and its fix works" "$(ask a 198.18.0.9 80)" "far 203.0.113.1"
    on n1 nft delete table inet other
    fails_closed host
}

step_host_nodes() {
    router blue 'exit: host, exit_nodes: [n2, n3], forwards: [{tcp: 8081, to: "10.1.0.11:80"}]'
    until_none "exit nodes: one is active" lacks n exit_node 3 blue
    local first other
    first=$(holder blue) other=$((5 - first))
    until_is "exit nodes: out by that host" "far 203.0.113.$first" ask_once x 198.18.0.9 80
    check "exit nodes: in by that host" "$(ask far 203.0.113.$first 8081)" "x 203.0.113.254"
    check_has "exit nodes: the transit device has the overlay's underlay" "$(ip -n n1 -d link show type vxlan | grep -A 2 xt-)" "dev $underlay "
    nothing_forbidden "exit nodes" x
    node_kill "$first"
    until_none "exit nodes: its agent is missed" lacks "n$first is unreachable" tail -n 20 "$LAB_DIR/n$other.log"
    sleep 3
    check "exit nodes: it stays active without its agent" "$(ask x 198.18.0.9 80)" "far 203.0.113.$first"
    cables "$first" down
    until_is "exit nodes: it is replaced when it is dead" "far 203.0.113.$other" ask_once x 198.18.0.9 80
    cables "$first" up
    node_start "$first"
    until_is "exit nodes: it steps down when it returns" "n$other" exit_node "$first" blue
    router blue 'exit: none'
}

step_switch() {
    local forwards='forwards: [{address: "2001:db8::101", to: "fd00:1::11"}, {udp: 5353, to: "10.1.0.11:53"},
        {address: 203.0.113.102, tcp: 81, to: "10.2.0.13:80"}, {address: 203.0.113.101, to: 10.1.0.12}]'
    router red "${red_public/n1, n2/n1}, ${forwards//$'\n'/}"
    router red "$red_public, ${forwards//$'\n'/}"
    router blue "$public, address: [203.0.113.110/24, '2001:db8::110/64']"
    until_is "switch: out" "far 203.0.113.100" ask_once c 198.18.0.9 80
    check "switch: the other tenant" "$(ask x 198.18.0.9 80)" "far 203.0.113.110"
    check "switch: a floating IPv6 address" "$(ask far 2001:db8::101 80), $(ask a 2001:db8:9::9 80)" \
        "a $(full6 2001 db8 0 254), far $(full6 2001 db8 0 101)"
    check "switch: a port of a further address" "$(ask far 203.0.113.102 81)" "c 203.0.113.254"
    until_is "switch: a UDP port" udp udp_echo 203.0.113.100 5353
    check "switch: hairpins" "$(ask b 203.0.113.101 80), $(ask b 203.0.113.102 81)" "b 203.0.113.100, c 203.0.113.100"
    # With br_netfilter the bridge translates this one, and keeps the source address.
    check_has "switch: a hairpin on the exit node" "$(ask a 203.0.113.101 80)" "b "
    check "switch: from another tenant" "$(ask x 203.0.113.101 80)" "b 203.0.113.110"
    check "switch: the address answers pings" "$(pings far 203.0.113.100)" yes
    until_none "switch: a large packet gets the overlay's MTU" lacks "mtu = 1450" on far ping -n -c 1 -W 2 -M 'do' -s 1472 203.0.113.101
    nothing_forbidden switch c
    ip -n far route add 10.1.0.0/24 via 203.0.113.100
    check_none "switch: nothing else comes in" answering far 10.1.0.11 10.1.0.1 10.1.0.1,53 203.0.113.100,22 203.0.113.102,80
    fails_closed switch

    router red "$red_public, nat: false"
    until_is "no NAT: out" "far 10.1.0.12" ask_once b 198.18.0.9 80
    check "no NAT: in" "$(ask far 10.1.0.11 80)" "a 203.0.113.254"
    nothing_forbidden "no NAT" b
    ip -n far route delete 10.1.0.0/24
}

step_faults() {
    router red "$red_public"
    until_none "one node is active" lacks n exit_node 3 red
    local first other
    first=$(holder red) other=$((3 - first))
    ip link set "eth3-$first" down
    until_is "a node that loses its uplink hands over" "n$other" holders 203.0.113.100
    check "and the guests follow" "$(ask c 198.18.0.9 80)" "far 203.0.113.100"
    until_none "the takeover is counted" lacks 'kar_exit_active{name="red"} 1' node $other metrics
    ip link set "eth3-$other" down
    until_none "no exit node is left" lacks "no-connectivity: router red has no working exit node" red_state 3
    check_has "its metric" "$(node 3 metrics)" 'kar_exit_available{name="red"} 0'
    ip -n far address add 203.0.113.100/32 dev lo
    ip link set eth3-1 up
    until_none "another host has the address" lacks "has the address 203.0.113.100" red_state 1
    check_none "and no node takes it" holders 203.0.113.100
    ip -n far address delete 203.0.113.100/32 dev lo
    until_is "until it is free" n1 holders 203.0.113.100
    ip link set eth3-2 up
    until_none "the status has the active node" lacks "red on n1" node 3 status

    router red "${red_public/203.0.113.254/203.0.113.253}"
    until_none "a silent gateway" lacks "gateway 203.0.113.253 does not answer" red_state 1
    router red "$red_public"
    until_none "and one that answers" lacks "active:" red_state 1

    # Its kernel still has the addresses when it returns.
    node_kill 1
    cables 1 down
    until_is "a dead node is replaced" n2 exit_node 3 red
    cables 1 up
    node_start 1
    until_is "it gives up the addresses when it returns" n2 holders 203.0.113.100
    check "and the new one works" "$(ask c 198.18.0.9 80) $(exit_node 3 red)" "far 203.0.113.100 n2"
}

step_none() {
    router red "exit: none"
    router blue "exit: none"
    traces() { { ip -n n1 link && ip -n n1 route && on n1 nft list table inet kar; } | found -E 'x[rht]-[0-9a-f]|exit_'; }
    until_none "without exits their interfaces and rules go" traces
    until_is "the host's interfaces forward no longer" $'0\n0' on n1 cat /proc/sys/net/ipv4/conf/{all,eth2}/forwarding
    check_none "no guest gets out" answering a 198.18.0.9 2001:db8:9::9
    check_has "the nodes still list their addresses, for the next exit" "$(node 1 node list -o json)" host_addresses
    tenant_delete_all
    until_none "and no node lists its addresses" eval 'node 1 node list -o json | found host_addresses'
}

encrypt=false underlay=eth1
! section "an encrypted exit" wireguard || encrypt=true underlay=kar-wg
exit_cluster 3
machine_make switch eth1 198.51.100.77/24
ip -n far address add 169.254.169.254/32 dev lo
tenant_apply <<END
{kind: switch, name: public, nodes: [n1, n2], spec: {uplink: eth3}}
{kind: router, name: red, nodes: all, spec: {exit: host, host_networks: allow}}
{kind: router, name: blue, nodes: all, spec: {host_networks: allow}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: overlay, name: db, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.2.0.0/24]}}
{kind: overlay, name: shop, nodes: all, spec: {underlay: eth1, router: blue, subnet: [10.1.0.0/24], encrypt: $encrypt}}
{kind: port, name: a, nodes: [n1], spec: {switch: web, type: veth, address: [10.1.0.11]}}
{kind: port, name: b, nodes: [n2], spec: {switch: web, type: veth, address: [10.1.0.12]}}
{kind: port, name: c, nodes: [n3], spec: {switch: db, type: veth, address: [10.2.0.13]}}
{kind: port, name: x, nodes: [n1], spec: {switch: shop, type: veth, address: [10.1.0.11]}}
END
tenant_guest 1 a 10.1.0.11/24 fd00:1::11/64
ip -n a route add 2001:db8:9::9 via fe80::1 dev eth0 src fd00:1::11 # not its address from SLAAC
tenant_guest 2 b 10.1.0.12/24
tenant_guest 3 c 10.2.0.13/24
tenant_guest 1 x 10.1.0.11/24
for name in far a b c x; do serve $name 80; done
for name in n1 n3; do serve $name 22; done
nsenter --net=/run/netns/a socat UDP4-RECVFROM:53,fork PIPE &
until_none "the nodes list their addresses" lacks 203.0.113.3 on n1 nft list set inet kar exit_blocked4

for step in ${EXIT_STEPS:-host host_nodes switch faults none}; do "step_$step"; done
check_none "the logs" nodes_log_faults
lab_end
