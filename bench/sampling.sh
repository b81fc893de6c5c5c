#!/usr/bin/env bash
# sampling.sh [LINKS] [SECONDS]: what rates and history cost kard on a host with so many links (10000):
# left alone, and with `karctl top -w` asking every 2 s. The peer is `ip -s link` every 10 s, which reads
# the same counters. Fails above 1 % of a core. Use a release build:
#
#   KARD=build/release/src/kard KARCTL=build/release/cli/karctl bench/sampling.sh
here=$(dirname "$0")
links=${1:-10000} seconds=${2:-30}
. "$here/../tests/netns/lib.sh"

for ((i = 0; i < links / 2; i++)); do echo "link add a$i type veth peer name b$i"; done | ip -batch - || exit 1
kard_start
karctl init --node n1 >/dev/null || exit 1
sleep 11 # the second sample allocates the histories

cpu_ns() { awk '{n += $1} END {printf "%.0f", n}' /proc/"$kard_pid"/task/*/schedstat; }
peer=$(TIMEFORMAT='%U %S' && { time for _ in {1..10}; do ip -s link >/dev/null; done; } 2>&1)
measure() { # what
    local before
    before=$(cpu_ns)
    sleep "$seconds"
    awk -v what="$links links, $1" -v ns=$(($(cpu_ns) - before)) -v s="$seconds" '{
        cpu = ns / s / 1e7
        printf "%s: %.3f %% of a core (at most 1), %.2f times ip -s link\n", what, cpu, cpu / ($1 + $2)
        exit cpu > 1
    }' <<<"$peer" || code=1
}

code=0
measure "left alone"
"$KARCTL" top -w >/dev/null 2>&1 &
measure "with top"
kard_stop
exit $code
