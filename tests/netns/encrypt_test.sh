#!/usr/bin/env bash
# An encrypted overlay carries its guests' frames, and puts none on a wire or takes one from it in the
# clear. One capture of both wires runs throughout. It must show the overlay red before encryption is
# turned on and after it is turned off, and never blue or six, which are encrypted from the start.
#
#      guest red1 ── n1 ─┬─ eth0 192.0.2.0/24 (management)
#      guest red2 ── n2 ─┤
#      guest red3 ── n3 ─┴─ eth1 198.51.100.0/24, fd00:51::/64
#
# test: netns 1s 45%
# test.vm: vm,vmasan 55s 100%
# needs: wireguard
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"

if ! section "encrypted overlays" wireguard; then
    lab_nics eth1
    ip address add 198.51.100.1/24 dev eth1
    kard_start
    karctl init --node n1 >/dev/null || exit 1
    out=$(karctl overlay create red --underlay eth1 --encrypt --yes 2>&1)
    check "refused without WireGuard" $? 1
    check_has "and says so" "$out" "this kernel lacks WireGuard"
    check_none "no clear tunnel is created instead" ip -o link show type vxlan
    lab_end_skipped
fi

step() { [ -z "${LAB_VERBOSE:-}" ] || echo "--- $1 (at $SECONDS s)"; }
tunnel_address() { ip -n "n$1" -o -6 address show dev kar-wg | sed 's/.*inet6 \([^/]*\).*/\1/'; }
peers() { on "n$1" wg show kar-wg endpoints | cut -f 2 | sort | xargs; }
endpoints() { bridge -n n1 fdb | sed -n 's/^00:00:00:00:00:00 dev [^ ]* dst \(.*\) self.*/\1/p' | sort -u; }
phase() { on n1 bash -c "echo phase-$1 >/dev/udp/198.51.100.2/9"; } # a mark in the capture
carries() { check "$1" "$(reaches_patiently red1 10.1.0.2)" yes; }

# An ARP request from 02:00:00:00:00:99 in red's VNI, as a clear packet of the member n2.
printf '\x08\0\0\0\0\x13\x89\0\xff\xff\xff\xff\xff\xff\2\0\0\0\0\x99\x08\x06\0\1\x08\0\6\4\0\1\2\0\0\0\0\x99\xc0\xa8\x63\x09\0\0\0\0\0\0\xc0\xa8\x63\1' \
    >"$LAB_DIR/packet"
injected() { # addresses of n1…; prints whether its guest got the frame
    counter_start red1 'arp saddr ip 192.168.99.9'
    on n2 bash -c 'for to in "${@:2}"; do cat "$1" >"/dev/udp/$to/4789" || exit; done' - "$LAB_DIR/packet" "$@" &&
        reaches red2 10.1.0.1 >/dev/null && counted red1
}

nodes_make 3
nodes_wire eth1
for i in 1 2 3; do on n$i sh -c 'echo 0 >/proc/sys/net/ipv6/conf/eth1/accept_dad'; done
on n1 sh -c 'echo 1 >/proc/sys/net/ipv4/conf/all/rp_filter'
on n3 sh -c 'echo 1 >/proc/sys/net/ipv6/conf/default/disable_ipv6'
capture=$LAB_DIR/wires.pcapng
dumpcap -q -f 'not port 8747' -i eth1 -i eth0 -w "$capture" >"$LAB_DIR/dumpcap.log" 2>&1 &
capture_pid=$!
nodes_join
until_none "the capture runs" test -s "$capture"
must 1 apply --timeout 3m -f - <<END
$(for i in 1 2 3; do echo "{kind: nic, name: eth1, nodes: n$i, spec: {address: [198.51.100.$i/24, 'fd00:51::$i/64']}}"$'\n---'; done)
{kind: overlay, name: red, nodes: all, spec: {underlay: eth1, vni: 5001}}
END
for i in 1 2 3; do guest_make $i red$i red 10.1.0.$i/24; done
secret=6b61722d736563726574 # "kar-secret"
nsenter --net=/run/netns/red1 ping -q -b -i 0.2 -p $secret 10.1.0.255 >/dev/null 2>&1 &
ping_pid=$!
carries "in the clear"
until_none "the capture has the secret" grep -aq kar-secret "$capture"
check "a clear overlay accepts a member's clear packet" "$(injected 198.51.100.1)" some

step "turned on, and created"
check_has "the plan names the interface" "$(node 1 overlay set red --encrypt --dry-run 2>&1)" \
    "Create the WireGuard interface with MTU 1440"
