#!/usr/bin/env bash
# The repair log has what others changed, nothing else, and survives a restart.
#
# test: netns 15s 35%
here=$(dirname "$0")
. "$here/lib.sh"

repairs() { karctl drift -o json | gojq -r '.repaired[].text'; }
bridge_has() { ip -d -j link show dev "$1" | gojq -r ".[0].linkinfo.info_data.$2"; }
down_ports() { ip -j link show master lan | gojq -r '.[] | select(.flags | index("UP") | not) | .ifname'; }
count_of() { repairs | found -c "$1"; }

lab_nics eth1
kard_start
karctl init >/dev/null
karctl switch create lan --address 10.1.0.1/24 --yes >/dev/null 2>&1
for i in 0 1 2; do karctl port create vm$i --switch lan --type veth --yes >/dev/null 2>&1; done

# The kernel announces that a link is down some milliseconds before it announces its deletion.
for i in {1..12}; do
    ip link delete vm$((i % 3)) # four times each: more would be contested
    until_is "deletion $i is repaired" $i count_of "deleted externally"
    kard_settled
done
check_none "a deletion is one repair" found -v "deleted externally" <<<"$(repairs)"

# During a topology change the kernel shortens the ageing time to twice the forward delay.
karctl switch create tree --stp --yes >/dev/null 2>&1
ip link set tree type bridge forward_delay 200 max_age 4000
ip link set eth1 master tree
until_is "a topology change begins" 1 bridge_has tree topology_change
ip link set tree type bridge mcast_snooping 0
until_is "kar reads the switch meanwhile" 1 count_of "snooping"
kard_settled
check "and leaves the short ageing time" "$(($(bridge_has tree ageing_time) <= 400))" 1
karctl switch set tree --ageing-s 4 --yes >/dev/null 2>&1
check "the same time can be configured meanwhile" $? 0
karctl switch set tree --ageing-s 100 --yes >/dev/null 2>&1
check "and another" "$? $(($(bridge_has tree ageing_time) > 9900))" "0 1"
check "none of that is drift" "$(count_of ageing)" 0
ip link set tree type bridge ageing_time 5000
until_is "another program's ageing time is" 1 count_of "ageing.* set externally"
kard_settled

before=$(karctl drift -o json | gojq -c .repaired)
kard_kill
kard_start
kard_settled
check "the log survives a crash" "$(karctl drift -o json | gojq -c .repaired)" "$before"

for i in {1..300}; do printf -- '---\nkind: port\nname: p%d\nspec: {switch: lan}\n' "$i"; done | karctl apply --yes -f - >/dev/null 2>&1
kard_stop
kard_start
kard_settled
printf 'link set p%d down\n' {1..300} | ip -batch -
until_none "300 ports are repaired" down_ports
kard_settled
check "the log is bounded" "$(repairs | wc -l) $(count_of "set down externally")" "256 256"
before=$(karctl drift -o json | gojq -c .repaired)
kard_stop
kard_start
kard_settled
check "and the same after a restart" "$(karctl drift -o json | gojq -c .repaired)" "$before"
lab_end
