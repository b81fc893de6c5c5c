#!/bin/bash
# Exits on real hosts: with a strict reverse path filter, with services and neighbours of their own, and
# without IPv6. EXIT_STEPS chooses steps.
#
#     red   web: a 10.1.0.11 on n1, b 10.1.0.12 on n2 (with a firewall)     db: c 10.2.0.13 on n1
#
# test: netnslong 1s 15%
# test.vm: kernel 300s 100%
# needs: vrf
. "$(dirname "$0")/exit_lib.sh"

red() { tenant_apply <<<"{kind: router, name: red, nodes: all, spec: {$1}}"; } # members of its spec
by_host='exit: host, exit_nodes: [n1], forwards: [{tcp: 8080, to: "b:80"}]'
by_switch='exit: public, exit_nodes: [n1], address: 203.0.113.100/24, gateway: 203.0.113.254'
by_switch+=', forwards: [{address: 203.0.113.101, to: b}]'
strict() { on "$1" sh -c 'for link in default all; do echo 1 >/proc/sys/net/ipv4/conf/$link/rp_filter; done'; }

# The kernel prefers them as sources: the first interface for IPv4, the longest common prefix for IPv6.
overlapping_addresses() { printf "address $1 %s dev lo\n" 10.1.0.200/32 fd00:1::200/128 | ip -n n1 -batch - || exit 1; }

step_paths() {
    local target
    red "$by_host"
    check "host: out" "$(ask a 198.18.0.9 80), $(ask b 198.18.0.9 80)" "far 203.0.113.1, far 203.0.113.1"
    check "host: in, to a named port" "$(ask far 203.0.113.1 8080)" "b 203.0.113.254"
    check "host: from the host itself" "$(ask n1 203.0.113.1 8080)" "b 203.0.113.1"
    overlapping_addresses add
    red "${by_host%]}, {tcp: 8080, family: ipv6, to: \"b:80\"}]"
    check "host: a hairpin, while the host has addresses in the guests' subnets" \
        "$(ask a 203.0.113.1 8080), $(ask a 2001:db8::1 8080)" "b 203.0.113.1, b $(full6 2001 db8 0 1)"
    overlapping_addresses delete
    check "between overlays" "$(ask c 10.1.0.12 80)" "b 10.2.0.13"
    red "${by_host/n1/n2}"
    until_is "host: out by the node that was strict from the start" "far 203.0.113.2" ask_once a 198.18.0.9 80
    red "$by_switch"
    until_is "switch: out, with the floating address of a named port" "far 203.0.113.101" ask_once b 198.18.0.9 80
    check "switch: in" "$(ask far 203.0.113.101 80)" "b 203.0.113.254"
    check "switch: a hairpin" "$(ask b 203.0.113.101 80)" "b 203.0.113.100"
    on n1 nft 'table ip other { chain c { type filter hook input priority 0; tcp dport 1 drop; }; }' || exit 1
    for target in 10.1.0.{1,255}; do
        check_has "a forward to $target warns" "$(node 1 router add-forward red --forward "tcp=81,to=$target" --dry-run 2>&1)" "no guest can have"
    done
    red "${by_switch/to: b/to: 10.1.0.1}"
    check_has "why refuses the gateway as a target" "$(node 1 why 198.18.0.9 203.0.113.101 udp/53 2>&1)" "serves only its guests"
    must 1 port set a --shared 10.1.0.50
    check_has "and doubts a shared address that nobody holds" "$(node 1 why c 10.1.0.50 2>&1)" "does not hold"
    red "${by_switch/to: b/to: d}"
    check_has "why names a missing port" "$(node 1 why 198.18.0.9 203.0.113.101 80 2>&1)" "has no port d"
    check_has "and a metric counts it" "$(node 1 metrics)" 'kar_forwards_without_port{name="red"} 1'
    must 1 port create d --switch web
    until_none "the log has its new port" lacks "203.0.113.101 of router red now leads to port d" cat "$LAB_DIR/n1.log"
}

