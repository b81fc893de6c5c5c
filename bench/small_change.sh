#!/usr/bin/env bash
# small_change.sh [ports|meshes|guests] [OBJECTS…]: the processor time (schedstat) that one small change costs
# kard, by how many objects there are already. Four real kards, a network namespace each: n1 is asked
# and touched, n2 is touched, n4 only hears of it. The objects are switches with 49 ports each on n1 and
# n2 (the default: 100 and 10000), or meshes over n1, n2 and n3 (100 and 800), or guests: guarded
# ports with a firewall in one routed overlay of all four nodes (100 and 10000; needs VRF). Of these, n1
# and n2 have a twentieth each; the rest select nodes that have not joined. The last column is what
# `ip` needs for the same links on n2. Figures of kard are medians of three rounds. Fails when a change
# costs more than twice as much with the most objects as with the fewest. Use a release build:
#
#   KARD=build/release/src/kard KARCTL=build/release/cli/karctl bench/small_change.sh meshes 100 800
here=$(dirname "$0")
. "$here/../tests/netns/lib.sh"
. "$here/../tests/netns/nodes.sh"
among=ports
case ${1:-} in ports | meshes | guests) among=$1 && shift ;; esac
sizes=("$@")
[ $# -gt 0 ] || sizes=(100 "$([ $among = meshes ] && echo 800 || echo 10000)")
changes=${KAR_CHANGES:-40} rounds=3 ratio_max=2 measured=(1 2 4)
sorts=(mesh_made mesh_changed mesh_deleted)
[ $among != ports ] || sorts=(port_changed switch_changed "${sorts[@]}")
[ $among != guests ] || sorts=(guest_made guest_deleted)

cpu_us() { cat /proc/"${node_pid[$1]}"/task/*/schedstat | awk '{n += $1} END {printf "%.0f", n / 1000}'; }

# What a command prints, warnings too, is shown only when it fails.
silent() { "$@" >"$LAB_DIR/said" 2>&1 || { tail -n 20 "$LAB_DIR/said" >&2 && exit 1; }; }

# --- what is there already: the objects with the numbers $1 to $2 ---

ports() {
    local i j
    for ((i = $1 / 50; i < $2 / 50; i++)); do
        echo "{\"kind\": \"switch\", \"name\": \"sw$i\", \"nodes\": \"n$((i % 2 + 1))\"}"
        for ((j = 1; j < 50; j++)); do
            echo "{\"kind\": \"port\", \"name\": \"p$i.$j\", \"nodes\": \"n$((i % 2 + 1))\", \"spec\": {\"switch\": \"sw$i\"}}"
        done
    done
}

meshes() {
    local i
    for ((i = $1; i < $2; i++)); do
        echo "{\"kind\": \"overlay\", \"name\": \"ov$i\", \"nodes\": [\"n1\", \"n2\", \"n3\"], \"spec\": {\"underlay\": \"eth1\"}}"
    done
}

guests() {
    local i nodes
    for ((i = $1; i < $2; i++)); do
        nodes=rack=later
        ((i % 20 > 1)) || nodes=n$((i % 20 + 1))
        echo "{\"kind\": \"port\", \"name\": \"g$i\", \"nodes\": \"$nodes\", \"spec\": {\"switch\": \"web\", \"firewall\": \"peers\"}}"
    done
}

tenant() {
    silent node 1 router create acme --exit host
    silent node 1 overlay create web --underlay eth1 --router acme --subnet 10.1.0.0/16,fd00:1::/64 --yes
    silent node 1 firewall create peers --in tcp=22,from=peers
    silent node 1 port create watcher --node n4 --switch web --firewall peers
}

# --- change number $1 of each sort, by kar and by ip ---

port_changed() { node 1 port set "p$(($1 % 2)).1" --mtu $((1400 + $1)) --yes; }
switch_changed() { node 1 switch set "sw$(($1 % 2))" --ageing-s $((100 + $1)) --yes; }
mesh_made() { node 1 overlay create "${names[$1]}" --node n1,n2,n3 --underlay eth1 --yes; }
mesh_changed() { node 1 overlay set "${names[$1]}" --mtu 1400 --yes; }
mesh_deleted() { node 1 overlay delete "${names[$1]}" --yes; }
guest_made() { node 1 port create "${names[$1]}" --node n2 --switch web --firewall peers; }
guest_deleted() { node 1 port delete "n2/${names[$1]}" --yes; }

ip_mesh_made() {
    echo "link add ipbr$1 up type bridge mcast_snooping 0"
    echo "link add ipvx$1 up master ipbr$1 type vxlan id $((900000 + $1)) dev eth1 dstport 4789"
}
ip_mesh_changed() { printf 'link set %s mtu 1400\n' "ipvx$1" "ipbr$1"; }
ip_mesh_deleted() { printf 'link delete %s\n' "ipvx$1" "ipbr$1"; }

# --- measuring ---

# The kernel reports the carrier of new links for many seconds, a hundred of them each second.
rest() {
    local i
    for i in 1 2; do
        while [ -n "$(timeout 2 ip -n n$i monitor link)" ]; do :; done
    done
}

# Runs a command; prints the microseconds that passed, then those that each measured kard used.
used() {
    local i before=() began=${EPOCHREALTIME/./}
    for i in "${measured[@]}"; do before[i]=$(cpu_us "$i"); done
    silent "$@"
    printf '%d' $((${EPOCHREALTIME/./} - began))
    for i in "${measured[@]}"; do printf ' %d' $(($(cpu_us "$i") - before[i])); done
    echo
}

series() { # sort
    local k
    for ((k = 0; k < changes; k++)); do "$1" $k || return; done
    sleep 1.2 # late reports of the kernel belong to the change
}

# Microseconds a change, without what kard uses in as much idle time: it watches each tunnel.
measure() { # sort
    local i busy
    read -r -a busy < <(used series "$1") || exit 1
    for i in 1 2 3; do printf '%d ' $(((busy[i] - idle[i] * busy[0] / idle[0]) / changes)); done
}

measure_ip() { # sort
    local k TIMEFORMAT='%3U %3S'
    for ((k = 0; k < changes; k++)); do "ip_$1" $k; done >"$LAB_DIR/batch"
    { time nsenter --net=/run/netns/n2 ip -batch "$LAB_DIR/batch" 2>&3; } 3>&2 2>"$LAB_DIR/time" || return
    awk -v n="$changes" '{printf "%.0f", ($1 + $2) * 1e6 / n}' "$LAB_DIR/time"
}

nodes_make 4
nodes_wire eth1
nodes_join
nodes_settle 30
nodes_address eth1 198.51.100 || exit 1
node 1 cluster set --switches-per-node-max 4096 >/dev/null || exit 1
[ $among != guests ] || tenant
nodes_settle 30
there=0 first=()
row='%8s  %-15s %9s %9s %12s %9s\n'
echo "microseconds of processor time a change, among $among"
# shellcheck disable=SC2059
printf "$row" objects change asked touched "hears of it" ip
for size in "${sizes[@]}"; do
    $among $there "$size" | gojq -s . >"$LAB_DIR/more.json"
    there=$size
    if [ $among = guests ]; then # in parts, which an emulated machine finishes in time
        gojq -c 'range(0; length; 250) as $i | .[$i:$i + 250]' "$LAB_DIR/more.json" | while read -r part; do
            silent node 1 apply --yes --timeout 30m -f - <<<"$part"
        done || exit 1
    else
        silent node 1 apply --yes --timeout 5m -f "$LAB_DIR/more.json"
    fi
    nodes_settle 60
    rest
    # kard keeps links sorted by name: the new names lie evenly among those that are there.
    mapfile -t names < <(gojq -r --argjson n "$changes" \
        'map(.name) | sort | range($n) as $k | "\(.[$k * length / $n | floor])m\($k)"' "$LAB_DIR/more.json")
    for ((round = 0; round < rounds; round++)); do
        read -r -a idle < <(used sleep 2)
        for sort in "${sorts[@]}"; do measure "$sort"; done
        echo
    done >"$LAB_DIR/rounds"
    mapfile -t costs < <(gojq -Rn '[inputs | [scan("[-0-9]+") | tonumber]] | transpose[] | sort
        | .[length / 2 | floor]' "$LAB_DIR/rounds")
    for s in "${!sorts[@]}"; do
        by_ip=-
        [[ ${sorts[s]} != mesh* ]] || by_ip=$(measure_ip "${sorts[s]}") || exit 1
        # shellcheck disable=SC2059
        printf "$row" "$size" "${sorts[s]/_/ }" "${costs[@]:3*s:3}" "$by_ip"
    done
    [ ${#first[@]} != 0 ] || first=("${costs[@]}")
done
worst=$(awk -v f="${first[*]}" -v l="${costs[*]}" 'BEGIN {
    split(f, a); split(l, b)
    for (i in a) { r = b[i] / a[i]; if (r > worst) worst = r }
    printf "%.2f", worst }')
echo "with ${sizes[-1]} objects $worst times what it is with ${sizes[0]} (at most $ratio_max)"
nodes_stop >/dev/null
awk -v w="$worst" -v m=$ratio_max 'BEGIN {exit !(w <= m)}'
