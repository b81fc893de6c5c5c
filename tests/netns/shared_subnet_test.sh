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

# An IPv6 route can only be appended to those of its destination and metric.
ip -6 -batch - <<'BATCH' || exit 1
route add fd00:7::/64 dev eth1
route append fd00:7::/64 dev eth2
route add fd00:8::/64 dev eth2
route append fd00:8::/64 dev eth1
route add fd00:9::/64 via fe80::1 dev eth1
route append fd00:9::/64 via fe80::2 dev eth2
route add fd00:a::/64 dev eth1 metric 5
route add fd00:a::/64 dev eth2 metric 6
route add fd00:b::/64 dev e
route append fd00:b::/64 dev eth2
BATCH
overtaken() { karctl "$@" </dev/null 2>&1 | sed -n 's/^warning: n1 will route \([^ ]*\) through \([^ ]*\) .*/\1 \2/p'; }
check "a move warns only of the route that loses its first place" "$(overtaken switch create a --uplink eth1)" "fd00:7::/64 eth2"
check "it needs no consent, and the warning is true" "$(ip -6 -j route show fd00:7::/64 | gojq -r 'map(.dev) | join(" ")')" "eth2 a"
check "so does a rename" "$(overtaken switch rename e f --yes)" "fd00:b::/64 eth2"
lab_end
