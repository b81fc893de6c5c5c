#!/usr/bin/env bash
# karctl guest list on real kernels: guests with and without a port on each kind of switch, where their
# addresses come from, and a node that is silent. With "old", n2 runs the release $RELEASE.
#
#      n1: web (port), plain (no port), pve ── fwbr100i0 ── lan     n2: far (port) ── red (overlay)
#          leased ── nat      other ── br0 (not kar's)      app (port) ── fast     n2: dhcp2 ── nat2
#
# test: netns 30s 30%
# test.old: netnslong 15s 30% RELEASE=d363fe49 old
# shellcheck disable=SC2317 # functions are called through until_is
. "$(dirname "$0")/release.sh"
[ "${1:-}" != old ] || release_build "${RELEASE:-d363fe49}"
. "$(dirname "$0")/lease_lib.sh"

listed() { node 1 guest list -o json "${@:2}" | gojq -r "$1"; } # program of gojq, arguments
names() { listed '[.guests[].name] | join(" ")' "$@"; }
# "NODE NETWORK MAC ADDRESS(SOURCE)…"
row() {
    listed ".guests[] | select(.name == \"$1\")"' | [.node, .network, .macs[0]?,
        (.addresses[]? | "\(.address)(\(.source))")] | join(" ")'
}
speaks() { on "$1" ping -c 1 -W 0.1 "$2" >/dev/null 2>&1; }

nodes_make 2
nodes_wire eth1 198.51.100
KARD_ROOT=$LAB_DIR/n1 vale_start nsenter --net=/run/netns/n1 --
for i in 1 2; do tenant_guest_service $i; done
nodes_join
nodes_address eth1 198.51.100
must 1 switch create lan --node all

if [ "${1:-}" = old ]; then
    node_kill 2
    KARD=$release_kard node_start 2
    node_ready 2
    guest_make 2 far lan
    plug 2 plain lan
    until_is "an older node's guests are marked" "far connected outdated, v-plain connected outdated" \
        listed '[.guests[] | "\(.name) \(.state) \(.partial)"] | join(", ")'
    check_has "and the list says so" "$(node 1 guest list 2>&1)" "n2: an older kard"
    plug 1 bare lan && ip -n bare address add 10.6.0.1/24 dev eth0
    until_is "it accepts a search for guests" "n1 null" \
        eval "node 1 why 10.6.0.1 10.6.0.2 -o json | gojq -r '\"\(.from.node) \(.silent)\"'"
    lab_end
fi

must 1 overlay create red --node all --underlay eth1
must 1 switch create nat --subnet 10.20.0.0/24
must 2 switch create nat2 --subnet 10.21.0.0/24
must 1 vale create fast
guest_make 1 web lan 10.9.0.1/24
guest_make 1 app --vale=fast 10.7.0.1/24
guest_make 2 far red 10.9.0.1/24
plug 1 plain lan && ip -n plain address add 10.9.0.2/24 dev eth0
plug 1 leased nat
plug 2 dhcp2 nat2
ip -n n1 link add br0 up type bridge && ip -n n1 address add 10.8.0.254/24 dev br0
plug 1 other br0 && ip -n other address add 10.8.0.1/24 dev eth0
ip netns add pve
ip -n n1 -batch - <<'END' || exit 1
link add fwbr100i0 up type bridge
link add fwln100i0 up master fwbr100i0 type veth peer name fwpr100p0
link set fwpr100p0 up master lan
link add veth100i0 up master fwbr100i0 type veth peer name eth0 address bc:24:11:aa:01:02 netns pve
END
ip -n pve link set eth0 up && ip -n pve address add 10.9.0.3/24 dev eth0
ip netns exec plain sleep 1h &

