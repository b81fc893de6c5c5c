#!/usr/bin/env bash
# A fast switch with an overlay as its parent, judged by packets.
#
#     vale_overlay_test.sh [SCENARIO…]
#
#      n1  a, m1 ── fast ── blue ══╗ tunnels on eth1, 198.51.100.N      a, b, s: 10.1.0.1 to 3
#                      s ───┘      ║                                    m1 and m2 are one guest that
#      n2  b, m2 ── fast ── blue ══╝                                    migrates, 10.1.0.9
#
# test: netns 15s 40%
# needs: geneve wireguard
# shellcheck disable=SC2317 # scenarios are called by name
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"

declare -A service_pid
service_start() { # node
    KARD_ROOT=$LAB_DIR/n$1 vale_start nsenter --net="/run/netns/n$1"
    service_pid[$1]=$vale_pid
}
ask() { node "$1" "${@:3}" -o json | gojq -rc "$2"; } # node, program of gojq, arguments of karctl
state() { ask "$1" ".status.n$1.state" "$2" show "$3"; } # node, kind, name
why() { node 1 why "$1" 2>&1 | tr -s " "; }
mtu_of() { ip -n "$1" -j link show "$2" | gojq '.[0].mtu'; }
veths() { ip -n "n$1" -j link | gojq -r '[.[].ifname | select(test("^v[ou]-"))] | join(" ")'; }
tunnel_of() { ip -n "n$1" -j link show master blue type vxlan | gojq -r '.[].ifname // empty'; }
send_frame() { perl -e 'print pack("H*", shift =~ s/[: ]//gr)' "$2" | on "$1" socat -u - INTERFACE:eth0; } # guest, hex
answers() { on "$1" ping -c 1 -W 0.5 "$2" >/dev/null 2>&1 && echo yes || echo no; }
carries() { check "$1" "$(reaches_patiently a "${2:-10.1.0.2}")" yes; }

# 8 MiB of TCP from a to b. Prints what is wrong, also if no TSO frame entered the overlay.
bulk_tcp() {
    rm -f "$LAB_DIR/received"
    counter_start "n1" 'meta length > 2000' "$port_end"
    on b timeout 120 socat -u TCP-LISTEN:7,reuseaddr "CREATE:$LAB_DIR/received" &
    on a timeout 120 socat -u -b 65536 "OPEN:$LAB_DIR/data" TCP:10.1.0.2:7,retry=600,interval=0.1
    wait $!
    cmp "$LAB_DIR/data" "$LAB_DIR/received"
    differs some counted n1
}

# The guest leaves one port, which keeps its link, and announces itself on the other with one frame.
mac=02:00:00:00:00:09
rarp="ffffffffffff $mac 8035 0001 0800 06 04 0003 $mac 00000000 $mac 00000000"
garp="ffffffffffff $mac 0806 0001 0800 06 04 0001 $mac 0a010009 000000000000 0a010009"
migrates() { # what, from, to, frame
    local guest order="a b s" # first the one whose fast switch still has the old port
    [ "$2" = m1 ] || order="b a s"
    ip -n "$2" address flush dev eth0
    ip -n "$3" address add 10.1.0.9/24 dev eth0
    send_frame "$3" "$4"
    for guest in $order; do until_is "$1: $guest reaches the guest at $3" yes answers $guest 10.1.0.9; done
}

echo 1 >/proc/sys/net/ipv6/conf/default/disable_ipv6
head -c 8M /dev/urandom >"$LAB_DIR/data"
nodes_make 2
nodes_wire eth1
service_start 1
service_start 2
nodes_join
nodes_address eth1 198.51.100
must 1 overlay create blue --node all --underlay eth1 --vni 5001
must 1 vale create fast --node all --overlay blue
read -r port_end uplink_end < <(veths 1 | tr ' ' '\n' | sort | xargs)
guest_make 1 a --vale=fast 10.1.0.1/24
guest_make 2 b --vale=fast 10.1.0.2/24
guest_make 1 s blue 10.1.0.3/24
for i in 1 2; do
    guest_make $i m$i --vale=fast
    on m$i sh -c 'echo 1 >/proc/sys/net/ipv6/conf/eth0/disable_ipv6'
    ip -n m$i link set eth0 address $mac
