#!/usr/bin/env bash
# The power is cut while a change that has cut the host off is being checked. After the boot, kard
# builds the previous configuration from its disk.
. "$(dirname "$0")/lib.sh"

guest() { vm "$lab_source/tests/vm/rollback_power_guest.sh" "$1"; }

mkdir "$vm_work/disk"
vm_up --cpus 1 --disk "$vm_work/disk"
check "the change cuts the host off" "$(guest cut)" "reached, cut off, applying"
vm_tool kill
vm_up --cpus 1 --disk "$vm_work/disk"
check "the boot rolls it back" "$(guest boot)" "reached, rolled-back"
vm_tool kill
vm_up --cpus 1 --disk "$vm_work/disk"
check "the next boot does not apply it either" "$(guest boot)" "reached, rolled-back"
vm_end
