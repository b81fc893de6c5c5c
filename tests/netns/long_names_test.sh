#!/usr/bin/env bash
# Objects with names of 40 characters, under real guests. `tenant` needs a kernel with VRFs.
#
#     long_names_test.sh [host] [tenant]
#
#      a on n1, and on n2 a domain that the libvirt hook plugs in ── network ── router ── far
#
# test: netns 10s 35%
# test.vm: kernel 150s 100% tenant
# needs: vrf
# shellcheck disable=SC2317 # scenarios are called by name
. "$(dirname "$0")/tenant_lib.sh"
. "$lab_source/tests/netns/libvirt.sh"

# All begin alike, so that no cut of a name is unique.
long() { printf 'customer-acme-production-europe-%s-%s\n' "$1" 0000000 | cut -c1-40; }
shown() { node 1 "$1" show "$2" -o json | gojq -r "$3"; } # kind, name, program of gojq
link_of() { ip -n "n$1" -j link show "$2" | gojq -r ".[0] | $3"; } # node, any name, program of gojq
states() { node 1 "$1" list -o json | gojq -r '[.[].status[].state] | unique | join(" ")'; }

plug() { # node, port, namespace
    local peer
    peer=$(shown port "n$1/$2" ".live.n$1.peer")
    ip netns add "$3"
    ip -n "n$1" link set "$peer" netns "$3" name eth0 && ip -n "$3" link set eth0 up || exit 1
}

exports_unchanged() {
    node 1 export >"$LAB_DIR/export.yaml"
    check_has "the export has the whole name" "$(<"$LAB_DIR/export.yaml")" "name: $1"
    check "and changes nothing" "$(node 1 diff -f "$LAB_DIR/export.yaml" >/dev/null; echo $?)" 0
}

scenario_host() {
    local lan net a b other index
    lan=$(long lan) net=$(long net) a=$(long a) b=$(long b) other=$(long other)
    tenant_apply <<END
{kind: switch, name: $lan, spec: {address: 10.5.0.1/24}}
{kind: route, name: $(long route), spec: {to: 10.6.0.0/24, via: "10.5.0.2%$lan"}}
{kind: overlay, name: $net, nodes: all, spec: {underlay: eth1}}
{kind: port, name: $a, spec: {switch: $net, type: veth}}
{kind: port, name: $b, nodes: n2, spec: {switch: $net, type: veth}}
END
    local interface
    interface=$(shown switch "$lan" .interface)
    check "the name is the interface's alternative name" "$(link_of 1 "$lan" .ifname)" "$interface"
    check_has "a route finds it" "$(ip -n n1 route show 10.6.0.0/24)" "dev $interface"
    check "karctl takes either" "$(shown switch "$interface" .name)" "$lan"
    check_has "the interface's name is taken" "$(node 1 port create "$interface" --switch "$lan" 2>&1)" \
        "as the name of its interface"
    plug 1 "$a" left
    plug 2 "$b" right
    ip -n left address add 10.7.0.1/24 dev eth0
    ip -n right address add 10.7.0.2/24 dev eth0
    check "guests reach each other" "$(pings left 10.7.0.2)" yes
    check "the MAC table has the names" \
        "$(node 1 switch macs "$net" -o json | gojq -r '[.. | .switch? // empty] | unique[]')" "$net"

    ip -n n1 link property del dev "$interface" altname "$lan"
    until_is "a removed alternative name returns" "$interface" link_of 1 "$lan" .ifname

    index=$(link_of 1 "$net" .ifindex)
    must 1 overlay rename "$net" "$other"
    check "a rename keeps the bridge" "$(link_of 1 "$other" .ifindex)" "$index"
    check "and frees the old name" "$(ip -n n1 link show "$net" >/dev/null 2>&1; echo $?)" 1
    must 1 overlay rename "$other" short
    check "a short name has no other" "$(link_of 1 short '[.altnames[] | select(startswith("kard-") | not)] | length')" 0
    must 1 undo "$(node 1 history -o name | head -n 1)"
    check "undo restores it" "$(link_of 1 "$other" .ifindex)" "$index"
    check "the guests stay connected" "$(pings left 10.7.0.2)" yes

    tenant_apply <<END
{kind: port, name: customer-web1, spec: {switch: $lan, type: veth}}
{kind: port, name: customer-web2, spec: {switch: $lan, type: veth}}
END
    must 1 port create customer-web3 --switch "$lan" --type veth
    check "the first port has the usual peer" "$(shown port customer-web1 .live.n1.peer)" customer-we-gst
    until_is "the others have their own" active states port
    index=$(link_of 1 customer-web2 .ifindex)
    must 1 port delete customer-web1
    tenant_apply <<<"{kind: port, name: customer-web2, spec: {switch: $lan, type: veth}}"
    check "which stays when the usual one is free" "$(link_of 1 customer-web2 .ifindex)" "$index"
    must 1 port create "$(long web)" --switch "$lan" --type veth
    must 1 port rename "$(long web)" old
    must 1 port create "$(long web)" --switch "$lan" --type veth
    until_is "a renamed port keeps its peer, and its successor gets another" active states port
    exports_unchanged "$other"

    KARD_ROOT=$LAB_DIR/n1 vale_start nsenter --net=/run/netns/n1
    must 1 vale create "$(long fast)"
    must 1 port create "$(long socket)" --vale "$(long fast)" --type vhost-user
    until_none "a fast switch counts its port" \
        lacks "receive_bytes_total{kind=\"port\",name=\"$(long socket)\",switch=\"$(long fast)\"" node 1 metrics
    must 1 port delete "$(long socket)"
    must 1 vale delete "$(long fast)"
    must 1 route delete "$(long route)"
    tenant_delete_all
    until_none "no interface is left" found custom <(ip -n n1 link)
}

