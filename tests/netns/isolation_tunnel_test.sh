#!/usr/bin/env bash
# Only the endpoints of an overlay get frames into it, and its packets leave only by its underlay. Each
# intrusion is also tried with the filter off, where it must succeed.
#
#      guests red1, blue1, nat ── n1 ─┬─ eth0 192.0.2.0/24 (management) ──── neighbour
#      guest  red2 ────────────── n2 ─┤
#                                 n3 ─┴─ eth1 198.51.100.0/24, fd00:51::/64 ─ stranger
#
# test: netns 30s 25%
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"

# The command prints "none" while the overlay is filtered, and "some" while it is not.
is_stopped() { # what, overlay, command…
    must 1 overlay set "$2" --filter=false
    check "without the filter: $1" "$("${@:3}")" some
    must 1 overlay set "$2" --unset filter
    check "stopped: $1" "$("${@:3}")" none
}

nodes_make 3
nodes_wire eth1
for i in 1 2 3; do
    on n$i sh -c 'for f in /proc/sys/net/ipv4/conf/*/rp_filter /proc/sys/net/ipv6/conf/*/accept_dad; do echo 0 >$f; done'
done
machine_make stranger eth1 198.51.100.9/24
machine_make neighbour eth0 192.0.2.9/24
nodes_join
for i in 1 2 3; do must 1 nic set eth1 --node n$i --address 198.51.100.$i/24,fd00:51::$i/64; done
must 1 overlay create red --node n1,n2 --underlay eth1 --vni 5001
must 1 overlay create blue --node all --underlay eth1 --vni 5002
guest_make 1 red1 red 10.1.0.1/24
guest_make 2 red2 red 10.1.0.2/24
guest_make 1 blue1 blue 10.2.0.1/24
check "guests of one overlay reach each other" "$(reaches red1 10.1.0.2)" yes
check "also in fragmented outer packets" \
    "$(on n1 ip route add 198.51.100.2 dev eth1 mtu lock 1000 && on red1 ping -c 1 -w 9 -M dont -s 1400 10.1.0.2 >/dev/null; echo $?)" 0
on n1 ip route delete 198.51.100.2

# --- who may send --------------------------------------------------------------------------------

is_stopped "a machine on the underlay" red intrude stranger red1 id 5001 remote 198.51.100.1
is_stopped "a member that is no endpoint" red intrude n3 red1 id 5001 remote 198.51.100.1

ip -n neighbour -batch - <<<$'address add 198.51.100.2/32 dev eth0\nroute add 198.51.100.1 via 192.0.2.1 src 192.0.2.9'
is_stopped "the address of an endpoint, on another interface" red \
    intrude neighbour red1 id 5001 local 198.51.100.2 remote 198.51.100.1
ip -n neighbour address delete 198.51.100.2/32 dev eth0

# The host is isolated from blue, so this fails even where red has no filter.
ip -n blue1 -batch - <<END
route add 198.51.100.1 dev eth0
neigh add 198.51.100.1 dev eth0 lladdr $(ip -n n1 -j link show blue | gojq -r '.[0].address')
END
check "stopped: a guest of another tenant" "$(intrude blue1 red1 id 5001 remote 198.51.100.1)" none

must 1 switch create nat0 --node n1 --address 172.16.0.1/24
guest_make 1 nat nat0 172.16.0.2/24
ip -n nat route add default via 172.16.0.1
on n1 sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
on n1 nft 'table ip nat { chain out { type nat hook postrouting priority 100; ip saddr 172.16.0.0/24 masquerade; }; }'
check "a guest behind NAT reaches another node" "$(reaches nat 198.51.100.2)" yes
is_stopped "a guest whose gateway is the host" red intrude nat red1 id 5001 remote 172.16.0.1
is_stopped "a guest that NAT gives the address of an endpoint" red intrude nat red2 id 5001 remote 198.51.100.2

ip -n n1 -batch - <<<$'link add other up type vxlan id 77 remote 198.51.100.9 dstport 4789\naddress add 10.77.0.1/24 dev other'
ip -n stranger -batch - <<<$'link add other up type vxlan id 77 remote 198.51.100.1 dstport 4789\naddress add 10.77.0.9/24 dev other'
check "the VXLAN of another program works on the same port" "$(reaches stranger 10.77.0.1)" yes

# --- where packets leave -------------------------------------------------------------------------

leaks() {
    counter_start n2 'udp dport 4789 @th,96,24 5001'
    on red1 ping -c 2 -i 0.2 -W 0.3 10.1.0.2 >/dev/null
    on red1 ping -b -c 1 -W 0.3 10.1.0.255 >/dev/null 2>&1
    counted n2
}
must 1 overlay set red --filter=false
on n1 ip route add 198.51.100.2 via 192.0.2.2
check "without the filter: a route takes outer packets off the underlay" "$(leaks)" some
on n1 ip route delete 198.51.100.2
must 1 overlay set red --unset filter
on n1 ip route add 198.51.100.2 via 192.0.2.2
check "stopped: outer packets leave by another interface" "$(leaks)" none
until_none "status names the route" lacks "the route to 198.51.100.2 uses eth0" node 1 status
on n1 ip route delete 198.51.100.2
check "the overlay works again" "$(reaches red1 10.1.0.2)" yes

