#!/usr/bin/env bash
# The rules of the catalogue across nodes: an object was made on one node, the offending change is typed
# on another, and perhaps a third is the one that cannot do it. Each is refused with what, why and fix,
# word for word, and nothing changed on any node: neither intent nor history nor kernel. Warnings ask
# for --yes and name who is affected.
#
#      n1, n2, n3: eth0 192.0.2.N kards;  eth1 198.51.100.N tunnels;  eth2 uplinks;  n1 and n2 have an eth3
#
# test: netnslong 95s 25%
# needs: vlan
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/nodes.sh"
. "$(dirname "$0")/witness.sh"

# --- how a rule is tried -------------------------------------------------------------------------

# Everything of all nodes that a mistake could have changed; not the carrier, which the kernel notices
# some time later, nor what timers count. Short of programs, since an emulated machine runs it.
world() {
    local i
    for i in 1 2 3; do
        node $i export 2>&1 # of one that is dead, that it is
        node $i history --limit 5 -o name 2>&1
        ip -n n$i -o -d -batch - <<<$'link show\naddr show\nroute show table all'
        bridge -n n$i -batch - <<<$'fdb show\nvlan show'
    done | sed -E '/fe80::/d; /^[0-9a-f]{2}:/{/permanent/!d; /^33:33/d}
        s/NO-CARRIER,//; s/,LOWER_UP//; s/ state [A-Za-z]*//g; s/ (linkdown|dead)//g; s/_timer *[0-9.]*//g
        s/valid_lft [^ ]* preferred_lft [^ ]*//
        s/ (qdisc|numtxqueues|topology_change|root_id|bridge_id|designated_[a-z]*) [^ ]*//g'
}

# The world as it was last seen; empty after what may have changed it.
world_was=""
# How it differs now from one that was seen.
world_differs() { # that one
    world_was=$(world)
    [ "$1" = "$world_was" ] || diff <(echo "$1") <(echo "$world_was") | head -n 20
}

# on NODE ARGUMENTS…: karctl there with $input on standard input; its exit in $code, what it said in $out
# and $err, times taken out.
input=""
on() {
    node "$@" >"$LAB_DIR/out" 2>"$LAB_DIR/err" <<<"$input"
    code=$?
    out=$(<"$LAB_DIR/out")
    err=$(sed -E 's/ since [0-9]{4}-[0-9]{2}-[0-9]{2} [0-9]{2}:[0-9]{2} UTC//g' "$LAB_DIR/err")
    world_was="" # it may have changed something
}

# done_on NODE ARGUMENTS…: it is done, on every node.
done_on() {
    on "$@"
    check "typed on n$1: ${*:2} ($err)" "$code" 0
    nodes_settle 120 || check "settled after ${*:2}" "$nodes_lack" ""
}

# refused RULE NODE TEXT ARGUMENTS…: not done, with that text (its lines, each of them), and nothing changed
# on any node. RULE is the one of docs/reference/rules.md, or who else refuses: `schema` for a value that a field
# cannot have, `host` for a node's look at its kernel and network, `away` for a node that is not reached.
refused() {
    local rule=$1 text=$3 at=$2 line kept
    shift 3
    kept=${world_was:-$(world)}
    on "$at" "$@"
    check "$rule on n$at, $*: refused" "$((code == 3 || code == 5))" 1
    [ "$code" = 3 ] || [ "$code" = 5 ] || node "$at" undo "$(node "$at" history --limit 1 -o json | gojq -r '.[0].change')" --yes >/dev/null 2>&1
    while read -r line; do
        check_has "$rule on n$at, $*: text" "$err" "$line"
    done <<<"$text"
    check "$rule on n$at, $*: nothing on standard output" "$out" ""
    world_differs "$kept" >"$LAB_DIR/differs"
    check_none "$rule on n$at, $*: nothing changed on any node" cat "$LAB_DIR/differs"
}

# told RULE NODE TEXT ARGUMENTS…: it would be done, and these lines are told with it.
told() {
    local rule=$1 at=$2 text=$3 line
    shift 3
    on "$at" "$@" --dry-run
    check "$rule on n$at, $*: it would be done ($err)" "$code" 0
    while read -r line; do
        check_has "$rule on n$at, $*: text" "$out" "$line"
    done <<<"$text"
}

