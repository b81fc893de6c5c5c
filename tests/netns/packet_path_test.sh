#!/usr/bin/env bash
# Counts the base chains and set lookups on each packet path, so that a feature cannot slow down the packets that do
# not use it. Then other programs move and recreate interfaces, and no shortcut opens a filter.
#
#     overlay plain   p1 (n1), p2 (n2)
#     switch site     s1 (n1), s2 (n2)                  later with a dhcp_range
#     switch guests   g1 (n1)                           with NAT and a forward
#     router acme     net1: t1 (n1)    net2: t2 (n2)    both with a firewall; later an exit and a load balancer
#
# If a count has to rise, measure its cost with bench/packets first.
#
# test: netnslong 1s 15%
# test.vm: vm 60s 100%
# needs: vrf bridge_conntrack kprobes
. "$(dirname "$0")/lease_lib.sh"
section "the packet path" vrf bridge_conntrack kprobes || lab_end_skipped

# The ports' own addresses. With others, the count would depend on whether a router advertisement has arrived.
address1=fd00:1::ff:fe00:1 address2=fd00:2::ff:fe00:2
declare -A paths=([host]="n1,n2,198.51.100.2" [plain]="p1,p2,10.9.0.12" [routed]="t1,t2,10.2.0.12"
    [routed6]="t1,t2,$address2" [exit]="t1,far,203.0.113.254" [balanced]="t1,t2,10.2.0.50"
    [site]="s1,s2,10.8.0.12" [nat]="g1,far,203.0.113.254" [nat6]="g1,far,2001:db8::254" [forward]="far,g1,203.0.113.1")

# Each line of the input is a path, and chains/lookups for a TCP and a UDP request with its answer.
costs() { # stage
    local name rest expected=() arguments=()
    while read -r name rest; do
        expected+=("$name $rest")
        arguments+=("$name,${paths[$name]}")
    done
    check "$1" "$(/usr/bin/python3 -BS "$lab_source/tests/netns/packet_counts.py" "${arguments[@]}" 2>&1)" \
        "$(printf '%s\n' "${expected[@]}")"
}
shortcuts_lack() { for i in 1 2; do lacks elements on n$i nft list set inet kar host_links; done; }
index_of() { ip -n n2 -j link show "$1" | gojq '.[0].ifindex'; }
tunnel_of() { ip -n n2 -j link show master "$1" type vxlan | gojq -r '.[].ifname // empty'; }

[ -e /sys/kernel/tracing/kprobe_events ] || mount -t tracefs none /sys/kernel/tracing || exit 1
tenant_cluster 2
nodes_wire eth3
tenant_apply <<<'{kind: overlay, name: plain, nodes: all, spec: {underlay: eth1}}
    {kind: switch, name: site, nodes: all, spec: {uplink: eth3}}
    {kind: port, name: p1, nodes: n1, spec: {switch: plain, type: veth}}
    {kind: port, name: p2, nodes: n2, spec: {switch: plain, type: veth}}'
tenant_guest 1 p1 10.9.0.11/24
tenant_guest 2 p2 10.9.0.12/24
check "the plain overlay works" "$(pings p1 10.9.0.12)" yes
for i in 1 2; do plug $i s$i site && ip -n s$i address add 10.8.0.1$i/24 dev eth0; done
check "the plain switch works" "$(pings s1 10.8.0.12)" yes
plain_costs="host 4/2 4/10
plain 4/6 4/6
site 0/0 0/0"
costs "without a tenant" <<<"$plain_costs"

tenant_apply <<<'{kind: switch, name: guests, nodes: n1, spec: {subnet: [10.20.0.0/24, "fd00:20::/64"], nat: true, forwards: [{tcp: 5201, to: 10.20.0.11}, {udp: 5201, to: 10.20.0.11}]}}'
plug 1 g1 guests
ip -n g1 address add 10.20.0.11/24 dev eth0 && ip -n g1 route add default via 10.20.0.1 || exit 1
check "NAT works" "$(pings g1 203.0.113.254) $(pings g1 2001:db8::254)" "yes yes"
costs "with a NAT switch on n1" <<END
host 7/2 7/10
plain 7/6 7/6
site 0/0 0/0
nat 9/9 9/10
nat6 9/11 9/11
forward 9/10 9/12
END

ip -n n1 link delete v-g1
tenant_apply <<<'{op: delete, kind: switch, name: guests}
    {op: set, kind: switch, name: site, spec: {dhcp_range: 10.8.0.100-10.8.0.199/24}}'
check_has "the DHCP server works" "$(plug 1 s3 site && lease s3)" 10.8.0.1
costs "with a DHCP range" <<END
host 6/2 6/10
plain 14/6 14/6
site 8/0 8/0
END
tenant_apply <<<'{op: set, kind: switch, name: site, spec: {dhcp_range: null}}'
costs "without both again" <<<"$plain_costs"

