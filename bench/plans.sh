#!/bin/bash
# bench/plans.sh [NODES…]: the bytes of plans that a node receives when it creates a VXLAN overlay
# on all nodes, summarized and with --details all. Whole agents run in one process, on virtual time.
# Exits with 1 if the summaries' bytes per node grow by more than 10 %.
set -eu
cd "$(dirname "$0")/.."
program=${PLANS_RUN:-build/release/tests/sim/plans_run}
[ $# -gt 0 ] || set -- 25 50 100 200
first=
printf '%6s %14s %9s %14s %9s\n' nodes 'summarized, B' 'per node' 'in full, B' 'per node'
for nodes in "$@"; do
    bytes=$("$program" "$nodes")
    read -r summarized full <<<"$bytes"
    each=$((summarized / (nodes - 1)))
    first=${first:-$each}
    printf '%6d %14d %9d %14d %9d\n' "$nodes" "$summarized" "$each" "$full" $((full / (nodes - 1)))
done
[ $((each * 100)) -le $((first * 110)) ]
