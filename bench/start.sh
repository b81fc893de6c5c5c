#!/usr/bin/env bash
# start.sh [OBJECTS]: how long a machine that has booted waits for its network: from the start of kard,
# with so many objects in its store and nothing in the kernel, until all of them are there and verified;
# beside the time that `ip -batch` takes for the same links. Fails when it is more than 1.3 times as long.
# Use a release build:
#
#   KARD=build/release/src/kard KARCTL=build/release/cli/karctl bench/start.sh 10000
here=$(dirname "$0")
objects=${1:-10000} ports=49 ratio_max=1.3
. "$here/../tests/netns/lib.sh"

now_ms() { echo $((${EPOCHREALTIME/./} / 1000)); }

documents() { # switches with 49 ports each
    local i j
    for ((i = 0; i < objects / (ports + 1); i++)); do
        echo "{\"kind\": \"switch\", \"name\": \"sw$i\"}"
        for ((j = 0; j < ports; j++)); do
            echo "{\"kind\": \"port\", \"name\": \"p$i.$j\", \"spec\": {\"switch\": \"sw$i\"}}"
        done
    done
}

# The same links as commands, with the settings that kard gave them, its marks included.
commands() {
    ip -j -d link | gojq -r 'map(select((.ifalias // "") | startswith("kar:"))) | group_by(.linkinfo.info_kind) | .[][] |
        (if .linkinfo.info_kind == "bridge" then "link add \(.ifname) address \(.address) type bridge"
         else "tuntap add \(.ifname) mode tap" end),
        "link property add dev \(.ifname) altname \(.altnames[0])",
        "link set \(.ifname) alias \(.ifalias) mtu \(.mtu) addrgenmode none\(if .master then " master " + .master else "" end) up"'
}

# Until all objects are active, which a start says at the end of its plan.
wait_for_all() {
    until [ "$(karctl status -o json | gojq -r '"\(.converged) \(.objects.active)"')" = "true $objects" ]; do sleep 0.1; done
}

kard_start
karctl init --node n1 >/dev/null && karctl cluster set --switches-per-node-max 1000 >/dev/null || exit 1
documents | gojq -s . >"$LAB_DIR/all.json"
karctl apply --yes --timeout 10m -f "$LAB_DIR/all.json" >/dev/null || exit 1
wait_for_all
commands >"$LAB_DIR/batch"
kard_stop

# Another namespace has as much of it as a machine that has booted.
for ns in booted by-hand; do ip netns add $ns && ip -n $ns link set lo up || exit 1; done
from=$(now_ms)
nsenter --net=/run/netns/booted -- "$KARD" >>"$LAB_DIR/kard.log" 2>&1 &
kard_pid=$!
# It says so itself; who asks all the time has a part of the time.
until tail -n 1 "$LAB_DIR/kard.log" | grep -q 'initial reconciliation finished'; do sleep 0.02; done
took=$(($(now_ms) - from))
wait_for_all
memory=$(awk '/^VmRSS/ {printf "%d", $2 / 1024}' /proc/$kard_pid/status)
from=$(now_ms)
ip -n by-hand -batch "$LAB_DIR/batch" || exit 1
by_hand=$(($(now_ms) - from))
ratio=$(awk -v a=$took -v b=$by_hand 'BEGIN {printf "%.2f", a / b}')
printf '%s objects after a boot: %d ms, ip -batch %d ms: ratio %s, limit %s; memory %d MiB\n' \
    "$objects" $took $by_hand "$ratio" $ratio_max "$memory"
kard_kill
awk -v r="$ratio" -v m=$ratio_max 'BEGIN {exit !(r <= m)}'
