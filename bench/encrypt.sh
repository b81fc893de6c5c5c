#!/usr/bin/env bash
# encrypt.sh [PAIRS] [SECONDS]: one TCP stream between guests on an encrypted overlay, and on the same data
# path built with ip and wg on two hosts without kar or a packet filter. The runs alternate, with the agents
# running, and the median of their ratios is printed. Needs WireGuard in the kernel (or lab/vm run), wg and
# iperf3 (scripts/install-deps bench).
#
#   KARD=build/release/src/kard KARCTL=build/release/cli/karctl bench/encrypt.sh
here=$(dirname "$0")
. "$here/../tests/netns/lib.sh"
. "$here/../tests/netns/nodes.sh"
. "$here/../tests/netns/guests.sh"
pairs=${1:-11} seconds=${2:-2}
command -v iperf3 wg >/dev/null || { echo "iperf3 or wg is missing; fix: scripts/install-deps bench" && exit 1; }
kernel_has wireguard || { echo "this kernel lacks WireGuard; fix: lab/vm run -- $0" && exit 1; }

mbit() { on "$1" iperf3 -c 10.1.0.2 -t "$seconds" -J | gojq -e '.end.sum_received.bits_per_second / 1e6'; }

nodes_make 2
nodes_wire eth1
nodes_join
nodes_address eth1 198.51.100
must 1 overlay create secret --node all --underlay eth1 --encrypt --timeout 3m
for i in 1 2; do
    guest_make $i kar$i secret 10.1.0.$i/24
    (umask 077 && wg genkey >"$LAB_DIR/key$i") || exit 1
done
for i in 1 2; do
    machine_make host$i eth1 198.51.100.1$i/24
    ip netns add hand$i
    ip -n host$i -batch - <<END || exit 1
link add name wg up mtu 1440 type wireguard
address add fe80::$i/64 dev wg
link add name br up type bridge
link add name vx up mtu 1370 master br type vxlan id 1 local fe80::$i remote fe80::$((3 - i)) dev wg dstport 4789
link add name port up mtu 1370 master br type veth peer name eth0 mtu 1370 netns hand$i
END
    ip -n hand$i -batch - <<<"link set eth0 up"$'\n'"address add 10.1.0.$i/24 dev eth0" || exit 1
    on host$i wg set wg listen-port 8749 private-key "$LAB_DIR/key$i" peer "$(wg pubkey <"$LAB_DIR/key$((3 - i))")" \
        endpoint 198.51.100.1$((3 - i)):8749 allowed-ips fe80::$((3 - i))/128 || exit 1
done
for path in kar hand; do
    on ${path}2 iperf3 -s -D
    [ "$(reaches_patiently ${path}1 10.1.0.2)" = yes ] || { echo "the guests of $path do not reach each other" && exit 1; }
done
nodes_settle 120

for ((pair = 0; pair < pairs; pair++)); do
    hand=$(mbit hand1) && kar=$(mbit kar1) || exit 1
    echo "{\"kar\": $kar, \"hand\": $hand}"
done >"$LAB_DIR/runs"
echo "Mbit/s kar  Mbit/s by hand   ratio  quartiles (target: at least 0.950)"
gojq -rs 'def at(q): sort | .[length * q | floor]; map(.kar / .hand) as $r |
    "\(map(.kar) | at(0.5)) \(map(.hand) | at(0.5)) \($r | at(0.5)) \($r | at(0.25)) \($r | at(0.75))"' \
    "$LAB_DIR/runs" | xargs printf '%10.1f %15.1f %7.3f  %.3f to %.3f\n'
kill "${node_pid[@]}"
wait 2>/dev/null
