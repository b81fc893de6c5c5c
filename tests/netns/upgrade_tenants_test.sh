#!/usr/bin/env bash
# A cluster of a released version is upgraded node by node under its tenants' traffic. No connection is
# lost, whether it is busy or idle, and no forbidden packet arrives.
#
#     router red    exit switch on n1 and n2    red1: a (n1), b (n2), c (n3)    red2: d (n3)
#     router blue   exit host, encrypted        blue1: f (n1), g (n2)
#     switch lan    with a firewall             k l (n3)
#
# n1 and n2 have br_netfilter.
#
# test: netnslong 1s 15%
# test.vm: kernel 200s 100% RELEASE=7df7290e
# test.vm_0_4: kernel 200s 100% RELEASE=d363fe49
# test.vm_0_3: kernel 200s 100% RELEASE=3d4af2d
# needs: vrf bridge_conntrack br_netfilter wireguard
here=$(dirname "$0")
. "$here/release.sh"
release_build "${RELEASE:=7df7290e}"
. "$here/exit_lib.sh"
. "$here/open_flows.sh"
new_kard=$KARD new_karctl=$KARCTL
KARD=$release_kard KARCTL=$release_karctl

declare -A service_pid=()
tenant_guest_service() {
    guest_service_start "$LAB_DIR/n$1" nsenter --net="/run/netns/n$1" --
    service_pid[$1]=$guest_service_pid
}

port() { printf '{kind: port, name: %s, nodes: [n%d], spec: {type: veth, switch: %s, address: %s, %s}}\n' "$@"; }

exit_cluster 3
br_netfilter 0 3
tenant_apply <<END
{kind: switch, name: public, nodes: [n1, n2], spec: {uplink: eth3}}
{kind: switch, name: lan, nodes: [n3]}
{kind: router, name: red, nodes: all, spec: {exit: public, exit_nodes: [n1, n2], address: [203.0.113.100/24, "2001:db8::100/64"], \
    gateway: [203.0.113.254, "2001:db8::254"], \
    forwards: [{tcp: 2221, to: "10.1.0.11:81"}, {tcp: 2222, to: "10.1.0.13:81"}, {address: 203.0.113.101, to: 10.1.0.12}, \
    {address: 10.1.0.50, tcp: 86, targets: [c], check: none}]}}
{kind: router, name: blue, nodes: all, spec: {exit: host, forwards: [{tcp: 3000, to: 10.1.0.12}]}}
{kind: overlay, name: red1, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: overlay, name: red2, nodes: all, spec: {underlay: eth1, router: red, subnet: 10.2.0.0/24, firewall: web}}
{kind: overlay, name: blue1, nodes: all, spec: {underlay: eth1, router: blue, subnet: 10.1.0.0/24, encrypt: true}}
{kind: firewall, name: friends, spec: {in: [{icmp: true}]}}
{kind: firewall, name: web, spec: {in: [{tcp: 80-89, udp: 80-89}, {tcp: 90-91, from: friends}]}}
$(port a 1 red1 10.1.0.11 "firewall: friends"; port b 2 red1 10.1.0.12 "firewall: web")
$(port c 3 red1 10.1.0.13 "firewall: web"; port d 3 red2 10.2.0.11 "")
$(port f 1 blue1 10.1.0.11 ""; port g 2 blue1 10.1.0.12 "")
$(port k 3 lan 10.3.0.11 ""; port l 3 lan 10.3.0.12 "firewall: web")
END
tenant_guest 1 a 10.1.0.11/24 fd00:1::a/64
tenant_guest 2 b 10.1.0.12/24 fd00:1::b/64
for guest in 3:c:10.1.0.13 3:d:10.2.0.11 1:f:10.1.0.11 2:g:10.1.0.12 3:k:10.3.0.11 3:l:10.3.0.12; do
    IFS=: read -r number name address <<<"$guest"
    tenant_guest "$number" "$name" "$address/24"
done
nodes_acceptors 3
check "the exit works" "$(pings b 198.18.0.9)" yes
check "the encrypted overlay works" "$(pings f 10.1.0.12)" yes

# name, protocol, client, server, address, port. A forward needs the server's own port as well.
paths=("switched tcp a b 10.1.0.12 90" "ipv6 tcp a b fd00:1::b 82" "datagrams udp a c 10.1.0.13 83"
    "routed tcp a d 10.2.0.11 84" "local tcp c d 10.2.0.11 85" "out tcp c far 198.18.0.9 1000"
    "out6 tcp a far 2001:db8:9::9 1001" "floating tcp far b 203.0.113.101 86" "hairpin tcp c b 203.0.113.101 87"
    "host tcp f far 198.18.0.9 1002" "host-forward tcp far g 203.0.113.2 3000" "encrypted tcp f g 10.1.0.12 1003"
    "plain tcp k l 10.3.0.12 88" "balanced tcp a c 10.1.0.50 86")
