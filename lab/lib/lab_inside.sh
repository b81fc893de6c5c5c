# lab_inside.sh DIR VERB WORDS…: the part of lab/lab that works within a lab's namespaces: wires, kards,
# faults, guests. The namespace that it starts in has the lab's switches and cables, and of every link of
# a node the far end, named NODE-LINK: what is done to a wire is done there, where no kard sees it.
#
#      n1                          here                          n2
#      eth1 ──── n1-eth1 ─┬─ rail-a (bridge) ─┬─ n2-eth1 ──── eth1
#      eth3 ──── n1-eth3 ───────(tc redirect)──── n2-eth3 ──── eth3      a cable: all passes, LACP too
# shellcheck shell=bash
set -u
lab_dir=$1 verb=$2
shift 2
lab_home=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
. "$lab_home/lib/say.sh"
. "$lab_home/lib/lab_topology.sh"
. "$lab_home/lib/lab_profile.sh"
lab_tool=lab/lab
# shellcheck source=/dev/null
. "$lab_dir/settings"
topology_read "$lab_dir/topology" "${lab_count:-}" "${lab_profile:-}"

# place_keep NAME NODE|node|site [PROFILE]: a process that keeps the namespace NAME, and one of mounts whose
# /sys is its.
place_keep() {
    local on=(ip netns exec "$1") is=""
    [ -e "$lab_dir/sysfs" ] || on=(nsenter "--net=/run/netns/$1" -- unshare --mount --propagation slave)
    on+=(unshare --uts)
    [ -z "${3:-}" ] || on+=(bash "${BASH_SOURCE[0]}" "$lab_dir" mount "$1" "$3")
    setsid "${on[@]}" sleep 1000000000 </dev/null >"$lab_dir/keeper.log" 2>&1 & # outlives the terminal
    until [ "$is" = sleep ]; do # until then it is still here
        read -r is 2>/dev/null <"/proc/$!/comm" || die "cannot enter the namespace $1: $(<"$lab_dir/keeper.log")"
        sleep 0.01
    done
    echo "$1 $! $2" >>"$lab_dir/places"
}

# Ends its processes, and leaves its namespace.
place_end() { # name
    local pids
    while pids=$(ip netns pids "$1") && [ -n "$pids" ]; do
        # shellcheck disable=SC2086
        kill -KILL $pids 2>/dev/null
        sleep 0.01
    done
    sed -i "/^$1 /d" "$lab_dir/places"
}

# The words before a command at a place.
place_entering() { # name
    local name keeper
    while read -r name keeper _; do
        [ "$name" != "$1" ] || at=(nsenter --target "$keeper" --mount --net --uts --root --wdns=/ --)
    done <"$lab_dir/places"
}

place_node() { # guest; prints the node where it is
    local name node
    while read -r name _ node; do [ "$name" != "$1" ] || echo "$node"; done <"$lab_dir/places"
}

batch() { # program and its options; its commands on standard input
    "$@" -batch - || die "$* failed: this is a fault of the lab" "look at the lines above"
}

# --- wires ---------------------------------------------------------------------------------------

# MACs of the topology's plan, by index of the end.
macs_plan() {
    local i link
    local -A links=()
    end_mac=()
    for i in "${!end_node[@]}"; do
        link=0
        if [ "${end_link[i]}" != eth0 ]; then
            links[${end_node[i]}]=$((${links[${end_node[i]}]:-0} + 1))
            link=${links[${end_node[i]}]}
        fi
        printf -v "end_mac[i]" '%s:00:%02x:%02x' "$topo_macs" "${topo_number[${end_node[i]}]}" "$link"
    done
}

