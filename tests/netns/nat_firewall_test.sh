#!/usr/bin/env bash
# nat_firewall_test.sh [SCENARIO…]: a firewall starts under switches that serve their guests. Their
# status must name it, and the printed fixes must open DHCP, DNS and forwarding, but not the host.
#
#     a, b ── guests (NAT) ── n1 ── eth2 ── far
#        c ── lan (dhcp_range) ┘
#
# test: netns 120s 30%
# test.vm: kernel 900s 100%
# needs: br_netfilter
# packages: firewalld python3-firewall python3-nftables python3-dbus python3-gi gir1.2-glib-2.0 libgirepository-1.0-1 ufw
# shellcheck disable=SC2317 # scenarios are called by name
. "$(dirname "$0")/host_firewall_lib.sh"
. "$(dirname "$0")/lease_lib.sh"

bridged_calls() { on n1 sh -c "echo $1 | tee /proc/sys/net/bridge/bridge-nf-call-ip*tables" >/dev/null 2>&1; }

tenant_wires 1
bridged_calls 0
tenant_guest_service 1
nodes_join
tenant_apply <<'END'
{kind: switch, name: guests, nodes: [n1], spec: {subnet: [10.20.0.0/24, "fd00:20::/64"], nat: true}}
{kind: switch, name: lan, nodes: [n1], spec: {uplink: eth1, dhcp_range: 198.51.100.100-198.51.100.150/24}}
END
plug 1 a guests
plug 1 b guests
plug 1 c lan
for guest in a b c; do lease $guest >/dev/null; done
must 1 lease keep b
must 1 switch add-forward guests --forward tcp=8080,to=b:80
for server in b far n1; do serve $server 80; done

state_of() { switch_state 1 "$1"; }
resolves() { on "$1" timeout 3 busybox nslookup -type=a "$3.internal" "$2" 2>&1 | found -c "^Address: [0-9.]*$"; }
opens_dns_over_tcp() { on a socat -u /dev/null TCP:10.20.0.1:53,connect-timeout=2 2>/dev/null && echo yes; }

is_open() {
    until_is "$scenario: guests is active" active state_of guests
    until_is "$scenario: lan is active" active state_of lan
    check "$scenario: a lease" "$(lease a)" "10.20.0.2 10.20.0.1 10.20.0.1 mtu 1500"
    check_has "$scenario: a lease on the site's network" "$(lease c)" 198.51.100.101
    until_is "$scenario: DNS" 1 resolves a 10.20.0.1 b.guests
    until_is "$scenario: DNS over IPv6" 1 resolves a fd00:20::1 b.guests
    until_is "$scenario: DNS over TCP" yes opens_dns_over_tcp
    until_is "$scenario: DNS on the site's network" 1 resolves c 198.51.100.100 c.lan
    check "$scenario: NAT" "$(ask a 203.0.113.254 80)" "far 203.0.113.1"
    check_has "$scenario: NAT over IPv6" "$(ask a 2001:db8::254 80)" far
    check "$scenario: a forward" "$(ask far 203.0.113.1 8080)" "b 203.0.113.254"
    check "$scenario: between guests" "$(ask a 10.20.0.3 80)" "b 10.20.0.2"
}

is_reported() { # switch, services
    switch_says "$scenario: the status names the firewall" "the firewall of n1 blocks switch $1: $2" "$1"
    check "$scenario: $1 is degraded" "$(state_of "$1")" degraded
}

# Runs the fix that why prints for a connection to the host, which must open that port alone.
opens_one_port() {
    local fix
    fix=$(node 1 why a 10.20.0.1 80 -o json | gojq -r '.steps[.broken].reason.fix')
    on n1 sh -c "$fix" >/dev/null
    check "$scenario: $fix" "$(ask a 10.20.0.1 80)" "n1 10.20.0.2"
    check_none "$scenario: the port stays closed to the outside" answering far 203.0.113.1,80
}

# Docker loads br_netfilter, so that the firewall also sees the packets to the DHCP server's link.
with_bridged_calls() { # the program of the fixes
    section "$scenario with br_netfilter" br_netfilter || return 0
    bridged_calls 1
    until_none "$scenario: bridged DHCP is reported" lacks "blocks switch lan: DHCP" node 1 doctor
    run_fixes "blocks switch lan" "$1"
    is_open
    bridged_calls 0
}

