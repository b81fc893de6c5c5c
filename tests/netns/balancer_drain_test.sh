#!/usr/bin/env bash
# A rolling update behind load balancers, on one node. The clients are `far` outside, c in the targets'
# network, and a behind a peering. All guests have a firewall.
#
#     red  a 10.1.0.11        blue  b 10.2.0.11, e .12, f .13 (the targets), c .14
#
# test: netnslong 1s 15%
# test.vm: vm 30s 100%
# needs: vrf bridge_conntrack
# shellcheck disable=SC2317 # until_is calls the functions
. "$(dirname "$0")/exit_lib.sh"
. "$(dirname "$0")/open_flows.sh"

clients=("a 10.2.0.50" "c 10.2.0.50" "far 203.0.113.1")
servers() { flows spread tcp "$1" "$2" 80 40 | sed 's|/[^ ]*||g'; } # client, address
pin() {                                                              # server
    for client in "${clients[@]}"; do
        check "${client% *} reaches $1" "$(flows pin "${client% *}-$1" tcp "${client% *}" "$1" "${client#* }" 80)" yes
    done
}
each() { for client in "${clients[@]}"; do check "${client% *}: $1" "$(flows "$2" "${client% *}-$3" "${@:5}")" "$4"; done; }
both=(--forward "address=10.2.0.50,tcp=80" --forward tcp=80 --yes)

exit_cluster 1
guests=("a 1 11" "b 2 11" "e 2 12" "f 2 13" "c 2 14")
tenant_apply <<END
{kind: firewall, name: http, spec: {in: [{tcp: 80}]}}
{kind: router, name: red, nodes: all, spec: {peers: [blue]}}
{kind: router, name: blue, nodes: all, spec: {peers: [red], exit: host, host_networks: allow, forwards: [\
{address: 10.2.0.50, tcp: 80, targets: [b, e, f]}, {tcp: 80, targets: [b, e, f]}]}}
{kind: overlay, name: net1, nodes: all, spec: {underlay: eth1, router: red, firewall: http, subnet: 10.1.0.0/24}}
{kind: overlay, name: net2, nodes: all, spec: {underlay: eth1, router: blue, firewall: http, subnet: 10.2.0.0/24}}
$(printf '%s\n' "${guests[@]}" | while read -r name net last; do
    echo "{kind: port, name: $name, nodes: [n1], spec: {type: veth, switch: net$net, address: 10.$net.0.$last}}"
done)
END
for guest in "${guests[@]}"; do
    read -r name net last <<<"$guest"
    tenant_guest 1 "$name" "10.$net.0.$last/24"
    flows serve "$name" "10.$net.0.$last" 80 >/dev/null
done
until_is "a guest reaches a peer's guest" c/10.1.0.11 flows spread tcp a 10.2.0.14 80 1
until_is "and all targets of its load balancer" "b e f" servers a 10.2.0.50
pin b
pin f

must 1 router drain-target blue b "${both[@]}"
check "a draining target gets no new connections" "$(servers a 10.2.0.50), $(servers far 203.0.113.1)" "e f, e f"
each "it keeps its open one" who b b 20
check_has "why names it" "$(node 1 why 203.0.113.254 b 80 2>&1)" "target b:80 is draining"

must 1 router remove-target blue b "${both[@]}"
each "an idle client of a removed target gets a reset" await b reset
each "that of another target goes on" who f f 20
must 1 port delete f --force
each "the deletion of a target's port resets it, too" await f reset
check_none "the logs" nodes_log_faults
lab_end