listen() { nsenter --net=/run/netns/n2 socat -u "$1" /dev/null & } # socat address
step_listeners() {
    local forward options=() out
    listen TCP4-LISTEN:441,bind=192.0.2.2
    listen TCP6-LISTEN:442,ipv6only=0
    listen UDP4-RECV:443
    listen TCP4-LISTEN:451,bind=127.0.0.1
    listen TCP6-LISTEN:452,ipv6only=1
    red 'exit: host, forwards: [{tcp: 444, to: b}]'
    for forward in tcp=45{1,2} udp=441 tcp=53,udp=53; do options+=(--forward "$forward,to=b"); done
    must 1 router add-forward red "${options[@]}"
    out=$(node 1 router add-forward red --forward tcp=441,to=b --forward tcp=442,udp=443,to=b 2>&1)
    for forward in "n2 listens" "TCP 192.0.2.2:441" "TCP 0.0.0.0:442" "UDP 0.0.0.0:443"; do
        check_has "the command warns: $forward" "$out" "$forward"
    done
    on n2 nft 'table ip other { chain c { type nat hook prerouting priority -100; tcp dport 446 dnat to 172.17.0.2; }; }' || exit 1
    until_none "and of a port that another program publishes" lacks "n2 listens" node 1 router add-forward red --forward tcp=446,to=b --dry-run
    listen TCP4-LISTEN:444
    until_none "a later listener is reported" lacks "n2 listens: TCP 0.0.0.0:444" cat "$LAB_DIR/n2.log"
    check_has "also by doctor" "$(node 2 doctor 2>&1)" "TCP 0.0.0.0:444"
    check_has "and counted" "$(node 2 metrics)" "kar_forward_hidden_services 1"
    must 1 router add-forward red --forward tcp=445,to=b
    kill $!
    until_none "until it ends" lacks "kar_forward_hidden_services 0" node 2 metrics
    on n2 nft add rule ip other c tcp dport 445 dnat to 172.17.0.2 || exit 1
    until_none "so is a port that is published later" lacks "kar_forward_hidden_services 1" node 2 metrics
    on n2 nft delete table ip other
    until_none "until its rule is deleted" lacks "kar_forward_hidden_services 0" node 2 metrics
}

