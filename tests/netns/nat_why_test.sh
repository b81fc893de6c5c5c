#!/usr/bin/env bash
# What kar tells about the guests of switches: plans, show, why against real packets, taken ports of
# the host, and open connections after a change.
#
#     a, b, p (a port) ── guests (NAT) ── n1 ── eth2 ── far        e ── guests ── n2
#                    h ── private ────────┤└─── eth0 ── store
#                 c, d ── lan (dhcp_range)┘
#
# test: netns 60s 30%
# test.vm: kernel 400s 100%
# needs: bridge_conntrack vrf
. "$(dirname "$0")/lease_lib.sh"
. "$(dirname "$0")/trace_lib.sh"

bridged_calls() { on n1 sh -c "echo $1 | tee /proc/sys/net/bridge/bridge-nf-call-ip*tables" >/dev/null 2>&1; }
says() { # title, output, texts…
    local text
    for text in "${@:3}"; do check_has "$1" "$2" "$text"; done
}
omits() { check_none "$1" found -E "$3|^no output$" <<<"${2:-no output}"; } # title, output, pattern

tenant_wires 2
bridged_calls 0
machine_make store eth0 192.0.2.50/24
ip -n far route add 10.20.0.0/16 via 203.0.113.1
tenant_guest_service 1
tenant_guest_service 2
nodes_join

# --- plans ---
says "the plan of a NAT switch" "$(node 1 switch create x --subnet 10.9.0.0/24 --nat --forward tcp=81,to=10.9.0.9:80 --dry-run 2>&1)" \
    "Serve DHCP and DNS on x" "Lease the addresses 10.9.0.2-10.9.0.254" "to the outside through the host's default route, with NAT" \
    "Forward TCP 81 of the host to port 80 of 10.9.0.9"
plan=$(node 1 switch create x --uplink eth1 --dhcp-range 198.51.100.100-198.51.100.150/24 --dry-run 2>&1)
says "the plan of a DHCP server" "$plan" "Serve DHCP and DNS on x at 198.51.100.100" "Lease the addresses 198.51.100.101-198.51.100.150"
omits "names no internal interface" "$plan" "g[sp]-|the DHCP server of"

tenant_apply <<'END'
{kind: switch, name: guests, nodes: all, spec: {subnet: [10.20.0.0/24, "fd00:20::/64"], nat: true, reach_nodes: true}}
{kind: switch, name: private, nodes: [n1], spec: {subnet: 10.20.1.0/24}}
{kind: switch, name: lan, nodes: [n1], spec: {uplink: eth1, dhcp_range: 198.51.100.100-198.51.100.150/24}}
{kind: switch, name: plain, nodes: [n1]}
{kind: port, name: p, nodes: [n1], spec: {switch: guests, type: veth, address: 10.20.0.200}}
END
tenant_guest 1 p 10.20.0.200/24
plug 1 a guests
plug 1 b guests
plug 2 e guests
plug 1 h private
plug 1 c lan
plug 1 d lan
for guest in a b c d e h; do lease $guest >/dev/null; done
ip -n h route add default via 10.20.1.1
a=$(address_of a) b=$(address_of b) d=$(address_of d) e=$(address_of e) h=$(address_of h)
must 1 lease keep b
must 1 switch add-forward guests --forward tcp=8080,to=b:80
for server in a b d e h p far store n1; do serve $server 80; done
serve a 81

# --- show ---
shown=$(node 1 switch show lan)
says "switch show" "$shown" "2 of 50 addresses leased, 0 static"
omits "has no interface of the DHCP server" "$shown" "g[sp]-"
omits "nor a default without a meaning" "$(node 1 switch show plain)" "^ *(nat|lease|isolate) "
check "switch macs has the names of leases" \
    "$(node 1 switch macs lan -o json | gojq -r '.. | objects | select(.port == "v-c").guest')" c
for command in "port list" "nic list" topology import metrics; do
    # shellcheck disable=SC2086
    shown=$(node 1 $command 2>&1)
    check "$command" $? 0
    omits "$command has neither the DHCP server nor a gateway" "$shown" 'g[sp]-|198\.51\.100\.100|10\.20\.[01]\.1\b'
