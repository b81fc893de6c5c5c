#!/usr/bin/env bash
# A rate limit in kar and one in the hypervisor: the latter's commands succeed, its qdiscs stay, and the
# port keeps its guard.
#
# test: netns 15s 15%
# needs: ifb
. "$(dirname "$0")/lib.sh"

section "rate limits" ifb || lab_end_skipped
qdiscs() { tc -j qdisc show dev "$1" | gojq -r '[.[].kind] | sort | join(" ")'; }
state() { karctl port show "$1" -o json | gojq -r '.status[].state'; }

# As Proxmox VE does it whenever it attaches an interface or edits its limit, on a busy host.
hypervisor_limit() { # interface, `yes` for a limit
    quietly tc qdisc delete dev "$1" ingress
    quietly tc qdisc delete dev "$1" root
    [ "$2" = yes ] || return 0
    sleep 0.5
    tc qdisc add dev "$1" root handle 1: htb default 1 && tc qdisc add dev "$1" handle ffff: ingress
}
plug() { # interface, `yes` for a limit
    ip link add "$1" up master lan type veth peer name "guest${1#veth}" && ip link set "guest${1#veth}" up &&
        sleep 0.3 && hypervisor_limit "$@"
}

kard_start
karctl init >/dev/null && karctl switch create lan --yes >/dev/null || exit 1
for id in 100 101; do
    karctl port create veth${id}i0 --switch lan --type existing --guest-mac bc:24:11:00:0${id:0:1}:${id:1} --guard \
        --rate-mbit 100 --yes --no-wait >/dev/null || exit 1
done

plug veth100i0 no
until_is "kar limits a guest that has no other limit" "clsact tbf" qdiscs veth100i0
until_is "its port is active" active state veth100i0

plug veth101i0 yes
check "a guest with both limits starts" $? 0
until_is "its port is degraded" degraded state veth101i0
check_has "status has the cause" "$(karctl status)" "another program has its own qdisc on veth101i0"
hypervisor_limit veth101i0 yes
check "the hypervisor can edit its limit" $? 0
sleep 3
check "which stays" "$(qdiscs veth101i0)" "htb ingress"
check_has "and so does the guard" "$(nft list set bridge kar guard_ports)" veth101i0
kard_stop && kard_start
until_is "also after a restart" degraded state veth101i0
check "which changes no qdisc" "$(qdiscs veth100i0), $(qdiscs veth101i0)" "clsact tbf, htb ingress"

hypervisor_limit veth101i0 no
until_is "kar's limit takes the place of a removed one" "clsact tbf" qdiscs veth101i0
until_is "and the port recovers" active state veth101i0

karctl port create vm --switch lan --rate-mbit 50 --yes >/dev/null || exit 1
hypervisor_limit vm yes
check "libvirt can limit a TAP that kar limits" $? 0
for field in "--rate-mbit 100" "--unset rate_mbit --qdisc noqueue"; do
    # shellcheck disable=SC2086
    quietly karctl port set vm $field --yes
    until_is "$field on a TAP that libvirt limits" degraded state vm
    check "leaves that limit" "$(qdiscs vm)" "htb ingress"
done
lab_end
