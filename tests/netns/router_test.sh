#!/usr/bin/env bash
# Routers without an exit, judged by packets: gateways, isolation from the host, the host's own
# settings, drift, and encryption.
#
#      n1  a 10.1.0.11 ── web ══╗ red                n1  x 10.1.0.11 ── www ══╗ blue
#      n2  b 10.1.0.12 ── web ══╝                    n2  y 10.1.0.12 ── www ══╝
#      n2  c 10.2.0.13 ── db, s 10.2.0.50 without a port address
#
# test: netns 1s 30%
# test.vm: kernel 200s 100%
# needs: vrf
. "$(dirname "$0")/tenant_lib.sh"

if ! section "routers" vrf; then
    kard_start
    karctl init --node n1 >/dev/null || exit 1
    check_has "a kernel without VRF refuses a router" "$(karctl router create red --yes 2>&1)" "lacks VRF"
    lab_end_skipped
fi

overlay() { # name, router, number of its subnets, further fields
    echo "{kind: overlay, name: $1, nodes: all, spec: {underlay: eth1, router: $2, subnet: [10.$3.0.0/24, \"fd00:$3::/64\"]${4:+, $4}}}"
}
port() { # name, node, overlay, address
    echo "{kind: port, name: $1, nodes: [$2], spec: {switch: $3, type: veth, address: [$4], guest_mac: \"02:00:00:00:00:${4##*.}\"}}"
}
advertised() { ip -n n1 -6 route show default proto ra | cut -d ' ' -f 1,5; }
repairs() { node 1 metrics | grep '^kar_drift_repairs_total'; }
rules() { ip -n n1 "-$1" rule show pref 0 | cut -f 2 | cut -d ' ' -f 4 | paste -sd ' '; }

tenant_wires 2
# The host has the address of guest c, and a default route from a router advertisement.
ip -n n1 -batch - <<<$'address add 10.2.0.13/32 dev lo\nroute delete ::/0'
# A neighbour advertisement without the router flag would withdraw that route (RFC 4861 §7.2.5).
on far sh -c 'echo 1 >/proc/sys/net/ipv6/conf/eth0/forwarding'
nsenter --net=/run/netns/far dnsmasq --no-daemon --conf-file=/dev/null --port=0 --enable-ra --ra-param=eth0,4,1800 \
    --dhcp-range=2001:db8::,ra-only --dhcp-leasefile=/dev/null 2>/dev/null &
# On n2 new interfaces have no IPv6, and rp_filter is strict. On n1 services accept connections from VRFs.
on n2 sh -c 'cd /proc/sys/net; echo 1 >ipv6/conf/default/disable_ipv6; for link in all default; do echo 1 >ipv4/conf/$link/rp_filter; done'
on n1 sh -c 'echo 1 >/proc/sys/net/ipv4/tcp_l3mdev_accept'
until_is "the host has an advertised route" "default eth2" advertised
tenant_join
# A neighbour that uses n1 as its router.
machine_make near eth0 fd00:a::9/64
ip -n n1 address add fd00:a::1/64 dev eth0 nodad
ip -n near route add 2001:db8::/64 via fd00:a::1
ip -n far route add fd00:a::/64 via 2001:db8::1
on n1 sh -c 'echo 0 >/proc/sys/net/ipv4/conf/all/send_redirects' # as the WireGuard driver will
before=$(tenant_snapshot 1)

tenant_apply <<END
{kind: router, name: red, nodes: all}
{kind: router, name: blue, nodes: all}
$(overlay web red 1)
$(overlay db red 2)
$(overlay www blue 1)
$(port a n1 web 10.1.0.11)
$(port b n2 web 10.1.0.12)
$(port c n2 db 10.2.0.13)
$(port x n1 www 10.1.0.11)
$(port y n2 www 10.1.0.12)
{kind: port, name: s, nodes: [n2], spec: {switch: db, type: veth, guard: false}}
END
check_none "overlapping subnets cause no warning" found -i "warning.*\(overlap\|10\.\)" "$LAB_DIR/out"
tenant_guest 1 a 10.1.0.11/24 fd00:1::ff:fe00:11/64
tenant_guest 2 b 10.1.0.12/24
tenant_guest 2 c 10.2.0.13/24 fd00:2::ff:fe00:13/64 fd00:2::abcd/64
tenant_guest 2 s 10.2.0.50/24
tenant_guest 1 x 10.1.0.11/24
tenant_guest 2 y 10.1.0.12/24
for name in b c y; do serve $name 80; done
serve n1 22

