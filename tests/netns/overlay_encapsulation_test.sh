#!/usr/bin/env bash
# Geneve and gretap overlays: their packets as tshark dissects them, an endpoint made with ip(8), the
# filter, health, and what is left after them. A kernel without them must refuse the change.
#
#      guest g1 ── n1 ─┬─ eth0 192.0.2.0/24 (management) ── stranger
#      guest g2 ── n2 ─┴─ eth1 198.51.100.0/24 ──────────── vtep .9
#
#   gn (Geneve, 10.1.0.0/24) and gr (gretap, 10.2.0.0/24) are meshes of n1, n2 and vtep.
#   pair (Geneve, 10.3.0.0/24) lists two endpoints; every (gretap, 10.4.0.0/24) selects its nodes.
#
# test: netns 1s 30%
# test.vm: kernel 100s 100%
# needs: geneve gretap
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"
. "$here/capture.sh"

if ! section Geneve geneve; then
    lab_nics eth1
    ip address add 192.0.2.1/24 dev eth1
    kard_start
    karctl init --node n1 >/dev/null || exit 1
    out=$(karctl overlay create gn --underlay eth1 --encapsulation geneve --yes 2>&1)
    check "a kernel without Geneve refuses the change" "$? $(karctl overlay list -o name)" "1 "
    check_has "and names the module" "$out" "this kernel lacks Geneve (geneve)"
    lab_end_skipped
fi
section gretap gretap || lab_end_skipped

devices() { # node: overlay, type, remote address, MTU and isolation of each tunnel
    ip -n "$1" -d -j link | gojq -r '[.[] | select(.master and (.linkinfo.info_kind | IN("geneve", "gretap")))
        | "\(.master) \(.linkinfo | "\(.info_kind) \(.info_data.remote)") \(.mtu) \(.linkinfo.info_slave_data.isolated)"] | sort | join(", ")'
}
links() { ip -n n1 -j link | gojq -r 'map(.ifname) - ["gre0", "gretap0", "erspan0"] | sort | join(" ")'; }
packets() { on "$1" nft list table netdev count | sed -n 's/.*packets \([0-9]*\) .*/\1/p'; }
ends() { node 1 overlay list -o json | gojq -r '[.[] | .live.n1.ends[]? | select(.node) | .state] | join(" ")'; }
busy_tunnels() { node 1 top tunnel --node n1 -o json | gojq -j '.rows[] | select(.tx_bps > 20000) | "\(.key);"'; }

nodes_make 2
nodes_wire eth1 198.51.100
machine_make vtep eth1 198.51.100.9/24
machine_make stranger eth0 192.0.2.8/24
on n1 sh -c 'for f in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 >$f; done'
before=$(links)
nodes_join
nodes_address eth1 198.51.100

mesh='{node: n1}, {node: n2}, {address: 198.51.100.9}'
cat >"$LAB_DIR/net.yaml" <<END
- {kind: overlay, name: gn, spec: {encapsulation: geneve, underlay: eth1, vni: 5001, endpoints: [$mesh]}}
- {kind: overlay, name: gr, spec: {encapsulation: gretap, underlay: eth1, vni: 5002, endpoints: [$mesh]}}
- {kind: overlay, name: pair, spec: {encapsulation: geneve, underlay: eth1, vni: 5003, endpoints: [{node: n1}, {node: n2}]}}
- {kind: overlay, name: every, nodes: all, spec: {encapsulation: gretap, underlay: eth1, vni: 5004}}
END
for i in 1 2; do for o in gn gr pair every; do
    echo "- {kind: port, name: $o$i, nodes: n$i, spec: {switch: $o, type: veth}}"
done; done >>"$LAB_DIR/net.yaml"
must 1 apply -f "$LAB_DIR/net.yaml" --timeout 5m
for i in 1 2; do
    ip netns add g$i
    ip -n n$i -batch - < <(for o in gn gr pair every; do echo "link set $o$i-gst netns g$i"; done)
    ip -n g$i -batch - < <(net=0 && for o in gn gr pair every; do
        net=$((net + 1))
        echo "link set $o$i-gst name $o address 52:54:00:00:0$net:0$i up"$'\n'"address add 10.$net.0.$i/24 dev $o"
    done)