wires_make() {
    local i node segment
    for node in "${topo_nodes[@]}"; do
        ip netns add "$node" || die "cannot make the namespace $node"
        mkdir -p "$lab_dir/$node/etc/kard"
        topo_nth "$topo_management" "${topo_number[$node]}"
        printf 'node: %s\nlisten: ["%s"]\n' "$node" "${topo_address%/*}" >"$lab_dir/$node/etc/kard/kard.yaml"
        place_keep "$node" node "${topo_profile[$node]:-}"
    done
    macs_plan
    {
        for segment in "${topo_segments[@]}"; do
            echo "link add name $segment type bridge mcast_snooping 0"
            echo "link set dev $segment up"
        done
        [ -z "$topo_gateway" ] || echo "addr add $topo_gateway dev management"
        for i in "${!end_node[@]}"; do
            echo "link add name ${end_port[i]} type veth peer name ${end_link[i]} address ${end_mac[i]} netns ${end_node[i]}"
            [ -z "${end_segment[i]}" ] || echo "link set dev ${end_port[i]} master ${end_segment[i]}"
            echo "link set dev ${end_port[i]} up"
        done
    } | batch ip || exit
    for i in "${!end_node[@]}"; do
        [ -n "${end_other[i]}" ] || continue
        echo "qdisc add dev ${end_port[i]} ingress"
        echo "filter add dev ${end_port[i]} parent ffff: protocol all u32 match u32 0 0" \
            "action mirred egress redirect dev ${end_port[end_other[i]]}"
    done | batch tc || exit
}

node_addresses() { # node
    local i
    echo "link set dev lo up"
    [ -z "${topo_loopback[$1]}" ] || echo "addr add ${topo_loopback[$1]} dev lo"
    for i in "${!end_node[@]}"; do
        [[ ${end_node[i]} = "$1" && (${end_link[i]} != eth0 || -z ${topo_profile[$1]:-}) ]] || continue
        [ -z "${end_address[i]}" ] || echo "addr add ${end_address[i]} dev ${end_link[i]}"
        echo "link set dev ${end_link[i]} up"
    done
}

node_routes() { # node
    local route words via
    for route in ${topo_routes[@]+"${topo_routes[@]}"}; do
        read -ra words <<<"$route"
        [ "${words[0]}" = "$1" ] || continue
        printf 'route add %s' "${words[1]}"
        for via in "${words[@]:3}"; do printf ' nexthop via %s' "$via"; done
        echo
    done
}

network_start() { # node
    node_addresses "$1" | batch ip -n "$1" || exit
    [ -z "${topo_profile[$1]:-}" ] || on_host "$1" boot || die "a program of $1 did not start"
    node_routes "$1" | batch ip -n "$1" || exit
    [[ " ${topo_forwarding[*]-} " != *" $1 "* ]] ||
        nsenter --net="/run/netns/$1" -- sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward
            [ ! -e /proc/sys/net/ipv6 ] || echo 1 >/proc/sys/net/ipv6/conf/all/forwarding' || exit
}

# --- kards ---------------------------------------------------------------------------------------

want_node() { topo_is_node "$1" || die "there is no node $1" "the nodes are ${topo_nodes[*]}"; }

karctl_of() { # node, its words
    local node=$1
    shift
    "$karctl_bin" --socket "$lab_dir/$node/run/kard/kard.sock" "$@"
}

kard_pid() { # node; prints the process of its kard, false when it is dead
    local pid name
    read -r pid 2>/dev/null <"$lab_dir/$1/pid" && read -r name 2>/dev/null <"/proc/$pid/comm" &&
        [ "$name" = kard ] && echo "$pid"
}

kard_start() { # node
    local at=()
    place_entering "$1"
    setsid "${at[@]}" "$kard_bin" --root "$lab_dir/$1" </dev/null >>"$lab_dir/$1/log" 2>&1 &
    echo $! >"$lab_dir/$1/pid"
}

vale_start() { # node; its fast switch, where the build has one
    local at=()
    [ -x "$kard_bin-vale" ] || return 0
    place_entering "$1"
    mkdir -p "$lab_dir/$1/run/kard-vale"
    setsid "${at[@]}" "$kard_bin-vale" --dir "$lab_dir/$1/run/kard-vale" </dev/null >>"$lab_dir/$1/log" 2>&1 &
}

