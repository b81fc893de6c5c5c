#!/usr/bin/env bash
# nat.sh [--native]: what a packet costs through a switch with NAT, beside a bridge with one masquerade rule.
#
#     kar-guest ─── guests ── n1 ─┬─ eth2 ── far
#     hand-guest ── guests ── n2 ─┘
#
# The operations are those of bench/packets, each with the guest's and the server's share. It counts instructions in
# lab/vm; --native takes the time on this machine's kernel instead. It exits with 1 if the instructions miss the
# target, and with 2 if a measurement failed.
#
#   scripts/build release
#   KARD=$PWD/build/release/src/kard KARCTL=$PWD/build/release/cli/karctl bench/nat.sh
here=$(dirname "$(readlink -f "$0")")
case $* in
"") KAR_VM_ICOUNT=1 exec "$here/../lab/vm" run --cpus 1 --mem 2G -- \
    env "KARD=${KARD:-}" "KARCTL=${KARCTL:-}" "$here/nat.sh" --in-vm </dev/null ;;
--in-vm) count=40 unit="thousands of instructions" ns_per_unit=2000 target=1.15 ;;
--native) count=2000 unit=microseconds ns_per_unit=1000 target="" ;;
*) echo "usage: bench/nat.sh [--native]" >&2 && exit 2 ;;
esac
. "$here/../tests/netns/lease_lib.sh"
program=${KARD%/*}/../bench/bench_packets
declare -A far=([4]=203.0.113.254 [6]=2001:db8::254)

fail() { echo "bench/nat.sh: $*" >&2 && exit 2; }

guest_start() { # node, system
    plug "$1" "$2-guest" guests
    ip -n "$2-guest" -batch - <<<"address add 10.20.0.2/24 dev eth0
        address add fd00:20::2/64 dev eth0 nodad
        route add default via 10.20.0.1
        route add ::/0 via fd00:20::1 metric 1"
}

hand_start() {
    on n2 sysctl -q net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 &&
        ip -n n2 -batch - <<<"link add guests up type bridge
            address add 10.20.0.1/24 dev guests
            address add fd00:20::1/64 dev guests nodad" &&
        on n2 nft 'table inet hand { chain out { type nat hook postrouting priority srcnat; oif eth2 masquerade; }; }' &&
        guest_start 2 hand
}

kar_start() {
    nodes_n=1
    tenant_guest_service 1
    nodes_join
    must 1 switch create guests --subnet 10.20.0.0/24,fd00:20::/64 --nat
    guest_start 1 kar && nodes_settle 120
}

# far has no route to the guests, so it answers only translated packets.
measure() { # systems…
    local family system paths
    for family in 4 6; do
        paths=()
        for system; do paths+=("$system,$system-guest,far,${far[$family]}"); done
        wait_until quietly "$program" "${paths[@]}"
        "$program" -n $count -w udp,oneway,request,bulk,connect "${paths[@]}" >>"$LAB_DIR/ipv$family" ||
            fail "the guest of $* does not reach the outside with IPv$family"
    done
}

[ -x "$program" ] || fail "$program is missing; build the target bench_packets"
tenant_wires 2
for machine in n1 n2; do on $machine sysctl -qe net.bridge.bridge-nf-call-{ip,ip6,arp}tables=0; done
sysctl -qe net.bridge.bridge-nf-call-{ip,ip6,arp}tables=0
hand_start || fail "cannot set up the host without kar"
# A hook in one namespace costs all others a few instructions, so the peer goes first. Times compare only in turns.
[ -z "$target" ] || measure hand
kar_start || fail "cannot set up kar's switch"
if [ -n "$target" ]; then measure kar; else measure kar hand; fi

echo "Linux $(uname -r), medians of $count operations, in $unit"
awk -v ns_per_unit=$ns_per_unit -v target="$target" '
    { ns[substr(FILENAME, length(FILENAME)), $1, $2] = $3 }
    END {
        workloads = split("udp oneway request bulk connect", workload)
        split("small UDP,unanswered UDP,request and answer,bulk,new connection", title, ",")
        printf "%-20s %2s %8s %8s %6s\n", "", "IP", "kar", "by hand", "ratio"
        for (w = 1; w <= workloads; w++)
            for (family = 4; family <= 6; family += 2) {
                kar = ns[family, "kar", workload[w]] / ns_per_unit
                hand = ns[family, "hand", workload[w]] / ns_per_unit
                printf "%-20s %2d %8.1f %8.1f %6.3f\n", title[w], family, kar, hand, kar / hand
                missed += target && kar / hand > target
            }
        if (target)
            printf "target, at most %s: %s\n", target, missed ? "MISSED" : "met"
        exit missed > 0
    }' "$LAB_DIR"/ipv[46]