# --- addresses ---
speaks other 10.8.0.254
until_is "an address is learned before anybody lists guests" "n1 br0 $(mac_of other) 10.8.0.1(learned)" row v-other
lease leased >/dev/null && lease dhcp2 >/dev/null
speaks plain 10.9.0.1
speaks pve 10.9.0.1
speaks app 10.7.0.2
speaks far 10.9.0.9
until_is "each guest once, by its best name" "app dhcp2 far leased v-other v-plain veth100i0 web" names
until_is "a port" "n1 lan $(mac_of web) 10.9.0.1(learned)" row web
until_is "no port" "n1 lan $(mac_of plain) 10.9.0.2(learned)" row v-plain
until_is "behind a firewall bridge" "n1 lan bc:24:11:aa:01:02 10.9.0.3(learned)" row veth100i0
until_is "an overlay on another node" "n2 red $(mac_of far) 10.9.0.1(learned)" row far
until_is "a fast switch" "n1 fast $(mac_of app) 10.7.0.1(learned)" row app
until_is "a lease" "n1 nat $(mac_of leased) $(address_of leased)(lease)" row leased
until_is "a process is a detail" "sleep $!" listed '.guests[].process' v-plain
ip -n n1 neighbour add 10.8.0.7 lladdr "$(mac_of other)" dev br0
check "the neighbour table" "$(listed '.guests[].addresses[1].source' 10.8.0.7)" neighbor
mac=$(mac_of plain)
ip -n plain link set eth0 arp off && on plain sh -c 'echo 1 >/proc/sys/net/ipv6/conf/eth0/disable_ipv6'
bridge -n n1 fdb del "$mac" dev v-plain master
check "a quiet guest keeps its addresses" "$(row v-plain)" "n1 lan $mac 10.9.0.2(learned)"

# Address conflict detection probes the gateway's own address every few seconds.
counter_start leased 'arp daddr ip != 10.20.0.1'
for _ in 1 2 3; do names >/dev/null; done
check "listing sends no probe" "$(counted leased)" none
node 1 why leased n1/nat/10.20.0.250 >/dev/null
until_is "a trace does" some counted leased

# --- filters ---
check "one address in two networks" "$(names 10.9.0.1)" "far web"
check "Cisco's spelling of a MAC address" "$(names bc24.11aa)" veth100i0
check "--node" "$(names --node n2)" "dhcp2 far"
check "--network" "$(names --network lan)" "v-plain veth100i0 web"
check_has "the table" "$(node 1 guest list bc-24-11 | tr -s ' ')" "veth100i0 10.9.0.3 bc:24:11:aa:01:02 lan n1 veth100i0"
check_has "why takes a row's node and interface" "$(node 2 why n1/fwpr100p0)" lan

verdict() { node 2 why "$@" -o json | gojq -r .verdict; }
ip -n plain link set eth0 arp on
check "a guest with a static address is traced" "$(verdict n1/lan/10.9.0.3 n1/lan/10.9.0.2)" passes
check "but not one that is not there" "$(verdict n1/lan/10.9.0.3 n1/lan/10.9.0.99)" unknown
for i in 1 2; do plug $i bare$i red && ip -n bare$i address add 10.6.0.$i/24 dev eth0; done
ends() { node 1 why "$@" -o json | gojq -r '[.verdict, (.from, .to | .name // .node // "-")] | join(" ")'; }
until_is "or by its address alone" "passes n1 n2" ends 10.6.0.1 10.6.0.2
check "also to a port" "$(ends 10.6.0.1 far)" "passes n1 far"
check "which is found by its guest's address, in the source's network" "$(ends 10.6.0.1 10.9.0.1)" "passes n1 far"
check_has "an address in two networks is ambiguous" "$(node 1 why 10.9.0.1 10.6.0.9 2>&1)" "n2/red/10.9.0.1"
check "unless the destination decides" "$(ends 10.9.0.1 10.6.0.1)" "passes far n1"
check "a destination that is not there" "$(ends 10.6.0.1 10.6.0.9)" "unknown n1 -"
for i in 1 2; do ip -n n$i link delete v-bare$i; done

# --- guests that are cut off ---
state() { listed ".guests[] | select(.name == \"$1\")"' | "\(.state) \(.network)"'; }
causes() { { node 2 status -o json || [ $? = 1 ]; } | gojq -r '[.causes[] | "\(.name): \(.reason.why)"] | join(", ")'; }
break_of() { node 2 why "$1" -o json | gojq -r 'if .broken then .steps[.broken].reason.why else "none" end'; }
victims() { node 2 issue list -o json "$@" | gojq -r '[.[].guests[]?.name] | unique | join(" ")'; }
ip -n n1 link set v-plain nomaster
until_is "an issue lists a detached guest, and no other" v-plain victims --object lan
check "which is disconnected" "$(state v-plain)" "disconnected lan"
check_has "its path breaks" "$(break_of v-plain)" "removed the port"
check "that of its neighbour does not" "$(break_of web)" none
ip -n n1 link set v-plain master lan

