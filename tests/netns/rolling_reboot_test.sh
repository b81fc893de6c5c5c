#!/usr/bin/env bash
# Three nodes are drained, rebooted and returned in turn, while their guests migrate. Connections through the exit
# switch and through load balancers survive. A reboot replaces the node's network namespace.
#
#     far ── outside ── public (all)      203.0.113.100; its port 81 and 10.1.0.50 lead to the target
#                       web: client 10.1.0.11, target 10.1.0.12
#
# test: netnslong 1s 15%
# test.vm: kernel 240s 100%
# needs: vrf bridge_conntrack
. "$(dirname "$0")/exit_lib.sh"
. "$(dirname "$0")/streams.sh"

declare -A home=() address=([client]=10.1.0.11 [target]=10.1.0.12)

# Like a hypervisor, it holds the next node's interface for a while before the guest uses it.
migrate() { # guest, node
    local commands=""
    wait_until quietly ip -n "n$2" link set "$1-gst" netns "$1" name "n$2"
    if [ -n "${home[$1]:-}" ]; then
        sleep 5
        commands="link set n${home[$1]} netns n${home[$1]} name $1-gst"
    fi
    ip -n "$1" -batch - <<<"$commands
        address add ${address[$1]}/24 dev n$2
        link set n$2 up mtu 1450
        route add default via 10.1.0.1" || exit 1
    home[$1]=$2
}

reboot() { # node
    local wire
    kill -TERM "${node_pid[$1]}" && wait "${node_pid[$1]}"
    for wire in eth0 eth1 eth2 eth3; do echo "link delete $wire-$1"; done | ip -batch - || exit 1
    ip netns delete "n$1"
    rm -r "${LAB_DIR:?}/n$1/run"
    streams_survive "while n$1 is off"
    {
        echo "netns add n$1"
        for wire in eth0 eth1 eth2 eth3; do
            echo "link add $wire-$1 up master ${wire/3/2} type veth peer name $wire netns n$1"
        done
    } | ip -batch - || exit 1
    for wire in lo eth0 eth1 eth2 eth3; do echo "link set $wire up"; done | ip -n "n$1" -batch - || exit 1
    ip -n "n$1" -batch - <<<"address add 192.0.2.$1/24 dev eth0
        address add 203.0.113.$1/24 dev eth2
        route add default via 203.0.113.254" || exit 1
    tenant_guest_service "$1"
    node_start "$1"
    node_ready "$1"
}

exit_cluster 3
balanced='check: none, targets: ["target:80"]'
tenant_apply <<END
{kind: switch, name: public, nodes: all, spec: {uplink: eth3}}
{kind: router, name: red, nodes: all, spec: {exit: public, host_networks: allow, exit_nodes: [n1], address: 203.0.113.100/24, gateway: 203.0.113.254, forwards: [{tcp: 81, $balanced}, {address: 10.1.0.50, tcp: 81, $balanced}]}}
{kind: firewall, name: http, spec: {in: [{tcp: 80}]}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: 10.1.0.0/24}}
{kind: port, name: client, nodes: [n1, n2, n3], spec: {switch: web, type: veth, address: 10.1.0.11, firewall: [http]}}
{kind: port, name: target, nodes: [n1, n2, n3], spec: {switch: web, type: veth, address: 10.1.0.12, firewall: [http]}}
END
until_is "n1 is the exit" n1 holders 203.0.113.100
must 1 router set red --exit-nodes n1,n2,n3
for guest in client target; do
    ip netns add $guest && on $guest sh -c 'echo 1 >/proc/sys/net/ipv4/conf/all/arp_notify' || exit 1
    migrate $guest $((${#home[@]} + 1))
    check "$guest reaches the outside" "$(pings $guest 198.18.0.9)" yes
done
for server in far target; do streams serve $server 80 >/dev/null; done
# Both guests use the same source port, so the exit has to change one.
streams_open <<'END'
download tcp down client 198.18.0.9 80 40001
second-download tcp down target 198.18.0.9 80 40001
upload tcp up client 198.18.0.9 80
idle tcp idle client 198.18.0.9 80
datagrams udp up client 198.18.0.9 80
outside-balancer tcp down far 203.0.113.100 81
inside-balancer tcp down client 10.1.0.50 81
inside-upload tcp up client 10.1.0.50 81
inside-idle tcp idle client 10.1.0.50 81
END

for i in 1 2 3; do
    asked=$((i % 3 + 1))
    node $asked node drain n$i >"$LAB_DIR/drain" 2>&1
    check "n$i cannot be stopped while it has a guest" $? 1
    check_none "it has no exit any more" found n$i <(holders 203.0.113.100)
    streams_survive "after the drain of n$i"
    for guest in client target; do
        [ "${home[$guest]}" != $i ] || migrate $guest $((6 - home[client] - home[target]))
    done
    streams_survive "after the migration from n$i"
    wait_until quietly node $asked node drain n$i
    check "now it can be stopped" $? 0
    reboot $i
    must $asked node undrain n$i
    nodes_settle 120
    check "n$i is back" $? 0
    streams_survive "after the return of n$i"
done
check_none "the logs" nodes_log_faults
[ -z "${SHOW_LOGS:-}" ] || tail -n 40 "$LAB_DIR"/n?.log
lab_end