# applied NODE, refused_docs RULE NODE TEXT: documents from standard input.
applied() {
    input=$(cat)
    done_on "$1" apply --yes --timeout 5m -f -
    input=""
}
refused_docs() {
    input=$(cat)
    refused "$1" "$2" "$3" apply -f -
    input=""
}

state_of() { node "$1" "$2" show "$3" -o json | gojq -r --arg n "$4" '.status[$n].state'; }

# --- over a bare underlay ------------------------------------------------------------------------

# The world is seen to change.
world_is_watched() {
    local hand kept
    for hand in "ip -n n3 link add noticed type bridge" "ip -n n2 addr add 10.66.0.1/24 dev eth2" \
        "bridge -n n1 fdb append 02:00:00:00:00:99 dev eth2 self permanent" "node 1 node label n3 side=1"; do
        kept=$(world)
        $hand >/dev/null || check "the hand: $hand" $? 0
        check "it is noticed: $hand" "$([ "$(world)" = "$kept" ]; echo $?)" 1
    done
    ip -n n3 link del noticed
    ip -n n2 addr del 10.66.0.1/24 dev eth2
    bridge -n n1 fdb del 02:00:00:00:00:99 dev eth2 self
}

rules_cluster() {
    refused_docs nodes 2 "error: there is no node n9
karctl node list" <<<'{kind: switch, name: far, nodes: [n1, n9]}'
    refused_docs per-node 3 "error: switch far has address for n2 but is not configured there" \
        <<<'{kind: switch, name: far, nodes: [n1, n3], spec: {address: {n2: 10.0.0.1/24}}}'
    refused_docs host 3 "error: there is no switch nowhere on n2
why: port n2/late refers to this switch
fix: create the switch, or choose another one
run: karctl switch create nowhere --node n2" <<END
{kind: switch, name: good, nodes: [n1, n2, n3]}
---
{kind: port, name: late, nodes: [n2], spec: {switch: nowhere}}
END
    local i k
    for i in 1 2 3; do
        for k in 1 2 3; do
            check "n$i is asked for the interfaces of n$k" \
                "$(node $i nic list --node n$k -o json | gojq -r '[.[] | select(.name == "eth1").node] | join(" ")')" n$k
            check "n$i is asked for a switch on n$k" \
                "$(node $i switch show core --node n$k -o json | gojq -r --arg n n$k '"\(.status[$n].state) \(.live[$n].ifname)"')" "active core"
        done
    done
}

rules_plan() {
    local i kept
    input='{kind: switch, name: core, nodes: [n1, n2, n3], spec: {ageing_s: 77}}
---
{kind: port, name: web, nodes: [n2], spec: {switch: lan, owner: web-1, multi_queue: true}}'
    kept=$(world)
    on 3 plan -f -
    input=""
    check "a plan typed on n3: exit ($err)" "$code" 0
    for i in 1 2 3; do
        check_has "it has what n$i would do" "$out" " n$i  "
        check "n$i would set the ageing" \
            "$(sed -n "/^ n$i /,/^ n[^$i]/p" <<<"$out" | grep -c 'MAC ageing time of core')" 1
    done
    check "what stops traffic is marked, on n2 alone" \
        "$(grep -c ' n[123] .*disruptive' <<<"$out") $(grep -c ' n2 .*disruptive' <<<"$out")" "1 1"
    check_none "nothing changed on any node" world_differs "$kept"
}