tenant_apply <<END
{kind: router, name: acme, nodes: all}
{kind: overlay, name: net1, nodes: all, spec: {underlay: eth1, router: acme, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: overlay, name: net2, nodes: all, spec: {underlay: eth1, router: acme, subnet: [10.2.0.0/24, "fd00:2::/64"]}}
{kind: firewall, name: allow, spec: {in: [{tcp: 5201, udp: 5201}, {icmp: true}]}}
{kind: port, name: t1, nodes: n1, spec: {switch: net1, type: veth, address: 10.1.0.11, guest_mac: "02:00:00:00:00:01", firewall: allow}}
{kind: port, name: t2, nodes: n2, spec: {switch: net2, type: veth, address: 10.2.0.12, guest_mac: "02:00:00:00:00:02", firewall: allow}}
{kind: port, name: late, nodes: n2, spec: {switch: plain, type: existing, guard: true, guest_mac: "52:54:00:00:00:99"}}
END
tenant_guest 1 t1 10.1.0.11/24 $address1/64
tenant_guest 2 t2 10.2.0.12/24 $address2/64
check "the router works" "$(pings t1 10.2.0.12) $(pings t1 $address2)" "yes yes"
until_none "the host's interfaces are listed" shortcuts_lack
tenant_costs="host 10/6 10/16
plain 26/16 26/16
routed 42/26 42/30
routed6 42/34 42/36"
costs "with a tenant" <<<"$tenant_costs"
check_none "a saved ruleset loads where none of its interfaces exists" eval "on n1 nft list ruleset | unshare -n nft -c -f -"

tenant_apply <<<'{op: set, kind: router, name: acme, spec: {exit: host, host_networks: allow, forwards: [{address: 10.2.0.50, tcp: 5201, udp: 5201, targets: [t2], check: none}]}}'
check "the exit works" "$(pings t1 203.0.113.254)" yes
costs "with an exit and a load balancer" <<END
host 14/6 14/16
plain 30/16 30/16
routed 54/26 54/30
exit 42/62 42/74
balanced 66/29 66/34
END
tenant_apply <<<'{op: set, kind: router, name: acme, spec: {exit: null, host_networks: null, forwards: null}}'
costs "without them again" <<<"$tenant_costs"

# --- other programs, while no agent repairs anything ---
node_kill 2 2>/dev/null
arrives() { # sender, address, port, receiver
    counter_start "$4" "udp dport $3"
    on "$1" bash -c "echo >/dev/udp/$2/$3; sleep 0.3"
    counted "$4"
}
both_ports() { echo "$(arrives "$1" "$2" 5201 t2) $(arrives "$1" "$2" 5200 t2)"; }
mac_of() { ip -n "$1" -j link show eth0 | gojq -r '.[0].address'; }

ip -n n2 link set "$(tunnel_of net2)" group default
on n2 nft flush set inet kar host_links
check "without the shortcuts, the firewall admits the same" "$(both_ports t1 10.2.0.12)" "some none"

ip -n t2 address add 10.9.0.22/24 dev eth0
ip -n p1 neighbour replace 10.9.0.22 lladdr "$(mac_of t2)" dev eth0
ip -n p1 neighbour replace 10.9.0.23 lladdr 02:00:00:00:00:23 dev eth0
ip -n n2 link set t2 master plain
check "a frame for an unknown address is flooded" "$(arrives p1 10.9.0.23 5200 p2)" some
check "but not to a port with a firewall that is moved into that switch" "$(arrives p1 10.9.0.22 5200 t2)" none
on n2 nft delete element bridge kar fw_in_links "{ t2 }"
check "unless it loses its firewall" "$(arrives p1 10.9.0.22 5200 t2)" some

# A hypervisor's interface gets the index of a tunnel, whose frames pass no guard.
tunnel=$(tunnel_of plain)
index=$(index_of "$tunnel")
ip netns add late
ip -n n2 -batch - <<<"link delete $tunnel
    link add late index $index up master plain type veth peer name eth0 netns late" || exit 1
ip -n late -batch - <<<"link set eth0 up
    address add 10.9.0.99/24 dev eth0
    neighbour add 10.9.0.12 lladdr $(mac_of p2) dev eth0" || exit 1
check "a guarded interface with a used index cannot forge" "$(arrives late 10.9.0.12 5200 p2)" none
ip -n late link set eth0 address 52:54:00:00:00:99
ip -n late neighbour replace 10.9.0.12 lladdr "$(mac_of p2)" dev eth0
check "and sends from its own address" "$(arrives late 10.9.0.12 5200 p2)" some

# A ruleset that was saved before a reboot can list an index that a tenant's switch has now.
stale=$(($(index_of net2) | 0x40000000))
on n2 nft add element inet kar host_links "{ $stale }" || exit 1

node_start 2
node_ready 2
until_is "the agent restores the group of its tunnel" 1801584641 \
    eval "ip -n n2 -j link show $(tunnel_of net2) | gojq -r '.[0].group'"
until_none "and the list of the host's interfaces" shortcuts_lack
check_none "without the stale index" found $stale <(on n2 nft list set inet kar host_links)
ip -n n2 link add foreign type vxlan id 999 dstport 4999 && ip -n n2 link set foreign master plain up || exit 1
for link in late foreign; do
    ip -n n2 link set $link group 1801584641 || exit 1
    until_is "it takes the port $link out of that group" default eval "ip -n n2 -j link show $link | gojq -r '.[0].group'"
done

check_none "no fault in a log" nodes_log_faults
lab_end
