#!/usr/bin/env bash
# What a switch does for all of its guests, on an adopted bridge that has the host's address and filters
# VLANs: a firewall, isolation, and DHCP in one VLAN. Then leases in a routed overlay.
#
#     a, b, c ── vmbr0 (198.51.100.1) ── eth1 ── pc, 198.51.100.50
#
# test: netns 1s 15%
# test.vm: kernel 300s 100%
# needs: vlan_filtering bridge_conntrack vrf
. "$(dirname "$0")/lease_lib.sh"
section "policy for a switch" vlan_filtering bridge_conntrack vrf || lab_end_skipped

guest() { # name, address
    plug 1 "$1" vmbr0
    ip -n "$1" address add "$2/24" dev eth0
    serve "$1" 22
    serve "$1" 80
}
opens() { check "$1" "$(answering "${@:3}" | sort | xargs)" "$2"; } # what, expected, arguments of answering

tenant_wires 2
ip -n n1 -batch - <<<"link add vmbr0 up type bridge vlan_filtering 1
    link set eth1 master vmbr0
    address add 198.51.100.1/24 dev vmbr0"
ip -n n2 address add 198.51.100.2/24 dev eth1
machine_make pc eth1 198.51.100.50/24
for i in 1 2; do tenant_guest_service $i; done
nodes_join
must 1 adopt switch vmbr0
guest a 198.51.100.11
serve pc 22
serve n1 22
check "the rig works" "$(ask pc 198.51.100.11 22)" "a 198.51.100.50"

# --- a firewall ---
must 1 firewall create web --in tcp=80
must 1 switch set vmbr0 --firewall web
opens "a running guest has the firewall" 198.51.100.11,80 pc 198.51.100.11,22 198.51.100.11,80
opens "the host has not" 198.51.100.1,22 pc 198.51.100.1,22
opens "nor has the uplink" 198.51.100.50,22 n1 198.51.100.50,22
opens "guests connect out" 198.51.100.50,22 a 198.51.100.50,22
node_kill 1
guest b 198.51.100.12
check "a guest that starts while kard is stopped" "$(ask pc 198.51.100.12 80)" "b 198.51.100.50"
opens "has it, too" "" pc 198.51.100.12,22
opens "also towards its neighbours" 198.51.100.12,80 a 198.51.100.12,22 198.51.100.12,80
node_start 1
node_ready 1
must 1 firewall add-rule web --in tcp=22 --out tcp=80
opens "an edit of the firewall applies" "198.51.100.12,22 198.51.100.12,80" pc 198.51.100.12,22 198.51.100.12,80
opens "in both directions" "" a 198.51.100.50,22
opens "but not to the host" 198.51.100.50,22 n1 198.51.100.50,22
check_has "the firewall is in use" "$(node 1 firewall delete web 2>&1)" "is in use"
must 1 firewall remove-rule web --in tcp=22
must 1 firewall set web --unset out
must 1 firewall create ssh --in tcp=22
must 1 port create v-a --switch vmbr0 --type existing --firewall ssh
opens "a port's own firewall adds to it" "198.51.100.11,22 198.51.100.11,80" pc 198.51.100.1{1,2},22 198.51.100.11,80
must 1 port delete v-a
must 1 switch set vmbr0 --unset firewall
ip -n n1 link set v-a master vmbr0

# --- isolation ---
must 1 switch set vmbr0 --isolate
node_kill 1
guest c 198.51.100.13
check "an isolated guest reaches the uplink" "$(ask c 198.51.100.50 22)" "pc 198.51.100.13"
counter_start a "ether saddr $(mac_of c)"
opens "and the host, but no other guest" 198.51.100.1,22 c 198.51.100.1,22 198.51.100.11,80 198.51.100.12
check "which gets not even its broadcasts" "$(counted a)" none
node_start 1
node_ready 1
must 1 switch set vmbr0 --no-isolate
check "until isolation ends" "$(ask c 198.51.100.11 80)" "a 198.51.100.13"

