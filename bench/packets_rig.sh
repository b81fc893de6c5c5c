#!/bin/bash
# packets_rig.sh CLOCK SYSTEMS STAGES: one session of bench/packets, in namespaces of its own. It builds the
# same network on each system, stage by stage, and prints the records that packets_report.awk reads.
#
#      SYSTEM-far      the outside
#           |
#     eth2 -+- host 1 --- eth1, the underlay --- host 2
#                |                                  |
#         SYSTEM-plain1      an overlay       SYSTEM-plain2
#         SYSTEM-routed1 --- net1, router, net2 --- SYSTEM-routed2, also the load balancer's target
#
# packets_SYSTEM.sh has a function SYSTEM_STAGE for each stage that the system supports. It is called with the
# numbers of the system's two hosts. If it has SYSTEM_forget_flows, that runs before each path is measured.
here=$(dirname "$(readlink -f "$0")")
. "$here/../tests/netns/tenant_lib.sh"
exec 3>&1 >&2 # only records go to the standard output
clock=$1 systems=$2 stages=$3
declare -A first_host
open_port=5201 closed_port=5200
balancer4=10.2.0.50 balancer6=fd00:2::50

declare -A paths_of=(
    [start]=""
    [plain]="host plain"
    [overlays]="host plain"
    [tenant]="host plain routed"
    [rules]="routed"
    [services]="host plain routed exit balancer"
    [br_netfilter]="host plain routed"
)
declare -A builds_on=([overlays]=plain [tenant]=plain [rules]=tenant [services]=tenant [br_netfilter]=services)
declare -A needs_of=([tenant]="vrf bridge_conntrack" [br_netfilter]=br_netfilter)

record() { echo "$*" >&3; }
fail() { echo "bench/packets: $*" && exit 2; }

# --- guests; each has the same addresses on all systems ---

# Sets net, mac, address4 and address6, which is the SLAAC address of that MAC address.
guest_addresses() { # plain or routed, 1 or 2
    [ "$1" = plain ] && net=9 || net=$2
    mac=02:00:00:00:0$net:0$2 address4=10.$net.0.1$2 address6=fd00:$net::ff:fe00:${net}0$2
}

# Moves the peer of the host's veth, which has the guest's name, into the guest's namespace.
guest_start() { # system, plain or routed, 1 or 2
    local net mac address4 address6
    guest_addresses "$2" "$3"
    tenant_guest $((first_host[$1] + $3 - 1)) "$2$3:$1-$2$3" "$address4/24" "$address6/64"
}

# --- measuring ---

# Sets `argument`, a path as bench_packets takes it.
path_argument() { # system, path, IP version
    local net mac address4 address6 client=$1-routed1 server=$1-routed2 host=${first_host[$1]}
    case $2 in
    control) client=control1 server=control2 address4=10.8.0.2 address6=fd00:8::2 ;;
    host) client=n$host server=n$((host + 1)) address4=198.51.100.$((host + 1)) address6=2001:db8:1::$((host + 1)) ;;
    plain) client=$1-plain1 server=$1-plain2 && guest_addresses plain 2 ;;
    routed) guest_addresses routed 2 ;;
    exit) server=$1-far address4=203.0.113.20$host address6=2001:db8::20$host ;;
    balancer) address4=$balancer4 address6=$balancer6 ;;
    esac
    local address=address$3
    argument=$1,$client,$server,${!address}
}

path_measure() { # stage, path, IP version, systems
    local system argument arguments=() workload ns
    for system in $4; do
        path_argument "$system" "$2" "$3"
        arguments+=("$argument")
        [ "$2" = control ] || ! declare -F "${system}_forget_flows" >/dev/null || "${system}_forget_flows" || exit 2
    done
    wait_until quietly "$PACKETS_PROGRAM" "${arguments[@]}"
    "$PACKETS_PROGRAM" -n "$PACKETS_COUNT" -w "$PACKETS_WORKLOADS" "${arguments[@]}" >"$LAB_DIR/figures" ||
        fail "the path $2 does not work with IPv$3 in the stage $1"
    while read -r system workload ns; do
        record figure "$clock" "$system" "$1" "$2" "$3" "$workload" "$ns"
    done <"$LAB_DIR/figures"
}

