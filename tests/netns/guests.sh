# guests.sh: guests in namespaces, and counters of what reaches them. Sourced after nodes.sh.
#
#     guest_make 1 web red 10.1.0.1/24   # port web on switch red of n1, with a guest of that name
#     on web ping …                      # a command in a guest, a node or any other namespace
#     counter_start web 'arp saddr ip 10.1.0.99'; …; counted web
# shellcheck shell=bash

on() { nsenter --net="/run/netns/$1" -- "${@:2}"; }

# karctl of a node; a failure ends the test.
must() {
    node "$@" --yes >"$LAB_DIR/out" 2>&1 && return
    echo "FAILED  karctl ${*:2} on n$1"
    cat "$LAB_DIR/out"
    exit 1
}

guest_make() { # node, name, switch or --vale=NAME, addresses…
    local address on=--switch=$3
    [[ $3 != --* ]] || on=$3
    must "$1" port create "$2" "$on" --type veth
    ip netns add "$2"
    on "$2" sh -c 'echo 0 >/proc/sys/net/ipv6/conf/default/accept_dad'
    ip -n "n$1" link set "$2-gst" netns "$2" &&
        ip -n "$2" -batch - <<<"link set lo up"$'\n'"link set $2-gst name eth0 up" || exit 1
    for address in "${@:4}"; do ip -n "$2" address add "$address" dev eth0 || exit 1; done
}

# A machine outside the cluster, on a wire of nodes_wire.
machine_make() { # name, wire, address
    ip netns add "$1"
    ip link add "$2-$1" up master "$2" type veth peer name eth0 netns "$1" &&
        ip -n "$1" link set eth0 up && ip -n "$1" address add "$3" dev eth0 || exit 1
}

# "yes" as soon as one ping is answered.
reaches() { # namespace, address
    on "$1" ping -c 1 -i 0.2 -w 20 "$2" >/dev/null 2>&1 && echo yes && return
    on "$1" ping -c 1 -w 10 "$2" >/dev/null 2>&1 && echo yes || echo no # after a failed ARP request
}

# Counts the frames that arrive on an interface, before any firewall.
counter_start() { # namespace, match, interface (eth0)
    on "$1" nft -f - <<END || exit 1
add table netdev count
delete table netdev count
table netdev count { chain c { type filter hook ingress device ${3:-eth0} priority 0; $2 counter; }; }
END
}

# "some" or "none"; nothing if there is no counter.
counted() { # namespace
    case $(on "$1" nft list table netdev count) in
    *"packets 0 "*) echo none ;;
    *packets*) echo some ;;
    esac
}

# Sends ARP requests into a VNI from a VXLAN device of its own. Prints whether the victim got any.
intrude() { # namespace, victim, arguments of the device
    counter_start "$2" 'arp saddr ip 10.99.0.9'
    ip -n "$1" -batch - <<END || return
link add probe up type vxlan ${*:3} dstport 4789
address add 10.99.0.9/24 dev probe
END
    on "$1" ping -c 1 -W 0.5 10.99.0.1 >/dev/null
    ip -n "$1" link delete probe
    counted "$2"
}

# For a new WireGuard peer. Handshakes that cross are both discarded and repeated 5 s later, and those of
# nodes on one kernel can cross several times.
reaches_patiently() { # namespace, address
    wait_until prints yes reaches "$@" && echo yes || echo no
}
