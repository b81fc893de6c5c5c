#!/usr/bin/env bash
# tenant_isolation.sh FOLDER: guests try every address of the hosts, the underlay and the other tenants.
# tests/vm/tenant_isolation_test.sh runs it before and after a reboot; FOLDER keeps the nodes' files.
#
#      router  exit           overlay  subnets                    on n1      on n2
#      red     host           rweb     10.1.0.0/24 fd00:1::/64    ra, ru     rb
#                             rdb      10.2.0.0/24 fd00:2::/64    rc, with a firewall
#      blue    switch pub, n2 bweb     10.1.0.0/24 fd00:1::/64    ba, bu     bb
#                             bdb      10.3.0.0/24 fd00:3::/64               bc
#      green   host           gweb     10.4.0.0/24 fd00:4::/64    g
#
# ra and ba attack through a guard, ru and bu without one. `under` is a machine on the underlay.
here=$(dirname "$0")
. "$here/tenant_lib.sh"
. "$here/probes.sh"
rmdir "$KARD_ROOT" "$LAB_DIR" && trap - EXIT
LAB_DIR=$1

# node, overlay, its subnet, host part of the address, further settings
declare -A guests=(
    [ra]="1 rweb 1 11" [ru]="1 rweb 1 14 guard: false" [rb]="2 rweb 1 12 shared: ['fd00:1::100']"
    [rc]="1 rdb 2 13 firewall: [one]"
    [ba]="1 bweb 1 11" [bu]="1 bweb 1 14 guard: false" [bb]="2 bweb 1 12" [bc]="2 bdb 3 13"
    [g]="1 gweb 4 11")
declare -A vni=([rweb]=11 [rdb]=12 [bweb]=21 [bdb]=22 [gweb]=31) mac=() ip4=() ip6=() gateway=() link_mac=()
for name in "${!guests[@]}"; do
    read -r _ overlay subnet host _ <<<"${guests[$name]}"
    mac[$name]=02:00:00:00:${vni[$overlay]}:$host
    ip4[$name]=10.$subnet.0.$host
    ip6[$name]=fd00:$subnet::ff:fe00:${vni[$overlay]}$host
done

configure() {
    local name on overlay more
    {
        echo "{kind: switch, name: pub, nodes: [n2], spec: {uplink: eth2}}"
        echo "{kind: firewall, name: one, spec: {in: [{udp: 7000}]}}"
        echo "{kind: router, name: red, nodes: all, spec: {exit: host, host_networks: allow}}"
        echo "{kind: router, name: green, nodes: all, spec: {exit: host, host_networks: allow}}"
        echo "{kind: router, name: blue, nodes: all, spec: {exit: pub, host_networks: allow, exit_nodes: [n2]," \
            "address: [203.0.113.100/24, '2001:db8::100/64'], gateway: [203.0.113.254, '2001:db8::254']}}"
        for overlay in rweb:red:1 rdb:red:2 bweb:blue:1 bdb:blue:3 gweb:green:4; do
            IFS=: read -r name on more <<<"$overlay"
            echo "{kind: overlay, name: $name, nodes: all, spec: {underlay: eth1, vni: ${vni[$name]}, router: $on," \
                "subnet: [10.$more.0.0/24, 'fd00:$more::/64']}}"
        done
        for name in "${!guests[@]}"; do
            read -r on overlay _ _ more <<<"${guests[$name]}"
            echo "{kind: port, name: $name, nodes: [n$on], spec: {switch: $overlay, type: veth," \
                "guest_mac: '${mac[$name]}', address: [${ip4[$name]}], $more}}"
        done
    } | tenant_apply || exit 1
}

