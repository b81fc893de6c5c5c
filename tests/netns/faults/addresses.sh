# IPv4 addresses that two hosts have. The router then sends the packets for n2 to the wrong one.
# shellcheck shell=bash disable=SC2016 # the commands of a row are expanded when they run
faults_lab
thief=02:00:00:00:00:66
machine_make thief eth1 198.51.100.66/24
ip -n thief link set eth0 address $thief
firewall thief input icmp type echo-request drop

# --- before an address is set ------------------------------------------------------------------------
eth1() { printf '{kind: nic, name: eth1, nodes: [n%s], spec: {address: [198.51.100.%s/24, %s]}}\n---\n' "$1" "$1" "$2"; }
warnings() { node 1 apply --yes -f - "$@" 2>&1 | found "already has"; }
check_has "a plan names the host that has an address" "$(eth1 2 198.51.100.66/24 | warnings --dry-run)" \
    "another host ($thief) already has the address 198.51.100.66"
check_has "also for a switch that does not exist yet" \
    "$(node 1 switch create front --node n2 --uplink eth0 --address 192.0.2.3/24 --dry-run 2>&1)" \
    "already has the address 192.0.2.3"
check_none "a free address" warnings < <(eth1 2 198.51.100.77/24)
check_none "an address that moves between nodes" warnings < <(eth1 2 "" && eth1 3 198.51.100.77/24)
check_has "it has moved" "$(ip -n n3 address show eth1)" 198.51.100.77

# --- afterwards --------------------------------------------------------------------------------------
misled() { ip -n router neighbour replace "$1" lladdr $thief dev eth0 nud reachable; }
duplicate=(metric='^kar_object_not_active.*"eth1"' alert=KarObjectDown "offer=give one of the two hosts another address")

fault address_taken_later "${duplicate[@]}" packets="router 198.51.100.2" \
    inject="ip -n thief address add 198.51.100.2/24 dev eth0 && misled 198.51.100.2" \
    cause="another host ($thief) on eth1 also has the address 198.51.100.2" \
    fix="ip -n thief address delete 198.51.100.2/24 dev eth0 && ip -n router neighbour flush all"

# The change exits with 0, as it always has.
fault address_in_use "${duplicate[@]}" packets="router 198.51.100.66" why=198.51.100.2 \
    setup="firewall_off thief" \
    inject='must 1 nic set eth1 --node n2 --address 198.51.100.2/24,198.51.100.66/24 &&
        firewall n2 input ip daddr 198.51.100.66 drop &&
        ip -n router neighbour replace 198.51.100.66 dev eth0 nud reachable lladdr "$(ip -n n2 -j link show eth1 | gojq -r ".[0].address")"' \
    cause="another host ($thief) on eth1 also has the address 198.51.100.66" \
    action=change-address fix="take_action change-address 198.51.100.67/24 && ip -n router neighbour flush all" \
    teardown="must 1 nic set eth1 --node n2 --address 198.51.100.2/24"

# Linux answers for every address on every NIC.
name=own_nic
ip link set eth2-2 master eth1
sleep 6
check_none "a second NIC of the node on the segment is no duplicate" found "also has" <<<"$(node 2 status)"
