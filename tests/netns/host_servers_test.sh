#!/usr/bin/env bash
# The host's own dnsmasq serves DNS and DHCP beside kard-guest, in both orders of start. The node begins
# on version 0.5, whose kard-guest has ports 53 and 67.
#
#     a ── guests (NAT) ─┐
#     s ── site (range) ─┼─ n1 with dnsmasq ── eth2 ── far
#     r ── web (router) ─┘       └── virbr0 ── v, a guest of dnsmasq
#
# test: netns 15s 30%
# test.nft13: netns 15s 30% NFT_OF=13
# test.vm: kernel 120s 100%
# needs: vrf
here=$(dirname "$0")
. "$here/release.sh"
release_build 7df7290e
. "$here/lease_lib.sh"
section_if "rewritten ports" root nft -c 'table inet t { chain c { udp dport set 1; }; }' || lab_end_skipped

declare -A servers=([a]="10.20.0.1 fd00:20::1" [s]=10.9.0.10) zones=([a]=guests [s]=site [r]=red)
answers() { # namespace, name, servers…; over UDP and TCP
    local server
    for server in "${@:3}"; do
        on "$1" timeout 3 drill -c /dev/null -Qu "@$server" "$2" && on "$1" timeout 3 drill -c /dev/null -Qt "@$server" "$2"
    done 2>&1 | xargs
}
resolves() { # what, namespace, name, address, servers…
    local expected=()
    for _ in "${@:5}"; do expected+=("$4" "$4"); done
    until_is "$1" "${expected[*]}" answers "$2" "$3" "${@:5}"
}
guests_are_served() { # when
    local guest
    for guest in "${!servers[@]}"; do
        check_has "$1, $guest gets a lease" "$(lease "$guest")" " ${servers[$guest]% *}"
        # shellcheck disable=SC2086
        resolves "$1, $guest gets kar's names" "$guest" "$guest.${zones[$guest]}.internal" "$(address_of "$guest")" ${servers[$guest]}
    done
    resolves "$1, the host gets kar's names" n1 a.guests.internal "$(address_of a)" 10.20.0.1 fd00:20::1
}
dnsmasq_start() { # options
    nsenter --net=/run/netns/n1 -- dnsmasq -d -C /dev/null --no-resolv --no-hosts --no-ping --leasefile-ro \
        --host-record=host.test,192.0.2.99 --dhcp-range=192.168.122.50,192.168.122.50 "$@" >"$LAB_DIR/dnsmasq.log" 2>&1 &
    dnsmasq_pid=$!
    wait_until grep -q 'IP range\|failed' "$LAB_DIR/dnsmasq.log"
    check_none "dnsmasq $* starts" found failed "$LAB_DIR/dnsmasq.log"
    [ "$lab_failed" = 0 ] || lab_end
}
host_is_served() { # when
    check_has "$1, dnsmasq gives a lease" "$(lease v)" 192.168.122.50
    resolves "$1, it answers its guest" v host.test 192.0.2.99 192.168.122.1
    resolves "$1, and the LAN" far host.test 192.0.2.99 203.0.113.1 2001:db8::1
    resolves "$1, and the host" n1 host.test 192.0.2.99 127.0.0.1
}
stop() { kill "$1" && wait "$1"; }
guest_service_restart() { stop "$guest_service_pid" && tenant_guest_service 1; }

tenant_wires 1
ip -n n1 -batch - <<<$'link add virbr0 up type bridge\naddress add 192.168.122.1/24 dev virbr0'
nsenter --net=/run/netns/far -- dnsmasq -d -C /dev/null -z -a 203.0.113.254 --no-resolv --no-hosts 2>/dev/null &
KARD=$release_kard tenant_join
tenant_apply <<<'{kind: switch, name: guests, spec: {subnet: [10.20.0.0/24, "fd00:20::/64"], nat: true}}
    {kind: switch, name: site, spec: {dhcp_range: 10.9.0.10-10.9.0.99/24}}'
plug 1 v virbr0
plug 1 a guests
plug 1 s site
if section "a router's guests" vrf; then
    tenant_apply <<<'{kind: router, name: red}
        {kind: overlay, name: web, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
        {kind: port, name: r, spec: {switch: web, type: veth}}'
    tenant_guest 1 r
    servers[r]="10.1.0.1 fd00:1::1"
fi
guests_are_served "on 0.5"

# --- the upgrade, one program at a time ---
stop "${node_pid[1]}"
guest_service_restart
guests_are_served "with the new kard-guest alone"
stop "$guest_service_pid"
KARD=$release_kard tenant_guest_service 1
node_start 1
node_ready 1
until_none "the old kard-guest releases the ports" on n1 ss -Hlntu 'sport = :53 or sport = :67'
guests_are_served "with the new kard alone"
guest_service_restart

# --- dnsmasq starts second, then first ---
# With bind-interfaces it exits if it cannot bind some address, such as one in a VRF.
for binding in "" "--bind-interfaces --except-interface=web" --bind-dynamic; do
    # shellcheck disable=SC2086
    dnsmasq_start $binding
    host_is_served "after kar $binding"
    guests_are_served "before dnsmasq $binding"
    guest_service_restart
    guests_are_served "after dnsmasq $binding"
    host_is_served "before kar $binding"
    until_is "the node is converged" true eval 'node 1 status -o json | gojq .converged'
    stop "$dnsmasq_pid"
done
check_has "a client that verifies checksums gets its lease" "$(PATIENCE_S=10 dhcp_guests a boot eth0)" 10.20.0.

# --- a firewall sees only the standard ports ---
on n1 nft -f - <<'END'
table inet host {
    chain input { type filter hook input priority 100; iifname guests meta l4proto { tcp, udp } th dport != { 53, 67 } drop; }
    chain output { type filter hook output priority -290; oifname guests meta l4proto { tcp, udp } th sport != { 53, 67 } drop; }
}
END
guests_are_served "behind a firewall"
on n1 nft delete table inet host
own_port() { on a timeout 1 drill -c /dev/null -Q -p 8753 @10.20.0.1 a.guests.internal; }
own_port >/dev/null 2>&1
check_has "guests cannot use kard-guest's own ports" "$(on n1 nft list chain inet kar steering_bypass)" "packets 1 "

# --- one socket fails alone ---
stop "$guest_service_pid"
nsenter --net=/run/netns/n1 -- socat -u TCP4-LISTEN:8753,reuseaddr /dev/null &
squatter=$!
until_none "another program has one of them" lacks 8753 on n1 ss -Hltn
tenant_guest_service 1
check_has "DHCP works" "$(lease a)" 10.20.0.1
until_is "so does DNS over UDP" "$(address_of a)" resolve a 10.20.0.1 a.guests.internal
switch_says "the fault is named" "cannot serve DNS over TCP on guests" guests
switch_says "with its cause" "another program listens on TCP port 8753" guests
stop "$squatter"
guests_are_served "once the port is free"
until_is "the fault ends" active switch_state 1 guests
check_none "no fault in a log" nodes_log_faults
lab_end
