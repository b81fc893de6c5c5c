#!/usr/bin/env bash
# Other programs' NAT beside kar's networks: it takes none of their connections, opens no way for their guests, and
# loses no port to a forward unasked.
#
#     a ── guests (NAT) ─┬─ n1 ── eth2 ── far
#     r, s ── red ───────┘   ├─── eth0 (a private network)
#                            └─── docker0 ── container
#
# test: netns 15s 30%
# test.vm: kernel 120s 100%
# needs: vrf bridge_conntrack
. "$(dirname "$0")/lease_lib.sh"
. "$(dirname "$0")/trace_lib.sh"

host_nat() { on n1 nft "add rule ip other $*" || exit 1; } # chain, rule
resolves() { on "$1" timeout 2 drill -c /dev/null -Q "@$2" "$3"; }

tenant_wires 1
ip -n n1 -batch - <<<'link add docker0 up type bridge
    address add 172.17.0.1/16 dev docker0
    address add 203.0.113.50/24 dev eth2' || exit 1
plug 1 container docker0
ip -n container -batch - <<<$'address add 172.17.0.2/16 dev eth0\nroute add default via 172.17.0.1'
serve container 80
on n1 sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward; exec nft -f -' <<<'table ip other {
    chain in { type nat hook prerouting priority -100; }
    chain out { type nat hook postrouting priority 100; }; }' || exit 1
host_nat in ip daddr 203.0.113.50 dnat to 172.17.0.2
host_nat in fib daddr type local tcp dport 8080 dnat to 172.17.0.2:80
host_nat in fib daddr type local udp dport 53 dnat to 172.17.0.2
host_nat out ip saddr 10.2.0.0/24 ip daddr != 10.2.0.0/24 masquerade
tenant_guest_service 1
tenant_join
must 1 switch create guests --subnet 10.20.0.0/24 --nat
plug 1 a guests
lease a >/dev/null
serve a 80

# --- a switch with NAT ---
until_is "a published port 53 leaves the gateway's name server alone" 10.20.0.2 resolves a 10.20.0.1 a.guests.internal
check_none "so doctor has no doubt" found "may block" <(node 1 doctor)
for address in 10.20.0.1 203.0.113.1; do
    check_has "a guest uses a published port at $address" "$(ask a $address 8080)" container
done
ip -n n1 -batch - <<<'link add spare up type bridge
    address add 198.18.0.1/24 dev spare
    route add default via 198.18.0.254 metric 900' || exit 1
until_none "and at another way out" lacks container ask a 198.18.0.1 8080
sleep 2 # until kard has published that address
ip -n n1 address add 198.18.0.2/24 dev spare
until_none "also at its second address" lacks container ask a 198.18.0.2 8080
ip -n n1 link delete spare
check_none "but not at an address of the host's private networks" answering a 192.0.2.1,8080 172.17.0.1,8080
check_has "a forward needs consent if all ports of an address are translated" \
    "$(node 1 switch add-forward guests --forward tcp=443,to=10.20.0.2 2>&1 </dev/null)" "TCP 203.0.113.50:443"

quietly node 1 switch set guests --dhcp-dns 172.17.0.2 --yes
switch_says "a name server in a closed network is reported" "172.17.0.2 is behind docker0" guests
must 1 switch set guests --nat-interfaces docker0 --forward tcp=8081,to=10.20.0.2:80 --yes
until_is "until that is opened" active switch_state 1 guests

must 1 switch create private --subnet 10.21.0.0/24 --dhcp-dns 172.17.0.2
check "without NAT, its guests may have another way" "$(switch_state 1 private)" active

ip -n n1 -batch - <<<$'route add 203.0.113.254 dev eth1 table 51820\nrule add lookup 51820'
check_none "a VPN takes the replies of a forward" answering far 203.0.113.1,8081
traces 1 "not certain*the route back to it uses eth1" 203.0.113.254 203.0.113.1 8081
ip -n n1 rule delete lookup 51820

# --- a router ---
if section "the guests of a router" vrf bridge_conntrack; then
    tenant_apply <<<'{kind: router, name: red}
        {kind: overlay, name: web, spec: {underlay: eth1, router: red, subnet: 10.1.0.0/24}}
        {kind: overlay, name: db, spec: {underlay: eth1, router: red, subnet: 10.2.0.0/24}}
        {kind: port, name: r, spec: {switch: web, type: veth, address: 10.1.0.11}}
        {kind: port, name: s, spec: {switch: db, type: veth, address: 10.2.0.12}}'
    tenant_guest 1 r 10.1.0.11/24
    tenant_guest 1 s 10.2.0.12/24
    serve r 80
    check "a subnet that the host masquerades keeps its addresses" "$(ask s 10.1.0.11 80)" "r 10.2.0.12"
    until_is "the router's name server answers" 10.1.0.11 resolves s 10.2.0.1 r.red.internal
fi
check_none "no fault in a log" nodes_log_faults
lab_end
