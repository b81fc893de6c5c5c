#!/usr/bin/env bash
# The first tenant turns on connection tracking for all bridges of its host, and the last one turns it off. Another
# program's NAT and firewall must not notice, not even for a moment.
#
#     plain ─────────┬─ natbr ── n1 ── eth2 ── far
#     behind ── fwbr ┘             └── lonebr ── lone
#     server ── fwbr7i0 ─┬─ lanbr ── n1
#     neighbour ─────────┘
#     untagged ── vnet, tagged ── trunk.7 ── vrf_sdn
#
# test: netnslong 1s 15%
# test.vm: kernel 150s 100%
# needs: vrf vlan bridge_conntrack br_netfilter
. "$(dirname "$0")/exit_lib.sh"
. "$(dirname "$0")/open_flows.sh"

guest_on() { # name, bridge, network, host
    ip netns add "$1" && ip -n n1 link add "v-$1" up master "$2" type veth peer name eth0 netns "$1" &&
        ip -n "$1" -batch - <<<"address add $3.$4/24 dev eth0
            link set eth0 up
            route add default via $3.1" || exit 1
}
opens_flows() { # guest
    nsenter --net="/run/netns/$1" /usr/bin/python3 -BS -c 'import socket, time
while True:
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as s:
        s.sendto(b"x", ("203.0.113.254", 7000))
    time.sleep(0.003)' &
    senders+=($!)
}
packets() { on far nft -j list counter ip seen "$1" | gojq '.nftables[].counter.packets // empty'; }
all_translated() { # when
    check "$1: all flows are translated" "$(($(packets total) > 0)) $(packets untranslated)" "1 0"
    on far nft reset counters >/dev/null
}
broadcast() { on lone socat -u - UDP4-DATAGRAM:255.255.255.255:7001,broadcast <<<x; }
broadcast_arrives() { broadcast && on n1 nft list chain ip own "$1" | found 'packets 0 '; } # chain
status_after_broadcast() { broadcast && node 1 status; }
untracks_broadcasts() { on n1 nft list chain inet kar zone_lost | grep -c zones_untracked_broadcasts; }

tenant_cluster 1
ip -n n1 -batch - <<<"link add natbr address 02:00:00:00:01:01 up type bridge
    address add 172.30.0.1/24 dev natbr
    link add lonebr up type bridge
    address add 172.31.0.1/24 dev lonebr
    link add fwbr up type bridge
    link add fwln up master fwbr type veth peer name fwpr
    link set fwpr master natbr up" || exit 1
guest_on plain natbr 172.30.0 2
guest_on behind fwbr 172.30.0 3
guest_on lone lonebr 172.31.0 2
br_netfilter 0 1
on n1 sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward; exec nft -f -' <<<'table ip own {
    chain out { type nat hook postrouting priority 100; ip saddr 172.30.0.0/24 oifname eth2 masquerade; }
    chain in { type filter hook input priority 0; ct state invalid drop; udp dport 7001 counter; }; }' || exit 1
on far nft 'table ip seen { counter total {}; counter untranslated {}; chain c { type filter hook prerouting priority 0;
    ip saddr 172.30.0.0/24 counter name untranslated; udp dport 7000 counter name total drop; }; }' || exit 1
senders=()
opens_flows plain
opens_flows behind

must 1 router create red --exit host --yes
all_translated "the first tables"
must 1 router delete red --yes
all_translated "without tables"

# As on Proxmox VE.
on n1 iptables-nft -t raw -I PREROUTING -i fwbr -j CT --zone 1 || exit 1
br_netfilter 1 1

# A translated connection to a guest is tracked again in a firewall bridge that has no zone.
ip -n n1 -batch - <<<"link add lanbr up type bridge
    address add 172.29.0.1/24 dev lanbr
    address add fd00:29::1/64 dev lanbr nodad
    address add fd00:28::1/64 dev natbr nodad
    link add fwbr7i0 up type bridge
    link add fwln7i0 up master fwbr7i0 type veth peer name fwpr7p0
    link set fwpr7p0 master lanbr up
    link add lanbr.7 link lanbr up type vlan id 7
    address add fd00:27::1/64 dev lanbr.7 nodad" || exit 1
guest_on server fwbr7i0 172.29.0 2
guest_on neighbour lanbr 172.29.0 3
ip -n server link add eth0.7 link eth0 up type vlan id 7 && ip -n server address add fd00:27::2/64 dev eth0.7 nodad || exit 1
ip -n server address add fd00:29::2/64 dev eth0 nodad && ip -n plain address add fd00:28::2/64 dev eth0 nodad &&
    ip -n plain route add default via fd00:28::1 || exit 1
