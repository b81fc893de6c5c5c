# tenant_lib.sh: the rig of the tests of tenant networks. Source it in place of lib.sh.
#
#      far  203.0.113.254, 2001:db8::254       the outside, and the nodes' default gateway
#       |
#      eth2 203.0.113.N, 2001:db8::N   ─┐
#      eth1 198.51.100.N                ├─ nN  the underlay: overlays take `underlay: eth1`
#      eth0 192.0.2.N                  ─┘      management
#
#     tenant_cluster 3
#     tenant_apply <<<'{kind: router, name: red, nodes: all} …'     # one change is cheaper than many
#     tenant_guest 1 a 10.1.0.11/24      # a namespace behind the veth port a of n1
#     tenant_guest 2 b dhcp              # the same by DHCP and SLAAC
#     serve b 80; check "…" "$(ask a 10.1.0.12 80)" "b 10.1.0.11"
#
# Starting a process is what costs time in the VM, so the helpers batch their commands.
# shellcheck shell=bash
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
. "$lab_source/tests/netns/nodes.sh"
. "$lab_source/tests/netns/guests.sh"

# --- nodes ---

# Namespaces, wires and `far`, without any kard. Reverse path filtering is loose, as systemd sets it.
tenant_wires() { # nodes
    local i wire
    nodes_n=$1
    {
        for wire in eth0 eth1 eth2; do echo "link add $wire up type bridge mcast_snooping 0"; done
        echo "netns add far"
        echo "link add eth2-far up master eth2 type veth peer name eth0 netns far"
        for ((i = 1; i <= nodes_n; i++)); do
            echo "netns add n$i"
            for wire in eth0 eth1 eth2; do
                echo "link add $wire-$i up master $wire type veth peer name $wire netns n$i"
            done
        done
    } | ip -batch - || exit 1
    ip -n far -batch - <<<"link set lo up
        link set eth0 up
        address add 203.0.113.254/24 dev eth0
        address add 2001:db8::254/64 dev eth0 nodad" || exit 1
    for ((i = 1; i <= nodes_n; i++)); do
        mkdir -p "$LAB_DIR/n$i/etc/kard"
        printf 'node: n%d\nlisten: [192.0.2.%d]\n' $i $i >"$LAB_DIR/n$i/etc/kard/kard.yaml"
        echo "nameserver 203.0.113.254" >"$LAB_DIR/n$i/etc/resolv.conf"
        on n$i sh -c 'cd /proc/sys/net; echo 2 >ipv4/conf/default/rp_filter; echo 0 >ipv4/ip_forward
            exec ip -batch -' <<<"link set lo up
            link set eth0 up
            link set eth1 up
            link set eth2 up
            address add 192.0.2.$i/24 dev eth0
            address add 203.0.113.$i/24 dev eth2
            address add 2001:db8::$i/64 dev eth2 nodad
            route add default via 203.0.113.254
            route add ::/0 via 2001:db8::254" || exit 1
    done
}

# Starts a node's kard-guest, whose pid is then in $guest_service_pid.
tenant_guest_service() { guest_service_start "$LAB_DIR/n$1" nsenter --net="/run/netns/n$1" --; } # node

# Starts the kards of tenant_wires, joins them, and gives them their addresses on the underlay.
tenant_join() {
    local i documents=""
    for ((i = 1; i <= nodes_n; i++)); do tenant_guest_service $i; done
    nodes_join
    for ((i = 1; i <= nodes_n; i++)); do
        documents+="{kind: nic, name: eth1, nodes: [n$i], spec: {address: [198.51.100.$i/24]}}"$'\n'
    done
    tenant_apply <<<"$documents"
}

tenant_cluster() { # nodes
    tenant_wires "$1"
    tenant_join
}

# Applies one document for each line of the standard input, on n1. A refusal ends the test; objects that
# are not active yet do not, because the checks that follow wait.
tenant_apply() {
    local line
    while read -r line; do
        [ -z "$line" ] || printf -- '---\n%s\n' "$line"
    done >"$LAB_DIR/apply.yaml"
    node 1 apply --yes --timeout 3m -f "$LAB_DIR/apply.yaml" >"$LAB_DIR/out" 2>&1 && return
    node 1 diff -f "$LAB_DIR/apply.yaml" >/dev/null 2>&1 && return
    echo "FAILED  karctl apply"
    cat "$LAB_DIR/out"
    exit 1
}

# Deletes all ports, overlays, routers, firewalls and switches.
tenant_delete_all() {
    local kind id
    for kind in port overlay router firewall switch; do
        for id in $(node 1 $kind list -o json | gojq -r '.[].id'); do must 1 $kind delete "$id" --force --no-wait; done
    done
}

# Without those for edits of nodes: an agent updates its own node object at any time.
full_renders() { # a pattern of stages, nodes…
    local i
    for i in "${@:2}"; do node "$i" metrics | grep "^kar_renders_total{stage=\"$1\",path=\"full\"" | grep -v 'reason="nodes"'; done
}

# A node's links, addresses, routes, rules, sysctls, qdiscs and nftables. The kernel adds the rule with
# preference 1000 for its first VRF, and never again, so kar must leave it.
tenant_snapshot() { # node
    on "n$1" sh -c 'ip -d -o link; ip -brief address; ip route show table all; ip -4 rule; ip -6 rule; tc qdisc
        nft -s list ruleset; cd /proc/sys/net; grep -rs . ipv4/conf ipv6/conf' |
        sed -e '/^1000:.*l3mdev/d' -e 's/ expires [0-9]*sec//'
}

