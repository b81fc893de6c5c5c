#!/usr/bin/env bash
# kard configures kard-guest for two routers with the same subnet. Needs a kernel with VRFs.
#
#  a, b, c ── web  (router red, exit: host) ─┐
#                                            ├─ n1 ── far: dnsmasq
#        x ── shop (router blue, no exit)   ─┘      c is on n2
#
# test: netns 1s 15%
# test.vm: kernel 100s 100%
# needs: vrf
. "$(dirname "$0")/tenant_lib.sh"
section "DHCP and DNS behind a router" vrf || lab_end_skipped

answer() { until_is "$1" "$2" resolve "${@:3}"; } # what, expected, arguments of resolve
router_is() { until_none "$1" lacks "$2" node 1 router show red; }

tenant_cluster 2
guest_service_pid=$(on n1 ss -Hxlp | sed -n 's/.*kard-guest\.sock.*pid=\([0-9]*\).*/\1/p')
nsenter --net=/run/netns/far -- dnsmasq -d -C /dev/null -z -a 203.0.113.254 --no-resolv --no-hosts \
    --host-record=example.org,192.0.2.99 2>/dev/null &
tenant_apply <<'END'
{kind: router, name: red, nodes: all, spec: {exit: host, host_networks: allow}}
{kind: router, name: blue, nodes: all}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: overlay, name: shop, nodes: all, spec: {underlay: eth1, router: blue, subnet: 10.1.0.0/24}}
{kind: port, name: a, spec: {switch: web, type: veth, address: 10.1.0.11, guard: false, guest_mac: "02:00:00:00:00:11"}}
{kind: port, name: c, nodes: n2, spec: {switch: web, type: veth, guest_mac: "02:00:00:00:00:13"}}
{kind: port, name: x, spec: {switch: shop, type: veth, address: 10.1.0.21}}
END
tenant_guest 1 a
tenant_guest 1 x
check "leases in both VRFs" "$(tenant_lease a), $(tenant_lease x)" \
    "10.1.0.11/24 10.1.0.1 10.1.0.1, 10.1.0.21/24 10.1.0.1 10.1.0.1"
[ "$lab_failed" = 0 ] || lab_end # all that follows would wait in vain
check "with the overlay's MTU" "$(ip -n a -j link show eth0 | gojq '.[0].mtu')" 1450
until_none "SLAAC" lacks fd00:1::ff:fe00:11/64 ip -n a address
until_none "and a default route" lacks "via fe80::1 dev eth0 proto ra" ip -n a -6 route
answer "a name" 10.1.0.11 a 10.1.0.1 a.red.internal
answer "over IPv6" fd00:1::ff:fe00:11 a fd00:1::1 a.red.internal aaaa
answer "the other tenant's own" 10.1.0.21 x 10.1.0.1 x.blue.internal
for server in 10.1.0.1 fd00:1::1; do
    until_none "over TCP to $server" lacks 10.1.0.11 on a drill -c /dev/null -Qt @$server a.red.internal
done
answer "an outside name, by the host's server" 192.0.2.99 a 10.1.0.1 example.org
until_none "not without an exit" lacks REFUSED on x busybox nslookup -type=a example.org 10.1.0.1
must 1 port create b --switch web --address 10.1.0.12
answer "a new port" 10.1.0.12 a 10.1.0.1 b.red.internal
check "has no AAAA record without a guest" "[$(resolve a 10.1.0.1 b.red.internal aaaa)]" "[]"

tenant_guest 2 c
answer "a silent guest on another node has one" fd00:1::ff:fe00:13 a 10.1.0.1 c.red.internal aaaa
on c sh -c 'cd /proc/sys/net/ipv6/conf/eth0; echo 0 >autoconf; echo 1 >accept_dad
    ip -6 address flush dev eth0 scope global; ip address add fd00:1::c/64 dev eth0'
answer "it follows an address of the guest's choice" fd00:1::c a 10.1.0.1 c.red.internal aaaa
check "which answers" "$(pings a fd00:1::c)" yes
ip -n c link set eth0 down
until_none "and goes with the guest" lacks 'ANSWER: 0' on a drill -c /dev/null @10.1.0.1 c.red.internal AAAA

node_kill 1
check "a lease while kard is stopped" "$(tenant_lease a)" "10.1.0.11/24 10.1.0.1 10.1.0.1"
answer "and an outside name" 192.0.2.99 a 10.1.0.1 example.org
kill -KILL "$guest_service_pid"
wait "$guest_service_pid" 2>/dev/null
tenant_guest_service 1
answer "also after a crash of kard-guest" 10.1.0.12 a 10.1.0.1 b.red.internal
check "in both VRFs" "$(tenant_lease x)" "10.1.0.21/24 10.1.0.1 10.1.0.1"
node_start 1
node_ready 1

kill -KILL "$guest_service_pid"
wait "$guest_service_pid" 2>/dev/null
router_is "without kard-guest the router is degraded" "systemctl start kard-guest.socket"
check_has "doctor says so" "$(node 1 doctor)" "guests on n1 get no DHCP"
tenant_guest_service 1
answer "a new kard-guest gets table and sockets" 10.1.0.12 a 10.1.0.1 b.red.internal
until_none "metrics" lacks 'kar_guest_service_up 1' node 1 metrics
answer "a new kard finds the guests' addresses" fd00:1::ff:fe00:11 a 10.1.0.1 a.red.internal aaaa

ip -n n1 link delete web
check "a recreated bridge is served" "$(tenant_lease a)" "10.1.0.11/24 10.1.0.1 10.1.0.1"

ip -n far address add 203.0.113.53/24 dev eth0
nsenter --net=/run/netns/far -- dnsmasq -d -C /dev/null -z -a 203.0.113.53 --no-resolv --no-hosts \
    --host-record=example.net,192.0.2.98 2>/dev/null &
must 1 router set red --dns 203.0.113.53
answer "a name from the router's own server" 192.0.2.98 a 10.1.0.1 example.net

renew() { on a /usr/bin/python3 "$(dirname "$0")/guest_dns.py" renew 10.1.0.11 "$1" 020000000011; } # server
must 1 port delete b c
must 1 port set a --address 10.1.0.31
until_is "a renewal of the former address is refused" NAK renew 10.1.0.1
tenant_apply <<'END'
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.2.0.0/24, "fd00:2::/64"]}}
{kind: port, name: a, spec: {switch: web, type: veth, address: 10.2.0.11, guard: false, guest_mac: "02:00:00:00:00:11"}}
END
until_none "a former prefix is deprecated" lacks fd00:1::ff:fe00:11/64 ip -n a address show deprecated
answer "and the name has the new address" fd00:2::ff:fe00:11 a fd00:2::1 a.red.internal aaaa
until_is "rebinding from the former subnet is refused" NAK renew 255.255.255.255
must 1 overlay set web --subnet 10.2.0.0/24
until_none "the last prefix is withdrawn too" lacks fd00:2::ff:fe00:11/64 ip -n a address show deprecated

must 1 port delete a x
must 1 overlay delete shop web
until_none "the sockets go with the last overlay" on n1 ss -Hlntu 'sport = :8753 or sport = :8754'
check_none "and so does the saved table" ls "$LAB_DIR/n1/run/kard-guest"
lab_end
