#!/usr/bin/env bash
# monitoring.sh [SECONDS] [NODES] [OVERLAYS]: what monitoring costs one real kard in a large cluster whose
# overlays are on all nodes. kard has all the members, devices and forwarding entries, and the kernel
# copies its keepalives to all endpoints. bench_crowd plays those endpoints, behind a router, and their
# host answers pings; they have no agents, so gossip finds them dead.
#
# That keeps gossip busier than in a real cluster, so perf separates the monitoring: the samples whose stack
# has a poll of the tunnels. They include the delivery of the packets that kard sends, which a veth
# does in the sender's time, but not the kernel's work for those that arrive. Fails if the limit is exceeded,
# or an overlay is not active. Use a release build, as root:
#
#   KARD=build/release/src/kard KARCTL=build/release/cli/karctl bench/monitoring.sh 60
here=$(dirname "$0")
seconds=${1:-60} nodes=${2:-1000} overlays=${3:-100}
. "$here/../tests/netns/lib.sh"
. "$here/../tests/netns/nodes.sh"

cpu_percent_max=1 hertz=1000

metric() { node 1 metrics | sed -n "s/^kar_$1 //p"; }
link_bytes() { ip -n n1 -s -j link show eth1 | gojq '.[0].stats64.tx.bytes'; }
monitored() { node 1 metrics | grep -c "^kar_tunnel_ends{.* $((nodes - 1))$"; }

nodes_make 1
ip link add eth1 type veth peer name eth1 netns n1
ip addr add 10.50.0.254/24 dev eth1 && ip link set eth1 up && ip link set lo up
ip route add local 10.51.0.0/16 dev lo
ip -n n1 addr add 10.50.0.1/24 dev eth1 && ip -n n1 link set eth1 up
ip -n n1 route add 10.51.0.0/16 via 10.50.0.254
nodes_join
node 1 cluster set --switches-per-node-max $((2 * overlays)) --yes >/dev/null || exit 1
for ((i = 1; i <= overlays; i++)); do # while n1 alone is the quorum
    printf -- '---\n{kind: overlay, name: o%d, nodes: all, spec: {underlay: eth1}}\n' $i
done | node 1 apply --yes --timeout 5m -f - >"$LAB_DIR/out" 2>&1 || { head "$LAB_DIR/out"; exit 1; }
kill "${node_pid[@]}" && wait "${node_pid[@]}"

coproc crowd { exec "$(dirname "$KARD")/../bench/bench_crowd" "$LAB_DIR/n1/var/lib/kard" $((nodes - 1)); }
read -r _ <&"${crowd[0]}" || exit 1
node_start 1 && node_ready 1
wait_until prints "$overlays" monitored || { node 1 status | tail; exit 1; }
sleep $((20 + nodes / 50)) # each host is pinged once, and its path MTU is measured

sent=$(metric keepalives_sent_total) received=$(metric keepalives_received_total) bytes=$(link_bytes)
began=$EPOCHREALTIME
perf record -q -e cpu-clock -F $hertz --call-graph dwarf,65528 -m 16M -p "${node_pid[1]}" -o "$LAB_DIR/perf" \
    sleep "$seconds" || exit 1
sent=$(($(metric keepalives_sent_total) - sent)) received=$(($(metric keepalives_received_total) - received))
bytes=$(($(link_bytes) - bytes)) ended=$EPOCHREALTIME
active=$(node 1 status -o json | gojq '.nodes[] | select(.self) | .objects.active')
reached=$(node 1 overlay show o1 -o json | gojq '[.. | objects | select(.state == "reached")] | length')
round=$(metric keepalive_round_seconds) interval=$(metric keepalive_interval_seconds)
# shellcheck disable=SC2154 # set by coproc
kill "${node_pid[@]}" "$crowd_PID"
wait 2>/dev/null
read -r all monitoring < <(perf script -i "$LAB_DIR/perf" --no-inline -F ip,sym |
    awk -v RS= '/tunnels_look/ { n++ } END { print NR, n + 0 }')

awk -v s="$seconds" -v nodes="$nodes" -v n="$overlays" -v all="$all" -v monitoring="$monitoring" -v hertz=$hertz -v max=$cpu_percent_max \
    -v sent=$sent -v received=$received -v bytes=$bytes -v active="$active" -v reached="$reached" \
    -v began="$began" -v ended="$ended" -v round="$round" -v interval="$interval" '
BEGIN {
    printf "%d nodes, %d overlays, for %d s: %d active, %d endpoints reached\n", nodes, n, s, active, reached
    printf "a keepalive on each path every %.1f s, on each tunnel every %.0f s\n", interval, round
    t = ended - began
    printf "packets a second: %.0f sent (%.1f kB), %.0f received\n", sent / t, bytes / t / 1e3, received / t
    percent = 100 * monitoring / hertz / s
    printf "kard        %.2f %% of a core\n", 100 * all / hertz / s
    printf "monitoring  %.2f %% of a core (%d samples)\n", percent, monitoring
    over = percent > max || monitoring == 0 || active < n || reached != nodes - 1
    printf "limit: %s %% of a core, all active and reached: %s\n", max, over ? "EXCEEDED" : "kept"
    exit over
}'
