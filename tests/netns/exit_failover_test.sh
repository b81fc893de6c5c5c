#!/bin/bash
# An exit switch with two exit nodes. One that dies is replaced; one that only loses its agent is not.
# A drained one hands its connections over, and a routed exit leaves a node whose FRR has ended.
# Prints how long the failover took; tests/unit/agent/tenant/exit_failover_test.c asserts its deadline.
#
#     far ── outside ── public (n1, n2)      203.0.113.100, 2001:db8::100, floating 203.0.113.101
#                       web: a 10.1.0.11 on n3, b 10.1.0.12 on n2
#
# test: netns 1s 15%
# test.vm: vm,vmasan 85s 100%
# needs: vrf
# packages: frr
. "$(dirname "$0")/frr.sh"
. "$(dirname "$0")/exit_lib.sh"
. "$(dirname "$0")/streams.sh"

exit_cluster 3
tenant_apply <<'END'
{kind: switch, name: public, nodes: [n1, n2], spec: {uplink: eth3}}
{kind: router, name: red, nodes: all, spec: {exit: public, exit_nodes: [n1, n2], address: [203.0.113.100/24, "2001:db8::100/64"], gateway: [203.0.113.254, "2001:db8::254"], forwards: [{address: 203.0.113.101, to: 10.1.0.12}, {tcp: 2222, to: "10.1.0.11:80"}]}}
{kind: switch, name: edge, nodes: [n1, n2], spec: {address: 100.64.0.1/24, forwarding: ipv4, mtu: 1500}}
{kind: router, name: green, nodes: [n1, n2], spec: {exit: edge, exit_nodes: [n1, n2], address: 100.64.0.2/24, gateway: 100.64.0.1, announce: true}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: port, name: a, nodes: [n3], spec: {switch: web, type: veth, address: [10.1.0.11]}}
{kind: port, name: b, nodes: [n2], spec: {switch: web, type: veth, address: [10.1.0.12]}}
END
tenant_guest 3 a 10.1.0.11/24 fd00:1::11/64
tenant_guest 2 b 10.1.0.12/24
for name in far a b; do serve $name 80; done

traffic() { # when
    check "$1: out by the router's address" "$(ask a 198.18.0.9 80)" "far 203.0.113.100"
    check "$1: out by IPv6" "$(ask a 2001:db8:9::9 80)" "far $(full6 2001 db8 0 100)"
    check "$1: in by the floating address" "$(ask far 203.0.113.101 80)" "b 203.0.113.254"
    check "$1: in by a port" "$(ask far 203.0.113.100 2222)" "a 203.0.113.254"
}
traffic "at first"
check "out by the floating address" "$(ask b 198.18.0.9 80)" "far 203.0.113.101"
check "a guest reaches the floating address" "$(ask a 203.0.113.101 80)" "b 203.0.113.100"
# On a busy machine n2 may have been ready much earlier than n1.
if [ "$(holders 203.0.113.100)" != n1 ]; then
    node 1 router set red --exit-nodes n1 --yes --no-wait >/dev/null
    until_is "n1 takes over from a node that is no exit node any more" n1 holders 203.0.113.100
    node 1 router set red --exit-nodes n1,n2 --yes --no-wait >/dev/null
    until_none "n2 is a standby again" lacks xr- ip -n n2 -brief link
fi
until_is "n1 alone has the address" n1 holders 203.0.113.100
until_is "the router shows its active exit node" n1 exit_node 3 red

# n2 probes as soon as it suspects n1, and so has done it many times when n1 is unreachable.
state_of_n1() { node 2 status -o json | gojq -r '.nodes[] | select(.name == "n1").member'; }
takeovers() { grep -c 'n2 is the active exit node of router red' "$LAB_DIR/n2.log"; }
before=$(takeovers)
node_kill 1
until_is "n2 finds n1 unreachable" unreachable state_of_n1
sleep 3
check "an exit node without its agent keeps the role" "$(holders 203.0.113.100) $(exit_node 2 red)" "n1 n1"
check "and forwards" "$(ask a 198.18.0.9 80)" "far 203.0.113.100"
node_start 1
until_is "its agent resumes the role" n1 exit_node 1 red
until_is "and is heard again" alive state_of_n1
check "n2 has not taken over" "$(takeovers)" "$before"

# The flow of b was tracked on n2 while that was the standby.
flow_start a 198.18.0.9
flow_start b 198.18.0.9
check "both flows run" "$(flow_resumes a 0 | wc -l) $(flow_resumes b 0 | wc -l)" "1 1"
node_kill 1
cables 1 down
died=${EPOCHREALTIME/./}
resumed=$(flow_resumes a $((died + 500000)))
check "a flow resumes when the exit node has died" "${resumed:+yes}" yes
echo "failover_ms $(((${resumed:-0} - died) / 1000))"
check "also that of a guest on the new exit node" "$(flow_resumes b $((died + 500000)) | wc -l)" 1
traffic "after the failover"
check "the standby is active" "$(exit_node 3 red)" n2

# A reboot leaves none of the router's interfaces.
ip -n n1 -brief link | sed -n 's/^\(x[rt]-[0-9a-f]*\).*/link delete \1/p' | ip -n n1 -batch -
nsenter --net=/run/netns/n1 ip monitor address >"$LAB_DIR/addresses" &
watched() { ip -n n1 address replace 127.0.0.2/8 dev lo && lacks 127.0.0.2 cat "$LAB_DIR/addresses"; }
until_none "the addresses of n1 are watched" watched
cables 1 up
node_start 1
until_is "the returning node follows the active one" n2 exit_node 1 red
until_none "and is a standby" lacks 169.254.0.1 ip -n n1 neigh show nud permanent
check_none "it never had the router's addresses" found -E '203.0.113.10[01]|db8::100' "$LAB_DIR/addresses"
check "there is no failback" "$(ask a 198.18.0.9 80) $(exit_node 3 red)" "far 203.0.113.100 n2"

streams serve far 81 >/dev/null
streams_open <<'END'
remote tcp down a 198.18.0.9 81
local tcp down b 198.18.0.9 81
END
check_has "a drain moves the exit" "$(node 3 node drain n2)" "the exit of router red has moved to n1, with its connections"
check "and waits for that" "$(holders 203.0.113.100) $(holders 100.64.0.2)" "n1 n1"
streams_survive "after the drain"
must 3 node undrain n2

frr_start far
frr_load far <<'END'
router bgp 65000
 no bgp ebgp-requires-policy
 neighbor kar peer-group
 neighbor kar remote-as external
 bgp listen range 203.0.113.0/24 peer-group kar
END
node 3 export --for frr --asn 65001 --peer 203.0.113.254 >"$LAB_DIR/frr.conf" 2>/dev/null
for i in 1 2; do
    frr_start_on_node $i
    frr_load n$i <"$LAB_DIR/frr.conf"
    until_none "the peer learns the routed exit of n1" lacks 100.64.0.2 ip -n far route show via 203.0.113.1
done
kill "${frr_bgpd[1]}"
until_none "the standby takes over when bgpd ends" lacks 100.64.0.2 ip -n far route show via 203.0.113.2
until_none "and the status has the cause" lacks "n1 does not announce router green by BGP" node 3 status

check_none "the logs" nodes_log_faults
lab_end
