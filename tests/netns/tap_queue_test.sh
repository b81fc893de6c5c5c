#!/usr/bin/env bash
# The queues of a TAP: their length, the qdisc, and the number that a real QEMU opens with the printed
# arguments, with vhost-net where its user can have it. The guest stays paused.
#
#      QEMU ── vm (TAP) ── lan
#
# test: netns 8s 30%
# test.vm: kernel 90s 100%
# needs: fq ifb vhost_net
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nic.sh"

link() { ip -d -j link show dev "$1" | gojq -r ".[0] | $2"; }
live() { karctl port show vm -o json | gojq -r ".live.n1 | $1"; }
arguments() { karctl port show vm --for qemu 2>"$LAB_DIR/note"; }
open_queues() { link vm '.linkinfo.info_data.numqueues + .linkinfo.info_data.numdisabled'; }
qemu_start() {
    # shellcheck disable=SC2046
    qemu-system-x86_64 -nodefaults -display none -S $(arguments) >"$LAB_DIR/qemu.log" 2>&1 &
    qemu_pid=$!
}
qemu_stop() {
    check "QEMU runs ($(<"$LAB_DIR/qemu.log"))" "$(kill $qemu_pid; echo $?)" 0
    wait $qemu_pid
}
vhost_devices() { find "/proc/$qemu_pid/fd" -lname /dev/vhost-net | wc -l; }

kard_start
karctl init --node n1 >/dev/null || exit 1
does switch create lan
does port create vm --switch lan --multi-queue
index=$(link vm .ifindex) usual=$(link vm .qdisc)

# --- length and qdisc ----------------------------------------------------------------------------

ip link set vm txqueuelen 3000
tc qdisc replace dev vm root pfifo
does port set vm --owner db
check "without the fields, the host's own settings stay" "$(link vm '"\(.txqlen) \(.qdisc)"')" "3000 pfifo"
plan=$(karctl port set vm --queue-length 4000 --qdisc noqueue --dry-run 2>&1)
check_has "the plan names the length" "$plan" "queue length"
check_has "and the qdisc" "$plan" "qdisc on vm to noqueue"
does port set vm --queue-length 4000 --qdisc noqueue
check "both are set" "$(link vm '"\(.txqlen) \(.qdisc)"')" "4000 noqueue"
check "and shown" "$(live '"\(.queue_length) \(.qdisc)"')" "4000 noqueue"
ip link set vm txqueuelen 100
until_is "a changed length is repaired" 4000 link vm .txqlen
tc qdisc replace dev vm root pfifo
until_is "and so is a replaced qdisc" noqueue link vm .qdisc
does port set vm --qdisc pfifo_fast
check "one qdisc replaces another" "$(link vm .qdisc)" pfifo_fast
if section "fq and fq_codel" fq; then
    for qdisc in fq fq_codel; do
        does port set vm --qdisc $qdisc
        check "the TAP has $qdisc" "$(link vm .qdisc)" $qdisc
    done
    does port set vm --qdisc pfifo_fast
else
    check_has "a qdisc that the kernel lacks is refused" "$(karctl port set vm --qdisc fq 2>&1)" "lacks the qdisc fq"
fi
check "the probe for a qdisc leaves none behind" "$(link lo .qdisc)" noqueue
if section "a rate limit" ifb; then
    does port set vm --rate-mbit 100
    check "a rate limit replaces the qdisc" "$(link vm .qdisc)" tbf
    does port set vm --unset rate_mbit
    check "which returns afterwards" "$(link vm .qdisc)" pfifo_fast
fi
kard_stop
kard_start
wait_until kard_settled
check_has "a restart finds nothing to do" "$standing" '"standing":[]'
does port set vm --unset qdisc
check "without the field the TAP has the host's default" "$(link vm .qdisc)" "$usual"

# --- QEMU ----------------------------------------------------------------------------------------

check_has "a multi-queue TAP has two queue pairs" "$(arguments)" "queues=2 "
does port set vm --queues 4
check_has "libvirt gets the number" "$(karctl port show vm --for libvirt)" "<driver queues='4'/>"
if section vhost-net vhost_net; then
    qemu_start
    until_is "QEMU opens vhost-net for each queue pair" 4 vhost_devices
    check "there is no note" "$(live .vhost_net)$(<"$LAB_DIR/note")" on
else
    qemu_start
    check_has "without vhost-net, the arguments come with a note" "$(arguments >/dev/null && cat "$LAB_DIR/note")" /dev/vhost-net
fi
until_is "QEMU opens four queues" 4 open_queues
does port set vm --queue-length 2000 --qdisc noqueue
check "the TAP is tuned under its guest" "$(link vm '"\(.txqlen) \(.qdisc)"') $(open_queues)" "2000 noqueue 4"
qemu_stop
check "it was never recreated" "$(link vm .ifindex)" "$index"

if section "another user's vhost-net" vhost_net; then
    mknod -m 660 "$LAB_DIR/vhost-net" c 10 238
    mount --bind "$LAB_DIR/vhost-net" /dev/vhost-net # only in this test's namespace
    does port set vm --user nobody
    check "QEMU could not start with it" "$(live .vhost_net) $(arguments | grep -c vhost=on)" "denied 0"
    chgrp "$(id -g nobody)" /dev/vhost-net
    check "unless its user is in the device's group" "$(live .vhost_net) $(arguments | grep -c vhost=on)" "on 1"
fi
lab_end