for path in "${paths[@]}"; do
    read -r name protocol client server address number <<<"$path"
    opens "$name" "$protocol" "$client" "$server" "$address" "$number"
    check "$name is busy" "$(flows keep "$name" "$client" "$server")" yes
    [ "$protocol" = udp ] || opens "idle-$name" "$protocol" "$client" "$server" "$address" "$number"
done
# A connection whose first tracked packet is the server's.
opens reversed tcp d c 10.1.0.13 88
quietly on n3 conntrack -D -p tcp -d 10.1.0.13 --dport 88
check "only the client can resume a forgotten connection" "$(flows send reversed c d 1) $(flows send reversed d c 60)" "no yes"
for name in b d l; do serve $name 70 && serve $name 89; done
serve c 81

forbidden() { answering a 10.1.0.12,70 10.2.0.11,70 && answering k 10.3.0.12,70 && answering far 203.0.113.101,70; }
all_work() { # when
    for path in "${paths[@]}"; do check "$1: ${path%% *} goes on" "$(flows kept "${path%% *}")" yes; done
    check "$1: new connections open" "$(ask a 10.1.0.12 89), $(ask a 10.2.0.11 89), $(ask k 10.3.0.12 89), $(ask far 203.0.113.100 2222)" \
        "b 10.1.0.11, d 10.1.0.11, l 10.3.0.11, c 203.0.113.254"
    check_none "$1: the firewalls are closed" forbidden
    check "$1: a guest gets its lease" "$(tenant_lease d)" "10.2.0.11/24 10.2.0.1 10.2.0.1"
    until_is "$1: names resolve" 10.2.0.11 resolve a 10.1.0.1 d.red.internal
}
all_work "before"
hairpin_ports() { { ip -n n1 -d link && ip -n n2 -d link; } | grep -c 'hairpin on'; }
[ "$RELEASE" != d363fe49 ] || check "version 0.4 sets hairpin mode for a target on the exit node" "$(hairpin_ports)" 1

# Datagrams to closed ports, and from a forged address to an open one, without a pause.
pester() { # sender, destination, port, source
    nsenter --net="/run/netns/$1" /usr/bin/python3 -S - "${@:2}" <<'END' &
import socket, sys, time
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
s.bind((sys.argv[3], 7070))
while True:
    s.sendto(b"x", (sys.argv[1], int(sys.argv[2])))
    time.sleep(0.05)
END
}
ip -n a address add 10.1.0.99/32 dev lo
for name in b c d l; do counter_start $name 'udp sport 7070'; done
pester a 10.1.0.12 70 10.1.0.11
pester a 10.2.0.11 70 10.1.0.11
pester a 10.1.0.13 83 10.1.0.99
pester k 10.3.0.12 70 10.3.0.11
pester far 203.0.113.101 70 203.0.113.254

exit_before=$(holders 203.0.113.100)
KARD=$new_kard KARCTL=$new_karctl
# As the package does it. The active exit node is neither the first nor the last.
for i in 3 "${exit_before#n}" $((3 - ${exit_before#n})); do
    kill -TERM "${node_pid[$i]}" "${service_pid[$i]}"
    wait "${node_pid[$i]}" "${service_pid[$i]}"
    node_filter_holder "$i"
    tenant_guest_service "$i"
    node_start "$i"
    node_ready "$i"
    nodes_settle 180
    check "the cluster is in sync after n$i" "$nodes_lack" ""
    check_has "n$i has the new rules" "$(on "n$i" nft list table inet kar | head -n 3)" "flags owner"
    all_work "after n$i"
    check_has "n3 lists its drops" "$(node 3 port show l --drops)" tcp/70
    check "no forbidden datagram has arrived" "$(counted b) $(counted c) $(counted d) $(counted l)" "none none none none"
    [ "$i $RELEASE" != "3 3d4af2d" ] || check_has "an older node has no list" "$(node 3 port show b --drops)" "kard on n2 does not record drops"
    check "the exit node has stayed" "$(holders 203.0.113.100)" "$exit_before"
done
for drop in "b:10.1.0.11 udp/70" "d:10.1.0.11 udp/70" "a:out 10.1.0.99" "l:10.3.0.11 udp/70" "b:203.0.113.254 udp/70"; do
    until_none "the datagrams still reach their filter, $drop" lacks "${drop#*:}" eval "node 3 port show ${drop%%:*} --drops | tr -s ' '"
done
for path in "${paths[@]}"; do
    read -r name protocol client server _ <<<"$path"
    [ "$protocol" = udp ] || goes_on "$name has survived while idle" "idle-$name" "$client" "$server"
done
goes_on "so has a connection whose entry is reversed" reversed d c
check "no port keeps hairpin mode without the rules for it" "$(hairpin_ports)" 0
until_is "every object is active" '["active"]' eval "node 3 status -o json | gojq -c '.objects | keys'"

check_none "no fault in a log" nodes_log_faults
lab_end