closed_by_default() { # the program of its fixes, a command that reloads it, the blocked services
    is_reported guests "$3"
    is_reported lan "DHCP, DNS"
    check "$scenario: no lease" "$(lease_tries=2 lease a || echo "status $?")" "status 1"
    check_none "$scenario: no way out" answering a 203.0.113.254,80
    run_fixes "blocks switch guests" "$1"
    run_fixes "blocks switch lan" "$1"
    $2
    is_open
    check_none "$scenario: the host stays closed to guests" answering a 10.20.0.1,80 fd00:20::1,80
    check_none "$scenario: and to the outside" answering far 203.0.113.1,80
    opens_one_port
    with_bridged_calls "$1"
}

scenario_nftables() {
    on n1 nft 'table inet host {
        chain common { ct state established,related accept; iifname { lo, eth0 } accept; iifname eth2 meta l4proto 58 accept; }
        chain in { type filter hook input priority 10; policy drop; jump common; }
        chain pass { type filter hook forward priority 10; policy drop; jump common; }; }'
    closed_by_default "nft add rule inet host" true "DHCP, DNS, neighbour discovery, NAT, forwards"
    on n1 nft delete table inet host
}

scenario_second_interface() {
    on n1 nft 'table inet host { chain pass { type filter hook forward priority 10; oifname eth0 drop; }; }'
    must 1 switch set guests --nat-interfaces eth0 --no-wait
    is_reported guests NAT
    on n1 nft "insert rule inet host pass ip daddr 192.0.2.99 accept"
    until_is "$scenario: one allowed server may be intended" active state_of guests
    must 1 switch set guests --unset nat_interfaces
    on n1 nft delete table inet host
}

iptables_reset() { on n1 nft 'delete table ip filter; delete table ip nat'; }

scenario_docker() {
    docker_rules nft
    is_reported guests "NAT, forwards"
    check_none "docker: no way out" answering a 203.0.113.254,80
    check_none "docker: no forward" answering far 203.0.113.1,8080
    run_fixes "blocks switch guests" "iptables-nft -A FORWARD"
    docker_reboots nft
    is_open
    check_has "a port that Docker publishes needs consent" \
        "$(node 1 switch add-forward guests --forward tcp=81,to=10.20.0.3 2>&1 </dev/null)" "a forward takes a port on which n1 listens"
    with_bridged_calls "iptables-nft -A FORWARD"
    iptables_reset
}

# Each program has a table of its own, and both must accept the packets.
scenario_two_programs() {
    ufw_start
    on n1 sh -c 'ufw --force reset && ufw allow in on eth0 && ufw --force enable' >/dev/null
    docker_rules legacy
    on n1 ip6tables-legacy-restore <<<$'*filter\n:FORWARD DROP [0:0]\n-N DOCKER-USER\n-A FORWARD -j DOCKER-USER\nCOMMIT'
    until_none "$scenario: one fix has both" lacks "ip6tables-legacy -A FORWARD" fixes "blocks switch guests"
    run_fixes "blocks switch guests" "ufw route allow"
    run_fixes "blocks switch lan" "ufw allow"
    is_open
    ufw_stop
    on n1 sh -c 'iptables-legacy -P FORWARD ACCEPT && ip6tables-legacy -P FORWARD ACCEPT && iptables-legacy -t nat -F'
}

libvirt_rules() {
    on n1 iptables-nft-restore <<'END'
*filter
-N LIBVIRT_FWI
-N LIBVIRT_FWO
-N LIBVIRT_FWX
-N LIBVIRT_INP
-A INPUT -j LIBVIRT_INP
-A FORWARD -j LIBVIRT_FWX
-A FORWARD -j LIBVIRT_FWI
-A FORWARD -j LIBVIRT_FWO
-A LIBVIRT_FWI -d 192.168.122.0/24 -o virbr0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A LIBVIRT_FWI -o virbr0 -j REJECT --reject-with icmp-port-unreachable
-A LIBVIRT_FWO -s 192.168.122.0/24 -i virbr0 -j ACCEPT
-A LIBVIRT_FWO -i virbr0 -j REJECT --reject-with icmp-port-unreachable
-A LIBVIRT_FWX -i virbr0 -o virbr0 -j ACCEPT
-A LIBVIRT_INP -i virbr0 -p udp -m udp --dport 53 -j ACCEPT
-A LIBVIRT_INP -i virbr0 -p udp -m udp --dport 67 -j ACCEPT
COMMIT
*nat
-N LIBVIRT_PRT
-A POSTROUTING -j LIBVIRT_PRT
-A LIBVIRT_PRT -s 192.168.122.0/24 -d 224.0.0.0/24 -j RETURN
-A LIBVIRT_PRT -s 192.168.122.0/24 ! -d 192.168.122.0/24 -j MASQUERADE
COMMIT
END
}

