# exit_lib.sh: what the tests of exits add to tenant_lib.sh. Source it in place of that.
#
# Each node gets eth3, a second NIC without an address on the outside wire, as the uplink of the exit
# switch `public`.
# shellcheck shell=bash
. "$(dirname "${BASH_SOURCE[0]}")/tenant_lib.sh"

section exits vrf || lab_end_skipped

exit_cluster() { # nodes
    local i
    tenant_wires "$1"
    for ((i = 1; i <= nodes_n; i++)); do
        echo "link add eth3-$i up master eth2 type veth peer name eth3 netns n$i"
    done | ip -batch - || exit 1
    ip -n far -batch - <<<"address add 198.18.0.9/32 dev lo"$'\n'"address add 2001:db8:9::9/128 dev lo" || exit 1
    for ((i = 1; i <= nodes_n; i++)); do ip -n n$i link set eth3 up || exit 1; done
    tenant_join
}

br_netfilter() { # 0 or 1, [node numbers, default all]
    local i
    for i in ${2:-$(seq "$nodes_n")}; do
        on "n$i" sh -c "cd /proc/sys/net/bridge; echo $1 >bridge-nf-call-iptables; echo $1 >bridge-nf-call-ip6tables" || exit 1
    done
}

# Pulls or plugs all cables of a node.
cables() { # node, down or up
    local wire
    for wire in eth0 eth1 eth2 eth3; do echo "link set $wire-$1 $2"; done | ip -batch -
}

exit_node() { # node that is asked, router
    [[ $(node "$1" router show "$2" -o json 2>&1) =~ \"exit_node\":\ *\"([^\"]*)\" ]] && echo "${BASH_REMATCH[1]}"
    return 0
}

# The nodes whose kernel has the address.
holders() { # address
    local i list=()
    for ((i = 1; i <= nodes_n; i++)); do
        [[ $(ip -n n$i -brief address) != *" $1/"* ]] || list+=("n$i")
    done
    echo "${list[*]}"
}

# An IPv6 address as `ask` prints it.
full6() { # first group, second group, third group, last group
    printf '%04x:%04x:%04x:0000:0000:0000:0000:%04x' "0x$1" "0x$2" "0x$3" "0x$4"
}

# One flow that never pauses. flow_resumes prints the time of its first reply after TIME.
flow_start() { # namespace, address
    nsenter --net="/run/netns/$1" ping -n -D -i 0.2 "$2" >"$LAB_DIR/flow-$1" 2>&1 &
}
flow_resumes() { # namespace, time in microseconds
    local line until=$((SECONDS + patience))
    while [ $SECONDS -lt $until ]; do
        while read -r line; do
            [[ $line =~ ^\[([0-9]+)\.([0-9]{6})\].*bytes\ from ]] || continue
            [ "${BASH_REMATCH[1]}${BASH_REMATCH[2]}" -le "$2" ] || { echo "${BASH_REMATCH[1]}${BASH_REMATCH[2]}" && return; }
        done <"$LAB_DIR/flow-$1"
        sleep 0.5
    done
}