done

# --- why NAME ---
for name in a a.guests.internal "$a" "$(mac_of a)"; do traces 0 v-a "$name"; done
traces 0 "the guest with the lease $b on*v-b" b
traces 0 "n2*v-e" e

# --- why FROM TO ---
agree <<END
a b 80|a $b,80|passes|guest a*guest b
a p 80|a 10.20.0.200,80|passes|port p
a 203.0.113.254 80|a 203.0.113.254,80|passes|translates the source
p 203.0.113.254 80|p 203.0.113.254,80|passes|translates the source
a 2001:db8::254 80|a 2001:db8::254,80|passes|translates the source
a 10.20.0.1 80|a 10.20.0.1,80|passes|the host, as the gateway
10.20.0.1 a 80|n1 $a,80|passes|the host is its gateway
203.0.113.254 203.0.113.1 8080|far 203.0.113.1,8080|passes|forward 1 translates port 8080 of the host to $b:80
203.0.113.254 b 80|far 203.0.113.1,8080|passes|forward 1
a 203.0.113.1 8080|a 203.0.113.1,8080|passes|forward 1
e 203.0.113.1 8080|e 203.0.113.1,8080|passes|forward 1
h 10.20.1.1 8080|h 10.20.1.1,8080|passes|forward 1
c d 80|c $d,80|passes|both guests are on this node
a 192.0.2.50 80|a 192.0.2.50,80|dropped|switch guests*may not connect through eth0
p 192.0.2.50 80|p 192.0.2.50,80|dropped|switch guests*may not connect through eth0
a 203.0.113.1 80|a 203.0.113.1,80|dropped|switch guests*another address of the host
e 203.0.113.2|e 203.0.113.2|dropped|switch guests*another address of the host
a h 80|a $h,80|dropped|switch guests*may not connect through private
a e 80|a $e,80|dropped|switch guests*has no uplink
h a 80|h $a,80|dropped|switch private*has no NAT
h 203.0.113.254 80|h 203.0.113.254,80|dropped|switch private*has no NAT
203.0.113.254 $b 80|far $b,80|dropped|switch guests*connect to port 8080
203.0.113.254 p 80|far 10.20.0.200,80|dropped|switch guests*has no forward
203.0.113.254 h 80|far $h,80|dropped|switch private*host-only
c 198.51.100.100 80|c 198.51.100.100,80|dropped|switch lan*does not accept TCP port 80
END
asker=2 traces 0 "forward 1*the packet passes" e 203.0.113.1 8080
traces 1 "no guest of switch guests answers for $b" 203.0.113.254 203.0.113.2 8080
traces 1 "the replies to 192.0.2.1 are dropped" 192.0.2.1 h
check "and so they are" "$(on n1 ping -c 1 -W 1 -I 192.0.2.1 "$h" >/dev/null || echo dropped)" dropped
traces 0 "its DHCP server*the packet passes" c 198.51.100.100 udp/53
traces 1 "no guest of switch guests answers for 10.20.0.99" a 10.20.0.99
fix_opens far 203.0.113.1,81 203.0.113.254 a 81
offers() { check_has "why offers $1" "$(node 1 why "${@:2}" -o json)" "\"id\": \"${1#*=}\""; } # action=ID, arguments
offers action=open-interface a 192.0.2.50 80
fix_opens a 192.0.2.50,80 a 192.0.2.50 80

# --- ports of the host ---
says "a forward of a listening port" "$(node 1 switch add-forward guests --forward tcp=80,to=b 2>&1 </dev/null)" \
    "a forward takes a port on which n1 listens" --yes
check "is not added without consent" "$(ask far 203.0.113.1 80)" "n1 203.0.113.254"
serve n1 8080
until_none "a later listener is reported" lacks "a forward takes a port on which n1 listens" node 1 doctor

