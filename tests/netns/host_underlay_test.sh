#!/usr/bin/env bash
# An overlay uses the static addresses that the hosts have given to its underlay, and follows them.
#
# test: netns 20s 15%
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"

nodes_make 2
nodes_wire eth1
for i in 1 2; do ip -n n$i address add 10.66.0.1$i/24 dev eth1; done
ip -n n1 address add 10.66.0.5/32 dev eth1
nodes_join
unreached() { ip netns exec n1 ping -c 1 -W 1 "$1" >/dev/null || echo "no answer from $1"; }

said=$(node 1 overlay create blue --node all --underlay eth1 --subnet 10.99.0.0/24 --yes 2>&1)
check "the command waits for the tunnels: $said" "$? $(grep -c ' active' <<<"$said")" "0 2"
remote=$(ip -n n2 -j -4 address show blue | gojq -r '.[0].addr_info[0].local')
until_none "packets pass" unreached "$remote"
check "not by the floating address" "$(node 2 node show n1 -o json | gojq -r '.spec.underlays[]')" eth1=10.66.0.11

ip -n n2 -batch - <<<$'address flush dev eth1\naddress add 10.66.0.22/24 dev eth1'
until_none "the tunnel follows a new address" lacks "dst 10.66.0.22" bridge -n n1 fdb
until_none "and packets pass" unreached "$remote"

nodes_wire eth2 10.67.0
said=$(node 1 overlay create pair --endpoint node=n1 --endpoint node=n2 --underlay eth2 --yes 2>&1)
check "a point-to-point tunnel: $said" "$? $(grep -c ' active' <<<"$said")" "0 2"
nodes_wire eth3
check_has "no address" "$(node 1 overlay create red --node all --underlay eth3 --dry-run 2>&1)" "eth3 has no static address"

# --- another program insists on a forwarding entry ---

node 1 overlay set blue --learning gossip --yes >/dev/null 2>&1
tunnel=$(ip -n n1 -j link show master blue | gojq -r '.[0].ifname') mac=02:00:00:00:00:99
add_entry() { bridge -n n1 fdb replace $mac dev "$tunnel" dst 10.66.0.99 self dynamic extern_learn; }
entries() { bridge -n n1 fdb show dev "$tunnel" | found $mac; }
not_disputed() {
    for _ in {1..12}; do add_entry && sleep 0.02; done
    lacks "keeps changing forwarding entries" node 1 status
}
add_entry
until_none "a foreign entry is removed" entries
node 1 node pause >/dev/null && add_entry && sleep 1
check_has "but not during a pause" "$(entries)" $mac
node 1 node resume >/dev/null
until_none "a dispute is reported" not_disputed
until_none "the entry goes when the other program stops" entries

# --- leaving cuts off only the guests of overlays ---

node 1 overlay delete pair --yes >/dev/null 2>&1 && node 2 switch create lan >/dev/null
for on in lan blue; do
    node 2 port create "on-$on" --node n2 --switch $on --type veth >/dev/null && ip -n n2 link set "on-$on-gst" up
    until_none "the guest on $on runs" lacks LOWER_UP ip -n n2 link show "on-$on"
done
check "and says so" "$(node 2 leave 2>&1 | grep -o "deletes port on-[a-z]*")" "deletes port on-blue"
check_none "no faults in the logs" nodes_log_faults
lab_end
