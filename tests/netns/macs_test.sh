#!/usr/bin/env bash
# Who is where: MAC tables of all nodes, asked from any of them, and the way to an address, a guest or
# an object, which ends where it is broken.
#
#      n1  db1 ── red ═════╗ tunnels on eth1        app ── lan ── eth2 ─┐
#      n2  web1 ── red ════╣ 198.51.100.N                  lan ── eth2 ─┼─ one wire
#      n3          red ════╝              cache, old ── lan ── eth2 ─┘
#          alone: n2 has a switch `own` with a guest that no other node sees
#
# test: netns 25s 25%
# needs: vlan_filtering
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"

guest() { # node, port, MAC, address
    ip netns add "g-$2"
    ip -n "n$1" link set "$2-gst" netns "g-$2" name eth0 address "$3"
    ip -n "g-$2" addr add "$4" dev eth0
    ip -n "g-$2" link set eth0 up
}
in_guest() { # port, command…
    local port=$1
    shift
    nsenter --net="/run/netns/g-$port" -- "$@" >/dev/null 2>&1
}
ask() { # number, karctl's arguments: its exit code in $code, what it said in $out and $err
    node "$@" >"$LAB_DIR/out" 2>"$LAB_DIR/err"
    code=$?
    out=$(<"$LAB_DIR/out") err=$(<"$LAB_DIR/err")
}
# One row of `switch macs`, asked on n3: "port from behind guest vlan".
row() { # MAC, node, switch
    node 3 switch macs -o json | gojq -r --arg m "$1" --arg n "$2" --arg s "$3" '
        .macs[] | select(.mac == $m and .node == $n and .switch == $s)
        | [(if .from == "tunnel" then "device" else .port end), .from, .behind // "-", .guest // "-", .vlan // "-"]
        | join(" ")'
}
broken() { # number, what: "node kind name", or "nowhere"
    node "$1" why "$2" -o json | gojq -r 'if .broken then .steps[.broken] | "\(.node) \(.kind) \(.name)" else "nowhere" end'
}

nodes_make 3
nodes_wire eth1 198.51.100
nodes_wire eth2
nodes_join
nodes_settle 30 || check "the cluster is at rest" "$nodes_lack" ""
nodes_address eth1 198.51.100
filtering=false
kernel_has vlan_filtering && filtering=true
node 1 apply --yes -f - >"$LAB_DIR/out" 2>&1 <<Y
{kind: overlay, name: red, nodes: all, spec: {underlay: eth1}}
---
{kind: switch, name: lan, nodes: all, spec: {uplink: eth2}}
---
{kind: switch, name: own, nodes: [n2], spec: {vlan_filtering: $filtering}}
---
{kind: port, name: db1, nodes: [n1], spec: {switch: red, type: veth}}
---
{kind: port, name: app, nodes: [n1], spec: {switch: lan, type: veth}}
---
{kind: port, name: web1, nodes: [n2], spec: {switch: red, type: veth, owner: shop}}
---
{kind: port, name: far, nodes: [n2], spec: {switch: own, type: veth$($filtering && echo ', vlan: 20')}}
---
{kind: port, name: cache, nodes: [n3], spec: {switch: lan, type: veth}}
Y
code=$?
check "switches and ports ($(cat "$LAB_DIR/out"))" "$code" 0
guest 1 db1 52:54:00:00:00:01 10.9.0.1/24
guest 1 app 52:54:00:00:00:04 10.8.0.1/24
guest 2 web1 52:54:00:00:00:02 10.9.0.2/24
guest 2 far 52:54:00:00:00:05 10.7.0.5/24
guest 3 cache 52:54:00:00:00:03 10.8.0.3/24
in_guest far ping -c 1 -W 1 10.7.0.6
in_guest db1 ping -c 2 -i 0.2 -W 5 10.9.0.2
check "guests reach each other through the tunnel" $? 0
in_guest app ping -c 2 -i 0.2 -W 5 10.8.0.3
check "and through the uplink" $? 0

# --- tables ----------------------------------------------------------------------------------------
check "a guest is behind its port" "$(row 52:54:00:00:00:02 n2 red)" "web1 port - shop -"
check "another node has it behind the tunnel, and knows who it is" "$(row 52:54:00:00:00:02 n1 red)" "device tunnel n2 shop -"
check "a guest on the uplink's network" "$(row 52:54:00:00:00:03 n1 lan)" "eth2 uplink - - -"
if section "a guest in a VLAN" vlan_filtering; then
    check "a guest in a VLAN" "$(row 52:54:00:00:00:05 n2 own)" "far port - - 20"
fi
ask 3 switch macs
check "the table is shown" "$code" 0
check_none "it fits in 80 columns" awk 'length > 80' <<<"$out"
check "a line says where somebody is, and who" "$(grep -cE '^52:54:00:00:00:02 +red .*n2 +web1 +shop ' <<<"$out")" 1
check "other nodes' own interfaces are named, too" \
    "$(node 3 switch macs red -o json | gojq -r --arg m "$(ip -n n2 -j link show red | gojq -r '.[0].address')" \
        '[.macs[] | select(.mac == $m and .node == "n1") | .host] | first')" n2
ask 1 switch macs lan --node n3
check "one switch on one node" "$(awk 'NR > 1 {print $2, $3}' <<<"$out" | sort -u)" "lan n3"
# Asked one after the other: somebody may be learned in between.
by_both_names() { diff <(node 1 switch macs n3/lan -o name | sort) <(node 1 switch macs lan --node n3 -o name | sort); }
until_none "the same as NODE/NAME" by_both_names
ask 1 switch macs --limit 2
check "as many rows as are asked for" "$(wc -l <<<"$out")" 3
check_has "the rest is told, and how to see it" "$err" "2 of "
check_has "by naming a switch" "$err" "name a switch"
ask 1 switch macs nowhere
check "an unknown switch" "$code" 5
check_has "is called so" "$err" "there is no switch nowhere"
ask 1 switch macs lan --node n9
check "an unknown node" "$code: $(head -n 1 <<<"$err")" "3: error: there is no node n9"

# --- show ------------------------------------------------------------------------------------------
check "show has the MAC table of a switch on another node" \
    "$(node 1 switch show own -o json | gojq -r '.live.n2.macs[] | select(.mac == "52:54:00:00:00:05") | .port')" far
check "and of every node of one that spans them" \
    "$(node 1 switch show lan -o json | gojq -r '[.live | to_entries[] | select(.value.macs) | .key] | sort | join(" ")')" "n1 n2 n3"
check "a list has the port count of another node's switch" "$(node 1 switch list | awk '$1 == "own" {print $2, $4}')" "n2 1"
check "and the size of its MAC table, on any kernel" "$(node 1 switch list | awk '$1 == "own" {print $5}')" 1
if out=$(node 1 switch set own --mac-table-max 1 --yes 2>&1); then
    check_has "doctor warns of a full MAC table" "$(node 2 doctor)" "the MAC table of own has 1 entries"
    node 1 switch set own --unset mac_table_max --yes >/dev/null 2>&1
else
    check_has "only an old kernel has no limit for it" "$out" "this kernel lacks"
fi
check_has "as a metric too" "$(node 2 metrics)" 'kar_switch_macs{name="own"} 1'
writable() { node 1 overlay show red -o wide | awk -v field="$1" '$1 == field && $2 ~ /^(yes|no)$/ {print $2}'; }
for row in "underlay no eth2" "vlan no lan" "vni no 77" "ttl yes 9"; do
    read -r field expected value <<<"$row"
    accepted=no
    ! node 1 overlay set red "--$field" "$value" --dry-run >/dev/null 2>&1 || accepted=yes
    check "the property table says whether $field is writable" "$(writable "$field") $accepted" "$expected $expected"
done
check_has "as a table" "$(node 1 switch show own)" "52:54:00:00:00:05"
check_has "what it shows can be applied" "$(node 1 switch show lan -o yaml | node 1 plan -f -)" "nothing to change"

# --- why -------------------------------------------------------------------------------------------
until_none "the new tunnels are probed" lacks "this path is healthy" node 1 why web1
ask 1 why 52:54:00:00:00:02
check "the way to a MAC address, from another node" "$code: $(head -n 1 <<<"$out")" "0: 52:54:00:00:00:02: learned on port web1, on n2"
check "from its port to the wire, from there to the switch here" \
    "$(awk 'NR > 1 && NR < 9 {print $2, $3, $4}' <<<"$out" | paste -sd,)" \
    "n2 port web1,n2 switch red,n2 overlay red,n2 nic eth1,n1 nic eth1,n1 overlay red,n1 switch red"
check_has "with what the tables know" "$out" "forwards to n2"
check_has "and that nothing is broken" "$out" "this path is healthy"
check_none "it fits in 80 columns" awk 'length > 80' <<<"$out"
for what in web1 shop n2/web1 5254.0000.0002; do
    check "the same by $what" "$(node 3 why $what -o json | gojq -r '"\(.node) \(.mac)"')" "n2 52:54:00:00:00:02"
done
check "through an uplink" "$(node 1 why cache -o json | gojq -r '[.steps[] | .node + " " + .name] | join(",")')" \
    "n3 cache,n3 lan,n3 eth2,n1 eth2,n1 lan,n2 eth2,n2 lan"
ask 1 why 198.51.100.3
check "an address of a host" "$code: $(head -n 1 <<<"$out" | sed 's/ (.*)//')" "0: 198.51.100.3: an address of nic eth1, on n3"
ip addr add 10.8.0.254/24 dev eth2
ping -c 1 -W 5 10.8.0.1 >/dev/null
ask 1 why "$(ip -j link show eth2 | gojq -r '.[0].address')"
check "a machine outside the cluster" "$code: $(head -n 1 <<<"$out" | cut -d' ' -f 2-)" "0: not on any node of the cluster, but these nodes have learned it"
check "what each host has of its own is not one thing" \
    "$(node 2 why eth0 -o json | gojq -r '.node, (.also_on | sort[])' | paste -sd' ')" "n2 n1 n3"
check_has "an uplink's network is not probed, and why says so" "$(node 1 why cache)" "nic eth2 on n3: the network beyond it"
check_none "and does not call it whole" found "this path is healthy" <<<"$(node 1 why cache)"
ask 1 why 10.9.0.2
check "a guest's address that no host knows" "$code: $(head -n 1 <<<"$out")" "0: 10.9.0.2 (52:54:00:00:00:02): a guest on port web1, on n2"
ip -n g-web1 addr add fd00:9::2/64 dev eth0 nodad
check "its IPv6 address" "$(node 2 why fd00:9::2 -o json | gojq -r '"\(.node) \(.mac)"')" "n2 52:54:00:00:00:02"
check "a guest in a VLAN of a switch without uplink" "$(node 1 why 10.7.0.5 -o json | gojq -r .found)" "a guest on port far"
ask 1 why 10.9.0.99
check "an address that nobody has" "$code" 5
check_has "what was looked at" "$err" "guests and neighbor tables"
ip -n n3 addr add 10.9.0.33/24 dev red
nsenter --net=/run/netns/n3 ping -c 1 -W 5 10.9.0.2 >/dev/null
check "one that a host has spoken with" "$(node 1 why 10.9.0.2 -o json | gojq -r '"\(.node) \(.mac)"')" "n2 52:54:00:00:00:02"
ask 2 why nobody
check "an unknown name" "$code: $(head -n 1 <<<"$err")" "5: error: nobody was not found"

# --- where it breaks -------------------------------------------------------------------------------
doctor_warnings() {
    node 1 doctor -o json | gojq -r '.checks[] | select(.result != "ok" and (.name | IN("disk", "limits", "netdev", "tun") | not)).what'
}
node_filter_holder 1
until_none "a healthy lab's doctor has no warning, except of the machine that runs it" doctor_warnings
check "a way that works" "$(broken 3 web1)" nowhere
ip link set eth1-2 down
until_is "a cut cable is found, not only the tunnel above it" "n2 nic eth1" broken 1 web1
ask 1 why web1
check "then it ends with 1" "$code" 1
check_has "it says where" "$out" "the path breaks at nic eth1 on n2"
check_has "and how to mend it" "$out" "fix: "
ip link set eth1-2 up
until_is "it is whole again" nowhere broken 1 web1

ip -n g-web1 link set eth0 down
until_is "a guest that is down" "n2 port web1" broken 3 web1
check "also by the address that it had" "$(broken 3 10.9.0.2)" "n2 port web1"
ip -n g-web1 link set eth0 up
until_is "and up" nowhere broken 3 web1

# n1 hears the address of n2's guest from a guest of its own, which tells nobody else.
in_guest db1 ip link set eth0 address 52:54:00:00:00:02
ip -n n1 addr add 10.9.0.11/24 dev red
in_guest db1 ip neigh replace 10.9.0.11 lladdr "$(ip -n n1 -j link show red | gojq -r '.[0].address')" dev eth0
for _ in 1 2 3 4 5 6; do # its kernel announces the new address to all, some time after it was set
    in_guest web1 ping -c 1 -W 1 10.9.0.33
    in_guest db1 ping -c 1 -W 1 10.9.0.11
    ask 3 why 52:54:00:00:00:02
    [ "$code" = 1 ] && break
    sleep 0.5
done
check "two guests with one MAC address" "$code" 1
check_has "are named" "$out" "is also in use on a port of"

in_guest db1 ip link set eth0 address 52:54:00:00:00:01
in_guest web1 ping -c 1 -W 1 10.9.0.77
until_is "and when they no longer have, all is well" nowhere broken 3 52:54:00:00:00:02

ip link del eth2-3
until_is "an uplink that is gone" "n3 switch lan" broken 1 cache

node_kill 2 2>/dev/null
until_is "a node that is away" "n2 node n2" broken 1 far
cause() { node 1 "$@" -o json | gojq -r '[.causes[]? | .reason.what | select(test("n2"))] | join(";")'; }
until_is "it is the cause for a guest elsewhere on its overlay" "n2 is unreachable" cause why db1
check "and once in status" "$(cause status)" "n2 is unreachable"
check_has "which marks it" "$(node 1 status | grep '^ n2')" "at fault"
check_has "doctor names it too" "$(node 1 doctor)" "n2 is unreachable"
check "also for who was heard there" "$(node 3 why 52:54:00:00:00:02 -o json | gojq -r '"\(.node): \(.found)"')" "n2: learned on a port"
ask 1 switch macs
check "tables without it" "$code" 0
check_has "name it" "$err" "no data from n2"
check "in JSON, too" "$(node 1 switch macs -o json | gojq -r '.silent[].node')" n2
check_has "show says that it is not known" "$(node 1 switch show own)" "its live state is unknown"
ask 1 why nobody
check_has "who did not answer is named" "$err" "n2"
node_start 2
node_ready 2

nodes_stop
check_none "no log has a fault" nodes_log_faults
lab_end