# The control path is a veth between two namespaces that no system touches. It shows what a system adds to
# the guests' own stacks only because they share its kernel.
stage_measure() { # stage, systems
    local path family paths=${paths_of[$1]}
    [ "$clock" = native ] || paths+=" control"
    for path in $paths; do
        for family in $PACKETS_FAMILIES; do path_measure "$1" "$path" "$family" "$2"; done
    done
}

# A system without a working firewall would look fast.
firewall_verify() { # system
    local family argument
    for family in $PACKETS_FAMILIES; do
        path_argument "$1" routed "$family"
        ! quietly "$PACKETS_PROGRAM" -p $closed_port "$argument" || fail "the firewall of $1 admits a closed port with IPv$family"
    done
}

# --- stages ---

bridge_netfilter_set() { # 0 or 1, a command that enters a namespace
    [ ! -d /proc/sys/net/bridge ] || "${@:2}" sysctl -q net.bridge.bridge-nf-call-{ip,ip6,arp}tables="$1"
}

machines_create() {
    local system host=1 i
    for system in $systems; do
        first_host[$system]=$host
        host=$((host + 2))
    done
    tenant_wires $((host - 1))
    bridge_netfilter_set 0
    for ((i = 1; i < host; i++)); do
        bridge_netfilter_set 0 on n$i
        ip -n n$i address add "2001:db8:1::$i/64" dev eth1 nodad || exit 2
    done
    for system in $systems; do
        machine_make "$system-far" eth2 "203.0.113.20${first_host[$system]}/24"
        ip -n "$system-far" address add "2001:db8::20${first_host[$system]}/64" dev eth0 nodad || exit 2
    done
    ip -batch - <<<"netns add control1
        netns add control2
        link add direct netns control1 type veth peer name direct netns control2" || exit 2
    for i in 1 2; do
        ip -n control$i -batch - <<<"link set direct up
            address add 10.8.0.$i/24 dev direct
            address add fd00:8::$i/64 dev direct nodad" || exit 2
    done
}

# Whether the stage is selected, or a selected one builds on it.
stage_is_needed() { # stage
    local stage
    for stage in $stages; do
        while [ -n "$stage" ]; do
            [ "$stage" != "$1" ] || return 0
            stage=${builds_on[$stage]:-}
        done
    done
    return 1
}

stage_run() { # stage
    local system host supporting=""
    for system in $systems; do
        declare -F "${system}_$1" >/dev/null || continue
        echo "$clock: $system, $1"
        host=${first_host[$system]}
        "${system}_$1" "$host" $((host + 1)) || fail "cannot set up the stage $1 of $system"
        supporting+=" $system"
    done
    [[ -n $supporting && " $stages " == *" $1 "* ]] || return 0
    stage_measure "$1" "$supporting"
    [[ ${paths_of[$1]} != *routed* ]] || for system in $supporting; do firewall_verify "$system"; done
}

for system in $systems; do
    # shellcheck source=/dev/null
    . "$here/packets_$system.sh"
done
record note "$clock: Linux $(uname -r), medians of $PACKETS_COUNT operations"
machines_create
stage_measure start "$systems"
for stage in plain overlays tenant rules services br_netfilter; do
    stage_is_needed $stage || continue
    # shellcheck disable=SC2086
    if [ "$clock" = native ] && ! kernel_has ${needs_of[$stage]:-}; then
        record note "native: the stages from $stage on need a kernel with ${needs_of[$stage]// / and }"
        break
    fi
    if [ "$clock $stage" = "instructions br_netfilter" ]; then
        modprobe br_netfilter && bridge_netfilter_set 0 || exit 2
    fi
    stage_run $stage
done
exit 0
