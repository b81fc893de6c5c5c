#!/usr/bin/env bash
# Other programs' guests: they keep their port settings when a bridge is recreated, they are all
# listed, and they count towards the ports of a bridge.
#
# test: netns 15s 40%
here=$(dirname "$0")
. "$here/lib.sh"

lab_nics eth1
kard_start
karctl init --node n1 >/dev/null && karctl switch create lan --uplink eth1 --yes >/dev/null &&
    karctl port create own --switch lan --type veth >/dev/null && ip netns add guests || exit 1
guest() { ip link add "$1" up "${@:2}" type veth peer name "$1" netns guests && ip -n guests link set "$1" up; }
guest vnet0 master lan
bridge -batch - <<<'link set dev vnet0 isolated on guard on learning off mcast_flood off priority 9 cost 77 backup_port eth1
link set dev eth1 learning off root_block on
link set dev own hairpin on
fdb add 02:00:00:00:00:01 dev vnet0 master static sticky
fdb add 02:00:00:00:00:02 dev own master static
mdb add dev lan port vnet0 grp 239.1.1.1 permanent' || exit 1
options() { bridge -d -j link | gojq -c 'sort_by(.ifname)[] | del(.state, .flags, .mcast_n_groups)'; }
entries() { { bridge fdb show br lan | found static && bridge mdb | found permanent; } | sort; }
index_is() { ip -o link show lan 2>&1 | found "^$1:\|not exist"; }
options_before=$(options) entries_before=$(entries) index=$(ip -o link show lan | cut -d: -f1)

karctl node rebuild n1 --yes >/dev/null 2>&1
until_none "the bridge is recreated" index_is "$index"
until_is "a rebuild keeps the options" "$options_before" options
until_is "and the entries" "$entries_before" entries
ip link delete lan
until_is "a repair keeps the options" "$options_before" options

ip link add virbr0 up type bridge && guest vnet1 master virbr0 && guest routed0 || exit 1
listed() { karctl node drain n1 -o json | gojq -r '[.guests[].port | select(. != "own")] | join(" ")'; }
until_is "drain lists all guests" "routed0 vnet0 vnet1" listed

ip link add under up type veth peer name under-peer && ip link set under-peer up
ip address add 192.0.2.1/24 dev under
karctl overlay create red --node n1 --underlay under --vni 77 --yes >/dev/null 2>&1
kard_stop
ip link delete "$(ip -j link show type vxlan | gojq -r '.[].ifname // empty')"
ip link add "vx;\$a" type vxlan id 77 dstport 4789
kard_start
until_none "a foreign name is quoted in a command" lacks "ip link delete 'vx;\$a'" karctl overlay show red
karctl overlay delete red --yes >/dev/null

kard_stop
for ((i = 0; i < 510; i++)); do
    printf '%s\n' "link add a$i master lan type veth peer name b$i" "link set b$i master lan"
done | ip -batch - || exit 1
kard_start
check_has "the 1,024th port" "$(karctl port create last --switch lan --dry-run 2>&1)" "lan on n1 has no room for last"
ip link set a0 nomaster
karctl port create last --switch lan >/dev/null
check "the 1,023rd" $? 0
lab_end
