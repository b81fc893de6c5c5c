#!/usr/bin/env bash
# A cluster of a released version is upgraded node by node while guests ping across its overlays. No
# ping is lost, and afterwards the overlays are filtered.
#
#      guests mesh1, edge1 ── n1 ─┐
#      guests mesh2, edge2 ── n2 ─┼─ eth1 198.51.100.0/24 ─┬─ outside: an endpoint of edge, made by ip(8)
#      guests mesh3, pair3 ── n3 ─┘                        └─ stranger
#
#   mesh is on all nodes; pair joins n1 (guest pair1) and n3 over IPv6.
#
# test: netns 30s 30% RELEASE=7df7290e
# test.0_4: netnslong 30s 30% RELEASE=d363fe49
# test.0_2: netnslong 30s 30% RELEASE=abe17c4
here=$(dirname "$0")
. "$here/release.sh"
release_build "${RELEASE:=7df7290e}"
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"
new_kard=$KARD new_karctl=$KARCTL
KARD=$release_kard KARCTL=$release_karctl
flows=(mesh1:10.1.0.2 mesh2:10.1.0.3 mesh3:10.1.0.1 edge1:10.2.0.9 outside:10.2.0.2 edge2:10.2.0.1 pair1:10.3.0.3)

# The sequence numbers that a ping is missing before the last one that it got an answer to.
lost() { # flow
    sed -n 's/^[0-9]* bytes from .*icmp_seq=\([0-9]*\) .*/\1/p' "$LAB_DIR/$1.ping" | sort -nu |
        awk '$1 != last + 1 { print "lost", last + 1, "to", $1 - 1 } { last = $1 } END { if (!last) print "no answer" }'
}
# Until every ping has got ten more answers, so that a loss is followed by an answer.
pings_go_on() {
    local flow want until=$((SECONDS + 60))
    for flow in "${flows[@]}"; do
        want=$(($(grep -c 'bytes from' "$LAB_DIR/$flow.ping") + 10))
        until [ "$(grep -c 'bytes from' "$LAB_DIR/$flow.ping")" -ge $want ]; do
            [ $SECONDS -lt $until ] || { echo "$flow gets no answer" && return; }
            sleep 0.05
        done
    done
}

interfaces() { for i in 1 2 3; do ip -n n$i -j link show; done | gojq -c 'map([.ifindex, .ifname, .master, .mtu])[]' | sort; }

nodes_make 3
nodes_wire eth1
machine_make outside eth1 198.51.100.9/24
machine_make stranger eth1 198.51.100.66/24
nodes_join
for i in 1 2 3; do must 1 nic set eth1 --node n$i --address 198.51.100.$i/24,fd00:51::$i/64; done
must 1 overlay create mesh --node all --underlay eth1 --vni 5001
must 1 apply --force -f - <<'END'
kind: overlay
name: edge
spec: {underlay: eth1, vni: 5002, endpoints: [{node: n1}, {node: n2}, {address: 198.51.100.9}]}
---
kind: overlay
name: pair
spec: {underlay: eth1, port: 4790, endpoints: [{node: n1, address: "fd00:51::1"}, {node: n3, address: "fd00:51::3"}]}
END
for i in 1 2 3; do guest_make $i mesh$i mesh 10.1.0.$i/24; done
for i in 1 2; do guest_make $i edge$i edge 10.2.0.$i/24; done
for i in 1 3; do guest_make $i pair$i pair 10.3.0.$i/24; done
ip -n outside -batch - <<<$'link add vx up type vxlan id 5002 dstport 4789\naddress add 10.2.0.9/24 dev vx'
for i in 1 2; do on outside bridge fdb append 00:00:00:00:00:00 dev vx dst 198.51.100.$i; done
nodes_acceptors 3
[ "$RELEASE" != abe17c4 ] ||
    check "version 0.2 admits a stranger" "$(intrude stranger mesh1 id 5001 remote 198.51.100.1)" some

pings=()
for flow in "${flows[@]}"; do
    check "$flow is answered" "$(reaches "${flow%:*}" "${flow#*:}")" yes
    nsenter --net="/run/netns/${flow%:*}" -- ping -i 0.01 -w 600 "${flow#*:}" >"$LAB_DIR/$flow.ping" &
    pings+=($!)
done
interfaces >"$LAB_DIR/interfaces"
KARCTL=$new_karctl
for i in 1 2 3; do
    kill -TERM "${node_pid[$i]}"
    wait "${node_pid[$i]}"
    KARD=$new_kard node_start $i
    node_ready $i
    nodes_settle 120
    check "the cluster is in sync after n$i" "$nodes_lack" ""
    check_none "the pings go on after n$i" pings_go_on
    check "n$i refuses the stranger" "$(intrude stranger mesh$i id 5001 remote 198.51.100.$i)" none
    [ $i = 1 ] || continue
    must 2 overlay create mixed --node all --underlay eth1 # on a node that is still old
    must 1 overlay set mixed --filter=false
    nodes_settle 120
    check "old nodes accept a new node's change, also of a field that they do not know" "$nodes_lack" ""
done
check_none "the pings go on" pings_go_on
kill "${pings[@]}"
wait "${pings[@]}" 2>/dev/null
for flow in "${flows[@]}"; do check_none "no ping of $flow is lost" lost "$flow"; done
[ "$RELEASE" = abe17c4 ] ||
    check_none "no interface was recreated, moved or resized" comm -23 "$LAB_DIR/interfaces" <(interfaces)
check "every object is active" "$(node 3 status -o json | gojq -c '.objects | keys')" '["active"]'

check_none "no fault in a log" nodes_log_faults
nodes_stop
lab_end
