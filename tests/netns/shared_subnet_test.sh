#!/usr/bin/env bash
# Two NICs in one subnet: the host keeps using the same one when its address moves, or its
# interface is renamed or recreated.
#
# test: netns 5s 15%
# needs: bond
. "$(dirname "$0")/lib.sh"

lab_nics eth1 eth2
ip addr add 10.0.1.3/24 dev eth1 && ip addr add 10.0.1.4/24 dev eth2
order() { ip -j route show 10.0.1.0/24 | gojq -r 'map(.dev) | join(" ")'; }
moves() { # the expected order, karctl's arguments
    local out
    out=$(karctl "${@:2}" --yes 2>&1)
    until_is "${*:2} ($out)" "$1" order
}
kard_start
karctl init --node n1 >/dev/null || exit 1

moves "a eth2" switch create a --uplink eth1
moves "a b" switch create b --uplink eth2
moves "c b" switch rename a c
moves "c d" switch rename b d
moves "eth1 d" switch delete c
moves "eth1 eth2" switch delete d
if section "a bond in a shared subnet" bond; then
    moves "bond0 eth2" bond create bond0 --members eth1 --mode active-backup
    moves "eth1 eth2" bond delete bond0
fi
ip addr add 10.0.2.3/24 dev eth1 && ip addr delete 10.0.1.3/24 dev eth1
check "the route is still deleted with its address" "$(order)" eth2

# The isolation of a new switch puts an nftables transaction between the deletion and the creation.
switches() { printf -- '---\nkind: switch\nname: %s\nnodes: [n1]\nspec: {%s}\n' "$@" >"$LAB_DIR/switches.yaml"; }
ip addr delete 10.0.1.4/24 dev eth2
switches old "address: [10.0.1.3/24]"
moves old apply -f "$LAB_DIR/switches.yaml"
ip addr add 10.0.1.4/24 dev eth2
switches new "address: [10.0.1.3/24]" isolated ""
moves "new eth2" apply -f "$LAB_DIR/switches.yaml" --prune

ip addr add fd00:1::3/64 dev eth1 nodad && ip addr add fd00:1::4/64 dev eth2 nodad
check_has "IPv6 routes cannot be reordered, so a move warns" \
    "$(karctl switch create a --uplink eth1 --dry-run 2>&1)" "subnet fd00:1::/64 is on both"
karctl switch create e >/dev/null && ip addr add fd00:2::3/64 dev e nodad && ip addr add fd00:2::4/64 dev eth2 nodad
until_none "so does a rename, after which another program's address is restored" \
    lacks "subnet fd00:2::/64 is on both" eval 'karctl switch rename e f --dry-run 2>&1'
lab_end
