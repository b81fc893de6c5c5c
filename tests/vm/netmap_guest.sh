#!/usr/bin/env bash
# What netmap_test.sh runs in its VM: a vale of the back end netmap, made by karctl. No kard-vale runs.
#
#     g1 (10.0.0.1) ── veth ──┐
#     g2 (10.0.0.2) ── veth ──┼─ lane ── VLAN 110 ── wire ── far (10.0.0.9)
#       app, a persistent port┘
. "$(dirname "$0")/../netns/lib.sh"

does() { # karctl's words
    karctl "$@" >"$LAB_DIR/out" 2>&1 && : >"$LAB_DIR/out"
    check "karctl $*" "$?$(cat "$LAB_DIR/out")" 0
}
reaches() { ip netns exec g1 ping -c 1 -w "$2" "$1" >/dev/null && echo yes || echo no; } # address, seconds

ip netns add far
ip link add wire up type veth peer name eth0 netns far
ip -n far link set eth0 up
ip -n far link add link eth0 name eth0.110 up type vlan id 110
ip -n far address add 10.0.0.9/24 dev eth0.110

export KAR_POINT=$LAB_DIR/point
kard_start
does init --node n1
does vlan create guests --parent wire --tag 110
does vale create lane --backend netmap --vlan guests
does port create app --vale lane --type netmap
for n in 1 2; do
    does port create g$n --vale lane --type veth
    ip netns add g$n
    ip link set g$n-gst netns g$n up
    ip -n g$n address add 10.0.0.$n/24 dev g$n-gst
done
check "a guest reaches the other" "$(reaches 10.0.0.2 30)" yes
check "and the far end of the VLAN" "$(reaches 10.0.0.9 30)" yes
check "the parent takes the guests' frames from a NIC that filters by address" \
    "$(ip -d -j link show wire | gojq '.[0].promiscuity')" 1
check_has "a persistent port has no counters" "$(karctl vale stats lane 2>&1 | grep app)" n/a

kard_kill
check "the kernel forwards without kard" "$(reaches 10.0.0.2 30)" yes
kard_start
does vale set lane --cpu 1
check "a kernel thread polls the parent" "$(dmesg | grep -c 'cpu_from 1 ncpus 1')" 1
check "which forwards" "$(reaches 10.0.0.9 30)" yes
does vale set lane --unset vlan --yes
check "without the parent the far end is cut off" "$(reaches 10.0.0.9 2)" no
check "and it is no longer promiscuous" "$(ip -d -j link show wire | gojq '.[0].promiscuity')" 0

# Deleting an attached interface blocks until kard detaches it.
does port create vm --vale lane --type tap
check_none "a TAP is deleted by hand" ip link del vm
until_none "and repaired" test -e /sys/class/net/vm
echo change-stored >"$KAR_POINT"
karctl port delete vm --yes >/dev/null 2>&1
wait "$kard_pid" 2>/dev/null
: >"$KAR_POINT"
kard_start
until_none "a deletion that a crash interrupted is finished" ifname_of vm
for port in app g1 g2; do
    does port delete $port --yes
    until_none "$port is gone" ifname_of $port
done
does vale delete lane --yes
lab_end