rules_switch() {
    input='{kind: switch, name: seen, nodes: [n1, n2]}'
    on 3 plan -f -
    input=""
    check_has "reviewed before it happens" "$out" "+ switch seen"
    done_on 3 switch create seen --node n1,n2
    check "an isolated segment, in both kernels: nothing leads out" \
        "$(ip -n n1 -j link show master seen | gojq length) $(ip -n n2 -j link show master seen | gojq length)" "0 0"
    done_on 2 switch delete seen --yes

    refused name 3 "error: the name LAN is taken on n2
switch n2/lan
karctl switch show n2/lan" switch create LAN --node n2
    refused name 2 "error: the name core is taken on n3
karctl switch show core" port create core --node n3 --switch mesh
    ip -n n2 link add theirs type bridge
    world_was=""
    refused host 1 "error: the name theirs is taken on n2
why: an interface that kar does not manage has this name
fix: choose another name
see: karctl nic list --node n2" switch create theirs --node n2
    ip -n n2 link del theirs
    world_was=""
    refused host 1 "error: there is no interface eth3 on n3
why: eth3 is required to be the uplink of switch n3/third
fix: choose another interface
see: karctl nic list --node n3" switch create third --node n3 --uplink eth3
    refused host 1 "error: there is no interface eth3 on n3
why: eth3 is required to be the uplink of switch third
fix: choose another interface
see: karctl nic list --node n3" switch create third --node all --uplink eth3
    refused uplink-taken 3 "error: eth2 is attached to another switch on n2
karctl switch set n2/lan --unset uplink" switch create third --node n2 --uplink eth2
    refused host 1 "error: lo cannot be the uplink of switch n3/third
why: lo is the loopback interface of n3
fix: choose another interface
see: karctl nic list --node n3" switch create third --node n3 --uplink lo
    ip link set eth2-3 down
    until_carrier 3 eth2 0
    done_on 1 switch create third --node n3 --uplink eth2 --yes
    check_has "without a link it is prepared" "$err" "eth2 is inactive on n3"
    until_is "it waits for the cable" no-connectivity state_of 2 switch third n3
    ip link set eth2-3 up
    until_carrier 3 eth2 1
    until_is "and works with it" active state_of 2 switch third n3
    done_on 1 switch delete third --yes

    for i in 1 3; do
        check "the inventory of n2, asked on n$i" \
            "$(node $i switch list --node n2 -o json | gojq -r '[.[] | .name] | sort | join(" ")')" "core lan"
        check "its uplink, ports and counters" \
            "$(node $i switch show lan --node n2 -o json | gojq -r '.live.n2 | "\(.ports | sort | join(" ")) \(.stats.rx_packets | type)"')" "eth2 web number"
    done
    done_on 3 switch set lan --uplink eth3 --yes
    check "its uplink is another one" "$(ip -n n2 -j link show master lan | gojq -r '[.[].ifname] | sort | join(" ")')" "eth3 web"
    done_on 1 switch set lan --uplink eth2 --yes

    refused isolates 3 "error: not confirmed, nothing was changed
warning: deleting switch n2/lan isolates VM web-1
karctl port set n2/web --switch NAME
--yes" \
        switch delete lan
    refused touches-vms 3 "warning: changing switch n2/lan affects VM web-1
changed fields: stp
--yes" switch set lan --stp
}

rules_port() {
    refused host 3 "error: there is no switch nowhere on n2
why: port n2/guest refers to this switch
fix: create the switch, or choose another one
run: karctl switch create nowhere --node n2" port create guest --node n2 --switch nowhere
    refused port-switch 3 "error: port n2/guest cannot be attached to web
karctl switch list --node n2" port create guest --node n2 --switch web
    refused port-fields 1 "error: port n2/guest of type existing does not support mac" port create guest --node n2 --switch lan --type existing --mac 02:00:00:00:00:01
    refused port-mac 3 "error: MAC address 02:00:00:00:00:77 is taken on switch n2/lan
karctl port set n2/web --unset mac" \
        port create guest --node n2 --switch lan --mac 02:00:00:00:00:77
    # Hot-plug: typed on n1, attached on n2 when the hypervisor makes the interface.
    done_on 1 port create hot --node n2 --switch lan --type existing
    until_is "a port whose interface is to come waits" waiting state_of 3 port hot n2
    ip -n n2 tuntap add hot mode tap
    until_is "it is attached when it appears" lan eval "ip -n n2 -j link show dev hot | gojq -r '.[0].master'"
    done_on 3 port delete hot --yes
    check "detached, the interface stays the hypervisor's" \
        "$(ip -n n2 -j link show dev hot | gojq -r '.[0].master // "free"')" free
    ip -n n2 link del hot
    # A fix names the node once there is another port of that name, also on the node that was there first.
    done_on 1 switch create short --node n2
    done_on 1 port create twin --node n2 --switch short
    done_on 3 switch delete short --yes
    done_on 3 port create twin --node n1 --switch core
    for i in 1 2 3; do
        on $i status
        check_has "what is blocked on n2, asked on n$i" "$out" "short does not exist on n2
    why: port n2/twin is attached to this switch
    fix: create the switch, or delete the port
    run: karctl switch create short --node n2
     or: karctl port delete n2/twin"
    done
    done_on 1 port delete n2/twin --yes
    done_on 1 port delete twin --yes
}

