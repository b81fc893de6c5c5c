# packets_ovn.sh: the network of bench/packets on OVN, with Geneve and the kernel's datapath. Sourced by
# packets_rig.sh, only in the VM. The programs run in $PACKETS_OVN_ROOT, a Debian 13.
#
# The exit is a gateway port on the client's host with SNAT. It does not pass the host's routes, as kar's does.
# shellcheck shell=bash
ovn_run=/run/ovn
export OVN_RUNDIR=$ovn_run OVN_SYSCONFDIR=$ovn_run OVS_SYSCONFDIR=$ovn_run
export OVN_NB_DB=unix:$ovn_run/nb.sock OVN_SB_DB=unix:$ovn_run/sb.sock

ovn_on() { OVS_RUNDIR=$ovn_run/$1 on "n$1" chroot "$PACKETS_OVN_ROOT" "${@:2}"; } # host, command…
ovn_nbctl() { ovn_on "${first_host[ovn]}" ovn-nbctl --timeout 120 "$@"; }

ovn_daemon() { # host, name, command…
    ovn_on "$1" "${@:3}" --detach --no-chdir -vconsole:off -vsyslog:off \
        --log-file="$ovn_run/$1/$2.log" --pidfile="$ovn_run/$1/$2.pid"
}

ovn_database() { # host, path without a suffix, schema
    ovn_on "$1" ovsdb-tool create "$2.db" "/usr/share/$3.ovsschema" &&
        ovn_daemon "$1" "${2##*/}" ovsdb-server "$2.db" --remote="punix:$2.sock"
}

ovn_start() { # hosts
    local folder host
    modprobe -a openvswitch vport-geneve && mkdir -p "$ovn_run/$1" "$ovn_run/$2" || return
    for folder in dev proc run sys; do mount --rbind /$folder "$PACKETS_OVN_ROOT/$folder" || return; done
    ovn_database "$1" $ovn_run/nb ovn/ovn-nb && ovn_database "$1" $ovn_run/sb ovn/ovn-sb &&
        ovn_nbctl init && ovn_on "$1" ovn-sbctl init && ovn_daemon "$1" northd ovn-northd || return
    for host; do
        ip -n "n$host" address add "198.51.100.$host/24" dev eth1 &&
            ovn_database "$host" "$ovn_run/$host/db" openvswitch/vswitch &&
            ovn_on "$host" ovs-vsctl --no-wait init -- add-br br-int -- set bridge br-int fail-mode=secure -- set open . \
                external_ids:{system-id="n$host",ovn-remote="$OVN_SB_DB",ovn-encap-type=geneve,ovn-encap-ip="198.51.100.$host"} &&
            ovn_daemon "$host" ovs-vswitchd ovs-vswitchd && ovn_daemon "$host" controller ovn-controller || return
    done
    record note "$(ovn_on "$1" dpkg-query -W -f '${Package} ${Version}, ' ovn-central openvswitch-switch)of Debian 13"
}

# Starts both guests, and appends the commands for their logical ports to `commands`.
ovn_guests() { # plain or routed, hosts
    local i host hosts=("${@:2}") net mac address4 address6
    for i in 1 2; do
        host=${hosts[i - 1]}
        guest_addresses "$1" $i
        ip -n "n$host" link add name "$1$i" up mtu 1442 type veth peer name "$1$i-gst" mtu 1442 address "$mac" &&
            ovn_on "$host" ovs-vsctl --no-wait add-port br-int "$1$i" -- set interface "$1$i" "external_ids:iface-id=$1$i" || return
        guest_start ovn "$1" $i
        commands+=(-- lsp-add "net$net" "$1$i" -- lsp-set-addresses "$1$i" "$mac $address4 $address6")
        [ "$1" = routed ] || continue
        commands+=(-- lsp-set-port-security "$1$i" "$mac $address4 $address6")
        ip -n "ovn-$1$i" route replace ::/0 via "fd00:$net::1" || return
    done
}

# Appends the commands for a switch on the router to `commands`.
ovn_routed_switch() { # name, the router's MAC address, its addresses…
    commands+=(-- ls-add "$1" -- lrp-add acme "to-$1" "${@:2}" -- lsp-add "$1" "$1-router" -- lsp-set-type "$1-router" router
        -- lsp-set-addresses "$1-router" router -- lsp-set-options "$1-router" "router-port=to-$1")
}

# The flows of earlier paths would leave their masks in the datapath, and each mask slows a new connection.
ovn_forget_flows() {
    ovn_on "${first_host[ovn]}" ovs-appctl revalidator/purge && ovn_on $((first_host[ovn] + 1)) ovs-appctl revalidator/purge
}

ovn_plain() {
    local commands=(ls-add net9)
    ovn_start "$@" && ovn_guests plain "$@" && ovn_nbctl --wait=hv "${commands[@]}"
}

ovn_tenant() {
    local i commands=(lr-add acme) inbound='outport == @guests'
    for i in 1 2; do ovn_routed_switch net$i 02:01:00:00:00:0$i 10.$i.0.1/24 fd00:$i::1/64; done
    ovn_guests routed "$@" && ovn_nbctl "${commands[@]}" && ovn_nbctl pg-add guests routed1 routed2 || return
    commands=(acl-add guests from-lport 1 'inport == @guests && ip' allow-related
        -- acl-add guests to-lport 1 "$inbound && ip" drop
        -- acl-add guests to-lport 2 "$inbound && icmp" allow-related
        -- acl-add guests to-lport 2 "$inbound && (ip4.src == 10.1.0.0/24 || ip6.src == fd00:1::/64) &&
            (tcp.dst == $open_port || udp.dst == $open_port)" allow-related)
    for ((i = 2; i < 10; i++)); do
        commands+=(-- acl-add guests to-lport 2 "$inbound && ip4.src == 172.16.$i.0/24 && tcp.dst == $((10000 + i))" allow-related)
    done
    ovn_nbctl --wait=hv "${commands[@]}"
}

ovn_services() {
    local protocol net mac address4 address6 commands=()
    ovn_on "$1" ovs-vsctl add-br br-outside -- add-port br-outside eth2 \
        -- set open . external_ids:ovn-bridge-mappings=outside:br-outside || return
    ovn_routed_switch outside 02:01:00:00:00:03 203.0.113.100/24 2001:db8::100/64
    commands+=(-- lsp-add outside uplink -- lsp-set-type uplink localnet -- lsp-set-addresses uplink unknown
        -- lsp-set-options uplink network_name=outside -- lrp-set-gateway-chassis to-outside "n$1"
        -- lr-nat-add acme snat 203.0.113.100 10.0.0.0/8 -- lr-nat-add acme snat 2001:db8::100 fd00::/16)
    guest_addresses routed 2
    for protocol in tcp udp; do
        commands+=(-- lb-add "${protocol}4" "$balancer4:$open_port" "$address4:$open_port" "$protocol" -- ls-lb-add net1 "${protocol}4"
            -- lb-add "${protocol}6" "[$balancer6]:$open_port" "[$address6]:$open_port" "$protocol" -- ls-lb-add net1 "${protocol}6")
    done
    ovn_nbctl --wait=hv "${commands[@]}"
}
