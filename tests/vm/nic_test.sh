#!/usr/bin/env bash
# The tuning of a virtio NIC. With --long also that of netdevsim, the kernel's simulated NIC, which
# has SR-IOV and every setting of rings and coalescing.
#
# test: kernel 40s 100%
# test.netdevsim: system 300s 200% --long
. "$(dirname "$0")/lib.sh"

module=""
[ "${1:-}" != --long ] || module=$("$lab_source/tests/vm/netdevsim.sh") || exit 1
vm_up --nics 1 --nic-options rss=on
vm env LAB_INSIDE=1 "KARD=$KARD" "KARCTL=$KARCTL" "NETDEVSIM=$module" \
    unshare --mount --pid --fork --mount-proc "$lab_source/tests/vm/nic_guest.sh"
check "karctl tunes the devices" $? 0
vm_end
