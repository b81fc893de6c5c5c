#!/usr/bin/env bash
# A VNI changes hands, and the guests of two tenants never reach each other: real packets. Guests
# are put into the switches as libvirt does it, and all have addresses of one subnet.
#
#      n1 ── eth0 ─┐             eth1 ─┐
#      n2 ── eth0 ─┼─ agents     eth1 ─┼─ underlay, 198.51.100.N/24: it is never cut
#      n3 ── eth0 ─┘             eth1 ─┘
#
# KAR_N2_KARD: another kard for n2, such as an older version.
#
# test: netns 40s 25%
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"

guest() { # number of its address, node, switch
    ip netns add "g$1" && ip -n "n$2" link add "g$1" type veth peer name eth0 netns "g$1" &&
        ip -n "n$2" link set "g$1" master "$3" up && ip -n "g$1" addr add "10.1.0.$1/24" dev eth0 &&
        ip -n "g$1" link set eth0 up || exit 1
}
pings() { # guest, guest, seconds
    nsenter --net="/run/netns/g$1" -- ping -qc 1 -w "$3" -i 0.2 "10.1.0.$2" >/dev/null && echo yes || echo no
}
vni_of() { # node, overlay: in the kernel
    ip -n "n$1" -d -j link | gojq -r --arg o "$2" \
        '.[] | select(.linkinfo.info_kind == "vxlan" and (.ifalias | endswith("/" + $o))).linkinfo.info_data.id'
}
state_of() { node "$1" overlay show "$2" -o json | gojq -r ".status.n$1.state"; }
unconfirmed() { node "$1" status -o json | gojq -r '[.released_vnis.vnis[]? | "\(.vni) \(.nodes | join(","))"] | join("; ")'; }
member_of() { node "$1" status -o json | gojq -r --arg n "n$2" '.nodes[] | select(.name == $n).member'; }
create() { # node, name, options
    node "$1" overlay create "$2" --node all --underlay eth1 --yes "${@:3}" 2>&1
}
delete() { node 1 overlay delete "$@" --yes --force >/dev/null 2>&1; }
vnis() { node "$1" export overlay -o json | gojq -r '[.[] | "\(.name)=\(.spec.vni)"] | join(" ")'; }
eval "own_$(declare -f node_start)"
node_start() {
    local KARD=$KARD
    [ "$1" != 2 ] || KARD=${KAR_N2_KARD:-$KARD}
    own_node_start "$1"
}

nodes_make 3
nodes_wire eth1
nodes_join
check_none "the underlay has addresses" nodes_address eth1 198.51.100
nodes_acceptors 3

# --- a healthy cluster: the next tenant has the VNI when the command returns ---

create 1 first --vni 5000 >/dev/null
delete first
create 1 old --vni 5000 >/dev/null
check "the VNI is reused at once" "$(vni_of 1 old) $(vni_of 2 old) $(vni_of 3 old)" "5000 5000 5000"
create 1 auto >/dev/null
guest 11 1 old
guest 13 3 old
check "guests of one tenant reach each other" "$(pings 11 13 10)" yes

# --- kard of n3 is down while its guests run ---

node_kill 3
until_is "n3 is missed" unreachable member_of 1 3
delete old auto
until_is "status names the VNIs and the node" "4096 n3; 5000 n3" unconfirmed 1
check_has "and so does its text" "$(node 1 status 2>&1)" "VNI 5000 is not free yet"
said=$(create 1 new --vni 5000)
check "the VNI is refused" $? 3
check_has "with the node" "$said" "n3 has not confirmed"
check_has "and a fix" "$said" "karctl node remove n3"
create 1 next >/dev/null
check "an automatic VNI moves on" "$(vni_of 1 next)" 4097
guest 21 1 next
check "its guest does not reach the old tenant" "$(pings 21 13 2)" no
node_start 3
node_ready 3
until_is "n3 confirms when it is back" "" unconfirmed 1
create 1 new --vni 5000 >/dev/null
guest 31 1 new
guest 33 3 new
check "the next tenant has the VNI" "$(pings 31 33 10)" yes

# --- the VNI is granted before anybody knows that n3 is down: the tunnel waits ---

node_kill 3
node 1 apply --yes --force --no-wait -f - >/dev/null 2>&1 <<<'{op: delete, kind: overlay, name: new}
---
{kind: overlay, name: racing, nodes: [n1], spec: {underlay: eth1, vni: 5000}}'
until_is "n3 is missed again" unreachable member_of 1 3
until_is "the overlay waits" waiting state_of 1 racing
check "no tunnel has the VNI beside that of n3" "$(vni_of 1 racing)/$(vni_of 3 new)" /5000
node_start 3
node_ready 3
until_is "it is created when n3 is back" 5000 vni_of 1 racing
delete racing

# --- a paused node ---

create 1 old --vni 5000 >/dev/null
node 1 node pause n3 >/dev/null
delete old
until_is "a paused node keeps the VNI" "5000 n3" unconfirmed 1
check_has "the fix resumes it" "$(create 1 new --vni 5000)" "karctl node resume n3"
node 1 node resume n3 >/dev/null
until_is "it confirms when it is resumed" "" unconfirmed 1

# --- two overlays get one VNI in a partition, and the provisional one loses ---

ip link set eth0-3 down
until_is "n3 is cut off" unreachable member_of 1 3
until_is "and knows it" "unreachable unreachable" eval 'echo "$(member_of 3 1) $(member_of 3 2)"'
create 1 winner --vni 6000 >/dev/null
create 3 loser --vni 6000 --provisional >/dev/null
guest 41 1 winner
guest 42 2 winner
guest 53 3 loser
guest 54 3 loser
check "until the partition ends, the two are one network" "$(pings 53 41 10)" yes
ip link set eth0-3 up
until_is "the loser is held" held state_of 3 loser
check_none "without a tunnel" vni_of 3 loser
check "its guests do not reach those of the winner" "$(pings 53 41 2) $(pings 42 54 2)" "no no"
check "but each other" "$(pings 53 54 10)" yes
until_is "the winner gets its tunnel there" 6000 vni_of 3 winner
guest 43 3 winner
check "and uses it" "$(pings 43 41 10) $(pings 43 53 2)" "yes no"
delete loser winner

# --- export ---

node 1 cluster set --vni-pools blue=7000-7009 >/dev/null
create 1 pooled --vni blue >/dev/null
then=$(node 1 history -o json | gojq -r '.[0].change')
check "an export has the allocated VNIs" "$(vnis 1)" "next=4097 pooled=7000"
node 1 export >"$LAB_DIR/export.yaml"
check "applying it changes nothing" \
    "$(node 3 apply --yes -o json -f "$LAB_DIR/export.yaml" | gojq -c '[.change, ([.docs[].action] | unique)]')" '[null,["none"]]'
delete next
check "an export of the past has them, too" \
    "$(node 1 export overlay --at "$then" -o json | gojq -c 'map(.spec.vni)')" "[4097,7000]"

check_none "no fault in a log" nodes_log_faults
nodes_stop
lab_end
