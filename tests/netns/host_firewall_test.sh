#!/usr/bin/env bash
# host_firewall_test.sh [SCENARIO…]: a firewall starts on n1 under running tenants. Status, doctor and
# why must name it, and the fixes that they print must let real packets pass.
#
#     router red, exit host on n1:   n1: a ══ web ══ n2: c        n2: b ══ db
#     router blue, exit pub on n1:   n1: x ══ app
#
# test: netns 1s 15%
# test.vm: kernel 600s 100%
# needs: vrf br_netfilter
# packages: firewalld python3-firewall python3-nftables python3-dbus python3-gi gir1.2-glib-2.0 libgirepository-1.0-1 ufw
# shellcheck disable=SC2317 # scenarios are called by name
. "$(dirname "$0")/host_firewall_lib.sh"
. "$(dirname "$0")/trace_lib.sh"

section "a host's firewall and its routers" vrf br_netfilter || lab_end_skipped

tenant_cluster 2
ip link add eth3-1 up master eth2 type veth peer name eth3 netns n1
tenant_apply <<'END'
{kind: switch, name: pub, nodes: [n1], spec: {uplink: eth3}}
{kind: router, name: red, spec: {exit: host, host_networks: allow, exit_nodes: [n1], forwards: [{tcp: 8080, to: "10.1.0.11:80"}]}}
{kind: router, name: blue, spec: {exit: pub, host_networks: allow, exit_nodes: [n1], address: 203.0.113.100/24}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: overlay, name: db, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.2.0.0/24, "fd00:2::/64"]}}
{kind: overlay, name: app, nodes: all, spec: {underlay: eth1, router: blue, subnet: 10.3.0.0/24}}
{kind: port, name: a, nodes: [n1], spec: {switch: web, type: veth, address: 10.1.0.11}}
{kind: port, name: b, nodes: [n2], spec: {switch: db, type: veth, address: 10.2.0.12, guest_mac: "02:00:00:00:00:12"}}
{kind: port, name: c, nodes: [n2], spec: {switch: web, type: veth, address: 10.1.0.13}}
{kind: port, name: x, nodes: [n1], spec: {switch: app, type: veth, address: 10.3.0.11}}
END
tenant_guest 1 a dhcp
tenant_guest 2 b 10.2.0.12/24
tenant_guest 2 c 10.1.0.13/24
tenant_guest 1 x 10.3.0.11/24
for server in a b c far n1; do serve $server 80; done

# Arguments of why | namespace and target of the real packet.
connections=(
    "a 10.1.0.1|a 10.1.0.1"
    "a c 80|a 10.1.0.13,80"
    "a b 80|a 10.2.0.12,80"
    "b a 80|b 10.1.0.11,80"
    "a b tcp6/80|a fd00:2::ff:fe00:12,80"
    "a 203.0.113.254 80|a 203.0.113.254,80"
    "a 2001:db8::254 80|a 2001:db8::254,80"
    "b 2001:db8::254 80|b 2001:db8::254,80"
    "x 203.0.113.254 80|x 203.0.113.254,80"
    "203.0.113.254 203.0.113.1 8080|far 203.0.113.1,8080"
    "203.0.113.254 203.0.113.100|far 203.0.113.100"
)

# Prints nothing if why is certain, and the real packet has that fate.
# shellcheck disable=SC2086
disagrees() { # connection, a pattern for the verdict
    local said fate="is dropped"
    said=$(node 2 why ${1%|*} 2>&1)
    [ -z "$(answering ${1#*|})" ] || fate=passes
    # A switch whose bridged packets are being dropped also puts its routed ones in doubt.
    [[ $2 != "*" || $fate != passes || $said != *"not certain at "@(overlay|switch)*"packets bridged by"* ]] || return 0
    # shellcheck disable=SC2053
    [[ $said == *"the packet $fate"* && $fate == $2 ]] || echo "really, it $fate: $said"
}

all_agree() { # when, a pattern for the verdicts
    local connection
    for connection in "${connections[@]}"; do
        patience=30 until_none "$1: why ${connection%|*}" disagrees "$connection" "$2"
    done
}

