#!/usr/bin/env bash
# Open connections follow changes of rules, forwards and ports, and tracking harms nobody else.
#
#     router red   exit switch on n1   a c (n1)  b (n2)  m (both)
#     router blue  exit host           f g (n1)
#     switch lan   no addresses        k l (n1)
#
# The end that has not opened a flow always sends first, because no rule names that direction.
#
# test: netns 1s 30%
# test.vm: vm,vmasan 120s 100%
# needs: bridge_conntrack vrf br_netfilter
. "$(dirname "$0")/exit_lib.sh"
. "$(dirname "$0")/open_flows.sh"

# /proc/net/nf_conntrack would omit live entries: it removes expired ones, then resumes by position.
tracked() {
    local table
    table=$(on n1 conntrack -L 2>&1) || { echo "$table"; return 1; }
    found "$@" <<<"$table"
}

port() { # name, node, switch, further fields
    printf '{kind: port, name: %s, nodes: [n%d], spec: {type: veth, switch: %s, %s}}\n' "$@"
}

twin='guest_mac: "02:00:00:00:00:0c"' # of c, and of a port in another overlay that keeps its firewall

exit_cluster 2
node_filter_holder 2
# Another program's guest, behind a firewall bridge and a NAT bridge.
ip netns add old
ip -n n1 -batch - <<<"link add natbr up type bridge
    address add 172.30.0.1/24 dev natbr
    link add fwbr up type bridge
    link add fwln up master fwbr type veth peer name fwpr
    link set fwpr master natbr up
    link add old0 up master fwbr type veth peer name eth0 netns old" || exit 1
ip -n old -batch - <<<$'address add 172.30.0.2/24 dev eth0\nlink set eth0 up\nroute add default via 172.30.0.1' || exit 1
br_netfilter 0 1
on n1 sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward; exec nft -f -' \
    <<<'table ip own { chain out { type nat hook postrouting priority 100; ip saddr 172.30.0.0/24 oifname eth2 masquerade; }; }' || exit 1
opens foreign tcp old far 198.18.0.9 1000

