#!/usr/bin/env bash
# Firewalls, by real packets: random ones against the evaluation of firewall_probe.c, then the cases
# that those cannot show, and a guest's migration. The guests are those of firewall_probe.c:
#
#     router red   red1 10.1.0.0/24   a b (n1)  c (n2)      red2 10.2.0.0/24   d (n1)  e (n2)
#     router blue  blue1 10.1.0.0/24  f g (n1)  h (n2)      no router  flat    i (n1)  j (n2)
#     switch lan   VLAN 10            k (n1)  l (n2)        VLAN 20            m (n1)  n (n2)
#
# FIREWALL_SEEDS: the random configurations. FIREWALL_RULES: the size of a large firewall.
#
# test: netns 1s 30%
# test.vm: vm,vmasan 90s 100%
# needs: bridge_conntrack
. "$(dirname "$0")/tenant_lib.sh"
probe=$(dirname "$KARD")/../tests/netns/firewall_probe
many=${FIREWALL_RULES:-10}

if ! section "firewalls" bridge_conntrack; then
    kard_start
    karctl init >/dev/null && karctl firewall create web --in tcp=80 >/dev/null && karctl switch create lan >/dev/null || exit 1
    check_has "a kernel that cannot filter refuses the port" \
        "$(karctl port create vm --switch lan --firewall web 2>&1)" "connection tracking on bridges"
    check_none "and has no such interface" found -w vm /proc/net/dev
    kard_stop
    lab_end_skipped
fi

# A connection whose ends NAME.client and NAME.server each read a FIFO and write a file.
connect() { # name, client, server, address, port
    local end=$LAB_DIR/$1
    mkfifo "$end".{client,server}.in
    nsenter --net="/run/netns/$3" socat "TCP4-LISTEN:$5" - <>"$end.server.in" >"$end.server" &
    nsenter --net="/run/netns/$2" socat - "TCP4:$4:$5,retry=200,interval=0.5" <>"$end.client.in" >"$end.client" &
}
carries() { # what, sending end, receiving end, bytes of padding
    local word=word$((++words))
    printf "%${4:-1}s\n%s\n" "" $word >"$LAB_DIR/$2.in" &
    until_none "$1" lacks $word tail -c 20 "$LAB_DIR/$3"
}
words=0
datagram() { # from, address, port, source port, source address
    on "$1" socat -u - "UDP4-SENDTO:$2:$3,bind=${5:-0.0.0.0}:$4" <<<x
}
admitted() { node 2 firewall show "$1" -o json | gojq -c '[.counters[].packets]'; }

tenant_wires 2
nodes_wire eth3
tenant_join
# As most hosts have it. The IP layer alone would find routed connections invalid.
for i in 1 2; do
    on n$i nft 'table inet host { chain forward { type filter hook forward priority 0; ct state invalid drop; }; }' || exit 1
done

# --- random firewalls ---

for seed in ${FIREWALL_SEEDS:-1}; do
    tenant_apply <<END
{kind: router, name: red, nodes: all}
{kind: router, name: blue, nodes: all}
{kind: switch, name: lan, nodes: all, spec: {uplink: eth3, vlan_filtering: true}}
$("$probe" documents "$seed")
END
    [ -e /run/netns/a ] || while read -ra guest; do tenant_guest "${guest[@]}"; done < <("$probe" guests)
    until_none "the firewalls of seed $seed pass what they allow, and nothing else" \
        eval '"$probe" compare "$seed" 2>"$LAB_DIR/summary"'
    echo "seed $seed: $(<"$LAB_DIR/summary")"
done

# --- what always passes, and what never does ---

port() { # name, node, switch, number, further fields
    printf '{kind: port, name: %s, nodes: [n%d], spec: {type: veth, switch: %s, guest_mac: "02:00:00:00:00:%02x", %s}}\n' "$@"
}
overlay() { # name, router, number, further fields
    printf '{kind: overlay, name: %s, nodes: all, spec: {underlay: eth1, router: %s, subnet: [10.%d.0.0/24, "fd00:%d::/64"], %s}}\n' \
        "$1" "$2" "$3" "$3" "${4:-}"
}
tenant_apply <<END
{kind: firewall, name: closed, spec: {out: [{to: none}]}}
{kind: firewall, name: web, spec: {in: [{tcp: 80}, {icmp: true, from: red2}, {udp: 7, from: web}]}}
{kind: firewall, name: esp, spec: {in: [{protocol: esp, except: 10.2.0.15}]}}
{kind: firewall, name: many, spec: {in: [$(for ((i = 1; i <= many; i++)); do printf '{tcp: %d, from: 10.2.0.14}, ' $((2000 + i)); done)]}}
{kind: firewall, name: mobile, spec: {in: [{tcp: 90}], out: [{tcp: 91}]}}
{kind: router, name: red, nodes: all, spec: {exit: host, host_networks: allow, forwards: [{tcp: 8080, to: "10.1.0.12:80"}, {tcp: 80, to: "10.1.0.12:81"}]}}
$(overlay red1 red 1; overlay red2 red 2; overlay blue1 blue 1 "firewall: web")
$(port a 1 red1 11 "address: 10.1.0.11, firewall: closed"; port b 1 red1 12 "address: 10.1.0.12, firewall: [web, many, esp]")
$(port c 2 red1 13 "address: 10.1.0.13, firewall: web"; port d 1 red2 14 "address: 10.2.0.14"; port e 2 red2 15 "address: 10.2.0.15")
$(port f 1 blue1 11 "address: 10.1.0.11")
{kind: port, name: vm, nodes: [n1], spec: {type: existing, switch: red1, guest_mac: "02:00:00:00:00:14", address: 10.1.0.20, firewall: mobile}}
END