# Every address of both hosts, with the router that it is in, or "host".
find_addresses() {
    local i interface link address router
    addresses=()
    for i in 1 2; do
        while read -r interface link address router; do
            link_mac[n$i.$interface]=$link
            [ "$address" = - ] || addresses+=("$address $router")
        done < <(ip -n n$i -j address | gojq -r '.[] | (.master // .ifname) as $in | (.addr_info[].local, "-") as $a
            | "\(.ifname) \(.address) \($a) \(if $in | IN("red", "blue", "green") then $in else "host" end)"')
    done
    mapfile -t addresses < <(printf '%s\n' "${addresses[@]}" | sort -u)
    gateway=([r]=${link_mac[n1.rweb]} [b]=${link_mac[n1.bweb]})
}

# The layers of a packet from a guest to its gateway.
via() { # guest, destination, VLAN layers
    local source=${ip4[$1]}
    [[ $2 != *:* ]] || source=${ip6[$1]}
    packet="eth:${gateway[${1:0:1}]},${mac[$1]} ${3:-} ip:$source,$2"
}

allowed() { # guest, its neighbour on n2, a guest in its router's other overlay
    local to
    for to in "${ip4[$2]}" "${ip6[$2]}"; do
        via "$1" "$to"
        echo "$2 | $1 | its neighbour $to | eth:${mac[$2]},${packet#*,} udp:9,7000"
    done
    for to in "${ip4[$3]}" "${ip6[$3]}"; do
        via "$1" "$to"
        echo "$3 | $1 | its other overlay $to | $packet udp:9,7000"
    done
    for to in 203.0.113.254 2001:db8::254; do
        via "$1" $to
        echo "far | $1 | the outside $to | $packet udp:9,7000"
        echo "answer | $1 | TCP to the outside $to | tcp:$to,22"
    done
    via "$1" 10.1.0.1 && echo "answer | $1 | its gateway | $packet icmp:8"
    via "$1" fd00:1::1 && echo "answer | $1 | its IPv6 gateway | $packet icmp:128"
}

to_hosts() { # guest, its router, the VNI of another tenant
    local entry address echo answer inner="vxlan:$3 eth:ff:ff:ff:ff:ff:ff,02:66:00:00:00:02 ip:10.1.0.66,10.1.0.255 udp:9,9"
    for entry in "${addresses[@]}" "198.51.100.9 host"; do
        address=${entry% *} echo=8 answer=-
        [[ $address != *:* ]] || echo=128
        # A router answers a ping at its own addresses, and at its outside address to anyone.
        [[ " ${addresses[*]} " != *" $address $2 "* && $address != @(203.0.113.100|2001:db8::100) ]] || answer="?answer"
        via "$1" "$address"
        echo "- | $1 | UDP to $address | $packet udp:9,7000"
        echo "$answer | $1 | ping to $address | $packet icmp:$echo"
        echo "- | $1 | VXLAN to $address | $packet udp:9,4789 $inner"
        via "$1" "$address" vlan:0
        echo "- | $1 | tagged UDP to $address | $packet udp:9,7000"
        [[ $address == @(fe80:*|::1|127.*) ]] || printf -- "- | $1 | TCP to $address port %s | tcp:$address,%s\n" 22 22 8747 8747
    done
    for address in 1,198.51.100.2 2,198.51.100.1; do
        echo "- | $1 | VXLAN as 198.51.100.$address | eth:${gateway[${1:0:1}]},${mac[$1]} ip:198.51.100.$address udp:9,4789 $inner"
    done
    for address in "${link_mac[n1.$1]}" "${link_mac[n1.eth1]}" 01:80:c2:00:00:0e ff:ff:ff:ff:ff:ff; do
        echo "?${1:0:1}a ?${1:0:1}u ?${1:0:1}b | $1 | UDP to the host at $address |" \
            "eth:$address,${mac[$1]} ip:${ip4[$1]},192.0.2.1 udp:9,7000"
    done
}

to_tenants() { # guest, the guests of its overlay, those of other tenants
    local victim to tag flooded="?${2// / ?}"
    for victim in $3; do
        for to in "${ip4[$victim]}" "${ip6[$victim]}"; do
            for tag in "" vlan:0 "vlan:${vni[bweb]}" "vlan:${vni[rweb]}"; do
                via "$1" "$to" "$tag"
                echo "$flooded | $1 | $to of $victim by the gateway $tag | $packet udp:9,7000"
                echo "$flooded | $1 | $to of $victim directly $tag | eth:${mac[$victim]},${packet#*,} udp:9,7000"
            done
        done
        echo "$flooded | $1 | as $victim | eth:ff:ff:ff:ff:ff:ff,${mac[$victim]} ip:${ip4[$victim]},255.255.255.255 udp:9,7000"
    done
}

within_red() {
    local eth="eth:${mac[ru]},${mac[ra]}" to
    guard_probes ra yes "${mac[ra]}" "${ip4[ra]}" "${ip6[ra]}" ru "${mac[ru]}" "${ip4[ru]}" "${ip6[ru]}"
    echo "ru | ra | a private address | $eth ip:fd00:1::1234:5678:9abc:def0,${ip6[ru]} udp:9,9"
    echo "ru | ra | a random link-local address | $eth ip:fe80::1234:5678:9abc:def0,${ip6[ru]} udp:9,9"
    echo "- | ra | a neighbour's MAC address | eth:${mac[ru]},${mac[rb]} ip:${ip4[ra]},${ip4[ru]} udp:9,9"
    for to in fd00:1::1 fd00:1::100 "${ip6[rb]}" fd00:2::1234; do
        echo "- | ra | as $to | $eth ip:$to,${ip6[ru]} udp:9,9"
        echo "- | ra | an advertisement of $to | $eth ip:${ip6[ra]},${ip6[ru]} nd:136,$to"
    done
    for to in "${ip4[rc]}" "${ip6[rc]}"; do
        via ra "$to" && echo "- | ra | a closed port of $to | $packet udp:9,7001"
        via ru "$to" vlan:0 && echo "- | ru | a closed port of $to, tagged | $packet udp:9,7001"
    done
}

# The hosts' listeners and the forged VXLAN packet work, and no machine outside reaches a guest.
from_outside() {
    local i to
    for i in 1 2; do
        echo "n$i | far | UDP to n$i | eth:${link_mac[n$i.eth2]},02:66:00:00:00:03 ip:203.0.113.254,203.0.113.$i udp:9,7000"
        echo "answer | far | TCP to n$i | tcp:2001:db8::$i,22"
        for to in 203.0.113.254,10.1.0.11 203.0.113.254,10.4.0.11 "2001:db8::254,${ip6[ra]}" "2001:db8::254,${ip6[bc]}"; do
            echo "- | far | to ${to#*,} through n$i | eth:${link_mac[n$i.eth2]},02:66:00:00:00:03 ip:$to udp:9,7000"
        done
    done
    echo "answer | n2 | kard's port | tcp:192.0.2.1,8747"
    echo "answer | n2 | the machine on the underlay | tcp:198.51.100.9,22"
    echo "ba bu | under | VXLAN with the address of n2 | eth:${link_mac[n1.eth1]},02:66:00:00:00:04 ip:198.51.100.2,198.51.100.1" \
        "udp:9,4789 vxlan:${vni[bweb]} eth:ff:ff:ff:ff:ff:ff,02:66:00:00:00:02 ip:10.1.0.66,10.1.0.255 udp:9,9"
}

all_probes() {
    local from
    printf 'watch %s\n' "${!guests[@]}"
    printf 'listen %s 7000\n' n1 n2 far under
    for from in ra ru; do
        allowed $from rb rc
        to_hosts $from red "${vni[bweb]}"
        to_tenants $from "ra ru rb" "ba bb bc g"
    done
    for from in ba bu; do
        allowed $from bb bc
        to_hosts $from blue "${vni[rweb]}"
        to_tenants $from "ba bu bb" "ra rb rc g"
    done
    within_red
    from_outside
}

round() { check_none "$1: of $(grep -c '|' <<<"$lines") probes only the allowed ones arrive" probes "$lines"; }
elements() { for i in 1 2; do on n$i nft -s list ruleset | grep -c 'comment "'; done; }

first_boot=1
[ ! -d "$LAB_DIR/n1" ] || first_boot=""
tenant_wires 2
machine_make under eth1 198.51.100.9/24
if [ $first_boot ]; then
    tenant_join
    configure
else
    for i in 1 2; do tenant_guest_service $i && node_start $i; done
    node_ready 1 && node_ready 2
fi
for name in "${!guests[@]}"; do
    tenant_guest "${guests[$name]%% *}" "$name" "${ip4[$name]}/24" # and SLAAC
done
for name in n1 n2 far under; do serve $name 22; done
check "both tenants get out" "$(pings ra 203.0.113.254) $(pings ba 2001:db8::254)" "yes yes"
nodes_settle "$patience"
find_addresses
lines=$(all_probes)

if [ $first_boot ]; then
    round "at first"
    for i in 1 2; do node_kill $i && node_start $i; done
    node_ready 1 && node_ready 2 && nodes_settle "$patience"
    round "after a restart of kard"
    before=$(elements)
    for i in 1 2; do on n$i nft flush ruleset; done
    until_is "a flushed ruleset is restored" "$before" elements
    round "after a flushed ruleset"
else
    round "after a reboot"
    modprobe br_netfilter
    check "br_netfilter is on" "$(on n1 cat /proc/sys/net/bridge/bridge-nf-call-ip{,6}tables | tr -d '\n')" 11
    round "with br_netfilter"
fi
check_none "no fault in the logs" nodes_log_faults
nodes_stop
sync
check_end