on n1 sh -c 'echo 1 >/proc/sys/net/ipv6/conf/all/forwarding; exec nft -f -' <<<'table inet lan {
    chain out { type nat hook postrouting priority 100; iifname natbr oifname { lanbr, lanbr.7 } masquerade; }
    chain in { type nat hook prerouting priority -100; iifname { eth2, lanbr } tcp dport 8080 dnat ip to 172.29.0.2:80
        iifname { eth2, lanbr } ip daddr 203.0.113.1 tcp dport { 21, 80, 1000 } dnat ip to 172.29.0.2; }
    ct helper ftp { type "ftp" protocol tcp; }
    chain helper { type filter hook prerouting priority 0; iifname eth2 tcp dport 21 ct helper set ftp; }
    chain guest { type filter hook forward priority 0; iifname fwbr7i0 ct state invalid drop
        iifname fwbr7i0 ct state != { established, related } th dport != { 21, 80, 81, 1000, 1024 } meta l4proto { tcp, udp } drop; }; }' || exit 1
serve server 80
serve server 82
on plain nft 'table inet refuses { chain c { type filter hook input priority 0; udp sport 81 reject; }; }' || exit 1
error_for_reply() { # address
    on server /usr/bin/python3 -BS -c 'import socket
s = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
s.settimeout(10)
s.bind(("::", 81))
s.connect(s.recvfrom(9)[1])
s.send(b"x")
s.recv(9)' 2>&1 &
    wait_until quietly on server sh -c 'ss -Hlun sport 81 | grep .'
    on plain socat -u - "UDP:$1:81" <<<x
    wait $!
}
[ -z "${KAR_MAY_UNLOAD:-}" ] || modprobe nf_nat_ftp || exit 1
serve server 1024
nsenter --net=/run/netns/server socat TCP4-LISTEN:21,fork,reuseaddr EXEC:"$LAB_DIR/ftp" &
ftp_server=$!
printf '%s\n' '#!/bin/sh' 'printf "220 ready\r\n"; read -r _' 'printf "227 Passive (172,29,0,2,4,0)\r\n"; read -r _' >"$LAB_DIR/ftp"
chmod +x "$LAB_DIR/ftp"
passive_transfer() {
    on far /usr/bin/python3 -BS -c 'import ftplib, socket
with socket.create_connection((ftp := ftplib.FTP("203.0.113.1", timeout=10)).makepasv(), 10) as data:
    print(data.recv(99).decode())' 2>&1
}
nsenter --net=/run/netns/server socat UDP6-RECVFROM:80,fork PIPE &
echo_server=$!
echoed() { # client, address
    on "$1" /usr/bin/python3 -BS -c 'import socket, sys
s = socket.socket(socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET, socket.SOCK_DGRAM)
s.settimeout(10)
s.sendto(bytes(4000), (sys.argv[1], 80))
print(len(s.recv(9000)))' "$2" 2>&1
}
echoed_with_one_id() { # client
    on "$1" /usr/bin/python3 -BS -c 'import socket, struct
s, raw = socket.socket(type=socket.SOCK_DGRAM), socket.socket(type=socket.SOCK_RAW, proto=socket.IPPROTO_RAW)
s.settimeout(10)
s.connect(server := ("172.29.0.2", 80))
datagram = struct.pack("!4H", s.getsockname()[1], 80, 2000, 0) + bytes(1992)
for flags, data in (0x2000, datagram[:1000]), (1000 // 8, datagram[1000:]):
    raw.sendto(struct.pack("!4H2B6x4s", 0x4500, 0, 1234, flags, 64, 17, socket.inet_aton(server[0])) + data, server)
print(len(s.recv(9000)))' 2>&1
}
server_answers() { # when
    local address
    check_has "$1: a forward" "$(ask far 203.0.113.1 8080)" "server "
    check_has "$1: also from its own bridge" "$(ask neighbour 203.0.113.1 8080)" "server "
    check_has "$1: and to the same port" "$(ask neighbour 203.0.113.1 80)" "server "
    [ -z "${KAR_MAY_UNLOAD:-}" ] || check_has "$1: a connection that a helper expects" "$(passive_transfer)" "server "
    check "$1: tagged fragments return" "$(echoed plain fd00:27::2)" 4000
    check "$1: fragments with the same ID return, with NAT and without" "$(echoed_with_one_id plain) $(echoed_with_one_id n1)" "1992 1992"
    for address in 172.29.0.2 fd00:29::2; do
        check_has "$1: $address answers" "$(ask plain $address 80)" "server "
        check "$1: also a ping" "$(pings plain $address)" yes
        check "$1: and one in fragments" "$(pings plain $address -s 4000)" yes
        check "$1: a datagram in fragments returns" "$(echoed plain $address)" 4000
        check "$1: also without NAT" "$(echoed n1 $address)" 4000
        check_has "$1: and with an error" "$(on plain socat -t 3 - "UDP:${address/fd00*/[$address]}:81" <<<x 2>&1)" refused
        check_has "$1: it gets an error too" "$(error_for_reply "${address/fd00*/[$address]}")" refused
        check_none "$1: its own firewall applies" answering plain $address,82
    done
}
server_answers "without a tenant"
opens old tcp plain server 172.29.0.2 1000
sleep 3 # kard reads the host's rules each second
must 1 router create red --exit host --yes
server_answers "with a tenant"
goes_on "an older connection goes on" old plain server
opens new6 tcp plain server fd00:29::2 1000
opens new4 tcp plain server 172.29.0.2 1000
opens newudp udp plain server 172.29.0.2 1000
opens forwarded tcp far server 203.0.113.1 1000
newer_go_on() { # when
    local flow
    for flow in new6:plain new4:plain newudp:plain forwarded:far; do
        goes_on "$1: ${flow%:*} goes on" "${flow%:*}" "${flow#*:}" server
    done
}
upgrade() {
    node_kill 1 2>/dev/null
    on n1 nft add chain bridge kar of_another_version
    node_start 1
    node_ready 1
    until_none "an upgrade replaces the tables" eval "on n1 nft list table bridge kar | found of_another_version"
    until_none "and the node converges" lacks converged node 1 status
}
newer_go_on "with a tenant"
upgrade
newer_go_on "after an upgrade"
check_none "a saved ruleset loads" eval "on n1 nft list table bridge kar | unshare -n nft -f -"
set_mtu() { for link in server:eth0 n1:{v-server,fwln7i0,fwpr7p0,fwbr7i0,lanbr}; do ip -n "${link%:*}" link set "${link#*:}" mtu "$1"; done; }
set_mtu 9000
until_is "fragments keep their size in a bridge with a larger MTU" 4000 echoed plain fd00:29::2
set_mtu 1500
must 1 router delete red --yes
newer_go_on "after the tenant"
server_answers "after the tenant"
upgrade
newer_go_on "after an upgrade without a tenant"
node_kill 1 2>/dev/null
on n1 nft flush set bridge kar zones_translated # as when the connections have ended
node_start 1
node_ready 1
until_none "the tracking ends with them" eval "on n1 nft list tables | found kar"
server_answers "without tracking"
must 1 router create red --exit host --yes
check_has "a new translated connection" "$(ask plain 172.29.0.2 80)" "server "
must 1 router delete red --yes
on n1 nft 'table ip strict { chain in { type filter hook input priority 0; udp dport 7001 ct state != new drop; }; }'
tables_after_broadcast() { broadcast && on n1 nft list tables | found kar; }
until_none "the tracking ends sooner if it loses broadcasts" tables_after_broadcast
on n1 nft delete table ip strict

# A switch keeps kar's tables.
must 1 switch create lan
ip -n n1 address add fd00:30::1/64 dev natbr nodad && ip -n behind address add fd00:30::3/64 dev eth0 nodad || exit 1
on n1 nft 'table inet guest { chain c { type filter hook forward priority 0;
    iifname fwbr meta l4proto tcp ct state != established tcp dport != 1000 drop; }; }' || exit 1