rules_overlay() {
    refused overlay-form 3 "error: overlay third has no VLAN or underlay
karctl vlan list" \
        overlay create third --node n1,n2
    refused overlay-form 3 "error: overlay third has both a VLAN and an underlay" \
        overlay create third --node n1,n2 --vlan storage --underlay eth1
    told overlay-bare-underlay 3 "warning: overlay third runs directly over eth1" overlay create third --node n1,n2 --underlay eth1

    refused overlay-ends 3 "error: two endpoints of overlay n2/third are on n2" \
        overlay create third --endpoint node=n2 --endpoint node=n2 --underlay eth1
    refused overlay-ends 3 "error: overlay n2/third has only one endpoint" \
        overlay create third --endpoint node=n2 --underlay eth1
    refused host 2 "error: eth2 has no static address on n2" \
        overlay create third --endpoint node=n2 --endpoint node=n3 --underlay eth2 --yes
    node 1 switch create half --node n1,n2 --address n1=10.98.0.1/24 --yes >/dev/null 2>&1
    nodes_settle 30
    world_was=""
    refused overlay-known 2 "error: half has no configured address on n2
karctl switch set half --address n2=ADDRESS/LENGTH" \
        overlay create third --endpoint node=n1 --endpoint node=n2 --underlay half --yes
    node 1 switch delete half --yes >/dev/null 2>&1
    nodes_settle 30
    world_was=""
    refused host 2 "error: there is no interface eth3 on n3
why: overlay third has this interface as its underlay
fix: choose another underlay interface
see: karctl nic list --node n3" \
        overlay create third --endpoint node=n2,address=10.99.0.2 --endpoint node=n3,address=10.99.0.3 --underlay eth3 --yes
    refused host 3 "error: eth2 has no static address on n1
why: overlay third requires a static address for its endpoint
fix: give eth2 a static address
run: karctl nic set n1/eth2 --address ADDRESS/LENGTH" \
        overlay create third --endpoint node=n2,address=10.99.0.2 --endpoint node=n1,address=10.99.0.1 --underlay eth2 --yes
    ip -n n1 addr add 10.99.0.1/24 dev eth2 valid_lft 3000 preferred_lft 3000
    world_was=""
    refused host 3 "error: eth2 has no static address on n1
why: the addresses of eth2 come from DHCP or router advertisements, and may change" \
        overlay create third --endpoint node=n2,address=10.99.0.2 --endpoint node=n1,address=10.99.0.1 --underlay eth2 --yes
    ip -n n1 addr del 10.99.0.1/24 dev eth2
    world_was=""
    refused moves-ends 3 "warning: changing nic n2/eth1 moves the endpoints of
--yes" nic set eth1 --node n2 --address 198.51.100.22/24
    refused loses-ends 1 "lose their address on nic n2/eth1
--yes" nic delete eth1 --node n2
    for i in 1 2 3; do
        check "an end that moves is in the plan of all that send to it, asked on n$i" \
            "$(node $i nic set eth1 --node n2 --address 198.51.100.22/24 --dry-run -o json |
                gojq -r '[.nodes[] | select(.operations | length > 1) | .node] | sort | join(" ")')" "n1 n2 n3"
    done
    ip link set eth1-1 down
    until_carrier 1 eth1 0
    refused host 3 "error: eth1 is inactive on n1
why: eth1 has no link
fix: check the cable of eth1, or choose another interface
see: karctl nic show eth1 --node n1" \
        overlay create third --endpoint node=n3 --endpoint node=n1 --underlay eth1 --yes
    ip link set eth1-1 up
    until_carrier 1 eth1 1

    refused overlay-vni 2 "error: VNI 7002 is taken
karctl overlay show mesh" overlay create third --node n1,n2 --underlay eth1 --vni 7002 --yes
    refused overlay-vni 2 "error: there is no VNI pool red
karctl cluster set --vni-pool red=FIRST-LAST" overlay create third --node n1,n2 --underlay eth1 --vni red --yes
    done_on 1 cluster set --vni-pool red=7002-7002 --yes
    refused overlay-vni 3 "error: no VNI is left in pool red for overlay third
karctl cluster set --vni-pool red=FIRST-LAST" overlay create third --node n1,n2 --underlay eth1 --vni red --yes
    refused_docs schema 3 "error: vni
fix:" <<<'{kind: overlay, name: third, nodes: [n1, n2], spec: {underlay: eth1, vni: 0}}'
    refused_docs schema 3 "error: vni
