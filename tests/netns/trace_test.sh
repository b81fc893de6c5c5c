#!/usr/bin/env bash
# `karctl why FROM TO [PORT]` against real packets, without routers and firewalls (trace_tenant_test.sh):
# endpoints, the guard, and faults of ports, tunnels and nodes.
#
#     n1: a, c ══ web 10.1.0.0/24 ══ n2: b          n1: x ══ other
#     n1: l ── lan, with the uplink eth2 ── far
#
# test: netns 30s 15%
. "$(dirname "$0")/trace_lib.sh"

tenant_cluster 2
tenant_apply <<'END'
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: overlay, name: other, nodes: all, spec: {underlay: eth1}}
{kind: switch, name: lan, nodes: [n1], spec: {uplink: eth2}}
{kind: port, name: a, nodes: [n1], spec: {switch: web, type: veth, address: [10.1.0.11, "fd00:1::11"], owner: shop}}
{kind: port, name: b, nodes: [n2], spec: {switch: web, type: veth, address: [10.1.0.12, "fd00:1::12"]}}
{kind: port, name: c, nodes: [n1], spec: {switch: web, type: veth, address: 10.1.0.13}}
{kind: port, name: x, nodes: [n1], spec: {switch: other, type: veth}}
{kind: port, name: l, nodes: [n1], spec: {switch: lan, type: veth}}
{kind: port, name: twin, nodes: [n1], spec: {switch: other, type: veth}}
{kind: port, name: twin, nodes: [n2], spec: {switch: other, type: veth}}
END
tenant_guest 1 a 10.1.0.11/24 fd00:1::11/64
tenant_guest 2 b 10.1.0.12/24 fd00:1::12/64
tenant_guest 1 c 10.1.0.99/24 fd00:1::13/64 # not the addresses of its port
tenant_guest 1 x 10.1.0.14/24
tenant_guest 1 l 203.0.113.50/24
serve b 80
guest_b="socat $!" # a guest without an owner is named after its process

agree <<'END'
a b               | a 10.1.0.12      | passes  | guard a*tunnel web*to n2*tunnel web*from n1
shop 10.1.0.12 80 | a 10.1.0.12,80   | passes  | tcp/80 over IPv4 from a (10.1.0.11) to b (10.1.0.12)
a b tcp6/80       | a fd00:1::12,80  | passes  | tcp/80 over IPv6 from a (fd00:1::11)
fd00:1::12 n1/a   | b fd00:1::11     | passes  | ping over IPv6 from b
l 203.0.113.254   | l 203.0.113.254  | passes  | out through its uplink eth2
c@10.1.0.99 b     | c 10.1.0.12      | dropped | guard c on n1: *10.1.0.99
b c@10.1.0.99     | b 10.1.0.99      | dropped | guard c on n1
a c ping6         | a fd00:1::13     | dropped | guard c on n1: port c lists no IPv6
x b               | x 10.1.0.12      | dropped | overlay other on n1: overlay other has no router
a 203.0.113.254   | a 203.0.113.254  | dropped | overlay web on n1
END
asker=2 agree <<<'b c | b 10.1.0.13 | dropped | port c on n1: the guest of port c does not have 10.1.0.13'
ip -n c address flush dev eth0 scope link
traces 1 "the result is not certain*does not answer for 10.1.0.13" b c
fix_opens c 10.1.0.12 c@10.1.0.99 b

traces 0 "to b (10.1.0.12)" a "$guest_b"
traces 2 "twin matches several ports*n?/twin or n?/twin" twin x
traces 1 "dropped at port twin on n2" x n2/twin
traces 2 "tcp/0 is not a protocol and port" a b tcp/0
for port in 443/tcp TCP=443 https tcp/https; do traces 0 "tcp/443 over" a b $port; done
traces 2 "both IPv4 and IPv6" 10.1.0.11 b ping6
traces 5 "nobody was not found" a nobody
traces 5 "neither endpoint is in the cluster" 203.0.113.77 203.0.113.78
traces 1 "the result is not certain*no port lists that address" a 10.1.0.77
as_json() { node 2 why a b udp/53 -o json | gojq -c '[.verdict, .protocol, .port, .to.node]'; }
until_is "the result as JSON" '["passes","udp",53,"n2"]' as_json

ip -n b link set eth0 down
agree <<<'a b | a 10.1.0.12 | dropped | port b on n2: port b has no link'
ip -n b link set eth0 up
ip link set eth2-1 down
agree <<<'l 203.0.113.254 | l 203.0.113.254 | dropped | switch lan on n1*eth2'

# The tunnel fails, which the guests of one node do not notice.
on n2 nft 'add table inet host; add chain inet host in { type filter hook input priority -20; }
    add rule inet host in udp dport 4789 drop'
agree <<'END'
a b           | a 10.1.0.12 | dropped | tunnel web on n*UDP port 4789
a c@10.1.0.99 | a 10.1.0.99 | passes  | both ports are on this node
END
on n2 nft delete table inet host
agree <<<'a b | a 10.1.0.12 | passes | tunnel web'

# Rules of other programs count only if they can drop the packet.
on n2 nft 'table ip host { chain nat { type nat hook postrouting priority 100; ip saddr 172.17.0.0/16 masquerade; }; }
    table bridge host { chain pass { type filter hook forward priority 0;
        iifname b tcp sport 80 drop; tcp dport 81 limit rate over 5/second drop; }; }'
agree <<'END'
a b    | a 10.1.0.12    | passes  | tunnel web
a b 80 | a 10.1.0.12,80 | dropped | tunnel web on n2: the firewall of n2 blocks the replies*rule 1 of chain pass
END
traces 1 "the result is not certain*the firewall of n2 may block this connection*rule 2" a b 81
on n2 nft 'delete table ip host; delete table bridge host'

# A paused node repairs nothing: its kernel counts, not the configuration.
must 1 node pause n1 --for 1h
ip -n c -batch - <<<$'address flush dev eth0\naddress add 10.1.0.98/24 dev eth0'
agree <<<'c@10.1.0.98 b | c 10.1.0.12 | dropped | guard c on n1'
on n1 nft flush ruleset
check "without its rules, the guard lets the packet pass" "$(pings c 10.1.0.12)" yes
asker=2 traces 1 "the result is not certain*guard c on n1: the kernel of n1 differs" c@10.1.0.98 b
ip -n n1 link set dev a nomaster
asker=2 agree <<<'a b | a 10.1.0.12 | dropped | port a on n1: port a is not attached to web'
must 1 node resume n1
agree <<<'a b | a 10.1.0.12 | passes | guard a'

node_kill 2
check "packets pass without the agent" "$(pings a 10.1.0.12)" yes
traces 1 "the result is not certain at tunnel web on n2" a b

lab_end
