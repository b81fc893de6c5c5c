#!/usr/bin/env bash
# bench/outage.sh [ROUNDS]: the longest gap in a neighbour's pings while the host's NIC and address move
# into a switch, beside the same move by `ip -batch`. Prints the medians. Needs root.
here=$(dirname "$0")
export KARD=${KARD:-$here/../build/release/src/kard} KARCTL=${KARCTL:-$here/../build/release/cli/karctl}
. "$here/../tests/netns/lib.sh"
rounds=${1:-9}

lab_nics eth1
ip netns add far && ip link set eth1-far netns far up && ip -n far address add 192.0.2.1/24 dev eth1-far &&
    ip address add 192.0.2.3/24 dev eth1 || exit 1
kard_start
karctl init --node n1 >/dev/null || exit 1

gap_ms() { # command…
    wait_until quietly ping -c 1 -W 1 192.0.2.1 || exit 1
    ip netns exec far ping -n -D -i 0.002 -w 2 192.0.2.3 >"$LAB_DIR/ping" &
    sleep 0.2
    quietly "$@" || exit 1
    wait $!
    echo "[$EPOCHREALTIME] bytes from" >>"$LAB_DIR/ping" # an outage that never ends is a gap, too
    awk -F '[][]' '/bytes from/ { if (last && $2 - last > gap) gap = $2 - last; last = $2 }
        END { printf "%.1f\n", gap * 1000 }' "$LAB_DIR/ping"
}
by_hand() {
    ip -batch - <<<"link add lan up address $(</sys/class/net/eth1/address) type bridge
        address add 192.0.2.3/24 dev lan
        link set eth1 master lan
        address delete 192.0.2.3/24 dev eth1"
}
median() { sort -n "$LAB_DIR/$1" | sed -n "$(((rounds + 1) / 2))p"; }

for ((i = 0; i < rounds; i++)); do
    gap_ms karctl switch create lan --uplink eth1 --yes --force >>"$LAB_DIR/kar"
    quietly karctl switch delete lan --yes --force || exit 1
    gap_ms by_hand >>"$LAB_DIR/ip"
    ip link delete lan && ip address add 192.0.2.3/24 dev eth1 || exit 1
done
awk -v kar="$(median kar)" -v ip="$(median ip)" 'BEGIN { printf "longest gap: kar %s ms, ip -batch %s ms, ratio %.2f\n", kar, ip, kar / ip }'
kard_stop