guest_service_start() { # node; its DHCP and DNS for guests, where the build has them
    local at=()
    [ -x "$kard_bin-guest" ] || return 0
    place_entering "$1"
    mkdir -p "$lab_dir/$1/run"
    setsid "${at[@]}" "$kard_bin-guest" --socket "$lab_dir/$1/run/kard-guest.sock" </dev/null >>"$lab_dir/$1/log" 2>&1 &
}

filter_holder_start() { # node; the owner of its nftables tables, where the build has one
    local at=() socket=$lab_dir/$1/run/kard-filter.sock
    [ -x "$kard_bin-filter" ] || return 0
    place_entering "$1"
    mkdir -p "$lab_dir/$1/run"
    setsid "${at[@]}" "$kard_bin-filter" --socket "$socket" </dev/null >>"$lab_dir/$1/log" 2>&1 &
    while [ ! -S "$socket" ] && kill -0 $! 2>/dev/null; do sleep 0.01; done
}

# Whatever it answers: 4 is karctl's word for no answer.
kard_answers() { # node
    karctl_of "$1" status >/dev/null 2>&1
    [ $? != 4 ]
}

kard_wait() { # node
    local until=$((SECONDS + 120)) pid
    read -r pid <"$lab_dir/$1/pid"
    until kard_answers "$1"; do
        if ! kill -0 "$pid" 2>/dev/null || [ $SECONDS -ge $until ]; then
            tail -n 20 "$lab_dir/$1/log" >&2
            die "kard of $1 did not start" "look at the lines above, its log"
        fi
        sleep 0.02
    done
}

kar_start() { # node
    filter_holder_start "$1"
    vale_start "$1"
    guest_service_start "$1"
    kard_start "$1"
}

cmd_boot() {
    local node
    for node in "${topo_nodes[@]}"; do network_start "$node"; done
    for node in "${topo_nodes[@]}"; do kar_start "$node"; done
    for node in "${topo_nodes[@]}"; do kard_wait "$node"; done
}

# The NICs move to a new namespace, which resets them. The node's guests end.
cmd_reboot() { # node, --kar-first or nothing
    local i guest
    want_node "$1"
    [[ ${2:---kar-first} = --kar-first ]] || die "reboot has no option $2" "lab/lab reboot $1 --kar-first"
    while read -r guest; do place_end "$guest" && ip netns delete "$guest"; done < <(awk -v node="$1" '$3 == node { print $1 }' "$lab_dir/places")
    place_end "$1"
    ip netns add "$1.new" || exit
    macs_plan
    for i in "${!end_node[@]}"; do
        [ "${end_node[i]}" != "$1" ] || echo "link set dev ${end_link[i]} netns $1.new mtu 1500 address ${end_mac[i]}"
    done | batch ip -n "$1" || exit
    ip netns delete "$1" && touch "/run/netns/$1" && mount --bind "/run/netns/$1"{.new,} && ip netns delete "$1.new" || exit
    rm -rf "${lab_dir:?}/$1/run"
    place_keep "$1" node "${topo_profile[$1]:-}"
    [ -n "${2:-}" ] || network_start "$1"
    kar_start "$1"
    kard_wait "$1"
    [ -z "${2:-}" ] || network_start "$1"
}

want_profile() { want_node "$1" && [ -n "${topo_profile[$1]:-}" ] || die "$1 has no profile" "lab/lab up --profile proxmox"; }

