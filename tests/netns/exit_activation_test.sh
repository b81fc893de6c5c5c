#!/usr/bin/env bash
# While a prefix of an exit replaces one that it contains, or the reverse, the addresses in both are
# filtered as before. Each sender floods, because the kernel's commit takes only milliseconds.
#
# test: netns 1s 15%
# test.vm: kernel 120s 100%
# needs: vrf bridge_conntrack
. "$(dirname "$0")/exit_lib.sh"

ROUNDS=5

count() { # namespace, hook
    on "$1" nft "table inet test { counter $2 {}; chain $2 { type filter hook $2 priority 0; udp dport 7 counter name $2; }; }" || exit 1
}
counted() { on "$1" nft -j list counter inet test "$2" | gojq '.nftables[1].counter.packets'; } # namespace, hook
flood() { # namespace, source, destination
    on "$1" nft reset counters table inet test >/dev/null
    nsenter --net="/run/netns/$1" python3 -c 'import socket, sys, time
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.bind((sys.argv[1], 0))
while True:
    s.sendto(b"x", (sys.argv[2], 7))
    time.sleep(0.0005)' "$2" "$3" &
    sender=$!
    until_none "$1 sends from $2 to $3" eval "[ \"\$(counted $1 output)\" -gt 0 ] || echo nothing"
}
flood_stop() { kill $sender && wait $sender 2>/dev/null; }
replace_route() {
    for ((round = 0; round < ROUNDS; round++)); do
        must 1 port set b --routes 172.20.0.0/16 --yes
        must 1 port set b --unset routes --yes
    done
}
blocks() { on n1 nft list set inet kar exit_host_networks4 | grep -oF "$1"; } # prefix

exit_cluster 1
ip -n n1 -batch - <<<"link add lan up type veth peer name lan-peer
    address add 172.21.2.1/24 dev lan" || exit 1
tenant_apply <<END
{kind: switch, name: public, nodes: all, spec: {uplink: eth3}}
{kind: router, name: red, nodes: all, spec: {exit: public, exit_nodes: [n1], nat: false, host_networks: block, \
    address: 203.0.113.100/24, gateway: 203.0.113.254}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: 10.1.0.0/24}}
{kind: port, name: a, nodes: [n1], spec: {switch: web, type: veth, address: 10.1.0.11, routes: [172.20.2.0/24]}}
{kind: port, name: b, nodes: [n1], spec: {switch: web, type: veth, address: 10.1.0.12}}
END
tenant_guest 1 a 10.1.0.11/24
tenant_guest 1 b 10.1.0.12/24
ip -n a address add 172.20.2.1/32 dev lo || exit 1
ip -n far -batch - <<<"address add 172.20.2.9/32 dev lo
    address add 172.21.2.9/32 dev lo
    route add 172.20.0.0/16 via 203.0.113.100
    route add 10.1.0.0/24 via 203.0.113.100" || exit 1
count a output && count a input && count far output && count far input
check "the exit routes both ways" "$(pings a 198.18.0.9 -I 172.20.2.1) $(pings far 10.1.0.11 -I 198.18.0.9)" "yes yes"

flood a 172.20.2.1 198.18.0.9
replace_route
flood_stop
check "no datagram from behind a guest is lost" "$(counted far input)" "$(counted a output)"

flood far 172.20.2.9 10.1.0.11
replace_route
flood_stop
check "none with such a source enters from outside" "$(counted a input)" 0

until_is "the host's network is blocked" 172.21.2.0/24 blocks 172.21.2.0/24
flood a 10.1.0.11 172.21.2.9
for ((round = 0; round < ROUNDS; round++)); do
    ip -n n1 address add 172.21.0.1/16 dev lan
    until_is "a larger network replaces it" 172.21.0.0/16 blocks 172.21.0.0/16
    ip -n n1 address delete 172.21.0.1/16 dev lan
    until_is "and the reverse" 172.21.2.0/24 blocks 172.21.2.0/24
done
flood_stop
check "none reaches that network" "$(counted far input)" 0

check_none "no fault in a log" nodes_log_faults

cp /usr/sbin/nft "$LAB_DIR/nft" || exit 1
cat >"$LAB_DIR/failing-nft" <<END
#!/bin/bash
[ ! -f /dev/stdin ] || ! grep -q _copy /dev/stdin || exit 1
exec "$LAB_DIR/nft" "\$@"
END
chmod +x "$LAB_DIR/failing-nft" && mount --bind "$LAB_DIR/failing-nft" /usr/sbin/nft || exit 1
flood far 172.20.2.9 10.1.0.11
check_has "without a copy of the set, the change fails" "$(node 1 port set b --routes 172.20.0.0/16 --yes 2>&1)" \
    "nft could not replace a set"
check "and the guests keep their exit" "$(pings a 198.18.0.9 -I 172.20.2.1)" yes
umount --lazy /usr/sbin/nft || exit 1
must 1 port set b --routes 172.20.0.0/16 --yes
until_none "it succeeds once nft works" lacks 172.20.0.0/16 on n1 nft list table inet kar
flood_stop
check "no spoofed datagram has entered" "$(counted a input)" 0

nodes_settle "$patience"
check_none "no copy of a set remains" found '_copy\|swap_pending' <(on n1 nft list ruleset)
check "nothing counted as damage" "$(node 1 drift -o json | gojq -c '[.repaired[]?.text]')" "[]"
check_none "no other fault in a log" found -v "cannot replace an nftables set" <(nodes_log_faults)
nodes_stop
lab_end