fix:" <<<'{kind: overlay, name: third, nodes: [n1, n2], spec: {underlay: eth1, vni: 16777216}}'
    refused overlay-tunnel 3 "error: n1/eth1 and n2/eth1 are already connected by a tunnel
karctl overlay create third --node n1,n2 --underlay eth1
karctl overlay show pair" \
        overlay create third --endpoint node=n2 --endpoint node=n1 --underlay eth1 --yes

    refused immutable 3 "error: the vni of overlay pair cannot be changed
karctl overlay delete pair && karctl overlay create pair --endpoint node=n1 --endpoint node=n2 --underlay eth1 --vni 7009" \
        overlay set pair --vni 7009
    refused overlay-fixed 3 "error: the underlay of overlay pair cannot be changed
karctl overlay delete pair" \
        overlay set pair --underlay eth2 --yes
    refused overlay-fixed 2 "error: the endpoints of overlay pair cannot be changed
karctl overlay delete pair" \
        overlay set pair --endpoint node=n1 --endpoint node=n3
    applied 3 <<<'{kind: overlay, op: set, name: mesh, nodes: [n1, n2]}'
    check_none "a mesh's nodes can be changed: the kernels" witness_all
    check_none "it is gone from n3" ifname_of mesh -n n3
    applied 2 <<<'{kind: overlay, op: set, name: mesh, nodes: all}'
    check_none "joined to a switch of its name on every node" witness_all
    refused isolates 3 "warning: deleting overlay mesh isolates VM db-1
karctl port set n1/db --switch NAME" overlay delete mesh

    done_on 1 overlay create side --node side=1 --underlay eth1 --yes
    check "a member by its label has it" "$(ifname_of side -n n1)" side
    check_none "another node has not" ifname_of side -n n2
    check "who joins by label is in the plan of who sends to it" \
        "$(node 2 node label n2 side=1 --dry-run -o json |
            gojq -r '[.nodes[] | select(.operations | length > 0) | .node] | sort | join(" ")')" "n1 n2 n3"
    done_on 3 node label n2 side=1
    check_none "it follows the membership: the kernels" witness_all
    check "n2 has it" "$(ifname_of side -n n2)" side
    refused labels 1 "warning: changing the labels of n2 removes overlay side from the node
--yes" node set n2 --labels side=0
    done_on 1 node set n2 --labels side=0 --yes
    check_none "and leaves again: the kernels" witness_all
    done_on 2 overlay delete side --yes
    check_none "deleted without residue: the kernels" witness_all
}

# The other end is silent although its link is up; then its node is gone.
rules_presence() {
    ip link set eth1-3 nomaster
    refused host 1 "error: n3 (198.51.100.3) does not answer n2 (198.51.100.2) through eth1
why: overlay third would carry no traffic between these nodes
fix: check the cable, trunk and VLAN tag between eth1 on n2 and eth1 on n3
     repeat with --force" \
        overlay create third --endpoint node=n2 --endpoint node=n3 --underlay eth1 --yes
    ip link set eth1-3 master eth1
    node_kill 3
    until_is "n3 is missed" unreachable member 1 n3
    world_was=""
    refused away 1 "error: n3, an endpoint of overlay third, is offline
why: the node last responded
ago, and a tunnel between two nodes needs both
fix: create the overlay when n3 is back, or choose other nodes
see: karctl node list" \
        overlay create third --endpoint node=n2 --endpoint node=n3 --underlay eth1 --yes
    told away 2 "warning: overlay third starts without n3
why: the node is unreachable
fix: no action is needed: a node joins the overlay when it returns
see: karctl node list" \
        overlay create third --node all --underlay eth1
    on 2 overlay create third --node all --underlay eth1 --yes
    check "a mesh is made without it ($err)" "$code" 0
    check_has "n3 waits" "$out" "n3 ! waiting"
    node_start 3
    node_ready 3
    nodes_settle 120
    until_none "it joins when it returns: the kernels" witness_all
    done_on 3 overlay delete third --yes
}