# For tests that are a lab's namespaces themselves (tests/netns/hosts.sh).
cmd_exec() { # place, command…
    local at=()
    place_entering "$1"
    KARD_ROOT=$lab_dir/$1 PATH=${karctl_bin%/*}:$PATH exec "${at[@]}" "${@:2}"
}

cmd_reload() { want_profile "$1" && on_host "$1" reload "${@:2}"; } # node, services

cluster_make() {
    local node token first=${topo_nodes[0]}
    for node in "${!topo_profile[@]}"; do on_host "$node" admit || exit; done
    karctl_of "$first" init --cluster lab --node "$first" >/dev/null || exit
    for node in "${topo_nodes[@]:1}"; do
        read -r token < <(karctl_of "$first" token create -o name)
        karctl_of "$node" join "$token" --name "$node" >/dev/null || exit
    done
}

cmd_start() { # nodes; nothing: all
    local node
    [ $# -gt 0 ] || set -- "${topo_nodes[@]}"
    for node in "$@"; do
        want_node "$node"
        kard_pid "$node" >/dev/null || kard_start "$node"
    done
    for node in "$@"; do kard_wait "$node"; done
}

cmd_kill() { # nodes
    local node pid
    for node in "$@"; do
        want_node "$node"
        pid=$(kard_pid "$node") || die "the kard of $node is not running" "lab/lab start $node"
        kill -KILL "$pid"
        while kill -0 "$pid" 2>/dev/null; do sleep 0.01; done
    done
}

# --- faults --------------------------------------------------------------------------------------

# Puts the kernel's wires into the state that faults/ says.
cuts_apply() {
    local i to
    for i in "${!end_node[@]}"; do
        to=up
        [ ! -e "$lab_dir/faults/cut-${end_port[i]}" ] || to=down
        [ -z "${end_other[i]}" ] || [ ! -e "$lab_dir/faults/cut-${end_port[end_other[i]]}" ] || to=down
        echo "link set dev ${end_port[i]} $to"
    done | batch ip || exit
}

# Both ways: towards the node as packets leave its wire; from the node as they enter the wire's switch,
# or, on a cable, as they leave its other end.
loss_apply() {
    local i file percent other
    need nft
    {
        printf 'table netdev lab {}\ndelete table netdev lab\ntable netdev lab {\n'
        for i in "${!end_node[@]}"; do
            file=$lab_dir/faults/loss-${end_node[i]}
            [ -e "$file" ] || continue
            read -r percent <"$file"
            other=${end_other[i]}
            loss_chain "to-$i" egress "${end_port[i]}" "$percent"
            if [ -n "$other" ]; then
                loss_chain "from-$i" egress "${end_port[other]}" "$percent"
            else
                loss_chain "from-$i" ingress "${end_port[i]}" "$percent"
            fi
        done
        echo "}"
    } | nft -f - || die "this kernel cannot drop packets with nftables" "use lab/lab up --vm"
}

loss_chain() { # name, hook, device, percent
    local which="numgen random mod 100 < $4"
    [ "$4" != 100 ] || which=""
    printf 'chain %s { type filter hook %s device "%s" priority 0; %s drop; }\n' "$1" "$2" "$3" "$which"
}

# The wires that "NODE [LINK…]" means, by index, in wires.
wires_find() { # node, links
    local i node=$1 link found
    shift
    wires=()
    want_node "$node"
    for link in "$@"; do
        found=""
        for i in "${!end_node[@]}"; do
            [ "${end_node[i]} ${end_link[i]}" != "$node $link" ] || found=$i
        done
        [ -n "$found" ] || die "$node has no link $link in this lab"
        wires+=("$found")
    done
    [ $# = 0 ] || return 0
    for i in "${!end_node[@]}"; do [ "${end_node[i]}" != "$node" ] || wires+=("$i"); done
}

cmd_cut() { # node, links
    local i wires
    wires_find "$@"
    for i in "${wires[@]}"; do : >"$lab_dir/faults/cut-${end_port[i]}"; done
    cuts_apply
}

cmd_heal() { # node, links; nothing: all
    local i wires healed=() lossy=""
    compgen -G "$lab_dir/faults/loss-*" >/dev/null && lossy=1
    if [ $# = 0 ]; then
        rm -f "$lab_dir"/faults/*
    else
        wires_find "$@"
        for i in "${wires[@]}"; do healed+=("$lab_dir/faults/cut-${end_port[i]}"); done
        [ $# -gt 1 ] || healed+=("$lab_dir/faults/loss-$1")
        rm -f "${healed[@]}"
    fi
    cuts_apply
    [ -z "$lossy" ] || loss_apply
}

cmd_loss() { # node, percent
    local percent=${2%\%}
    want_node "$1"
    [[ $percent =~ ^[0-9]{1,3}$ && $percent -le 100 ]] || die "$2 is not a percentage" "lab/lab loss $1 10%"
    if [ "$percent" = 0 ]; then rm -f "$lab_dir/faults/loss-$1"; else echo "$percent" >"$lab_dir/faults/loss-$1"; fi
    loss_apply
}

# --- guests --------------------------------------------------------------------------------------

# The far end of a veth port that is still in its node, in far: "7: web@web-gst: …".
far_find() { # node, port
    local line
    far=""
    line=$(ip -n "$1" -o link show dev "$2" 2>/dev/null) || return
    line=${line#*@}
    line=${line%%:*}
    [[ $line == if[0-9]* ]] || far=$line
}

cmd_guest() { # node, port, addresses
    local node=$1 port=$2 far i
    shift 2
    want_node "$node"
    ! topo_is_node "$port" || die "$port is a node" "name the guest's port: lab/lab guest $node PORT ADDRESS/LENGTH"
    for ((i = 0; i < 100; i++)); do # the port may just be coming
        far_find "$node" "$port"
        [ -z "$far" ] || break
        ip -n "$port" link show dev eth0 >/dev/null 2>&1 && break
        sleep 0.05
    done
    if [ -n "$far" ]; then
        if [ ! -e "/run/netns/$port" ]; then
            ip netns add "$port" || exit
            place_keep "$port" "$node"
        fi
        ip -n "$node" link set dev "$far" netns "$port" name eth0 || exit
    elif [ "$(place_node "$port")" != "$node" ]; then
        die "$node has no veth port $port with an unused peer" \
            "lab/lab exec $node karctl port create $port --switch SWITCH --type veth"
    fi
    guest_configure "$node" "$port" "$@"
}

# A guest that is attached again gets a new interface.
cmd_plug() { # node, ID, bridge, addresses
    local guest=ct$2 mtu mac
    want_profile "$1"
    [[ $2 =~ ^[1-9][0-9]{2,5}$ ]] || die "$2 is no ID of a guest" "choose a number from 100"
    mtu=$(ip -n "$1" -o link show dev "$3") || die "$1 has no bridge $3"
    mtu=${mtu#* mtu } mtu=${mtu%% *}
    if [ -e "/run/netns/$guest" ]; then
        ip -n "$guest" link delete eth0 2>/dev/null
    else
        ip netns add "$guest" && place_keep "$guest" "$1" || exit
    fi
    printf -v mac :%02x 0x24 0x11 $(($2 >> 16)) $(($2 >> 8 & 255)) $(($2 & 255))
    # A bridge takes the lowest address of its ports, and the host's neighbours would keep the former one.
    ip -n "$1" link add "veth$2i0" address "fe$mac" type veth peer name eth0 mtu "$mtu" netns "$guest" address "bc$mac" &&
        on_host "$1" plug "veth$2i0" "$3" || exit
    guest_configure "$1" "$guest" "${@:4}"
}

guest_configure() { # node, guest, addresses
    local node=$1 port=$2 address
    shift 2
    {
        echo "link set dev lo up"
        echo "addr flush dev eth0 scope global"
        for address in "$@"; do [ "$address" = dhcp ] || echo "addr add $address dev eth0"; done
        echo "link set dev eth0 up"
    } | batch ip -n "$port" || exit
    [[ " $* " == *" dhcp "* ]] || return 0
    nsenter "--net=/run/netns/$port" -- busybox udhcpc -i eth0 -f -q -n -t 30 -T 2 -O mtu -O search \
        -s "$lab_home/lib/lab_lease.sh" 2>/dev/null ||
        die "$port got no DHCP lease" "check that its overlay has a router: lab/lab exec $node karctl port show $port"
}

case $verb in
wire)
    mkdir "$lab_dir/faults"
    wires_make
    [ ${#topo_profile[@]} = 0 ] || site_make
    ;;
mount) profile_mount "$1" "$2" && exec "${@:3}" ;;
join) cluster_make ;;
boot | reboot | reload | exec | start | kill | cut | heal | loss | guest | plug) "cmd_$verb" "$@" ;;
esac