# --- IPv6 ----------------------------------------------------------------------------------------

# One ARP request in VNI 5006, in two fragments; the first has that many bytes of the UDP datagram.
fragments() {
    counter_start six1 'arp saddr ip 10.99.0.9'
    on stranger perl -MSocket=:all - "$1" <<'END' || return
my ($from, $to) = map { inet_pton(AF_INET6, $_) } "fd00:51::9", "fd00:51::1";
my $mac = "\2\0\0\0\0\x99";
my $arp = pack("nnCCn", 1, 0x800, 6, 4, 1) . $mac . inet_aton("10.99.0.9") . "\0" x 6 . inet_aton("10.99.0.1");
my $udp = pack("nnnnNN", 50000, 4789, 58, 0, 1 << 27, 5006 << 8) . "\xff" x 6 . $mac . "\x08\x06" . $arp;
my $sum = unpack("%32n*", $from . $to . pack("NN", length $udp, 17) . $udp);
$sum = ($sum & 0xffff) + ($sum >> 16) while $sum >> 16;
substr($udp, 6, 2) = pack("n", ~$sum & 0xffff);
socket(my $s, AF_INET6, SOCK_RAW, 44) or die "socket: $!";
my ($n, $id) = ($ARGV[0], int rand 1 << 30);
for (pack("CCnN", 17, 0, 1, $id) . substr($udp, 0, $n), pack("CCnN", 17, 0, $n, $id) . substr($udp, $n)) {
    send($s, $_, 0, pack_sockaddr_in6(0, $to)) or die "send: $!";
}
END
    on stranger ping -c 1 -w 9 fd00:51::1 >/dev/null && sleep 0.2 && counted six1
}
must 1 apply -f - <<'END'
kind: overlay
name: six
spec: {underlay: eth1, vni: 5006, endpoints: [{node: n1, address: "fd00:51::1"}, {node: n3, address: "fd00:51::3"}]}
END
guest_make 1 six1 six 10.6.0.1/24
guest_make 3 six3 six 10.6.0.3/24
ip -n stranger address add fd00:51::9/64 dev eth0 nodad
check "guests reach each other over IPv6" "$(reaches six1 10.6.0.3)" yes
check "the stranger reaches the node" "$(reaches stranger fd00:51::1)" yes
is_stopped "a machine on an IPv6 underlay" six intrude stranger six1 id 5006 remote fd00:51::1
is_stopped "IPv6 fragments" six fragments 16
check "stopped: a first fragment that ends before the VNI" "$(fragments 8)" none
must 1 overlay delete six --force

# --- an overlay on loopbacks ---------------------------------------------------------------------

for i in 1 2; do
    ip -n n$i -batch - <<<"address add 10.255.0.$i/32 dev lo"$'\n'"route add 10.255.0.$((3 - i)) via 198.51.100.$((3 - i))"
done
must 1 apply -f - <<'END'
kind: overlay
name: routed
spec: {underlay: lo, vni: 5007, endpoints: [{node: n1, address: 10.255.0.1}, {node: n2, address: 10.255.0.2}]}
END
guest_make 1 routed1 routed 10.7.0.1/24
guest_make 2 routed2 routed 10.7.0.2/24
ip -n n2 route replace 10.255.0.1 via 192.0.2.1
check "a routed overlay works with asymmetric routes" "$(reaches routed1 10.7.0.2)" yes
is_stopped "a machine that sends to a routed overlay" routed intrude stranger routed1 id 5007 remote 198.51.100.1
ip -n nat address add 10.255.0.2/32 dev eth0
is_stopped "a guest with the address of a routed endpoint" routed \
    intrude nat routed1 id 5007 local 10.255.0.2 remote 172.16.0.1

# --- a node that was removed ---------------------------------------------------------------------

removed_sends() {
    counter_start blue1 'arp saddr ip 10.2.0.3'
    ip -n blue3 neigh flush dev eth0
    on blue3 ping -c 1 -W 0.5 10.2.0.1 >/dev/null
    counted blue1
}
guest_make 3 blue3 blue 10.2.0.3/24
check "a member sends into its overlay" "$(removed_sends)" some
nodes_acceptors 3
node_kill 3 2>/dev/null
node 1 node remove n3 --force >"$LAB_DIR/out" 2>&1
code=$?
check "n3 is removed ($(cat "$LAB_DIR/out"))" $code 0
nodes_n=2
nodes_settle 120
check "the others have applied that" "$nodes_lack" ""
check "stopped: a node that was removed" "$(removed_sends)" none

check_none "no fault in a log" nodes_log_faults
nodes_stop
lab_end