# --- open connections ---
# Keeps one connection busy. The file grows while the server's echoes arrive.
stream() { # namespace, ADDRESS:PORT
    rm -f "$LAB_DIR/stream"
    while echo x; do sleep 0.1; done 2>/dev/null | on "$1" socat - "TCP:$2" >"$LAB_DIR/stream" 2>/dev/null &
    until_is "a connection from $1 to $2 is open" flows stream_state
}
stream_state() {
    local before
    before=$(stat -c %s "$LAB_DIR/stream") || return
    patience=3 wait_until stream_exceeds "$before" && echo flows || echo stopped
}
stream_exceeds() { [ "$(stat -c %s "$LAB_DIR/stream")" -gt "$1" ]; } # bytes
stream far 203.0.113.1:8080
must 1 switch remove-forward guests --forward "tcp=81,to=$a"
check "it outlasts the removal of another forward" "$(stream_state)" flows
must 1 switch remove-forward guests --forward tcp=8080,to=b:80
check "and ends with its own" "$(stream_state)" stopped

if section "firewalls and isolation" bridge_conntrack; then
    must 1 firewall create web --in tcp=80 --in tcp=81 --out tcp=80,81
    says "the plan of a firewall" "$(node 1 switch set guests --firewall web --dry-run 2>&1)" \
        "Allow TCP 80 from anywhere to the guests of guests" "Drop all other connections to the guests of guests"
    must 1 switch set guests --firewall web
    says "firewall show" "$(node 1 firewall show web)" "switch guests"
    stream b "$a:81"
    must 1 firewall remove-rule web --in tcp=81
    check "a connection ends with its rule" "$(stream_state)" stopped
    agree <<END
a b 80|a $b,80|passes|inbound rule 1 allows
b a 81|b $a,81|dropped|firewall web*no inbound rule of switch guests allows TCP port 81
p a 81|p $a,81|dropped|firewall web*no inbound rule
a 203.0.113.254|a 203.0.113.254|dropped|firewall web*no outbound rule
END
    traces 0 "always pass*the packet passes" a 10.20.0.1 udp/53
    check "the switch counts the drops" "$(node 1 switch show guests -o json | gojq '.live.n1.firewall_drops.in > 0')" true
    says "opening it" "$(node 1 switch set guests --unset firewall --dry-run 2>&1)" \
        "inbound traffic will no longer be filtered for switch guests"

    says "the plan of isolation" "$(node 1 switch set lan --isolate --dry-run 2>&1)" "Drop all traffic between the guests of lan"
    must 1 switch set guests --isolate --yes
    must 1 switch set lan --isolate --yes
    ip -n d address add 198.51.100.7/24 dev eth0
    agree <<END
a 203.0.113.254 80|a 203.0.113.254,80|passes|translates the source
a b 80|a $b,80|dropped|switch guests*isolates its guests
p b 80|p $b,80|dropped|switch guests*isolates its guests
c d 80|c $d,80|dropped|switch lan*isolates its guests
c 198.51.100.7 80|c 198.51.100.7,80|dropped|switch lan*isolates its guests
END
fi

if section "leases of a router" vrf bridge_conntrack; then
    tenant_apply <<'END'
{kind: router, name: red, nodes: [n1], spec: {exit: host, host_networks: allow}}
{kind: overlay, name: blue, nodes: [n1], spec: {underlay: eth0, router: red, subnet: 10.1.0.0/24, dhcp_range: 10.1.0.100-10.1.0.150/24, firewall: [web]}}
END
    plug 1 r blue
    plug 1 s blue
    for guest in r s; do lease $guest >/dev/null; done
    serve s 80
    s=$(address_of s)
    agree <<END
r s 80|r $s,80|passes|guest r*guest s
r 203.0.113.254 80|r 203.0.113.254,80|passes|exit red
r $s|r $s|dropped|firewall web*no outbound rule of overlay blue
r $b 80|r $b,80|dropped|
END
fi

ip -n n1 link delete v-c
traces 5 "it has a lease in switch n1/lan" c
check_none "the log" nodes_log_faults
lab_end
