# kernel.sh: the sections of a test that need a feature of the kernel. Sourced by lib.sh.
# shellcheck shell=bash

link_can_be_added() { # arguments of `ip link add`; the link may have kt-p as its parent
    local code=0
    ip link add kt-p type veth peer name kt-q || exit 1
    ip link add name kt-x "$@" && ip link delete kt-x || code=1
    ip link delete kt-p
    return $code
}

kernel_probe() { # a need of tests/needs
    case $1 in
    vlan) link_can_be_added link kt-p type vlan id 1 ;;
    macvlan | ipvlan) link_can_be_added link kt-p type "$1" ;;
    vlan_filtering) link_can_be_added type bridge vlan_filtering 1 ;;
    vrf) link_can_be_added type vrf table 1 ;;
    geneve) link_can_be_added type geneve id 1 remote 192.0.2.1 ;;
    gretap) [ -n "${KAR_MAY_LOAD_GRE:-}" ] || [ -e /sys/module/ip_gre ] ;; # it adds links to every namespace
    kprobes) [ -n "${KAR_MAY_TRACE:-}" ] ;;
    subtrees) ip link set lo up && ip -6 route add unreachable fd09::/64 from fd08::/64 ;;
    fq) tc qdisc replace dev lo root fq && tc qdisc replace dev lo root fq_codel ;;
    vhost_net) { [ -c /dev/vhost-net ] || modprobe vhost_net; } && [ -O /dev/vhost-net ] ;;
    br_netfilter) [ -d /proc/sys/net/bridge ] ;;
    bridge_conntrack)
        nft -c 'table bridge t { chain c { type filter hook prerouting priority 0; meta ibrname "x" ct state new; }; }'
        ;;
    *) link_can_be_added type "$1" ;;
    esac
}

# Probes in a namespace of its own, so that no kard sees it. Tests call `section`, which also reports.
declare -A kernel_probed=()
kernel_has() { # needs
    local need
    for need; do
        if [ -z "${kernel_probed[$need]:-}" ]; then
            unshare --net bash -c "$(declare -f link_can_be_added kernel_probe); kernel_probe $need" 2>/dev/null
            kernel_probed[$need]=$?
        fi
        [ "${kernel_probed[$need]}" = 0 ] || return 1
    done
}

# if section "a bond's members" bond; then … fi
section() { section_if "$1" "${*:2}" kernel_has "${@:2}"; } # what, needs
