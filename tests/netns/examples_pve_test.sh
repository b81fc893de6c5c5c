#!/usr/bin/env bash
# The Proxmox examples of lab/examples on two nodes: each becomes active, and packets pass.
#
#      n1 ─┬─ eth1, eth2 ── one segment, with the router in the namespace far ── eth1, eth2 ─┬─ n2
#          └─ eth3, eth4 ── two direct cables ───────────────────────────────── eth3, eth4 ─┘
#
# test: netns 5s 20%
# needs: bond dummy vlan
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"

nodes_make 2
nodes_wire eth1
ip netns add far && ip netns add guest || exit 1
ip -batch - <<'END' || exit 1
link add eth2-1 master eth1 up type veth peer name eth2 netns n1
link add eth2-2 master eth1 up type veth peer name eth2 netns n2
link add router master eth1 up type veth peer name eth0 netns far
link add eth3 netns n1 type veth peer name eth3 netns n2
link add eth4 netns n1 type veth peer name eth4 netns n2
END
for n in 1 2; do printf 'link set %s up\n' eth2 eth3 eth4 | ip -n n$n -batch - || exit 1; done
inside() { nsenter --net="/run/netns/$1" "${@:2}"; }
# 10.99.0.1 and fd00:99::1 are behind the router: it does not answer ARP for them.
inside far sysctl -qw net.ipv4.conf.all.arp_ignore=1
ip -n far -batch - <<'END' || exit 1
link set lo up
link set eth0 up
address add 10.99.0.1/32 dev lo
address add fd00:99::1/128 dev lo
address add 198.51.100.254/24 dev eth0
address add 198.51.100.1/24 dev eth0
address add 2001:db8:75::1/64 dev eth0 nodad
address add fe80::1/64 dev eth0 nodad
route add 203.0.113.10/32 dev eth0
route add 203.0.113.20/32 via 203.0.113.10 dev eth0 onlink
route add 2001:db8::2/128 dev eth0
route add 2001:db8::/64 via 2001:db8::2 dev eth0
END
for n in 1 2; do KARD_ROOT=$LAB_DIR/n$n helper_start; done
nodes_join

inactive() { # prints the status, with its reasons, unless all objects are active
    local n
    n=$(node 1 status -o json | gojq '[.nodes[].objects | del(.active)[]] | add // 0')
    [ "$n" = 0 ] || node 1 status
}
apply() { # example
    local out
    out=$(node 1 apply -f "$lab_source/lab/examples/$1.yaml" --yes --force --timeout 2m 2>&1)
    case $? in 2 | 3 | 4) check "$1 is accepted" "$out" ""; lab_end ;; esac
}
active() { until_none "$1: all objects are active" inactive; }
silent() { inside "$1" ping -c 1 -w 10 "${@:2}" >/dev/null 2>&1 || echo "no answer"; }
reaches() { until_none "$1 reaches ${*:2}" silent "$@"; }
remove() { # kind and names, ...
    local what out
    for what in "$@"; do
        # shellcheck disable=SC2086
        out=$(node 1 ${what%% *} delete ${what#* } --yes --force --timeout 2m 2>&1)
        check "delete $what ($out)" $? 0
    done
}

if [ -z "${KAR_HOST_LACKS_ONLY:-}" ]; then
    inside n1 sysctl -qw net.ipv4.conf.all.forwarding=0 net.ipv6.conf.all.forwarding=0
    apply pve-routed-hosting
    ip -n n1 link set vm1-eth0 netns guest
    ip -n guest -batch - <<'END'
link set vm1-eth0 up
address add 203.0.113.20 peer 203.0.113.10 dev vm1-eth0
address add 2001:db8::20/64 dev vm1-eth0 nodad
route add default via 203.0.113.10
route add default via 2001:db8::3
END
    active pve-routed-hosting
    for from in n1 guest; do
        reaches $from 10.99.0.1
        reaches $from fd00:99::1
    done
    reaches far 203.0.113.20
    check "the NIC still accepts router advertisements" "$(inside n1 sysctl -n net.ipv6.conf.eth2.accept_ra)" 2
    inside n1 sysctl -qw net.ipv4.ip_forward=0
    reaches guest 10.99.0.1
    check_has "forwarding that was turned off is drift" "$(node 1 drift)" "turn off IPv4 forwarding"
    remove "route guest1" "port vm1" "switch vmbr0" "nic eth2"
fi

if section pve-sdn-fabric vlan dummy; then
    apply pve-sdn-fabric
    for n in 1 2; do ip -n n$n address add 10.66.0.$n/24 dev vnvx1; done
    reaches n1 10.80.80.2
    reaches n2 10.66.0.1 -M "do" -s 1422
    active pve-sdn-fabric
    remove "overlay vnvx1" "route fabric" "vlan p81" "loopback fab1"
fi

if section pve-campus bond; then
    apply pve-campus
    for n in 1 2; do
        reaches n$n 10.99.0.1
        reaches n$n fd00:99::1
    done
    reaches n1 10.0.0.12 -M "do" -s 1522
    reaches n1 172.30.0.102 -M "do" -s 1472
    active pve-campus # only now: the tunnel has no connectivity while LACP negotiates
    check_has "the name server is set" "$(<"$LAB_DIR/n2/etc/resolv.conf")" "nameserver 198.51.100.53"
fi
nodes_stop
lab_end
