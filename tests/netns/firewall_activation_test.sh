#!/usr/bin/env bash
# A firewall that takes effect under traffic drops nothing that it allows. The guest a floods b, and
# the firewalls are large, so that the kernel takes long to commit them.
#
# test: netns 1s 15%
# test.vm: kernel 40s 100%
# needs: bridge_conntrack
. "$(dirname "$0")/tenant_lib.sh"

firewall() { # name, first port
    local i
    printf '{kind: firewall, name: %s, spec: {in: [' "$1"
    for ((i = 0; i < 400; i++)); do printf '{tcp: %d, from: 10.9.0.1}, ' $(($2 + 2 * i)); done
    echo '{udp: 7}]}}'
}
# Each datagram has a source port of its own, so no earlier admission covers it.
flood() { exec nsenter --net=/run/netns/a bash -c 'while :; do echo x >/dev/udp/10.1.0.12/7; done' 2>/dev/null; }
received() { on b nft -j list counter inet test received | gojq '.nftables[1].counter.packets'; }
passes() { # what, options of the port
    local before
    must 1 port set b "${@:2}" --yes
    before=$(received)
    until_none "$1: datagrams arrive" eval '[ "$(received)" -gt "$before" ] || echo none'
    check "$1: none is dropped" \
        "$(on n1 nft -j list set bridge kar fw_in_drops | gojq -c '[.. | .counter?.packets // empty] | unique')" "[0]"
}

section "firewalls under traffic" bridge_conntrack || lab_end_skipped
nodes_make 1
nodes_join
tenant_apply <<END
$(firewall one 1000; firewall two 2000; firewall three 3000)
{kind: switch, name: lan, nodes: [n1]}
{kind: port, name: a, nodes: [n1], spec: {switch: lan, type: veth, flood_pps: 100000}}
{kind: port, name: b, nodes: [n1], spec: {switch: lan, type: veth}}
END
tenant_guest 1 a 10.1.0.11/24
tenant_guest 1 b 10.1.0.12/24
on b nft 'table inet test { counter received {}; chain in { type filter hook input priority 0; udp dport 7 counter name received drop; }; }' || exit 1
flood &
sender=$!

passes "a node's first firewall" --firewall one
passes "another one in its place" --firewall two
must 1 port set a --firewall two --yes
must 1 port set b --unset firewall --yes
passes "a port's first firewall" --firewall three
kill $sender
nodes_stop
lab_end
