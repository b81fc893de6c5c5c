# sites.sh: nodes at two sites, each behind a NAT router. Both sites use the same private subnet, and n1
# and n2 the same address. Sourced after nodes.sh and guests.sh.
#
#      n1 192.168.1.10 ─┬─ west 203.0.113.1 ── wan ── 203.0.113.2 east ── 192.168.1.10 n2
#      n3 192.168.1.11 ─┘
#
# The routers forward the cluster's port of nN from the outside port 1800N, and give outgoing flows random
# ports. They have no hairpin NAT.
# shellcheck shell=bash disable=SC2034 # nodes.sh reads nodes_n

site_of=("" west east west)
inside_of=("" 192.168.1.10 192.168.1.10 192.168.1.11)
declare -A outside_of=([west]=203.0.113.1 [east]=203.0.113.2)

forward() { # node, outside port, inside port
    on "${site_of[$1]}" nft add rule ip nat forwards iifname wan meta l4proto '{ tcp, udp }' th dport "$2" \
        dnat to "${inside_of[$1]}:$3" || exit 1
}

site_make() { # name
    machine_make "$1" wan "${outside_of[$1]}/24"
    ip -n "$1" -batch - <<END || exit 1
link set eth0 down
link set eth0 name wan up
link add lan up type bridge
address add 192.168.1.1/24 dev lan
END
    on "$1" sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
    on "$1" nft 'table ip nat {
        chain forwards { type nat hook prerouting priority -100; }
        chain out { type nat hook postrouting priority 100; oifname wan masquerade random; }
        chain in { type filter hook input priority 0; meta l4proto { tcp, udp } drop; }
    }' || exit 1
}

sites_make() {
    local i site
    ip link add wan up type bridge || exit 1
    site_make west
    site_make east
    nodes_n=3
    for i in 1 2 3; do
        site=${site_of[i]}
        mkdir -p "$LAB_DIR/n$i/etc/kard"
        printf 'node: n%d\naddresses: ["%s:1800%d", %s]\n' $i "${outside_of[$site]}" $i "${inside_of[i]}" \
            >"$LAB_DIR/n$i/etc/kard/kard.yaml"
        ip netns add n$i
        ip -n "$site" link add n$i up master lan type veth peer name eth0 netns n$i || exit 1
        ip -n n$i -batch - <<END || exit 1
link set lo up
link set eth0 up
address add ${inside_of[i]}/24 dev eth0
route add default via 192.168.1.1
END
        forward $i 1800$i 8747
    done
}
