# packets_kar.sh: kar's side of bench/packets. Sourced by packets_rig.sh; its hosts are n1 and n2, and its
# agents run while it is measured.
# shellcheck shell=bash

kar_apply() { tenant_apply && nodes_settle 120; }

kar_ports() { # plain or routed
    local i net mac address4 address6 spec
    for i in 1 2; do
        guest_addresses "$1" $i
        spec="switch: plain"
        [ "$1" = plain ] || spec="switch: net$net, guest_mac: \"$mac\", address: $address4, firewall: allow"
        echo "{kind: port, name: $1$i, nodes: n$i, spec: {type: veth, $spec}}"
    done
}

kar_firewall() { # number of rules; the last one admits the measured flows
    local i rules=""
    for ((i = 2; i < $1; i++)); do rules+="{tcp: $((10000 + i)), from: 172.$((16 + i / 256)).$((i % 256)).0/24}, "; done
    echo "{kind: firewall, name: allow, spec: {in: [$rules{icmp: true}, {tcp: $open_port, udp: $open_port, from: net1}]}}"
}

kar_plain() {
    nodes_n=2
    tenant_join
    # shellcheck disable=SC2086
    [ -z "$PACKETS_KARCTL" ] || must 1 $PACKETS_KARCTL
    kar_apply <<<"{kind: overlay, name: plain, nodes: all, spec: {underlay: eth1}}
        $(kar_ports plain)" || return
    guest_start kar plain 1
    guest_start kar plain 2
}

kar_overlays() {
    must 1 cluster set --switches-per-node-max 4096
    kar_apply < <(printf '{kind: overlay, name: other%d, nodes: all, spec: {underlay: eth1}}\n' {2..1000})
}

kar_tenant() {
    kar_apply <<END || return
{kind: router, name: acme, nodes: all}
{kind: overlay, name: net1, nodes: all, spec: {underlay: eth1, router: acme, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: overlay, name: net2, nodes: all, spec: {underlay: eth1, router: acme, subnet: [10.2.0.0/24, "fd00:2::/64"]}}
$(kar_firewall 10)
$(kar_ports routed)
END
    guest_start kar routed 1
    guest_start kar routed 2
}

kar_rules() { kar_apply <<<"$(kar_firewall 1000)"; }

kar_services() {
    local balancer="tcp: $open_port, udp: $open_port, targets: [routed2], check: ping"
    local forwards="[{address: $balancer4, $balancer}, {address: \"$balancer6\", $balancer}]"
    kar_apply <<<"$(kar_firewall 10)
        {kind: router, name: acme, nodes: all, spec: {exit: host, host_networks: allow, forwards: $forwards}}"
}

# A running agent would notice the setting only later, and change its rules during the measurement.
kar_br_netfilter() {
    local i
    for i; do
        kill "${node_pid[$i]}" && wait "${node_pid[$i]}" && bridge_netfilter_set 1 on "n$i" || return
        node_start "$i"
        node_ready "$i"
    done
    nodes_settle 120
}
