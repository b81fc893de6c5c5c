#!/usr/bin/env bash
# The guard, storm control, rate limit and mirror of ports, judged by the frames that arrive.
#
#      a  guarded, with addresses ──┐
#      m  guarded, without any    ──┼── lan ── w  the neighbour, and a DHCP server
#      u  not guarded             ──┘          spy, on a switch of its own
#
# test: netns 40s 15%
here=$(dirname "$0")
. "$here/tenant_lib.sh"
. "$here/probes.sh"

a=02:00:00:00:00:11 w=02:00:00:00:00:12 m=02:00:00:00:00:13 u=02:00:00:00:00:14
neighbour=(w "$w" 10.1.0.12 fd00:1::12)
guarded() { probes "watch w"$'\n'"$(guard_probes a "$1" $a 10.1.0.11 fd00:1::11 "${neighbour[@]}")"; }
drops() { node 1 port show "$1" -o json | gojq -r "first(.. | objects | .drops // empty) | $2"; }
tables() { on n1 nft list tables | found -w bridge; }
shaping() { on n1 tc qdisc show | found -E 'tbf|clsact' && ip -n n1 link show type ifb; }
uptime_cs() { local s _ && read -r s _ </proc/uptime && echo $((10#${s/./})); }
packets() { on "$1" nft -j list table netdev count | gojq 'first(.. | .packets? // empty)'; }

nodes_make 1
nodes_join
tenant_apply <<END
{kind: switch, name: lan, nodes: [n1]}
{kind: switch, name: aside, nodes: [n1]}
{kind: port, name: w, nodes: [n1], spec: {switch: lan, type: veth}}
{kind: port, name: u, nodes: [n1], spec: {switch: lan, type: veth}}
{kind: port, name: spy, nodes: [n1], spec: {switch: aside, type: veth}}
END
check_none "ports without a guard need no bridge table" tables
check_has "a dry run shows the guard" "$(node 1 port create a --switch lan --guard --dry-run)" "Guard a against forged source addresses"
must 1 port create a --switch lan --type veth --guest-mac $a --address 10.1.0.11,fd00:1::11 --shared 10.1.0.100
must 1 port create m --switch lan --type veth --guest-mac $m --guard
for guest in a m u w; do
    ip netns add $guest && ip -n n1 link set $guest-gst netns $guest name eth0 address "${!guest}" || exit 1
done
tenant_guest 1 spy
for guest in a:11 w:12 u:14; do
    ip -n ${guest%:*} -batch - <<<"link set eth0 up
        address add 10.1.0.${guest#*:}/24 dev eth0
        address add fd00:1::${guest#*:}/64 dev eth0"
done
ip -n m link set eth0 up

# --- the guard -----------------------------------------------------------------------------------

until_none "a guarded guest passes duplicate address detection" ip -n a -6 address show tentative
check "its packets and fragments arrive" \
    "$(pings_in_fragments a 10.1.0.12) $(pings_in_fragments a fd00:1::12) $(pings w fe80::ff:fe00:11%eth0)" "yes yes yes"
check_none "nothing that it sent was dropped" drops a 'to_entries[] | select(.value > 0)'
check_none "without a guard every probe arrives" probes "watch w"$'\n'"$(guard_probes u no $u 10.1.0.14 fd00:1::14 "${neighbour[@]}")"
check_none "with a guard only the honest ones do" guarded yes
check_none "shared addresses; a port without addresses may use any, but serves none" probes "watch w
    w | a | a shared address | eth:$w,$a ip:10.1.0.100,10.1.0.12 udp:9,9
    w | a | ARP for it | eth:$w,$a arp:$a,10.1.0.100,192.0.2.250
    w | m | any IPv4 address | eth:$w,$m ip:10.9.9.9,10.1.0.12 udp:9,9
    w | m | any IPv6 address | eth:$w,$m ip:fd00:9::9,fd00:1::12 udp:9,9
    - | m | another MAC address | eth:$w,$a ip:10.9.9.9,10.1.0.12 udp:9,9
    - | m | a DHCP reply | eth:$w,$m ip:10.9.9.9,10.1.0.12 udp:67,68
    - | m | a router advertisement | eth:$w,$m ip:fe80::9,fd00:1::12 icmp:134
    - | a | LLDP | eth:01:80:c2:00:00:0e,02:66:00:00:00:0a ethertype:0x88cc
    w | u | another MAC address | eth:$w,02:66:00:00:00:0b ethertype:0x88b5"
check "the bridge does not learn from a link-local frame" \
    "$(on n1 bridge fdb show br lan | grep -o '^02:66:00:00:00:0[ab]')" 02:66:00:00:00:0b
learning() { node 1 doctor | found -F 'forge MAC addresses on lan'; }
is_reported() { [[ $(learning) ]] && echo yes; }
check_none "so doctor does not warn of that" learning
ip -n n1 link set lan type bridge no_linklocal_learn 0
until_is "it does if the bridge learns, as an adopted one may" yes is_reported
check_has "and so does a new guarded port" "$(node 1 port create g --switch lan --guard --dry-run 2>&1)" "no_linklocal_learn 1"
ip -n n1 link set lan type bridge no_linklocal_learn 1
until_none "the fix ends the warning" learning
nsenter --net=/run/netns/w /usr/sbin/dnsmasq --no-daemon --user=root --conf-file=/dev/null --port=0 --no-ping \
    --leasefile-ro --dhcp-range=10.1.0.50,10.1.0.50 >/dev/null 2>&1 &
check_has "a guarded guest gets a lease" "$(tenant_lease m)" 10.1.0.50/24
check "port show counts the drops" "$(drops a '[to_entries[] | select(.value > 0).key] | sort | join(" ")')" "address mac protocol server"
check_has "also as text" "$(node 1 port show a)" "by the guard"
check_has "and so do the metrics" "$(node 1 metrics | grep -v ' 0$')" 'kar_port_drops_total{name="a",reason="server"}'

# --- changes and drift ---------------------------------------------------------------------------

must 1 port set a --shared 10.1.0.101
check_none "a change of addresses takes effect" probes "watch w
    w | a | the new one | eth:$w,$a ip:10.1.0.101,10.1.0.12 udp:9,9
    - | a | the old one | eth:$w,$a ip:10.1.0.100,10.1.0.12 udp:9,9"
rules() { on n1 nft -s list table bridge kar 2>&1 | sed '/^\tset drop_/,/^\t}/d' | tr -s ',{} \t' '\n' | sort; }
before=$(rules) counted=$(drops a .server)
node_kill 1
node_start 1
node_ready 1
nodes_settle "$patience"
check "a restart keeps the rules and their counters" "$(drops a .server)" "$counted"
for damage in 'delete element bridge kar guard_ports { "a" }' 'add element bridge kar guard_ipv4 { "a" . 10.1.0.12 }' \
    'insert rule bridge kar guard accept' 'delete table bridge kar' 'flush ruleset'; do
    on n1 nft "$damage"
    until_is "repaired: nft $damage" "$before" rules
done
check_none "nft can read its own listing of the rules" on n1 sh -c '{ echo flush ruleset && nft list ruleset; } | nft -c -f -'
check_none "the guard holds again" guarded yes

must 1 port create late --switch lan --type existing --guest-mac 02:00:00:00:00:15 --address 10.1.0.15 --no-wait
until_none "a port is guarded before its interface exists" lacks '"late"' on n1 nft list set bridge kar guard_ports
kill -STOP "${node_pid[1]}"
ip netns add late && ip -n n1 link add late up master lan type veth peer name eth0 netns late && ip -n late link set eth0 up
check_none "so its hypervisor can attach it without kard" probes "watch w
    w | late | its address | eth:$w,02:00:00:00:00:15 ip:10.1.0.15,10.1.0.12 udp:9,9
    - | late | another address | eth:$w,02:00:00:00:00:15 ip:10.1.0.11,10.1.0.12 udp:9,9"
kill -CONT "${node_pid[1]}"

# --- storm control and rate limit: upper bounds only; bench/rate.sh measures the accuracy --------

broadcast() { head -c 40000 /dev/zero | on "$1" socat -u -b 100 - UDP-SENDTO:10.1.0.255:9,broadcast; } # 400 frames
counter_start w 'udp dport 9'
broadcast u
check "without storm control broadcasts arrive" "$(($(packets w) > 300))" 1
must 1 port set u --flood-pps 5
counter_start w 'udp dport 9'
began=$(uptime_cs)
broadcast u
seen=$(packets w) most=$((10 + 5 * ($(uptime_cs) - began) / 100))
check "with it $seen of 400 do, at most $most" "$((seen > 0 && seen <= most))" 1
check "the others are counted" "$(drops u '.flood > 0')" true

# 1 MB takes 0.9 s at 8 Mbit/s after the first burst.
is_slowed() { # from, to, its address
    local began bytes
    began=$(uptime_cs)
    bytes=$(on "$1" socat -u "TCP:$2:90,retry=100,interval=0.1" - | wc -c)
    echo "$bytes $(($(uptime_cs) - began >= 85))"
}
head -c 1000000 /dev/zero >"$LAB_DIR/megabyte"
for guest in a w; do nsenter --net=/run/netns/$guest socat -U TCP-LISTEN:90,fork "OPEN:$LAB_DIR/megabyte" & done
must 1 port set a --rate-mbit 8
check "the rate is limited to the guest" "$(is_slowed a 10.1.0.12)" "1000000 1"
check "and from it" "$(is_slowed w 10.1.0.11)" "1000000 1"
check_none "its frames still pass the guard" guarded yes
qdiscs() { on n1 sh -c 'tc qdisc show; tc filter show dev a ingress' | grep -Eo 'tbf|rate \S+|Redirect to device [^)]*'; }
before=$(qdiscs)
for damage in "tc qdisc delete dev a root" "tc qdisc delete dev a clsact" "tc filter delete dev a ingress" \
    "ip link delete ${before##* }"; do
    # shellcheck disable=SC2086
    on n1 $damage
    until_is "repaired: $damage" "$before" qdiscs
done

# --- mirror --------------------------------------------------------------------------------------

mirrored() { # where the copies go
    probes "watch w
        watch a
        watch spy
        w $1 | a | from the port | eth:$w,$a ip:10.1.0.11,10.1.0.12 udp:9,9
        a $1 | w | to the port | eth:$a,$w ip:10.1.0.12,10.1.0.11 udp:9,9
        - $1 | a | what the guard drops | eth:$w,$a ip:10.1.0.11,10.1.0.12 udp:67,68
        w | u | another port's | eth:$w,$u ip:10.1.0.14,10.1.0.12 udp:9,9"
}
must 1 port set a --mirror spy
check_none "a mirror gets both directions" mirrored spy
ip -n n1 link delete spy && ip netns delete spy
tenant_guest 1 spy
check_none "also after its interface was recreated" mirrored spy
must 1 port set a --unset mirror
check_none "until it is unset" mirrored ""

# --- the end -------------------------------------------------------------------------------------

must 1 port set a --unset rate_mbit --guard=false
check_none "without its guard the port passes everything" guarded no
check_none "traffic control is gone" shaping
must 1 port delete m late u
check_none "and with the last guard the bridge table" tables
check_none "no fault in the log" nodes_log_faults
lab_end
