#!/usr/bin/env bash
# The routes of containers that also have another network, with the CNI and the netavark plug-in, and
# CHECK after the real plug-in sbr has moved them.
#
#     lan, 192.168.N.1 and fd99:N::1, and 192.168.0.9 and fd99::9 behind them
#      │ eth0
#     container ── net1 ─┬─ overlay web, 10.1.0.0/24 ── gw, 10.1.0.2 ── 172.16.0.9
#                        └─ overlay app ── router acme ─┬─ overlay db ── sql ── 172.17.0.9, fd17::9
#                                                       └─ router shop ── overlay till ── pos
#
# test: netns 10s 35%
# needs: vrf
# packages: containernetworking-plugins
here=$(dirname "$0")
sbr=$("$here/../../scripts/fetch-package" containernetworking-plugins)/usr/lib/cni/sbr || exit 1
. "$here/cni_lib.sh"

containers=0
container() { # name; it gets lan as its first network, with both default routes
    local n=$((++containers))
    ip netns add "$1"
    ip -n lan -batch - <<<"link add to-$1 up type veth peer name eth0 netns $1
        address add 192.168.$n.1/24 dev to-$1
        address add fd99:$n::1/64 dev to-$1 nodad"
    ip -n "$1" -batch - <<<"link set eth0 up
        address add 192.168.$n.2/24 dev eth0
        address add fd99:$n::2/64 dev eth0 nodad
        route add default via 192.168.$n.1
        route add ::/0 via fd99:$n::1"
}
add() { cni 1 ADD "$1" "${2:-net1}"; } # container, interface
checked() { # container, result of ADD, interface; prints ok, or the fault
    local out
    out=$(config="\"prevResult\": $2" cni 1 CHECK "$1" "${3:-net1}") && echo ok ||
        gojq -r '"\(.code) \(.details | split(";")[0])"' <<<"$out"
}
chain_sbr() { # container, result of ADD, interface; prints the chain's result
    CNI_COMMAND=ADD CNI_CONTAINERID=$1 CNI_NETNS=/run/netns/$1 CNI_IFNAME=${3:-net1} CNI_PATH=${sbr%/*} on n1 "$sbr" \
        <<<"{\"cniVersion\": \"1.0.0\", \"name\": \"net\", \"type\": \"sbr\", \"prevResult\": $2}" 2>"$LAB_DIR/sbr.log"
}
netavark() { # container, members of the network, members of network_options
    KARD_ROOT=$LAB_DIR/n1 on n1 "$KARD-netavark" setup "/run/netns/$1" <<<"{\"container_id\": \"$1\",
        \"network\": {\"name\": \"${overlay:-web}\"${2:+, $2}}, \"network_options\": {\"interface_name\": \"net1\"${3:+, $3}}}"
}
address() { gojq -r ".ips[$2].address | split(\"/\")[0]" <<<"$1"; } # result, index
destinations() { gojq -r '[.routes[]?.dst] | sort | join(" ")'; }
defaults() { # container; prints the interfaces of its default routes, IPv4 first
    { ip -n "$1" -j -4 route show default && ip -n "$1" -j -6 route show default; } |
        gojq -rs '[.[][] | (.nexthops[]? // .).dev] | join(" ")'
}
advertised() { on "$1" grep -q '^Icmp6InRouterAdvertisements[[:space:]]*[1-9]' /proc/net/dev_snmp6/net1 && echo yes; }

tenant_cluster 1
tenant_apply <<<'{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, subnet: 10.1.0.0/24}}
{kind: port, name: gw, nodes: [n1], spec: {switch: web, type: veth}}'
tenant_guest 1 gw 10.1.0.2/24
ip -n gw address add 172.16.0.9/32 dev lo
ip netns add lan
ip -n lan -batch - <<<'link set lo up
    address add 192.168.0.9/32 dev lo
    address add fd99::9/128 dev lo'
version=1.0.0 # Debian 12's sbr has no later one
via_gw='"routes": [{"dst": "172.16.0.0/24", "gw": "10.1.0.2"}]'

# --- configured routes ---

container a
result=$(config=$via_gw add a)
check "a configured route is reported" "$(gojq -c .routes <<<"$result")" '[{"dst":"172.16.0.0/24","gw":"10.1.0.2"}]'
check "it carries packets, and so does the first network" "$(pings a 172.16.0.9) $(pings a 192.168.0.9)" "yes yes"
check "CHECK" "$(checked a "$result")" ok
ip -n a route delete 172.16.0.0/24
check "CHECK notices that it is gone" "$(checked a "$result")" "102 it lacks the route to 172.16.0.0/24"
check "ADD repairs it, also from ipam" "$(config="\"ipam\": {$via_gw}" add a) $(checked a "$result")" "$result ok"

container b
refused() { config="\"routes\": [$1]" add b | gojq -r '"\(.code) \(.msg)"'; }
check "no gateway" "$(refused '{"dst": "172.16.0.0/24"}')" "7 the route to 172.16.0.0/24 has no gateway"
check "a gateway elsewhere" "$(refused '{"dst": "172.16.0.0/24", "gw": "10.9.0.1"}')" \
    "7 the gateway of the route to 172.16.0.0/24 is unreachable"
check "a route of the first network" "$(refused '{"dst": "0.0.0.0/0", "gw": "10.1.0.2"}')" \
    "7 the container already has a route to 0.0.0.0/0"
check "these leave no interface, and the first network's routes" "$(ip -n b -br link | wc -l) $(defaults b)" "2 eth0 eth0"
config='"routes": [{"dst": "0.0.0.0/0", "gw": "10.1.0.2", "priority": 50}]' add b 'n#1' >"$LAB_DIR/out"
check "a second default route with a priority, on an oddly named interface" "$(defaults b)" "eth0 n#1 eth0"

container c
netavark c '"routes": [{"destination": "172.16.0.0/24", "gateway": "10.1.0.2", "metric": null}]' >"$LAB_DIR/out"
check "Podman's --route" "$(pings c 172.16.0.9) $(ip -n c -j route show 172.16.0.0/24 | gojq '.[0].metric')" "yes 100"

# --- sbr ---

result=$(chain_sbr a "$result")
check_none "sbr empties the main table of the interface's routes" ip -n a route show dev net1
check "packets use its table" "$(pings a 172.16.0.9 -I "$(address "$result" 0)")" yes
check "CHECK accepts that" "$(checked a "$result")" ok
ip -n a rule delete table 100
check "CHECK notices a table without its rule" "$(checked a "$result")" "102 it lacks the route to 10.1.0.0/24"
ip -n a rule add from "$(address "$result" 0)" table 100
ip -n a route delete 172.16.0.0/24 table 100
check "and a route that is gone from the table" "$(checked a "$result")" "102 it lacks the route to 172.16.0.0/24"

if section "a router as the second network" vrf; then
    tenant_apply <<<'{kind: router, name: acme, nodes: all, spec: {peers: [shop], forwards: [{address: 10.50.0.1, tcp: 80, targets: [sql], check: none}]}}
{kind: router, name: shop, nodes: all, spec: {peers: [acme]}}
{kind: router, name: other, nodes: all}
{kind: overlay, name: app, nodes: all, spec: {underlay: eth1, router: acme, subnet: [10.2.0.0/24, "fd00:2::/64"]}}
{kind: overlay, name: db, nodes: all, spec: {underlay: eth1, router: acme, subnet: [10.3.0.0/24, "fd00:3::/64"]}}
{kind: overlay, name: till, nodes: all, spec: {underlay: eth1, router: shop, subnet: 10.4.0.0/24}}
{kind: overlay, name: apart, nodes: all, spec: {underlay: eth1, router: other, subnet: 10.5.0.0/24}}
{kind: port, name: sql, nodes: [n1], spec: {switch: db, type: veth, address: 10.3.0.5, guest_mac: "02:00:00:00:00:05", routes: [172.17.0.0/24, "fd17::/64"]}}
{kind: port, name: pos, nodes: [n1], spec: {switch: till, type: veth, address: 10.4.0.5}}'
    sql6=fd00:3::ff:fe00:5
    tenant_guest 1 sql 10.3.0.5/24 $sql6/64
    tenant_guest 1 pos 10.4.0.5/24
    ip -n sql -batch - <<<'address add 172.17.0.9/32 dev lo
        address add fd17::9/128 dev lo'
    serve sql 80
    overlay=app
    inside="10.3.0.0/24 10.4.0.0/24 10.50.0.1/32 172.17.0.0/24 fd00:3::/64 fd17::/64"

    container d
    result=$(add d)
    check "the result has the router's networks, and no default route" "$(destinations <<<"$result")" "$inside"
    for target in 10.3.0.5 $sql6 172.17.0.9 fd17::9 10.4.0.5 192.168.0.9 fd99::9; do
        check "$target answers" "$(pings d "$target")" yes
    done
    check "and so does the load balancer" "$(ask d 10.50.0.1 80)" "sql $(address "$result" 0)"
    until_is "an advertisement arrives" yes advertised d
    check "and adds no default route" "$(defaults d)" "eth0 eth0"
    check "ADD again changes nothing" "$(add d) $(checked d "$result")" "$result ok"
    ip -n d route delete fd17::/64
    check "CHECK does not take the first network's default route for a lost one" \
        "$(checked d "$result")" "102 it lacks the route to fd17::/64"

    container e
    netavark e >"$LAB_DIR/out"
    check "Podman: the router's other subnets answer" "$(pings e 10.3.0.5) $(pings e $sql6)" "yes yes"
    until_is "Podman: an advertisement arrives" yes advertised e
    check "Podman: and adds no default route" "$(defaults e)" "eth0 eth0"

    container f
    check "only configured routes" \
        "$(config='"no_router_routes": true, "routes": [{"dst": "172.17.0.0/16"}]' add f | destinations)" 172.17.0.0/16
    check "which use the router" "$(pings f 172.17.0.9) $(ip -n f -j route get 10.3.0.5 | gojq -r '.[0].dev')" "yes eth0"

    ip netns add g
    netavark g '"options": {"no_default_route": "true"}' >"$LAB_DIR/out"
    until_is "no_default_route: an advertisement arrives" yes advertised g
    check "no_default_route: only the router's networks are routed" "$(pings g 10.3.0.5) $(pings g $sql6) $(defaults g)" "yes yes "

    # The guard drops a reply that leaves by the other interface.
    ip netns add h
    first=$(add h eth0)
    second=$(network=db overlay=db add h)
    check "a second overlay of one router leaves the routes with the first" \
        "$(destinations <<<"$second")/ $(defaults h) $(pings pos "$(address "$first" 0)")" "/ eth0 eth0 yes"
    check "but has its own subnet" "$(ask h 10.3.0.5 80)" "sql $(address "$second" 0)"

    container i
    result=$(chain_sbr i "$(add i)")
    check "sbr: packets use its tables" \
        "$(pings i 10.3.0.5 -I "$(address "$result" 0)") $(pings i $sql6 -I "$(address "$result" 1)")" "yes yes"
    check "sbr: CHECK accepts them" "$(checked i "$result")" ok
    ip -n i -6 route delete default table 101
    check "sbr: CHECK notices a lost IPv6 route" "$(checked i "$result")" "102 it lacks the route to fd00:3::/64"

    ip netns add j
    result=$(chain_sbr j "$(add j eth0)" eth0)
    check "sbr on the only network: CHECK accepts the moved default routes" "$(checked j "$result" eth0)" ok
    ip -n j route delete default table 100
    check "and notices a lost one" "$(checked j "$result" eth0)" "102 it lacks the route to 0.0.0.0/0"
fi

nodes_stop
check_end