done
for guest in a b s; do ip -n $guest neighbour add 10.1.0.9 lladdr $mac dev eth0; done # no ARP helps a move

scenario_traffic() {
    carries "guests on two nodes reach each other"
    carries "and a guest on the overlay's own switch" 10.1.0.3
    check "also from the other node" "$(reaches b 10.1.0.3)" yes
    check_none "bulk TCP crosses with TSO" bulk_tcp
    until_is "the vale" '["active","active","Fully Connected","Fully Connected","blue"]' \
        ask 1 '.[0] | [.status[].state, .live[].label, .live.n2.parent]' vale list
    check_has "the list names the overlay" "$(node 1 vale list 2>&1)" blue
    check_none "its veths are no NICs" found -E 'v[ou]-' <(node 1 nic list --node n1)
    until_none "why follows a guest into the tunnel" lacks "overlay blue" why a
    until_none "and finds a guest by its address" lacks "port b, on n2" why 10.1.0.2
    until_none "from the asking node" lacks "n1 overlay blue" why 10.1.0.2
}

scenario_mtu() {
    local want=$((1500 - 50))
    check "ports have the overlay's MTU" "$(mtu_of n1 a) $(mtu_of a eth0)" "$want $want"
    must 1 port create vm-1 --vale fast --type vhost-user
    check_has "the change tells it" "$(cat "$LAB_DIR/out")" "the guest of vm-1 needs an MTU of at most $want"
    check "and so does the port" "$(ask 1 .live.n1.guest_mtu port show vm-1)" $want
    must 1 port delete vm-1
    carries "before full-size packets"
    check "full-size packets pass" "$(on a ping -c 1 -w 30 -M 'do' -s $((want - 28)) 10.1.0.2 >/dev/null && echo yes)" yes
    must 1 overlay set blue --mtu 1400
    until_is "ports and uplink follow a change" "1400 1400 1400 1400" \
        eval 'echo $(mtu_of n1 a) $(mtu_of n1 $uplink_end) $(mtu_of n1 $port_end) $(ask 1 .live.n2.mtu vale show fast)'
    must 1 overlay set blue --unset mtu
    until_is "and back" "$want $want" eval 'echo $(mtu_of n1 blue) $(mtu_of n1 a)'
}

scenario_isolation() {
    counter_start a 'ether type 0x88b5'
    counter_start n1 'ether type 0x88b5' "$(tunnel_of 1)"
    until_is "keepalives arrive" some counted n1
    until_is "and are heard" active state 1 overlay blue
    counter_start n2 "ether type 0x88b5 ether saddr 02:00:00:00:00:01" "$(tunnel_of 2)"
    send_frame a "0180c2000002 020000000001 88b5 6b617231 $(printf '%088d' 0)"
    carries "after a forged keepalive"
    check "no keepalive reaches a guest, or leaves one" "$(counted a) $(counted n2)" "none none"
    machine_make outside eth1 198.51.100.9/24
    check "the filter stops an unknown endpoint" "$(intrude outside a id 5001 remote 198.51.100.1)" none

    # As before kard has attached it: only the packet filter protects the host.
    must 1 node pause
    on n1 tc qdisc delete dev "$uplink_end" clsact
    ip -n b address add 192.0.2.99/24 dev eth0
    answers b 192.0.2.1 >/dev/null
    check_none "the host answers no ARP on the vale's veth" found lladdr <(ip -n b neighbour show to 192.0.2.1)
    ip -n b address delete 192.0.2.99/24 dev eth0
    must 1 node resume
    until_none "the tc filter is restored" lacks bpf on n1 tc filter show dev "$uplink_end" ingress
}

scenario_moves() {
    migrates "flood" m2 m1 "$rarp"
    migrates "flood" m1 m2 "$rarp"
    must 1 overlay set blue --learning gossip
    ip -n a neighbour flush all
    carries "with learning by gossip"
    ip -n b neighbour flush all
    reaches b 10.1.0.1 >/dev/null
    until_none "the other node learns a guest's address" lacks 10.1.0.2 ip -n n1 neighbour show dev blue
    migrates "gossip" m2 m1 "$rarp"
    migrates "gossip" m1 m2 "$rarp"
    migrates "gossip, by gratuitous ARP" m2 m1 "$garp"
    migrates "gossip, by gratuitous ARP" m1 m2 "$garp"
    must 1 overlay set blue --learning flood
}

