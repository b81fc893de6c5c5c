#!/usr/bin/env bash
# filter.sh [PAIRS] [OVERLAYS…]: what the packet filter costs a TCP stream between two guests on an
# overlay, with 1 and with 1,000 overlays on both nodes. The agents are stopped while it is measured.
# Runs of one second with kar's nftables tables alternate with runs without any, and the median of their
# ratios is printed. Sender and receiver share one processor, so every cycle of the filter shows. Needs
# iperf3 (scripts/install-deps bench).
#
#   KARD=build/release/src/kard KARCTL=build/release/cli/karctl bench/filter.sh
here=$(dirname "$0")
. "$here/../tests/netns/lib.sh"
. "$here/../tests/netns/nodes.sh"
. "$here/../tests/netns/guests.sh"
pairs=${1:-11} counts=("${@:2}")
[ ${#counts[@]} -gt 0 ] || counts=(1 1000)
command -v iperf3 >/dev/null || { echo "there is no iperf3; fix: scripts/install-deps bench" && exit 1; }

gbit() { on g1 iperf3 -c 10.1.0.2 -t 1 -A 0,0 -J | gojq -e '.end.sum_received.bits_per_second / 1e9'; }
rules() { # on or off
    for i in 1 2; do
        if [ "$1" = on ]; then on n$i nft -f "$LAB_DIR/rules$i"; else on n$i nft flush ruleset; fi || exit 1
    done
    sleep 0.3 # the kernel frees and resizes sets in the background
}

measure() { # overlays
    local with without
    for i in 1 2; do
        kill -STOP "${node_pid[$i]}"
        { echo "flush ruleset" && on n$i nft list ruleset; } >"$LAB_DIR/rules$i"
        [ "$(grep -c 'comment "vx-' "$LAB_DIR/rules$i")" -ge "$1" ] || { echo "n$i has no filter" >&2 && exit 1; }
    done
    for ((pair = 0; pair < pairs; pair++)); do
        rules off && without=$(gbit) && rules on && with=$(gbit) || exit 1
        echo "{\"with\": $with, \"without\": $without}"
    done >"$LAB_DIR/runs"
    kill -CONT "${node_pid[@]}"
    gojq -rs 'def at(q): sort | .[length * q | floor]; map(.with / .without) as $r |
        "\(map(.with) | at(0.5)) \(map(.without) | at(0.5)) \($r | at(0.5)) \($r | at(0.25)) \($r | at(0.75))"' \
        "$LAB_DIR/runs" | xargs printf '%8s %12.2f %15.2f %7.3f  %.3f to %.3f\n' "$1"
}

nodes_make 2
nodes_wire eth1
nodes_join
nodes_address eth1 198.51.100
must 1 cluster set --switches-per-node-max 4096
must 1 overlay create t1 --node all --underlay eth1
for i in 1 2; do guest_make $i g$i t1 10.1.0.$i/24; done
on g2 iperf3 -s -D
echo "overlays  Gbit/s with  Gbit/s without   ratio  quartiles (target: at least 0.970)"
for count in "${counts[@]}"; do
    nodes_settle 120
    for k in $(seq "$count"); do
        printf '{kind: overlay, name: t%d, nodes: all, spec: {underlay: eth1}}\n---\n' "$k"
    done >"$LAB_DIR/overlays"
    must 1 apply --timeout 5m -f "$LAB_DIR/overlays"
    nodes_settle 120
    measure "$count"
done
kill "${node_pid[@]}"
wait 2>/dev/null