early_links() {
    local i
    for i in 1 2 3; do ip -n n$i -o link | found early || return; done
}
# Who decides the claims cannot be asked: nothing is built on either side until it can.
rules_reservation() {
    ip link set eth0-2 down
    until_is "n1 is missed" unreachable member 2 n1
    on 2 overlay create early --node n2,n3 --underlay eth1 --vni 7005 --yes --no-wait
    check "cut off, an overlay is taken down: exit ($err)" "$code" 0
    check "it is pending" "$(state_of 2 overlay early n2)" pending
    done_on_both_sides
    check_none "nothing is built before its VNI is reserved" early_links
    ip link set eth0-2 up
    nodes_settle 120 || check "together again" "$nodes_lack" ""
    check "who asked too late is refused, and says by whom" \
        "$(node 3 conflicts -o json | gojq -r '[.not_admitted[], .pending[]] | map(select(.name == "early")) | .[0].reason.what')" "VNI 7005 is taken"
    check_none "nothing of it is built anywhere" early_links
    check "who had it has it" "$(node 2 overlay show first -o json | gojq .vni)" 7005
    on 1 overlay delete early --yes
    check "given up ($err)" "$code" 0
    done_on 1 overlay delete first --yes
}
done_on_both_sides() {
    on 1 overlay create first --node n1,n3 --underlay eth1 --vni 7005 --yes
    check "meanwhile n1 gives that VNI to another ($err)" "$code" 0
}

rules_underlay() {
    check_none "eth1 has an address on every node" nodes_address eth1 198.51.100
    applied 1 <<'END'
{kind: switch, name: core, nodes: [n1, n2, n3]}
---
{kind: switch, name: lan, nodes: [n2], spec: {uplink: eth2}}
---
{kind: port, name: web, nodes: [n2], spec: {switch: lan, owner: web-1, mac: "02:00:00:00:00:77"}}
---
{kind: overlay, name: pair, spec: {endpoints: [{node: n1}, {node: n2}], underlay: eth1, vni: 7001}}
---
{kind: overlay, name: mesh, nodes: all, spec: {underlay: eth1, vni: 7002}}
---
{kind: port, name: db, nodes: [n1], spec: {switch: mesh, owner: db-1}}
END
    rules_cluster
    rules_plan
    rules_switch
    rules_port
    rules_overlay
    rules_presence
    rules_reservation
    rules_rival
    check_none "everything is deleted, asked for on n3" nodes_empty 3
    nodes_settle 120
    check_none "deleted without residue: the kernels" witness_all
    world_was=""
}

# --- over VLANs, where the kernel has them -------------------------------------------------------