check_has "a guest that may do nothing gets its lease" "$(tenant_lease a)" 10.1.0.11/24
until_is "and resolves names at its gateway" 10.1.0.12 resolve a 10.1.0.1 b.red.internal
check "the fragments of a routed packet pass, IPv4" "$(pings_in_fragments d 10.1.0.12)" yes
check "and IPv6" "$(pings_in_fragments d fd00:1::ff:fe00:c)" yes
serve b $((2000 + many))
check "the last of $many rules, in a second firewall" "$(ask d 10.1.0.12 $((2000 + many)))" "b 10.2.0.14"
until_none "an ICMP error about an allowed packet comes back" lacks exceeded on b ping -n -c 1 -W 2 -t 1 10.2.0.15

check_none "a rule for a protocol holds for all but its exception" \
    raw_packets <<<$'d 10.1.0.12 50 b passes\ne 10.1.0.12 50 b dropped\nd 10.1.0.12 47 b dropped'

serve far 80
serve b 80
serve b 81
check "replies come back through the exit" "$(ask b 203.0.113.254 80)" "far 203.0.113.1"
check "a forward meets the rules with its inner port" \
    "$(ask far 203.0.113.1 8080)$(answering far 203.0.113.1,80)" "b 203.0.113.254"

# The host confirms a routed packet before the port refuses it.
counter_start a 'udp dport 7000'
counter_start d 'udp dport 7001'
datagram d 10.1.0.11 7000 7001
datagram a 10.2.0.14 7001 7000
datagram d 10.1.0.11 7000 7001
check "a refused packet and its answer open nothing" "$(counted a) $(counted d)" "none none"
counter_start b 'udp dport 7000'
until_none "nor do they close what the guest may open" eval 'datagram d 10.1.0.12 7000 7001
    datagram b 10.2.0.14 7001 7000; differs some counted d; differs some counted b'

# A hypervisor attaches an interface without a port object.
ip netns add stray
ip -n n1 link add stray up mtu 1450 master blue1 type veth peer name eth0 mtu 1450 netns stray &&
    ip -n stray -batch - <<<$'link set eth0 up\naddress add 10.1.0.99/24 dev eth0' || exit 1
serve stray 80
serve stray 81
check "an interface without a port gets what its overlay's firewall allows" "$(ask f 10.1.0.99 80)" "stray 10.1.0.11"
check_none "and nothing else" answering f 10.1.0.99,81 10.1.0.99

# It has no guard. With f's address it opens a connection to its second address, behind the tunnel.
counter_start f 'udp dport 7100'
ip -n stray -batch - <<<$'address add 10.1.0.11/32 dev eth0\nneighbor add 10.1.0.98 lladdr 02:00:00:00:00:0d dev eth0'
datagram stray 10.1.0.98 7101 7100 10.1.0.11
ip -n stray -batch - <<<$'address delete 10.1.0.11/32 dev eth0\naddress add 10.1.0.98/32 dev eth0
    neighbor replace 10.1.0.11 lladdr 02:00:00:00:00:0b dev eth0'
datagram stray 10.1.0.11 7100 7101 10.1.0.98
check "it cannot forge a connection of a port" "$(counted f)" none
until_none "but answer a real one" eval 'datagram f 10.1.0.98 7101 7100
    datagram stray 10.1.0.11 7100 7101 10.1.0.98; differs some counted f'

# --- counters, metrics and doctor ---

datagram b 10.1.0.13 7 7002
datagram c 10.1.0.12 7 7003
datagram d 10.1.0.12 7 7004
datagram f 10.1.0.99 7 7005
until_none "a rule's counter is summed over the nodes" lacks ",3]" admitted web
check_has "firewall show has it" "$(node 1 firewall show web)" "3  udp 7 from web"
check_has "port show has the drops" "$(node 1 port show a)" "packets dropped: "
# The random probes have used up the list's burst, so a new entry can take ten seconds.
until_none "and another node lists them" eval 'datagram d 10.1.0.11 7000 7001
    lacks " --in udp=7000,from=10.2.0.14" node 2 port show a --drops'
metrics=$(node 1 metrics)
check_has "a metric has this node's part" "$metrics" \
    'kar_firewall_rule_packets_total{name="web",direction="in",index="2",rule="udp 7 from web"} 2'
