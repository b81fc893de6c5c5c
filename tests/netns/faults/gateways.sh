# Gateways and next hops. Hosts ping 203.0.113.1 and 2001:db8::1, which lie behind the router.
# shellcheck shell=bash disable=SC2016 # the commands of a row are expanded when they run
faults_lab
ip -n router -batch - <<<$'address add fd00:1::fe/64 dev eth0 nodad\naddress add 2001:db8::1/128 dev lo'
on router sh -c 'echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore'
router() { ip -n router address "$1" "$2" dev eth0; }

gateway=(why=198.51.100.2 metric=^kar_gateway_reached alert=KarObjectDown
    "offer=check that the gateway is up and has this address")
must 1 nic set eth1 --node n2 --gateway 198.51.100.254

fault gateway_away "${gateway[@]}" packets="n2 203.0.113.1" \
    inject="router delete 198.51.100.254/24" cause="gateway 198.51.100.254 does not answer" \
    fix="router add 198.51.100.254/24"

fault gateway_away_at_start "${gateway[@]}" packets="n2 203.0.113.1" \
    inject="node_kill 2 && router delete 198.51.100.254/24 && node_start 2 && node_ready 2" \
    cause="gateway 198.51.100.254 does not answer" fix="router add 198.51.100.254/24"

# --force: without it the change is rolled back.
fault gateway_mistyped "${gateway[@]}" packets="n2 203.0.113.1" \
    inject="node 1 nic set eth1 --node n2 --gateway 198.51.100.245 --yes --force --no-wait" \
    cause="gateway 198.51.100.245 does not answer" action=change-gateway fix="take_action change-gateway 198.51.100.254"

# The packets are lost until the node rolls the change back.
rolled_back=(packets="n2 203.0.113.1" why=198.51.100.2 "cause=cut the node off from its gateway"
    metric='^kar_object_not_active.*"eth1"' alert=KarObjectDown "offer=correct or undo the change"
    inject="node 1 nic set eth1 --node n2 --gateway 198.51.100.252 --yes --no-wait")
fault rolled_back_undone "${rolled_back[@]}" action=undo-rolled-back fix="take_action undo-rolled-back"
fault rolled_back_forced "${rolled_back[@]/.252/.251}" action=force-change \
    fix="router add 198.51.100.251/24 && take_action force-change" \
    teardown="must 1 nic set eth1 --node n2 --gateway 198.51.100.254 && router delete 198.51.100.251/24"
fault rolled_back_retried "${rolled_back[@]}" action=retry-change \
    fix="router add 198.51.100.252/24 && take_action retry-change" \
    teardown="must 1 nic set eth1 --node n2 --gateway 198.51.100.254 && router delete 198.51.100.252/24"

fault gateway_ipv6_away "${gateway[@]}" packets="n3 2001:db8::1" at=3 why=fd00:1::3 \
    setup="must 1 nic set eth1 --node n3 --address 198.51.100.3/24,fd00:1::3/64 --gateway fd00:1::fe" \
    inject="router delete fd00:1::fe/64" cause="gateway fd00:1::fe does not answer" \
    fix="router add fd00:1::fe/64"

spine_make() {
    machine_make spine eth1 198.51.100.253/24
    ip -n spine -batch - <<<$'link set lo up\naddress add 10.20.0.1/32 dev lo'
}
fault next_hop_away "${gateway[@]}" packets="n1 10.20.0.1" at=1 why=10.20.0.1 \
    setup="spine_make && must 1 route create far --node n1 --to 10.20.0.0/16 --via 198.51.100.253" \
    inject="ip link set eth1-spine down" cause="198.51.100.253 does not answer" \
    fix="ip link set eth1-spine up"

fault next_hop_mistyped "${gateway[@]}" packets="n1 10.20.0.1" at=1 why=far \
    inject="node 1 route set far --via 198.51.100.235 --yes --force --no-wait" cause="198.51.100.235 does not answer" \
    action=change-next-hop fix="take_action change-next-hop 198.51.100.253" teardown="must 1 route delete far"

fault router_does_not_route "${gateway[@]}" packets="n2 203.0.113.1" \
    setup="must 1 cluster set --probe-targets 203.0.113.1" \
    inject='firewall router input icmp type echo-request drop' cause="gateway 198.51.100.254 does not answer" \
    fix="firewall_off router"
