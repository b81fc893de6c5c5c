#!/usr/bin/env bash
# `karctl why FROM TO [PORT]` against real packets through routers, firewalls and exits.
#
#     router red, exit host:        n1: a ══ web 10.1.0.0/24      n2: b ══ db 10.2.0.0/24
#     router blue, exit pub on n2:  n1: x, n2: y ══ app 10.1.0.0/24
#
# test: netns 1s 15%
# test.vm: kernel 180s 100%
# needs: vrf
. "$(dirname "$0")/trace_lib.sh"

section "traces through routers" vrf || lab_end_skipped

tenant_cluster 2
ip -batch - <<<'link add eth3-2 up master eth2 type veth peer name eth3 netns n2'
tenant_apply <<'END'
{kind: switch, name: pub, nodes: [n2], spec: {uplink: eth3}}
{kind: router, name: red, spec: {exit: host, host_networks: allow, forwards: [{tcp: 8080, to: "10.2.0.12:80"}]}}
{kind: router, name: blue, spec: {exit: pub, host_networks: allow, exit_nodes: [n2], address: 203.0.113.100/24, forwards: [{address: 203.0.113.101, to: 10.1.0.11}]}}
{kind: firewall, name: client, spec: {out: [{tcp: [80, 81]}, {icmp: true, to: db}]}}
{kind: firewall, name: server, spec: {in: [{icmp: true}, {tcp: 80, from: [web, 203.0.113.0/24]}]}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: overlay, name: db, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.2.0.0/24, "fd00:2::/64"]}}
{kind: overlay, name: app, nodes: all, spec: {underlay: eth1, router: blue, subnet: 10.1.0.0/24}}
{kind: port, name: a, nodes: [n1], spec: {switch: web, type: veth, address: 10.1.0.11, guest_mac: "02:00:00:00:00:11", firewall: client}}
{kind: port, name: b, nodes: [n2], spec: {switch: db, type: veth, address: 10.2.0.12, guest_mac: "02:00:00:00:00:12", firewall: server}}
{kind: port, name: x, nodes: [n1], spec: {switch: app, type: veth, address: 10.1.0.11}}
{kind: port, name: y, nodes: [n2], spec: {switch: app, type: veth, address: 10.1.0.12}}
END
tenant_guest 1 a 10.1.0.11/24 # and IPv6 by SLAAC
tenant_guest 2 b 10.2.0.12/24
tenant_guest 1 x 10.1.0.11/24
tenant_guest 2 y 10.1.0.12/24
for server in b:80 b:81 b:82 a:80 x:80 y:80 far:80 n1:80; do serve "${server%:*}" "${server#*:}"; done

agree <<'END'
a b 80                           | a 10.2.0.12,80         | passes  | outbound rule 1*routes from web to db*inbound rule 2
a.red.internal b ping6           | a fd00:2::ff:fe00:12   | passes  | outbound rule 2*inbound rule 1
a b 81                           | a 10.2.0.12,81         | dropped | firewall server on n2: no inbound rule
a b 82                           | a 10.2.0.12,82         | dropped | firewall client on n1*also dropped at firewall server
b 10.1.0.11 80                   | b 10.1.0.11,80         | dropped | firewall client on n1
b 10.2.0.1                       | b 10.2.0.1             | passes  | the gateway of db
a 10.1.0.1 80                    | a 10.1.0.1,80          | dropped | router red on n1
b 10.1.0.12 80                   | b 10.1.0.12,80         | dropped | overlay web on n2: no guest
x b 80                           | x 10.2.0.12,80         | dropped | router blue on n1: *router red
a 203.0.113.254 80               | a 203.0.113.254,80     | passes  | an address of the host
a 192.0.2.1 80                   | a 192.0.2.1,80         | dropped | exit red on n1: *node n1
203.0.113.254 203.0.113.2 8080   | far 203.0.113.2,8080   | passes  | forward 1 translates*10.2.0.12:80*inbound rule 2
203.0.113.254 203.0.113.1 8080   | far 203.0.113.1,8080   | dropped | exit red on n2: the forward is open on n2
x 203.0.113.254 80               | x 203.0.113.254,80     | passes  | active exit node is n2*source to 203.0.113.101
203.0.113.254 blue/10.1.0.11 80  | far 203.0.113.101,80   | passes  | translates 203.0.113.101:80 to 10.1.0.11:80*port x
y 203.0.113.101 80               | y 203.0.113.101,80     | passes  | forward 1*port x
a 203.0.113.101 80               | a 203.0.113.101,80     | passes  | exit red*exit blue*port x
203.0.113.254 203.0.113.100 80   | far 203.0.113.100,80   | dropped | exit blue on n2: router blue has no forward
END
traces 2 "10.1.0.11 matches several ports" 203.0.113.254 10.1.0.11
traces 1 "port y has no IPv6 address" x y ping6

fix_opens a 10.2.0.12,81 a b 81
fix_opens far 203.0.113.100,80 203.0.113.254 y 80

# Both routers forward one port, each on its own host. Both hosts have 172.17.0.1, as with Docker.
for host in n1 n2; do ip -n $host address add 172.17.0.1/16 dev eth0; done
tenant_apply <<'END'
{kind: router, name: red, spec: {exit: host, host_networks: allow, exit_nodes: [n1], forwards: [{tcp: 8080, to: "b:80"}]}}
{kind: router, name: blue, spec: {exit: host, host_networks: allow, exit_nodes: [n2], forwards: [{tcp: 8080, to: "y:80"}]}}
{op: set, kind: port, name: a, spec: {firewall: null}}
{op: set, kind: port, name: b, spec: {firewall: null}}
END
agree <<'END'
203.0.113.254 203.0.113.1 8080   | far 203.0.113.1,8080   | passes  | exit red*port b
203.0.113.254 203.0.113.2 8080   | far 203.0.113.2,8080   | passes  | exit blue*port y
a 172.17.0.1 8080                | a 172.17.0.1,8080      | passes  | exit red*port b
x 172.17.0.1 8080                | x 172.17.0.1,8080      | passes  | exit blue*port y
a 203.0.113.2 8080               | a 203.0.113.2,8080     | dropped | exit red on n1: *node n2
END

lab_end
