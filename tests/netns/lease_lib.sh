# lease_lib.sh: guests that a hypervisor attaches without a port object. Source it in place of lib.sh.
#
#     plug 1 web guests         # a namespace with an eth0 in the bridge guests of n1
#     lease web                 # by udhcpc, with its name as host name; prints "ADDRESS GATEWAY DNS"
#     crowd 1 guests a 70       # 70 interfaces a1 … a70, all in the namespace a
# shellcheck shell=bash
. "$(dirname "${BASH_SOURCE[0]}")/tenant_lib.sh"

# Like libvirt, gives the port a high MAC address: a bridge without its own takes the lowest.
plug() { # node, name, bridge
    local mac
    printf -v mac 'fe:ff:ff:%02x:%02x:%02x' $((RANDOM % 256)) $((RANDOM % 256)) $((RANDOM % 256))
    ip netns add "$2" && on "$2" sh -c 'echo 0 >/proc/sys/net/ipv6/conf/default/accept_dad' &&
        ip -n "n$1" link add "v-$2" up address "$mac" master "$3" type veth peer name eth0 netns "$2" &&
        ip -n "$2" -batch - <<<$'link set lo up\nlink set eth0 up' || exit 1
}

migrate() { # name, old node, new node, bridge
    ip -n "n$2" link set "v-$1" netns "n$3" && ip -n "n$3" link set "v-$1" up master "$4" || exit 1
}

cat >"$LAB_DIR/lease.sh" <<'END'
#!/bin/sh
case $1 in bound | renew) ;; *) exit 0 ;; esac
[ "$1" = renew ] || ip -4 address flush dev "$interface"
ip address replace "$ip/$mask" dev "$interface"
[ -z "$router" ] || ip route replace default via "$router"
echo "$ip ${router:--} ${dns:--}${mtu:+ mtu $mtu}"
END
chmod +x "$LAB_DIR/lease.sh"

lease() { # name, options of udhcpc
    on "$1" busybox udhcpc -fnq -t "${lease_tries:-20}" -T 1 -O mtu -x "hostname:${host_name:-$1}" \
        -s "$LAB_DIR/lease.sh" "${@:2}" 2>/dev/null
}
address_of() { ip -n "$1" -4 -j address show dev eth0 | gojq -r '.[0].addr_info[0].local'; }
mac_of() { ip -n "$1" -j link show dev eth0 | gojq -r '.[0].address'; }

crowd() { # node, bridge, name, count
    local i
    ip netns add "$3" && on "$3" sh -c 'echo 1 >/proc/sys/net/ipv6/conf/default/disable_ipv6' || exit 1
    for ((i = 1; i <= $4; i++)); do echo "link add v-$3$i up master $2 type veth peer name $3$i netns $3"; done |
        ip -n "n$1" -batch - || exit 1
    for ((i = 1; i <= $4; i++)); do echo "link set $3$i up"; done | ip -n "$3" -batch - || exit 1
}

dhcp_guests() { on "$1" "$lab_source/tests/netns/dhcp_guests.py" "${@:2}"; } # namespace, its arguments

# Prints "MAC ADDRESS" for each guest that gets a lease.
crowd_boot() { # name, first, last
    # shellcheck disable=SC2046
    dhcp_guests "$1" boot $(seq -f "$1%.0f" "$2" "$3") | cut -d ' ' -f 1,2
}

leases() { node "$1" lease list -o json | gojq -r ".[] | $2"; } # node, program for each lease
lease_count() { node "$1" lease list -o json | gojq "map(select(${2:-true})) | length"; }
switch_says() { until_none "$1" lacks "$2" node "${4:-1}" switch show "$3"; } # what, text, switch, node
switch_state() { node "$1" switch show "$2" -o json | gojq -r --arg n "n$1" '.status[$n].state'; }