# The rules of libvirt's network "default" concern only its own bridge.
scenario_libvirt() {
    libvirt_rules
    until_none "libvirt: doctor has read the rules" lacks "its rules block no router" node 1 doctor -o json
    is_open
    firewalls_unpack
    ip -n n1 -batch - <<<$'link add virbr0 up type bridge\naddress add 192.168.122.1/24 dev virbr0'
    plug 1 domain virbr0
    ip -n domain address add 192.168.122.2/24 dev eth0
    serve domain 80
    must 1 switch set guests --nat-interfaces virbr0 --no-wait
    run_fixes "blocks switch guests: NAT" /etc/libvirt/hooks/network.d
    libvirt_rules
    on n1 /etc/libvirt/hooks/network.d/kar default started begin -
    check "libvirt: its hook repeats the rule" "$(ask a 192.168.122.2 80)" "domain 192.168.122.1"
    must 1 switch set guests --unset nat_interfaces
    iptables_reset
}

scenario_firewalld() {
    firewalld_start
    closed_by_default "firewall-cmd --permanent" firewalld_reload "DHCP, DNS, NAT"
    firewalld_stop
}

scenario_ufw() {
    ufw_start
    closed_by_default "ufw " ufw_reload "DHCP, DNS, NAT, forwards"
    serve far 81
    on n1 sh -c 'ufw route prepend deny to 203.0.113.254 port 80,81 proto tcp' >/dev/null
    local fix
    fix=$(node 1 why a 203.0.113.254 80 -o json | gojq -r '.steps[.broken].reason.fix')
    on n1 sh -c "ufw route prepend deny ${fix##* allow }" >/dev/null
    check "ufw: a second rule denies exactly what the fix allows" $? 0
    on n1 sh -c "$fix" >/dev/null
    check "ufw: the fix of a trace overtakes both" "$(ask a 203.0.113.254 80)" "far 203.0.113.1"
    check_none "ufw: only for that service" answering a 203.0.113.254,81
    on n1 sh -c 'ufw route delete deny to 203.0.113.254 port 80,81 proto tcp' >/dev/null

    nsenter --net=/run/netns/far dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts \
        --address=/example.org/203.0.113.80 2>/dev/null &
    local server=$! resolv=$LAB_DIR/n1/etc/resolv.conf
    on n1 sh -c 'ufw allow out on eth0 && ufw default deny outgoing' >/dev/null
    until_none "ufw: the host's own queries are reported" lacks "ufw allow out to 203.0.113.254 port 53" fixes "blocks switch guests"
    run_fixes "blocks switch guests" "ufw allow out"
    check_has "ufw: and a guest resolves outside names" "$(on a timeout 5 busybox nslookup -type=a example.org 10.20.0.1)" 203.0.113.80
    check "ufw: also over TCP" "$(on a timeout 5 drill -c /dev/null -Qt @10.20.0.1 example.org)" 203.0.113.80
    echo "nameserver 203.0.113.253" >"$resolv"
    until_none "ufw: so is another name server" lacks "to 203.0.113.253 port 53" fixes "blocks switch guests"
    on n1 ufw default allow outgoing >/dev/null
    echo "nameserver 203.0.113.254" >"$resolv"
    kill $server
    ufw_stop
}

[ $# -gt 0 ] || set -- libvirt docker nftables second_interface ufw two_programs firewalld
for scenario; do "scenario_$scenario"; done
check_none "the log" nodes_log_faults
lab_end
