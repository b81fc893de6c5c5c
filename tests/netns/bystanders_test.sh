#!/usr/bin/env bash
# kar on a random host that other programs manage too: no traffic but kar's own may change
# (tests/bystanders/run.py).
#
#     bystanders_test.sh [OPTION…] [SEED[:STEPS]…]     even seeds are Proxmox VE, odd ones libvirt
#
#     --fresh=COUNT[+SKIP]   so many seeds, from KAR_SEED + SKIP or a random one
#     --keep-going           lists all violations, instead of ending with the first step that has one
#     --without-kar          only reloads and reboots, to show that the host itself is stable
#
# test: netns 90s 60%
# test.fresh: fresh 900s 60% --fresh=20
# test.vm: kernel 600s 100% 2 3
# test.vm_fresh: freshvm 1200s 100% --fresh=4
# needs: br_netfilter vrf bridge_conntrack
# packages: ifupdown2 bridge-utils ipset libvirt-daemon-system ufw systemd-resolved libsystemd-shared wireguard-go
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/hosts.sh"

if [ -n "${SCENARIO:-}" ]; then
    profiles=(proxmox libvirt) features=""
    for need in vrf bridge_conntrack; do ! kernel_has $need || features+=" $need"; done
    hosts_make "${profiles[${SCENARIO%:*} % 2]}" bare
    PYTHONPATH=$here/../tenants /usr/bin/python3 -BSu "$here/../bystanders/run.py" "$LAB_DIR" "$features" "$SCENARIO" "$@"
    exit
fi

section "hosts with other programs" br_netfilter || lab_end_skipped
section "routers on such hosts" vrf bridge_conntrack
seeds=() options=()
for word; do
    if [[ $word =~ ^--fresh=([0-9]+)(\+[0-9]+)?$ ]]; then
        first=$((${KAR_SEED:-$((RANDOM * 100))} + ${BASH_REMATCH[2]:-0}))
        for ((i = 0; i < BASH_REMATCH[1]; i++)); do seeds+=($((first + i))); done
    elif [[ $word == --* ]]; then
        options+=("$word")
    else
        seeds+=("$word")
    fi
done
[ ${#seeds[@]} != 0 ] || seeds=(2 3)
for seed in "${seeds[@]}"; do
    LAB_INSIDE="" SCENARIO=$seed bash "$0" "${options[@]}"
    check "seed $seed" $? 0
done
lab_end
