#!/usr/bin/env bash
# What QEMU and Linux do to a vhost-user port. One guest has an NVDIMM whose file is on a disk, and
# two NICs with the arguments that `port show` prints.
#
#     peer ── fast ─┬─ vm0: packed rings
#                   └─ vm1: no receive offloads, as the manual advises for XDP
#
# test: guests 60s 150%
here=$(dirname "$(readlink -f "$0")")
if [ -z "${LAB_INSIDE:-}" ]; then
    "$here/../../lab/vm" fetch >/dev/null || exit 1 # while there is a network
    KAR_BUILD=${KAR_BUILD:-$here/../../build/dev}
    export KARD=$KAR_BUILD/src/kard KARCTL=$KAR_BUILD/cli/karctl
fi
. "$here/../netns/lib.sh"
. "$here/guests.sh"

must() { "$@" >"$LAB_DIR/out" 2>&1 || { echo "FAILED  $*" && cat "$LAB_DIR/out" && exit 1; }; }

# Without those for the memory. vectors=0: QEMU 7.2 crashes with MSI-X and vhost-user under emulation.
printed_nic() { # port
    local member=qemu_9_2
    [ "$(guest_reconnect_option)" != reconnect=1 ] || member=qemu
    karctl port show "$1" -o json | gojq -r ".live.n1.$member | sub(\".*-chardev\"; \"-chardev\") + \",romfile=,vectors=0\""
}

# Sends 2 MB with TSO to ethN of the guest. Prints what went wrong.
bulk_tcp() { # N
    local sender result
    guest a 'rm -f /tmp/stream.5000; guest_tool receive 5000 >/tmp/result 2>&1 & receiver=$!'
    nsenter --net=/run/netns/peer "$guest_tool" send "10.0.$1.2" 5000 20000000 >"$LAB_DIR/sent" &
    sender=$!
    guest a 'until [ -e /tmp/stream.5000 ] && read is rest </tmp/stream.5000 && [ $is -gt 2000000 ];
        do usleep 100000; done'
    kill $sender
    wait $sender
    result=$(guest a 'wait $receiver; cat /tmp/result')
    [ "$result" = "$(cat "$LAB_DIR/sent") bytes, 0 wrong" ] || echo "$result"
}

guests_prepare
vale_start
kard_start
must karctl init --node n1
must karctl vale create fast
must karctl port create peer --vale fast --type veth
ip netns add peer
must ip link set peer-gst netns peer name eth0 up
for n in 0 1; do
    must karctl port create "vm$n" --vale fast --type vhost-user
    must ip -n peer address add "10.0.$n.1/24" dev eth0
done
[ "$(stat -f -c %T "$LAB_DIR")" != tmpfs ] || skip "an NVDIMM on a disk" disk
# shellcheck disable=SC2046
guest_start a $(printed_nic vm0),packed=on,id=nic0 \
    $(printed_nic vm1),guest_csum=off,guest_tso4=off,guest_tso6=off,guest_ecn=off,guest_ufo=off \
    -machine nvdimm=on -m 192M,slots=1,maxmem=1G -device nvdimm,memdev=pmem \
    -object "memory-backend-file,id=pmem,size=16M,share=on,mem-path=$LAB_DIR/pmem"
guest_answer a
must guest a 'echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore;
    for n in 0 1; do ip address add 10.0.$n.2/24 dev eth$n; ip link set eth$n up; done;
    answered() { until ping -c 1 -W 1 10.0.0.1 >/dev/null 2>&1; do usleep 100000; done; }'
check_none "the port works beside an NVDIMM" guest a answered
check "its rings are packed" "$(guest a 'cut -c 35 /sys/class/net/eth0/device/features')" 1

# XDP makes Linux turn its receive offloads off, of which QEMU tells the switch nothing.
check_has "XDP is refused while receive offloads are on" "$(guest a 'guest_tool xdp eth0')" "not supported"
check_none "TCP passes after that" bulk_tcp 0
check_none "XDP attaches without receive offloads" guest a 'guest_tool xdp eth1'
check_none "TCP passes with XDP" bulk_tcp 1

# QEMU's stale position is then among the waiting descriptors in nine cases of ten.
for round in 1 2 3; do
    kill -STOP "$vale_pid"
    must guest a 'guest_tool burst 10.0.0.1 300'
    vale_kill
    vale_start
    check_none "crash $round with a full packed ring: the guest answers" \
        guest a 'answered; guest_tool burst 10.0.0.1 300; answered'
done
check_none "TCP passes after the crashes" bulk_tcp 0
check_none "the guest's driver found no fault" found -iE 'watchdog|timeout|not a head|out of range' "$LAB_DIR/a.console"
check_none "no port was disabled or stuck" found -E 'disabled|stuck' "$LAB_DIR/kard-vale.log"

# Whatever the lap, a USED bit that differs from both neighbours' is out of sync.
shows() { karctl port show vm0 -o json | gojq -r '.status.n1 | .state, .reason.what' | xargs; }
ring=$(guest_qmp a x-query-virtio-vhost-queue-status '{"path":"/machine/peripheral/nic0/virtio-backend","queue":1}' |
    gojq '.return."desc-phys"')
memory=$(find "/proc/${guest_pid[a]}/fd" -lname '/memfd:memory-backend*' -print -quit)
must guest a 'ip link set eth0 down'
for i in 0 1 2; do
    printf "\\x00\\x$((i % 2 * 8))0" | dd of="$memory" bs=1 seek=$((ring + 16 * i + 14)) conv=notrunc status=none
done
until_none "a stuck queue degrades the port" lacks "degraded valefast:vm0 has a stuck queue" shows
until_none "and shows in the metrics" lacks 'kar_vale_port_queue_stuck{name="vm0",switch="fast"} 1' karctl metrics
must guest a 'rmmod virtio_net; insmod /modules/*virtio_net*'
until_none "reloading the driver repairs it" lacks active shows
guest_stop a
lab_end
