#!/bin/bash
# busy_ovn.sh CLUSTER PORTS STEPS: OVN's side of bench/busy, which runs it in namespaces with a Debian 13.
#
# The databases are not replicated, and the dummy datapath creates no interfaces; both favour OVN. The ports
# that kar has on n4 are unbound. A step ends when all chassis have applied it (--wait=hv).
set -u
. "$(dirname "$0")/busy_measure.sh"
system=OVN cluster=$1 ports=$2
export PATH=/usr/bin:/usr/sbin LC_ALL=C
scratch=$(mktemp -d -p /tmp) || exit 2
export OVN_RUNDIR=$scratch OVS_RUNDIR=$scratch OVS_SYSCONFDIR=$scratch OVN_SYSCONFDIR=$scratch
export OVN_NB_DB=unix:$scratch/nb.sock OVN_SB_DB=unix:$scratch/sb.sock

daemon() { # place, command…
    local file
    file=$(mktemp -u -p "$scratch")
    must "${@:2}" --detach --no-chdir -vconsole:off -vsyslog:off --log-file="$file.log" --pidfile="$file"
    pids[$1]+=" $(<"$file")"
}

database() { # place, path, schema
    must ovsdb-tool create "$2.db" "/usr/share/$3.ovsschema"
    daemon "$1" ovsdb-server "$2.db" --remote="punix:$2.sock"
}

vsctl() { ovs-vsctl --db="unix:$scratch/$1/db.sock" "${@:2}"; } # node, arguments

start() {
    local i
    database central "$scratch/nb" ovn/ovn-nb
    database central "$scratch/sb" ovn/ovn-sb
    must ovn-nbctl init
    must ovn-sbctl init
    daemon central ovn-northd
    for i in 1 2 3; do
        mkdir "$scratch/n$i"
        database n$i "$scratch/n$i/db" openvswitch/vswitch
        must vsctl n$i --no-wait init -- set open . \
            external_ids:{system-id=n$i,ovn-remote="$OVN_SB_DB",ovn-encap-type=geneve,ovn-encap-ip=10.66.0.$i}
        OVS_RUNDIR=$scratch/n$i daemon n$i ovs-vswitchd --enable-dummy=override --disable-system --disable-system-route
        must vsctl n$i add-br br-int -- set bridge br-int fail-mode=secure
        OVS_RUNDIR=$scratch/n$i daemon n$i ovn-controller
    done
    daemon central ovn-nbctl -u "$scratch/nbctl.ctl" # keeps a copy of the database, as a management system does
    export OVN_NB_DAEMON=$scratch/nbctl.ctl
}

# --- the cluster; the functions *_words append to `words`, the commands of one transaction ---

subnet() { net=10.$((100 + $1 / 64)).$(($1 % 64 * 4)); } # number of a network

port_words() { # network, name, number, whether it has a rate limit
    local addresses net
    subnet "$1"
    printf -v addresses '02:00:00:%02x:%02x:%02x %s.%d' $(($1 / 256)) $(($1 % 256)) "$3" "$net" $(($3 + 2))
    words+=(-- lsp-add "o$1" "$2" -- lsp-set-addresses "$2" "$addresses" -- lsp-set-port-security "$2" "$addresses")
    (($4 == 0)) || words+=(-- qos-add "o$1" from-lport 100 "inport == \"$2\"" rate=500000
        -- qos-add "o$1" to-lport 100 "outport == \"$2\"" rate=500000)
    [ "$cluster" = overlays ] || words+=(-- "--id=@$2" get logical_switch_port "$2" -- add port_group "g$1" ports "@$2")
}