resolves() { on a timeout 5 busybox nslookup -type=a b.red.internal "$1" 2>&1 | found -c 10.2.0.12; }

bridge_netfilter() { on n1 sysctl -qw net.bridge.bridge-nf-call-ip{,6}tables="$1"; }

is_reported() { # services
    until_none "$scenario: the status names the firewall" \
        lacks "the firewall of n1 blocks router red: $1" node 2 router show red
    all_agree "$scenario, blocked" "*"
}

is_open() {
    until_none "$scenario: doctor is content" fixes "firewall|are tracked"
    all_agree "$scenario, fixed" passes
    check "$scenario: a lease" "$(tenant_lease a)" "10.1.0.11/24 10.1.0.1 10.1.0.1"
    until_is "$scenario: DNS" 1 resolves 10.1.0.1
    until_is "$scenario: DNS over IPv6" 1 resolves fd00:1::1
}

# A firewall that closes everything. br_netfilter comes later, as when Docker starts.
closed_by_default() { # the program of its fixes, a command that reloads it
    until_none "$scenario: the router has no tunnels" lacks ", tunnels" node 2 router show red
    run_fixes "blocks tunnel" "$1"
    is_reported "DHCP, DNS"
    check "$scenario: no lease" "$(patience=4 tenant_lease a || echo "status $?")" "status 1"
    check "$scenario: no DNS" "$(resolves 10.1.0.1)" 0
    run_fixes "blocks router red" "$1"
    run_fixes "blocks router blue" "$1"
    is_open
    bridge_netfilter 1
    is_reported switching
    run_fixes "blocks router red" "$1"
    run_fixes "blocks router blue" "$1"
    $2
    check "$scenario reloads" $? 0
    is_open
    check_none "$scenario: the host stays closed to guests" answering a 10.1.0.1,80 203.0.113.1,80
    check_none "$scenario: and to the outside" answering far 203.0.113.1,80
}

scenario_nftables() {
    on n1 nft 'table inet host {
        chain common { ct state vmap { established : accept, related : accept, invalid : drop };
            iifname { lo, eth0 } accept; meta l4proto 58 accept; }
        chain in { type filter hook input priority 10; jump common; reject; }
        chain pass { type filter hook forward priority 10; jump common; reject; }; }'
    closed_by_default "nft insert rule inet host" true
    on n1 nft delete table inet host
}

docker_policy() { # variant of iptables
    bridge_netfilter 1
    docker_rules "$1"
    is_reported "switching, routing, exit, forwards"
    run_fixes "blocks router red" "iptables-$1 -A FORWARD"
    run_fixes "blocks router blue" "iptables-$1 -A FORWARD"
    is_open
    on n1 "iptables-$1-restore" <<<$'*filter\n:FORWARD ACCEPT [0:0]\nCOMMIT\n*nat\nCOMMIT'
}
scenario_docker() { docker_policy nft; }
scenario_legacy() { docker_policy legacy; }

scenario_tracked_tunnels() {
    local fix
    on n1 nft 'table inet host { chain in { type filter hook input priority 0;
        ct state new udp dport 4789 accept; iifname eth1 meta l4proto udp drop; }; }'
    wait_until offers "are tracked"
    node_kill 1 && node_start 1 && node_ready 1
    until_none "tracked tunnel packets pass" disagrees "a c 80|a 10.1.0.13,80" passes
    run_fixes "are tracked" "udp dport 4789 accept"
    until_none "untracked ones pass after the fix" disagrees "a c 80|a 10.1.0.13,80" passes
    on n1 nft delete table inet host
}

scenario_firewalld() {
    firewalld_start
    closed_by_default "firewall-cmd --permanent" firewalld_reload
    firewalld_stop
}

scenario_ufw() {
    ufw_start
    closed_by_default "ufw " ufw_reload
    ufw_stop
}

[ $# -gt 0 ] || set -- nftables docker legacy tracked_tunnels firewalld ufw
bridge_netfilter 0
all_agree "without a firewall" passes
for scenario; do
    bridge_netfilter 0
    "scenario_$scenario"
done
lab_end