scenario_repair() {
    local command i
    for command in "delete $uplink_end" "set $port_end nomaster" "set $uplink_end down" "delete blue"; do
        # shellcheck disable=SC2086
        ip -n n1 link $command
        carries "after ip link $command"
    done
    node_kill 1
    carries "without kard"
    kill -KILL "${service_pid[1]}"
    wait "${service_pid[1]}" 2>/dev/null
    # As if kard had died between the creation of the pair and the tagging of its second end.
    ip -n n1 link set "$port_end" down nomaster alias ""
    ip -n n1 link property del dev "$port_end" altname "$(ip -n n1 -j link show "$port_end" | gojq -r '.[0].altnames[0]')" || exit 1
    service_start 1
    node_start 1
    node_ready 1
    carries "after restarts of kard and kard-vale"
    until_is "nothing is left to repair" "[]" ask 1 .standing drift
    ip link set eth1-1 down
    until_is "a lost underlay shows on the vale" no-connectivity state 1 vale fast
    ip link set eth1-1 up
    until_is "until it is back" active state 1 vale fast
    for i in 1 2; do until_is "and so is the tunnel" active state "$i" overlay blue; done
}

scenario_changes() {
    check_has "a plan has no names that the change will not have" \
        "$(node 1 vale create two --node all --overlay blue --dry-run -v 2>&1)" "vo-<two>"
    check_none "and its steps name no interfaces" found '<two>' <(node 1 vale create two --node all --overlay blue --dry-run 2>&1)
    check_none "and the change has no placeholders" found '<two>' <(node 1 vale create two --node all --overlay blue -o json --yes)
    guest_make 2 c --vale=two 10.1.0.4/24
    carries "two fast switches share an overlay" 10.1.0.4
    must 2 port delete c
    must 1 vale delete two
    must 1 overlay rename blue green
    must 1 overlay create blue --node all --underlay eth1 --vni 5002
    carries "a renamed overlay stays the parent" 10.1.0.3
    must 1 vale set fast --overlay blue
    carries "on another overlay"
    check "the old one is out of reach" "$(answers a 10.1.0.3)" no
    check_has "deleting the overlay names the guests" "$(node 1 overlay delete blue 2>&1)" "VM a"
    node 1 overlay delete blue --yes >/dev/null 2>&1
    until_is "without its parent" '["degraded","Isolated"]' ask 1 '[.status.n1.state, .live.n1.label]' vale show fast
    check_none "the veths are gone" veths 1
    node 1 overlay rename green blue --yes >/dev/null 2>&1
    carries "an overlay of that name is the parent again" 10.1.0.3
    must 1 vale set fast --unset overlay
    check "without a parent the guests are isolated" "$(answers a 10.1.0.2) $(veths 1)" "no "
    must 1 vale set fast --overlay blue
}

scenario_tunnels() {
    local options guest
    section "encryption and Geneve" wireguard geneve || return
    for options in "--encrypt --learning gossip" "--encapsulation geneve"; do
        # shellcheck disable=SC2086
        node 1 overlay create other --node all --underlay eth1 $options --yes >/dev/null 2>&1
        node 1 vale set fast --overlay other --yes >/dev/null 2>&1
        until_is "$options: the vale is attached" other eval 'ip -n n1 -j link show $port_end | gojq -r ".[0].master"'
        for guest in a b; do ip -n $guest link set eth0 mtu "$(ask 1 .live.n1.mtu vale show fast)"; done
        carries "$options: guests reach each other"
        [[ $options != --encrypt* ]] || counter_start n2 'udp dport 4789 @th,96,24 != 5001' eth1
        check_none "$options: bulk TCP crosses with TSO" bulk_tcp
        [[ $options != --encrypt* ]] || check "nothing of it in the clear" "$(counted n2)" none
        must 1 vale set fast --overlay blue
        must 1 overlay delete other
    done
}

[ $# -gt 0 ] || set -- traffic mtu isolation moves repair changes tunnels
for scenario; do "scenario_$scenario"; done
nodes_stop
check_none "no fault in a log" nodes_log_faults
lab_end