tenant_changes() { # node, earlier snapshot; for soon
    diff <(echo "$2") <(tenant_snapshot "$1") || sleep 2
}

# --- guests ---

# Moves the peer of a veth port into a new namespace of the port's name, as eth0. A static IPv4 address
# gets its subnet's first address as gateway, an IPv6 address fe80::1.
tenant_guest() { # node, port[:namespace], addresses… or dhcp
    local port=${2%:*} name=${2#*:} address commands=$'link set lo up\n'"link set ${2%:*}-gst name eth0"
    local routes=$'\nlink set eth0 up' # after the addresses, or SLAAC races to add the same one
    ip netns add "$name" || exit 1
    wait_until ip -n "n$1" link set "$port-gst" netns "$name" 2>"$LAB_DIR/out" || { tail -n 1 "$LAB_DIR/out" && exit 1; }
    for address in "${@:3}"; do
        case $address in
        dhcp) ;;
        *:*) commands+=$'\n'"address replace $address dev eth0" routes+=$'\n'"route replace ::/0 via fe80::1 dev eth0" ;;
        *) commands+=$'\n'"address replace $address dev eth0" routes+=$'\n'"route replace default via ${address%.*}.1" ;;
        esac
    done
    on "$name" sh -c "echo 0 >/proc/sys/net/ipv6/conf/$port-gst/accept_dad; exec ip -batch -" <<<"$commands$routes" || exit 1
    [ "${3:-}" != dhcp ] || tenant_lease "$name" >/dev/null || { echo "FAILED  $name gets no lease" && exit 1; }
}

# Gets a lease and configures it. Prints "ADDRESS/LENGTH GATEWAY NAME-SERVERS".
tenant_lease() { # namespace
    local script=$LAB_DIR/udhcpc.sh
    if [ ! -x "$script" ]; then
        cat >"$script" <<'END'
#!/bin/sh
[ "$1" = bound ] || exit 0
ip -batch - <<BATCH
link set $interface mtu ${mtu:-1500}
address replace $ip/$mask dev $interface
${router:+route replace default via $router}
BATCH
echo "$ip/$mask $router $dns"
END
        chmod +x "$script"
    fi
    on "$1" busybox udhcpc -i eth0 -f -q -n -t $((patience / 2)) -T 2 -O mtu -s "$script" 2>/dev/null
}

# The addresses of a name, as a server gives them.
resolve() { # namespace, server, name, a or aaaa
    local key value answer=""
    on "$1" busybox nslookup "-type=${4:-a}" "$3" "$2" 2>/dev/null | while read -r key value; do
        [ "$key" != Name: ] || answer=1
        [ "$key$answer" != Address:1 ] || echo "$value"
    done
}

# --- packets ---

# A TCP server for both families. It answers with its name and the client's address, and then echoes.
serve() { # namespace, port
    nsenter --net="/run/netns/$1" socat "TCP6-LISTEN:$2,fork,reuseaddr,ipv6only=0" \
        "SYSTEM:echo $1 \$SOCAT_PEERADDR; exec cat" 2>/dev/null &
}

# One attempt. Prints "SERVER CLIENT-ADDRESS" of `serve`, with IPv6 addresses as eight full groups.
ask_once() { # namespace, address, port, seconds (3)
    local host=$2 name client
    [[ $host != *:* ]] || host=[$host]
    read -r name client < <(on "$1" socat -t 30 - "TCP:$host:$3,connect-timeout=${4:-3}" </dev/null 2>/dev/null) || return
    client=${client//[][]/}
    [[ $client != 0000:0000:0000:0000:0000:ffff:* ]] ||
        client=$((16#${client:30:2})).$((16#${client:32:2})).$((16#${client:35:2})).$((16#${client:37:2}))
    echo "$name $client"
}

# The same until there is an answer.
ask() { # namespace, address, port
    wait_until ask_once "$@"
}

# Packets of other IP protocols; raw_packets.py describes its input.
raw_packets() { /usr/bin/python3 -BS "$lab_source/tests/netns/raw_packets.py" 2>&1; }

# "yes" as soon as a ping is answered, also if the route or the address is yet to come.
pings() { # namespace, address, further options of ping
    wait_until quietly on "$1" ping -n -c 1 -i 0.3 -w 5 "${@:3}" "$2" && echo yes || echo no
}

# Each later fragment begins like a redirect or a router advertisement.
pings_in_fragments() { pings "$1" "$2" -s 4000 -p "$([[ $2 == *:* ]] && echo 86 || echo 05)"; } # namespace, address

# Each later fragment begins like a reply of a DHCP server.
fragments_like_dhcp() { # namespace, broadcast address
    printf '\0\x43\0\x44%.0s' {1..1000} | on "$1" socat -u - "UDP4-DATAGRAM:$2:7000,broadcast"
}

# Prints those targets that answer within a few seconds; all are tried at once. A check that nothing is
# printed needs another one that shows the same way open.
answering() { # namespace, ADDRESS or ADDRESS,PORT…
    local target pids=()
    for target in "${@:2}"; do
        if [[ $target == *,* ]]; then
            ask_once "$1" "${target%,*}" "${target#*,}" >/dev/null && echo "$target" &
        else
            on "$1" ping -n -c 1 -i 0.5 -w 3 "$target" >/dev/null 2>&1 && echo "$target" &
        fi
        pids+=($!)
    done
    wait "${pids[@]}"
    return 0
}
