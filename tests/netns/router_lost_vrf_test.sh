#!/usr/bin/env bash
# A router's links stay closed while they are outside its VRF, and kar's own deletion never puts them there.
#
#     a 10.1.0.11 (n1) ── transit tunnel ── n2, the exit node ── switch public ── far
#
# test: netnslong 1s 15%
# test.vm: vm 45s 100%
# needs: vrf
. "$(dirname "$0")/exit_lib.sh"

watch_n2() { # UDP port
    local hook rules="add table inet seen; delete table inet seen; add table inet seen;"
    for hook in prerouting input forward; do
        rules+="add chain inet seen $hook { type filter hook $hook priority 100; };"
        rules+="add rule inet seen $hook udp dport $1 counter;"
    done
    on n2 nft "$rules" || exit 1
}

# Sends a datagram, and prints the hooks that such datagrams have passed on n2.
hooks_passed() { # namespace, address, UDP port
    on "$1" bash -c "echo >/dev/udp/$2/$3"
    on n2 nft list table inet seen | awk '$1 == "chain" { hook = $2 } /packets [1-9]/ { print hook }' | xargs
}

port=7000
passes() { # what, hooks, namespace, address
    watch_n2 $((++port))
    until_is "$1" "$2" hooks_passed "$3" "$4" $port
}

event_is_seen() { # prefix
    ip -n n1 -batch - <<<"route add blackhole $1"$'\n'"route delete $1" && grep -q "$1" "$LAB_DIR/events"
}

exit_cluster 2
tenant_apply <<'END'
{kind: switch, name: public, nodes: all, spec: {uplink: eth3}}
{kind: router, name: red, nodes: all, spec: {exit: public, exit_nodes: [n2], host_networks: allow, address: [203.0.113.100/24, "2001:db8::100/64"], gateway: [203.0.113.9, "2001:db8::9"]}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: port, name: a, nodes: [n1], spec: {type: veth, switch: web, address: 10.1.0.11}}
END
tenant_guest 1 a 10.1.0.11/24 fd00:1::11/64
nodes_settle 120
passes "the exit forwards" "prerouting forward" a 198.18.0.9

node_kill 2
links=$(ip -n n2 -j link show master red | gojq -r '.[].ifname')
check "the VRF has the switch, the transit tunnel and the exit's link" "$(wc -w <<<"$links")" 3
ip -n n2 link delete red || exit 1
on n2 bash -c 'echo 0 | tee /proc/sys/net/ipv4/conf/*/rp_filter' >/dev/null
on n2 bash -c 'echo 1 >/proc/sys/net/ipv4/conf/eth2/arp_ignore' # the node's own NIC is on the same wire
passes "without the VRF, a guest does not reach the exit node" prerouting a 192.0.2.2
passes "nor by IPv6" prerouting a 2001:db8::2
passes "nor the node's networks" prerouting a 192.0.2.1
passes "and the outside does not reach the node at the router's address" prerouting far 203.0.113.100

on n2 bash -c 'echo 1 >/proc/sys/net/ipv4/conf/eth0/forwarding'
ip -n n1 route add 198.19.9.9 via 192.0.2.2 && ip -n n2 route add 198.19.9.9 dev eth1 || exit 1
passes "a node that routes forwards between its own networks" "prerouting forward" n1 198.19.9.9
for link in $links; do
    ip -n n2 route replace 198.19.9.9 dev "$link" || exit 1
    passes "but not to the router's link $link" prerouting n1 198.19.9.9
done
ip -n n2 route delete 198.19.9.9 || exit 1

node_start 2
nodes_settle 120
passes "kard repairs the exit" "prerouting forward" a 198.18.0.9

ip -n n1 -o monitor link route >"$LAB_DIR/events" &
monitor=$!
wait_until event_is_seen 198.19.1.0/24 || exit 1
printf -- '---\n{op: delete, kind: %s, name: %s}\n' port a overlay web router red >"$LAB_DIR/documents"
must 1 apply -f "$LAB_DIR/documents" --force --yes
wait_until event_is_seen 198.19.2.0/24 || exit 1
kill $monitor
check_none "a deletion puts no route of the tenant in the host's table" found '^10.1.0.0/24 dev web proto' <"$LAB_DIR/events"
check_none "and leaves no port up without its switch" found '^[0-9]*: a@.*,UP.* noqueue state' <"$LAB_DIR/events"
check_none "the logs" nodes_log_faults
lab_end
