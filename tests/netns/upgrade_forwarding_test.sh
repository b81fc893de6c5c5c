#!/usr/bin/env bash
# Version 0.5 turned forwarding on for the whole host. An upgrade loses no connection of a NAT switch or of
# an exit, and opens nothing. It ends that setting unless another program may rely on it.
#
#     n1   nothing but kar           n2   also another program's NAT bridge, with its guest c
#     n3   Proxmox VE, whose vmbr0 forwards by its own setting
#
# test: netns 20s 30% RELEASE=7df7290e
# test.vm: kernel 200s 100% RELEASE=7df7290e
# needs: vrf
here=$(dirname "$0")
. "$here/release.sh"
release_build "${RELEASE:=7df7290e}"
. "$here/lease_lib.sh"
. "$here/open_flows.sh"
new_kard=$KARD new_karctl=$KARCTL
KARD=$release_kard KARCTL=$release_karctl

declare -A service_pid=()
tenant_guest_service() {
    guest_service_start "$LAB_DIR/n$1" nsenter --net="/run/netns/n$1" --
    service_pid[$1]=$guest_service_pid
}
# Of the whole host in IPv4 and IPv6, and of an interface.
forwarding() { on "n$1" cat /proc/sys/net/{ipv4/conf/all,ipv6/conf/all,"ipv4/conf/$2"}/forwarding | xargs; }
routed() { /usr/bin/python3 -BS "$here/one_way.py" "$@" | xargs; }
restart() { # node
    tenant_guest_service "$1"
    node_start "$1"
    node_ready "$1"
}

tenant_wires 3
ipv6=86
! on n1 test -e /proc/sys/net/ipv6/conf/all/force_forwarding || ipv6=0
ip -n n3 -batch - <<<'route delete ::/0
    address flush dev eth2
    link add vmbr0 up type bridge mcast_snooping 0
    link set eth2 master vmbr0
    link add vxlan0 up master vmbr0 type vxlan id 7 dstport 4790
    address add 203.0.113.3/24 dev vmbr0
    address add 2001:db8::3/64 dev vmbr0 nodad
    route add default via 203.0.113.254
    route add ::/0 via 2001:db8::254' || exit 1
mkdir -p "$LAB_DIR"/n3/etc/{pve,network}
printf 'auto vmbr0\niface vmbr0 inet static\n\taddress 203.0.113.3/24\n\tbridge-ports eth2\n' >"$LAB_DIR/n3/etc/network/interfaces"
cp -a /etc/alternatives "$LAB_DIR/n3/etc" && mount --bind "$LAB_DIR/n3/etc" /etc || exit 1
machine_make store eth0 192.0.2.50/24
ip -n far route add 192.0.2.0/24 via 203.0.113.2
tenant_join
must 1 switch create guests --node all --subnet 10.20.0.0/24,fd00:20::/64 --nat --forward tcp=8080,to=10.20.0.11:8080
ip -n n2 -batch - <<<$'link add virbr0 up type bridge\naddress add 192.168.122.1/24 dev virbr0'
ip -n far route add 192.168.122.0/24 via 203.0.113.2
plug 2 c virbr0
ip -n c -batch - <<<$'address add 192.168.122.5/24 dev eth0\nroute add default via 192.168.122.1'
# name, protocol, client, server, address, port
paths=("other tcp c far 203.0.113.254 999" "forward tcp store g1 192.0.2.1 8080")
for i in 1 2 3; do
    plug $i g$i guests
    ip -n g$i -batch - <<<"address add 10.20.0.1$i/24 dev eth0
        address add fd00:20::1$i/64 dev eth0
        route add default via 10.20.0.1
        route replace ::/0 via fe80::1 dev eth0"
    check "g$i gets out" "$(pings g$i 203.0.113.254) $(pings g$i 2001:db8::254)" "yes yes"
    paths+=("out$i tcp g$i far 203.0.113.254 100$i" "six$i tcp g$i far 2001:db8::254 101$i")
done
if section "an exit by the host" vrf; then
    tenant_apply <<<'{kind: router, name: red, nodes: all, spec: {exit: host, host_networks: allow}}
        {kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
        {kind: port, name: a, nodes: [n1], spec: {type: veth, switch: web, address: 10.1.0.11}}'
    tenant_guest 1 a 10.1.0.11/24 fd00:1::a/64
    check "the exit works" "$(pings a 203.0.113.254) $(pings a 2001:db8::254)" "yes yes"
    paths+=("exit tcp a far 203.0.113.254 1020" "exit6 tcp a far 2001:db8::254 1021" "storage tcp a store 192.0.2.50 1022")
fi
for path in "${paths[@]}"; do
    read -r name protocol client server address number <<<"$path"
    opens "$name" "$protocol" "$client" "$server" "$address" "$number"
    check "$name is busy" "$(flows keep "$name" "$client" "$server")" yes
done
check "version 0.5 forwards on the whole host" "$(forwarding 1 eth2)" "1 1 1"

KARD=$new_kard KARCTL=$new_karctl
for i in 1 2 3; do
    kill -TERM "${node_pid[$i]}" "${service_pid[$i]}"
    wait "${node_pid[$i]}" "${service_pid[$i]}"
    restart $i
    nodes_settle "$patience"
    check "the cluster is in sync after n$i" "$nodes_lack" ""
    for path in "${paths[@]}"; do check "after n$i, ${path%% *} goes on" "$(flows kept "${path%% *}")" yes; done
done
check "only kar needed it on n1" "$(forwarding 1 eth2)" "0 $ipv6 86"
check "n2 keeps it" "$(forwarding 2 eth2)" "1 1 1"
check "for the other program, and not between its NICs" "$(routed far,c,192.168.122.5 far,store,192.0.2.50)" far-c/4
ip -n n2 address flush dev virbr0
kill -TERM "${node_pid[2]}" && wait "${node_pid[2]}"
node_start 2 && node_ready 2 && nodes_settle "$patience"
check "also while that program restarts" "$(forwarding 2 eth2)" "1 1 1"
ip -n n2 address add 192.168.122.1/24 dev virbr0
check "the bridge of Proxmox VE has its own setting again" "$(forwarding 3 vmbr0)" "0 $ipv6 1"

# A reboot, at which the other program is first.
node_kill 2
kill -KILL "${service_pid[2]}"
wait "${service_pid[2]}" 2>/dev/null
on n2 sh -c 'nft flush ruleset; for link in $(ip -o link | sed -n "/altname kard-/s/^[0-9]*: \([^:@]*\).*/\1/p"); do
    ip link delete "$link" 2>/dev/null; done'
restart 2
until_is "after a reboot the setting is the host's" "far-c/4 far-store/4" routed far,c,192.168.122.5 far,store,192.0.2.50
nodes_settle "$patience"
check "also once kar has converged" "$(routed far,store,192.0.2.50)" far-store/4
check_none "the logs" nodes_log_faults
nodes_stop
lab_end
