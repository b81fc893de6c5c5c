#!/usr/bin/env bash
# IPv6 addresses that guests choose: a guarded neighbour cannot take one, and a firewall protects it.
#
#     red   web fd00:1::/64:  c (n1, the client)  t (n1, takes addresses)  near (n1)  away (n2)  m (migrates)
#
# test: netnslong 1s 15%
# test.vm: kernel 150s 100%
# needs: vrf bridge_conntrack
. "$(dirname "$0")/tenant_lib.sh"
section "private addresses" vrf bridge_conntrack || lab_end_skipped
. "$(dirname "$0")/open_flows.sh"

port() { # name, node, number, further fields
    printf '{kind: port, name: %s, nodes: [n%d], spec: {type: veth, switch: web, guest_mac: "02:00:00:00:00:%s", %s}}\n' "$@"
}
server_of() { # address
    local answer
    answer=$(flows spread tcp c "$1" 80 1)
    echo "${answer%/*}"
}
uses() { # guest, address
    ip -n "$1" address add "$2/64" dev eth0 nodad || exit 1
    flows serve "$1" "$2" 80 >/dev/null
}
is_claimed() { until_none "$1" lacks "${2#fd00:1::} . 02:00:00:00:00:$3" on n1 nft list set bridge kar guard_holders; } # what, address, number
# As keepalived does. The first frame comes from that address, and the second from the guest's own.
announces() { # address
    on t /usr/bin/python3 -S - "$1" <<'END'
import socket, sys
for source in sys.argv[1], "fd00:1::ff:fe00:13":
    s = socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6)
    s.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
    s.bind((source, 0))
    target = socket.inet_pton(socket.AF_INET6, sys.argv[1])
    s.sendto(bytes.fromhex("8800000020000000") + target + bytes.fromhex("0201020000000013"),
             ("ff02::1", 0, 0, socket.if_nametoindex("eth0")))
END
}
keeps() { # what, guest, address
    counter_start c "ether saddr 02:00:00:00:00:13 ip6 saddr $3"
    announces "$3"
    check "$1" "$(server_of "$3") $(counted c)" "$2 none"
}

tenant_cluster 2
tenant_apply <<END
{kind: router, name: red, nodes: all}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: firewall, name: open, spec: {in: [{tcp: 80, udp: 80-83}]}}
{kind: firewall, name: narrowed, spec: {in: [{tcp: 80, udp: 80-83, icmp: true}]}}
$(port c 1 11 ""; port away 2 12 ""; port t 1 13 "firewall: open"; port near 1 14 "firewall: narrowed"; port m 1 15 "")
END
tenant_guest 1 c fd00:1::ff:fe00:11/64
tenant_guest 2 away fd00:1::ff:fe00:12/64
tenant_guest 1 t fd00:1::ff:fe00:13/64
tenant_guest 1 near fd00:1::ff:fe00:14/64
tenant_guest 1 m fd00:1::ff:fe00:15/64

# --- the guard ---

for guest in near:14 away:12 m:15; do
    name=${guest%:*} address=fd00:1::a${guest#*:}
    uses "$name" "$address"
    until_is "$name uses an address of its choice" "$name" server_of "$address"
    is_claimed "the guards of n1 know that" "$address" "${guest#*:}"
    uses t "$address"
    keeps "its neighbour cannot take it" "$name" "$address"
done
check_has "why names the cause" "$(node 1 why t@fd00:1::a12 c 80 2>&1)" "another guest uses that address"
check_has "the drops list the address" "$(node 1 port show t --drops)" fd00:1::a12
check_none "nft can load its own listing" eval "on n1 nft list ruleset | unshare -n nft -c -f -"

on n1 nft flush ruleset
is_claimed "the claims return with the tables" fd00:1::a12 12
node_kill 1 2>/dev/null
keeps "they hold while kard is stopped" away fd00:1::a12
on n1 nft 'flush set bridge kar guard_holders; flush set bridge kar guard_claimed'
node_start 1
is_claimed "a new kard has the claims of other nodes" fd00:1::a12 12
is_claimed "and its own" fd00:1::a14 14

must 1 port set m --nodes n2
announces fd00:1::a15
wait_until quietly ip -n n2 link set m-gst netns m
on m sh -c 'echo 0 >/proc/sys/net/ipv6/conf/m-gst/accept_dad; exec ip -batch -' <<<"link set m-gst name eth0
    address add fd00:1::a15/64 dev eth0 nodad
    link set eth0 up"
until_is "an address follows its guest to another node" m server_of fd00:1::a15
keeps "and is not free meanwhile, or afterwards" m fd00:1::a15

for guest in away:12 near:14; do
    name=${guest%:*} address=fd00:1::a${guest#*:}
    ip -n "$name" address delete "$address/64" dev eth0
    until_is "an address that $name has given up goes to its neighbour" t eval "announces $address; server_of $address"
done

# --- the firewall ---

arrives() { # port, the end of the MAC address
    counter_start near "udp dport $1"
    ip -n c neighbour replace fd00:1::b lladdr "02:00:00:00:00:$2" dev eth0
    on c socat -u - "UDP6-SENDTO:[fd00:1::b]:$1,bind=[fd00:1::ff:fe00:11]:7000" <<<x
    counted near
}
uses near fd00:1::b
until_is "a firewall admits connections to a private address" near server_of fd00:1::b
check "and their fragments from the router" "$(pings n1 fd00:1::b -I red -s 4000)" yes
counter_start c 'icmpv6 type destination-unreachable'
check "a datagram for a closed port arrives" "$(arrives 81 14)" some
until_is "and is refused" some counted c
check "a flow is answered" "$(arrives 80 14)" some
must 1 firewall set narrowed --in tcp=80
check "and stops without its rule" "$(arrives 80 14)" none
check "a flooded frame does not open it" "$(arrives 80 99) $(arrives 80 14)" "none none"
check "nor does one to the neighbour that allows the port" "$(arrives 80 13) $(arrives 80 14)" "none none"
check "a flow that only the neighbour has admitted" "$(arrives 82 13)" none
counter_start c 'udp sport 82'
on near socat -u - "UDP6-SENDTO:[fd00:1::ff:fe00:11]:7000,bind=[fd00:1::b]:82" <<<x
check "can still be opened by the guest" "$(counted c) $(arrives 82 14)" "some some"

check_none "the logs" nodes_log_faults
lab_end