tenant_apply <<END
{kind: switch, name: public, nodes: all, spec: {uplink: eth3}}
{kind: switch, name: lan, nodes: [n1]}
{kind: router, name: red, nodes: all, spec: {exit: public, host_networks: allow, exit_nodes: [n1], address: 203.0.113.100/24, gateway: 203.0.113.254, \
    forwards: [{udp: 2000, to: 10.1.0.11}, {tcp: 2001, to: 10.1.0.11}, {tcp: 2002, to: 10.1.0.11}, {tcp: 2003, to: 10.1.0.11}, \
    {address: 203.0.113.101, to: 10.1.0.12}, {tcp: 10000-20000, to: 10.1.0.11}]}}
{kind: router, name: blue, nodes: all, spec: {exit: host, forwards: [{udp: 3000, to: 10.1.0.11}, {udp: 3001, to: 10.1.0.11}, \
    {udp: 10000-20000, to: 10.1.0.11}]}}
{kind: overlay, name: red1, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: overlay, name: red2, nodes: all, spec: {underlay: eth1, router: red, subnet: 10.2.0.0/24}}
{kind: overlay, name: blue1, nodes: all, spec: {underlay: eth1, router: blue, subnet: 10.1.0.0/24}}
{kind: firewall, name: friends}
{kind: firewall, name: web, spec: {in: [{tcp: 80-89, udp: 80-89}, {tcp: 90, from: friends}]}}
$(port a 1 red1 "address: 10.1.0.11"; port b 2 red1 "address: 10.1.0.12"; port c 1 red1 "address: 10.1.0.13, $twin")
{kind: port, name: m, nodes: all, spec: {type: veth, switch: red1, address: 10.1.0.14}}
$(port twin 2 red2 "firewall: friends, $twin"; port vepa 1 red2 "")
$(port f 1 blue1 "address: 10.1.0.11"; port g 1 blue1 "address: 10.1.0.12"; port k 1 lan ""; port l 1 lan "")
END
# The tunnels of n2 may have sent before n1 had its rules. Without such entries the command fails.
quietly on n1 conntrack -D -p udp --dport 4789
tenant_guest 1 a 10.1.0.11/24 fd00:1::a/64
tenant_guest 2 b 10.1.0.12/24 fd00:1::b/64
for guest in c:13 m:14 f:11 g:12 k:21 l:22; do tenant_guest 1 ${guest%:*} 10.1.0.${guest#*:}/24; done
check "the exit works" "$(pings b 198.18.0.9)" yes

# --- what is tracked ---

goes_on "a connection through the host's NAT survives the first router" foreign old far
opens new-foreign tcp old far 198.18.0.9 1001
check "so do fragments" "$(pings old 198.18.0.9 -s 4000)" yes
opens public tcp f b 203.0.113.101 1002
ip -n n1 link set dev vepa type bridge_slave hairpin on || exit 1
br_netfilter 1 1
opens public-br_netfilter tcp f b 203.0.113.101 1003
serve a 2003
check "a guest reaches its own forward" "$(ask a 203.0.113.100 2003)" "a 203.0.113.100"
opens bridged tcp m b 203.0.113.101 1005
check_has "a local guest's connection to a forward has no source NAT" "$(tracked 'dport=1005 ')" dst=10.1.0.14
ip -n m link set eth0 down
until_none "so it ends when the guest leaves the node, even if the port stays" tracked 'dport=1005 '
on n1 iptables-nft -t raw -I PREROUTING -i fwbr -j CT --zone 1 || exit 1
check "the host's NAT works with a zone for its firewall bridge" "$(pings old 198.18.0.9)" yes
br_netfilter 0 1
on n1 nft 'table bridge own { chain c { type filter hook forward priority 0; oifname k meta protocol ip ct state != established drop; }; }' || exit 1
check "a stateful bridge firewall of the host gets its state" "$(pings k 10.1.0.22)" yes
opens public-tracked tcp f b 203.0.113.101 1004
on n1 nft delete table bridge own
# The rule does not read its set, and is installed after the set's elements.
until_none "until it is gone" lacks "@zones_tracked notrack" on n1 nft list chain bridge kar prerouting
check_has "another program's hairpin mode stays" "$(ip -n n1 -d link show dev vepa)" "hairpin on"
opens lan-allowed tcp k l 10.1.0.22 80
opens lan-forbidden tcp k l 10.1.0.22 70
check_has "a tenant's connections are tracked" "$(tracked 'dport=1002 ')" 10.1.0.12
check_none "those of a plain switch and of tunnels are not" tracked -E 'tcp.*dst=10.1.0.22|dport=4789 '

# --- forwards ---

opens moved udp far a 203.0.113.100 2000
opens removed tcp far a 203.0.113.100 2001
opens kept tcp far a 203.0.113.100 2002
opens floating udp far b 203.0.113.101 2003
opens outbound tcp a far 198.18.0.9 2004
opens host-moved udp far f 203.0.113.1 3000
opens host-removed udp far f 203.0.113.1 3001
opens host-taken udp far n1 203.0.113.1 3002
opens range-kept tcp far a 203.0.113.100 15000
opens range-cut tcp far a 203.0.113.100 15001
opens host-range-kept udp far f 203.0.113.1 10000
opens host-range-moved udp far f 203.0.113.1 20000
for end in "host-range-moved g 20000" "moved b 2000" "floating c 2003" "host-moved g 3000" "host-removed n1 3001" "host-taken g 3002"; do
    flows listen "$end" >/dev/null
done
must 1 router set red --forward udp=2000,to=10.1.0.12 --forward tcp=2002,to=10.1.0.11 --forward address=203.0.113.101,to=10.1.0.13 \
    --forward tcp=10000-15000,to=10.1.0.11
must 1 router set blue --forward udp=3000,to=10.1.0.12 --forward udp=3002,to=10.1.0.12 \
    --forward udp=10000-15000,to=10.1.0.11 --forward udp=15001-20000,to=10.1.0.12
for move in moved:a:b floating:b:c host-moved:f:g host-removed:f:n1 host-range-moved:f:g; do
    IFS=: read -r flow from to <<<"$move"
    has_ended "the flow $flow leaves $from" "$flow" far "$from"
    goes_on "and reaches $to" "$flow" "$to" far
done
goes_on "a new forward gets a flow that is running" host-taken g far
has_ended "a connection ends with its forward" removed far a
goes_on "that of another forward goes on" kept far a
goes_on "and so does an outbound one" outbound a far
has_ended "a connection ends when its port leaves a range" range-cut far a
goes_on "one in the rest of the range goes on" range-kept far a
goes_on "also on the host" host-range-kept far f

# --- firewalls ---

handles=$(on n2 nft -a -t list ruleset | grep ^table)
opens allowed tcp a b 10.1.0.12 80
opens forbidden tcp a b 10.1.0.12 70
opens forbidden-udp udp a b fd00:1::b 70
opens download tcp b a fd00:1::a 443
tenant_apply <<END
$(port b 2 red1 "address: 10.1.0.12, firewall: web"; port c 1 red1 "address: 10.1.0.13, firewall: friends, $twin"; port l 1 lan "firewall: web")
END
has_ended "a first firewall ends what it forbids" forbidden a b
has_ended "also UDP to a private IPv6 address" forbidden-udp a b
has_ended "and on a switch that was not tracked" lan-forbidden k l
goes_on "what it allows goes on" allowed a b
goes_on "also outbound" download b a
goes_on "and on that switch" lan-allowed k l

opens ruled tcp a b 10.1.0.12 81
opens ruled-udp udp a b 10.1.0.12 81
opens friend tcp c b 10.1.0.12 90
opens upload udp b a 10.1.0.11 444
must 1 firewall set web --in tcp=80 --in tcp=90,from=friends
has_ended "a connection ends with its rule" ruled a b
has_ended "a UDP flow too" ruled-udp a b
goes_on "one that the narrower rule allows goes on" allowed a b
must 1 firewall set web --out tcp=443
has_ended "the first outbound rule ends other flows" upload b a
goes_on "but not its own" download b a
goes_on "nor inbound ones" friend c b
must 1 port set c --unset firewall
check_has "the command waits for the node that has the rule" "$(<"$LAB_DIR/out")" " n2 "
has_ended "a connection ends when its client loses the firewall that a rule names" friend c b
must 1 firewall add-rule web --in udp=81
goes_on "a flow resumes with its rule" ruled-udp a b

# --- the next owner of an address, seen from the exit node ---

must 1 port set n2/b --unset firewall
check "the first and the last firewall replace no table" "$(on n2 nft -a -t list ruleset | grep ^table)" "$handles"
opens former udp b far 203.0.113.254 4000
check_has "the exit node tracks a flow of another node's guest" "$(tracked 'dport=4000 ')" 10.1.0.12
must 1 port set n2/b --address 10.1.0.32
until_none "and forgets it with the port's address" tracked 'dport=4000 '
goes_on "another tenant's guest with that address is not affected" host-moved far g

# --- admissions by the wrong rules ---

mover='address: 10.1.0.40, guest_mac: "02:00:00:00:00:28"'
tenant_apply <<END
{kind: firewall, name: inside, spec: {in: [{udp: 95}]}}
$(port c 1 red1 "address: 10.1.0.13, firewall: inside, $twin"; port mover 2 red1 "$mover")
END
tenant_guest 2 mover 10.1.0.40/24
opens flooded udp a mover 10.1.0.40 95
# As when the bridge has already forgotten the guest that moves.
ip -n a neighbour replace 10.1.0.40 dev eth0 lladdr 02:00:00:00:00:99 || exit 1
# shellcheck disable=SC2317 # called by until_none
flood() { flows send flooded a mover 1 >/dev/null && on n1 nft list chain bridge seen c; }
on n1 nft 'table bridge seen { chain c { type filter hook postrouting priority 10; udp dport 95 ct label 120 counter; }; }' || exit 1
until_none "a neighbour's firewall labels a flooded flow" eval 'flood | found "packets 0 "'
on n1 nft delete table bridge seen
ip -n a neighbour replace 10.1.0.40 dev eth0 lladdr 02:00:00:00:00:28 || exit 1
must 1 port set mover --nodes n1 --firewall friends
tenant_guest 1 mover:moved 10.1.0.40/24
counter_start moved 'udp dport 95'
flows send flooded a mover 1 >/dev/null
check "but not for the port that brings the address here" "$(pings moved 10.1.0.11) $(counted moved)" "yes none"

br_netfilter 1 1
opens translated tcp c a 203.0.113.100 2002
must 1 firewall set inside --out to=10.1.0.0/24
flows send translated a c 1 >/dev/null
check "a reply does not admit a connection to a forward by its target" "$(flows send translated c a 1)" no
must 1 firewall set inside --out to=203.0.113.100
check "its outside address does" "$(flows send translated c a "$patience") $(flows send translated a c "$patience")" "yes yes"
br_netfilter 0 1

# --- a renumbered guest ---

renewal() { # prints the type of the reply
    on b /usr/bin/python3 -S - <<'END'
import socket, struct
link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
link.bind(("eth0", 0))
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.bind(("", 68))
s.settimeout(5)
s.sendto(struct.pack("!4BI4x4s12x6s202xI4B60x", 1, 1, 6, 0, 7, socket.inet_aton("10.1.0.12"),
                     link.getsockname()[4], 0x63825363, 53, 1, 3, 255), ("10.1.0.1", 67))
print(s.recv(1500)[240:].partition(b"\x35\x01")[2][0])
END
}
ip -n b neighbour flush dev eth0
until_is "a renewal from the old address gets a NAK" 6 renewal
check_none "the guest has not claimed that address" eval 'ip -n n2 neighbour show dev red1 | found "^10.1.0.12 .*lladdr"'
check_none "and cannot use it" answering b 10.1.0.1 10.1.0.11

# --- a migrating guest ---

move_warnings() { node 1 port move a --to n2 --dry-run 2>&1 | found 'old MTU'; }
check_none "a move does not warn of the MTU" move_warnings
must 1 port set n2/b --mtu 1300 --yes
check_has "unless a port has lowered it on the new node" "$(move_warnings)" n2/a

check_none "no log shows a fault" nodes_log_faults
check_none "nor a failed sweep" found "tracked connections" "$LAB_DIR"/n?.log
nodes_stop
lab_end