rules_vlan() {
    applied 1 <<'END'
{kind: vlan, name: storage, nodes: all, spec: {parent: eth1, tag: 110, address: {n1: 10.0.110.1/24, n2: 10.0.110.2/24, n3: 10.0.110.3/24}}}
---
{kind: vlan, name: back, nodes: [n2], spec: {parent: eth2, tag: 120, address: 10.0.120.2/24}}
---
{kind: vlan, name: bare, nodes: [n1, n3], spec: {parent: eth1, tag: 130}}
---
{kind: vlan, name: odd, nodes: [n1, n3], spec: {parent: eth1, tag: 140, address: {n1: 10.0.140.1/24, n3: 10.0.141.3/24}}}
---
{kind: switch, name: tagged, nodes: [n2], spec: {uplink: back}}
---
{kind: port, name: vm, nodes: [n2], spec: {switch: tagged, owner: vm-1}}
---
{kind: overlay, name: pair, spec: {endpoints: [{node: n1, vlan: storage}, {node: n2, vlan: storage}], vni: 7001}}
---
{kind: overlay, name: mesh, nodes: all, spec: {vlan: storage, vni: 7002}}
---
{kind: port, name: db, nodes: [n1], spec: {switch: mesh, owner: db-1}}
---
{kind: switch, name: plain, nodes: [n2], spec: {uplink: eth3}}
END
    check_none "a kernel interface for each VLAN, on every node" witness_all
    done_on 1 vlan create outer --node n3 --parent eth2 --tag 300 --protocol 802.1ad
    check "802.1ad, typed on n1, in the kernel of n3" \
        "$(ip -n n3 -d -j link show dev outer | gojq -r '.[0].linkinfo.info_data | "\(.protocol) \(.id)"')" "802.1ad 300"
    done_on 2 vlan delete outer
    refused gateway 3 "error: gateway 10.0.9.1 of vlan n2/other is outside its subnet on n2
onlink" \
        vlan create other --node n2 --parent eth2 --tag 5 --address 10.0.8.2/24 --gateway 10.0.9.1
    refused vlan-dhcp 3 "error: vlan n2/other has both a static address and DHCP on n2" \
        vlan create other --node n2 --parent eth2 --tag 5 --address 10.0.8.2/24 --dhcp

    refused_docs schema 1 "error: tag
fix:" <<<'{kind: vlan, name: other, nodes: [n2], spec: {parent: eth2, tag: 0}}'
    refused_docs schema 1 "error: tag
fix:" <<<'{kind: vlan, name: other, nodes: [n2], spec: {parent: eth2, tag: 4095}}'
    refused vlan-tag 3 "error: VLAN tag 110 is taken on n2
karctl vlan show storage" vlan create other --node n2 --parent eth1 --tag 110
    refused vlan-tag 3 "error: VLAN tag 110 is taken on n2
karctl cluster set --vlan-tags-unique parent
karctl vlan show storage" \
        vlan create other --node n2 --parent eth2 --tag 110
    refused host 1 "error: there is no interface eth3 on n3
why: eth3 is required to carry vlan n3/other
fix: choose another interface
see: karctl nic list --node n3" vlan create other --node n3 --parent eth3 --tag 5
    refused host 2 "error: lo cannot carry vlan n3/other
why: lo is the loopback interface of n3
fix: choose another interface
see: karctl nic list --node n3" vlan create other --node n3 --parent lo --tag 5
    refused vlan-parent 3 "error: other cannot be the parent of vlan n2/other on n2" vlan create other --node n2 --parent other --tag 5
    ip link set eth2-3 down
    until_carrier 3 eth2 0
    done_on 1 vlan create other --node n1,n3 --parent eth2 --tag 5 --yes
    check_has "without a link it is prepared" "$err" "eth2 is inactive on n3"
    until_is "it waits for the cable" "active no-connectivity" \
        eval 'echo "$(state_of 2 vlan other n1) $(state_of 2 vlan other n3)"'
    ip link set eth2-3 up
    until_carrier 3 eth2 1
    until_is "and works with it" active state_of 2 vlan other n3
    done_on 1 vlan delete other --yes
    ip -n n3 link add link eth2 name theirs type vlan id 333
    world_was=""
    refused host 1 "error: VLAN tag 333 is taken on n3
why: interface theirs on eth2, which kar does not manage, uses this tag
fix: choose another tag, or adopt that interface" vlan create other --node n3 --parent eth2 --tag 333
    ip -n n3 link del theirs

    check "asked on n3, the list has every node's" \
        "$(node 3 vlan list -o json | gojq -r '[.[] | "\(.name) \(.spec.tag)"] | sort | join(", ")')" "back 120, bare 130, odd 140, storage 110"
    on 3 vlan list
    check_has "with tag, address, parent, status" "$out" "back"
    check "details from n2's kernel" \
        "$(node 3 vlan show back --node n2 -o json | gojq -r '.live.n2 | "\(.mtu) \(.parent) \(.master) \(.stats.rx_packets | type) \(.mac | length)"')" \
        "1500 eth2 tagged number 17"
    check "the address of a switch's uplink is on the switch" \
        "$(ip -n n2 -j -4 addr show to 10.0.120.2 | gojq -r '.[].ifname')" tagged

    refused isolates 3 "warning: deleting vlan n2/back isolates switch n2/tagged, VM vm-1
--yes" vlan delete back
    refused isolates 2 "warning: deleting vlan storage isolates overlay mesh, overlay pair, VM db-1
through storage on n1, n2, n3" vlan delete storage

    done_on 1 vlan create other --node n2 --parent eth3 --tag 5 --address 10.5.0.2/24
    check "a VLAN beside a switch on one NIC" \
        "$(ip -n n2 -j link show dev eth3 | gojq -r '.[0].master') $(ip -n n2 -j addr show dev other | gojq -r '.[0].addr_info[0].local')" "plain 10.5.0.2"
    done_on 1 vlan delete other

    refused overlay-underlay 2 "error: there is no VLAN back on n3
karctl vlan create back --node n3 --parent NIC --tag TAG --address ADDRESS/LENGTH" \
        overlay create third --endpoint node=n1,vlan=storage --endpoint node=n3,vlan=back
    refused overlay-underlay 2 "error: vlan bare has no static address on n3
karctl vlan set bare --address n3=ADDRESS/LENGTH" \
        overlay create third --endpoint node=n1,vlan=storage --endpoint node=n3,vlan=bare
    refused overlay-subnet 2 "error: the endpoints of overlay third on n1 and n3 cannot reach each other" \
        overlay create third --endpoint node=n1,vlan=odd --endpoint node=n3,vlan=odd
    refused overlay-underlay 2 "error: 10.0.110.9 is not an address of vlan storage on n3
karctl vlan show storage" \
        overlay create third --endpoint node=n1,vlan=storage --endpoint node=n3,vlan=storage,address=10.0.110.9
    on 1 vlan set bare --dhcp --no-wait # nobody serves any
    nodes_settle 120
    refused overlay-underlay 2 "error: vlan bare has no static address on n3
instead of DHCP" \
        overlay create third --endpoint node=n1,vlan=storage --endpoint node=n3,vlan=bare
    done_on 1 vlan set bare --no-dhcp
    ip link set eth1-3 down
    until_carrier 3 eth1 0
    refused host 2 "error: vlan storage is not active on n3
why: the parent of storage has no link
fix: repair the VLAN first
see: karctl vlan show storage" \
        overlay create third --endpoint node=n1,vlan=storage --endpoint node=n3,vlan=storage
    ip link set eth1-3 up
    until_carrier 3 eth1 1
    ip link set eth1-3 nomaster
    refused host 2 "error: n3 (10.0.110.3) does not answer n1 (10.0.110.1) through storage
why: overlay third would carry no traffic between these nodes
fix: check the cable, trunk and VLAN tag between storage on n1 and storage on n3
     repeat with --force" \
        overlay create third --endpoint node=n1,vlan=storage --endpoint node=n3,vlan=storage
    ip link set eth1-3 master eth1
    refused moves-ends 3 "warning: changing vlan storage moves the endpoints of overlay mesh, overlay pair" vlan set storage --address n1=10.0.110.1/24,n2=10.0.110.22/24,n3=10.0.110.3/24
    refused overlay-tunnel 3 "error: n1/storage and n2/storage are already connected by a tunnel
karctl overlay create third --node n1,n2 --vlan storage
karctl overlay show pair" \
        overlay create third --endpoint node=n2,vlan=storage --endpoint node=n1,vlan=storage
    refused overlay-fixed 3 "error: the vlan of overlay mesh cannot be changed
karctl overlay delete mesh" overlay set mesh --vlan odd
    until_none "over VLANs: the kernels" witness_all # once n3 is heard again
}