must 1 overlay set red --encrypt --timeout 3m
phase encrypted
must 2 overlay create blue --node all --underlay eth1 --vni 5002 --encrypt --timeout 3m
carries "encrypted"
check "also to a host that has IPv6 off by default" "$(reaches_patiently red1 10.1.0.3)" yes
on red1 ping -c 1 -w 20 -M "do" -s 1342 10.1.0.2 >/dev/null
check "a frame of the full MTU passes" $? 0
a1=$(tunnel_address 1) a2=$(tunnel_address 2) a3=$(tunnel_address 3)
check "ip: one WireGuard interface, and both tunnels on it" \
    "$(ip -n n1 -d -j link | gojq -r 'map(select(.linkinfo.info_kind | IN("wireguard", "vxlan")) | .linkinfo.info_data as $x
        | [$x.id // .ifname, .mtu, $x.link, $x.local6] | map(values) | join(" ")) | sort | join("; ")')" \
    "5001 1370 kar-wg $a1; 5002 1370 kar-wg $a1; kar-wg 1440"
bound=$(printf '%s via kar-wg\n' "$a2" "$a3" | sort)
check "bridge: each endpoint is bound to it" "$(endpoints)" "$bound"
read -r private k1 port _ < <(on n1 wg show kar-wg dump)
k2=$(on n2 wg show kar-wg public-key) k3=$(on n3 wg show kar-wg public-key)
check "wg: the port" "$port" 8749
check "wg: the peers" "$(on n1 wg show kar-wg dump | tail -n +2 | cut -f 1-4 | sort)" \
    "$(printf '%s\t(none)\t%s\t%s\n' "$k2" 198.51.100.2:8749 "$a2/128" "$k3" 198.51.100.3:8749 "$a3/128" | sort)"
check_has "the node's object has its public key" "$(node 2 node show n1 -o json)" "\"$k1 "

step "drift"
on n1 wg set kar-wg listen-port 9 peer "$k2" remove peer "$(wg genkey | wg pubkey)" endpoint 198.51.100.9:1 allowed-ips ::/0
red=$(ip -n n1 -o link show master red type vxlan | cut -d ' ' -f 2 | tr -d :)
bridge -n n1 fdb append 00:00:00:00:00:00 dev "$red" dst "$a2"
on n1 nft flush ruleset
until_is "an entry that is not bound is removed" "$bound" endpoints
until_is "peers are repaired" "198.51.100.2:8749 198.51.100.3:8749" peers 1
until_is "and the port" 8749 on n1 wg show kar-wg listen-port
carries "after the repair"

step "no kard and no firewall"
node_kill 1
kill -STOP "${node_pid[2]}" "${node_pid[3]}"
for i in 1 2; do on n$i nft flush ruleset; done
carries "without kard and firewall"
check "a member's clear packets are not accepted" "$(injected 198.51.100.1 192.0.2.1 fd00:51::1 ff02::1%eth1)" none
check "the same packet through WireGuard is" "$(injected "$a1%kar-wg")" some
# Even if a host on the underlay claims the address of the peer.
ip -n n1 neighbour add "$a2" dev eth1 lladdr 02:00:00:00:00:98
ip -n n1 route add "$a2/128" dev eth1
carries "a route does not divert the tunnel"
ip -n n1 link set kar-wg down
on red1 ping -c 2 -i 0.2 -W 1 10.1.0.2 >/dev/null
check "nothing passes while the interface is down" $? 1
ip -n n1 -batch - <<<"route delete $a2/128 dev eth1"$'\n'"neighbour delete $a2 dev eth1"$'\n'"link delete kar-wg"
check_none "the tunnels go with the interface" ip -n n1 -o link show type vxlan

step "a restart before any peer answers, with the port blocked"
nft 'table bridge fault { chain c { type filter hook forward priority 0;
    iifname "eth1-2" udp dport 8749 drop; oifname "eth1-2" udp dport 8749 drop; }; }'
node_start 1
node_ready 1
check "the keys are known without any peer" "$(reaches_patiently red1 10.1.0.3)" yes
kill -CONT "${node_pid[2]}" "${node_pid[3]}"
until_none "the overlay's state has no handshake" lacks "no WireGuard handshake" node 1 overlay show red
until_none "status names the port" lacks "UDP port 8749 is blocked" node 1 status
until_none "why names it" lacks "UDP port 8749 is blocked" node 1 why red1
until_none "doctor names it" lacks "UDP port 8749 is blocked" node 1 doctor
until_none "a metric counts it" eval "node 1 metrics | grep -q '^kar_tunnel_ends_without_handshake{name=\"red\".* 1$'"
nft delete table bridge fault
carries "after the restart"
until_none "show has the handshake" lacks "encrypted (handshake" node 1 overlay show red

step "learning by gossip"
nodes_settle 120
must 1 overlay set red --learning gossip --timeout 3m
carries "with learning by gossip"
mac=$(ip -n red2 -br link show eth0 | awk '{print $3}')
until_none "its entries are bound too" eval "bridge -n n1 fdb | grep -q '^$mac .* dst $a2 via kar-wg self extern_learn'"