# --- one filter replaces another, and each forbids this stream ---
replaces() { # what, the switch's fields, the port's guard, further operations
    counter_start b "icmp type echo-request"
    tenant_apply <<<"{op: set, kind: switch, name: vmbr0, spec: {$2}}
        {op: set, kind: port, name: v-c, spec: {guard: $3}}
        ${4:-}"
    check "no packet passes while $1" "$(counted b)" none
}
must 1 port create v-c --switch vmbr0 --type existing --guest-mac "$(mac_of c)" --address 198.51.100.77 --no-guard
must 1 switch set vmbr0 --firewall web
ip -n c neighbour replace 198.51.100.12 lladdr "$(mac_of b)" dev eth0
nsenter --net=/run/netns/c -- ping -q -i 0.01 198.51.100.12 >/dev/null 2>&1 &
stream=$!
replaces "isolation replaces a firewall" "firewall: null, isolate: true" false
replaces "a firewall replaces isolation" "firewall: web, isolate: false" false
replaces "a guard replaces a firewall" "firewall: null" true
replaces "isolation replaces a guard" "isolate: true" false
replaces "a guard replaces isolation" "isolate: false" true
replaces "a firewall replaces a guard" "firewall: web" false
must 1 switch create spare --isolate
spare() { echo "{op: set, kind: switch, name: spare, spec: {isolate: $1}}"; }
replaces "isolation comes from another switch, and replaces a firewall" "firewall: null, isolate: true" false "$(spare false)"
replaces "it returns there, and a firewall replaces it" "firewall: web, isolate: false" false "$(spare true)"
must 1 switch delete spare --yes
must 1 port create v-a --switch vmbr0 --type existing --guest-mac "$(mac_of a)" --address 198.51.100.11
other_port() { echo "{op: set, kind: port, name: v-a, spec: {guard: $1}}"; }
replaces "a guard comes from another port, and replaces a firewall" "firewall: null" true "$(other_port false)"
replaces "it returns to that port, and a firewall replaces it" "firewall: web" false "$(other_port true)"
must 1 port delete v-a --force
ip -n n1 link set v-a master vmbr0
must 1 switch set vmbr0 --unset firewall --yes
until_is "the stream arrives without a filter" some counted b
kill "$stream"
must 1 port delete v-c --force
ip -n n1 link set v-c master vmbr0

# --- DHCP in one VLAN ---
on n1 bridge -batch - <<<$'vlan add dev v-c vid 20 pvid untagged\nvlan del dev v-c vid 1'
must 1 switch set vmbr0 --dhcp-range 10.20.0.10-10.20.0.99/24 --dhcp-vlan 20 --dhcp-dns 10.20.0.1 --isolate \
    --firewall web
check "a guest of the VLAN gets a lease, behind firewall and isolation" "$(lease c)" "10.20.0.11 - 10.20.0.1"
check "the server is in no other VLAN" "$(on n1 bridge -j vlan | gojq -c '.[] | select(.ifname | startswith("gp-")) | [.vlans[].vlan]')" "[20]"
check "one of another VLAN does not" "[$(lease_tries=3 lease b)]" "[]"
opens "the host keeps its network" 198.51.100.1,22 pc 198.51.100.1,22
nsenter --net=/run/netns/pc -- dnsmasq -d -C /dev/null -p 0 --no-ping -l "$LAB_DIR/pc.leases" \
    --dhcp-range=198.51.100.100,198.51.100.110 2>/dev/null &
check_has "it has its own DHCP server" "$(lease b)" 198.51.100.1
sleep 4
check "which is no fault" "$(switch_state 1 vmbr0)" active
must 1 switch set vmbr0 --dhcp-range 198.51.100.200-198.51.100.210/24 --unset dhcp_vlan --no-wait
switch_says "unless kar serves that VLAN" "another DHCP server (198.51.100.50)" vmbr0
must 1 switch set vmbr0 --unset dhcp_range --unset dhcp_dns --unset firewall --no-isolate

# --- a routed overlay ---
tenant_apply <<'END'
{kind: nic, name: eth0, nodes: n1, spec: {address: [192.0.2.1/24]}}
{kind: nic, name: eth0, nodes: n2, spec: {address: [192.0.2.2/24]}}
{kind: router, name: red, nodes: all, spec: {exit: host, host_networks: allow}}
{kind: overlay, name: net, nodes: all, spec: {underlay: eth0, router: red, subnet: 10.1.0.0/24, dhcp_range: 10.1.0.100-10.1.0.200/24}}
{kind: port, name: db, spec: {switch: net, type: veth}}
END
tenant_guest 1 db dhcp
db=$(address_of db)
check "a port gets no address of the range" "$((${db##*.} > 200 || ${db##*.} < 100))" 1
plug 2 x net
read -r x settings <<<"$(lease x)"
check "a guest without a port gets one" "$((${x##*.} >= 100 && ${x##*.} <= 200)) $settings" "1 10.1.0.1 10.1.0.1 mtu 1450"
ip -n x link set eth0 mtu 1450
until_is "ports find it by name" "$x" resolve db 10.1.0.1 x.red.internal
check "and reach it" "$(pings db "$x")" yes
serve far 80
check "it has the router's exit" "$(ask x 203.0.113.254 80)" "far 203.0.113.2"
host_name=db lease x >/dev/null
until_is "it cannot take a port's name" db leases 1 .refused_name
check "which stays the port's" "$(resolve x 10.1.0.1 db.red.internal)" "$db"
migrate x 2 1 net
check "it keeps its address on another node" "$(lease x)" "$x $settings"
check_none "all is converged" nodes_settle 60
check_none "the logs" nodes_log_faults
nodes_stop
lab_end