opens four tcp behind far 203.0.113.254 1000
opens six tcp behind n1 fd00:30::1 1000
# Proxmox VE's SDN gives the interfaces of a VRF their zone by a map.
ip -n n1 -batch - <<<"link add vrf_sdn up type vrf table 1001
    link add vnet up master vrf_sdn type bridge
    address add 172.32.0.1/24 dev vnet
    link add trunk up type bridge
    link add trunk.7 link trunk up master vrf_sdn type vlan id 7
    address add 172.33.0.1/24 dev trunk.7" || exit 1
guest_on untagged vnet 172.32.0 2
guest_on tagged trunk 172.34.0 2
ip -n tagged -batch - <<<"link add eth0.7 link eth0 up type vlan id 7
    address add 172.33.0.2/24 dev eth0.7" || exit 1
on n1 nft 'table inet sdn { chain c { type filter hook prerouting priority -310;
    ct zone set iifname map { "vrf_sdn" : 16384, "vnet" : 16384, "trunk.7" : 16384 }; }
    chain in { type filter hook input priority 0; udp dport 7002 ct zone 16384 counter; }; }' || exit 1
sleep 3 # kard reads the host's rules each second
must 1 router create red --exit host --yes
goes_on "a guest's own firewall still knows its connection" four behind far
goes_on "also in IPv6, for which the host sets no zone" six behind n1
on untagged socat -u - UDP4:172.32.0.1:7002 <<<x
on tagged socat -u - UDP4:172.33.0.1:7002 <<<x
until_none "a VRF's bridge and VLAN stay in its zone" lacks "packets 2 " on n1 nft list chain inet sdn in
all_translated "the first tenant, with br_netfilter"
until_none "the broadcast of a bridge's only guest is not invalid" broadcast_arrives in
on n1 nft 'flush chain ip own in; add rule ip own in iifname lonebr ct state { invalid, new } drop; add rule ip own in udp dport 7001 counter'
until_is "a firewall that would admit it only as untracked" 0 untracks_broadcasts
check_has "still drops it" "$(broadcast_arrives in)" "packets 0 "
for start in "" "ct state invalid drop; ct state untracked udp dport != 7001 accept; udp dport != 7001 drop;"; do
    on n1 nft "flush chain ip own in; table ip own { chain in { iifname != lonebr accept; $start
        udp dport 7001 ct state != new drop; }; chain later { type filter hook input priority 1; }; }"
    on n1 nft 'flush chain ip own later; add rule ip own later udp dport 7001 counter'
    until_none "a rule that needs a new broadcast is reported" lacks "blocks broadcasts or multicasts on lonebr" status_after_broadcast
    on n1 sh -c "$(node 1 doctor -o json | gojq -r 'first(.checks[] | select(.what | test("broadcasts"))).fix')"
    until_none "its fix works" broadcast_arrives later
    until_none "and ends the fault" quietly node 1 status