chain_breaks() { # name in the list, command, reason, repair
    ip -n n1 -batch - <<<"link set $2"
    until_is "$2: the guest is listed once" "disconnected lan" state "$1"
    check_has "$2: with the fix" "$(node 2 guest list 2>&1)" "ip link set $4"
    check "$2: why" "$(break_of "$1"), $(break_of web)" "$3, none"
}
chain_breaks veth100i0 "fwln100i0 nomaster" "fwln100i0 is not attached to fwbr100i0" "fwln100i0 up master fwbr100i0"
check_none "a short break is no fault" eval 'causes | found fwbr'
until_is "one that lasts is the switch's" "lan: fwln100i0 is not attached to fwbr100i0" causes
until_is "and its issue has the guest" "v-plain veth100i0" victims --object lan
must 1 port create tap100i0 --node all --switch lan --type existing
until_is "or the port's" "tap100i0: fwln100i0 is not attached to fwbr100i0" causes
check "kar does not repair it" "$(ip -n n1 -j link show fwln100i0 | gojq -r '.[0].master')" null
until_is "the port's issue" tap100i0 victims --object tap100i0
chain_breaks tap100i0 $'fwln100i0 master fwbr100i0\nlink set veth100i0 nomaster' \
    "veth100i0 is not attached to fwbr100i0" "veth100i0 up master fwbr100i0"
chain_breaks tap100i0 $'veth100i0 master fwbr100i0\nlink set fwbr100i0 down' "fwbr100i0 of Proxmox VE is down" "fwbr100i0 up"
chain_breaks tap100i0 $'fwbr100i0 up\nlink set fwln100i0 down' "fwln100i0 of Proxmox VE is down" "fwln100i0 up"
ip -n n1 link set fwln100i0 up
until_is "a repaired chain is healthy" "" causes
check "and its guest connected" "$(state tap100i0), $(break_of veth100i0)" "connected lan, none"
must 1 port delete tap100i0 --yes

# --- a cloned MAC address ---
for i in 1 2; do
    ip netns add clone$i
    ip -n n$i link add v-clone$i up master red type veth peer name eth0 address 02:00:00:00:0c:01 netns clone$i
    ip -n clone$i link set eth0 up && ip -n clone$i address add 10.9.0.2$i/24 dev eth0
done
for i in 2 1; do
    until_is "clone $i is heard" "n$i red 02:00:00:00:0c:01 10.9.0.2$i(learned)" eval "speaks clone$i 10.9.0.1; row v-clone$i"
done
check "and the other keeps its own addresses" "$(row v-clone2)" "n2 red 02:00:00:00:0c:01 10.9.0.22(learned)"
for i in 1 2; do ip -n n$i link delete v-clone$i; done

# --- traffic ---
on other ping -q -s 1400 -i 0.01 -w 120 10.8.0.254 >/dev/null 2>&1 &
busiest() { node 2 top port -o json | gojq -r '.rows[0] | select(.tx_bps > 100000).key'; }
until_is "a guest outside kar's switches is ranked" port/v-other@n1 busiest
until_is "and has a rate" true listed '.guests[].tx_bps > 100000' v-other
kill $!
metrics=$(node 1 metrics)
check_has "the dashboard gets a guest without an owner" "$metrics" 'kar_guest_info{name="web",switch="lan",vm="web"} 1'
check_has "and no process as its name" "$metrics" 'kar_guest_info{name="v-plain",switch="lan",vm="v-plain"} 1'
check_has "and the traffic of all" "$metrics" 'kar_interface_receive_bytes_total{kind="port",name="v-other"'

# --- limits ---
for ((i = 0; i < 3000; i++)); do
    printf 'fdb add 02:00:00:00:%02x:%02x dev v-plain master dynamic\n' $((i / 256)) $((i % 256))
done | bridge -n n1 -batch - && bridge -n n1 fdb replace "$mac" dev v-plain master dynamic
check "thousands of MAC addresses are one row" "$(listed '.guests[] | [.macs[0], (.macs | length), .macs_more] | join(" ")' v-plain)" "$mac 8 2993"

check "the list is complete" "$(listed .complete)" true
node_kill 2
until_is "a silent node's ports and leases" "dhcp2 unknown silent, far unknown silent" \
    listed '[.guests[] | "\(.name) \(.state) \(.partial)"] | join(", ")' --node n2
check "with their addresses" "$(row dhcp2)" "n2 nat2 $(mac_of dhcp2) $(address_of dhcp2)(lease)"
check_has "the list says what it lacks" "$(node 1 guest list 2>&1)" $'the list is incomplete\nno data from n2'
check_none "no sanitizer has spoken" nodes_log_faults
lab_end