udp_echo() { on "$1" socat -t 2 - "UDP:$2" <<<udp; } # namespace, ADDRESS:PORT[,options]
source_ports() { on "$1" sh -c "echo $2 >/proc/sys/net/ipv4/ip_local_port_range" || exit 1; } # namespace, first and last
ranges_work() { # name, spec, outside IPv4 and IPv6 address
    local name
    red "$2, forwards: [{tcp: 10000-20000, udp: 10000-20000, to: a}, {tcp: 10000-20000, to: \"fd00:1::11\"}]"
    check "$1: the first and the last port" "$(ask far "$3" 10000), $(ask far "$3" 20000)" "a 203.0.113.254, a 203.0.113.254"
    check "$1: IPv6" "$(ask far "$4" 20000)" "a $(full6 2001 db8 0 254)"
    until_is "$1: UDP" udp udp_echo far "$3:15000"
    check_none "$1: not the ports beside the range" answering far "$3",{9999,20001} "$4",20001
    for name in a b c; do check_has "$1: from guest $name" "$(ask $name "$3" 10000)" "a "; done
    check_has "$1: from a guest by IPv6" "$(ask c "$4" 10000)" "a "
    for name in c n1; do
        source_ports $name "15000 15100"
        check_has "$1: $name connects from a port in the range" "$(ask $name 198.18.0.9 80)" "far 203.0.113."
        source_ports $name "32768 60999"
    done
    check_has "$1: why" "$(node 1 why 198.18.0.9 "$3" 20000 2>&1)" "to 10.1.0.11:20000"
    check_has "$1: why finds the range of a guest's port" "$(node 1 why 198.18.0.9 a udp/15000 2>&1)" "forward 1 translates"
    check_has "$1: and none for another port" "$(node 1 why 198.18.0.9 a 20001 2>&1)" "has no forward"
}
step_ranges() {
    local port out fifo add=(router add-forward red --dry-run --forward)
    for port in 9999 10000 20000 20001; do serve a $port; done
    nsenter --net=/run/netns/a socat UDP4-RECVFROM:15000,fork PIPE &
    ranges_work switch 'exit: public, exit_nodes: [n1], address: [203.0.113.100/24, "2001:db8::100/64"], gateway: 203.0.113.254' \
        203.0.113.100 2001:db8::100
    ranges_work host 'exit: host, exit_nodes: [n1]' 203.0.113.1 2001:db8::1
    check "host: from the host itself" "$(ask n1 203.0.113.1 20000)" "a 203.0.113.1"
    check_has "router show has the range" "$(node 1 router show red)" 10000-20000

    # Conntrack has not seen this connection of the host, and the peer sends first.
    on n1 nft 'table ip blind { chain i { type filter hook prerouting priority -300; tcp dport 12345 notrack; }
        chain o { type filter hook output priority -300; tcp sport 12345 notrack; }; }' || exit 1
    mkfifo "$LAB_DIR/late"
    exec {fifo}<>"$LAB_DIR/late"
    nsenter --net=/run/netns/far socat -u - TCP4-LISTEN:81 <&"$fifo" &
    nsenter --net=/run/netns/n1 socat -u TCP4:198.18.0.9:81,sp=12345,retry=30 - >"$LAB_DIR/late.out" &
    echo early >&"$fifo"
    until_none "the host has an untracked connection from a port in the range" lacks early cat "$LAB_DIR/late.out"
    on n1 nft delete table ip blind
    echo late >&"$fifo"
    until_none "and keeps it" lacks late cat "$LAB_DIR/late.out"

    check_has "ephemeral ports are a warning" "$(node 1 "${add[@]}" tcp=30000-40000,to=a 2>&1)" "ephemeral ports of n1"
    on n1 sh -c 'echo 80,32000-40000 >/proc/sys/net/ipv4/ip_local_reserved_ports' || exit 1
    out=$(node 1 "${add[@]}" tcp=30000-40000,to=a 2>&1)
    check_has "the plan has the range" "$out" "Forward TCP 30000-40000 of the host to the same ports of a"
    check_none "reserved ports are not ephemeral" found ephemeral <<<"$out"
    on n1 nft 'table ip other { chain d { type nat hook prerouting priority -100; tcp dport 31000 dnat to 172.17.0.2
        udp dport { 31001, 31500 } dnat to 172.17.0.2; }; }' || exit 1
    on n1 iptables-nft -t nat -A PREROUTING -p tcp -m multiport --dports 7,31002 -j DNAT --to 172.17.0.2 || exit 1
    for port in 31000 31001 31002; do
        until_none "a range warns of another program's port $port" lacks ":$port" node 1 "${add[@]}" tcp=30000-31100,udp=30000-31100,to=a
    done
    on n1 nft 'delete table ip other; delete table ip nat'
    must 1 router remove-forward red --forward tcp=10000-20000,udp=10000-20000,to=a
    check "remove-forward closes one range" "$(answering far 203.0.113.1,10000 2001:db8::1,10000)" 2001:db8::1,10000
}

# One UDP flow from b to a neighbour of the hosts, on which both ends keep sending.
stream_end() { # namespace, socat address
    ping -n -i 0.3 127.0.0.1 | nsenter --net="/run/netns/$1" socat - "$2" >>"$LAB_DIR/stream-$1" 2>/dev/null &
    streams+=($!)
}
closes() { # name, spec, UDP port, address and port of b's forward
    local streams=()
    red "$2, host_networks: allow"
    check_has "$1: host networks can be opened" "$(ask b 203.0.113.254 80)" far
    stream_end far "UDP4-LISTEN:$3"
    wait_until eval "on far ss -Hlun | grep -q :$3"
    stream_end b "UDP4:203.0.113.254:$3"
    until_none "$1: a flow runs" lacks bytes cat "$LAB_DIR/stream-b"
    red "$2, host_networks: block"
    check_none "$1: blocked, also a subnet of another node" answering b 203.0.113.254 172.16.0.9 2001:db8::254
    : >"$LAB_DIR/stream-b" 2>"$LAB_DIR/stream-far"
    check_has "$1: the outside is open" "$(ask b 198.18.0.9 80)" far
    check "$1: a neighbour can use a forward" "$(ask far "$4" "$5")" "b 203.0.113.254"
    check_has "$1: and so can a guest" "$(ask c "$4" "$5")" "b "
    check "$1: another router's address is open" "$(pings b 203.0.113.110)" yes
    check_has "$1: why" "$(node 1 why n2/b 172.16.0.9 80 2>&1)" "172.16.0.0/24, a subnet of node n2"
    check_none "$1: the flow has stopped in both directions" cat "$LAB_DIR"/stream-{b,far}
    check_none "$1: although both ends send" kill "${streams[@]}"
}
step_networks() {
    red "$by_host, host_networks: allow"
    check "the subnets answer" "$(pings b 172.16.0.9) $(pings b 2001:db8::254)" "yes yes"
    closes host "$by_host" 7001 203.0.113.1 8080
    closes switch "$by_switch" 7002 203.0.113.101 80
    must 1 router set red --host-networks allow --yes
}

