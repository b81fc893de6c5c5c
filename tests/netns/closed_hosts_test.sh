#!/usr/bin/env bash
# closed_hosts_test.sh [SCENARIO…]: hosts whose firewalls accept nothing new, not even a ping. kar must
# name the firewall that blocks one of its ports, print a rule that suffices, and still find a cut cable.
#
#     a ── red ── n1 ═ eth1 ═ n2 ── red ── b
#
# test: netns 30s 20% tunnels
# test.all: netnslong 120s 30%
# packages: firewalld python3-firewall python3-nftables python3-dbus python3-gi gir1.2-glib-2.0 libgirepository-1.0-1 ufw
# needs: wireguard
# shellcheck disable=SC2317 # scenarios are called by name
. "$(dirname "$0")/host_firewall_lib.sh"
. "$(dirname "$0")/lease_lib.sh"

close() { # node, rules that accept
    on "n$1" nft "table inet host; delete table inet host
        table inet host { chain in { type filter hook input priority 0; policy drop;
            ct state established,related accept; iifname lo accept
            icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept; ${2:-}
        }; }" || exit 1
}
cluster_open='th dport 8747 accept'

# The first fix in the status of a node whose finding matches.
status_fix() { # node, pattern
    { node "$1" status -o json || true; } |
        gojq -r --arg p "$2" 'first(.. | objects | select(.fix and (.what | test($p))).fix) // ""'
}
has_fix() { fix=$(status_fix "$@") && [ -n "$fix" ]; }

# The status of the first node has the fix, which is run on the second.
is_named_and_fixed() { # node, node, what is blocked
    local fix
    wait_until has_fix "$1" "the firewall of n$2 blocks $3"
    check "n$1 names the firewall of n$2 for $3" $? 0
    node "$1" status >"$LAB_DIR/out"
    check "and its status fails" $? 1
    check_none "and does not blame the cable" found cable "$LAB_DIR/out"
    on "n$2" sh -c "$fix" >/dev/null
    check "$fix" $? 0
}
is_converged() { for i in 1 2; do until_none "$1: n$i is converged" eval "node $i status >/dev/null || node $i status"; done; }

tenant_wires 2
close 1
close 2
for i in 1 2; do node_start $i && node_ready $i; done
node 1 init --node n1 >/dev/null || exit 1

check_has "token create warns" "$(node 1 token create 2>&1)" "the firewall of n1 blocks the cluster's UDP and TCP port 8747"
node 1 status >/dev/null
check "a node that is alone needs no port" $? 0
run_fixes "blocks the cluster" "tcp dport 8747"
until_none "doctor warns before a node joins" lacks "blocks the cluster's UDP and TCP port 8747" node 2 doctor
close 2 "$cluster_open"
node 2 join "$(node 1 token create -o name)" --name n2 >/dev/null
check "the join succeeds after one round" $? 0
nodes_managed
tenant_apply <<'END'
{kind: nic, name: eth1, nodes: [n1], spec: {address: [198.51.100.1/24, "fd00:100::1/64"]}}
{kind: nic, name: eth1, nodes: [n2], spec: {address: [198.51.100.2/24, "fd00:100::2/64"]}}
END

scenario_tunnels() {
    close 1 "$cluster_open; udp dport 4789 accept"
    must 1 overlay create red --node all --underlay eth1 --yes --no-wait
    is_named_and_fixed 1 2 "tunnel packets"
    plug 1 a red && ip -n a address add 10.1.0.1/24 dev eth0
    plug 2 b red && ip -n b address add 10.1.0.2/24 dev eth0
    check "guests reach each other" "$(pings a 10.1.0.2)" yes
    check_has "the rule admits only the underlay" "$(on n2 nft list table inet host)" "ip saddr 198.51.100.0/24 udp dport 4789"
    is_converged "without pings"
    ip link set eth1-2 nomaster
    check_has "an overlay over a cut cable is refused" \
        "$(node 1 overlay create cut --node all --underlay eth1 --yes 2>&1)" "check the cable"
    until_none "and the existing one reports it" lacks "check the cable" node 1 status
    ip link set eth1-2 master eth1
    is_converged "with the cable"
}

scenario_ipv6() {
    close 1 "$cluster_open; udp dport 4789 accept"
    close 2 "$cluster_open"
    must 1 overlay create six --endpoint node=n1,address=fd00:100::1 --endpoint node=n2,address=fd00:100::2 \
        --underlay eth1 --yes --no-wait
    until_none "the fix covers both families" lacks "ip6 saddr fd00:100::/64" status_fix 1 "blocks tunnel"
    is_named_and_fixed 1 2 "tunnel packets"
    is_converged "over IPv6"
    must 1 overlay delete six --yes
}

# The host still forwards, although neither keepalives nor pings show it.
scenario_stopped_agent() {
    node_kill 2
    until_none "n1 misses the agent" lacks "n2 is unreachable" node 1 status
    sleep 4
    check "its tunnel stays active" "$(node 1 overlay show red -o json | gojq -r .status.n1.state)" active
    node_start 2 && node_ready 2
    is_converged "after the start"
}

scenario_routed() {
    ip -n far address add 203.0.114.254/24 dev eth0
    on far sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.{all,eth0}.send_redirects=0
    ip -n n2 -batch - <<<$'address add 203.0.114.2/24 dev eth2\nroute add 203.0.113.1/32 via 203.0.114.254'
    must 1 overlay create routed --endpoint node=n1,address=203.0.113.1 --endpoint node=n2,address=203.0.114.2 \
        --underlay eth2 --yes --no-wait
    is_named_and_fixed 1 2 "tunnel packets"
    is_converged "across a router"
    must 1 overlay delete routed --yes
}

scenario_encrypted() {
    section "an encrypted overlay" wireguard || return 0
    on n1 nft flush chain inet host in \; add rule inet host in accept
    close 2 "$cluster_open; udp dport 8749 drop"
    on n2 nft insert rule inet host in udp dport 8749 drop
    must 1 overlay delete red --yes --force
    must 1 overlay create secret --node all --underlay eth1 --encrypt --yes --no-wait
    until_none "the fix has both ports" lacks "udp dport 4789" status_fix 1 "blocks tunnel"
    is_named_and_fixed 1 2 "tunnel packets .UDP port 8749"
    is_converged "encrypted"
    must 1 overlay delete secret --yes
}

scenario_no_tcp() {
    for i in 1 2; do close $i "udp dport { 4789, 8747 } accept"; done
    node_kill 2 && node_start 2 && node_ready 2
    wait_until has_fix 1 "no TCP connection.*the firewall of n. blocks the cluster's TCP port 8747"
    check "status names a firewall for TCP" $? 0
    for i in 1 2; do on n$i sh -c "$fix"; done
    is_converged "with TCP"
}

closed_by() { # the program of the fixes
    close 2 "accept"
    on n1 nft delete table inet host
    "$1_start"
    must 2 overlay create "$1" --node all --underlay eth1 --yes --no-wait
    is_named_and_fixed 2 1 "tunnel packets"
    "$1_reload"
    is_converged "$1"
    "$1_stop"
    must 1 overlay delete "$1" --yes
    close 1 accept
}
scenario_ufw() { closed_by ufw; }
scenario_firewalld() { closed_by firewalld; }

[ $# -gt 0 ] || set -- tunnels stopped_agent ipv6 routed no_tcp encrypted ufw firewalld
for scenario; do "scenario_$scenario"; done
lab_end
