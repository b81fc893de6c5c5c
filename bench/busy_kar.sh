#!/bin/bash
# busy_kar.sh CLUSTER PORTS VERB [ARGUMENT]: kar's side of bench/busy, which runs it on n1 of a lab.
set -u
. "$(dirname "$0")/busy_measure.sh"
system=kar cluster=$1 ports=$2
lab_dir=${KARD_ROOT%/*} scratch=$KARD_ROOT
nodes=(n1 n2 n3)
burst_size=60 networks_per_change=50 patience_s=1800

on() { KARD_ROOT=$lab_dir/$1 karctl "${@:2}"; } # node, arguments
change() { karctl "$@" --yes --timeout ${patience_s}s; }
apply() { change apply -f -; }
document() { printf -- '---\nkind: %s\nname: %s\nnodes: %s\nspec: {%s}\n' "$@"; }
names() { seq -f "$1%g" "$times"; } # prefix

await() { # description, command…
    local deadline=$((SECONDS + patience_s))
    until "${@:2}"; do
        ((SECONDS < deadline)) || die "no $1 after $patience_s s at $ports ports:"$'\n'"$(karctl status 2>&1 | head -n 30)"
        sleep 0.5
    done
}

# kard and the daemons that work for it.
pids_find() {
    local node pid
    for node in "${nodes[@]}"; do
        pids[$node]=""
        for pid in $(ip netns pids "$node"); do
            [[ $(cat "/proc/$pid/comm" 2>/dev/null) != kard* ]] || pids[$node]+=" $pid"
        done
    done
}

more_counters() { # the bytes that n3 has received from other nodes
    local link bytes
    while read -r link bytes _; do
        [ "$link" != eth0: ] || counters[bytes]=$bytes
    done <"/proc/$(<"$lab_dir/n3/pid")/net/dev"
}

full_renders() { # prints NODE STAGE REASON COUNT
    local node
    for node in "${nodes[@]}"; do
        on "$node" metrics | awk -v node="$node" '
            function label(name) { match($1, "[{,]" name "=\"[^\"]*"); return substr($1, RSTART + length(name) + 3, RLENGTH - length(name) - 3) }
            /^kar_renders_total/ && label("path") == "full" { print node, label("stage"), label("reason"), $2 }'
    done
}

series_begins() { full_renders >"$scratch/renders"; }

series_ended() { # step
    full_renders | awk -v head="renders $ports $1" -v steps=$((times * BUSY_ROUNDS)) -v file="$scratch/renders" '
        BEGIN { while ((getline <file) > 0) before[$1, $2, $3] = $4 }
        $4 > before[$1, $2, $3] { print head, $1, $2 ":" $3, ($4 - before[$1, $2, $3]) / steps }'
}

# --- the cluster ---

has_three_voters() { [ "$(karctl status -o json | grep -c '"decides": true')" = 3 ]; }
misses_n4() { on "$1" node list | grep -q '^n4 .*unreachable'; }
is_converged() { on "$1" metrics | grep -qx 'kar_reconcile_converged 1'; }
has_object() { on "$1" "$2" show "$3" >/dev/null 2>&1; } # node, kind, name

prepare() {
    local i
    for i in 1 2 3 4; do must on n$i nic set eth2 --node n$i --address 10.66.0.$i/24 --yes; done
    must change cluster set --switches-per-node-max 4096
    must ip netns add guests
    must ip netns exec guests sysctl -qw net.ipv6.conf.default.router_solicitations=0
    must ip link add docker0 up type bridge
    for ((i = 1; i <= burst_size || i <= BUSY_TIMES; i++)); do must ip netns add c$i; done
    await "third voting node" has_three_voters
}

port_documents() { # overlay, ports on each of n1 and n2, further fields
    local i node rate
    for ((i = 0; i < 50; i++)); do
        node=n4 rate=""
        ((i >= 2 * $2)) || node=n$((i / $2 + 1))
        ((i % 2 == 0)) || rate=", rate_mbit: 500"
        document port "$1p$i" "[$node]" "switch: $1, type: veth, guard: true$rate${3:-}"
    done
}

tenant_documents() { # name
    document router "r$1" "[n4]" "exit: host"
    document overlay "o$1" "[n4]" "underlay: eth2, router: r$1"
    document overlay "d$1" "[n4]" "underlay: eth2, router: r$1"
    document firewall "web$1" all "in: [{tcp: [80, 443]}, {icmp: true}]"
    document firewall "db$1" all "in: [{tcp: [5432], from: [web$1]}]"
}

# Each of these prints the documents for the overlay with a number. A tenant has an odd and an even one.
overlays_network() {
    document overlay "o$1" "[n1, n2, n4]" "underlay: eth2, learning: gossip, subnet: [10.$((100 + $1 / 64)).$(($1 % 64 * 4)).0/22]"
}
overlays_ports() { port_documents "o$1" 2; }
tenants_network() { (($1 % 2 == 0)) || tenant_documents "$1"; }
tenants_ports() {
    (($1 % 2)) || return 0
    port_documents "o$1" 0 ", firewall: [web$1]"
    port_documents "d$1" 0 ", firewall: [db$1]"
}

load() { # function, first and last overlay
    local i node kind name
    for ((i = $2; i <= $3; i++)); do "$1" $i; done >"$scratch/documents"
    must apply <"$scratch/documents"
    { read -r _ kind && read -r _ name; } < <(tail -n 4 "$scratch/documents")
    for node in "${nodes[@]}"; do
        await "$kind $name on $node" has_object "$node" "$kind" "$name"
        await "convergence of $node" is_converged "$node"
    done
}

guests_start() { # behind each port that has none
    ip -n "$1" -brief link | awk -F@ '$1 ~ /-gst$/ {print "link set " $1 " netns guests up"}' | ip -n "$1" -batch -
}

grow() { # from so many ports
    local first last node began=$SECONDS
    for node in "${nodes[@]}"; do await "report of n4's stop" misses_n4 "$node"; done
    for ((first = $1 / 50 + 1; first <= ports / 50; first = last + 1)); do
        last=$((first + networks_per_change - 1))
        ((last <= ports / 50)) || last=$((ports / 50))
        progress "kar, $ports ports in $cluster: loading up to $((last * 50))"
        load "${cluster}_network" $first $last
        load "${cluster}_ports" $first $last
    done
    for node in n1 n2; do must guests_start $node; done
    progress "kar, $ports ports in $cluster: loaded in $((SECONDS - began)) s"
}

# --- the steps ---

port_create() { change port create "x$1" --switch o1 --guard "${@:2}"; }
ports_delete() { change port delete 'x*' --force; }

tap() { port_create "$1"; }
tap_after() { ports_delete; }
veth() { port_create "$1" --type veth; }
veth_after() { ports_delete; }
rated() { port_create "$1" --type veth --rate-mbit 500; }
rated_after() { ports_delete; }

plug_in() { # command, container, fields of its port
    CNI_COMMAND=$1 CNI_CONTAINERID=c$2 CNI_NETNS=/run/netns/c$2 CNI_IFNAME=eth0 kard-cni \
        <<<"{\"cniVersion\": \"1.0.0\", \"name\": \"web\", \"type\": \"kar\", \"overlay\": \"o1\", \"port\": {${3:-}}}"
}

plug_in_all() { # command, containers, fields of their ports
    local i running=() result=0
    for ((i = 1; i <= $2; i++)); do
        plug_in "$1" $i "${3:-}" >"$scratch/cni$i" 2>&1 &
        running[i]=$!
    done
    for i in "${!running[@]}"; do wait "${running[i]}" || { result=1 && cat "$scratch/cni$i"; }; done
    return $result
}

cni() { plug_in ADD "$1"; }
cni_after() { plug_in_all DEL "$times"; }
burst_before() { times=1; }
burst() { plug_in_all ADD $burst_size; }
burst_after() { plug_in_all DEL $burst_size; }
burst_rated_before() { burst_before; }
burst_rated() { plug_in_all ADD $burst_size '"rate_mbit": 500'; }
burst_rated_after() { burst_after; }

link_before() {
    local i
    for i in $(names ""); do veth "$i" && ip link set "x$i-gst" netns guests || return; done
}
link() { ip -n guests link set "x$1-gst" up; }
link_after() { ports_delete; }

docker() { ip link add "veth$1" up master docker0 type veth peer name "ve$1" netns guests && ip -n guests link set "ve$1" up; }
docker_after() { names "link delete veth" | ip -batch -; }

overlay() { change overlay create "y$1" --node n1,n2 --underlay eth2 --learning gossip --subnet auto; }
overlay_after() { change overlay delete 'y*'; }

move_before() {
    local i
    for i in $(names ""); do tap "$i" || return; done
}
move() { change port move "x$1" --to n2; }
move_after() { ports_delete; }

rule() { change firewall add-rule web1 --in "tcp=$((1000 + $1))"; }
rule_after() { document firewall web1 all "in: [{tcp: [80, 443]}, {icmp: true}]" | apply; }

tenant() { tenant_documents "z$1" | apply; }
tenant_after() {
    change firewall delete 'dbz*' --no-wait && change firewall delete 'webz*' --no-wait &&
        change overlay delete 'oz*' 'dz*' --no-wait && change router delete 'rz*' --no-wait
}

# bench/busy stops and starts the kard of n2 around these two. The other daemons of n2 keep running.
stopped() {
    counters_read
    echo "${counters[clock]} ${counters[n2]}" >"$scratch/stopped"
}

restarted() {
    local clock us
    progress "kar, $ports ports in $cluster: restart"
    read -r clock us <"$scratch/stopped"
    until on n2 drift -o json >"$scratch/output" 2>&1 && ! grep -q '"comparing"' "$scratch/output"; do
        (((${EPOCHREALTIME//[.,]/} - clock) / 1000000 < patience_s)) || die "n2 has not converged after its restart"
        sleep 0.2
    done
    figure restart elapsed $((${EPOCHREALTIME//[.,]/} - clock))
    sleep "$BUSY_REST_S"
    counters_read
    figure restart n2 $((counters[n2] - us))
}

measure() { # steps
    local node
    # shellcheck disable=SC2086
    steps_measure $1
    for node in "${nodes[@]}"; do figure metrics "$node" "$(on "$node" metrics | wc -c)"; done
}

pids_find
"${@:3}"
