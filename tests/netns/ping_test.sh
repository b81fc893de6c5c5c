#!/usr/bin/env bash
# Pings that users ask for, and those of the agents: to gateways, external targets and tunnel ends.
#
#      n1 ── eth1 ─┬─ router: 198.51.100.254, fd00:1::fe, fe80::fe; behind it 203.0.113.1
#      n2 ── eth1 ─┘  (the namespace of this script)
#
# test: netnslong 25s 15%
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"

pings() { # filter, arguments: asked on n1, sent by n2
    node 1 ping --node n2 --interval 10ms -o json "${@:2}" | gojq -c "$1"
}
refusal() { node 1 ping "$@" 2>&1; }
holds() { # kind, name, condition: prints the object unless it holds
    node 1 "$1" show "$2" -o json | gojq -c "select(($3) | not)"
}
router_drops() { nft "flush chain inet t in; add rule inet t in icmp type echo-request $* drop"; }

nodes_make 2
nodes_wire eth1
ip addr add 198.51.100.254/24 dev eth1
ip addr add fd00:1::fe/64 dev eth1 nodad
ip addr add fe80::fe/64 dev eth1 nodad
ip addr add 203.0.113.1/32 dev lo
nft 'add table inet t; add chain inet t in { type filter hook input priority 0; }'
nodes_join
node 1 switch create lan --node all --uplink eth1 --gateway n2=198.51.100.254 --yes \
    --address n1=198.51.100.1/24,n2=198.51.100.2/24,fd00:1::2/64 >/dev/null
nodes_address eth0 10.9.0 >/dev/null
node 1 overlay create red --underlay eth0 --yes \
    --endpoint node=n1,address=10.9.0.1 --endpoint node=n2,address=10.9.0.2 >/dev/null 2>&1
until_none "the gateway answers" holds switch lan '.live.n2.gateways[0] | .state == "answers" and .rtt_us > 0'
until_none "IPv6 is ready" ip -n n2 addr show dev lan tentative

# --- ping -------------------------------------------------------------------------------------------
check "to the gateway" "$(pings '[.node, .interface, .source, .to, .gateway, .sent, .lost]' --from lan)" \
    '["n2","lan","198.51.100.2","198.51.100.254",true,5,0]'
check "figures are those of the replies" "$(pings '[.min_us, .avg_us, .max_us] ==
    (.replies | map(.rtt_us) | [min, (add / length | floor), max])')" true
check "a packet of the full MTU" "$(pings '[.size, .lost]' --from lan --size 1500)" '[1500,0]'
check "a larger one is not fragmented" "$(pings '.replies[0].error' --from lan --size 1501)" '"Message too long"'
check "nor with IPv6" "$(pings .lost fd00:1::fe --from lan --size 1500) $(pings .lost fd00:1::fe --from lan --size 1501)" "0 5"
check "an uplink sends through its switch" "$(pings .interface --from eth1)" '"lan"'
check "as routes lead" "$(pings .received 203.0.113.1 -c 100)" 100
check "IPv6" "$(pings '[.source, .received]' fd00:1::fe --from lan)" '["fd00:1::2",5]'
check "link-local" "$(pings .received fe80::fe --from lan)" 5
router_drops ip daddr 203.0.113.1 numgen inc mod 4 0
check_has "loss" "$(node 1 ping 203.0.113.1 --from n2/lan -c 8 --interval 10ms)" "8 sent, 2 lost (25 %); min "
text=$(node 1 ping 203.0.113.1 -c 1)
check "no reply ends with 1" $? 1
check_has "and says why" "$text" "Network is unreachable"
check_has "no gateway" "$(refusal --from lan)" "lan has no gateway"
check_has "no interface" "$(refusal --from n2/wan)" "n2 has no interface wan"
check_has "no address" "$(refusal fd00:1::fe --from lan)" "lan has no IPv6 address"
check_has "a name" "$(refusal router)" "not the address of a host"
check_has "the suggested size is valid" "$(refusal 127.0.0.1 --size big)" "--size 1500"
check_has "too long" "$(refusal 127.0.0.1 -c 100 --interval 1s)" "at most 15 s"

# --- gateway, external targets, tunnel ends ---------------------------------------------------------
until_none "each end reaches the other" holds overlay red \
    '[.live.n1, .live.n2 | .ends[0] | select(.state == "reached" and .rtt_us > 0).node] == ["n2", "n1"]'
check_has "show tells" "$(node 1 overlay show red)" "n2 10.9.0.2 reached, "
ip netns exec n2 nft 'add table inet t; add chain inet t in { type filter hook input priority 0; }
    add rule inet t in udp dport 4789 drop'
router_drops ip daddr 198.51.100.254
until_none "a gateway that only drops pings is fine" holds switch lan \
    '.status.n2.state == "active" and (.live.n2.gateways[0] | .lost > 1 and .neighbor == "answers" and .targets == null)'
node 1 cluster set --probe-targets 203.0.113.1,198.51.100.1,fd00:2::1 >/dev/null
until_none "a target behind it answers: active" holds switch lan '.status.n2.state == "active" and
    (.live.n2.gateways[0] | [.state, .class, (.targets[]? | .address, .state)]) ==
    ["silent", "active", "203.0.113.1", "answers"]'
router_drops
until_none "neither answers" holds switch lan \
    '.status.n2.state == "no-connectivity" and .live.n2.gateways[0].targets[0].state == "silent"'
until_none "a firewall in the tunnel's way" holds overlay red \
    '[.live.n1, .live.n2 | .ends[0].state] == ["one-way", "not-carried"]'

node 1 ping 198.51.100.254 --node n2 -c 50 >/dev/null 2>&1 & # under way when kard stops
sleep 0.2
nodes_stop
check_none "no faults in the logs" nodes_log_faults
lab_end