run_hook() { # operation
    KARD_ROOT=$LAB_DIR/n2 ip netns exec n2 "$LAB_DIR/hook" web1 "$1" begin - <<<"$domain" 2>&1
    echo $?
}

# socat holds the TAP for QEMU, and gives the guest the other end.
start_domain() { # TAP, MAC address
    ip netns add vm
    # shellcheck disable=SC2016 # expanded by the shell that socat starts
    GUEST_END="nsenter --net=/run/netns/vm socat - TUN,tun-name=eth0,tun-type=tap,iff-no-pi,iff-up" \
        nsenter --net=/run/netns/n2 socat 'SYSTEM:exec $GUEST_END,socktype=5' \
        "TUN,tun-name=$1,tun-type=tap,iff-no-pi" 2>>"$LAB_DIR/socat.log" &
    qemu=$!
    wait_until quietly ip -n vm link set eth0 address "$2"
}

scenario_tenant() {
    section "a tenant with long names" vrf || return 0
    local router net wall a vm mac=52:54:00:00:00:02 domain qemu lease tap kind name
    router=$(long router) net=$(long net) wall=$(long wall) a=$(long a) vm=$(long vm)
    tenant_apply <<END
{kind: firewall, name: $wall, spec: {in: [{tcp: 80}]}}
{kind: router, name: $router, spec: {exit: host, host_networks: allow, forwards: [{tcp: 8080, to: "$a:80"}]}}
{kind: overlay, name: $net, nodes: all, spec: {underlay: eth1, router: $router, subnet: 10.1.0.0/24}}
{kind: port, name: $a, spec: {switch: $net, type: veth, address: 10.1.0.11, firewall: $wall, rate_mbit: 100}}
{kind: port, name: $vm, nodes: n2, spec: {switch: $net, guest_mac: "$mac"}}
END
    domain=$(domain_with "$lab_source/tests/netns/libvirt_domain.xml" "$(node 2 port show "$vm" --for libvirt)")
    tap=$(sed -n "s/.*<target dev='\([^']*\)'.*/\1/p" <<<"$domain")
    must 2 port delete "$vm"
    hook_install "$LAB_DIR/hook"
    check "the hook creates the port" "$(run_hook prepare)$(run_hook start)" 00
    check "with the XML's TAP" "$(link_of 2 "$vm" .ifname)" "$tap"
    start_domain "$tap" $mac
    plug 1 "$a" a
    check "DHCP" "$(tenant_lease a)" "10.1.0.11/24 10.1.0.1 10.1.0.1"
    lease=$(tenant_lease vm)
    check "DHCP for the domain" "$lease" "$(shown port "n2/$vm" .guest.ipv4)/24 10.1.0.1 10.1.0.1"
    serve a 80
    serve a 81
    serve far 80

    works() { # when
        until_is "$1: DNS" 10.1.0.11 resolve vm 10.1.0.1 "$a.$router.internal"
        check "$1: the firewall allows" "$(wait_until ask_once vm 10.1.0.11 80)" "a ${lease%/*}"
        check_none "$1: and denies" answering vm 10.1.0.11,81
        check "$1: the exit" "$(wait_until ask_once vm 203.0.113.254 80)" "far 203.0.113.2"
        check "$1: the forward" "$(wait_until ask_once far 203.0.113.1 8080)" "a 203.0.113.254"
        until_is "$1: the ports are active" active states port
        exports_unchanged "$router"
    }
    works "at first"
    for kind in router:router overlay:net firewall:wall port:a; do
        name=${kind#*:}
        must 1 "${kind%:*}" rename "${!name}" "$(long "new$name")"
        printf -v "$name" %s "$(long "new$name")"
    done
    works "after renames"
    check_has "why names the firewall" "$(node 1 why "n2/$vm" "$a" 81 2>&1)" "$wall"

    kill "$qemu"
    check "the hook removes the port" "$(run_hook release)" 0
    until_none "and its TAP" found "$tap" <(ip -n n2 link)
}

tenant_cluster 2
# shellcheck disable=SC2048 # the names have no spaces
for scenario in ${*:-host tenant}; do "scenario_$scenario"; done
check_none "the logs have no faults" found -hE 'Sanitizer|runtime error|Assertion' "$LAB_DIR"/*.log
nodes_stop
lab_end
