#!/usr/bin/env bash
# limits_guest.sh [STEP…]: runs in the VM of limits_test.sh.
#
#     red   exit: host               web:  g, s, and u without a guard, on n1     db: d on n2
#     blue  exit: public, on n1      shop: x on n1, y on n2
#
# Servers keep connections open on port 81, and close them on port 80.
: "${KAR_LIMITS_VM:?run limits_test.sh instead: this would fill the tables of this machine}"

# Only the VM's first network namespace may change this, and the test is about to leave it.
[ -n "${LAB_INSIDE:-}" ] || { modprobe nf_conntrack && exec 7>/proc/sys/net/netfilter/nf_conntrack_max; }
. "$(dirname "$0")/../netns/exit_lib.sh"

tool=(/usr/bin/python3 -S "$lab_source/tests/vm/limits_load.py")
loads=()
load() { # name of its output, namespace, verb and arguments
    : >"$LAB_DIR/$1.load"
    nsenter --net="/run/netns/$2" "${tool[@]}" "${@:3}" >"$LAB_DIR/$1.load" &
    loads+=($!)
}
loaded() { # name; sets $result
    until read -r result <"$LAB_DIR/$1.load"; do kill -0 "${loads[-1]}" && sleep 1 || exit 1; done
}
end_loads() { kill "${loads[@]}" && wait "${loads[@]}" 2>/dev/null; loads=(); }
listen() { nsenter --net="/run/netns/$1" "${tool[@]}" serve "$2" "$3" & }
visit() { on "$1" "${tool[@]}" visit 80 "${@:2}"; }
check_within() { check "$1 ($2)" "$(($2 >= $3 && $2 <= $4))" 1; } # what, value, least, most
check_holds() { # what, namespace, address, least, most
    load held "$2" hold "$3" 81 $(($5 + 100)) && loaded held
    check_within "$1" "$result" "$4" "$5"
}
gateway_mac() { local _ mac && read -r _ _ mac _ < <(ip -n "n$1" -brief link show "$2") && echo "$mac"; }
live() { node "$1" "$2" show "$3" -o json | gojq -r "first(.. | .live?.n$1 // empty) | $4"; }
reached() { live "$@" '.limit_drops // {} | keys | join(" ")'; }
overflows() { dmesg -c | found -E 'table full|table overflow' | sed -n 1,3p; }
faults() { found -E '(port|router) .*too many' <<<"$(node 1 status)"; }
incremental_renders() { node 1 metrics | sed -n 's/^kar_renders_total{stage="apply",path="incremental"} //p'; }
unresolved() { ip -n n1 neighbour | found INCOMPLETE; }

