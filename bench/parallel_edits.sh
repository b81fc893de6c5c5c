#!/usr/bin/env bash
# parallel_edits.sh: 50 rules are added to one firewall through three nodes, in sequence and all at
# once. Prints the median of five rounds; the target for the ratio is 1.5. Use a release build:
#
#   KARD=build/release/src/kard KARCTL=build/release/cli/karctl bench/parallel_edits.sh
here=$(dirname "$0")
. "$here/../tests/netns/lib.sh"
. "$here/../tests/netns/nodes.sh"
edits=50

round_ms() { # sequence or parallel
    local i began pids=()
    node 1 firewall create www >/dev/null || return
    began=${EPOCHREALTIME/./}
    for ((i = 1; i <= edits; i++)); do
        node $((i % 3 + 1)) firewall add-rule www --in tcp=$((2 * i)) >/dev/null </dev/null &
        pids+=($!)
        [ "$1" = parallel ] || wait $!
    done
    wait "${pids[@]}"
    echo $(((${EPOCHREALTIME/./} - began) / 1000))
    [ "$(node 1 firewall show www -o json | gojq '.spec.in | length')" = $edits ] &&
        node 1 firewall delete www >/dev/null
}
median() { sort -n "$LAB_DIR/$1" | sed -n 3p; }

nodes_make 3
nodes_join
nodes_acceptors 3
for _ in 1 2 3 4 5; do
    for way in sequence parallel; do
        round_ms $way >>"$LAB_DIR/$way" || { echo "edits in $way were lost" && exit 1; }
    done
done
awk -v s="$(median sequence)" -v p="$(median parallel)" -v n=$edits \
    'BEGIN { printf "%d edits: %d ms in sequence, %d ms in parallel, ratio %.2f\n", n, s, p, p / s }'