# A tenant has an odd and an even network.
network_words() { # number
    local net router=r$((($1 + 1) / 2)) allowed='(tcp.dst == {80, 443} || icmp4)'
    words+=(-- ls-add "o$1")
    [ "$cluster" = tenants ] || return 0
    subnet "$1"
    (($1 % 2)) && words+=(-- lr-add "$router") || allowed="tcp.dst == 5432 && ip4.src == \$g$(($1 - 1))_ip4"
    words+=(-- pg-add "g$1" -- lrp-add "$router" "gw$1" 02:01:00:00:00:01 "$net.1/22"
        -- lsp-add "o$1" "to$1" -- lsp-set-type "to$1" router -- lsp-set-addresses "to$1" router
        -- lsp-set-options "to$1" "router-port=gw$1" -- acl-add "g$1" to-lport 1 "outport == @g$1 && ip" drop
        -- acl-add "g$1" to-lport 2 "outport == @g$1 && $allowed" allow-related)
}

plug() { vsctl "$1" --no-wait add-port br-int "$2" -- set interface "$2" "external_ids:iface-id=$2"; } # node, port

grow() {
    local network i words began=$SECONDS
    progress "OVN, $ports ports in $cluster: loading"
    must ovn-appctl -t "$scratch"/ovn-northd.*.ctl pause
    for ((network = 1; network <= ports / 50; network++)); do
        words=()
        network_words $network
        must ovn-nbctl "${words[@]}"
        words=()
        for ((i = 0; i < 50; i++)); do port_words $network "o${network}p$i" $i $((i % 2)); done
        must ovn-nbctl "${words[@]}"
        [ "$cluster" = tenants ] || for i in 0 1 2 3; do must plug n$((i / 2 + 1)) "o${network}p$i"; done
    done
    must ovn-appctl -t "$scratch"/ovn-northd.*.ctl resume
    [ "$cluster" = tenants ] || must ovn-nbctl wait-until logical_switch_port "o$((ports / 50))p0" up=true
    must ovn-nbctl --wait=hv sync
    progress "OVN, $ports ports in $cluster: loaded in $((SECONDS - began)) s"
}

# --- the steps ---

port_create() { # number, whether it has a rate limit
    local words=()
    port_words 1 "x$1" $((100 + $1)) "$2"
    plug n1 "x$1" && ovn-nbctl --wait=hv "${words[@]}"
}

ports_delete() {
    local i words=() plugs=()
    for ((i = 1; i <= times; i++)); do
        [ "$(ovn-nbctl lsp-get-up x$i)" = up ] || { echo "x$i is not up" && return 1; }
        words+=(-- lsp-del "x$i" -- qos-del o1 from-lport 100 "inport == \"x$i\"" -- qos-del o1 to-lport 100 "outport == \"x$i\"")
        plugs+=(-- del-port "x$i")
    done
    vsctl n1 "${plugs[@]}" && ovn-nbctl --wait=hv "${words[@]}"
}

veth() { port_create "$1" 0; }
veth_after() { ports_delete; }
rated() { port_create "$1" 1; }
rated_after() { ports_delete; }

rule() { ovn-nbctl --wait=hv acl-add g1 to-lport 2 "outport == @g1 && tcp.dst == $((1000 + $1))" allow-related; }
rule_after() {
    local i words=()
    for ((i = 1; i <= times; i++)); do words+=(-- acl-del g1 to-lport 2 "outport == @g1 && tcp.dst == $((1000 + i))"); done
    ovn-nbctl --wait=hv "${words[@]}"
}

tenant() {
    local words=()
    network_words $((ports / 50 + 2 * $1 - 1))
    network_words $((ports / 50 + 2 * $1))
    ovn-nbctl --wait=hv "${words[@]}"
}
tenant_after() {
    local i words=()
    for ((i = ports / 50 + 1; i <= ports / 50 + 2 * times; i++)); do
        words+=(-- ls-del "o$i" -- pg-del "g$i")
        ((i % 2)) || words+=(-- lr-del "r$((i / 2))")
    done
    ovn-nbctl --wait=hv "${words[@]}"
}

echo "note OVN $(dpkg-query -W -f '${Version}' ovn-central) with Open vSwitch $(dpkg-query -W -f '${Version}' openvswitch-switch), of Debian 13"
start
grow
# shellcheck disable=SC2086
steps_measure $3