done
on n1 nft 'flush chain ip own in; add rule ip own in ct state new accept; add rule ip own in udp dport 67 drop'
quietly node 1 switch create guests --subnet 10.20.0.0/24
until_none "a rule for DHCP that needs a new connection is reported" lacks "blocks switch guests: DHCP" node 1 status
must 1 switch delete guests --yes
on n1 nft flush chain ip own in
must 1 router delete red --yes
all_translated "without a tenant"
goes_on "and the guest's connection" four behind far

must 1 router create red --exit host --yes
node_kill 1 2>/dev/null
tables=$(on n1 sh -c 'nft list table inet kar; nft list table bridge kar')
purge() { on n1 unshare --mount sh -c 'mount -t tmpfs none /var/lib && exec sh "$0" purge' "$lab_source/packaging/debian/kar.postrm"; }
by_hand() { grep '^nft .*table bridge kar' "$lab_source/docs/tasks/isolation.md" | quietly on n1 sh; }
for removal in {purge,by_hand}{,,,,}; do # tracking outlasts the rules only for a moment
    quietly on n1 nft list table inet kar || on n1 nft -f - <<<"$tables" || exit 1
    quietly on n1 conntrack -F # a later flow could get the port of one that loading left untranslated
    on far nft reset counters >/dev/null
    $removal
    all_translated "$removal"
    check_none "$removal leaves no table" eval "on n1 nft list tables | found kar"
done
node_start 1
node_ready 1
must 1 router delete red --yes

kill "${senders[@]}" $ftp_server $echo_server
check_none "no fault in a log" nodes_log_faults

if [ -n "${KAR_MAY_UNLOAD:-}" ]; then
    mkdir -p /etc/modprobe.d && echo 'install nf_conntrack_bridge /bin/false' >/etc/modprobe.d/missing.conf
    wait_until quietly rmmod nf_conntrack_bridge
    must 1 router create red
    quietly node 1 overlay create web --node n1 --underlay eth1 --router red --subnet 10.1.0.0/24 --yes
    until_none "without nf_conntrack_bridge a router works" lacks converged node 1 status
    br_netfilter 0 1 # it would reassemble them
    must 1 port create a --switch web --type veth --address 10.1.0.11
    tenant_guest 1 a 10.1.0.11/24
    on n1 nft 'table bridge seen { chain c { type filter hook postrouting priority 1000; oifname "vx-*" ip daddr 10.1.0.255 counter; }; }'
    fragments_like_dhcp a 10.1.0.255
    until_none "all fragments reach its tunnel" lacks "packets 3 " on n1 nft list table bridge seen
    check_has "and an exit names that module" "$(node 1 router set red --exit host --yes 2>&1)" nf_conntrack_bridge
fi
lab_end