# How many attempts in a row fail before the first retransmission would be sent.
refusals() { # guest, SOCK_STREAM or SOCK_DGRAM, attempts
    on "$1" perl -MSocket=:all -e 'my ($type, $n) = (eval $ARGV[0], 0);
        $SIG{ALRM} = sub { print $n; exit };
        for (; $n < $ARGV[1]; $n++) {
            alarm 1;
            socket my $s, AF_INET6, $type, 0;
            my $to = pack_sockaddr_in6 80, inet_pton AF_INET6, "2001:db8:9::9";
            last if connect $s, $to and send $s, "x", 0 and defined recv $s, my $data, 1, 0;
        }
        print $n' "$2" "$3"
}
fails_at_once() { # when, UDP attempts
    local guest
    for guest in a b; do
        until_is "$1: $guest's TCP connections are refused" 50 refusals $guest SOCK_STREAM 50
        until_is "$1: and its UDP packets" "$2" refusals $guest SOCK_DGRAM "$2"
    done
    check_has "$1: IPv6 is routed within the tenant" "$(ask c fd00:1::12 80)" "b "
}
step_ipv6() {
    red "exit: none"
    fails_at_once "no exit" 50
    red "$by_switch"
    fails_at_once "a switch without IPv6" 50
    red 'exit: public, exit_nodes: [n1], address: "2001:db8::100/64"'
    fails_at_once "no gateway" 50
    check_has "no gateway: the switch's own subnet is reached" "$(ask b 2001:db8::254 80)" far
    red "$by_host"
    check_has "a host with a route" "$(ask b 2001:db8:9::9 80)" far
    ip -n n1 route delete ::/0
    fails_at_once "a host without a route" 1
    ip -n n1 address delete 2001:db8::1/64 dev eth2
    fails_at_once "a host without an address" 1
}

exit_cluster 2
ip link set lo up
ip -n far address add 172.16.0.9/32 dev lo
ip -n n2 address add 172.16.0.2/24 dev eth0
strict n2
tenant_apply <<END
{kind: switch, name: public, nodes: all, spec: {uplink: eth3}}
{kind: router, name: red, nodes: all, spec: {$by_host, host_networks: allow}}
{kind: router, name: blue, nodes: [n2], spec: {exit: public, address: 203.0.113.110/24}}
{kind: firewall, name: http, spec: {in: [{tcp: 80}]}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: overlay, name: db, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.2.0.0/24, "fd00:2::/64"]}}
{kind: port, name: a, nodes: [n1], spec: {switch: web, type: veth, address: [10.1.0.11]}}
{kind: port, name: b, nodes: [n2], spec: {switch: web, type: veth, address: [10.1.0.12], firewall: http}}
{kind: port, name: c, nodes: [n1], spec: {switch: db, type: veth, address: [10.2.0.13]}}
END
tenant_guest 1 a 10.1.0.11/24 fd00:1::11/64
tenant_guest 2 b 10.1.0.12/24 fd00:1::12/64
tenant_guest 1 c 10.2.0.13/24 fd00:2::13/64
for name in far b; do serve $name 80; done
strict n1
check "a later default does not reach an exit" "$(on n1 sh -c 'sort -u /proc/sys/net/ipv4/conf/x[rt]-*/rp_filter')" 2

for step in ${EXIT_STEPS:-paths listeners ranges networks ipv6}; do "step_$step"; done
check_none "the logs" nodes_log_faults
lab_end