# --- routing ---
check "two tenants have the same subnet" "$(ask a 10.1.0.12 80), $(ask x 10.1.0.12 80)" "b 10.1.0.11, y 10.1.0.11"
check "an address of the host does not shadow a guest's" "$(ask a 10.2.0.13 80)" "c 10.1.0.11"
check "routing on one node" "$(ask b 10.2.0.13 80)" "c 10.1.0.12"
check "IPv6 routing" "$(pings a fd00:2::ff:fe00:13)" yes
check "a private IPv6 address is learned" "$(pings a fd00:2::abcd)" yes
check "a silent guest with an address of its own is found" "$(pings a 10.2.0.50)" yes
check "the full MTU passes" "$(pings a 10.2.0.13 -M "do" -s 1422)" yes
check "the gateway answers" "$(pings a 10.1.0.1) $(pings a fd00:1::1) $(pings a fe80::1%eth0) $(pings c fd00:2::1)" "yes yes yes yes"
check_has "router show" "$(node 1 router show red)" "web: 10.1.0.1/24, fd00:1::1/64, fe80::1/64"

# --- the host ---
check "the host's service runs" "$(ask far 203.0.113.1 22)" "n1 203.0.113.254"
check_none "a guest reaches no service or address of the host" answering a 10.1.0.1,22 10.2.0.1,22 fd00:1::1,22 \
    192.0.2.1 192.0.2.1,22 198.51.100.2 203.0.113.254 2001:db8::1 2001:db8::254
check_none "nor another tenant" answering x 10.2.0.13 10.2.0.13,22 10.2.0.1
check "the host keeps its advertised route" "$(advertised)" "default eth2"
check "its neighbour reaches it" "$(pings near fd00:a::1)" yes
check_none "but is not routed" answering near 2001:db8::254
must 1 nic set eth1 --forwarding ipv6
check "unless an object asks for forwarding" "$(pings near 2001:db8::254)" yes
must 1 nic set eth1 --unset forwarding
on n1 sh -c 'cd /proc/sys/net/ipv6/conf; for link in eth0 eth1 eth2; do echo 1 >$link/accept_ra; done; echo 0 >all/forwarding'
check "forwarding that is turned off is repaired" "$(pings a fd00:2::ff:fe00:13)" yes
check_none "but only for guests" answering near 2001:db8::254

# --- restart and drift ---
nodes_settle "$patience"
table=$(ip -n n1 vrf show) repaired=$(repairs)
node_kill 1
node_start 1
node_ready 1
nodes_settle "$patience"
check "a restart keeps the tables" "$(ip -n n1 vrf show)" "$table"
check "and repairs nothing" "$(repairs)" "$repaired"
ip -n n1 rule delete pref 0 l3mdev
until_is "the policy rule is repaired" "[l3mdev-table] local" rules 4
ip -n n1 route flush vrf red type unreachable
until_none "the unreachable route is repaired" lacks unreachable ip -n n1 route show vrf red
on n1 sh -c 'echo 0 >/proc/sys/net/ipv4/conf/web/forwarding'
check "a sysctl is repaired" "$(ask a 10.2.0.13 80)" "c 10.1.0.11"
ip -n n1 link delete red
check "a deleted VRF is repaired" "$(ask a 10.2.0.13 80) $(pings a fd00:2::ff:fe00:13)" "c 10.1.0.11 yes"
ip -n n1 -batch - <<<$'link set db down\nlink set db up'
check "and a switch that was down" "$(ask a 10.2.0.13 80) $(pings a fd00:2::ff:fe00:13)" "c 10.1.0.11 yes"
must 1 router rename red green
check "a renamed router routes" "$(ask a 10.2.0.13 80) $(pings a fd00:2::ff:fe00:13)" "c 10.1.0.11 yes"
node_kill 1
ip -n n1 link delete green
check_none "without its VRF and without kard, a switch is closed" answering a 10.1.0.1,22 192.0.2.1 203.0.113.254
node_start 1
node_ready 1
nodes_settle "$patience"

# --- encryption ---
tenant_apply <<END
$(overlay web green 1 "encrypt: true")
$(overlay db green 2 "encrypt: true")
END
check "a router over encrypted overlays" "$(ask a 10.2.0.13 80) $(pings a fd00:2::ff:fe00:13)" "c 10.1.0.11 yes"
counter_start n1 'udp dport 4789 @th,224,16 0x0800 @th,336,32 0x0a02000d' eth1 # from 10.2.0.13
check "sends nothing in the clear" "$(pings a 10.2.0.13) $(counted n1)" "yes none"
counter_start n1 'udp dport 4789 @th,224,16 0x0800 @th,336,32 0x0a01000c' eth1 # from 10.1.0.12
check "unlike the other tenant" "$(pings x 10.1.0.12) $(counted n1)" "yes some"

# --- the end ---
on n1 nft delete table netdev count
tenant_delete_all
until_none "the host is as it was" tenant_changes 1 "$before"
check_none "no sanitizer report" nodes_log_faults
nodes_stop
lab_end