# A name that n3 gave on n1 while it was cut off, and that n1 was granted for n1 and n3: it is refused on
# n1 alone, and all nodes say the same of it, also n3, where it runs.
rules_rival() {
    local i
    ip link set eth0-3 down
    on 3 switch create both --node n1 --no-wait --yes
    check "cut off, n3 is asked for a switch on n1 ($err)" "$code" 0
    on 1 switch create both --node n1,n3 --no-wait --yes
    check "n1 for one of that name on both ($err)" "$code" 0
    ip link set eth0-3 up
    nodes_settle 120
    for i in 1 2 3; do
        on $i conflicts
        check_has "what lost, asked on n$i" "$out" "switch both is blocked: the name both is taken on n1
  why: the conflicting object is switch n1/both"
    done
    check_none "the kernels" witness_all
    done_on 2 switch delete n1/both --yes
    check "the other one takes its place" "$(witness_all)$(node 2 conflicts)" "no conflicts"
    done_on 2 switch delete both --yes
}

member() { node "$1" node list -o json | gojq -r --arg n "$2" '.[] | select(.name == $n).member.member'; }
until_carrier() { # number, interface, 0 or 1: also kard has seen it
    local want=inactive
    [ "$3" = 0 ] || want=active
    until_is "n$1: $2 is $want" $want eval "node $1 nic show $2 -o json | gojq -r .state"
}

# --- the run -------------------------------------------------------------------------------------

nodes_make 3
nodes_wire eth1
nodes_wire eth2
for i in 1 2; do
    ip link add eth3-$i type veth peer name eth3 netns n$i && ip link set eth3-$i up && ip -n n$i link set eth3 up || exit 1
done
witness_begin
nodes_join
for i in 1 2; do node 1 node label n$i side=$((i == 1)) >/dev/null || exit 1; done
world_is_watched # it gives n3 its label
if [ -z "${KAR_HOST_LACKS_ONLY:-}" ]; then
    rules_underlay
fi
if section "the rules of VLANs, and overlays over them" vlan; then
    rules_vlan
fi
check_none "no fault in a log" nodes_log_faults
nodes_stop
lab_end
