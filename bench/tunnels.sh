#!/usr/bin/env bash
# tunnels.sh [SECONDS] [TUNNELS]: what it costs a kard to know that its tunnels are alive: the CPU (in
# ns, from schedstat) of each of two kards with 1,000 tunnels between them while nothing happens, all
# that they do included; beside it `ping` to the same hosts at the same pace, one for each tunnel as a
# monitoring script runs it (50 of them, scaled). Then the tunnels' port is dropped: how long until the
# first and the last are told. Real processes, a network namespace each. Fails when a limit is
# exceeded. Use a release build:
#
#   KARD=build/release/src/kard KARCTL=build/release/cli/karctl bench/tunnels.sh 60
here=$(dirname "$0")
seconds=${1:-30} tunnels=${2:-1000}
. "$here/../tests/netns/lib.sh"
. "$here/../tests/netns/nodes.sh"

cpu_percent_max=1 pings=50

cpu_ns() { cat /proc/"$1"/task/*/schedstat 2>/dev/null | awk '{n += $1} END {printf "%.0f", n}'; }
lost() { node 1 status -o json | gojq '.objects["no-connectivity"] // 0'; }

nodes_make 2
nodes_wire eth1 198.51.100
nodes_join
nodes_address eth1 198.51.100
node 1 cluster set --switches-per-node-max $((2 * tunnels)) --yes >/dev/null || exit 1
for i in $(seq "$tunnels"); do
    echo "{kind: overlay, name: t$i, nodes: [n1, n2], spec: {underlay: eth1}}"
    echo "---"
done | node 1 apply --yes --timeout 5m -f - >"$LAB_DIR/out" 2>&1 || { head "$LAB_DIR/out"; exit 1; }
sleep 15 # the first hellos, and facts

before=() worst=0
for i in 1 2; do before[i]=$(cpu_ns "${node_pid[$i]}"); done
sleep "$seconds"
for i in 1 2; do
    ns=$(($(cpu_ns "${node_pid[$i]}") - before[i]))
    [ $ns -le $worst ] || worst=$ns
done
alive=$(lost)

pids=()
for _ in $(seq $pings); do
    nsenter --net=/run/netns/n1 ping -q -i 2 198.51.100.2 >/dev/null &
    pids+=($!)
done
sleep 2
ns=0
for p in "${pids[@]}"; do ns=$((ns - $(cpu_ns "$p"))); done
sleep "$seconds"
for p in "${pids[@]}"; do ns=$((ns + $(cpu_ns "$p"))); done
kill "${pids[@]}"
wait "${pids[@]}" 2>/dev/null

first=0 last=0 began=${EPOCHREALTIME/./}
nsenter --net=/run/netns/n2 nft -f - <<<"table inet t { chain c { type filter hook input priority 0; udp dport 4789 drop; }; }"
while [ $last = 0 ] && [ $SECONDS -lt 600 ]; do
    n=$(node 2 status -o json | gojq '.nodes[] | select(.self) | .objects["no-connectivity"] // 0')
    ms=$(((${EPOCHREALTIME/./} - began) / 1000))
    [ "$n" = 0 ] || [ $first != 0 ] || first=$ms
    [ "$n" != "$tunnels" ] || last=$ms
done
for i in 1 2; do kill "${node_pid[$i]}"; done
wait 2>/dev/null

awk -v s="$seconds" -v n="$tunnels" -v cpu="$worst" -v ping="$ns" -v pings=$pings -v max=$cpu_percent_max \
    -v alive="$alive" -v first=$first -v last=$last '
BEGIN {
    ping = ping / pings * n
    printf "%d tunnels, watched for %d s; the worse of two kards\n", n, s
    printf "kard            %.3f %% of a core\n", cpu / s / 1e7
    printf "a ping for each %.3f %% of a core\n", ping / s / 1e7
    printf "kard / ping: %.2f\n", cpu / ping
    printf "all of them lost: the first told after %.1f s, the last after %.1f s\n", first / 1e3, last / 1e3
    over = cpu / s / 1e7 > max || alive != 0 || last == 0
    printf "limit: %s %% of a core, none called lost before: %s\n", max, over ? "EXCEEDED" : "kept"
    exit over
}'
r=$?
exit $r