check_has "another one the drops" "$metrics" 'kar_firewall_dropped_packets_total{device="a",direction="out"} '
check_has "and the conntrack table" "$metrics" $'\nkar_conntrack_entries_limit '
counter_start c 'udp sport 7006'
must 1 port set d --firewall web
until_none "a port that gets a firewall matches its name on other nodes" eval 'datagram d 10.1.0.13 7 7006; differs some counted c'
must 1 port set d --unset firewall
until_none "and no longer without it" eval 'counter_start c "udp sport 7007"; datagram d 10.1.0.13 7 7007; differs none counted c'
on n1 nft 'table ip other { chain f { type filter hook forward priority 0; policy drop; }; }' || exit 1
until_none "doctor has the rule for another program's table" lacks "nft add rule ip other f 'iifname \"red\" accept'" node 1 doctor
on n1 nft "add rule ip other f iifname red accept" || exit 1
check "that rule cures it" "$(ask d 10.1.0.12 80)" "b 10.2.0.14"
on n1 nft delete table ip other

# --- migration ---

# The hypervisor attaches the interface itself, and the guest announces its address.
ip netns add vm
ip -n n1 link add vm up mtu 1450 master red1 type veth peer name eth0 mtu 1450 address 02:00:00:00:00:14 netns vm &&
    on vm sh -c 'echo 1 >/proc/sys/net/ipv4/conf/eth0/arp_notify; exec ip -batch -' \
        <<<$'link set eth0 up\naddress add 10.1.0.20/24 dev eth0\nroute add default via 10.1.0.1' || exit 1
migrate() { # from, to
    local mover
    node 1 port move vm --to "n$2" >"$LAB_DIR/move" 2>&1 &
    mover=$!
    until_none "n$2 has the rules before the guest" lacks '"vm"' on "n$2" nft list set bridge kar fw_in_links
    ip -n "n$1" link set vm netns "n$2" && ip -n "n$2" link set vm master red1 up || exit 1
    wait $mover
    check_has "the port has moved to n$2" "$(<"$LAB_DIR/move")" "has moved to n$2"
}
# The end that has not opened a connection sends first, which no rule allows.
both_carry() { # when, bytes
    carries "$1, the guest's connection receives" out.server out.client "${2:-}"
    carries "$1, the guest sends on the connection to it" in.server in.client "${2:-}"
    carries "$1, the guest's connection sends" out.client out.server "${2:-}"
    carries "$1, the guest receives on the connection to it" in.client in.server "${2:-}"
}
serve vm 81
serve e 92
connect in e vm 10.1.0.20 90
connect out vm d 10.2.0.14 91
both_carry "at first"
migrate 1 2
both_carry "after a migration" 500000
check "the guest's own server answers" "$(on vm ip link set lo up && ask vm 10.1.0.20 81)" "vm 10.1.0.20"
check_none "no new connection passes that the rules forbid" eval 'answering e 10.1.0.20,81 & answering vm 10.2.0.15,92; wait'

arrived=$(on n2 nft list map bridge kar fw_arrived)
node_kill 2 2>/dev/null
node_start 2
node_ready 2
until_none "n2 is back" nodes_lacking
check "a restart of kard keeps the end of the arrival" \
    "$(on n2 nft list map bridge kar fw_arrived | grep -o ': [0-9a-f]*:.*')" "$(grep -o ': [0-9a-f]*:.*' <<<"$arrived" || echo missing)"

# The conntrack entries of n1 are out of date by now.
migrate 2 1
both_carry "after the way back"
node_kill 1 2>/dev/null
on n1 nft "flush map bridge kar fw_arrived
    add element bridge kar fw_arrived { vm timeout 11m comment vm : $((EPOCHSECONDS + 5)) }" || exit 1
node_start 1
node_ready 1
until_none "an arrival ends on time" eval 'on n1 nft list map bridge kar fw_arrived | found vm'
both_carry "after that"
must 1 firewall set mobile --in tcp=90-91 --out tcp=90-91
both_carry "after an edit of its rules"
must 1 firewall set mobile --in tcp=91
echo forbidden >"$LAB_DIR/in.server.in"
carries "without its inbound rule, the guest's connection sends" out.client out.server
check_none "but the connection to it has ended" found forbidden "$LAB_DIR/in.client"

# --- drift, and the end ---

check_none "nft reads what it lists" eval 'on n1 nft list ruleset | unshare -n nft -c -f -'
on n1 nft flush ruleset
until_none "flushed rules come back" lacks blue1 on n1 nft list set bridge kar fw_in_links
check "and work" "$(ask f 10.1.0.99 80)$(answering f 10.1.0.99,81)" "stray 10.1.0.11"
ip -n n1 link delete stray
tenant_apply <<END
{kind: router, name: red, nodes: all}
$(overlay blue1 blue 1)
{kind: overlay, name: flat, nodes: all, spec: {underlay: eth1, subnet: [10.3.0.0/24, "fd00:3::/64"]}}
END
must 1 port delete {a..n} vm --force
must 1 firewall delete fw{0..4} closed web many esp mobile
until_none "the last firewall takes its rules along" eval 'on n1 nft list ruleset | found fw_'
must 1 overlay delete red1 red2 blue1
until_none "and the last routed overlay the tracking" eval 'on n1 nft list ruleset | found "ct zone"'

check_none "no log shows a fault" nodes_log_faults
nodes_stop
lab_end