done
ip -n vtep -batch - <<'END'
link add gn up type geneve id 5001 remote 198.51.100.1
address add 10.1.0.9/24 dev gn
link add gr up type gretap key 5002 local 198.51.100.9 remote 198.51.100.1
address add 10.2.0.9/24 dev gr
END
wanted="every gretap 198.51.100.2 1458 true, gn geneve 198.51.100.2 1450 true, gn geneve 198.51.100.9 1450 true"
wanted+=", gr gretap 198.51.100.2 1458 true, gr gretap 198.51.100.9 1458 true, pair geneve 198.51.100.2 1450 false"
check "a device per remote endpoint" "$(devices n1)" "$wanted"
properties() { node 1 overlay show "$1" -o wide | awk '$1 ~ /^(port|group|ttl|encrypt)$/ && NF > 4 {print $1, $2, $3, $4}' | paste -sd,; }
check "the property table of Geneve" "$(properties gn)" "port yes 6081 6081,group no - -,ttl yes 0 0,encrypt no no false"
check "and of gretap" "$(properties gr)" "port no - -,group no - -,ttl yes 0 0,encrypt no no false"
check_has "nft lists the rules for GRE" "$(on n1 nft list ruleset)" "GRE with a key"

# --- packets -------------------------------------------------------------------------------------

capture_start eth1-1 'udp port 6081 or proto gre'
for to in 10.{1,2,3,4}.0.2 10.{1,2}.0.9; do check "a guest reaches $to" "$(reaches g1 "$to")" yes; done
on g1 ping -c 1 -w 20 -M "do" -s 1422 10.1.0.2 >/dev/null && on g1 ping -c 1 -w 20 -M "do" -s 1430 10.2.0.2 >/dev/null
check "frames of the full MTU pass" $? 0
capture_stop n1 198.51.100.2
said=$(dissected geneve '(icmp.type == 8 && ip.len == 1500) || ip.flags.mf == 1 || _ws.malformed' frame.protocols ip.len udp.dstport \
    geneve.version geneve.flags geneve.proto_type geneve.vni gre.flags_and_version gre.proto gre.key | sort -u | xargs)
check "tshark: RFC 8926 and RFC 2890, filling the underlay's MTU without fragments" "$said" \
    "eth:ethertype:ip:gre:eth:ethertype:ip:icmp:data 1500,1458 0x2000 0x6558 0x0000138a eth:ethertype:ip:udp:geneve:eth:ethertype:ip:icmp:data 1500,1450 6081 0 0x00 0x6558 0x001389"

net=0
for o in gn gr; do
    net=$((net + 1))
    counter_start g2 "ip daddr 10.$net.0.255" $o
    on vtep ping -b -c 1 -W 0.2 10.$net.0.255 >/dev/null 2>&1
    on g1 ping -b -c 1 -W 0.2 10.$net.0.255 >/dev/null 2>&1
    check "$o: a node's broadcast arrives once, and none is relayed" "$(reaches g1 10.$net.0.2) $(packets g2)" "yes 1"
done

checksummed() { # overlay's subnet: whether the outer UDP headers of a ping have a checksum
    capture_start eth1-1 'udp port 6081'
    reaches_patiently g1 "10.$1.0.2" >/dev/null
    capture_stop n1 198.51.100.2
    dissected geneve "icmp && ip.addr == 10.$1.0.2" udp.checksum | sed 's/^0x0000$/no/; s/^0x.*/yes/' | sort -u | xargs
    rm "$capture_file"
}
rm "$capture_file"
check "Geneve has no UDP checksums by default" "$(checksummed 3)" no
must 1 overlay set pair --udp-checksum on --timeout 5m
check "and has them on request" "$(checksummed 3) $(reaches g1 10.3.0.2)" "yes yes"
must 1 overlay set pair --unset udp_checksum --timeout 5m
check "until the field is unset" "$(checksummed 3)" no

# --- the filter ----------------------------------------------------------------------------------