exit_cluster 2
{
    seq -f 'address add 203.0.113.%g/24 dev eth0' 110 149
    seq -f 'address add 2001:db8::%g/64 dev eth0 nodad' 110 149
} | ip -n far -batch - || exit 1
ip -n n1 address add 198.19.0.1/16 dev eth2
tenant_apply <<END
{kind: switch, name: public, nodes: [n1], spec: {uplink: eth3}}
{kind: router, name: red, nodes: all, spec: {exit: host, host_networks: allow, forwards: [{tcp: 81, to: 10.1.0.12}]}}
{kind: router, name: blue, nodes: all, spec: {exit: public, host_networks: allow, exit_nodes: [n1], address: [203.0.113.100/24, "2001:db8::100/64"], gateway: [203.0.113.254, "2001:db8::254"]}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/20, "fd00:1::/64"]}}
{kind: overlay, name: db, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.2.0.0/20, "fd00:2::/64"]}}
{kind: overlay, name: shop, nodes: all, spec: {underlay: eth1, router: blue, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: port, name: g, nodes: [n1], spec: {switch: web, type: veth, address: 10.1.0.11}}
{kind: port, name: s, nodes: [n1], spec: {switch: web, type: veth, address: 10.1.0.12}}
{kind: port, name: u, nodes: [n1], spec: {switch: web, type: veth, address: 10.1.0.13, guard: false}}
{kind: port, name: d, nodes: [n2], spec: {switch: db, type: veth, address: 10.2.0.11}}
{kind: port, name: x, nodes: [n1], spec: {switch: shop, type: veth, address: 10.1.0.11}}
{kind: port, name: y, nodes: [n2], spec: {switch: shop, type: veth, address: 10.1.0.12}}
END
tenant_guest 1 g 10.1.0.11/20
tenant_guest 1 s 10.1.0.12/20
tenant_guest 1 u 10.1.0.13/20
tenant_guest 2 d 10.2.0.11/20
tenant_guest 1 x 10.1.0.11/24 fd00:1::11/64
tenant_guest 2 y 10.1.0.12/24
listen far 81 keep
for place in far n1 d; do listen $place 80 close; done
until_none "red reaches the outside" visit g 1 198.18.0.9
until_none "blue reaches the outside" visit x 1 198.18.0.9 2001:db8:9::9
red=$(gateway_mac 1 web)

# A guest's limits would hide each other, so the floods of source addresses come from a second one.
step_flood() {
    load held g hold 198.18.0.9 81 9000 && loaded held
    check_within "a guest gets an eighth of the conntrack table" "$result" 700 1024
    load g g flood "$red" 10.1.0.11 scan4 scan6 dhcp dns
    load u u flood "$red" 10.1.0.13 arp nd macs
    loaded g && loaded u
    check_none "during the floods the other tenant opens every connection" visit x 2 {203.0.113.,2001:db8::}{110..129}
    check_none "also from another node" visit y 20 198.18.0.9
    check_none "the host reaches new neighbours" visit n1 2 {203.0.113.,2001:db8::}{130..149}
    check_none "and accepts every connection" visit far 20 203.0.113.1 2001:db8::1
    check_none "another guest of the same tenant is not affected" visit s 10 10.2.0.11 198.18.0.9
    check_has "the other tenant gets a lease" "$(tenant_lease x)" 10.1.0.11/24
    check "and resolves names" "$(resolve x 10.1.0.1 y.blue.internal)" 10.1.0.12
    end_loads
    check_has "status names the guest" "$(faults)" "port g "
    check_none "no table has overflowed" overflows
    check_has "port show counts the drops" "$(node 1 port show g)" "by the connection limit"
    check "of each limit" "$(reached 1 port u)" "addresses macs"
    check_has "and so do the metrics" "$(node 1 metrics | grep ^kar_limit)" 'kar_limit_drops_total{kind="port",name="g",limit="connections"}'
}

# Without a limit of connections, which would slow the scans down. The kernel evicts their entries.
step_scans() {
    local kind
    must 1 port set g --connections-max 0
    must 1 router set red --connections-max 0
    on n1 bash -c 'cd /proc/sys/net/netfilter; echo 2 | tee nf_conntrack_{udp,icmpv6}_timeout' >/dev/null
    check_none "the guest reaches some addresses" visit g 1 10.2.0.11 203.0.113.110
    ip -n far route add local 198.18.1.0/24 dev lo && ip -n n1 route add 198.18.1.0/24 via inet6 2001:db8::254 || exit 1
    must 1 router set red --resolve-pps 16
    check_none "and many behind an IPv6 gateway" visit g 1 198.18.1.{1..200}
    check_none "which are not neighbours" found xh- <(on n1 nft list set inet kar limit_exit_resolve_drops)
    must 1 router set red --unset resolve_pps
    for kind in scan4 scan6 outside4 outside6; do
        load g g flood "$red" 10.1.0.11 $kind && loaded g
        check_within "$kind leaves few unresolved neighbours" "$(unresolved | wc -l)" 10 500
        check_none "meanwhile the guest reaches known addresses" visit g 5 10.2.0.11 198.18.0.9 203.0.113.110
        end_loads
        until_none "they expire" unresolved
    done
    load x x flood "$(gateway_mac 1 shop)" 10.1.0.11 outside6 && loaded x
    end_loads
    until_is "a scan of an exit switch counts for the router" resolve reached 1 router blue
    check_none "no table has overflowed" overflows
    must 1 router set red --resolve-pps 100000
    load g g flood "$red" 10.1.0.11 scan4 && loaded g
    end_loads
    check_has "with a high resolve_pps it does" "$(overflows)" "table overflow"
    until_none "the faults end" faults
    overflows >/dev/null
    must 1 router set red --unset connections_max --unset resolve_pps
    must 1 port set g --unset connections_max
}

step_closed() {
    check_none "short connections are not refused" visit g 5000 198.18.0.9
    check_none "and do not fill the table" overflows
}

# Each project has two routers, with one guest each.
step_projects() {
    local p r held=0
    for p in p1 p2 p3 p4; do
        must 1 project create $p --node n1 --underlay eth1 --exit host
        for r in a b; do
            echo "{kind: router, name: $p.$r, nodes: [n1], spec: {project: $p, exit: host}}"
            echo "{kind: overlay, name: $p.net$r, nodes: [n1], spec: {project: $p, underlay: eth1, router: $p.$r, subnet: 10.5.0.0/24}}"
            echo "{kind: port, name: $p$r, nodes: [n1], spec: {project: $p, switch: $p.net$r, type: veth, address: 10.5.0.11}}"
        done >>"$LAB_DIR/projects"
    done
    tenant_apply <"$LAB_DIR/projects"
    for p in p1a p1b p2a p3a p4a; do tenant_guest 1 $p 10.5.0.11/24; done
    until_none "a project reaches the outside" visit p1a 1 198.18.0.9
    check "router show has the project's limit" "$(live 1 router p1.a .connections_max)" 1024
    load held p1a hold 198.18.0.9 81 600 && loaded held
    check_within "a router of a project opens its connections" "$result" 590 600
    check_holds "its other router gets the rest of the share" p1b 198.18.0.9 100 434
    check_none "another project is not affected" visit p2a 50 198.18.0.9
    for p in p2a p3a p4a; do
        load held $p hold 198.18.0.9 81 1100 && loaded held
        held=$((held + result))
    done
    check_within "all projects get three shares" $held 1400 2372
    until_is "the last one is told why" "connections projects" reached 1 router p4.a
    check_none "the host accepts every connection" visit far 20 203.0.113.1
    check_none "and so does the operator's tenant" visit x 20 198.18.0.9
    check_none "no table has overflowed" overflows
    check_none "the rules can be loaded as they are listed" unshare --net nft -f <(on n1 nft list ruleset)
    end_loads
}

step_tenant() {
    listen s 81 keep
    must 1 router set red --connections-max 200
    must 1 router set blue --connections-max 200
    check "a limit is rounded up" "$(live 1 router red .connections_max)" 256
    check_holds "a router's limit holds for its guests" g 10.1.0.12 190 256
    check_holds "and on the peer's node" d 10.1.0.12 0 66
    end_loads
    check_holds "the host's entries of a forward count" far 203.0.113.1 190 256
    check_has "at the exit" "$(on n1 nft list set inet kar limit_exit_link_lists)" ". 257 ct count"
    end_loads
    listen x 81 keep
    must 1 router add-forward blue --forward tcp=81,to=x
    check_holds "connections from an exit switch have their own count" far 203.0.113.100 190 256
    check_holds "a guest of another node" y 198.18.0.9 190 256
    check_has "is counted on the exit node" "$(on n1 nft list set inet kar limit_exit_zone_lists)" ". 257 ct count"
    end_loads
    check_has "router show counts the drops" "$(reached 1 router red)" connections
    must 1 router set red --unset connections_max
    must 1 router set blue --unset connections_max
}

step_fields() {
    local renders
    renders=$(incremental_renders)
    must 1 port create t --switch web
    must 1 port set t --connections-max 128 --addresses-max 16
    check_within "ports stay on the incremental path" $(($(incremental_renders) - renders)) 2 9
    must 1 port set s --connections-max 128 --addresses-max 16
    check_holds "connections_max" s 198.18.0.9 120 128
    until_none "why names the limit" lacks "too many connections" node 1 why s 198.18.0.9 80
    check_has "a guest at its limit gets a lease" "$(tenant_lease s)" 10.1.0.12/20
    must 1 port set s --connections-max 512
    check_holds "a higher limit helps at once" s 198.18.0.9 350 512
    end_loads
    load s s flood "$red" 10.1.0.12 nd && loaded s
    end_loads
    check_within "addresses_max" "$(on n1 nft list set bridge kar limit_sources6 | grep -c '"s"')" 10 32
    ip -n n1 link add bare up master web type veth peer name bare-gst && tenant_guest 1 bare
    load bare bare flood "$red" 10.1.0.14 arp macs && loaded bare
    end_loads
    until_is "an interface without a port counts for its overlay" addresses reached 1 overlay web
    check_none "no table has overflowed" overflows
    on n1 nft list ruleset >"$LAB_DIR/saved"
    check_none "a saved ruleset loads" unshare --net nft -f "$LAB_DIR/saved"
    check_none "and lists as JSON" quietly on n1 nft -j list ruleset
    echo 65536 >&7
    until_is "the default follows the table's size" 8192 live 1 port g .connections_max
}

step_switch() {
    tenant_apply <<END
{kind: firewall, name: open, spec: {in: [{tcp: 81}]}}
{kind: switch, name: lan, nodes: [n2]}
{kind: port, name: p, nodes: [n2], spec: {switch: lan, type: veth, connections_max: 128, macs_max: 20}}
{kind: port, name: q, nodes: [n2], spec: {switch: lan, type: veth, firewall: open}}
END
    tenant_guest 2 p 10.9.0.11/24
    tenant_guest 2 q 10.9.0.12/24
    listen q 81 keep
    until_is "a switch with a firewall gets half of the table" 4096 live 2 switch lan .connections_max
    check_holds "its ports are limited" p 10.9.0.12 120 128
    load p p flood "$red" 10.9.0.11 macs && loaded p
    end_loads
    check_within "macs_max" "$(bridge -n n2 fdb show br lan | grep -c '^02:66:00')" 15 40
}

[ $# -gt 0 ] || set -- flood scans closed tenant switch projects fields # the last enlarges the table
for step; do "step_$step"; done
lab_end
