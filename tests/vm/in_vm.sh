#!/usr/bin/env bash
# in_vm.sh [NAME=VALUE…] COMMAND…: runs a test of tests/netns on Debian's kernel.
#
# Under scripts/test, KAR_VM_POOL names a folder of VMs that stay up for the whole suite, each with one
# test at a time. Without it the test gets a VM of its own.
. "$(dirname "$0")/lib.sh"

needs_netfilter() { [[ " ${KAR_NEEDS:-} " = *" br_netfilter "* ]]; }

# br_netfilter changes every bridge, so no other test may follow in that VM.
pooled=""
if [ -n "${KAR_VM_POOL:-}" ] && ! needs_netfilter; then
    export KAR_VM_RUN=$KAR_VM_POOL
    for ((pooled = 1; ; pooled++)); do
        exec 9>"$KAR_VM_POOL/$pooled.lock" || exit 1
        ! flock -n 9 || break
    done
    vm_id=pool-$pooled
fi
# A test that ctest has killed leaves its mark, and perhaps its processes.
busy=${KAR_VM_POOL:-$vm_work}/$vm_id.busy
if [ -e "$busy" ] || ! quietly vm true; then
    vm_tool kill
    # Beside another VM, two emulated processors spend half their time spinning for each other.
    vm_up --mem 2G --cpus 1 9>&-
    # Otherwise ip_gre adds interfaces to the namespaces of all later tests.
    vm sh -c 'echo 2 >/proc/sys/net/core/fb_tunnels_only_for_init_net' || exit 1
fi
! needs_netfilter || vm modprobe br_netfilter || exit 1

# lab/vm passes on the variables whose names begin with KAR.
export KAR_MAY_LOAD_GRE=1 KAR_MAY_TRACE=1 KAR_LABS=2 KAR_CACHE=${KAR_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/kar}
[ -n "$pooled" ] || export KAR_MAY_UNLOAD=1 # kernel modules
: >"$busy"
vm env "LAB_VERBOSE=${LAB_VERBOSE:-}" "$@" || exit
rm "$busy"
[ -z "$pooled" ] || trap 'rm -rf "$vm_work"' EXIT