step "a node is removed"
kill -STOP "${node_pid[3]}" # it keeps its keys and its tunnel
must 1 node remove n3 --force
until_is "it is no peer of n1" 198.51.100.2:8749 peers 1
until_is "nor of n2" 198.51.100.1:8749 peers 2
on red3 ping -c 2 -i 0.2 -W 1 10.1.0.1 >/dev/null
check "its guest is locked out" $? 1
carries "the others go on"
node_kill 3
ip -n n3 link delete kar-wg

step "turned off, and deleted"
node 1 export -o json >"$LAB_DIR/answers"
node 1 overlay show red -o json >>"$LAB_DIR/answers"
must 1 overlay delete blue --timeout 3m
carries "the interface stays for the other overlay"
phase after
must 1 overlay set red --unset encrypt --timeout 3m
check_has "turning it off warns" "$(<"$LAB_DIR/out")" "will no longer be encrypted"
carries "in the clear again"
on red1 ping -c 1 -w 20 -p $secret 10.1.0.2 >/dev/null
check_none "the interface is gone" ip -n n1 -o link show type wireguard
kill $ping_pid

step "an IPv6 underlay"
must 1 apply --timeout 3m -f - <<'END'
kind: overlay
name: six
spec: {underlay: eth1, vni: 5006, encrypt: true, endpoints: [{node: n1, address: "fd00:51::1"}, {node: n2, address: "fd00:51::2"}]}
END
check "wg: an IPv6 endpoint" "$(peers 1)" "[fd00:51::2]:8749"
check_has "ip: 150 bytes less" "$(ip -n n1 -o link show dev six)" "mtu 1350 "
for i in 1 2; do guest_make $i six$i six 10.6.0.$i/24; done
check "guests reach each other" "$(reaches_patiently six1 10.6.0.2)" yes
on six1 ping -c 1 -w 20 -M "do" -s 1322 10.6.0.2 >/dev/null
check "with the full MTU" $? 0
must 1 overlay delete six --force --timeout 3m
check_none "no residue" ip -n n2 -o link show type wireguard

step "the capture"
phase end
until_none "the capture is complete" grep -aq phase-end "$capture"
kill -INT $capture_pid
wait $capture_pid
# One line for each kind of frame in each phase, without ARP, the hosts' own ICMP and the test's packets.
# tshark takes minutes in the VM.
perl - "$capture" <<'END' | sort -u >"$LAB_DIR/seen"
open(my $in, "<:raw", $ARGV[0]) or die "$ARGV[0]: $!";
my $phase = "before";
while (read($in, my $head, 8) == 8) {
    my ($type, $length) = unpack("VV", $head);
    read($in, my $block, $length - 8);
    next if $type != 6; # an Enhanced Packet Block of pcapng
    my ($wire, $n) = unpack("Vx8V", $block);
    my $frame = substr($block, 20, $n);
    my $ether = unpack("x12n", $frame);
    my ($protocol, $at) = $ether == 0x800 ? (unpack("x23C", $frame), 34) : (unpack("x20C", $frame), 54);
    $phase = $1, next if $frame =~ /phase-(\w+)\n/ && $protocol == 17;
    print "$phase secret\n" if $frame =~ /kar-secret/;
    next if $ether == 0x806 || $ether == 0x88cc || $frame =~ /\x02\0\0\0\0\x99\x08\x06/;
    if ($ether != 0x800 && $ether != 0x86dd) { print "$phase ethertype $ether\n"; next }
    next if grep { $protocol == $_ } 0, 1, 2, 58; # MLD, ICMP, IGMP, ICMPv6
    my ($port, $kind, $vni) = unpack("x${at}x2nx4VN", $frame);
    print "$phase ", $protocol != 17 || $wire != 0 ? "protocol $protocol on wire $wire"
        : $port == 4789 ? "vni " . ($vni >> 8)
        : $kind < 1 || $kind > 4 ? "port $port"
        : $n == 1514 ? "full" : "wireguard", "\n";
}
END
seen() { sed -n "s/^$1 //p" "$LAB_DIR/seen" | xargs; }
check_has "the capture shows a clear overlay" "$(seen before)" "secret vni 5001"
check "while encrypted, it has only WireGuard, which fills the underlay's MTU" "$(seen encrypted)" "full wireguard"
check "then red in the clear again, and six encrypted" "$(seen after)" "full secret vni 5001 wireguard"

hex=$(base64 -d <<<"$private" | od -An -v -tx1 | tr -d ' \n')
check "the private key was read" ${#hex} 64
check_none "it is in no log, answer or database" found -ralF -e "$private" -e "$hex" "$LAB_DIR"/n?.log "$LAB_DIR/answers" \
    "$LAB_DIR"/n?/var
check_none "no fault in a log" nodes_log_faults
[ "$lab_failed" = 0 ] || tail -n 30 "$LAB_DIR/n1.log"
nodes_n=2 nodes_stop
lab_end