# The kernel itself drops other senders, so the stranger uses the address of vtep on another interface.
ip -n stranger -batch - <<'END'
address add 198.51.100.9/32 dev eth0
route add 198.51.100.1 via 192.0.2.1 src 198.51.100.9
link add gn up type geneve id 5001 remote 198.51.100.1
address add 10.1.0.8/24 dev gn
link add gr up type gretap key 5002 local 198.51.100.9 remote 198.51.100.1
address add 10.2.0.8/24 dev gr
END
ip -n stranger neigh replace 192.0.2.1 dev eth0 lladdr "$(ip -n n1 -j link show eth0 | gojq -r '.[0].address')"
intrudes() { # overlay, its subnet
    counter_start g1 "ip saddr 10.$2.0.8" "$1"
    on stranger ping -b -c 2 -i 0.2 -W 0.5 "10.$2.0.255" >/dev/null 2>&1
    counted g1
}
check "a stranger does not get in" "$(intrudes gn 1) $(intrudes gr 2)" "none none"
sed 's/vni: 500[12]/&, filter: false, ttl: 9/' "$LAB_DIR/net.yaml" >"$LAB_DIR/open.yaml"
must 1 apply -f "$LAB_DIR/open.yaml" --timeout 5m
check "except without the filter" "$(intrudes gn 1) $(intrudes gr 2)" "some some"
must 1 apply -f "$LAB_DIR/net.yaml" --timeout 5m

# --- what kar reports ----------------------------------------------------------------------------

patience=180 until_none "keepalives pass through every tunnel" lacks "reached reached reached reached" ends
check "guests still reach each other" "$(reaches g1 10.1.0.2) $(reaches g1 10.2.0.2)" "yes yes"
check "the MAC table names the remote node" \
    "$(node 1 switch macs gr -o json | gojq -r '.. | objects | select(.mac == "52:54:00:00:02:02" and .node == "n1") | "\(.from) \(.behind)"')" "tunnel n2"
out=$(node 1 why n1/gn1 2>&1)
check "why leads through the overlay to its underlay ($out)" "$([[ $out == *"overlay gn"*"nic eth1"* ]] && echo yes)" yes
check "show has all devices, and their counters" \
    "$(node 1 overlay show gn -o json | gojq -r '.live.n1.device | "\(.tunnels | map(.remote) | sort | join(" ")) \(.stats.tx_packets > 0)"')" \
    "198.51.100.2 198.51.100.9 true"
nsenter --net=/run/netns/g1 -- ping -q -i 0.1 -s 1000 10.1.0.2 >/dev/null &
until_none "the rates of a mesh are one row" lacks "tunnel/gn@n1;" busy_tunnels
kill $!
on n1 nft 'table inet host { chain in { type filter hook input priority 0; meta l4proto gre drop; }; }'
patience=180 until_none "a firewall that drops GRE is named" lacks "GRE (IP protocol 47) is blocked" node 1 overlay show gr
on n1 nft delete table inet host

# --- drift, members, deletion --------------------------------------------------------------------

node_kill 1
ip -n n1 -batch - < <(ip -n n1 -j link show master gn type geneve | gojq -r 'map(.ifname // empty)
    | "link delete \(.[0])", "link set \(.[1]) type bridge_slave isolated off"')
node_start 1
node_ready 1
until_none "a restart repairs the devices" lacks "$wanted" devices n1
nodes_settle 180
must 1 port delete n2/every2 --force --timeout 5m
check_has "the plan names the tunnel that goes" "$(node 1 overlay set every --nodes n1 --dry-run 2>&1)" \
    "Delete the tunnel of overlay every to 198.51.100.2"
must 1 overlay set every --nodes n1 --force --timeout 5m
check "a member that leaves loses its device" "$(devices n1)" "${wanted#*, }"
must 1 overlay set every --nodes all --force --timeout 5m
check "and gets it back" "$(devices n1)" "$wanted"
must 1 port delete n1/{gn,gr,pair,every}1 n2/{gn,gr,pair}2 --force --timeout 5m
must 1 overlay delete gn gr pair every --force --timeout 5m
check "nothing is left" "$(links) $(on n1 nft list tables | grep -w kar)" "$before "

check_none "no fault in a log" nodes_log_faults
nodes_stop
lab_end
