#!/usr/bin/env bash
# Two tenants on three nodes, with a real guest. The nodes run in the VM (tenant_nodes.sh). The guest is a
# second QEMU beside it, because one within it would be too slow; its cable leads to a NIC of the VM.
#
#      guest ── guest0 ── wire ── nic0 ── eth0 of the VM, which is the port vm1 of n1
#
# test: vm,vmasan 65s 100%
. "$(dirname "$0")/../netns/lib.sh"
. "$lab_source/tests/vm/guests.sh"
guest_wait_s=300 # longer than any command that waits
vm_id=tenant-${LAB_DIR##*.}

guests_prepare
echo 1 >/proc/sys/net/ipv6/conf/default/disable_ipv6
ip -batch - <<END || exit 1
link add wire up type bridge mcast_snooping 0
tuntap add nic0 mode tap
tuntap add guest0 mode tap
link set nic0 up master wire
link set guest0 up master wire
END
guest_start vm1 -netdev tap,id=n,ifname=guest0,script=no,downscript=no -device virtio-net-pci,netdev=n,mac=52:54:00:00:00:21,romfile=
guest_answer vm1 >/dev/null

# A line "@guest COMMANDS" of the nodes' script is run in the guest, and answered with one line.
mkfifo "$LAB_DIR/answers"
exec {answers}<>"$LAB_DIR/answers"
last=""
while IFS= read -r line; do
    case $line in
    "@guest "*) guest vm1 "${line#@guest }" | paste -sd ' ' >&$answers ;;
    *) last=$line && echo "  $line" ;;
    esac
done < <("$lab_source/lab/vm" run --id "$vm_id" --mem 2G --cpus 1 --nics 1 --taps nic -- \
    env KARD="$KARD" KARCTL="$KARCTL" LAB_VERBOSE="${LAB_VERBOSE:-}" bash "$lab_source/tests/vm/tenant_nodes.sh" 2>&1 <&$answers)
check_has "the checks on the nodes" "$last" " passed, 0 failed, 0 skipped"
guest_stop vm1
lab_end
