#!/usr/bin/env bash
# Routers beside the policy rules of other programs, whichever is first; and what a
# router with the default settings needs of a site whose gateway and name server are in a host's subnet.
#
#     a ── red (exit: host) ── n1 ── eth2 ── far (the default gateway)
#     b ──┘                     ├─── eth0 ── lan, 192.0.2.60
#                               └─── eth1 ── vpn, which stands for the far end of a full tunnel
#
# Both far and vpn have 198.18.0.9. The host has the address of guest b.
#
# test: netnslong 1s 15%
# test.vm: kernel 120s 100%
# needs: vrf
. "$(dirname "$0")/tenant_lib.sh"

section "routers" vrf || lab_end_skipped

both() { ip -n n1 -4 -batch - <<<"$1" && ip -n n1 -6 -batch - <<<"$1" || exit 1; }
# Without those of VRFs.
rules() { on n1 sh -c 'ip -4 rule; ip -6 rule' | grep -v l3mdev; }
# As wg-quick, Tailscale and ifupdown2 write them.
tunnel_up() { both $'rule add not fwmark 51820 table 51820\nrule add table main suppress_prefixlength 0'; }
tunnel_down() { both $'rule delete table 51820\nrule delete table main suppress_prefixlength 0'; }
mesh() { both "rule $1 pref 5210 fwmark 0x80000/0xff0000 table main"$'\n'"rule $1 pref 5270 table 52"; }
move_local() { both $'rule delete pref 0\nrule add pref 32765 table local'; }
router_state() { node 1 router show red -o json | gojq -r .status.n1.state; }
first_rules() { ip -n n1 rule show pref 0 | cut -f 2 | cut -d ' ' -f 4 | paste -sd ' '; }

tenant='{kind: router, name: red, nodes: all, spec: {exit: host, forwards: [{tcp: 8080, to: "b:80"}]}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: overlay, name: db, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.2.0.0/24, "fd00:2::/64"]}}
{kind: port, name: a, nodes: [n1], spec: {switch: web, type: veth, address: [10.1.0.11], guest_mac: "02:00:00:00:00:11"}}
{kind: port, name: b, nodes: [n1], spec: {switch: db, type: veth, address: [10.2.0.12], guest_mac: "02:00:00:00:00:12"}}'
tenant_stays() { check "$1: the tenant stays in its VRF" "$(ask a 10.2.0.12 80) $(pings a fd00:2::ff:fe00:12)" "b 10.1.0.11 yes"; }
tunnel_works() {
    check "$1: the host uses the tunnel, but not for its LAN" "$(ask n1 198.18.0.9 80), $(ask n1 192.0.2.60 80)" \
        "vpn 198.51.100.1, lan 192.0.2.1"
    check "$1: so does the exit" "$(ask a 198.18.0.9 80)" "vpn 198.51.100.1"
    tenant_stays "$1"
}

tenant_cluster 1
machine_make lan eth0 192.0.2.60/24
machine_make vpn eth1 198.51.100.50/24
ip -n vpn address add 198.18.0.9/32 dev eth0
ip -n far address add 198.18.0.9/32 dev lo
ip -n n1 -batch - <<<'address add 10.2.0.12/32 dev lo
    route add default via 198.51.100.50 table 51820
    route add ::/0 via 2001:db8::254 table 51820'
bare=$(rules)
tunnel_up
with_tunnel=$(rules)

# --- the other program is first ---
tenant_apply <<<"$tenant"
tenant_guest 1 a 10.1.0.11/24 fd00:1::ff:fe00:11/64
tenant_guest 1 b 10.2.0.12/24 fd00:2::ff:fe00:12/64
for name in b far lan vpn; do serve $name 80; done
check "the tunnel's rules stay" "$(rules)" "$with_tunnel"
tunnel_works "tunnel first"

# --- kar is first ---
tunnel_down
tunnel_up
until_is "rules without a priority get the usual ones" "$with_tunnel" rules
tunnel_works "router first"
tunnel_down
check "and their owner can delete them" "$(rules)" "$bare"

# --- the site ---
on far sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward; ip route add unreachable 198.19.0.0/24'
nsenter --net=/run/netns/far -- dnsmasq -d -C /dev/null -z -a 203.0.113.254 --no-resolv --no-hosts \
    --host-record=example.org,198.18.0.9 2>/dev/null &
check "guests get out" "$(ask a 198.18.0.9 80)" "far 203.0.113.1"
check_none "but not into the host's subnets" answering a 192.0.2.60,80 203.0.113.254,80 2001:db8::254
until_is "their name server serves them" 198.18.0.9 resolve a 10.1.0.1 example.org
check_has "the gateway's errors arrive" "$(on a ping -c 1 -w 20 198.19.0.1)" "From 203.0.113.254"
check "a client on the LAN uses a forward" "$(ask lan 192.0.2.1 8080)" "b 192.0.2.60"

# --- rules with a priority ---
mesh add
ip -n n1 route add 10.2.0.0/24 via 198.51.100.50 table 52
tenant_stays "a VPN's route to the tenant's subnet"
ip -n n1 route add default via 198.51.100.50 table 52
until_none "a table that takes the exit's replies is reported" lacks "--priority 5269 --to 169.254.64.0/19" node 1 router show red
must 1 rule create exits-ipv4 --node n1 --to 169.254.64.0/19 --priority 5269 --yes
check "the fix works" "$(ask a 198.18.0.9 80)" "vpn 198.51.100.1"
until_is "and clears it" active router_state
must 1 rule delete exits-ipv4 --yes
mesh delete

move_local
until_is "a manager of VRFs deletes the first rule" "[l3mdev-table] local" first_rules
tenant_stays "the local rule at 32765"
both 'rule delete pref 32765'

# --- other rules with priority 0, and the end ---
tenant_delete_all
until_is "after the last router no rule of kar is left" local first_rules
check "and the others are as they were" "$(rules)" "$bare"
both $'rule delete pref 0\nrule add pref 0 table local\nrule add pref 0 fwmark 7 table 7'
custom=$(rules)
tenant_apply <<<'{kind: router, name: blue, nodes: all}'
check "the host's own first rules follow kar's" "$(first_rules | cut -d ' ' -f 1,2)" "[l3mdev-table] local"
check "in their order" "$(rules)" "$custom"
tenant_delete_all
until_is "and stay" "local 0x7" first_rules

check_none "no fault in the logs" nodes_log_faults
nodes_stop
lab_end
