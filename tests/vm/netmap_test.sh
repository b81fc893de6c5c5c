#!/usr/bin/env bash
# The netmap back end against the real module, which Debian does not ship: KAR_NETMAP_MODULE is the
# path of a netmap.ko for the kernel that `lab/vm fetch` names. With --record the module's answers
# replace the recording that the same suite runs against everywhere else.
#
# test: guests 60s 100%
. "$(dirname "$0")/lib.sh"

if [ -z "${KAR_NETMAP_MODULE:-}" ]; then
    skip "the real netmap module" netmap
    exit 77
fi
recording=$lab_source/tests/unit/netmap/recording.txt

vm_up --mem 2G
# Its mitigation timer would send from a hard interrupt, about which the kernel warns.
vm insmod "$KAR_NETMAP_MODULE" generic_mit=0 || exit 1
vm sh -ec 'for n in 0 1 2 3 4 5 6 7 8; do ip tuntap add tap$n mode tap; ip link set tap$n up; done
    ip link add veth0 up type veth peer name veth1
    ip link set veth1 up
    ip link add link veth1 name veth1.7 up type vlan id 7' || exit 1
vm "$KAR_BUILD/tests/netmap_control_test" --record /run/recording.txt
check "the suite passes against the module" $? 0
vm cat /run/recording.txt >"$vm_work/recording.txt"
[ "${1:-}" != --record ] || cp "$vm_work/recording.txt" "$recording"
check_none "the recording is what the module answers" diff "$recording" "$vm_work/recording.txt"
timeout -s KILL 300 "$lab_source/lab/vm" exec --id "$vm_id" -- env \
    "KARD=$KARD" "KARCTL=$KARCTL" "$lab_source/tests/vm/netmap_guest.sh"
check "karctl drives the module" $? 0
check_none "the kernel has not faulted" found -E 'BUG|Oops|WARNING' <(vm dmesg)
vm_end
