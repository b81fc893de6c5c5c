#!/usr/bin/env bash
# Tenants are isolated from the hosts, the underlay and each other: at first, after a restart of kard and
# after a flushed ruleset; with --long also after a reboot and with br_netfilter.
# tests/netns/tenant_isolation.sh has the probes.
#
# test: vm,vmasan 60s 100%
# test.reboot: kernel 300s 100% --long
. "$(dirname "$0")/lib.sh"

isolated() { # when
    vm sh -c 'echo 100000 >/proc/sys/net/core/netdev_max_backlog' # a probe that is lost proves nothing
    vm env KARD="$KARD" KARCTL="$KARCTL" \
        "$lab_source/tests/netns/tenant_isolation.sh" /disk/lab 2>&1 | sed 's/^/  /'
    check "tenants are isolated $1" "${PIPESTATUS[0]}" 0
}
boot_id() { vm cat /proc/sys/kernel/random/boot_id; }

vm_up --cpus 1 --disk "$vm_work/disk"
isolated "on the first boot"
[ "${1:-}" = --long ] || vm_end
before=$(boot_id)
vm_tool reboot >/dev/null || exit 1
check "the machine has rebooted, and kept its nodes" \
    "$([ "$(boot_id)" != "$before" ] && vm test -d /disk/lab/n1 && echo yes)" yes
isolated "after the reboot"
vm_end
