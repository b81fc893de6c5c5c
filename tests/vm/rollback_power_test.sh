#!/usr/bin/env bash
# The power is cut while a change that has cut the host off is being checked. After the boot, kard
# builds the previous configuration from its disk.
#
# With --long the same for each change that tests/netns/rollback.sh lists. Every one has a kard of its
# own, which is frozen during its check; then all lose their power together.
#
# test: system 90s 100%
# test.all: system 700s 100% --long
. "$(dirname "$0")/lib.sh"
. "$lab_source/tests/netns/rollback.sh"

guest() { vm "$lab_source/tests/vm/rollback_power_guest.sh" "$1"; }

# Sets $command.
scenario_command() { # power or boot, name
    local script=rollback_test.sh
    [[ " ${link_cuts[*]} " != *" $2 "* ]] || script=rollback_link_test.sh
    command=(env "KARD=$KARD" "KARCTL=$KARCTL" "SCENARIO=$1:$2" "ROLLBACK_DISK=/disk/$2"
        "$lab_source/tests/netns/$script")
}

every_cut() {
    local name command said
    for name in "${cuts[@]}" "${link_cuts[@]}"; do
        scenario_command power "$name"
        # shellcheck disable=SC2016 # expanded in the VM
        vm sh -c 'setsid "$@" >"/run/$0.log" 2>&1 </dev/null &
            timeout 400 sh -c "until grep -qs ^frozen /run/$0.log; do sleep 1; done"' "$name" "${command[@]}"
        check "$name cuts the host off" "$(vm cat "/run/$name.log")" "frozen, 0 failed"
    done
    vm_tool kill
    vm_up --cpus 1 --disk "$vm_work/disk"
    for name in "${cuts[@]}" "${link_cuts[@]}"; do
        scenario_command boot "$name"
        said=$(vm "${command[@]}" 2>&1)
        check "the boot rolls $name back: $said" $? 0
    done
    vm_end
}

mkdir "$vm_work/disk"
vm_up --cpus 1 --disk "$vm_work/disk"
[ "${1:-}" != --long ] || every_cut
check "the change cuts the host off" "$(guest cut)" "reached, cut off, applying"
vm_tool kill
vm_up --cpus 1 --disk "$vm_work/disk"
check "the boot rolls it back" "$(guest boot)" "reached, rolled-back"
vm_tool kill
vm_up --cpus 1 --disk "$vm_work/disk"
check "the next boot does not apply it either" "$(guest boot)" "reached, rolled-back"
vm_end
