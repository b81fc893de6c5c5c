#!/usr/bin/env bash
# The forwarding and neighbour entries that every node derives from the addresses of ports. Needs no VRF.
#
#      n1  a .11 ──────────────── web ══╗   b and c share .50; m may run on n2 and n3;
#      n2  b .12, m .14 ───────── web ══╣   x has no guard and no address of its own
#      n3  c .13, m .14, x ────── web ══╝
#
# test: netns 5s 45%
. "$(dirname "$0")/tenant_lib.sh"

port() { # name, nodes, last byte of its addresses, further fields
    echo "{kind: port, name: $1, nodes: [$2], spec: {switch: web, type: veth, address: [10.1.0.$3], guest_mac: \"02:00:00:00:00:$3\"${4:+, $4}}}"
}
# The guest sends nothing by itself.
silent_guest() { # node, port[:namespace], address
    local name=${2#*:}
    ip netns add "$name"
    on "$name" sh -c 'echo 1 >/proc/sys/net/ipv6/conf/default/disable_ipv6'
    until_none "$2 is there" ip -n "n$1" link set "${2%:*}-gst" netns "$name" name eth0
    ip -n "$name" -batch - <<<"link set eth0 up"$'\n'"address add $3/24 dev eth0"
}
neighbour() { # namespace, address
    local words
    read -ra words < <(ip -n "$1" neighbour show nud all to "$2")
    echo "${words[4]:--}"
}
endpoint() { # node, MAC address
    local mac key to found=-
    while read -r mac _ _ key to _; do
        [ "$mac $key" != "$2 dst" ] || found=$to
    done < <(bridge -n "n$1" fdb show br web)
    echo "$found"
}
announce() { on "$1" busybox arping -q -U -c 1 -w 1 -I eth0 "$2"; } # namespace, address
# Announcements are repeated, as VRRP does: one may come before the bridge has reported its sender.
taken_over() { # namespace, address, observer, MAC address
    announce "$1" "$2"
    differs "$4" neighbour "$3" "$2"
}

tenant_cluster 3
tenant_apply <<END
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, learning: gossip, subnet: [10.1.0.0/24]}}
END
tenant_apply <<END
$(port a n1 11)
$(port b n2 12 "shared: [10.1.0.50]")
$(port c n3 13 "shared: [10.1.0.50]")
$(port m "n2, n3" 14)
{kind: port, name: x, nodes: [n3], spec: {switch: web, type: veth}}
END
silent_guest 1 a 10.1.0.11
silent_guest 2 b 10.1.0.12
silent_guest 3 c 10.1.0.13
silent_guest 2 m:m2 10.1.0.14
silent_guest 3 m:m3 10.1.0.14
silent_guest 3 x 10.1.0.99
for name in b c m2 m3 x; do serve $name 80; done
read -r tunnel _ < <(ip -n n1 -brief link show master web type vxlan)

until_is "a silent guest has a neighbour entry" 02:00:00:00:00:12 neighbour n1 10.1.0.12
until_is "and a forwarding entry" 198.51.100.2 endpoint 1 02:00:00:00:00:12
counter_start n3 'arp daddr ip 10.1.0.12' "$tunnel"
check "it is reached" "$(ask a 10.1.0.12 80)" "b 10.1.0.11"
check "and no ARP request for it was flooded" "$(counted n3)" none
counter_start n3 'arp daddr ip 10.1.0.99' "$tunnel"
check "an address that no port has is found by flooding" "$(ask a 10.1.0.99 80) $(counted n3)" "x 10.1.0.11 some"

# --- shared addresses ---
ip -n b address add 10.1.0.50/32 dev eth0
check "a shared address is reached" "$(ask a 10.1.0.50 80)" "b 10.1.0.11"
ip -n b address delete 10.1.0.50/32 dev eth0
ip -n c address add 10.1.0.50/32 dev eth0
until_none "gratuitous ARP of its new owner reaches a guest on another node" taken_over c 10.1.0.50 a 02:00:00:00:00:13
check "and the new owner answers" "$(ask a 10.1.0.50 80)" "c 10.1.0.11"

# --- no binding overrides a port ---
# Each forged address precedes a proper one of the same node, so the other nodes have had it by then.
ip -n c -batch - <<<$'address add 10.1.0.99/32 dev eth0\naddress add 10.1.0.77/32 dev eth0'
ip -n x -batch - <<<$'address add 10.1.0.12/32 dev eth0\naddress add 10.1.0.98/32 dev eth0\nlink set eth0 address 02:00:00:00:00:99'
until_none "x has a new MAC address" taken_over x 10.1.0.99 n1 02:00:00:00:00:99
announce c 10.1.0.77
announce c 10.1.0.99
announce x 10.1.0.12
until_none "an unguarded guest may add an address" taken_over x 10.1.0.98 n1 02:00:00:00:00:99
check "but not that of a port" "$(neighbour n1 10.1.0.12) $(neighbour n3 10.1.0.12)" "02:00:00:00:00:12 02:00:00:00:00:12"
check "a guarded guest gets no other address" "$(neighbour n1 10.1.0.77) $(neighbour n1 10.1.0.99)" "- 02:00:00:00:00:99"
ip -n c address delete 10.1.0.99/32 dev eth0
ip -n x -batch - <<<$'address delete 10.1.0.12/32 dev eth0\nlink set eth0 address 02:00:00:00:00:12'
announce x 10.1.0.98
ip -n x link set eth0 address 02:00:00:00:00:98
until_none "x has yet another MAC address" taken_over x 10.1.0.98 n1 02:00:00:00:00:98
check "the MAC address of a port has not moved" "$(endpoint 1 02:00:00:00:00:12)" 198.51.100.2
check "not on the forger's node either" "$(ask c 10.1.0.12 80)" "b 10.1.0.13"

# --- a port on several nodes ---
check "before its guest is heard, a port is on its first node" "$(ask a 10.1.0.14 80)" "m2 10.1.0.11"
ip -n m2 address flush dev eth0
announce m3 10.1.0.14
check "it follows its guest" "$(ask a 10.1.0.14 80)" "m3 10.1.0.11"
check "also for the guests of its former node" "$(ask b 10.1.0.14 80)" "m3 10.1.0.12"
node_kill 1
node_start 1
node_ready 1
check "a restart keeps the location" "$(ask a 10.1.0.14 80) $(endpoint 1 02:00:00:00:00:14)" "m3 10.1.0.11 198.51.100.3"

# --- repairs ---
for link in "$tunnel" web; do
    ip -n n1 -batch - <<<"link set $link down"$'\n'"link set $link up"
    until_is "after a flap of $link: the neighbour entry" 02:00:00:00:00:12 neighbour n1 10.1.0.12
    check "after a flap of $link: packets" "$(ask a 10.1.0.12 80)" "b 10.1.0.11"
done

must 1 port delete b --force --no-wait
until_is "the entries go with the port" - neighbour n1 10.1.0.12
until_is "also the forwarding entry" - endpoint 1 02:00:00:00:00:12
check_none "no sanitizer report" nodes_log_faults
nodes_stop
lab_end
